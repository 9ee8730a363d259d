// Package baseline compares two runs of a workload with their noise.
package baseline

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Check says whether the limits in force hold, whether anything got worse, and whether any is too large.
type Check struct {
	// Judgement is Pass if every SLO held and nothing got worse, Inconclusive if that is not known.
	Judgement trial.Judgement `json:"judgement"`
	Why       string          `json:"why"`
	// Filling: memory was about to reach its limit, so the check does not pass.
	Filling bool `json:"memory_about_to_fill,omitempty"`
	// Unseen names the regressions that a check which passed can't rule out.
	Unseen string `json:"could_not_see,omitempty"`
	// Lacks is what a flag can give to the next check; empty: nothing.
	Lacks trial.Lack `json:"lacks,omitempty"`
	// Findings, errors first.
	Findings []Finding `json:"findings"`
	// Differences from the baseline; null if there was none.
	Differences []Difference `json:"differences"`
	// Notes say what weakens the comparison.
	Notes []string `json:"notes"`
	// Change is absent unless a release was checked, or a version before was named.
	Change *ChangeFacts `json:"change,omitempty"`
}

type Rule string

const (
	Failed     Rule = "failed"     // an SLO missed, a kill
	Regression Rule = "regression" // worse than the baseline, beyond the noise
	Growth     Rule = "growth"     // through a soak; an error if it is a new leak; see also Check.Filling
	TooLarge   Rule = "too-large"  // more than twice what was used
	TooSmall   Rule = "too-small"  // a release needs more than a request or a limit
)

// Finding fails the check if Error is true.
type Finding struct {
	Rule      Rule   `json:"rule"`
	Error     bool   `json:"error"`
	Container string `json:"container,omitempty"`
	Text      string `json:"text"`
	Trials    []int  `json:"trials"`
	// OnlyLimit: of a request and its limit, only the limit is too large. That costs nothing, and tune recommends such limits.
	OnlyLimit bool `json:"only_limit,omitempty"`
	// Shared is true if the version before has the same risk.
	Shared bool `json:"shared_with_version_before,omitempty"`
}

type Goal struct {
	trial.Goal
	Baseline        []trial.Trial // at the same settings; nil if there are none
	BaselineFollows bool          // the version before can be measured afterwards
	FailOnTooLarge  bool
	MaxTime         time.Duration // for all trials together
	First           bool          // one short trial is enough: a first answer about a workload
	// Versus names the version before if Baseline has its trials, each with the number of the trial that it repeats.
	Versus string
	// BaselineGoal has the requests and limits of the version before. It is nil unless that version was named.
	BaselineGoal *trial.Goal
}

// Two trials, a soak and the short scenario, are enough if both pass and nothing seems worse.
const (
	mostTrials = 4
	seemsWorse = 0.1 // one-sided p-value of a figure
)

// checker is the check of a workload that takes a load, or of a Job.
type checker interface {
	// next returns the next trial; false if none is needed or there is no time. The trials so far took elapsed.
	next(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool)
	conclude(g Goal, trials []trial.Trial, stopped error) Check
	expect(Goal) (trials int, load time.Duration)
	defaultTime(Goal) time.Duration
}

type loaded struct{}

func checkerOf(g Goal) checker {
	if g.Job != nil {
		return job{}
	}
	return loaded{}
}

func (loaded) next(g Goal, all []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	trials, liveData := splitOffLiveData(all)
	g.Goal = g.fitted(trials)
	cold := g.beganCold(trials) && (repeatedLonger(trials) || len(trials) == 1 && elapsed+LeastTime(g) <= g.MaxTime)
	if cold {
		trials = trials[1:]
	}
	step, ok := nextStep(g, trials, elapsed)
	if !ok || len(liveData) > 0 {
		step, ok = g.nextForLiveData(slices.Concat(trials, liveData), elapsed)
		return g.settling(step, elapsed), ok
	}
	if cold && len(trials) == 0 {
		step.Reason += ", after a longer warm-up"
	}
	step = g.Timed(step)
	if g.checksRelease() && step.Purpose == trial.Validate {
		step = g.forShortTrial(step, trials)
	}
	return g.settling(step, elapsed), true
}

// soakStep returns the soak at the current limits.
func (g Goal) soakStep() trial.Step {
	return trial.Step{Purpose: trial.Confirm, Settings: g.Before, Scenario: g.Tuning.Confirm, Fresh: true, Whole: true,
		Reason: "a soak on fresh replicas at the current limits"}
}

