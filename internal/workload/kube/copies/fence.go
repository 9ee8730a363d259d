package copies

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/fence"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Fence is what the Pods of a test get if they run behind a fence.
type Fence struct {
	// Name is the value of their label, and Listener is the address to which their gate connects.
	Name, Listener string
	// Gate becomes their first init container. PullSecrets are for its image.
	Gate        core.Container
	PullSecrets []core.LocalObjectReference
}

// podManifests returns the objects that hold the templates of all Pods of the test.
func (k *Copy) podManifests() []objects.Object {
	return append(lists.Map(k.throwaways, func(t *throwaway) objects.Object { return t.manifest }), k.manifest)
}

// FenceObstacle returns why the Pods of the test can't run behind the fence f, or nil if they can. It changes nothing.
func (k *Copy) FenceObstacle(ctx context.Context, f Fence) error {
	if err := k.FenceOpening(ctx, f.Name); err != nil {
		return err
	}
	for _, manifest := range k.podManifests() {
		enclosed := objects.Of(manifest.DeepCopy().Object)
		if err := k.enclose(ctx, enclosed, f); err != nil {
			return err
		}
		asked, made, err := k.DryRunPod(ctx, enclosed)
		if kubernetes.RefusedByPolicy(err) {
			if _, _, without := k.DryRunPod(ctx, manifest); without == nil {
				return fmt.Errorf("the cluster refuses a Pod with the init container %s: %w", f.Gate.Name, err)
			}
		}
		if (asked != nil && kubernetes.InMesh(asked)) || (err == nil && kubernetes.InMesh(made)) {
			return errors.New("the Pods are in a service mesh, whose proxy has to reach its control plane")
		}
	}
	return nil
}

// FenceOpening returns an error if another policy lets a Pod of the test out of the fence with this name, or if
// that is not known. Somebody may create such a policy at any time.
func (k *Copy) FenceOpening(ctx context.Context, name string) error {
	policies, err := objects.ListAll(ctx, k.Client().Typed.NetworkingV1().NetworkPolicies(k.Target().Namespace).List)
	if err != nil {
		return fmt.Errorf("whether another NetworkPolicy opens it is not known: %w", err)
	}
	var pods []labels.Set
	for _, manifest := range k.podManifests() {
		template, _ := manifest.Template() // it was valid before
		if template.Annotations[secondNetworks] != "" {
			return errors.New("a Pod has a second network (" + secondNetworks + "), to which no NetworkPolicy applies")
		}
		template.Labels[fence.Label] = name
		pods = append(pods, template.Labels)
		for _, policy := range policies.Items {
			if policy.Name != name && fence.Opens(policy, template.Labels) {
				return fmt.Errorf("NetworkPolicy %s lets Pods of the test out", policy.Name)
			}
		}
	}
	return fence.PluginOpening(ctx, k.Client(), k.Target().Namespace, pods)
}

// secondNetworks is the annotation by which Multus gives a Pod more network interfaces.
const secondNetworks = "k8s.v1.cni.cncf.io/networks"

// Enclose puts all Pods of the test behind the fence f. Call it before Begin.
func (k *Copy) Enclose(ctx context.Context, f Fence) (err error) {
	k.fence = &f
	k.countInQuotas(core.PodSpec{Containers: []core.Container{f.Gate}}) // the listener is as large as the gate
	for _, manifest := range k.podManifests() {
		err = errors.Join(err, k.enclose(ctx, manifest, f))
	}
	return err
}

// enclose gives the Pod template of the manifest the label and the gate of the fence. The Pod keeps its QoS class.
func (k *Copy) enclose(ctx context.Context, manifest objects.Object, f Fence) error {
	template, _ := manifest.Template() // it was valid before
	switch class := kubernetes.QoS(template.Spec); {
	case class == core.PodQOSBestEffort || template.Spec.Resources != nil:
		f.Gate.Resources = core.ResourceRequirements{}
	case class == core.PodQOSGuaranteed:
		f.Gate.Resources.Requests = f.Gate.Resources.Limits
	}
	gate, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&f.Gate)
	if err != nil {
		return err
	}
	pod := podSpecOf(manifest)
	if len(f.PullSecrets) > 0 {
		if _, made, err := k.DryRunPod(ctx, manifest); err == nil { // a Pod without any gets those of its account
			template.Spec.ImagePullSecrets = made.Spec.ImagePullSecrets
		}
		secrets := lists.AppendNew(template.Spec.ImagePullSecrets, f.PullSecrets...)
		pod["imagePullSecrets"] = lists.Map(secrets, func(s core.LocalObjectReference) any {
			return map[string]any{"name": s.Name}
		})
	}
	own, _ := pod["initContainers"].([]any)
	pod["initContainers"] = append([]any{gate}, own...)
	marks, _ := objects.Path{"spec", "template", "metadata", "labels"}.At(manifest.Object).(map[string]any)
	marks[fence.Label] = f.Name // newManifest has made the mapping
	return nil
}

// GracePeriod returns the longest time that a Pod of the test may take to end.
func (k *Copy) GracePeriod() time.Duration {
	seconds := lists.Map(k.podManifests(), func(o objects.Object) int64 {
		return o.Number(core.DefaultTerminationGracePeriodSeconds,
			"spec", "template", "spec", "terminationGracePeriodSeconds")
	})
	return time.Duration(slices.Max(seconds)) * time.Second
}

// GateFailure returns an error if the gate has kept a Pod of the copy from starting. Such a trial says nothing about
// the version under test.
func (k *Copy) GateFailure() error {
	for _, p := range k.CurrentPods() {
		for _, s := range p.Status.InitContainerStatuses {
			isOpen := s.State.Terminated != nil && s.State.Terminated.ExitCode == 0
			hasFailed := s.State.Terminated != nil || s.LastTerminationState.Terminated != nil
			if s.Name == kubernetes.FenceGate && hasFailed && !isOpen {
				return fmt.Errorf("the fence does not hold for Pod %s on node %s, so the copy was not started",
					p.Name, p.Spec.NodeName)
			}
		}
	}
	return nil
}
