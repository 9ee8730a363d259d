package kubernetes

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The annotations by which a Pod asks node autoscalers not to move it.
const (
	SafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	DoNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// Undisturbed are annotations that keep node autoscalers from moving a Pod. Small requests invite them to. GKE Autopilot
// gets none: it gives such a Pod higher least requests, and no Spot node.
func (c *Client) Undisturbed() map[string]string {
	served, err := c.Typed.Discovery().ServerGroups()
	if err == nil && slices.ContainsFunc(served.Groups, func(g metav1.APIGroup) bool { return g.Name == "auto.gke.io" }) {
		return nil
	}
	return map[string]string{SafeToEvict: "false", DoNotDisrupt: "true"}
}
