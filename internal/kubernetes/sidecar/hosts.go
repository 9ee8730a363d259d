package sidecar

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// Hosts are the addresses that the Pod gets for some host names.
type Hosts map[string][]netip.Addr

// A name may get other addresses over time, and a lookup must not hold up the others for long.
const lookUpEvery, lookUpWithin = 10 * time.Second, 2 * time.Second

// lookUp resolves the names again and again until ctx is done, and stores each round of answers in found.
func lookUp(ctx context.Context, names []string, found *atomic.Pointer[Hosts]) {
	for len(names) > 0 {
		hosts := Hosts{}
		for _, name := range names {
			limited, cancel := context.WithTimeout(ctx, lookUpWithin)
			addresses, _ := net.DefaultResolver.LookupNetIP(limited, "ip", name) // not every setting is a real host
			cancel()
			for _, address := range addresses {
				hosts[name] = append(hosts[name], address.Unmap())
			}
			found.Store(new(maps.Clone(hosts)))
		}
		if !sleep.For(ctx, lookUpEvery) {
			return
		}
	}
}
