package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

// deployed is the user's own object, which is only read here.
type deployed struct {
	cluster  *kubernetes.Client
	original Target
	// live is its state when the run began, or else the next version in its place.
	live objects.Object
	file scenarios.File
	// next is nil if the deployed version is tested. replaced are the images that the next version has replaced.
	next     *NextVersion
	replaced map[string]string
	// undeployed is true if only the manifests have the workload.
	undeployed bool
}

// read returns the user's object with its Pod template, which may be that of another object.
func (k *deployed) read(ctx context.Context) (objects.Object, error) {
	o, err := k.original.Store(k.cluster).Read(ctx, k.original.Object)
	if err == nil {
		err = k.cluster.FollowRef(ctx, &o.Unstructured)
	}
	if err != nil {
		return o, fmt.Errorf("read %s in namespace %s: %w", k.original, k.original.Namespace, kubernetes.Classified(err))
	}
	if k.original.Ends() {
		k.asJob(ctx, o)
	}
	return o, nil
}

// File has the object's containers and current resources.
func (k *deployed) File() scenarios.File { return k.file }

// Template is that of its Pods when the run began.
func (k *deployed) Template() core.PodTemplateSpec {
	t, _ := k.live.Template() // open has checked it
	return t
}

// Original is the user's own object, of which Target may be a copy.
func (k *deployed) Original() Target { return k.original }

// complete adds the current resources, and the containers that the file does not name, which are not tuned.
func complete(file scenarios.File, o objects.Object) (scenarios.File, error) {
	t, err := o.Template()
	if err != nil {
		return file, err
	}
	live := kubernetes.LongRunning(t.Spec)
	named := slices.Clone(file.Workload.Containers)
	for i, c := range named {
		at := slices.IndexFunc(live, func(l core.Container) bool { return l.Name == c.Name })
		if at < 0 {
			return file, fault.BadInput(fmt.Errorf("workload.containers: %s has no container %q; it has %s", file.Workload.Object, c.Name, names(live)))
		}
		named[i].Resources, named[i].Sidecar = kubernetes.Resources(live[at].Resources), kubernetes.IsSidecar(live[at])
		if c.Tune {
			named[i].Resources = Inherited(t.Spec, live[at])
		}
	}
	for _, l := range live {
		if !slices.ContainsFunc(named, func(c scenarios.Container) bool { return c.Name == l.Name }) {
			named = append(named, scenarios.Container{Name: l.Name, Resources: kubernetes.Resources(l.Resources), Sidecar: kubernetes.IsSidecar(l)})
		}
	}
	file.Workload.Containers = named
	return file, nil
}

func names(containers []core.Container) []string {
	return lists.Map(containers, func(c core.Container) string { return c.Name })
}

// livePods are the Pods of the user's own object, whether it or a copy is tested.
func (k *deployed) livePods(ctx context.Context) ([]*core.Pod, error) {
	selector, err := k.live.Selector()
	if err != nil || k.undeployed {
		return nil, err
	}
	list, err := k.podsOf(ctx, selector)
	return slices.DeleteFunc(list, func(p *core.Pod) bool { return !k.original.owns(p) }), err
}

// podsShown is how many Pods a message names.
const podsShown = 3

// Unready says why the live workload is not Ready; "" if it is. One Pod in ten may be missing: in a large workload one
// always is. What a dead run left is restored first, so it does not count.
func (k *deployed) Unready(ctx context.Context) (string, error) {
	if r, err := recordOf(k.live.Object); err != nil || r != nil {
		return "", err
	}
	pods, err := k.livePods(ctx)
	if err != nil {
		return "", err
	}
	return unready(k.original, k.live, pods), nil
}

func unready(t Target, o objects.Object, pods []*core.Pod) string {
	s := ProgressOf(t, o, pods, "")
	if s.Ready*10 >= s.Want*9 {
		return ""
	}
	text := fmt.Sprintf("%s is not Ready: %d of %d Pods are", t, s.Ready, s.Want)
	if why := kubernetes.PodsRefused(o.Unstructured); why != "" {
		text += "\n  " + why
	}
	waiting := slices.DeleteFunc(of(pods, ""), func(p *core.Pod) bool { return !ReadySince(p).IsZero() })
	for _, p := range waiting[:min(len(waiting), podsShown)] {
		text += fmt.Sprintf("\n  Pod %s: %s", p.Name, whyUnready(p))
	}
	return text
}

