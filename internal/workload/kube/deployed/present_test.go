package deployed

import (
	"strings"
	"testing"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestRolledOut(t *testing.T) {
	spec := func(limits ...string) core.PodSpec {
		return core.PodSpec{Containers: []core.Container{{Name: "app", Resources: core.ResourceRequirements{Limits: list(limits...)}}}}
	}
	old, changed := spec("cpu", "2", "memory", "512Mi"), spec("memory", "64Mi")
	for _, c := range []struct {
		name, pods string
		specs      []core.PodSpec
		pending    string
	}{
		{"all are new and Ready", "RR", []core.PodSpec{changed, changed}, ""},
		{"a LimitRange fills in the limit that was removed", "RR", []core.PodSpec{changed, spec("cpu", "1", "memory", "64Mi")}, ""},
		{"an old Pod is ending", "RRx", []core.PodSpec{changed, changed, old}, ""},
		{"stuck", "RRn", []core.PodSpec{old, old, changed}, "0 of 2 Pods have the new values and are Ready; 2 have other values. Pod p2: it is starting"},
		{"a paused canary", "RR", []core.PodSpec{old, changed}, "1 of 2 Pods"},
		{"a VPA sets other values", "RR", []core.PodSpec{changed, spec("memory", "90Mi")}, "1 of 2 Pods"},
		{"the new ones are not Ready", "nn", []core.PodSpec{changed, changed}, "0 of 2 Pods"},
	} {
		p := Present{Target: Target{Kind: Deployment, Object: "web"}, Template: core.PodTemplateSpec{Spec: changed},
			Pods: pods(c.pods),
			live: objects.Of(parse(t, `{"spec":{"replicas":2}}`))}
		for i, pod := range p.Pods {
			pod.Annotations, pod.Spec = nil, c.specs[i]
		}
		if ready, pending := p.RolledOut(SettingsIn(old)); !strings.HasPrefix(pending, c.pending) || (pending == "") != (c.pending == "") || (ready.Unix() == 1000) != (pending == "") {
			t.Errorf("%s: %v, %q", c.name, ready, pending)
		}
	}
}
