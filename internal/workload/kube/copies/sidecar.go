package copies

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Sidecars are the native sidecars that Plimsoll adds to the copy's Pod, where they see the processes of the other
// containers. The zero value adds none.
type Sidecars struct {
	Containers []core.Container
	// PullSecrets replace those of the Pod, unless they are nil.
	PullSecrets []core.LocalObjectReference
	// Relayed are the dependencies that the Pod reaches through the first sidecar.
	Relayed []Dependency
}

// LivePod returns a Ready Pod of the original, or else one that was OOM-killed. It returns nil if there is neither.
func (k *Copy) LivePod(ctx context.Context) *core.Pod {
	pods, _ := k.LivePods(ctx) // then less is known
	ready, _ := lists.Find(pods, func(p *core.Pod) bool { return !deployed.ReadySince(p).IsZero() })
	killed, _ := lists.Find(pods, deployed.WasOOMKilled)
	return cmp.Or(ready, killed)
}

// SetSidecars sets the sidecars that the next Pods of the copy get.
func (k *Copy) SetSidecars(s Sidecars) { k.sidecars = s }

// limits returns the sum of the CPU and memory limits of the sidecars, which is what a quota counts for them in one
// Pod.
func (s Sidecars) limits() core.ResourceList {
	sum := core.ResourceList{}
	for _, c := range s.Containers {
		sum = addResources(sum, c.Resources.Limits, core.ResourceCPU, core.ResourceMemory)
	}
	return sum
}

// addResources returns a copy of list to which the amounts in more are added, but only for the given resource names.
func addResources(list, more core.ResourceList, names ...core.ResourceName) core.ResourceList {
	sum := core.ResourceList{}
	maps.Copy(sum, list)
	for _, name := range names {
		if amount, ok := more[name]; ok {
			total := sum[name]
			total.Add(amount)
			sum[name] = total
		}
	}
	return sum
}

// ReserveForSidecars adds the limits of the sidecars to kube.Options.OtherPods, so that the search leaves them room in
// the quotas. unused holds the limits of a helper Pod that was reserved earlier, and that the sidecars replace; only
// the difference is added.
func (k *Copy) ReserveForSidecars(unused core.ResourceList) {
	for name, more := range k.sidecars.limits() {
		if _, reserved := k.OtherPods()[name]; reserved {
			more.Sub(unused[name])
		}
		if more.Sign() > 0 {
			k.SetOtherPods(addResources(k.OtherPods(), core.ResourceList{name: more}, name))
		}
	}
}

// writeSidecars changes the Pod template in e so that it has the present sidecars, and none from an earlier trial. The
// sidecars start before all other containers.
func (k *Copy) writeSidecars(e *objects.Edit) error {
	t, err := objects.Of(e.Object).Template()
	if err != nil {
		return err
	}
	if len(k.sidecars.Containers) == 0 && !slices.ContainsFunc(t.Spec.InitContainers, isCountersSidecar) {
		return nil
	}
	at := func(name string) objects.Path { return objects.Path{"spec", "template", "spec", name} }
	spec := withRelay(withSidecars(t.Spec, k.Pod().Spec, k.sidecars), k.Pod().Spec, k.sidecars.Relayed)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	if err != nil {
		return err
	}
	// The workload's own init containers may have fields that this program does not know.
	list, _ := fields["initContainers"].([]any)
	own, _ := at("initContainers").At(e.Object).([]any)
	if own = own[len(own)-(len(list)-len(k.sidecars.Containers)):]; len(list) > 0 {
		fields["initContainers"] = slices.Concat(list[:len(k.sidecars.Containers)], own)
	}
	for _, name := range []string{"initContainers", "shareProcessNamespace", "imagePullSecrets", "resources"} {
		if err := e.Put(at(name), fields[name], 0); err != nil {
			return err
		}
	}
	return writeRelay(e, spec, len(k.sidecars.Relayed) > 0)
}

func isCountersSidecar(c core.Container) bool { return kubernetes.IsCountersSidecar(c.Name) }

// withSidecars returns now, the Pod spec of a trial, with the sidecars s in place of any earlier ones. plain is the
// same spec before any trial.
//
// The Pod keeps its QoS class. If the Pod as a whole has requests and limits, they grow by the limits of the sidecars,
// so that the sidecars take nothing from the containers under test.
func withSidecars(now, plain core.PodSpec, s Sidecars) core.PodSpec {
	now.InitContainers = slices.DeleteFunc(slices.Clone(now.InitContainers), isCountersSidecar)
	class := kubernetes.QoS(now)
	all := slices.Clone(s.Containers)
	for i, c := range all {
		switch class {
		case core.PodQOSGuaranteed:
			all[i].Resources.Requests = c.Resources.Limits
		case core.PodQOSBestEffort:
			all[i].Resources = core.ResourceRequirements{}
		}
	}
	now.InitContainers = slices.Concat(all, now.InitContainers)
	now.ShareProcessNamespace = plain.ShareProcessNamespace
	now.ImagePullSecrets = plain.ImagePullSecrets
	if len(all) > 0 {
		now.ShareProcessNamespace = new(true)
	}
	if s.PullSecrets != nil {
		now.ImagePullSecrets = s.PullSecrets
	}
	if now.Resources != nil && plain.Resources != nil {
		raised := func(list, before core.ResourceList) core.ResourceList {
			list = list.DeepCopy()
			for name := range list { // a trial may have removed requests
				list[name] = addResources(before, s.limits(), name)[name]
			}
			return list
		}
		now.Resources = now.Resources.DeepCopy()
		now.Resources.Limits = raised(now.Resources.Limits, plain.Resources.Limits)
		now.Resources.Requests = raised(now.Resources.Requests, plain.Resources.Requests)
	}
	return now
}

