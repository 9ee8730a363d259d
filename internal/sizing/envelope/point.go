package envelope

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Shape is a number of Pods of one size.
type Shape struct {
	Replicas int                `json:"replicas"`
	CPU      scenarios.MilliCPU `json:"cpu_millicores"`
}

// String is like "3 × 500m".
func (s Shape) String() string {
	return fmt.Sprintf("%d × %s", s.Replicas, trial.CPU.Text(int64(s.CPU)))
}

// Point is a shape whose capacity was measured. Rates are over all its replicas.
type Point struct {
	Shape
	// Hits is the highest rate that passed, in Trial; null if none did.
	Hits  *float64 `json:"hits_per_second"`
	Trial int      `json:"trial"`
	// Breaks is the lowest rate that failed; null if none did.
	Breaks *float64 `json:"breaks_at_hits_per_second"`
	// Memory is the most that the container held in a trial that passed; null: not known.
	Memory *scenarios.Bytes `json:"memory_bytes"`
	Cause
	// Trials are all that were run for it.
	Trials []int `json:"trials"`
}

// Cause is what gives way first.
type Cause struct {
	// GaveWay is empty if nothing did, up to the highest rate that was allowed.
	GaveWay capacity.GaveWay `json:"gave_way,omitempty"`
	// Who is the dependency as host:port, or the container if it is not the one whose size changes.
	Who string `json:"who,omitempty"`
}

// MachineGaveWay is the cause if the machine under the replicas had no CPU left.
const MachineGaveWay capacity.GaveWay = "machine"

// AtLeast is true if the service may handle more: it was not the one to give way.
func (c Cause) AtLeast() bool {
	return c.GaveWay == "" || c.GaveWay == MachineGaveWay || c.GaveWay == capacity.GeneratorGaveWay
}

// ownLimit is true if more Pods would have more of what gave way.
func (c Cause) ownLimit() bool {
	return slices.Contains([]capacity.GaveWay{capacity.CPUGaveWay, capacity.MemoryGaveWay, capacity.ThreadGaveWay}, c.GaveWay)
}

// Text is a few words.
func (c Cause) Text() string {
	text, known := map[capacity.GaveWay]string{
		"":                         "nothing so far",
		capacity.CPUGaveWay:        "CPU",
		capacity.MemoryGaveWay:     "memory",
		capacity.ThreadGaveWay:     "its one thread",
		capacity.LockGaveWay:       "a lock, a pool or a disk",
		capacity.DependencyGaveWay: "the dependency",
		capacity.GeneratorGaveWay:  "the load generator",
		MachineGaveWay:             "the test machine",
	}[c.GaveWay]
	switch {
	case !known:
		return "a lock or a dependency"
	case c.GaveWay == capacity.DependencyGaveWay:
		return text + " " + c.Who
	case c.Who != "":
		return text + " of " + c.Who
	}
	return text
}

const (
	// resolution is the ratio of the rate that failed to the one that passed at which a search ends.
	resolution = 1.1
	// rounding allows for rates of three digits.
	rounding = 1.011
	// longestWindow sets the least rate: SLOs need a number of hits.
	longestWindow = time.Minute
	// fullMachine is the share of its CPU from which a machine, and not the service, may be why a trial failed.
	fullMachine = 0.85
	// aimedUse of the CPU limit is about where a service begins to fail.
	aimedUse = 0.85
	// idleUse of the CPU limit says that the guess was far too low.
	idleUse = 0.4
	// farthest is the most that the rate changes from trial to trial.
	farthest = 4
)

// failure is a rate that did not pass. A sure one is not tried again.
type failure struct {
	trial.Trial
	sure bool
}

