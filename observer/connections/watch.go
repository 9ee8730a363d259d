// Package connections finds out for whom a service waits. The kernel knows which of its TCP connections have sent something and received
// nothing since.
package connections

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/trial"
)

// Connection is one that the service opened, or is opening.
type Connection struct {
	To      netip.AddrPort `json:"to"`
	Inode   uint32         `json:"inode"`
	Waiting bool           `json:"waiting"`
	// Sent and Received count packets with data.
	Sent     uint32 `json:"sent"`
	Received uint32 `json:"received"`
}

// Sockets reads the TCP sockets of this network namespace, for one goroutine. It remembers each port that has been
// listened on, because the connections that a server has accepted outlive a server that is killed or shuts down. Their
// clients would otherwise be taken for its dependencies.
type Sockets struct{ served map[uint16]bool }

// Moment has all of them at one time.
type Moment struct {
	At          time.Time
	Connections []Connection
}

// Watch looks once a second until stop is called, which returns what it saw. The first look is before Watch returns, and should be before
// the load. sockets has the inodes of the service's.
func Watch(sockets func() (map[uint32]bool, error)) (stop func() []Moment) {
	var seen []Moment
	own := map[uint32]bool{} // of the look before
	look := func() {
		all, err := new(Sockets).Opened()
		if err == nil {
			own, err = owned(all, own, sockets)
		}
		if err == nil {
			seen = append(seen, Moment{time.Now(), slices.DeleteFunc(all, func(c Connection) bool { return !own[c.Inode] })})
		}
	}
	look()
	end := sleep.Every(time.Second, look)
	return func() []Moment {
		end()
		return seen
	}
}

// owned tells which of the connections are the service's. It asks only if one is new, as a service may have thousands of sockets.
func owned(all []Connection, before map[uint32]bool, sockets func() (map[uint32]bool, error)) (map[uint32]bool, error) {
	now, ask := map[uint32]bool{}, false
	for _, c := range all {
		own, known := before[c.Inode]
		now[c.Inode] = own
		ask = ask || !known
	}
	if !ask {
		return now, nil
	}
	own, err := sockets()
	if err != nil {
		return nil, err
	}
	for inode := range now {
		now[inode] = own[inode]
	}
	return now, nil
}

// leastMoments that say anything.
const leastMoments = 3

// Peers sums up the moments between two times; the peer that was waited for most comes first. It is nil if there are too few.
func Peers(seen []Moment, from, to time.Time) []trial.Peer {
	moments, idle, silent := 0, map[uint32]bool{}, onlySending(seen)
	if len(seen) > 0 {
		for _, c := range seen[0].Connections { // before the load
			idle[c.Inode] = c.Waiting
		}
	}
	all := []trial.Peer{}
	for _, m := range seen {
		if m.At.Before(from) || m.At.After(to) {
			continue
		}
		moments++
		now := map[string]*trial.Peer{}
		for _, c := range m.Connections {
			if silent[c.Inode] {
				continue
			}
			p := now[c.To.String()]
			if p == nil {
				p = &trial.Peer{Address: c.To.String()}
				now[p.Address] = p
			}
			switch {
			case idle[c.Inode]:
				p.Idle++
				continue
			case c.Waiting:
				p.Waiting++
			}
			p.Connections++
		}
		all = add(all, now)
	}
	if moments < leastMoments {
		return nil
	}
	for i := range all {
		all[i].Waiting /= float64(moments)
	}
	slices.SortFunc(all, func(a, b trial.Peer) int {
		return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.Address, b.Address))
	})
	return all
}

func add(all []trial.Peer, now map[string]*trial.Peer) []trial.Peer {
	for address, p := range now {
		at := slices.IndexFunc(all, func(a trial.Peer) bool { return a.Address == address })
		if at < 0 {
			all = append(all, *p)
			continue
		}
		sum := &all[at]
		sum.Connections, sum.Idle, sum.Waiting = max(sum.Connections, p.Connections), max(sum.Idle, p.Idle), sum.Waiting+p.Waiting
	}
	return all
}

// onlySending has the connections that never get a reply, such as those for logs.
func onlySending(seen []Moment) map[uint32]bool {
	first, silent := map[uint32]Connection{}, map[uint32]bool{}
	for _, m := range seen {
		for _, c := range m.Connections {
			if _, known := first[c.Inode]; !known {
				first[c.Inode] = c
			}
			silent[c.Inode] = c.Received == first[c.Inode].Received && c.Sent > first[c.Inode].Sent+1
		}
	}
	return silent
}
