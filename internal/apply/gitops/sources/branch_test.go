package sources

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/render"
)

func TestWhichEditsReachMain(t *testing.T) {
	for _, c := range []struct {
		render.Where
		want bool
	}{
		{render.Where{Branch: "smaller-web"}, true},
		{render.Where{Branch: "main", IsBase: true}, true},
		{render.Where{Branch: "staging", IsBase: true}, false},
		{render.Where{Branch: "master"}, false},
	} {
		if reaches(c.Where, "main") != c.want || reaches(c.Where, "v1.2") {
			t.Errorf("%+v", c)
		}
	}
}
