package api

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Deployed is a workload as it is now.
type Deployed struct {
	Containers, Images []string
	TemplateHash       string
	// Revision is the name that Argo Rollouts has for the template; empty for other kinds.
	Revision string
	// Selector chooses its Pods; of a Rollout, only those of Revision.
	Selector string
	// Observed: its controller has seen this template.
	Observed bool
	// RolledOut: all its Pods are of this template, and Ready.
	RolledOut bool
}

// ReadWorkload reads the workload of a test.
func (s TestSpec) ReadWorkload(ctx context.Context, c *kubernetes.Client, namespace string) (d Deployed, err error) {
	t, err := deployed.ParseTarget(namespace, s.Workload)
	if err != nil {
		return d, err
	}
	o, err := c.Dynamic.Resource(t.Resource).Namespace(namespace).Get(ctx, t.Object, metav1.GetOptions{})
	if err == nil {
		err = c.FollowRef(ctx, o)
	}
	if err != nil {
		return d, fmt.Errorf("read %s: %w", s.Workload, err)
	}
	template, _, _ := unstructured.NestedMap(o.Object, "spec", "template")
	text, err := json.Marshal(template)
	d.TemplateHash = Hash(string(text))
	for _, list := range []string{"initContainers", "containers"} {
		containers, _, _ := unstructured.NestedSlice(template, "spec", list)
		for _, container := range containers {
			fields, _ := container.(map[string]any)
			d.Containers, d.Images = append(d.Containers, fmt.Sprint(fields["name"])), append(d.Images, fmt.Sprint(fields["image"]))
		}
	}
	status, _, _ := unstructured.NestedMap(o.Object, "status")
	all, updated, ready := status["replicas"], status["updatedReplicas"], status["readyReplicas"]
	if t.OnEveryNode {
		all, updated, ready = status["desiredNumberScheduled"], status["updatedNumberScheduled"], status["numberReady"]
	}
	d.Observed = fmt.Sprint(status["observedGeneration"]) == fmt.Sprint(o.GetGeneration()) // a Rollout has it as text
	count, _ := all.(int64)
	d.RolledOut = d.Observed && count > 0 && updated == all && ready == all
	if selector, err := kubernetes.PodSelector(*o); err == nil {
		d.Selector = selector.String()
	}
	if d.Revision, _ = status["currentPodHash"].(string); d.Revision != "" {
		d.Selector = "rollouts-pod-template-hash=" + d.Revision
	}
	return d, err
}