// Live are the containers of Ready live Pods, of as many as will be tested. It fails if there is none.
func (k *deployed) Live(ctx context.Context) ([]workload.Instance, error) {
	pods, err := k.livePods(ctx)
	if err != nil {
		return nil, err
	}
	pods = slices.DeleteFunc(pods, func(p *core.Pod) bool { return p.DeletionTimestamp != nil || ReadySince(p).IsZero() })
	if len(pods) == 0 {
		return nil, fmt.Errorf("%s has no Pod that is Ready", k.original)
	}
	var all []workload.Instance
	for i, p := range pods[:min(len(pods), max(k.file.Workload.Replicas, 1))] {
		for _, c := range k.file.Workload.Containers {
			all = append(all, k.running(i, p, c.Name))
		}
	}
	return all, nil
}

// Barriers says what may keep a load from the live Pods.
func (k *deployed) Barriers(ctx context.Context) []string {
	pods, err := k.livePods(ctx)
	if err != nil || len(pods) == 0 {
		return nil
	}
	return kubernetes.Barriers(ctx, k.cluster, pods[0])
}

// whyUnready is the reason that kubectl shows, and how the container ended last.
func whyUnready(p *core.Pod) string {
	if c := kubernetes.Condition(p, core.PodScheduled, core.ConditionFalse); c != nil {
		return kubernetes.Reason(c.Reason, c.Message)
	}
	var all []string
	for _, s := range kubernetes.ContainerStatuses(p) {
		if s.Ready || s.State.Terminated != nil && s.State.Terminated.ExitCode == 0 {
			continue
		}
		text := "its readiness probe fails"
		if w := s.State.Waiting; w != nil {
			text = kubernetes.Reason(w.Reason, w.Message)
		}
		if t := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated); t != nil {
			text += fmt.Sprintf("; it ended with exit code %d (%s)", t.ExitCode, t.Reason)
		}
		all = append(all, "container "+s.Name+": "+text)
	}
	if len(all) == 0 {
		return "it is starting"
	}
	return strings.Join(all, ", ")
}

func (k *deployed) running(replica int, pod *core.Pod, container string) workload.Instance {
	x := workload.Instance{Target: observer.Target{Container: container, Replica: replica, Pod: observer.Pod{
		Namespace: k.original.Namespace, Name: pod.Name, UID: string(pod.UID), Node: pod.Spec.NodeName, NodeIP: pod.Status.HostIP}}}
	if k.file.Workload.Port > 0 && pod.Status.PodIP != "" {
		x.Address = hostPort(pod.Status.PodIP, k.file.Workload.Port)
	}
	s := statusOf(pod, container)
	if c, ok := SettingsIn(pod.Spec).Of(container); ok {
		if s.Resources != nil {
			c.Resources = kubernetes.Resources(*s.Resources)
		}
		x.Pod.CPULimit, x.Pod.MemoryLimit = &c.CPULimit, &c.MemoryLimit
	}
	x.Pod.ContainerID = kubernetes.ContainerID(s.ContainerID)
	return x
}

func (k *deployed) podsOf(ctx context.Context, selector string) (all []*core.Pod, err error) {
	list, err := objects.ListSome(ctx, k.cluster.Typed.CoreV1().Pods(k.original.Namespace).List, selector)
	if err != nil {
		return nil, fmt.Errorf("list Pods in namespace %s: %w", k.original.Namespace, err)
	}
	for i := range list.Items {
		all = append(all, &list.Items[i])
	}
	return all, nil
}

// PodsOf lists the Pods that belong to o, which t names.
func PodsOf(ctx context.Context, c *kubernetes.Client, t Target, o objects.Object) ([]*core.Pod, error) {
	return (&deployed{cluster: c, original: t, live: o}).livePods(ctx)
}
