package kube

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestUnderQuota(t *testing.T) {
	cores := func(hard, used string) core.ResourceQuota {
		return core.ResourceQuota{Status: core.ResourceQuotaStatus{
			Hard: core.ResourceList{core.ResourceLimitsCPU: resource.MustParse(hard)},
			Used: core.ResourceList{core.ResourceLimitsCPU: resource.MustParse(used)},
		}}
	}
	scoped := cores("4", "2")
	scoped.Spec.Scopes = []core.ResourceQuotaScope{core.ResourceQuotaScopeBestEffort}
	// Two replicas of 1 core: 800m that are tuned and a sidecar with 200m.
	w := scenarios.Workload{Replicas: 2, Containers: []scenarios.Container{
		{Name: "app", Tune: true, Resources: scenarios.Resources{CPULimit: 800}},
		{Name: "proxy", Resources: scenarios.Resources{CPULimit: 200}},
	}}
	for name, c := range map[string]struct {
		quota   core.ResourceQuota
		options Options
		onCopy  bool
		want    int64 // for app; 0: no range
	}{
		"three Pods fit":  {cores("4", "2"), Options{}, false, 1133},
		"others use some": {cores("4", "3"), Options{}, false, 800},
		// (4 − 2 − 0.3 + 2)/3 = 1233m for a Pod, 233m more than it has
		"the run's own Pods count":  {cores("4", "2"), Options{OtherPods: core.ResourceList{core.ResourceCPU: resource.MustParse("300m")}}, false, 1033},
		"full":                      {cores("2", "2"), Options{}, false, 800},
		"a copy beside the Pods":    {cores("4", "2"), Options{}, true, 1800},
		"room for just one copy":    {cores("3", "2"), Options{}, true, 800},
		"scopes may not count them": {scoped, Options{}, false, 0},
		"no quota on limits":        {core.ResourceQuota{}, Options{}, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			var want []trial.Range
			if c.want > 0 {
				want = []trial.Range{{Container: "app", Resource: trial.CPU, Max: c.want, Spare: true, Required: true}}
			}
			k := &Kube{held: held{options: c.options}}
			k.SetFile(scenarios.File{Workload: w})
			if k.subject = (&Live{k}); c.onCopy {
				k.subject = &fakeCopy{}
			}
			if diff := cmp.Diff(want, k.underQuota(c.quota)); diff != "" {
				t.Error(diff)
			}
		})
	}
}
