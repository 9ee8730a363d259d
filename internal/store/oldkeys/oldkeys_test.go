package oldkeys

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/input/packed"
)

// The stored files in test/earlier have most of the old keys. These cases have the others.
func TestConvertJSON(t *testing.T) {
	for name, c := range map[string]struct{ old, want string }{
		"a step of an application": {
			`{"trials":[{"step":{"parts":[{"tight_heaps":["app"],"settle":{"heaps_follow":true}}]}}]}`,
			`{"retired":{".trials[0].step.parts[0].settle.heaps_follow":true,` +
				`".trials[0].step.parts[0].tight_heaps":["app"]},"trials":[{"step":{"parts":[{"settle":{}}]}}]}`,
		},
		"a stall in a fleet": {
			`{"workloads":[{"safe_limit":{"stall":{"killed":true,"line":null,"trial":3}}}]}`,
			`{"retired":{".workloads[0].safe_limit.stall.killed":true},` +
				`"workloads":[{"safe_limit":{"stall":{"trial":3}}}]}`,
		},
		"keys that are in use elsewhere": {
			`{"compat":{"derived":true},"tuning":{"pile_up":{}},"usage":[{"covers_ns":9007199254740993}]}`,
			`{"compat":{"derived":true},"tuning":{"pile_up":{}},"usage":[{"covers_ns":9007199254740993}]}`,
		},
		"advice that repeats the result's": {
			`{"advice":[{"why":"x"}],"result":{"advice":[{"why":"x"}]}}`,
			`{"result":{"advice":[{"why":"x"}]}}`,
		},
		"advice that no soak has tested": {
			`{"advice":[{"why":"x"}],"result":{}}`,
			`{"result":{},"retired":{".advice":[{"why":"x"}]}}`,
		},
	} {
		if got, err := ConvertJSON([]byte(c.old)); err != nil || string(got) != c.want {
			t.Errorf("%s: error %v\n got %s\nwant %s", name, err, got, c.want)
		}
	}
}

func TestALogThatWentOnKeepsNoValueOfItsOutdatedResult(t *testing.T) {
	step := object{"step": object{"pile_up_requests": 8}}
	retired := Retired{}
	for _, record := range []object{
		{"result": object{"result": object{"sigma_ln": 0.1}}}, {"extra": step}, {"trial": step},
	} {
		encoded, err := packed.Encode(record)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := retired.ConvertRecord(encoded, 4, 0); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(Retired{".trials[4].step.pile_up_requests": int8(8)}, retired); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func FuzzConvertJSON(f *testing.F) {
	f.Add(`{"verdict":{"leaks":[1,{}],"creeps":{}},"values":[{"percent":1}],"evidence":{"derived":1e300}}`)
	f.Add(`{"evidence":{"derived":"NaN","margin_ratio":"NaN"}}`)
	f.Add(`{"evidence":{"derived":"Inf","margin_ratio":0}}`)
	f.Add(`null`)
	f.Fuzz(func(t *testing.T, text string) {
		if converted, err := ConvertJSON([]byte(text)); err == nil && !json.Valid(converted) {
			t.Errorf("%s became %s", text, converted)
		}
	})
}

func TestLost(t *testing.T) {
	got, err := Lost([]byte(`{"gone":1,"zero":2,"null":"x","other":3,"nothing":null,"list":[{"a":1},{"a":2}]}`),
		[]byte(`{"zero":0,"null":null,"other":4,"list":[{"a":1}],"new":1}`))
	if want := []string{".gone", ".list[1].a", ".null", ".zero"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, error %v; want %v", got, err, want)
	}
}
