package policy

import (
	"cmp"

	"github.com/plimsoll/plimsoll/trial"
)

// Rises reports whether the request and the limit that a search has found for l give a container more than it has now.
// The container may belong to another workload than the tested one, whose settings are in g.
//
// A first limit is no rise. Removing a limit is a rise if the search itself has removed the limit, or if the new
// request would not fit below the limit.
func Rises(g trial.Goal, found, now trial.Settings, l trial.Limit) (request, limit bool) {
	request = found.Request(l) > cmp.Or(now.Request(l), now.Limit(l))
	if now.Limit(l) == 0 || found.Limit(l) > 0 {
		return request, now.Limit(l) > 0 && found.Limit(l) > now.Limit(l)
	}
	keepsARequest := request || now.Request(l) > 0 // a request that is not set would vanish with its limit
	searchRemovedIt := g.Before.Limit(l) > 0
	return request, (searchRemovedIt && keepsARequest) || found.Request(l) > now.Limit(l)
}
