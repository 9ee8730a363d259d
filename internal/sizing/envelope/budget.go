package envelope

import (
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// The shares of the budget after which no more sizes, and no more numbers of replicas, are begun.
const sizesShare, replicasShare = 0.4, 0.65

func (w *walk) late(share float64) bool { return float64(w.spent) > share*float64(w.Plan.Budget) }

func (w *walk) skip(shape Shape, why string) {
	w.found.Skipped = append(w.found.Skipped, Skipped{shape, why})
}

const noTime = "the budget had no time left for it"

// driftShare of the budget is enough to measure one point.
const driftShare = 0.15

// settling lets the soak go on until the service has settled. It keeps time for the first point, which is measured again after it.
func (w *walk) settling(soak trial.Step) trial.Step {
	if w.OpenSoak {
		left := time.Duration((1-driftShare)*float64(w.Plan.Budget)) - w.spent - w.Goal.Scenario(ScenarioName).Warmup
		if w.Plan.Reserve > 0 { // the answer comes before the drift
			left = max(left, w.Plan.Reserve/2, min(w.Plan.Reserve, w.Plan.Budget-w.spent-2*w.overhead))
		}
		soak.Settle = &trial.Settle{Most: max(left.Truncate(time.Second), soak.For), Sizing: true}
	}
	return soak
}

// leastOpenSoak is what a soak needs to show that memory has settled.
const leastOpenSoak = 2 * time.Minute

// SoakTime is the reserve for two soaks: the first may fail.
func (p Plan) SoakTime(open bool) time.Duration {
	if open {
		return 2 * max(p.Soak, leastOpenSoak)
	}
	return 2 * p.Soak
}

// outOfTime is true if one more trial would use time that the answer needs. passed is the highest rate of the point that is being
// measured. As long as no point carries the peak, there is nothing to keep time for.
func (w *walk) outOfTime(passed float64) bool {
	if w.Plan.Reserve == 0 {
		return false
	}
	left := w.Plan.Budget - w.spent - w.Plan.Window - w.overhead
	if w.soaked {
		return left < w.overhead
	}
	if !w.hurried && left < w.Plan.Reserve+2*w.overhead {
		_, carried := w.cheapest(w.Plan.Peak)
		w.hurried = carried || passed >= w.Plan.Peak*(1+w.Plan.Headroom)
	}
	return w.hurried
}
