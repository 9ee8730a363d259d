package deployed

import (
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestPodLevelLimitsBoundTheSearch(t *testing.T) {
	template, _ := objects.Of(parse(t, sharing)).Template()
	want := []trial.Range{
		{Container: "app", Resource: trial.CPU, Max: 900}, {Container: "app", Resource: trial.Memory, Max: 256 << 20},
	}
	if shared := RangesWithinPod(template.Spec, 2); shared[0].Max+shared[2].Max >
		int64(PodLevelResources(template.Spec).CPULimit) {
		t.Errorf("two tuned containers may request more than the Pod's limit: %+v", shared)
	}
	if got := RangesWithinPod(template.Spec, 1); !slices.Equal(got[:2], want) {
		t.Errorf("%+v, want %+v", got, want)
	}
	// (500m − 100m)/2 and 200Mi/2
	if got := Inherited(template.Spec, template.Spec.Containers[0]); got != (scenarios.Resources{
		CPURequest: 200, CPULimit: 1000, MemoryRequest: 100 << 20, MemoryLimit: 256 << 20,
	}) {
		t.Errorf("the container has %+v", got)
	}
}

// sharing has a Pod of 1 core, of which a proxy requests 100m.
const sharing = `{"metadata":{"name":"web"},"spec":{"template":{"spec":{
 "resources":{"requests":{"cpu":"500m","memory":"200Mi"},"limits":{"cpu":"1","memory":"256Mi"}},
 "containers":[{"name":"app"},{"name":"proxy","resources":{"requests":{"cpu":"100m"}}}]}}}}`