// measure finds the highest rate that shape handles, beginning at guess. It steps away from there by 10%, 21%, 46% and so on until one rate
// has passed and one has failed, and then halves the distance. A good guess costs two trials.
func (w *walk) measure(shape Shape, guess float64, reason string) (p Point, done bool) {
	p = Point{Shape: shape}
	var failures []failure // descending
	passed, rate, stride := 0.0, w.allowed(guess), resolution
	for {
		if w.outOfTime(passed) {
			return w.cutShort(p, failures)
		}
		t, ok := w.try(w.rateStep(shape, rate, reason))
		if !ok {
			return p, false
		}
		p.Trials = append(p.Trials, t.Number)
		if w.raiseMemory(t) {
			reason = "it ran out of memory: the same rate with twice as much"
			continue
		}
		n := len(failures)
		again := n > 0 && failures[n-1].Step.Rate == rate
		if again {
			failures = failures[:n-1]
		}
		if passes(t) {
			passed, p.Hits, p.Trial = rate, new(rate), t.Number
			p.Memory = larger(p.Memory, w.held(t))
		} else {
			failures = append(failures, failure{t, again || usedUp(t) || t.Verdict.Judgement == trial.Inconclusive})
		}
		if len(failures) == 0 {
			if passed >= w.allowed(math.Inf(1)) {
				return p, true
			}
			rate, stride, reason = w.allowed(max(rate*stride, w.idleHint(t))), min(stride*stride, farthest), "it passed: a higher rate"
			continue
		}
		last := failures[len(failures)-1]
		failed := last.Step.Rate
		switch closed := failed <= passed*resolution*rounding || failed <= w.allowed(0) || passed == 0 && last.Observation.NeverReady; {
		case closed && last.sure:
			p.Breaks, p.Cause = &failed, w.causeOf(last.Trial)
			return p, true
		case closed:
			rate, reason = failed, "one failure may be chance: once more"
		case passed == 0:
			rate, stride, reason = w.allowed(min(failed/stride, answeredHint(last.Trial))), min(stride*stride, farthest), "it failed: a lower rate"
		default:
			rate, reason = between(passed, failed, answeredHint(last.Trial)), fmt.Sprintf("%s passed, %s did not", units.Rate(passed), units.Rate(failed))
		}
	}
}

// cutShort keeps a point whose search the time has ended only if no other carries the peak: it may handle much more than it passed.
func (w *walk) cutShort(p Point, failures []failure) (_ Point, done bool) {
	_, carried := w.cheapest(w.Plan.Peak)
	switch {
	case w.soaked:
		return p, false
	case carried || p.Hits == nil:
		w.skip(p.Shape, noTime)
		return p, false
	case len(failures) > 0:
		last := failures[len(failures)-1]
		p.Breaks, p.Cause = &last.Step.Rate, w.causeOf(last.Trial)
	}
	return p, true
}

// passes does not count a trial at the largest CPU limit that used it up, which Judge lets pass.
func passes(t trial.Trial) bool { return t.Verdict.Judgement == trial.Pass && t.Verdict.UsedUp == "" }

// usedUp is true if a limit was used up, which no disturbance explains.
func usedUp(t trial.Trial) bool { return t.Verdict.Mode == trial.CPUPegged || t.Verdict.UsedUp != "" }

// between is the hint if that lies well within the range, or else its middle.
func between(passed, failed, hint float64) float64 {
	if hint > passed*resolution && hint < failed/resolution {
		return threeDigits(hint)
	}
	return threeDigits(math.Sqrt(passed * failed))
}

// answeredHint is just below what a service answered if it fell behind; else infinite.
func answeredHint(t trial.Trial) float64 {
	if l := t.Observation.Load; l != nil && l.Throughput < 0.9*t.Step.Rate {
		return max(aimedUse*l.Throughput, t.Step.Rate/farthest)
	}
	return math.Inf(1)
}

// idleHint is the rate that would nearly use the CPU up, if t used little of it; else 0.
func (w *walk) idleHint(t trial.Trial) float64 {
	use := 0.0
	for _, c := range t.Observation.Containers {
		if c.CPU != nil && c.CPULimit > 0 {
			use = max(use, *c.CPU/c.CPULimit.Cores())
		}
	}
	if use == 0 || use > idleUse {
		return 0
	}
	return t.Step.Rate * min(aimedUse/use, farthest)
}

// allowed is the nearest rate that may be tried.
func (w *walk) allowed(rate float64) float64 {
	least := min(w.enoughHits()/longestWindow.Seconds(), w.Plan.Peak/2)
	return min(threeDigits(min(max(rate, least), w.Plan.MaxRate)), w.Plan.MaxRate)
}

// enoughHits leaves room for arrivals by chance.
func (w *walk) enoughHits() float64 { return 1.15 * trial.EnoughHits(w.Goal.SLOs[ScenarioName]) }

// window is at least so long, and long enough for the SLOs.
func (w *walk) window(least time.Duration, rate float64) time.Duration {
	return max(least, time.Duration(math.Ceil(w.enoughHits()/rate))*time.Second)
}

func threeDigits(x float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64) // what FormatFloat writes is a number
	return rounded
}

// rateStep keeps the replicas if it can. Those with work left from a failure first get half the rate. Those that go on failing
// may have queued work for minutes, and are replaced.
func (w *walk) rateStep(shape Shape, rate float64, reason string) trial.Step {
	step := trial.Step{Purpose: trial.Rate, Scenario: ScenarioName, Settings: w.settings(shape.CPU, w.memory), Replicas: shape.Replicas,
		Rate: rate, For: w.window(w.Plan.Window, rate), Reason: reason}
	last := w.last
	step.Fresh = last == nil || w.unwell >= 2 || len(last.Observation.Kills) > 0 ||
		last.Step.Replicas != step.Replicas || !slices.Equal(last.Step.Settings, step.Settings)
	if !step.Fresh && last.Verdict.Judgement == trial.Fail {
		step.WarmUp = rate / 2
	}
	return step
}

