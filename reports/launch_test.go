package reports

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

// scaledTo returns a launch of 8 Pods that passed, whose HPA would run so many.
func scaledTo(pods int, unknown ...string) trial.LaunchResult {
	return trial.LaunchResult{
		Pods: 8, Judgement: trial.Pass, ScaledBy: "HPA web",
		Caps: []trial.PodCap{{Object: "HPA web", Field: "maximum", Pods: 10, Needed: "8"}},
		HPA:  &trial.LaunchHPA{Object: "HPA web", MinimumField: "minReplicas", Pods: pods, Unknown: unknown},
	}
}

func TestEachFormatSaysThatTheHPAAddsTooFewPods(t *testing.T) {
	r := healthyRun()
	r.Goal.Launch = &trial.Launch{Factor: 5, Rate: 400, Pods: 8}
	r.Result.Result.Launch = new(scaledTo(1))
	for name, format := range map[string]func(io.Writer, Run) error{
		"markdown": Markdown, "html": HTML, "json": JSON, "junit": JUnit, "patch": Patch, "pull request": PullRequest,
		"github": func(w io.Writer, r Run) error { return GitHubAnnotations(w, r, "") },
	} {
		if text := string(render(t, format, r)); !strings.Contains(text, "raise its minReplicas to 8") {
			t.Errorf("the format %s does not name the minimum", name)
		}
	}
	if text := string(render(t, JUnit, r)); !strings.Contains(text, `<failure message="HPA web would run only`) {
		t.Errorf("no case fails:\n%s", text)
	}
	if text := string(render(t, OpenMetrics, r)); !regexp.MustCompile(`launch_ready{.*} 0`).MatchString(text) {
		t.Errorf("the launch counts as ready:\n%s", text)
	}
}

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
		"the HPA adds the Pods": {found: scaledTo(8), want: []string{"which needs 8 Pods; that load passed."}},
		"the HPA adds no Pod": {
			found: scaledTo(1),
			want:  []string{"would not add the Pods", "HPA web would run only 1 Pod", "raise its minReplicas to 8"},
		},
		"a metric is not known": {
			found: scaledTo(1, "queue_length"),
			want:  []string{"may not add the Pods", "is unknown", "queue_length", "raise its minReplicas to 8"},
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
		if strings.Contains(text, "allowed by HPA") {
			t.Errorf("%s: the HPA's maximum is taken for a promise:\n%s", name, text)
		}
		if r.Replicas() != c.replicas {
			t.Errorf("%s: apply would set %d replicas", name, r.Replicas())
		}
	}
}
