package gitops

import (
	"context"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/printable"
)

// followMoves returns a function that picks the records of a planned workload. A record names the place of its
// workload, because two clusters may have the same names. If that place no longer deploys the workload, its files were
// moved, and the record counts for the present place.
func (c Config) followMoves(ctx context.Context, r result) func(memory) memory {
	readPlaces := sync.OnceValues(func() (places []string, err error) {
		found, err := c.planner.Places(ctx, r.want)
		for place := range found {
			places = append(places, printable.Line(place))
		}
		return places, err
	})
	isOfOtherCluster := func(place string) bool {
		places, _ := readPlaces() // after an error, all records count
		return slices.Contains(places, place) || c.planner.HasValuesOf(ctx, r.want, place)
	}
	return func(all memory) (own memory) {
		if len(r.records) == 0 {
			return nil
		}
		present := r.records[0]
		for _, one := range all {
			switch {
			case one.workload == present.workload:
				own = append(own, one)
			case shortNameOf(one.want()) == shortNameOf(present.want()) && !isOfOtherCluster(one.place()):
				one.movedFrom = one.place()
				one.workload = present.workload
				own = append(own, one)
			}
		}
		return own
	}
}

// latest returns the newest record of a slot. If the present place has none, it returns the newest of each place that
// the workload has left, because these may have been several clusters.
func (m memory) latest(s slot) (newest []record) {
	for _, r := range m {
		isSamePlace := func(other record) bool { return other.movedFrom == r.movedFrom }
		if r.slot != s || slices.ContainsFunc(newest, isSamePlace) {
			continue
		}
		if r.movedFrom == "" {
			return []record{r}
		}
		newest = append(newest, r)
	}
	return newest
}
