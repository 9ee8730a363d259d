package opener

import (
	"context"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
)

// containerHosts is what the containers of a test share with the live system.
type containerHosts struct {
	accepted allow.List
	// named are the hosts that the settings name, and missing are those of them that nobody has accepted yet.
	named, missing []allow.Dependency
}

// hostsOfProject returns what the services of source share. It refuses a script that has not accepted all of that, and
// the base version, about which nobody is asked.
func (o Opener) hostsOfProject(source *types.Project, saved []string, p Plan) (containerHosts, error) {
	words := o.Cluster.Allow
	h := containerHosts{accepted: allow.NewList(saved, words), named: compose.Shared(source, words)}
	if p.First != nil {
		h.accepted = p.First.Sharing.List
	}
	h.missing = h.accepted.Missing(h.named)
	if len(h.missing) > 0 && (o.Yes || p.First != nil) {
		return h, allow.Refusal("the containers of the test", h.missing,
			"Let these settings name a service of the Compose file")
	}
	return h, nil
}

// isFenced reports whether the containers get no route to the outside.
func (h containerHosts) isFenced() bool { return h.accepted.IsEmpty() && len(h.named) == 0 }

// planRow returns the row of the plan that says what the containers share.
func (h containerHosts) planRow() [3]string {
	switch {
	case h.isFenced():
		return [3]string{"shares", "no host", ": the containers get no route out. --allow host=NAME opens it"}
	case len(h.named) == 0:
		return [3]string{"shares", "whatever these containers call outside"}
	}
	return [3]string{"shares", strings.Join(lists.Map(h.named, allow.Dependency.String), ", "),
		". Requests, timers, consumers and migrations change real data there"}
}

// ask returns nil if no host is missing, or if a person accepts the missing ones with the plan.
func (h containerHosts) ask(ctx context.Context, confirm func(context.Context) error) error {
	if len(h.missing) == 0 {
		return nil
	}
	return allow.Ask(ctx, confirm, allow.HostWords(allow.Names(h.missing)))
}
