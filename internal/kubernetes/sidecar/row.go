// Package sidecar reads the cgroups of a Pod's containers from inside that Pod, once a second. Run is what the sidecar does: it writes rows
// to its log. Logs turns those rows into the series of a trial.
package sidecar

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/connections"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Source is its name in reports.
const Source = "a sidecar"

// row is what a sidecar saw in one second. Its times count from the sidecar's start, as a node has a clock of its own.
type row struct {
	Written  time.Duration `json:"written"`
	Readings []reading     `json:"readings"`
	// Received is what the Pod got from the network, cumulative; nil: not known.
	Received *scenarios.Bytes `json:"received,omitempty"`
	// Connections is nil if they are not known.
	Connections []connections.Connection `json:"connections"`
	// Closed has the peers of connections that have ended; nil if they are not known.
	Closed []netip.Addr `json:"closed"`
	// Lingering has some of those with their ports. Like Hosts, it is only in some rows.
	Lingering []netip.AddrPort `json:"lingering,omitempty"`
	Hosts     *Hosts           `json:"hosts,omitempty"`
	// Relay is nil unless the sidecar has one.
	Relay *RelayState `json:"relay,omitempty"`
}

// reading is of one container. It has a sample or a problem.
type reading struct {
	Container string           `json:"container"`
	At        time.Duration    `json:"at"`
	Sample    *observer.Sample `json:"sample,omitempty"`
	// Mapped is the most that one of its processes has of mapped files, whoever is charged for them.
	Mapped scenarios.Bytes `json:"mapped,omitempty"`
	// Ended counts the instances that were read and are gone.
	Ended   int    `json:"ended,omitempty"`
	Problem string `json:"problem,omitempty"`
	// RunsAs is set if the sidecar was denied access, and the container has another user.
	RunsAs *User `json:"runs_as,omitempty"`
}

// User of a process. Only a process of the same user and group may look at its files.
type User struct {
	UID int64 `json:"uid"`
	GID int64 `json:"gid"`
}

func (u User) String() string { return fmt.Sprintf("%d:%d", u.UID, u.GID) }
