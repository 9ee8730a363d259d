package kube

import (
	"context"
	"fmt"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Host is what has an IP address in the namespace of an application.
type Host struct {
	// Kind is "Service" or "Pod".
	Kind, Name string
	// Workloads are the indexes of those that it leads to: to their originals if Live, else to their copies. None: it is shared.
	Workloads []int
	Live      bool
}

// Hosts reads them by their addresses; that of a NodePort has its port. Pods come and go, and their addresses are used again.
func (a *Application) Hosts(ctx context.Context) (map[string]Host, error) {
	api, namespace := a.copies[0].client.Typed.CoreV1(), a.copies[0].target.Namespace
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
		if at := slices.IndexFunc(a.twins, func(t *twin) bool { return s.Name == t.name || s.Name == t.live.Name }); at >= 0 {
			h.Workloads, h.Live = a.twins[at].selects, s.Name != a.twins[at].name
		}
		for _, address := range slices.Concat(s.Spec.ClusterIPs, s.Spec.ExternalIPs) {
			all[address] = h
		}
		for _, ingress := range s.Status.LoadBalancer.Ingress {
			all[ingress.IP] = h
		}
		for _, port := range s.Spec.Ports {
			for i := 0; port.NodePort > 0 && i < len(pods.Items); i++ {
				all[hostPort(pods.Items[i].Status.HostIP, int(port.NodePort))] = h
			}
		}
	}
	for _, p := range pods.Items {
		if p.Spec.HostNetwork || p.Status.Phase == core.PodSucceeded || p.Status.Phase == core.PodFailed || p.DeletionTimestamp != nil {
			continue // its address may be another's
		}
		for _, address := range p.Status.PodIPs {
			all[address.IP] = a.hostOf(&p)
		}
	}
	return all, nil
}

func (a *Application) hostOf(p *core.Pod) Host {
	h := Host{Kind: "Pod", Name: p.Name}
	for i, k := range a.copies {
		if p.Labels[copyLabel] == k.target.Object {
			h.Workloads = []int{i}
		} else if own, err := kubernetes.PodSelector(k.live.Unstructured); err == nil && own.Matches(labels.Set(p.Labels)) && k.original.owns(p) {
			h.Workloads, h.Live = []int{i}, true
		}
	}
	return h
}
