package policy

import (
	"cmp"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// idleRun is how much two runs of a Job may differ in length just because of their start-up.
	idleRun = 5 * time.Second
	// otherWorkBy is how many times as long a real run takes if the copy of the Job did other work.
	otherWorkBy = 3
)

// MostForJob returns the most CPU, in millicores, that may be recommended for a Job without a deadline: today's
// request, or today's limit if the new request has to equal the limit. It returns 0, for no maximum, if the workload is
// a service or a Job with a deadline, or if l is a memory limit.
func MostForJob(g trial.Goal, l trial.Limit) int64 {
	if g.Job == nil || g.Job.MaxDuration+g.Job.Deadline > 0 || l.Resource != trial.CPU {
		return 0
	}
	if NeedsQuota(g, l.Container) {
		return g.Steps.Down(trial.CPU, cmp.Or(g.Before.Request(l), g.Before.Limit(l)))
	}
	today := g.Steps.Down(trial.CPU, g.Before.Limit(l))
	searched, found := lists.Find(g.Limits, func(s trial.Searched) bool { return s.Limit == l })
	if found && today > 0 {
		return max(today, searched.Min)
	}
	return today
}

// StaysAsToday reports whether the load tests for a Job's CPU can stop, because the Job will keep today's CPU anyway.
// tooLittle is an amount in millicores at which the Job was too slow. The result is true if the Job has no deadline,
// and so never gets more CPU than today, and tooLittle plus headroom already reaches today's amount.
func StaysAsToday(g trial.Goal, l trial.Limit, tooLittle int64) bool {
	today := MostForJob(g, l)
	return today > 0 && float64(tooLittle)*(1+g.Tuning.Headroom.CPU) >= float64(today)
}

// LighterRun returns a warning if the Job's last run in production took over 1.5 times as long as generous, its test
// run with high limits. The test then probably did less work than a real run. Otherwise it returns "".
func LighterRun(g trial.Goal, generous trial.Trial) string {
	if !realRunIsLonger(g, generous, ClearlyMore) {
		return ""
	}
	return fmt.Sprintf("the copy ended after %s, but a real run took %s",
		units.Time(generous.Observation.Window), units.Time(g.Job.LastRun))
}

// ShorterRun returns a warning, with advice, if the Job's last run in production took over three times as long as
// generous, its test run with high limits. The test then can't have done the same work. Otherwise it returns "".
func ShorterRun(g trial.Goal, generous trial.Trial) string {
	if !realRunIsLonger(g, generous, otherWorkBy) {
		return ""
	}
	return LighterRun(g, generous) + ", so the copy did not do the same work. " +
		"Give it data in workload.copy_patch (docs/workers.md), or pass --ignore-production"
}

// realRunIsLonger reports whether the Job's last run in production took more than factor times as long as the test run
// generous. It discounts the time that the Job's start and a lower CPU limit in production explain.
func realRunIsLonger(g trial.Goal, generous trial.Trial, factor float64) bool {
	o := generous.Observation
	took := o.Window
	for _, c := range o.Containers {
		if today, _ := g.Before.Of(c.Container); c.CPU != nil && today.CPULimit > 0 {
			took = max(took, time.Duration(*c.CPU/today.CPULimit.Cores()*float64(o.Window)))
		}
	}
	allowed := max(time.Duration(factor*float64(took)), took+idleRun)
	return g.Job.LastRun > allowed+o.Job.Overhead // the time of a real run may include its start
}
