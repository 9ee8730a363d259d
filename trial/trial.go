// Package trial holds the record of a trial, and judges it. It is pure.
//
//	Trial   a Step (what to run), an Observation (what was measured) and a Verdict
//	Judge   goal, step and observation → Verdict: did it pass, by what margin, which limit was hit
//	Lost    why a running trial can't pass any more, so that it can end
package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Trial is the one record of the program: tuner decides on it, runlog saves it, reports draw it.
type Trial struct {
	// Number counts from 1.
	Number      int         `json:"number"`
	Step        Step        `json:"step"`
	Observation Observation `json:"observation"`
	Verdict     Verdict     `json:"verdict"`
	// Elapsed includes apply, start-up and the wait for the last counters.
	Elapsed time.Duration `json:"elapsed_ns"`
}

// Purpose says why a trial is run.
type Purpose string

const (
	Begin    Purpose = "begin"     // the first settings: ample limits, unless the file asks for others
	Probe    Purpose = "probe"     // one limit is lowered
	Room     Purpose = "room"      // a soak that measures and confirms nothing: with ample limits, or to read live data
	Validate Purpose = "validate"  // the short scenario of a check, at the limits in force
	Confirm  Purpose = "confirm"   // the soak on fresh replicas at the values to be printed
	Rate     Purpose = "rate"      // the load of a capacity test: one rate
	Hold     Purpose = "hold"      // a rate just below those that fail, for longer
	Boost    Purpose = "boost"     // a start with more CPU
	Shape    Purpose = "scenario"  // another scenario of the file, at the values to be printed or in force
	Quota    Purpose = "quota"     // the soak with the CPU requests as limits, as on a full node
	Burst    Purpose = "burst"     // a short burst, from which the workload has to recover
	LiveData Purpose = "live_data" // a part of the leak test, which follows a soak
	Age      Purpose = "age"       // the fast load within a soak that has an Ageing; no trial of its own
	Scaling  Purpose = "scaling"   // the load that a Pod has before an HPA's new Pod is Ready
	Stalled  Purpose = "stall"     // the peak rate, while the dependencies hang
)

// Step is one trial to run, or the end of the search if Result is set.
type Step struct {
	Purpose  Purpose  `json:"purpose"`
	Settings Settings `json:"settings"`
	// Change is the limit that this trial tries; nil if none. All others are known to be enough, or ample.
	Change *Change `json:"change,omitempty"`
	// Scenario by name, run Times times in a row; 0 is once.
	Scenario string `json:"scenario"`
	Times    int    `json:"times,omitempty"`
	// Lengths are for a scenario that leaves them open.
	Lengths *Lengths `json:"lengths,omitempty"`
	// Standard is nil if the user has given SLOs.
	Standard *Standard `json:"standard,omitempty"`
	// Settle lets the load go on past these lengths; nil: it does not.
	Settle *Settle `json:"settle,omitempty"`
	// Ageing is absent unless the replicas get a fast load before this soak.
	Ageing *Ageing `json:"ageing,omitempty"`
	// KeptLimits names the containers whose memory limit stays, or is generous. The load does not go on for noise that
	// can't reach that limit.
	KeptLimits []string `json:"kept_limits,omitempty"`
	// KnownLevels names those of them whose request production sets. Nor does it go on for growth that can't reach it.
	KnownLevels []string `json:"known_levels,omitempty"`
	// PlateauIn is the number of the trial that has shown where memory settles, so that this soak need not; 0: none has.
	PlateauIn int `json:"plateau_in_trial,omitempty"`
	// Within is how long the run of a Job may take; 0: any time.
	Within time.Duration `json:"within_ns,omitempty"`
	// Rate replaces the stages of the scenario: it rises from half of this during the warm-up, and then stays for For. In hits per second
	// over all replicas; 0: the scenario runs as it is. For a Burst it is the rate before and after.
	// For a trial that is Stalled, For is the length of the stall.
	Rate float64       `json:"rate_hits_per_second,omitempty"`
	For  time.Duration `json:"for_ns,omitempty"`
	// Replicas to run; 0: those of the goal.
	Replicas int `json:"replicas,omitempty"`
	// WarmUp is the rate at which the replicas warm up first, in hits per second. 0: they get the scenario at once.
	WarmUp float64 `json:"warm_up_hits_per_second,omitempty"`
	// Fresh asks for new replicas even if the settings need none.
	Fresh bool `json:"fresh_replicas"`
	// FullHeaps names the containers in which a JVM, if there is one, touches its whole heap at the start. Other programs run as always.
	FullHeaps []string `json:"full_heaps,omitempty"`
	// CollectedHeaps names those in which a JVM or Node.js is made to collect all its garbage now and then,
	// so that its live data can be read. In a leak test, Go, .NET and Ruby collect their garbage early there too.
	CollectedHeaps []string `json:"collected_heaps,omitempty"`
	// DumpsGoroutines is true if the Go programs among those are ended after DumpAfter, to list their goroutines.
	DumpsGoroutines bool `json:"dumps_goroutines,omitempty"`
	// Whole marks the soak at values that may be printed.
	Whole bool `json:"run_whole"`
	// ToTheEnd is true if the load goes on although an SLO is lost, so that the trial can be compared with another.
	ToTheEnd bool `json:"to_the_end,omitempty"`
	// Staggered is true if another copy gets the same load at the same time. See loadgen.Plan.Stagger.
	Staggered bool `json:"staggered,omitempty"`
	// KilledBefore names the containers that got a SIGKILL without a known cause in the trial before, at the same memory limit.
	KilledBefore []string `json:"killed_before,omitempty"`
	// Parts has the step of each workload in the search of an application. One that is Beside tries nothing: it serves the others.
	Parts  []Step `json:"parts,omitempty"`
	Beside bool   `json:"beside,omitempty"`
	// Reason is one sentence.
	Reason string `json:"reason"`
	// Result ends the search; then only Reason is set besides.
	Result *Result `json:"result,omitempty"`
}

