package copies

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

const (
	dnsPort = 53
	// istiodPort is where the proxy of Istio gets its configuration. That is the cluster's call, and not the copy's.
	istiodPort = 15012
)

// ReadDirectory reads the Services and Pods of the copy's namespace. resolved has the addresses of HostsToLookUp.
func (k *Copy) ReadDirectory(ctx context.Context, resolved map[string][]netip.Addr) (Directory, error) {
	services, err := objects.ListAll(ctx, k.Client().Typed.CoreV1().Services(k.Target().Namespace).List)
	if err != nil {
		return Directory{}, fmt.Errorf("list the Services: %w", err)
	}
	pods, err := objects.ListAll(ctx, k.Client().Typed.CoreV1().Pods(k.Target().Namespace).List)
	if err != nil {
		return Directory{}, fmt.Errorf("list the Pods: %w", err)
	}
	d := Directory{resolved: resolved, services: services.Items, pods: pods.Items}
	if k.fence != nil {
		d.listener = k.fence.Listener
	}
	return d, nil
}

// IsOfCluster reports whether a peer is no dependency, because any Pod of a cluster may connect to it.
func IsOfCluster(peer netip.AddrPort) bool {
	return peer.Addr().Unmap().IsLoopback() || peer.Port() == dnsPort || peer.Port() == istiodPort
}

// Outside returns those of a copy's peers that are no part of a test, each with the name that would accept it. A peer
// without a port had a connection that has ended, and may have opened that connection itself. Such a peer counts only
// if it is a Service, because a Service opens none.
func (d Directory) Outside(peers []netip.AddrPort) (all []allow.Dependency) {
	for _, peer := range peers {
		ip := peer.Addr().Unmap()
		service, isService := d.serviceAt(ip)
		pod, isPod := d.podAt(ip)
		isOwn := isOfTest(service.Labels) || isOfTest(pod.Labels) || d.isAgent(peer) || d.listener == ip.String()
		hasPort := func(other netip.AddrPort) bool { return other.Addr().Unmap() == ip && other.Port() != 0 }
		if isOwn || IsOfCluster(peer) || (peer.Port() == 0 && (!isService || slices.ContainsFunc(peers, hasPort))) {
			continue
		}
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(d.resolved)), func(name string) bool {
			return !slices.Contains(d.resolved[name], ip)
		})
		where := netip.AddrPortFrom(ip, peer.Port()).String()
		switch {
		case isService && peer.Port() == 0:
			where = "a Service"
		case isPod:
			where = "Pod " + pod.Name + " at " + where
		}
		if isService {
			names = lists.AppendNew(names, deployed.Hostnames(service.Namespace, service.Name)...)
		}
		names = slices.Concat(names, d.headlessNames(ip), []string{ip.String()})
		all = append(all, allow.Dependency{Name: names[0], Aliases: names[1:], Where: where})
	}
	return all
}

// podAt returns the Pod that has this address. A Pod that has ended has given its address up.
func (d Directory) podAt(address netip.Addr) (core.Pod, bool) {
	return lists.Find(d.pods, func(p core.Pod) bool {
		hasEnded := p.Status.Phase == core.PodSucceeded || p.Status.Phase == core.PodFailed
		return !hasEnded && !p.Spec.HostNetwork && p.Status.PodIP == address.String()
	})
}

// isOfTest reports whether these labels are those of a copy, of what its test brings along, or of their Services.
func isOfTest(labels map[string]string) bool {
	return labels[deployed.CopyLabel] != "" || labels[throwawayLabel] != ""
}

// isAgent reports whether the peer is a Pod that runs Plimsoll itself, such as the one that sends the load.
func (d Directory) isAgent(peer netip.AddrPort) bool {
	pod, _ := d.podAt(peer.Addr().Unmap())
	return pod.Labels["app.kubernetes.io/managed-by"] == kubernetes.FieldManager && !isOfTest(pod.Labels)
}
