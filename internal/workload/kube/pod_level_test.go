package kube

import (
	"reflect"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// sharing has a Pod of 1 core, of which a proxy requests 100m.
const sharing = `{"metadata":{"name":"web"},"spec":{"template":{"spec":{
 "resources":{"requests":{"cpu":"500m","memory":"200Mi"},"limits":{"cpu":"1","memory":"256Mi"}},
 "containers":[{"name":"app"},{"name":"proxy","resources":{"requests":{"cpu":"100m"}}}]}}}}`

// Only the request of a resource that changes goes, and the record brings it back.
func TestPodLevelRequestGoesAndReturns(t *testing.T) {
	o := objects.Of(parse(t, sharing))
	template, _ := o.Template()
	r, e := &record{Version: recordVersion, Run: "R"}, objects.NewEdit(o.Object)
	err := write(r, e, template.Spec, []scenarios.Container{{Name: "app", Tune: true}}, settingsOf("app", scenarios.Resources{CPURequest: 700, CPULimit: 700}))
	changed := objects.Of(e.Object)
	after, _ := changed.Template()
	if got := deployed.PodLevelResources(after.Spec); err != nil ||
		got != (scenarios.Resources{CPULimit: 1000, MemoryRequest: 200 << 20, MemoryLimit: 256 << 20}) {
		t.Errorf("the Pod has %+v (%v)", got, err)
	}
	err = r.save(e)
	restored, restoreErr := original(changed)
	if err != nil || restoreErr != nil || !reflect.DeepEqual(restored.Object["spec"], o.Object["spec"]) {
		t.Errorf("restored: %v (%v, %v)", restored.Object, err, restoreErr)
	}
}
