package kube

import (
	"context"
	"net"
	"slices"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/trial"
)

// PeerWatch is agent.Peers.Watch.
type PeerWatch func(ctx context.Context, namespace, pod string) func(from, to time.Time) []trial.Peer

// SeePeers lets later trials watch the connections of the copy's Pod. That changes the Pod.
func (k *Copy) SeePeers(watch PeerWatch) { k.watchPeers = watch }

func (k *Copy) peers(ctx context.Context) func(from, to time.Time) []trial.Peer {
	pods := k.current()
	if k.watchPeers == nil || len(pods) == 0 || pods[0].Name == "" {
		return nil
	}
	peers := k.watchPeers(ctx, k.target.Namespace, pods[0].Name)
	if peers == nil {
		return nil
	}
	return func(from, to time.Time) []trial.Peer {
		return k.named(ctx, slices.DeleteFunc(peers(from, to), func(p trial.Peer) bool { return isInside(pods[0], p) }))
	}
}

// isInside is true for a container of the same Pod, which a proxy calls.
func isInside(pod *core.Pod, p trial.Peer) bool {
	host, _, _ := net.SplitHostPort(p.Address)
	return net.ParseIP(host).IsLoopback() || host == pod.Status.PodIP
}

// named gives peers the names of their Services, as far as these are known.
func (k *Copy) named(ctx context.Context, all []trial.Peer) []trial.Peer {
	if len(all) == 0 {
		return all
	}
	services, err := objects.ListAll(ctx, k.client.Typed.CoreV1().Services(k.target.Namespace).List)
	if err != nil {
		return all
	}
	for i := range all {
		host, port, _ := net.SplitHostPort(all[i].Address)
		for _, s := range services.Items {
			if slices.Contains(s.Spec.ClusterIPs, host) {
				all[i].Address = net.JoinHostPort(s.Name, port)
			}
		}
	}
	return all
}