// shortStep returns the short scenario at the current limits.
func (g Goal) shortStep() trial.Step {
	return trial.Step{Purpose: trial.Validate, Settings: g.Before, Scenario: g.Tuning.Probe, Whole: true,
		Fresh: g.hasStoredBaseline() && startsFresh(g), Reason: "the short scenario at the current limits"}
}

// furtherStep returns a scenario that is neither the soak nor the short one, at the current limits.
func (g Goal) furtherStep(scenario string) trial.Step {
	return trial.Step{Purpose: trial.Shape, Settings: g.Before, Scenario: scenario, Fresh: true, Whole: true,
		Reason: "scenario " + scenario + " at the current limits"}
}

const (
	// aroundTrials is kept for starts and last counters when a trial may go on.
	aroundTrials = 2 * time.Minute
	// longestFirst is how long a first answer watches memory that grows.
	longestFirst = 5 * time.Minute
)

// settling lets a soak, or the one trial of a first answer, go on while memory is about to reach its limit, or may
// leak. The other scenarios keep their time.
func (g Goal) settling(step trial.Step, elapsed time.Duration) trial.Step {
	isSoak := step.Purpose == trial.Confirm || step.Purpose == trial.LiveData
	if (!isSoak && !g.First) || !g.MayGoOn(step.Scenario) {
		return step
	}
	left := g.MaxTime - elapsed - aroundTrials - g.Scenario(step.Scenario).Warmup
	for _, other := range g.Scenarios {
		if other.Name != step.Scenario && !g.First {
			left -= other.Duration()
		}
	}
	if g.First {
		left = min(left, longestFirst)
	}
	if g.looksForLeaks() {
		left = min(left, longestWatch)
	}
	step.Settle = &trial.Settle{Most: max(left.Truncate(time.Second), step.Lengths.Window), Leaks: g.looksForLeaks()}
	step.Settle.HeapsFollow = step.Purpose == trial.Confirm && g.readsLiveData()
	return step
}

// filling says which memory was about to reach its limit in the last soak, or in a first answer; "" if none was.
func (g Goal) filling(trials []trial.Trial) string {
	for _, t := range slices.Backward(trials) {
		if t.Step.Purpose != trial.Confirm && !g.First || t.Verdict.Judgement != trial.Pass {
			continue
		}
		u, found := g.AboutToFill(t)
		before, _ := g.counterpart(t)
		if _, shared := g.AboutToFill(before); !found || shared || (t.Step.Settle != nil && t.Step.Settle.Leaks) {
			break
		}
		remedy := "raise --max-time"
		if t.Step.Settle == nil || g.First {
			remedy = "run \"plimsoll tune\", with \"for: auto\" in its soak"
		}
		return fmt.Sprintf("%s. No SLO is missed yet; to see whether the growth stops, %s", u, remedy)
	}
	return ""
}

// fitted has the open lengths that the trials ask for. What is compared has to be alike, so a scenario keeps the lengths that it had in the
// baseline, or when it passed.
func (g Goal) fitted(trials []trial.Trial) trial.Goal {
	passed := slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool { return t.Verdict.Judgement != trial.Pass })
	if !g.hasStoredBaseline() {
		return g.Fitted(trials).AsRun(passed)
	}
	return g.Fitted(trials).AsRun(g.Baseline).AsRun(passed)
}

// beganCold: the first trial failed, maybe only because the service had not warmed up.
func (g Goal) beganCold(trials []trial.Trial) bool {
	return !g.hasStoredBaseline() && len(trials) > 0 && g.Cold(trials[0])
}

func repeatedLonger(trials []trial.Trial) bool {
	return len(trials) > 1 && trials[1].Step.Scenario == trials[0].Step.Scenario && trials[1].Observation.Warmup > trials[0].Observation.Warmup
}

// excusesFirst: the first trial does not count, because its repeat shows that the service was still warming up then.
func (g Goal) excusesFirst(trials []trial.Trial) bool {
	return g.beganCold(trials) && repeatedLonger(trials) && g.Outlasts(trials[1], trials[0].Observation.Warmup)
}

