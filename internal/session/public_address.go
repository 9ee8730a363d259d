package session

import (
	"cmp"
	"context"
	"fmt"

	"github.com/plimsoll/plimsoll/scenarios"
)

// asUsers gives the requests of g the address by which users reach the workload. The log is the surest source, then an
// Ingress or a route, and then the probe.
func (s *session) asUsers(g scenarios.Guess, logged scenarios.PublicAddress) scenarios.Guess {
	if logged.Host != "" && (logged.Host != g.Public.Host || logged.Scheme != "") {
		logged.Scheme = cmp.Or(logged.Scheme, g.Public.Scheme)
		g.Public = logged
	}
	if g = g.WithProbesHost(); g.Public.Host != "" && g.Protocol != scenarios.GRPCP {
		const text = "the requests name %s, as those of users do (%s), but they go only to the Pods under test"
		s.tell.Notice(fmt.Sprintf(text, g.Public, g.Public.Source))
	}
	return g
}

// loggedAddress reads the logs only if the user has named a path.
func (s *session) loggedAddress(ctx context.Context, w scenarios.Workload, g scenarios.Guess) scenarios.PublicAddress {
	if len(s.Paths) == 0 {
		return scenarios.PublicAddress{}
	}
	seen, _, _ := s.look(ctx, w, g.HTTPS) // without logs, the other sources decide
	return seen.Public
}
