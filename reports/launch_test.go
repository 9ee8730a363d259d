package reports

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestTextOfALaunch(t *testing.T) {
	hpa := func(most int) []trial.PodCap {
		return []trial.PodCap{{Object: "HPA web", Field: "maximum", Pods: most, Needed: "8"}}
	}
	for name, c := range map[string]struct {
		found    trial.LaunchResult
		replicas int
		want     []string
	}{
		"it passes": {
			found: trial.LaunchResult{Judgement: trial.Pass}, replicas: 8,
			want: []string{"5 times production's peak is 400/s, which needs 8 Pods; that load passed.",
				"No HPA and no quota"},
		},
		"the HPA allows it": {
			found: trial.LaunchResult{Judgement: trial.Pass, ScaledBy: "HPA web", Caps: hpa(10)},
			want:  []string{"That is allowed by HPA web."},
		},
		"the HPA allows too few": {
			found: trial.LaunchResult{Judgement: trial.Pass, ScaledBy: "HPA web", Caps: hpa(4)},
			want:  []string{"needs more Pods than are allowed", "HPA web allows 4 Pods", "raise its maximum to 8"},
		},
		"a dependency gives out": {
			found: trial.LaunchResult{Judgement: trial.Fail, Passed: 150, Why: "db:5432 gave out"},
			want:  []string{"the launch fails above 150/s", "the highest rate that passed is 150/s: db:5432 gave out"},
		},
	} {
		r := healthyRun()
		r.Goal.Launch = &trial.Launch{Factor: 5, Rate: 400, Pods: 8}
		c.found.Pods = 8
		r.Result.Result.Launch = &c.found
		text := strings.Join(strings.Fields(string(render(t, plainText, r))), " ")
		for _, want := range c.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: the text lacks %q:\n%s", name, want, text)
			}
		}
		if r.Replicas() != c.replicas {
			t.Errorf("%s: apply would set %d replicas", name, r.Replicas())
		}
	}
}
