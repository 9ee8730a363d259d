package oldkeys

import (
	"slices"
	"testing"
)

func TestMerge(t *testing.T) {
	for _, c := range []struct{ today, old, want string }{
		{`{"b":1,"a":2}`, `{"a":9,"c":null}`, `{"b":1,"a":2,"c":null}`},
		{`{"a":null}`, `{"a":{"b":1}}`, `{"a":null}`},
		{`{"a":[{"x":1},{"x":2}]}`, `{"a":[{"y":3}]}`, `{"a":[{"x":1,"y":3},{"x":2}]}`},
		{`{"a":[]}`, `{"a":[{"y":3}]}`, `{"a":[]}`},
		{`{"a":9007199254740993}`, `{}`, `{"a":9007199254740993}`},
	} {
		if got, err := Merge([]byte(c.today), []byte(c.old)); err != nil || string(got) != c.want {
			t.Errorf("%s with %s is %s, error %v; want %s", c.today, c.old, got, err, c.want)
		}
	}
}

func TestLost(t *testing.T) {
	got, err := Lost([]byte(`{"gone":1,"zero":2,"null":"x","other":3,"nothing":null,"list":[{"a":1},{"a":2}]}`),
		[]byte(`{"zero":0,"null":null,"other":4,"list":[{"a":1}],"new":1}`))
	if want := []string{".gone", ".list[1].a", ".null", ".zero"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, error %v; want %v", got, err, want)
	}
}
