package local

import (
	"context"
	"maps"
	"time"

	"github.com/plimsoll/plimsoll/observer/connections"
	"github.com/plimsoll/plimsoll/trial"
)

// WatchPeers watches the connections that processes of the replicas opened.
func (l *Local) WatchPeers(context.Context) func(from, to time.Time) []trial.Peer {
	replicas := l.replicas
	seen := connections.Watch(func() (map[uint32]bool, error) {
		all := map[uint32]bool{}
		for _, r := range replicas {
			own, err := r.sockets()
			if err != nil {
				return nil, err
			}
			maps.Copy(all, own)
		}
		return all, nil
	})
	return func(from, to time.Time) []trial.Peer { return connections.Peers(seen(), from, to) }
}
