package reports

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestOutputsCarryTheWholeSet(t *testing.T) {
	r := besideRun()
	r.File.Workload.Object, r.Goal.Pods = "deploy/web", 40
	result := r.Result.Result
	result.Autoscalers = []trial.AutoscalerChange{{Kind: "HorizontalPodAutoscaler", Name: "web", Patch: "kind: HorizontalPodAutoscaler\nspec:\n  metrics: [{target: 79}]\n",
		Values: []trial.ChangedValue{{Name: "CPU target in %", From: "99", To: "79"}}}}
	result.Conflicts = []trial.Conflict{{Rule: "R12", Text: "the quota is too small", New: true}}
	text := func(w io.Writer, r Run) error { return Text(w, r, nil) }
	for name, write := range map[string]func(io.Writer, Run) error{"text": text, "markdown": Markdown, "html": HTML, "patch": Patch, "kustomize": Kustomize} {
		var b strings.Builder
		if err := write(&b, r); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"CPU target in %", "79", "the quota is too small", "but they conflict"} {
			if !strings.Contains(b.String(), want) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
		if has := strings.Contains(b.String(), "{target: 79}"); has != (name != "text" && name != "patch") {
			t.Errorf("%s has the patch of the HPA: %v", name, has)
		}
	}
	const command = `kubectl patch horizontalpodautoscaler/web --type merge -p '{"spec":{"metrics":[{"target":79}]}}'`
	if all, err := Kubectl(r); err != nil || !strings.HasPrefix(all, command) || !strings.Contains(all, " && kubectl patch deployment/web") {
		t.Errorf("%v: %s", err, all)
	}
	if !strings.Contains(BesidePatch(r), command) || saving(r).Replicas != 40 {
		t.Errorf("beside the patch: %s\nsaving: %+v", BesidePatch(r), saving(r))
	}
}

func TestAResultSaysWhyItCostsMoreAndWhatAStartTakes(t *testing.T) {
	cpu := trial.Limit{Container: "app", Resource: trial.CPU}
	result := &trial.Result{Verified: true, Settings: pod(180, 64<<20), Kept: &trial.KeptPods{Before: 2, After: 2},
		Evidence: []trial.Evidence{{Limit: cpu, Warm: &trial.WarmUse{AtPeak: 0.15}}},
		Cold: []trial.ColdUse{{Container: "app", Starting: 1.2, Ready: 7 * time.Second, Warming: 0.6, WarmAfter: time.Minute,
			Boost: &trial.StartBoost{Factor: 7, ProbePeriod: 5 * time.Second, ProbeFailures: 19}}}}
	r := Run{Goal: trial.Goal{Before: pod(100, 128<<20), Tuning: scenarios.Tuning{Prices: scenarios.DefaultPrices()}}, Result: &trial.Step{Result: result}}
	says := func(wants ...string) {
		t.Helper()
		text := strings.Join(append(coldLines(r), Cost(r), whyDearer(r), saving(r).Text), "\n")
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("%q is not in\n%s", want, text)
			}
		}
	}
	says("It costs more because app requests 100m of CPU today, and would request 180m.", "factor: 7, durationSeconds: 60",
		"percentageIncrease: {value: 600}, fixedDuration: {unit: Seconds, value: 67}", "failureThreshold: 19")
	result.Kept.After, result.Settings = 5, pod(90, 64<<20)
	says("the 5 replicas that the HPA will keep instead of 2", "It costs more because the HPA will keep 5 Pods")
	result.Settings, result.Evidence[0], result.Cold[0].WarmRequest = pod(580, 64<<20), trial.Evidence{Limit: cpu, Below: &trial.Below{Value: 450, Trial: 4}}, 180
	says("a CPU request of 180m might do instead of 580m, and save $34 a month. That was not tested.")
}
