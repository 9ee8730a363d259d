package cluster

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/trial"
)

// Estimate is the expected number of trials and their whole time.
type Estimate struct {
	Trials int
	Time   time.Duration
	// Most is the time that they take if memory is slow to settle; 0: no longer.
	Most time.Duration
	// Pods is the most that a copy gets; 0: one. Dependencies says in a sentence what load they will get; it may be empty.
	Pods         int
	Dependencies string
	// Bursts: short trials may send more than the highest rate of the scenarios.
	Bursts bool
	// TestsLeaks is true if a leak test follows the scenarios, which may send more.
	TestsLeaks bool
}

const (
	// RolloutTime is what a trial with new Pods takes besides its load if kubelets have to show their last counters.
	RolloutTime = 45 * time.Second
	// replaceTime is the same with counters every second, and without the service's own start.
	replaceTime = 8 * time.Second
	// setUpTime is before the first trial and after the last.
	setUpTime = 15 * time.Second
	// The warm-up that the plan counts on, before the first trial shows it.
	usualWarmup, jvmWarmup = 5 * time.Second, 35 * time.Second
)

// AroundTrial is what a trial with new Pods takes besides its load and the service's own start.
func AroundTrial(g trial.Goal) time.Duration {
	if g.LeastWindow >= counters.MinWindow {
		return RolloutTime
	}
	return replaceTime
}

// estimate adds what the live Pods tell to what the command expects.
func (i inspection) estimate(plan kube.Plan) Estimate {
	warmup := usualWarmup
	if plan.JVM {
		warmup = jvmWarmup
	}
	e := i.Trials.Expect(i.goal.Warming(warmup))
	e.Time += setUpTime
	if i.Trials.Search {
		e.Time = min(e.Time+time.Duration(e.Trials)*plan.Startup, i.goal.Tuning.MaxTime)
		if i.goal.MayGoOn(i.goal.Tuning.Confirm) {
			e.Most = i.goal.Tuning.MaxTime
		}
		e.Bursts = i.goal.Shaped
		if l := i.Trials.Launch; l != nil {
			e.Pods = l.Pods
			e.Dependencies = fmt.Sprintf("at the end, several Pods get up to %s together for a few minutes, "+
				"which is %s times production's peak", units.Rate(l.Rate), units.Number(l.Factor))
		}
	} else {
		e.Time += plan.Startup
	}
	return e
}

func (e Estimate) String() string {
	length := fmt.Sprintf("%.0f min", e.Time.Minutes())
	if e.Time < 3*time.Minute { // half a minute matters
		length = fmt.Sprintf("%.0f s", e.Time.Round(10*time.Second).Seconds())
	}
	text := fmt.Sprintf("about %s, for %s", length, units.Count(e.Trials, "trial"))
	if e.Most > e.Time {
		text += fmt.Sprintf(", or up to %.0f min if memory is slow to settle", e.Most.Minutes())
	}
	return text
}
