package sources

import "testing"

func TestWhichEditsReachMain(t *testing.T) {
	for _, c := range []struct {
		Where
		want bool
	}{
		{Where{Branch: "smaller-web"}, true},
		{Where{Branch: "main", IsBase: true}, true},
		{Where{Branch: "staging", IsBase: true}, false},
		{Where{Branch: "master"}, false},
	} {
		if c.reaches("main") != c.want || c.reaches("v1.2") {
			t.Errorf("%+v", c)
		}
	}
}
