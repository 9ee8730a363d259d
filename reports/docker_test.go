package reports

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestWhatCarriesOverFromAnEngine(t *testing.T) {
	r := Run{File: scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Docker, Name: "web"}},
		Result: &trial.Step{Result: &trial.Result{Outcome: trial.Derived, Verified: true}}}
	for _, emulated := range []bool{false, true} {
		if emulated {
			r.File.Workload.Emulated = []string{"web"}
		}
		var b strings.Builder
		if err := Text(&b, r, func(_ Role, text string) string { return text }); err != nil {
			t.Fatal(err)
		}
		for text, want := range map[string]bool{"Memory carries over": !emulated, "--from": !emulated, "but only under emulation": emulated} {
			if strings.Contains(b.String(), text) != want {
				t.Errorf("%q, want %t:\n%s", text, want, &b)
			}
		}
	}
}
