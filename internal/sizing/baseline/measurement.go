package baseline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/trial"
)

// VersionBefore is the version with which a check compares. The zero value is none.
type VersionBefore struct {
	// Name says which version it is, such as "the target branch".
	Name  string
	Stage Stage
	Terms
	// Weakened has the findings on what the change has taken from the test of that version.
	Weakened []Finding
	// CannotRun is true if the version does not exist, or has served nothing. No comparison is due then.
	CannotRun bool
	// WhyAlone, WhyNotBranch and ChangedKeys are those of ChangeFacts.
	WhyAlone, WhyNotBranch string
	ChangedKeys            []string
	// Goal has the requests and limits of the version. Each of its Trials has the number of the trial that it repeats,
	// until the version drops out of the leak test.
	Goal   trial.Goal
	Trials []trial.Trial
}

// Stage says how far the version before has been measured. A stage only moves down this list.
type Stage int

const (
	Absent     Stage = iota // there is no version before
	Beside                  // it gets each trial at the same time as the tested version
	Afterwards              // it gets the remaining trials alone, once the tested version is closed
	Measured                // it has had those trials
	Unusable                // it did not work, so the tested version is judged alone
)

// Version is the version before while it is ready for trials. The fields are those of a testbed.
type Version struct {
	Goal       trial.Goal
	Runner     trial.Runner
	Clock      func() time.Duration
	EndLoadsAt func(ends func(loaded time.Duration) bool)
	Close      func() error
}

// Measurement runs the trials of a check. Call RunTested, close both versions, call RunBefore, and then Conclude with
// the Goal, which by then has the trials of the version before.
type Measurement struct {
	Goal
	// OpenBefore makes the version before ready for trials. Say tells the user when the measurement changes its course.
	OpenBefore func() (Version, error)
	Say        func(string)
	// Unrestored says that the version before may not be cleaned up.
	Unrestored error

	before Version
}

// runnerFunc is a function that implements trial.Runner.
type runnerFunc func(context.Context, trial.Step) (trial.Observation, error)

func (f runnerFunc) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	return f(ctx, step)
}

// RunTested runs and records the trials of the tested version, with the version before beside them if it fits there.
// The trials before an error are returned with the error.
func (m *Measurement) RunTested(ctx context.Context, tested trial.Runner, clock func() time.Duration,
	record trial.Recorder) ([]trial.Trial, error) {
	began := clock()
	if m.Versus.Stage == Beside {
		if err := m.open(); err != nil { // it may lack only room
			m.separate("the second copy can't begin now")
		}
	}
	next := func(trials []trial.Trial) (trial.Step, bool) {
		if m.Versus.Stage == Beside && len(trials) > 0 {
			m.reviewPair(trials)
		}
		step, more := m.Kind.next(m.Goal, trials, clock()-began)
		step.Staggered = m.Versus.Stage == Beside
		return step, more
	}
	run := func(ctx context.Context, step trial.Step) (trial.Observation, error) {
		if _, isNeeded := m.Versus.Goal.ForVersionBefore(step, m.Versus.Trials); m.Versus.Stage == Beside && isNeeded {
			return m.runPair(ctx, tested, step)
		}
		return tested.RunTrial(ctx, step)
	}
	return trial.RunAll(ctx, m.Goal.Goal, next, runnerFunc(run), clock, record)
}

// runPair runs step on both versions at once, and returns the observation of the tested version. If the second copy
// takes the room that the tested version needs, the trial is repeated without that copy.
func (m *Measurement) runPair(ctx context.Context, tested trial.Runner, step trial.Step) (trial.Observation, error) {
	beside, cancel := context.WithCancel(ctx)
	defer cancel()
	var until atomic.Int64
	var before trial.Trial
	var failed error
	var running sync.WaitGroup
	running.Go(func() { before, failed = m.repeat(beside, step, &until) })
	o, err := tested.RunTrial(ctx, step)
	until.Store(int64(timeToMatch(step, o)))
	if err != nil || lacksRoom(o, err) {
		cancel()
	}
	running.Wait()
	switch {
	case ctx.Err() == nil && lacksRoom(o, err):
		m.separate("there is no room for two copies")
		step.Fresh = true
		return tested.RunTrial(ctx, step)
	case lacksRoom(before.Observation, failed):
		m.separate("there is no room for two copies")
	case failed != nil:
		m.giveUp(failed)
	case err == nil:
		m.Versus.Trials = append(m.Versus.Trials, before)
	}
	return o, err
}

// lacksRoom reports whether the copy or the load of a trial may have found no room in the cluster. A load that can't
// start is no error, so only the observation tells of that.
func lacksRoom(o trial.Observation, err error) bool {
	return fault.IsNoRoom(err) || (len(o.Seconds) == 0 && o.Has(trial.GeneratorBound))
}

