package render

import (
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestSetFlagsAreSplitAsHelmSplitsThem(t *testing.T) {
	got, err := SetFlags{
		Set: []string{`tag=3,hosts={a,b},note=x\,y=z,`, `auth.enabled=true,auth.password=hunter2`,
			`labels.a\.b/c=`, "url=postgres://app:hunter2@db/shop"},
		SetString: []string{"build=007"},
	}.Parse()
	want := []trial.HelmValue{
		{Key: "tag", Value: "3"}, {Key: "hosts", Value: "{a,b}"}, {Key: "note", Value: `x\,y=z`},
		{Key: "auth.enabled", Value: "true"}, {Key: "auth.password", Value: "hunter2", Secret: true},
		{Key: `labels.a\.b/c`}, {Key: "url", Value: "postgres://app:hunter2@db/shop", Secret: true},
		{Key: "build", Value: "007", AsString: true},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
	for _, text := range []string{"hunter2", "=hunter2", "password=a,hunter2", "a=1,,b=hunter2"} {
		if _, err := (SetFlags{Set: []string{text}}).Parse(); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: want an error without the text, got %v", text, err)
		}
	}
}

// FuzzSetFlags checks that each parsed value means the same when it is given alone, as it is to Helm.
func FuzzSetFlags(f *testing.F) {
	for _, seed := range []string{`a=1,b={c,d},e=f\,g`, `a\`, `a={`, `a=b\`, "a[0].b=c"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := SetFlags{Set: []string{text}}.Parse()
		for _, v := range all {
			again, err := SetFlags{Set: []string{v.Key + "=" + v.Value}}.Parse()
			if err != nil || !slices.Equal(again, []trial.HelmValue{v}) {
				t.Errorf("%+v of %q is read again as %+v, %v", v, text, again, err)
			}
		}
	})
}
