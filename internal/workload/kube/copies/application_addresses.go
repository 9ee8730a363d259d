package copies

import (
	"context"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Host is a Service or a Pod that has an IP address in the namespace of an application.
type Host struct {
	// Kind is "Service" or "Pod".
	Kind, Name string
	// Workloads holds the indexes of the workloads to which the host leads: to their originals if Live is true, and
	// else to their copies. It is empty for a host that the originals and the copies share.
	Workloads []int
	Live      bool
}

// Hosts returns the Services and Pods of the namespace, keyed by IP address; the key of a NodePort also has the port.
// The result soon gets stale, because Pods come and go and their addresses are used again.
func (a *Application) Hosts(ctx context.Context) (map[string]Host, error) {
	api := a.copies[0].Client().Typed.CoreV1()
	namespace := a.copies[0].Target().Namespace
	services, err := objects.ListAll(ctx, api.Services(namespace).List)
	if err != nil {
		return nil, fmt.Errorf("list the Services of namespace %s: %w", namespace, err)
	}
	pods, err := objects.ListAll(ctx, api.Pods(namespace).List)
	if err != nil {
		return nil, fmt.Errorf("list the Pods of namespace %s: %w", namespace, err)
	}
	all := map[string]Host{}
	for _, s := range services.Items {
		h := Host{Kind: "Service", Name: s.Name}
		isItsTwin := func(t *twin) bool { return s.Name == t.name || s.Name == t.Service.Name }
		if at := slices.IndexFunc(a.twins, isItsTwin); at >= 0 {
			h.Workloads = a.twins[at].Selects
			h.Live = s.Name != a.twins[at].name
		}
		for _, address := range slices.Concat(s.Spec.ClusterIPs, s.Spec.ExternalIPs) {
			all[address] = h
		}
		for _, ingress := range s.Status.LoadBalancer.Ingress {
			all[ingress.IP] = h
		}
		for _, port := range s.Spec.Ports {
			for i := 0; port.NodePort > 0 && i < len(pods.Items); i++ {
				all[deployed.HostPort(pods.Items[i].Status.HostIP, int(port.NodePort))] = h
			}
		}
	}
	for _, p := range pods.Items {
		isOver := p.Status.Phase == core.PodSucceeded || p.Status.Phase == core.PodFailed || p.DeletionTimestamp != nil
		if p.Spec.HostNetwork || isOver {
			continue // its address may be another's
		}
		for _, address := range p.Status.PodIPs {
			all[address.IP] = a.hostOf(&p)
		}
	}
	return all, nil
}

// hostOf returns the Pod as a Host, with the copy or the original to which the Pod belongs.
func (a *Application) hostOf(p *core.Pod) Host {
	h := Host{Kind: "Pod", Name: p.Name}
	for i, k := range a.copies {
		if p.Labels[deployed.CopyLabel] == k.Target().Object {
			h.Workloads = []int{i}
			continue
		}
		own, err := kubernetes.PodSelector(k.Initial.Unstructured)
		if err == nil && own.Matches(labels.Set(p.Labels)) && k.Original().Owns(p) {
			h.Workloads = []int{i}
			h.Live = true
		}
	}
	return h
}
