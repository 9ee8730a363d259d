package learn

import (
	"cmp"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/scenarios"
)

// WithPublicAddress returns g with the host and the scheme by which users reach the workload, and tells the user that
// the requests will name them. The address from the logs is the surest source. Next comes an Ingress or a route, whose
// address g already has, and last the probe.
func WithPublicAddress(g scenarios.Guess, logged scenarios.PublicAddress, tell event.Listener) scenarios.Guess {
	logsTellMore := logged.Host != g.Public.Host || logged.Scheme != ""
	if logged.Host != "" && logsTellMore {
		logged.Scheme = cmp.Or(logged.Scheme, g.Public.Scheme)
		g.Public = logged
	}
	g = g.WithProbesHost()
	if g.Public.Host != "" && g.Protocol != scenarios.GRPCP {
		const text = "the requests name %s, as those of users do (%s), but they go only to the Pods under test"
		tell.Notice(fmt.Sprintf(text, g.Public, g.Public.Source))
	}
	return g
}
