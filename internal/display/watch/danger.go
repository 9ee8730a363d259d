package watch

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

// Danger ranks containers. Why is empty if there is nothing to say.
type Danger struct {
	Rank Rank
	Why  string
}

type Rank int

// What kills comes before what slows down.
const (
	Calm   Rank = iota
	Uneven      // far from the other replicas
	Slowed      // throttled
	Near        // its memory limit
	Restarted
	Killed // for its memory
)

const (
	// recent ends count as danger for as long as points are kept.
	recent = kept
	// uneven is how far from the mean of its siblings a replica may be.
	uneven = 1.5
)

func dangerOf(c Container, at time.Time) Danger {
	now := c.Now()
	ended := c.Ended != nil && at.Sub(c.Ended.At) < recent
	switch {
	case ended && c.Ended.OOM:
		return Danger{Killed, c.Ended.Text + " " + ago(at, c.Ended.At)}
	case c.State != "":
		return Danger{Restarted, c.State}
	case ended:
		return Danger{Restarted, c.Ended.Text + " " + ago(at, c.Ended.At)}
	case now.Memory != nil && c.MemoryLimit > 0 && float64(*now.Memory) >= ranking.NearLimit*float64(c.MemoryLimit):
		return Danger{Near, "memory at " + units.Percent(float64(*now.Memory)/float64(c.MemoryLimit)) + " of its limit"}
	case now.Throttled != nil && *now.Throttled >= ranking.MuchThrottled:
		return Danger{Slowed, "throttled in " + units.Percent(*now.Throttled) + " of its periods"}
	case c.OfOthers != nil && *c.OfOthers >= uneven:
		return Danger{Uneven, fmt.Sprintf("%.1f× the CPU of the other replicas", *c.OfOthers)}
	}
	return Danger{}
}

func ago(at, then time.Time) string { return units.Time(at.Sub(then).Truncate(time.Second)) + " ago" }

// rank sorts by danger, then by how near a limit is, then by name.
func rank(all []Container) {
	slices.SortStableFunc(all, func(a, b Container) int {
		return cmp.Or(cmp.Compare(b.Danger.Rank, a.Danger.Rank), cmp.Compare(b.nearness(), a.nearness()),
			cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Pod, b.Pod), cmp.Compare(a.Name, b.Name))
	})
}

// nearness is the larger share of a limit that is used, in tenths: a smaller difference must not move rows about.
func (c Container) nearness() int {
	now, most := c.Now(), 0.0
	if now.CPU != nil && c.CPULimit > 0 {
		most = *now.CPU / c.CPULimit.Cores()
	}
	if now.Memory != nil && c.MemoryLimit > 0 {
		most = max(most, float64(*now.Memory)/float64(c.MemoryLimit))
	}
	return int(most * 10)
}
