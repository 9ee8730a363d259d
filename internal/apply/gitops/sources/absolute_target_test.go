package sources

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/trial"
)

func absoluteTarget(kind, field, patch string) func(*Want) {
	return func(w *Want) {
		w.Limits = nil
		value := trial.ChangedValue{Name: "CPU target in %", From: "50", To: "151", AbsoluteTo: "500m"}
		value.AbsoluteField = field
		value.Field = strings.Replace(field, "averageValue", "averageUtilization", 1)
		value.SameLoad = true
		w.Autoscalers = []trial.AutoscalerChange{{Kind: kind, Name: "web", Patch: patch}}
		w.Autoscalers[0].Values = []trial.ChangedValue{value}
	}
}

func TestAnAbsoluteTarget(t *testing.T) {
	ofHPA := absoluteTarget("HorizontalPodAutoscaler", "spec.metrics[0].resource.target.averageValue",
		"spec: {metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 500m}}}]}")
	ofKEDA := absoluteTarget("ScaledObject", "spec.triggers[0].metadata.value", "spec: {triggers: [{type: cpu}]}")
	const (
		v1 = "apiVersion: autoscaling/v1\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n" +
			"spec:\n  targetCPUUtilizationPercentage: 50\n"
		keda = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\nspec:\n  triggers:\n" +
			"  - type: cpu\n    metricType: Utilization\n    metadata:\n      value: \"50\"\n"
	)
	for name, c := range map[string]struct {
		files files
		want  func(*Want)
		// added are parts of the lines that the edit adds.
		added []string
		warns bool
	}{
		"plain": {files{"web.yaml": web + "---\n" + hpa}, ofHPA, []string{"AverageValue, averageValue: 500m}"}, false},
		"an overlay": {
			with(overlays, "base/web.yaml", web+"---\n"+hpa), ofHPA,
			[]string{"AverageValue", "500m", "op: remove"}, false,
		},
		"KEDA":           {files{"web.yaml": web + "---\n" + keda}, ofKEDA, []string{"AverageValue", "500m"}, false},
		"autoscaling/v1": {files{"web.yaml": web + "---\n" + v1}, ofHPA, []string{"Percentage: 151"}, true},
		"a chart":        {aChart, ofHPA, []string{"target: 151"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "a chart" {
				chart.NeedHelm(t)
			}
			root := checkoutOf(t, c.files)
			want := memory()
			c.want(&want)
			where := render.Where{Root: root, Path: root}
			e, err := Plan(t.Context(), want, where)
			if err != nil {
				t.Fatal(err)
			}
			for _, part := range c.added {
				if !strings.Contains(e.Diff(), part) {
					t.Errorf("the edit lacks %q:\n%s", part, e.Diff())
				}
			}
			if warns := strings.Contains(strings.Join(e.Warnings, " "), "the same load as today"); warns != c.warns {
				t.Errorf("warnings: %q", e.Warnings)
			}
			if err := e.Write(root); err != nil {
				t.Fatal(err)
			}
			if again, err := Plan(t.Context(), want, where); err != nil || len(again.Files) > 0 {
				t.Errorf("a second run: %v\n%s", err, again.Diff())
			}
		})
	}
}