// reviewPair decides after the last trial whether the version before stays beside the tested version. Two copies share
// their database and their node, so one of them can make both fail. Such a failure is measured again, of each alone.
func (m *Measurement) reviewPair(trials []trial.Trial) {
	t := trials[len(trials)-1]
	before, _ := m.counterpart(t)
	missesAnSLO := slices.ContainsFunc(before.Verdict.Margins, func(margin trial.Margin) bool {
		return (margin.Met != nil || margin.Unknown != "") && margin.Ratio != nil && *margin.Ratio > 1
	})
	getsLongerWarmUp := len(trials) == 1 && m.beganCold(trials)
	if m.dropIfBroken() || t.Verdict.Judgement != trial.Fail || getsLongerWarmUp || t.Step.Purpose == trial.LiveData {
		return
	}
	if failsAlike(leastNoise, before, t) || (missesAnSLO && !isFinal(t)) {
		m.Versus.Trials = m.Versus.Trials[:judgedAs(trial.Fail, trials)[0].Number-1]
		m.separate("one copy may have made both fail")
	}
}

// RunBefore repeats on the version before those of the trials that it still lacks. The tested version has to be
// closed. A stored baseline that the trials pass saves that work. Any other may be from a faster machine, so it is
// dropped.
func (m *Measurement) RunBefore(ctx context.Context, trials []trial.Trial) {
	if m.Versus.Stage != Afterwards || len(trials) == 0 {
		return
	}
	if isKind[Stored](m.Goal) {
		if c, doubt := m.assess(trials, nil); doubt == "" && !c.hasError() {
			return
		}
		m.Kind = Repeated{}
	}
	m.Say("now the base version, with the same trials")
	if err := m.open(); err != nil {
		m.giveUp(err)
		return
	}
	defer m.CloseBefore()
	ctx, cancel := context.WithTimeout(ctx, 2*m.MaxTime) // after a kill it runs longer than the tested version
	defer cancel()
	if !trials[len(m.Versus.Trials)].Step.Fresh { // that trial needs replicas that have had the earlier trials
		m.Versus.Trials = nil
	}
	m.Versus.Stage = Measured
	for _, t := range trials[len(m.Versus.Trials):] {
		if _, isNeeded := m.Versus.Goal.ForVersionBefore(t.Step, m.Versus.Trials); !isNeeded {
			continue
		}
		var until atomic.Int64
		until.Store(int64(timeToMatch(t.Step, t.Observation)))
		before, err := m.repeat(ctx, t.Step, &until)
		if ctx.Err() != nil {
			err = errors.Join(err, errors.New(trial.Interruption(ctx)))
		}
		if err != nil {
			m.giveUp(err)
			return
		}
		if m.Versus.Trials = append(m.Versus.Trials, before); m.dropIfBroken() {
			return
		}
	}
}

// repeat runs step on the version before, at that version's own requests and limits. The load ends once it has lasted
// for until, which is 0 while that time is not known.
func (m *Measurement) repeat(ctx context.Context, step trial.Step, until *atomic.Int64) (trial.Trial, error) {
	v := m.before
	step, _ = v.Goal.ForVersionBefore(step, m.Versus.Trials)
	step.Settings = v.Goal.Before
	step.ToTheEnd = true
	step.Staggered = m.Versus.Stage == Beside
	v.EndLoadsAt(func(loaded time.Duration) bool { return until.Load() > 0 && int64(loaded) >= until.Load() })
	return trial.RunTrial(ctx, v.Goal, step, len(m.Versus.Trials)+1, v.Runner, v.Clock)
}

// lateEnd is how much longer the version before gets a load that has ended early on the tested version.
const lateEnd = 5 * time.Second

// timeToMatch returns for how long the version before needs the load of step to be compared with the observation o.
func timeToMatch(step trial.Step, o trial.Observation) time.Duration {
	const wholeLoad = 24 * time.Hour
	var loaded time.Duration
	if n := len(o.Seconds); n > 0 {
		loaded = o.Seconds[n-1].At
	}
	switch {
	case len(o.Kills) > 0:
		return timeToBeKilled(loaded)
	case !o.Complete:
		return loaded + lateEnd
	case step.Settle == nil:
		return wholeLoad
	}
	return max(loaded, time.Second)
}

// open makes the version before ready for trials.
func (m *Measurement) open() (err error) {
	m.before, err = m.OpenBefore()
	m.Versus.Goal = m.before.Goal
	if fault.KindOf(err) == fault.Restore {
		m.Unrestored = errors.Join(m.Unrestored, err)
	}
	return err
}

// CloseBefore restores the version before, if it is open.
func (m *Measurement) CloseBefore() {
	if m.before.Close != nil {
		m.Unrestored = errors.Join(m.Unrestored, m.before.Close())
		m.before = Version{}
	}
}

// separate closes the version before, which gets its remaining trials after the tested version.
func (m *Measurement) separate(why string) {
	m.Say(why + ", so the base version is tested afterwards")
	m.CloseBefore()
	m.Versus.Stage = Afterwards
}

// dropIfBroken gives the version before up if it has served nothing in any trial, and reports whether it did so.
func (m *Measurement) dropIfBroken() bool {
	all := m.Versus.Trials
	isBroken := !slices.ContainsFunc(all, func(t trial.Trial) bool { return !servedNothing(t) })
	if isBroken {
		m.Versus.CannotRun = true
		m.giveUp(fmt.Errorf("it did not work: %s", all[len(all)-1].Verdict.Why))
	}
	return isBroken
}

// giveUp closes the version before and forgets its trials, so that the tested version is judged alone.
func (m *Measurement) giveUp(why error) {
	m.CloseBefore()
	m.Versus.Stage = Unusable
	m.Versus.Trials = nil
	m.Versus.WhyAlone = fault.InOneLine(fault.Message(why))
}
