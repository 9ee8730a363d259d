package deployed

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
)

// LivePods returns the Pods of the user's workload, even if a copy is tested. It returns none if the workload is not
// deployed.
func (r *Reader) LivePods(ctx context.Context) ([]*core.Pod, error) {
	selector, err := r.Initial.Selector()
	if err != nil || r.undeployed {
		return nil, err
	}
	list, err := r.ListPods(ctx, selector)
	return slices.DeleteFunc(list, func(p *core.Pod) bool { return !r.original.Owns(p) }), err
}

// ListPods returns the Pods in the workload's namespace that match the label selector, whoever owns them.
func (r *Reader) ListPods(ctx context.Context, selector string) (all []*core.Pod, err error) {
	list, err := objects.ListSome(ctx, r.cluster.Typed.CoreV1().Pods(r.original.Namespace).List, selector)
	if err != nil {
		return nil, fmt.Errorf("list Pods in namespace %s: %w", r.original.Namespace, err)
	}
	for i := range list.Items {
		all = append(all, &list.Items[i])
	}
	return all, nil
}

// PodsOf returns the Pods that belong to the workload o. t is the target that names o.
func PodsOf(ctx context.Context, c *kubernetes.Client, t Target, o objects.Object) ([]*core.Pod, error) {
	return (&Reader{cluster: c, original: t, Initial: o}).LivePods(ctx)
}

// Live returns the containers of the Ready live Pods, from at most as many Pods as the scenario file has replicas. It
// fails if no Pod is Ready.
func (r *Reader) Live(ctx context.Context) ([]workload.Instance, error) {
	pods, err := r.LivePods(ctx)
	if err != nil {
		return nil, err
	}
	pods = slices.DeleteFunc(pods, func(p *core.Pod) bool {
		return p.DeletionTimestamp != nil || ReadySince(p).IsZero()
	})
	if len(pods) == 0 {
		return nil, fmt.Errorf("%s has no Pod that is Ready", r.original)
	}
	var all []workload.Instance
	for i, p := range pods[:min(len(pods), max(r.file.Workload.Replicas, 1))] {
		for _, c := range r.file.Workload.Containers {
			all = append(all, r.InstanceOf(i, p, c.Name))
		}
	}
	return all, nil
}

// Barriers returns descriptions of what may keep a load from reaching the live Pods. It returns none if no Pod can be
// read.
func (r *Reader) Barriers(ctx context.Context) []string {
	pods, err := r.LivePods(ctx)
	if err != nil || len(pods) == 0 {
		return nil
	}
	return kubernetes.Barriers(ctx, r.cluster, pods[0])
}

// InstanceOf returns a container of a Pod as a workload.Instance, with the address of the Pod and the limits that are
// in force.
func (r *Reader) InstanceOf(replica int, pod *core.Pod, container string) workload.Instance {
	x := workload.Instance{Target: observer.Target{Container: container, Replica: replica, Pod: observer.Pod{
		Namespace: r.original.Namespace, Name: pod.Name, UID: string(pod.UID),
		Node: pod.Spec.NodeName, NodeIP: pod.Status.HostIP,
	}}}
	if r.file.Workload.Port > 0 && pod.Status.PodIP != "" {
		x.Address = HostPort(pod.Status.PodIP, r.file.Workload.Port)
	}
	s := ContainerStatus(pod, container)
	if c, ok := SettingsIn(pod.Spec).Of(container); ok {
		if s.Resources != nil {
			c.Resources = kubernetes.Resources(*s.Resources)
		}
		x.Pod.CPULimit = &c.CPULimit
		x.Pod.MemoryLimit = &c.MemoryLimit
	}
	x.Pod.ContainerID = kubernetes.ContainerID(s.ContainerID)
	return x
}

// HostPort joins an IP address and a port.
func HostPort(ip string, port int) string { return net.JoinHostPort(ip, strconv.Itoa(port)) }

// ReadySince returns when the Pod became Ready, or the zero time if it is not Ready.
func ReadySince(pod *core.Pod) time.Time {
	if c := kubernetes.Condition(pod, core.PodReady, core.ConditionTrue); c != nil {
		return c.LastTransitionTime.Time
	}
	return time.Time{}
}

// ContainerStatus returns the status of the Pod's container with this name, or the zero value if the kubelet has not
// reported one yet.
func ContainerStatus(pod *core.Pod, container string) (s core.ContainerStatus) {
	all := kubernetes.ContainerStatuses(pod)
	if at := slices.IndexFunc(all, func(s core.ContainerStatus) bool { return s.Name == container }); at >= 0 {
		s = all[at]
	}
	return s
}

// FindContainer returns the container or init container with this name, and whether the spec has it.
func FindContainer(spec core.PodSpec, name string) (core.Container, bool) {
	return lists.Find(slices.Concat(spec.InitContainers, spec.Containers), func(c core.Container) bool {
		return c.Name == name
	})
}

// ContainerNames returns the names of the containers, in order.
func ContainerNames(containers []core.Container) []string {
	return lists.Map(containers, func(c core.Container) string { return c.Name })
}