// SharesPodLimit reports whether a limit of the whole Pod can be reached before the limits of its containers are, which
// only the kubelet would see. If raised is true, it assumes that trials give the tuned containers as much as the Pod
// allows.
func (k *Copy) SharesPodLimit(raised bool) bool {
	spec := k.Pod().Spec
	tuned := lists.Filter(k.File().Workload.Containers, func(c scenarios.Container) bool { return c.Tune && raised })
	pod := trial.Settings{{Resources: deployed.PodLevelResources(spec)}}
	ranges := deployed.RangesWithinPod(spec, int64(len(tuned)))
	for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
		var sum int64
		for _, c := range kubernetes.LongRunning(spec) {
			most := trial.Settings{{Resources: deployed.Inherited(spec, c)}}.Limit(trial.Limit{Resource: resource})
			for _, r := range ranges {
				isTuned := slices.ContainsFunc(tuned, func(t scenarios.Container) bool { return t.Name == c.Name })
				if r.Container == c.Name && r.Resource == resource && isTuned {
					most = max(most, r.Max)
				}
			}
			sum += most
		}
		if limit := pod.Limit(trial.Limit{Resource: resource}); limit > 0 && sum > limit {
			return true
		}
	}
	return false
}

// SidecarsRefused returns why the cluster refuses the copy's Pod with the sidecars, or "" if it does not. It asks in
// dry runs. If the cluster refuses the Pod without the sidecars too, it returns "", because the plan reports that.
func (k *Copy) SidecarsRefused(ctx context.Context) string {
	e := objects.NewEdit(k.manifest.Object)
	if err := k.writeSidecars(e); err != nil {
		return err.Error()
	}
	with := objects.Of(e.Object)
	with.SetName("")
	with.SetGenerateName(k.manifest.GetName() + "-") // an earlier run may have left its copy
	if made, err := k.Store().Create(ctx, with, deployed.IsCopy, meta.DryRunAll); err == nil {
		t, _ := made.Template()
		isNotNative := func(c core.Container) bool {
			return isCountersSidecar(c) && c.Name != kubernetes.CountersGate && !kubernetes.IsSidecar(c)
		}
		if slices.ContainsFunc(t.Spec.InitContainers, isNotNative) {
			return "this cluster has no native sidecars, which came with Kubernetes 1.29"
		}
	}
	refuses := func(o objects.Object) error {
		_, _, err := k.DryRunPod(ctx, o)
		isRefusal := apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
		if isRefusal && !kubernetes.OverQuota(err) {
			return err
		}
		return nil
	}
	if err := refuses(with); err != nil && refuses(k.manifest) == nil {
		return "the cluster refuses the Pod with it: " + err.Error()
	}
	return ""
}

// SidecarTrouble returns why one of Plimsoll's sidecars in the Pods under test does not run. It returns "" if all of
// them run, or may still start.
func (k *Copy) SidecarTrouble() string { return sidecarTrouble(k.CurrentPods()) }

// sidecarTrouble returns why one of Plimsoll's sidecars in these Pods does not run. It returns "" if all of them run,
// or may still start.
func sidecarTrouble(pods []*core.Pod) string {
	for _, p := range pods {
		for _, s := range p.Status.InitContainerStatuses {
			ended := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
			waits := s.State.Waiting
			switch {
			case !kubernetes.IsCountersSidecar(s.Name) || p.DeletionTimestamp != nil || kubernetes.Disruption(p) != "":
			case ended != nil && ended.ExitCode == 0 &&
				(s.Name == kubernetes.CountersGate || p.Spec.RestartPolicy == core.RestartPolicyNever):
				// The gate has let the workload begin, or a sidecar has ended with its Job.
			case ended != nil:
				lines := strings.Split(strings.TrimSpace(ended.Message), "\n")
				last := lines[len(lines)-1]
				if strings.HasPrefix(last, "plimsoll-row") {
					last = ""
				}
				how := fmt.Sprintf("it ended with exit code %d (%s)", ended.ExitCode, ended.Reason)
				return kubernetes.Reason(how, last)
			case waits != nil && slices.Contains([]string{
				"ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
				"CreateContainerConfigError", "CreateContainerError",
			}, waits.Reason):
				return "it does not start: " + kubernetes.Reason(waits.Reason, waits.Message)
			}
		}
	}
	return ""
}