func nextStep(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	if g.checksRelease() {
		return g.nextOfRelease(trials, elapsed)
	}
	own, further := split(trials)
	step, ok := nextOfTwo(g, own, elapsed)
	if g.First || len(own) < 2 || settled(trials) {
		return step, ok
	}
	// Each further scenario runs once before the two are repeated, and again unless it passed.
	for _, scenario := range g.Further() {
		ran := further[scenario.Name]
		if (len(ran) == 0 || len(ran) == 1 && ran[0].Verdict.Judgement != trial.Pass) && elapsed+scenario.Duration() <= g.MaxTime {
			return g.furtherStep(scenario.Name), true
		}
	}
	return step, ok
}

// split returns the trials of the soak and the short scenario, and the others by their scenario.
func split(trials []trial.Trial) (own []trial.Trial, further map[string][]trial.Trial) {
	further = map[string][]trial.Trial{}
	for _, t := range trials {
		if t.Step.Purpose == trial.Shape {
			further[t.Step.Scenario] = append(further[t.Step.Scenario], t)
		} else {
			own = append(own, t)
		}
	}
	return own, further
}

// nextOfTwo takes turns with the soak and the short scenario.
func nextOfTwo(g Goal, trials []trial.Trial, elapsed time.Duration) (step trial.Step, ok bool) {
	n := len(trials)
	if g.First {
		doubted := n == 1 && trials[0].Verdict.Judgement == trial.Inconclusive && trials[0].Verdict.Fix == ""
		again := (doubted || n > 0 && n <= trial.BusyRepeats && trials[n-1].OnBusyMachine()) && elapsed+trials[n-1].Elapsed <= g.MaxTime
		return trial.Step{Purpose: trial.Validate, Settings: g.Before, Scenario: g.Tuning.Probe, Fresh: true, Whole: true,
			Reason: "the short scenario on fresh replicas at the current limits"}, n == 0 || again
	}
	compared := n >= 2 && g.Baseline != nil && !singleRepeat(g.Baseline, trials) && undecided(g, trials) == ""
	growing := n >= 2 && (g.filling(trials) != "" || slices.ContainsFunc(trials, g.leaks))
	enough := settled(trials) || growing || (n >= mostTrials || compared) && !g.wantsMore(trials)
	if enough || n >= 2 && elapsed+trials[n-2].Elapsed > g.MaxTime {
		return trial.Step{}, false
	}
	step = g.soakStep()
	if n%2 == 1 {
		step = g.shortStep()
	}
	if n >= 2 {
		step.Reason += ", again, to learn how noisy the service is"
	}
	return step, true
}

// leaks reports whether t shows a leak.
func (g Goal) leaks(t trial.Trial) bool { return len(g.leaksIn(t)) > 0 }

// singleRepeat is true if the noise would be measured from one pair of trials, which hides almost any regression.
func singleRepeat(before, after []trial.Trial) bool {
	was, is, repeats := map[string]int{}, map[string]int{}, 0
	for _, t := range Comparable(before) {
		was[t.Step.Scenario]++
	}
	for _, t := range Comparable(after) {
		is[t.Step.Scenario]++
	}
	for scenario, n := range is {
		if was[scenario] > 0 {
			repeats += was[scenario] + n - 2
		}
	}
	return repeats == 1
}

// startsFresh: the baseline's short trials all had fresh replicas, which may do worse than warm ones.
func startsFresh(g Goal) bool {
	short := slices.DeleteFunc(slices.Clone(g.Baseline), func(t trial.Trial) bool { return t.Step.Scenario != g.Tuning.Probe })
	return len(short) > 0 && !slices.ContainsFunc(short, func(t trial.Trial) bool { return !t.Observation.Fresh })
}

// settled: more trials would not change the answer.
func settled(trials []trial.Trial) bool {
	n := len(trials)
	return n > 0 && trials[n-1].Verdict.Fix != "" || slices.ContainsFunc(trials, isFinal)
}

// isFinal: no repeat can excuse this failure.
func isFinal(t trial.Trial) bool {
	return slices.Contains([]trial.Mode{trial.OOM, trial.OOMStart, trial.ChildOOM, trial.Crashed,
		trial.NotReady, trial.NotReadyCPU, trial.Liveness}, t.Verdict.Mode)
}

// undecided says why two trials are not enough; empty if they are.
func undecided(g Goal, trials []trial.Trial) string {
	for _, t := range trials {
		if t.Verdict.Judgement != trial.Pass {
			return fmt.Sprintf("trial %d did not pass (%s)", t.Number, t.Verdict.Why)
		}
	}
	for _, d := range Compare(g.Baseline, trials).Differences {
		if d.P/2 < seemsWorse && (d.Change > 0) != d.lessIsWorse() {
			return "it may be worse: " + d.String()
		}
	}
	return ""
}

