package runner

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/group"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// GroupWatch observes the members of a group, each with its own source.
type GroupWatch struct {
	group group.Group
	// Members has the watch of each.
	Members []Watching
}

// WatchGroup calls watch for each member.
func WatchGroup(g group.Group, watch func(member int, targets func() []observer.Target) Watching) GroupWatch {
	w := GroupWatch{group: g}
	for i, m := range g {
		w.Members = append(w.Members, watch(i, func() []observer.Target { return workload.Targets(m.Instances()) }))
	}
	return w
}

// Series implements Watching.
func (w GroupWatch) Series() []observer.Series { return w.joined(Watching.Series) }

// Stop implements Watching.
func (w GroupWatch) Stop(ctx context.Context) []observer.Series {
	return w.joined(func(member Watching) []observer.Series { return member.Stop(ctx) })
}

func (w GroupWatch) joined(read func(Watching) []observer.Series) (all []observer.Series) {
	each := make([][]observer.Series, len(w.group))
	_ = w.group.Each(func(i int, _ *group.Member) error { // side by side, as Stop waits for one more sample
		each[i] = read(w.Members[i])
		return nil
	})
	for i, m := range w.group {
		all = append(all, trial.QualifiedIn(m.Workload, each[i], func(s *observer.Series) *string { return &s.Container })...)
	}
	return all
}