// Soak: the step is a soak at settings that may be printed.
func (s Step) Soak() bool {
	return s.Purpose == Confirm || s.Whole && (s.Purpose == Begin || s.Purpose == Room)
}

// Runner applies the settings of a step, waits until the replicas are Ready, loads them and returns what it measured. An error
// means that the instrument broke. Once ctx is cancelled it returns what it has, marked StoppedByUser.
type Runner interface {
	RunTrial(ctx context.Context, step Step) (Observation, error)
}

// Recorder saves one finished trial before the next begins.
type Recorder func(Trial) error

// Interruption says why ctx was cancelled: the cause of its deadline, or a signal.
func Interruption(ctx context.Context) string {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return context.Cause(ctx).Error()
	}
	return "it was interrupted"
}

// RunTrial runs one trial and judges it. The error is the runner's.
func RunTrial(ctx context.Context, goal Goal, step Step, number int, runner Runner, clock func() time.Duration) (Trial, error) {
	began := clock()
	observation, err := observe(ctx, goal, step, runner)
	if err != nil {
		return Trial{}, fmt.Errorf("trial %d: %w", number, err)
	}
	observation.Kills = inferOOM(goal, step, observation)
	observation.Containers = slices.Clone(observation.Containers)
	for i, c := range observation.Containers {
		if c.OOMKills != nil { // the counter may have vanished with the container before it showed the kill
			observation.Containers[i].OOMKills = observation.OOMKillsOf(c)
		}
	}
	trial := Trial{Number: number, Step: step, Observation: observation, Elapsed: clock() - began}
	trial.Verdict = Judge(goal, step, observation)
	trial.Observation = withMergedSeconds(goal, trial)
	return trial, nil
}

// RunAll runs and records the trials that next asks for, until there are no more. Those before an error are returned with it.
func RunAll(ctx context.Context, goal Goal, next func([]Trial) (step Step, more bool), runner Runner, clock func() time.Duration, record Recorder) ([]Trial, error) {
	var trials []Trial
	for {
		step, more := next(trials)
		if ctx.Err() != nil && (more || len(trials) > 0 && trials[len(trials)-1].Observation.Has(StoppedByUser)) {
			return trials, fmt.Errorf("stopped after %s: %s", units.Count(len(trials), "trial"), Interruption(ctx))
		}
		if !more {
			return trials, nil
		}
		if n := len(trials); n > 0 {
			step = step.After(trials[n-1])
		}
		t, err := RunTrial(ctx, goal, step, len(trials)+1, runner, clock)
		if err != nil {
			return trials, err
		}
		if err := record(t); err != nil {
			return trials, fmt.Errorf("trial %d: record: %w", t.Number, err)
		}
		trials = append(trials, t)
	}
}
