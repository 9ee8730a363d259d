package cluster

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// The words of Config.Allow.
const (
	allowConsumer = "consumer"
	allowStateful = "stateful"
	allowSystem   = "system"
	allowGitOps   = "gitops"
)

// uncopyable says why a workload with such Pods may not be copied, whatever Allow says; nil if it may.
func (r Request) uncopyable(t kube.Target, pod corev1.PodTemplateSpec) error {
	if why := kubernetes.Uncopied(pod); why != "" && !r.Live { // preflight reports the same
		return fmt.Errorf("a copy of %s would not work: %s; --live tests the object itself", t, why)
	}
	return nil
}

// refusal says why a workload may not be copied or changed without Allow; nil if it may.
func (r Request) refusal(plan kube.Plan) error {
	switch {
	case plan.System != "" && !slices.Contains(r.Allow, allowSystem):
		return fmt.Errorf("the cluster itself needs this workload: %s; to test it anyway, add --allow system", plan.System)
	case plan.Copy != "" && len(plan.Services) == 0 && r.Unattended && !slices.Contains(r.Allow, allowConsumer):
		return errors.New("no Service is known to send to this workload, so it may take its work from a queue, and a copy would take real messages: " +
			"to test it anyway, add --allow consumer")
	case plan.Stateful && r.Unattended && !slices.Contains(r.Allow, allowStateful):
		return errors.New("the Pods of a StatefulSet may form a cluster, as those of a database do, and a copy may join the live one: " +
			"to test it anyway, add --allow stateful")
	}
	return nil
}
