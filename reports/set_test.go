package reports

import (
	"io"
	"strings"
	"testing"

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
		for _, want := range []string{"99 → 79", "the quota is too small", "but they conflict"} {
			if !strings.Contains(b.String(), want) {
				t.Errorf("%s lacks %q", name, want)
			}
		}
		if has := strings.Contains(b.String(), "{target: 79}"); has != (name == "html" || name == "kustomize") {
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