// Run runs and records the trials of a check. Those before an error are returned with it.
func Run(ctx context.Context, g Goal, runner trial.Runner, clock func() time.Duration, record trial.Recorder) ([]trial.Trial, error) {
	began := clock()
	return trial.RunAll(ctx, g.Goal, func(trials []trial.Trial) (trial.Step, bool) { return checkerOf(g).next(g, trials, clock()-began) }, runner, clock, record)
}

// Next returns the trial that follows these, which have taken elapsed. It returns false if the check has ended.
func Next(g Goal, trials []trial.Trial, elapsed time.Duration) (trial.Step, bool) {
	return checkerOf(g).next(g, trials, elapsed)
}

// Conclude judges the trials of a check. After stopped, the error of Run, the check can fail but not pass.
func Conclude(g Goal, trials []trial.Trial, stopped error) Check {
	return checkerOf(g).conclude(g, trials, stopped)
}

const largeFactor = 2 // our own choice: tune leaves 5–30% above the need

func (c *Check) findTooLarge(g Goal, trials []trial.Trial) {
	for _, s := range g.Before {
		judge := func(r trial.Resource, request, limit int64, used float64) {
			switch set := max(request, limit); {
			case set == 0, trial.IsUnreached(trials, s.Container):
			case math.IsNaN(used):
				c.note("can't tell whether %s of %s is too large: what it used while starting is not known", r.Name(), s.Container)
			case float64(set) > largeFactor*math.Round(used):
				text := fmt.Sprintf("%s of %s: request %s and limit %s, but it used %s at most",
					r.Name(), s.Container, r.Text(request), r.Text(limit), r.Text(int64(math.Round(used))))
				onlyLimit := request > 0 && float64(request) <= largeFactor*math.Round(used)
				if onlyLimit {
					text += "; only the limit is large, which costs nothing"
				}
				c.find(TooLarge, g.FailOnTooLarge, s.Container, text, trials)
				c.Findings[len(c.Findings)-1].OnlyLimit = onlyLimit
			}
		}
		cores, memory := MostUsed(trials, s.Container)
		judge(trial.CPU, int64(s.CPURequest), int64(s.CPULimit), cores*1000)
		judge(trial.Memory, int64(s.MemoryRequest), int64(s.MemoryLimit), memory)
	}
}

// measured leaves out the trials that were repeated because they show no usage.
func measured(trials []trial.Trial) []trial.Trial {
	return slices.DeleteFunc(slices.Clone(trials), func(t trial.Trial) bool {
		o := t.Observation
		return t.Verdict.Judgement == trial.Inconclusive && (o.Job != nil || o.Has(trial.CountersMissing))
	})
}

// MostUsed is the most that any replica used, starting included, in cores and bytes (page cache too); NaN if it is not known.
func MostUsed(trials []trial.Trial, container string) (cores, memory float64) {
	started := false
	for _, t := range measured(trials) {
		for _, c := range replicas(t.Observation, container) {
			cores, memory = max(cores, known(c.CPUMax)), max(memory, known(c.WorkingSet))
			if t.Observation.Fresh {
				started = true
				cores, memory = max(cores, startingCores(t.Observation, c)), max(memory, known(c.MemoryPeak))
			}
		}
	}
	if !started {
		return math.NaN(), math.NaN()
	}
	return cores, memory
}

// MostCoresUnderLoad leaves the start out; NaN if it is not known.
func MostCoresUnderLoad(trials []trial.Trial, container string) float64 {
	var cores []float64
	for _, t := range measured(trials) {
		for _, c := range replicas(t.Observation, container) {
			cores = append(cores, known(c.CPUMax))
		}
	}
	if len(cores) == 0 {
		return math.NaN()
	}
	return slices.Max(cores)
}

// startingCores counts a start as a second at least: the clocks of nodes are no finer. Its CPU time includes the runtime's work before
// the start, so the quotient may be above the limit, which the container can't have been.
func startingCores(o trial.Observation, c trial.ContainerUse) float64 {
	if o.Job != nil { // its start is a part of its run
		return 0
	}
	cores := known(c.StartupCPU) / max(1, known(o.Startup)/1e9)
	if c.CPULimit > 0 {
		return min(cores, float64(c.CPULimit)/1000)
	}
	return cores
}
