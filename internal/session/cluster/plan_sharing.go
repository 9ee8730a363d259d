package cluster

import (
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// This file writes the lines of a plan that say what a copy shares.

const alsoRun = "timers, consumers and migrations inside the workload also run in the copy"

// migration adds a warning if the user is about to accept hosts, or has accepted them all without their names.
func (b *planLines) migration(plan kube.Plan) {
	s := plan.Sharing
	acceptsAll := s.Reach == allow.Listed && s.List.All
	if len(s.Missing()) == 0 && !acceptsAll {
		return
	}
	text := "the copy may migrate a database that it shares, because " + s.Changed
	if v := plan.Version; v != nil && len(v.InitContainers) > 0 {
		text += " (init containers: " + printable.Line(strings.Join(v.InitContainers, ", ")) + ")"
	}
	fmt.Fprintf(&b.short, "WARNING: %s: test it in staging, or bring a database along with --with (docs/releases.md)\n",
		text)
}

// shares says what the copy may reach outside the test.
func (b *planLines) shares(plan kube.Plan) {
	s := plan.Sharing
	if s.IsFenced() {
		b.fence(s)
		return
	}
	if s.Reach == allow.AsDeployed {
		b.line("shares", "the live databases, queues and mail server. What the requests do there is real")
	} else {
		b.line("shares", "%s. What the requests do there is real", sharedText(s))
	}
	b.line("", alsoRun)
	b.noFence(s)
}

// sharedText names what a changed copy without a fence may reach. Settings can't show that it reaches nothing.
func sharedText(s allow.Sharing) string {
	const unseen = "any host that Plimsoll can't see, as in an image"
	if len(s.Named) == 0 {
		return unseen + ". The settings name none outside the test"
	}
	return printable.Line(strings.Join(allow.Names(s.Named), ", ")) + ", and " + unseen
}

// noFence says why the copy has no fence, if it was to have one.
func (b *planLines) noFence(s allow.Sharing) {
	if s.NoFence != "" {
		b.line("", "without a fence, nothing holds the copy back (%s)", s.NoFence)
	}
}

// consent says what the user accepts with a yes, if the copy needs more than is accepted already.
func (b *planLines) consent(s allow.Sharing) {
	needs := s.Needs()
	if len(needs) == 0 {
		return
	}
	if missing := s.Missing(); len(missing) == 0 {
		b.line("accept", "a yes accepts a test without a fence. It stops once its sidecar sees an outside connection")
	} else {
		b.line("accept", "a yes accepts these hosts, and saves them in the scenario file for later tests:")
		for _, d := range missing {
			b.line("", "  %s", d)
		}
	}
	b.line("", "a script needs --allow %s", strings.Join(needs, ","))
}

// fence adds the lines about a fence that is still to be proven.
func (b *planLines) fence(s allow.Sharing) {
	b.line("fence", "a NetworkPolicy is to let the test reach only its own Pods and DNS; --allow host=NAME lifts it")
	b.line("", "Plimsoll proves that first. If the proof fails, nothing starts without your consent")
	if len(s.Named) > 0 {
		b.line("", "so the test does without %s", printable.Line(strings.Join(allow.Names(s.Named), ", ")))
	}
}

// hosts adds the hosts that the settings of the copy name. Each host that the deployed version does not use gets a line
// of its own. A copy of the deployed version with that version's hosts is no news, so they are only a detail then.
// Nobody has to accept those hosts, so the ones in Secrets are left out.
func (b *planLines) hosts(plan kube.Plan) {
	var lines, unchanged []string
	for _, h := range plan.Hosts.Named {
		if h.InSecret && plan.Sharing.Reach == allow.AsDeployed {
			continue
		}
		if !h.New {
			unchanged = append(unchanged, h.Name)
			continue
		}
		mark := "NEW"
		if plan.Version == nil || plan.Version.Deployed {
			mark += ", not used by the deployed version"
		}
		lines = append(lines, fmt.Sprintf("%s: %s (%s)", mark, h.Name, h.Setting))
		if h.Absent {
			lines = append(lines, "  the namespace has no Service "+h.Service)
		}
	}
	isNews := plan.Version != nil || len(lines) > 0
	if len(unchanged) > 0 {
		lines = append(lines, "as in the deployed version: "+strings.Join(unchanged, ", "))
	}
	if unread := plan.Hosts.Unread; len(unread) > 0 {
		lines = append(lines, "any that are in "+strings.Join(unread, ", ")+", which Plimsoll has not searched")
	}
	if isNews {
		b.lines("hosts", lines)
	} else if len(lines) > 0 {
		b.detail("hosts", "%s", printable.Line(strings.Join(lines, "; and ")))
	}
}
