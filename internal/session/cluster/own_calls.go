package cluster

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// ownCalls are those of a copy to its own public address, as in server-side rendering. They reach the live Pods.
type ownCalls struct {
	// addresses is nil before the first look.
	addresses map[string]string
	// warning is empty until such a call is seen.
	warning string
}

// lookForOwnCalls needs a sidecar that sees the connections.
func (t *copyTrials) lookForOwnCalls(ctx context.Context) {
	if t.own.warning != "" || t.counters.Peers() == nil {
		return
	}
	if t.own.addresses == nil {
		t.own.addresses = t.copy.OwnAddresses(ctx, t.publicHosts(ctx))
	}
	for _, peer := range t.counters.AllContacts().Reached {
		ip := peer.Addr().Unmap().String()
		mayBeAProbe := peer.Port() == 0 && t.copy.IsItsNode(ip)
		if name := t.own.addresses[ip]; name != "" && !mayBeAProbe && !peer.Addr().IsLoopback() {
			t.own.warning = fmt.Sprintf("the copy calls %s, the address of %s. So the live Pods may get some of the "+
				"load, and the copy looks too cheap: point it at localhost with workload.copy_patch", ip, name)
			t.notice("WARNING: " + t.own.warning)
			return
		}
	}
}

// publicHosts begin with those that the requests carry.
func (t *copyTrials) publicHosts(ctx context.Context) (hosts []string) {
	for _, hit := range t.copy.File().Traffic.Hits {
		for _, h := range hit.Headers {
			if strings.EqualFold(h.Name, "Host") && !h.Marked {
				hosts = lists.AppendNew(hosts, (&url.URL{Host: h.Value.Reveal()}).Hostname())
			}
		}
	}
	return lists.AppendNew(hosts, t.copy.PublicHosts(ctx)...)
}