// settings have requests at the limits: a Pod on a full node gets no more. Memory stays as it is unless the goal derives it.
func (s Search) settings(cpu scenarios.MilliCPU, memory scenarios.Bytes) trial.Settings {
	all := slices.Clone(s.Goal.Before)
	for i := range all {
		if c := &all[i]; c.Container == s.Plan.Container {
			c.CPURequest, c.CPULimit = cpu, cpu
			if _, derived := s.memoryBounds(); derived {
				c.MemoryRequest, c.MemoryLimit = memory, memory
			}
		}
	}
	return all
}

func (s Search) memoryLimit() trial.Limit {
	return trial.Limit{Container: s.Plan.Container, Resource: trial.Memory}
}

func (s Search) memoryBounds() (_ trial.Searched, derived bool) {
	return lists.Find(s.Goal.Limits, func(l trial.Searched) bool { return l.Limit == s.memoryLimit() })
}

// firstMemory is the limit of today, with which the workload runs; without one, 1Gi or twice its request.
func (s Search) firstMemory() scenarios.Bytes {
	l, before := s.memoryLimit(), s.Goal.Before
	bounds, derived := s.memoryBounds()
	if !derived {
		return scenarios.Bytes(cmp.Or(before.Request(l), before.Limit(l)))
	}
	return scenarios.Bytes(min(max(cmp.Or(before.Limit(l), max(2*before.Request(l), int64(scenarios.GiB))), bounds.Min), bounds.Max))
}

// raiseMemory doubles the memory of all later trials if t lacked it and more is allowed: a point is about CPU.
func (w *walk) raiseMemory(t trial.Trial) bool {
	bounds, derived := w.memoryBounds()
	if !derived || !w.lackedMemory(t) || int64(w.memory) >= bounds.Max {
		return false
	}
	w.memory = min(2*w.memory, scenarios.Bytes(bounds.Max))
	return true
}

func (s Search) lackedMemory(t trial.Trial) bool {
	return t.Verdict.Culprit != nil && *t.Verdict.Culprit == s.memoryLimit()
}

// held is the most memory of any replica. Mapped files count even if another replica was charged for them: on its own node each pays.
func (w *walk) held(t trial.Trial) (most *scenarios.Bytes) {
	for _, c := range t.Observation.Containers {
		if c.Container != w.Plan.Container {
			continue
		}
		most = larger(most, c.WorkingSet)
		if files := larger(c.MappedFile, c.MappedBeside); files != nil && c.AnonPeak != nil {
			most = larger(most, new(*c.AnonPeak+*files))
		}
	}
	return most
}

// larger is nil if neither is known.
func larger(a, b *scenarios.Bytes) *scenarios.Bytes {
	if a == nil || b != nil && *b > *a {
		return b
	}
	return a
}

// causeOf explains a trial that did not pass. On a full machine only a limit that was used up says something about the service.
func (w *walk) causeOf(t trial.Trial) Cause {
	o, culprit := t.Observation, t.Verdict.Culprit
	switch full := o.Has(trial.LittleCPU) || o.Busy != nil && *o.Busy >= fullMachine; {
	case full && !usedUp(t) && len(o.Kills) == 0:
		return Cause{GaveWay: MachineGaveWay}
	case t.Verdict.Judgement == trial.Inconclusive:
		return Cause{GaveWay: capacity.GeneratorGaveWay}
	case culprit != nil:
		c := Cause{GaveWay: capacity.CPUGaveWay}
		if culprit.Resource == trial.Memory {
			c.GaveWay = capacity.MemoryGaveWay
		}
		if culprit.Container != w.Plan.Container {
			c.Who = culprit.Container
		}
		return c
	case t.Verdict.UsedUp != "":
		return Cause{GaveWay: capacity.CPUGaveWay}
	}
	cause, _ := t.Blocked()
	if cause == trial.Dependency {
		return Cause{capacity.DependencyGaveWay, mostAwaited(t)}
	}
	return Cause{GaveWay: cmp.Or(capacity.GaveWay(cause), capacity.ElseGaveWay)}
}

// mostAwaited is the peer that the replicas waited for most; empty if they were seen to wait for none.
func mostAwaited(t trial.Trial) string {
	var most trial.Peer
	for _, p := range t.Observation.Peers {
		if p.Waiting > most.Waiting {
			most = p
		}
	}
	return most.Address
}
