// Package group makes one workload of the several that an application has, so that one runner loads and observes them all.
package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/trial"
)

// Group implements workload.Workload. Its containers have qualified names. The first member is the entry: only its instances have an address.
type Group []*Member

// Member is one workload of a group.
type Member struct {
	trial.Workload
	Replicas interface {
		workload.Workload
		workload.HeapChanger
	}
	// Start is how its last start ended.
	Start Start

	settings   trial.Settings
	hasStarted bool
	// replacing keeps observers away while its replicas are started again.
	replacing sync.RWMutex
}

func (m *Member) apply(ctx context.Context, fresh bool) (bool, error) {
	m.replacing.Lock()
	defer m.replacing.Unlock()
	return m.Replicas.Apply(ctx, m.settings, fresh)
}

// Instances have the containers' own names. It may be called at any time.
func (m *Member) Instances() []workload.Instance {
	m.replacing.RLock()
	defer m.replacing.RUnlock()
	return m.Replicas.Instances()
}

// Each calls do for all members at once. Each error begins with the name of its member.
func (g Group) Each(do func(i int, m *Member) error) error {
	errs := lists.Each(g, len(g), func(i int, m *Member) error {
		if err := do(i, m); err != nil {
			return fmt.Errorf("%s: %w", m.Name, err)
		}
		return nil
	})
	return errors.Join(errs...)
}

// Apply reports a restart only if all members are new.
func (g Group) Apply(ctx context.Context, settings trial.Settings, fresh bool) (bool, error) {
	restarted := make([]bool, len(g))
	err := g.Each(func(i int, m *Member) (err error) {
		m.settings, m.Start = m.Settings(settings), Start{}
		restarted[i], err = m.apply(ctx, fresh)
		return err
	})
	return !slices.Contains(restarted, false), err
}

// Instances are ordered by member.
func (g Group) Instances() (all []workload.Instance) {
	for i, m := range g {
		for _, instance := range m.Instances() {
			if instance.Container = m.Qualified(instance.Container); i > 0 {
				instance.Address = ""
			}
			all = append(all, instance)
		}
	}
	return all
}

// Exits are those of all members, in order of time.
func (g Group) Exits() (all []workload.Exit) {
	for _, m := range g {
		all = append(all, trial.QualifiedIn(m.Workload, m.Replicas.Exits(), func(e *workload.Exit) *string { return &e.Container })...)
	}
	slices.SortStableFunc(all, func(a, b workload.Exit) int { return a.At.Compare(b.At) })
	return all
}

// Doubts begin with the name of their member.
func (g Group) Doubts() (all []trial.Doubt) {
	for _, m := range g {
		for _, d := range m.Replicas.Doubts() {
			all = append(all, trial.Doubt{Kind: d.Kind, Text: m.Name + ": " + cmp.Or(d.Text, string(d.Kind))})
		}
	}
	return all
}

// WatchPeers sees nobody: the entry always waits for the other members, which explains no failure.
func (g Group) WatchPeers(context.Context) func(from, to time.Time) []trial.Peer { return nil }

// ChangeHeaps implements workload.HeapChanger.
func (g Group) ChangeHeaps(changes runtimes.HeapChanges) error {
	return g.Each(func(_ int, m *Member) error {
		own := runtimes.HeapChanges{Full: m.Containers(changes.Full), Collected: m.Containers(changes.Collected), Read: runtimes.Readings{}}
		own.LeakTest = changes.LeakTest
		for _, container := range slices.Concat(own.Full, own.Collected) {
			own.Read[container] = changes.Read[m.Qualified(container)]
		}
		return m.Replicas.ChangeHeaps(own)
	})
}

// Close closes all members.
func (g Group) Close(ctx context.Context) error {
	return g.Each(func(_ int, m *Member) error { return m.Replicas.Close(ctx) })
}
