package kubernetes

import (
	"cmp"
	"context"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The annotations by which a Pod asks node autoscalers not to move it.
const (
	SafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	DoNotDisrupt = "karpenter.sh/do-not-disrupt"
)

// Undisturbed are annotations that keep node autoscalers from moving a Pod. Small requests invite them to. GKE Autopilot
// gets none: it gives such a Pod higher least requests, and no Spot node.
func (c *Client) Undisturbed(ctx context.Context, namespace string) map[string]string {
	annotations := map[string]string{SafeToEvict: "false", DoNotDisrupt: "true"}
	served, err := c.Typed.Discovery().ServerGroups()
	gke := err == nil && slices.ContainsFunc(served.Groups, func(g metav1.APIGroup) bool { return g.Name == "auto.gke.io" })
	if gke && !c.keepsSmallRequests(ctx, namespace, annotations) { // Standard clusters serve that group too
		return nil
	}
	return annotations
}

// keepsSmallRequests is true if a dry run shows that the cluster does not raise the requests of a Job with these annotations.
func (c *Client) keepsSmallRequests(ctx context.Context, namespace string, annotations map[string]string) bool {
	small := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("16Mi")}
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{GenerateName: "plimsoll-try-"}}
	job.Spec.Template.Annotations = annotations
	job.Spec.Template.Spec = corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever,
		Containers: []corev1.Container{{Name: "try", Image: "try", Resources: corev1.ResourceRequirements{Requests: small, Limits: small}}}}
	made, err := c.Typed.BatchV1().Jobs(namespace).Create(ctx, job, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	return err == nil && equality.Semantic.DeepEqual(made.Spec.Template.Spec.Containers[0].Resources.Requests, small)
}

// Leaving is true for a Pod that goes for a routine reason: it was deleted, as in a drain, or its node shuts down. A Pod that a
// kubelet evicts under pressure is not deleted, and does not count: a load can cause that.
func Leaving(p *corev1.Pod) bool {
	shutDown := p.Status.Reason == "Terminated" || p.Status.Reason == "NodeShutdown"
	return p.DeletionTimestamp != nil || shutDown && Condition(p, corev1.PodReady, corev1.ConditionTrue) == nil
}

// OnSilentNode is true for a Pod that is not Ready only because its node has stopped reporting. The node controller then changes that
// one condition.
func OnSilentNode(p *corev1.Pod) bool {
	unready := Condition(p, corev1.PodReady, corev1.ConditionFalse)
	return unready != nil && unready.Reason != "ReadinessGatesNotReady" && Condition(p, corev1.ContainersReady, corev1.ConditionTrue) != nil
}

// Evicted is the error for a Pod that left during a trial. It costs the trial, and not the run.
type Evicted struct {
	// Who is "the load Pod", or "live Pod web-1". How is empty for an eviction or a deletion.
	Who, How string
}

func (e Evicted) Error() string { return e.Who + " " + cmp.Or(e.How, "was evicted or deleted") }
