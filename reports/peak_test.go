package reports

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestAResultSaysHowManyPodsThePeakNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		plan     trial.PeakPlan
		want     string
		replicas int
	}{
		"with an HPA": {
			plan: trial.PeakPlan{
				Pods: 3, Needed: 150, SurvivesLoss: true, ScaledBy: "HPA web", OwnTarget: true, Min: 2, Max: 10,
				TargetPercent: 80, AddsAt: 141,
			},
			want: "A peak of 300/s needs 3 Pods. One Pod has passed 150/s, so the peak survives the loss of one Pod.\n" +
				"HPA web keeps 2 to 10 Pods. With a CPU target of 80%, it adds a Pod at 141/s per Pod.\n",
		},
		"a Pod that the HPA may add": {
			plan: trial.PeakPlan{
				Pods: 2, Needed: 150, ScaledBy: "HPA web", OwnTarget: true, Min: 2, Max: 10, AddsAt: 141,
			},
			want: "it adds a Pod at 141/s per Pod, so it may run 3.\n",
		},
		"more replicas": {
			plan: trial.PeakPlan{Pods: 3, Needed: 150, SurvivesLoss: true, Replicas: 2}, replicas: 3,
			want: "A peak of 300/s needs 3 Pods.",
		},
		"the loss is not shown": {
			plan: trial.PeakPlan{Pods: 2, Needed: 300, Replicas: 2},
			want: "After the loss of one Pod each gets 300/s, and no trial has",
		},
	} {
		r := healthyRun()
		c.plan.Peak, c.plan.Passed = 300, 150
		r.Result.Result.Peak = &c.plan
		var text strings.Builder
		err := Text(&text, r, nil)
		if err != nil || !strings.Contains(text.String(), c.want) || r.Replicas() != c.replicas {
			t.Errorf("%s: %d replicas, %v:\n%s", name, r.Replicas(), err, &text)
		}
	}
}

func TestThePageHasTheAnswerBeforeAnyParagraph(t *testing.T) {
	r := healthyRun()
	r.Result.Result.Peak = &trial.PeakPlan{Peak: 300, Pods: 3, Passed: 150, Needed: 150}
	r.Result.Result.Warnings = []string{"give it `tune: false`"}
	_, rest, _ := strings.Cut(string(render(t, HTML, r)), "<main>")
	inOrder := []string{"CPU request", "needs 3 Pods", "a month", "Every scenario passed", "<code>tune: false</code>"}
	for _, part := range inOrder {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing, or comes too early", part)
		}
	}
}

func TestAnApplicationSaysThatTheLossOfAPodWasNotTested(t *testing.T) {
	r, part := healthyRun(), healthyRun()
	r.Goal.Application = &trial.Application{Share: 1}
	r.Trials = nil
	for i, name := range []string{"cart", "web"} {
		part.Goal.Pods = i + 1
		r.Goal.Application.Workloads = append(r.Goal.Application.Workloads, trial.Workload{Name: name, Goal: part.Goal})
		r.Result.Result.Parts = append(r.Result.Result.Parts, *part.Result.Result)
	}
	var text strings.Builder
	const want = "No trial has shown that the peak survives the loss of a Pod of web."
	if err := Text(&text, r, nil); err != nil || !strings.Contains(text.String(), want) {
		t.Errorf("%v:\n%s", err, &text)
	}
}
