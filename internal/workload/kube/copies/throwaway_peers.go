package copies

import (
	"context"
	"net/netip"
	"slices"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// OutsidePeers returns a name for each of the copy's peers that is no part of the test, such as "Service cache". A peer
// without a port had a connection that has ended, and may have opened that connection itself. Such a peer counts only
// if it is a Service, because a Service opens none.
func (k *Copy) OutsidePeers(ctx context.Context, peers []netip.AddrPort) (names []string, _ error) {
	services, err := objects.ListAll(ctx, k.Client().Typed.CoreV1().Services(k.Target().Namespace).List)
	if err != nil {
		return nil, err
	}
	pods, err := k.listPods(ctx, "")
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		ip := peer.Addr().Unmap()
		service, isService := lists.Find(services.Items, func(s core.Service) bool {
			return slices.Contains(s.Spec.ClusterIPs, ip.String())
		})
		pod, isPod := lists.Find(pods, func(p core.Pod) bool {
			return p.Status.Phase == core.PodRunning && !p.Spec.HostNetwork && p.Status.PodIP == ip.String()
		})
		isOwn := slices.Contains([]string{
			service.Labels[deployed.CopyLabel], pod.Labels[deployed.CopyLabel], pod.Labels[throwawayLabel],
		}, k.Target().Object)
		switch {
		case isOwn || ip.IsLoopback() || peer.Port() == dnsPort:
		case isService:
			names = lists.AppendNew(names, "Service "+service.Name)
		case peer.Port() == 0:
		case isPod:
			names = lists.AppendNew(names, "Pod "+pod.Name)
		default:
			names = lists.AppendNew(names, netip.AddrPortFrom(ip, peer.Port()).String())
		}
	}
	return names, nil
}

const dnsPort = 53
