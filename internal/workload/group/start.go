package group

import (
	"context"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload"
)

// Start is how the start of a member ended. It is zero if the member was not waited for, because another had failed.
type Start struct {
	Took  time.Duration
	Ready bool
	Err   error
}

// othersGrace is how long the other members may go on after one has failed, so that one trial shows all whose limits are too low to start.
const othersGrace = 5 * time.Second

// AwaitReady waits for all members. Many programs exit if a neighbour is missing, and nobody knows the order in which they have to start.
// So a member that exits is started again whenever another has become Ready since its start.
func (g Group) AwaitReady(ctx context.Context) (slowest time.Duration, ready bool, err error) {
	waiting, giveUp := context.WithCancel(ctx)
	defer giveUp()
	ended, starting := make(chan *Member), len(g)
	for _, m := range g {
		go m.await(waiting, false, ended)
	}
	// readyBefore counts the members that were Ready when one was last started.
	readyNow, readyBefore := 0, map[*Member]int{}
	var up, exited, failed []*Member
	for ; starting > 0; starting-- {
		switch m := <-ended; {
		case m.Start.Ready:
			if up = append(up, m); readyBefore[m] == 0 || !m.exited() {
				readyNow++
			}
		case m.exited():
			exited = append(exited, m)
		default:
			failed = append(failed, m)
			defer time.AfterFunc(othersGrace, giveUp).Stop()
		}
		// Without a probe, a program is Ready for a moment before it exits.
		up = slices.DeleteFunc(up, func(m *Member) bool {
			gone := m.exited()
			if gone {
				exited = append(exited, m)
			}
			return gone
		})
		exited = slices.DeleteFunc(exited, func(m *Member) bool {
			again := failed == nil && min(readyNow, 2*len(g)) > readyBefore[m]
			if again {
				readyBefore[m], starting = readyNow, starting+1
				go m.await(waiting, true, ended)
			}
			return again
		})
	}
	for _, m := range up {
		slowest, m.hasStarted = max(slowest, m.Start.Took), true
	}
	if ctx.Err() != nil {
		return 0, false, ctx.Err()
	}
	// A member that has started in an earlier trial was held back by its limits, which explains why others did not start.
	exited = append(exited, failed...)
	if slices.ContainsFunc(exited, func(m *Member) bool { return m.Start.Err == nil && m.hasStarted }) {
		return 0, false, nil
	}
	return slowest, len(exited) == 0, Group(exited).Each(func(_ int, m *Member) error { return m.Start.Err })
}

// await sets Start, and then sends m to ended. With again it replaces the replicas first.
func (m *Member) await(ctx context.Context, again bool, ended chan<- *Member) {
	var s Start
	if again {
		_, s.Err = m.apply(ctx, true)
	}
	if s.Err == nil {
		s.Took, s.Ready, s.Err = m.Replicas.AwaitReady(ctx)
	}
	if m.Start = s; ctx.Err() != nil && !s.Ready {
		m.Start = Start{}
	}
	ended <- m
}

// sigkill is the exit code of a container that may have been killed for its memory.
const sigkill = 137

// exited is true if a container has ended by itself since the start.
func (m *Member) exited() bool {
	return slices.ContainsFunc(m.Replicas.Exits(), func(e workload.Exit) bool {
		return e.Reason == workload.Completed || e.Reason == workload.ExitedError && e.Code != sigkill
	})
}
