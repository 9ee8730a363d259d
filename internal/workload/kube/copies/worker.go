package copies

import (
	"context"
	"net/netip"

	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// planConduct adds to p what the copy may do besides answering HTTP requests, such as taking real messages.
func (k *Copy) planConduct(ctx context.Context, p *kube.Plan) {
	services, _ := k.ServicesSelecting(ctx, k.Template()) // none if this user may not see them
	p.Worker = k.File().Traffic.Queue != nil
	p.Conduct = deployed.InferConduct(k.Initial, k.podSettings, services)
	if p.Worker && !k.File().Traffic.Queue.InPod { // its test queue is on that broker
		p.Broker = ""
	}
	p.Unread = k.podSettings.UnreadSourcesOfWorkers()
}

// Isolation returns an error if the copy of a worker would take real messages. Otherwise it returns a doubt if the
// copy's settings do not prove that the copy takes none, or "" if they do prove it. The scenario file must have a
// queue.
func (k *Copy) Isolation() (doubt string, err error) {
	return deployed.NewIsolation(*k.File().Traffic.Queue, k.unpatchedSettings, k.podSettings).Check()
}

// LiveBroker returns a function that tells whether a peer of the copy is the live broker: it returns a name for the
// peer if so, and else "". A peer without a port stands for a connection that has ended. The scenario file must have a
// queue.
func (k *Copy) LiveBroker() func(peer netip.AddrPort) string {
	return deployed.NewIsolation(*k.File().Traffic.Queue, k.unpatchedSettings, k.podSettings).LiveBroker()
}
