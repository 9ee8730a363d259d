package policy

import (
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// A test is clearly lighter than production if production takes lighterBy times as much.
	lighterBy = 1.5
	// Starts and idle threads explain a difference below these: millicores, bytes, and the time of a Job.
	idleCPU, idleMemory, idleRun = 20, float64(16 * scenarios.MiB), 5 * time.Second
	// Below idleRate of the tested rate, the CPU of a live Pod says more about its idle work than about its requests.
	idleRate = 0.25
	// The copy of a Job did other work if a real run takes otherWorkBy times as long.
	otherWorkBy = 3
)

const lighterTest = "the test is lighter than production"

// SoakUse is what a container used in a soak, in millicores or bytes; 0: no soak has passed.
type SoakUse struct {
	Amount float64
	// Rate is the requests a second of one Pod; 0: not known.
	Rate float64
	// Unpaid is memory that an older Pod holds for the same work: the pages that its forked workers have copied by now,
	// and the program files that it was the first on its node to read.
	Unpaid float64
}

// LightestSoak takes the least of the soaks that passed, so that a later soak can't take back what it has shown.
func LightestSoak(trials []trial.Trial, l trial.Limit) (least SoakUse) {
	for _, t := range trials {
		if !t.Step.Soak() || t.Verdict.Judgement != trial.Pass {
			continue
		}
		use := SoakUse{Amount: busiestReplica(t, l), Unpaid: unpaidMemory(t, l)}
		use.Rate, _, _ = t.PodUse(l.Container)
		if use.Amount > 0 && (least.Amount == 0 || use.Amount < least.Amount) {
			least = use
		}
	}
	return least
}

func busiestReplica(t trial.Trial, l trial.Limit) (most float64) {
	for _, c := range t.Observation.Containers {
		switch {
		case c.Container != l.Container:
		case l.Resource == trial.CPU && c.CPU != nil:
			most = max(most, 1000**c.CPU)
		case l.Resource == trial.Memory && c.WorkingSet != nil:
			most = max(most, float64(*c.WorkingSet))
		}
	}
	return most
}

func unpaidMemory(t trial.Trial, l trial.Limit) (most float64) {
	for _, c := range t.Observation.Containers {
		if c.Container != l.Container || l.Resource != trial.Memory {
			continue
		}
		var unpaid scenarios.Bytes
		if c.Shared != nil {
			unpaid += *c.Shared
		}
		if c.MappedBeside != nil && c.MappedFile != nil {
			unpaid += max(*c.MappedBeside-*c.MappedFile, 0)
		}
		most = max(most, float64(unpaid))
	}
	return most
}

// TestIsLighter is true if the live Pods use clearly more than the soak did, or would at the soak's rate. A JVM whose
// heap was measured is compared by its live data instead, which is a floor of its own.
func (f Facts) TestIsLighter() bool {
	live, _ := f.live(trial.LiveUsage)
	if f.hasLiveData() || f.Soak.Amount == 0 {
		return false
	}
	tested, idle := f.Soak.Amount, idleMemory
	if f.Resource == trial.CPU {
		idle = idleCPU
	}
	if live.Rate < f.Soak.Rate && live.Rate >= idleRate*f.Soak.Rate {
		tested *= live.Rate / f.Soak.Rate
	}
	return float64(live.Amount)-f.Soak.Unpaid > max(lighterBy*tested, tested+idle)
}

// lowersNothing is true if the test is lighter, and production was not watched for long enough to stand in for it.
func (f Facts) lowersNothing() bool {
	watchedADay := slices.ContainsFunc(f.Live, func(use trial.LiveUse) bool {
		return IsUsed(use.Kind) && use.Covers >= EnoughPast
	})
	return f.TestIsLighter() && !watchedADay
}

// LighterRun says that the real runs of a Job do clearly more work than its generous run; "" if they do not.
func LighterRun(g trial.Goal, generous trial.Trial) string {
	if !realRunIsLonger(g, generous, lighterBy) {
		return ""
	}
	return fmt.Sprintf("the copy ended after %s, but a real run took %s",
		units.Time(generous.Observation.Window), units.Time(g.Job.LastRun))
}

// ShorterRun says why the generous run of a Job did not do the work of its real runs; "" if it may have.
func ShorterRun(g trial.Goal, generous trial.Trial) string {
	if !realRunIsLonger(g, generous, otherWorkBy) {
		return ""
	}
	return LighterRun(g, generous) + ", so the copy did not do the same work. " +
		"Give it data in workload.copy_patch (docs/jobs.md), or pass --ignore-production"
}

// realRunIsLonger counts the copy's CPU time at today's limit, because a real run is slower if it has less CPU.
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
