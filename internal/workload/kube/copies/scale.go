package copies

import (
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Scale sets the number of Pods for the next trials. It implements workload.Scaler, which kube.Live does not, because
// live Pods serve users.
func (k *Copy) Scale(replicas int) error {
	k.ScaledTo = replicas
	return nil
}

// Injected reports whether the Pods under test run a container that their template lacks, such as the proxy of a
// service mesh.
func (k *Copy) Injected() bool {
	own := len(kubernetes.LongRunning(k.Pod().Spec))
	return slices.ContainsFunc(k.CurrentPods(), func(p *core.Pod) bool {
		return len(kubernetes.LongRunning(p.Spec)) > own
	})
}
