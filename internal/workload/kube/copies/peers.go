package copies

import (
	"context"
	"net"
	"slices"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/trial"
)

// PeerWatch is a function that starts to record the connections of a Pod, and returns a function that lists the Pod's
// peers in a period. agent.Peers.Watch is such a function.
type PeerWatch func(ctx context.Context, namespace, pod string) func(from, to time.Time) []trial.Peer

// SeePeers makes later trials record the connections of the copy's Pod by calling watch. Recording them changes the
// Pod.
func (k *Copy) SeePeers(watch PeerWatch) { k.watchPeers = watch }

// RecordPeers starts to record the connections of the copy's Pod, and returns a function that lists the peers outside
// the Pod in a period. It returns nil if SeePeers was not called, or if the Pod can't be watched.
func (k *Copy) RecordPeers(ctx context.Context) func(from, to time.Time) []trial.Peer {
	pods := k.CurrentPods()
	if k.watchPeers == nil || len(pods) == 0 || pods[0].Name == "" {
		return nil
	}
	peers := k.watchPeers(ctx, k.Target().Namespace, pods[0].Name)
	if peers == nil {
		return nil
	}
	return func(from, to time.Time) []trial.Peer {
		return k.withServiceNames(ctx, slices.DeleteFunc(peers(from, to), func(p trial.Peer) bool {
			return isInSamePod(pods[0], p)
		}))
	}
}

// isInSamePod reports whether the peer is in the Pod itself, as when a proxy calls another container.
func isInSamePod(pod *core.Pod, p trial.Peer) bool {
	host, _, _ := net.SplitHostPort(p.Address)
	return net.ParseIP(host).IsLoopback() || host == pod.Status.PodIP
}

// withServiceNames returns the peers with the name of a Service in place of each cluster IP of the namespace. If the
// Services can't be listed, the addresses stay.
func (k *Copy) withServiceNames(ctx context.Context, all []trial.Peer) []trial.Peer {
	if len(all) == 0 {
		return all
	}
	services, err := objects.ListAll(ctx, k.Client().Typed.CoreV1().Services(k.Target().Namespace).List)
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
