package production

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// leastRising is the history of a container that can show a trend.
	leastRising = 6 * time.Minute
	// leastRise is the share of the limit that memory must gain in the second half of that history: a heap grows in steps of its own.
	leastRise = 0.01
)

// rising names the container that runs now and will reach its memory limit first; "" if none will within a day, or within as long as it
// has been watched.
func (p *period) rising(ctx context.Context) (text string) {
	soonest := time.Duration(math.MaxInt64)
	for _, s := range p.series(ctx, "max by (pod,container) (container_memory_working_set_bytes{"+p.containers()+"})") {
		container := s.Labels["container"]
		limit := float64(p.settings.Limit(trial.Limit{Container: container, Resource: trial.Memory}))
		watched := time.Duration(len(s.Values)) * p.span.Step
		if limit == 0 || watched < leastRising || s.First+len(s.Values) < p.span.Len()-1 {
			continue
		}
		known := slices.DeleteFunc(slices.Clone(s.Values), math.IsNaN)
		perHour := trial.SteadyGrowth(known, leastRise*limit) * float64(len(known)) / watched.Hours()
		if perHour == 0 {
			continue
		}
		level := known[len(known)-1]
		left := time.Duration(min(max(limit-level, 0)/perHour, 1e6) * float64(time.Hour))
		if left < min(max(day, watched), soonest) {
			soonest, text = left, fmt.Sprintf("The memory of %s rises by %s an hour, and would reach its limit of %s in %s", container,
				units.Memory(scenarios.Bytes(perHour)), trial.Memory.Text(int64(limit)), units.Time(max(left.Round(time.Minute), time.Minute)))
		}
	}
	return text
}
