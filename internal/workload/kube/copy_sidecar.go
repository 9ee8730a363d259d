package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Sidecars are native sidecars of Plimsoll's in the copy's Pod, which see the processes of its other containers. The zero value is none.
type Sidecars struct {
	Containers []core.Container
	// PullSecrets replace those of the Pod, unless they are nil.
	PullSecrets []core.LocalObjectReference
}

// LivePod is a Pod of the original; nil if there is none.
func (k *Copy) LivePod(ctx context.Context) *core.Pod {
	pods, _ := k.livePods(ctx) // then less is known
	if at := slices.IndexFunc(pods, func(p *core.Pod) bool { return !ReadySince(p).IsZero() }); at >= 0 {
		return pods[at]
	}
	killed, _ := lists.Find(pods, wasOOMKilled)
	return killed
}

// SetSidecars takes effect with the next Pods.
func (k *Copy) SetSidecars(s Sidecars) { k.sidecars = s }

// limits is what quotas count for the sidecars of one Pod.
func (s Sidecars) limits() core.ResourceList {
	sum := core.ResourceList{}
	for _, c := range s.Containers {
		sum = added(sum, c.Resources.Limits, core.ResourceCPU, core.ResourceMemory)
	}
	return sum
}

// added has the named amounts of more on top of those of list.
func added(list, more core.ResourceList, names ...core.ResourceName) core.ResourceList {
	sum := core.ResourceList{}
	for name, amount := range list {
		sum[name] = amount.DeepCopy()
	}
	for _, name := range names {
		if amount, ok := more[name]; ok {
			total := sum[name]
			total.Add(amount)
			sum[name] = total
		}
	}
	return sum
}

// ReserveForSidecars leaves them room in the quotas, which bound the search. They take the place of unused, a part of Options.OtherPods.
func (k *Copy) ReserveForSidecars(unused core.ResourceList) {
	for name, more := range k.sidecars.limits() {
		if _, reserved := k.options.OtherPods[name]; reserved {
			more.Sub(unused[name])
		}
		if more.Sign() > 0 {
			k.options.OtherPods = added(k.options.OtherPods, core.ResourceList{name: more}, name)
		}
	}
}

// writeSidecars makes the template have the present sidecars, and no earlier ones. They start before all other containers.
func (k *Copy) writeSidecars(e *objects.Edit) error {
	t, err := objects.Of(e.Object).Template()
	if err != nil {
		return err
	}
	if len(k.sidecars.Containers) == 0 && !slices.ContainsFunc(t.Spec.InitContainers, isCountersSidecar) {
		return nil
	}
	at := func(name string) objects.Path { return objects.Path{"spec", "template", "spec", name} }
	spec := withSidecars(t.Spec, k.Pod().Spec, k.sidecars)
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
	return nil
}

func isCountersSidecar(c core.Container) bool { return kubernetes.IsCountersSidecar(c.Name) }

// withSidecars returns now, the Pod of a trial, with these sidecars. plain is that Pod before any trial.
//
// The Pod keeps its QoS class. Its own requests and limits, if it has any, grow by the limits of the sidecars, which so take nothing from
// the containers under test.
func withSidecars(now, plain core.PodSpec, s Sidecars) core.PodSpec {
	now.InitContainers = slices.DeleteFunc(slices.Clone(now.InitContainers), isCountersSidecar)
	class, all := kubernetes.QoS(now), slices.Clone(s.Containers)
	for i, c := range all {
		switch class {
		case core.PodQOSGuaranteed:
			all[i].Resources.Requests = c.Resources.Limits
		case core.PodQOSBestEffort:
			all[i].Resources = core.ResourceRequirements{}
		}
	}
	now.InitContainers = slices.Concat(all, now.InitContainers)
	now.ShareProcessNamespace, now.ImagePullSecrets = plain.ShareProcessNamespace, plain.ImagePullSecrets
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
				list[name] = added(before, s.limits(), name)[name]
			}
			return list
		}
		now.Resources = now.Resources.DeepCopy()
		now.Resources.Limits, now.Resources.Requests = raised(now.Resources.Limits, plain.Resources.Limits), raised(now.Resources.Requests, plain.Resources.Requests)
	}
	return now
}

// SharesPodLimit is true if a limit of the whole Pod can be reached before those of its containers. Only a kubelet would see that. With
// raised, trials may give the tuned containers as much as the Pod allows.
func (k *Copy) SharesPodLimit(raised bool) bool {
	spec := k.Pod().Spec
	tuned := slices.DeleteFunc(slices.Clone(k.file.Workload.Containers), func(c scenarios.Container) bool { return !c.Tune || !raised })
	pod, ranges := trial.Settings{{Resources: podLevel(spec)}}, withinPod(spec, int64(len(tuned)))
	for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
		var sum int64
		for _, c := range kubernetes.LongRunning(spec) {
			most := trial.Settings{{Resources: Inherited(spec, c)}}.Limit(trial.Limit{Resource: resource})
			for _, r := range ranges {
				if r.Container == c.Name && r.Resource == resource && slices.ContainsFunc(tuned, func(t scenarios.Container) bool { return t.Name == c.Name }) {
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

// SidecarsRefused asks in dry runs what the cluster has against the sidecars; "" if nothing. What it has against the copy itself is left to
// the plan.
func (k *Copy) SidecarsRefused(ctx context.Context) string {
	e := objects.NewEdit(k.manifest.Object)
	if err := k.writeSidecars(e); err != nil {
		return err.Error()
	}
	with := objects.Of(e.Object)
	with.SetName("")
	with.SetGenerateName(k.manifest.GetName() + "-") // an earlier run may have left its copy
	if made, err := k.objects.Create(ctx, with, isCopy, meta.DryRunAll); err == nil {
		t, _ := made.Template()
		if slices.ContainsFunc(t.Spec.InitContainers, func(c core.Container) bool { return isCountersSidecar(c) && !kubernetes.IsSidecar(c) }) {
			return "this cluster has no native sidecars, which came with Kubernetes 1.29"
		}
	}
	refuses := func(o objects.Object) error {
		_, _, err := k.dryPod(ctx, o)
		if (apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)) && !kubernetes.OverQuota(err) {
			return err
		}
		return nil
	}
	if err := refuses(with); err != nil && refuses(k.manifest) == nil {
		return "the cluster refuses the Pod with it: " + err.Error()
	}
	return ""
}

// SidecarTrouble says why a sidecar of the Pods under test does not run; "" if all do, or still may.
func (k *Copy) SidecarTrouble() string { return sidecarTrouble(k.current()) }

func sidecarTrouble(pods []*core.Pod) string {
	for _, p := range pods {
		for _, s := range p.Status.InitContainerStatuses {
			ended, waits := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated), s.State.Waiting
			switch {
			case !kubernetes.IsCountersSidecar(s.Name) || p.DeletionTimestamp != nil || kubernetes.Disruption(p) != "":
			case ended != nil && ended.ExitCode == 0 && p.Spec.RestartPolicy == core.RestartPolicyNever: // it has let a Job begin
			case ended != nil:
				lines := strings.Split(strings.TrimSpace(ended.Message), "\n")
				last := lines[len(lines)-1]
				if strings.HasPrefix(last, "plimsoll-row") {
					last = ""
				}
				return kubernetes.Reason(fmt.Sprintf("it ended with exit code %d (%s)", ended.ExitCode, ended.Reason), last)
			case waits != nil && slices.Contains([]string{"ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "CreateContainerConfigError", "CreateContainerError"}, waits.Reason):
				return "it does not start: " + kubernetes.Reason(waits.Reason, waits.Message)
			}
		}
	}
	return ""
}
