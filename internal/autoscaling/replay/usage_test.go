package replay

import (
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/trial"
)

func TestCompareFindsAddedPodsAndAnHPAThatCannotScaleIn(t *testing.T) {
	cpu, memory := trial.Limit{Resource: trial.CPU}, trial.Limit{Resource: trial.Memory}
	quiet := slices.Repeat([]float64{20}, 45)
	usage := Usage{Step: 5 * time.Minute, Pods: slices.Repeat([]float64{2}, 100), Mean: map[trial.Limit][]float64{
		cpu:    slices.Concat(quiet, slices.Repeat([]float64{500}, 10), quiet),
		memory: slices.Repeat([]float64{300}, 100),
	}}
	for _, c := range []struct {
		resource trial.Resource
		point    float64
		added    int
		more     bool
	}{
		{trial.CPU, 21, 46, true}, {trial.CPU, 500, 0, false}, // 2 × 500m ÷ 21m are 48 Pods
		{trial.Memory, 350, 0, true}, {trial.Memory, 450, 0, false}, // 3 × 300 ÷ 450 are 2
	} {
		metric := autoscaling.Metric{Type: autoscaling.ResourceMetric, Resource: c.resource}
		moves := []autoscaling.Move{{Metric: metric, Before: 800, After: c.point}}
		got := Compare(autoscaling.HPA{Min: 2, Max: 50}, moves, usage)
		if got.Added != c.added || got.After > got.Before != c.more || got.AddsPods() != (c.added > 0 || c.more) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
