package reports

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

// What failed is said with its real distance, also if nothing did.
func TestFailedAtSaysHowFar(t *testing.T) {
	at := func(value int64) *trial.Below { return &trial.Below{Value: value, Trial: 4, Mode: trial.CPUPegged} }
	for name, c := range map[string]struct {
		need        *int64
		below, soak *trial.Below
		want        string
	}{
		"just below the need":       {new(int64(308)), at(280), nil, "280m, 9% below the need: CPU pegged"},
		"far below the need":        {new(int64(386)), at(100), nil, "100m, 74% below the need: CPU pegged"},
		"a soak, above the need":    {new(int64(308)), at(280), at(370), "370m, 20% below the recommended value: CPU pegged"},
		"only generous limits pass": {nil, at(370), nil, "370m, 20% below the recommended value: CPU pegged"},
		"the recommended value":     {new(int64(308)), at(280), at(462), "462m, the recommended value itself: CPU pegged"},
		"more than that failed":     {new(int64(308)), at(280), at(500), "500m, above the recommended value: CPU pegged"},
		"as much as it uses":        {new(int64(308)), nil, nil, "nothing below its usage was tried"},
		"a guess":                   {nil, nil, nil, "nothing lower was tried"},
	} {
		a := Answer{Resource: trial.CPU, Setting: "limit", Searched: true, Recommended: new(int64(462)), Need: c.need, Below: c.below, Soak: c.soak}
		if got := a.failed(); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// A failure is drawn on the limit that is to blame, not on every limit that was in force.
func TestFailuresAreDrawnOnTheLimitToBlame(t *testing.T) {
	r := fixtureRun()
	_, d := chain(r)
	for i, tr := range r.Trials {
		for _, l := range d.Limits {
			blamed := tr.Verdict.Culprit != nil && limitName(*tr.Verdict.Culprit) == l.Name
			if (l.Tones[i] == "bad") != (tr.Verdict.Judgement == trial.Fail && blamed) {
				t.Errorf("trial %d is %q on %s; %s", tr.Number, l.Tones[i], l.Name, tr.Verdict.Why)
			}
		}
	}
	if d.Limits[0].Tones[4] != "bad" || d.Limits[1].Tones[4] != "other" {
		t.Errorf("trial 5 failed for CPU: %q on CPU and %q on memory", d.Limits[0].Tones[4], d.Limits[1].Tones[4])
	}
}
