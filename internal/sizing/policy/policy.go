// Package policy turns what is known of a container into its requests and limits. Each value is the largest of a few floors, and nothing
// changes it afterwards. This file lists the floors of each value, and production.go has those that production sets.
// kept.go says when a memory limit stays, and pile_up.go what a stall needs. autoscaled.go is for HPAs and VPAs.
// untested.go has the values without a test. docs/values.md has the rules for users. The package is pure.
package policy

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// The headroom is in the scenario file. docs/internals/tuner.md says what each of these brings.
const (
	// worthATrial: a memory limit is searched only while a trial could lower it by more than this factor.
	worthATrial = 1.1
	// failureStep is the raise after the first failure. The second is its square, and so on: in a soak, a database may need three times
	// as much as in a short trial.
	failureStep = 1.25
	// heapPerLiveData leaves the serial collector's old generation 60% full, at which it stops growing. G1 starts to mark at 45%.
	heapPerLiveData = 2.5
	// leastMargin of a memory request is one step of a small heap: Go's grows by 4Mi.
	leastMargin = float64(4 * scenarios.MiB)
	// mostRoom is how many times its request a CPU limit becomes, at most, if the request has outgrown it.
	mostRoom = 2
	// A CPU request is no quota, so below smallRequest it moves in smallSteps. Steps of 10m would double that of a service that uses 9m.
	leastRequest, smallRequest, smallSteps = 10, 100, 5
)

// Sizes are the values of one resource of a container.
type Sizes struct {
	Request, Limit Value
	// Tested is the limit under search. It differs from Limit only if a CPU request is tested as a limit.
	Tested Value
}

type sizing struct {
	Facts
	goal     trial.Goal
	headroom float64
}

// Size applies the policy.
func Size(g trial.Goal, f Facts) Sizes {
	s := sizing{f, g, headroomOf(g, f.Resource)}
	switch {
	case g.Reserved.Fargate:
		return s.onFargate()
	case f.Resource == trial.Memory:
		limit := s.memoryLimit()
		return Sizes{s.memoryRequest(limit.Amount), limit, limit}
	case IsWarm(g, f.Limit):
		limit := s.keptCPULimit(f.Need.Amount * (1 + s.headroom))
		return Sizes{s.warmCPURequest(limit.Amount), limit, limit}
	}
	tested := s.testedCPU()
	if NeedsQuota(g, f.Container) || s.staysWithoutCPULimit() {
		return Sizes{tested, s.keptCPULimit(float64(tested.Amount)), tested}
	}
	return Sizes{s.sameAsLimit(tested.Amount, "the same as the limit"), tested, tested}
}

func headroomOf(g trial.Goal, r trial.Resource) float64 {
	if r == trial.CPU {
		return g.Tuning.Headroom.CPU
	}
	return g.Tuning.Headroom.Memory
}

func warmHeadroom(g trial.Goal) float64 {
	return *cmp.Or(g.Tuning.Headroom.CPURequest, &g.Tuning.Headroom.CPU)
}

// ExceedsRequest is true if a warm container uses more cores than its CPU request was sized for, by more than runs differ: the headroom of a limit.
func ExceedsRequest(g trial.Goal, request scenarios.MilliCPU, cores float64) bool {
	return request > 0 && cores > request.Cores()*max((1+g.Tuning.Headroom.CPU)/(1+warmHeadroom(g)), 1)
}

// WorthATrial is true if the limit would be clearly lower with the facts that a trial might bring.
func WorthATrial(g trial.Goal, now, hoped Facts) bool {
	return float64(Size(g, now).Limit.Amount) > worthATrial*float64(Size(g, hoped).Limit.Amount)
}

// Outgrew is true if a figure has used up half the headroom since a value was sized for it. Less is not worth new confirming trials.
func Outgrew(g trial.Goal, r trial.Resource, sizedFor, now float64) bool {
	headroom := headroomOf(g, r)
	return now*(1+headroom/2) > sizedFor*(1+headroom)
}

// memoryLimit:
//
//	tested      what it needed, or its level in a long soak; plus headroom, program files and what forked workers will copy
//	failed      a step above each limit that failed
//	configured  its cache and its tmpfs, beside what it needed; plus headroom
//	production  see addProductionToLimit
//	pile-up     the requests that wait in a stall; see pile_up.go
//	heap        a heap with room for its data, and room for that heap when it is full
//	today       today's limit, if a lower one would save nothing, or if memory has not settled
func (s sizing) memoryLimit() Value {
	l := floors{sizing: s}
	if LimitStays(s.goal, s.Facts) { // first, so that it gives the reason if other floors keep the limit too
		l.addKept()
	}
	switch more := s.Files + s.Shared; {
	case s.LiveData.Amount > 0: // what a JVM holds depends on its limit, so the heap's floors replace this one
	case s.levelCounts():
		l.add(trial.FromTest, s.Level.Amount*(1+s.headroom)+more, "it used %s in the soak of trial %d%s",
			s.text(s.Level.Amount), s.Level.Trial, s.onTop())
	case s.Earlier == 0:
		l.add(trial.FromTest, s.Need.Amount*(1+s.headroom)+more, "%s%s", s.needText(), s.onTop())
	}
	l.addEarlier()
	l.addFailures(func(Failure) bool { return true })
	l.addConfigured()
	l.addProductionToLimit()
	l.addPileUp()
	l.addMinimum()
	l.atLeast(s.Min)
	if s.Heap != nil && l.top() < unlimited {
		l.addHeap()
		l.addBesideHeap(l.top())
	}
	if s.Keep != "" {
		l.exactly(trial.FromToday, s.goal.Before.Limit(s.Limit), "not lowered: %s", s.Keep)
	}
	return l.largest(l.mostAllowed(), cutToBounds)
}

// levelCounts is true if a long soak has settled clearly above what the short trials needed.
func (s sizing) levelCounts() bool {
	return Outgrew(s.goal, trial.Memory, max(s.Need.Amount, float64(s.Earlier)/(1+s.headroom)), s.Level.Amount)
}

// tested is the memory that the trials have needed.
func (s sizing) tested() Figure {
	if s.levelCounts() {
		return s.Level
	}
	return s.Need
}

// mostAllowed is above the bounds if today's value is, and has to stay, or if the owners ask for more.
func (l *floors) mostAllowed() int64 {
	most := l.Max
	for _, f := range l.all {
		if f.Source == trial.FromToday || f.Source == trial.FromOwners {
			most = max(most, f.Amount)
		}
	}
	return most
}

func (l *floors) addConfigured() {
	if size, names := l.configured(); size > 0 {
		l.add(trial.FromConfigured, (size+l.Need.Amount)*(1+l.headroom)+l.Files,
			"%s, and %s beside that%s", names, l.text(l.Need.Amount), l.withFiles())
	}
}

// configured is the sum of the sizes that the user has set, and their names.
func (s sizing) configured() (size float64, names string) {
	var all []string
	for _, use := range s.Live {
		if use.Kind == trial.LiveCache || use.Kind == trial.LiveSaving || use.Kind == trial.LiveTmpfs {
			size, all = size+float64(use.Amount), append(all, s.text(float64(use.Amount))+" for "+use.Source)
		}
	}
	return size, strings.Join(all, ", ")
}

// addHeap comes after the other floors, because a larger limit may have less room: a JVM takes half of a small limit, whatever its share of
// a larger one is. Unless a JVM's live data was read, all that the container held may be in the heap, or beside it.
func (l *floors) addHeap() {
	data, why := max(l.Need.Amount, l.Level.Amount), "all that it used"
	if l.Unread {
		data, why = heapPerLiveData*data, "live data that is not known yet"
	} else if l.LiveData.Amount > 0 {
		data = heapPerLiveData * l.LiveData.Amount
		why = fmt.Sprintf("%v times its %s of live data %s", heapPerLiveData, l.text(l.LiveData.Amount), inTrial(l.LiveData))
	}
	if l.heapFollowsLimit() {
		l.add(trial.FromHeap, l.limitForHeap(data), "a heap of %s (%s) for %s", l.text(data), l.Heap.Source, why)
	}
	configured, _ := l.configured()
	rest := l.rest()*(1+l.headroom) + l.Files + configured
	limit := l.roomForHeap(0, rest)
	if above := l.roomForHeap(l.top(), rest); above > l.top() {
		limit = above
	}
	l.exactly(trial.FromHeap, limit, "a full heap of %s (%s), and %s beside it%s", l.text(l.Ceiling(limit)), l.Heap.Source, l.text(l.rest()+configured), l.withFiles())
}

// limitForHeap is the least limit that gives a heap of that size. It is above Max if none that is allowed does.
func (s sizing) limitForHeap(size float64) float64 {
	const mi = int(scenarios.MiB)
	return float64(mi * sort.Search(int(s.Max)/mi+1, func(n int) bool { return s.Ceiling(int64(n*mi)) >= size }))
}

// rest is what the container holds beside its heap, at most.
func (s sizing) rest() float64 { return cmp.Or(s.Rest.Amount, s.Need.Amount) }

// roomForHeap is the least limit from least on that holds its full heap and the rest. It is above Max if none that is allowed does.
func (s sizing) roomForHeap(least int64, rest float64) int64 {
	for least <= s.Max && s.Ceiling(least)+rest > float64(least) {
		least = s.roundUp(s.Ceiling(least) + rest)
	}
	return least
}

// memoryRequest is what the scheduler should count:
//
//	used        the working set at the stated load, and half the headroom: another Pod settles a little higher
//	heap        a JVM's heap and the rest. Garbage fills the whole heap sooner or later, unless the collector keeps it lean
//	configured  a cache, which will fill, and half the headroom
//	production  see addProductionToRequest
//	today       today's request, if memory has not settled
func (s sizing) memoryRequest(limit int64) Value {
	l, today := floors{sizing: s}, cmp.Or(s.goal.Before.Request(s.Limit), s.goal.Before.Limit(s.Limit))
	switch {
	case s.goal.Job != nil && LimitStays(s.goal, s.Facts):
		return s.jobRequest(limit)
	case limit == 0, s.Keep != "" && limit == s.goal.Before.Limit(s.Limit):
	case s.goal.Job != nil && s.has(trial.LiveUnknown) && limit == s.goal.Before.Limit(s.Limit):
	case s.goal.Job != nil:
		return s.sameAsLimit(limit, "the same as the limit: an evicted Job loses its work")
	case guaranteed(s.goal):
		return s.sameAsLimit(limit, "the same as the limit (Guaranteed)")
	case memoryIsEqual(s.goal, s.Container):
		return s.sameAsLimit(limit, "the same as the limit, as today")
	case s.Used.Amount == 0 && !LimitStays(s.goal, s.Facts):
		return s.sameAsLimit(limit, "the same as the limit: its usage is not known")
	}
	if s.Used.Amount > 0 {
		margin := max(s.Used.Amount*s.headroom/2, leastMargin)
		l.add(trial.FromUsage, s.Used.Amount+margin+s.Shared, "it used %s %s, plus %s%s", s.text(s.Used.Amount), inTrial(s.Used), s.text(margin), s.forWorkers())
	}
	if s.Heap != nil && s.Heap.Fillable && (limit > 0 || !s.heapFollowsLimit()) {
		heap, why := s.Ceiling(limit), "its heap of %s will fill"
		if data := heapPerLiveData * s.LiveData.Amount; s.Heap.Lean && data > 0 && data < heap {
			heap, why = data, "its heap will grow to %s"
		}
		l.add(trial.FromHeap, heap+s.rest()*(1+s.headroom/2), why+", and %s is beside it, plus %s", s.text(heap), s.text(s.rest()), units.Percent(s.headroom/2))
	}
	if s.Keep != "" || len(l.all) == 0 {
		l.exactly(trial.FromToday, today, "not lowered: %s", cmp.Or(s.Keep, "its usage is not known"))
	}
	return l.request(limit)
}

// jobRequest is for a Job whose limit stays. It covers the peak, as a limit would: an evicted Job loses its work.
func (s sizing) jobRequest(limit int64) Value {
	l := floors{sizing: s}
	if s.Measured || s.Passed {
		needed, _ := s.neededLimit()
		l.exactly(needed.Floors[0].Source, needed.Amount, "%s", needed.Why())
	} else {
		l.keepRequest("its usage is not known")
	}
	if s.Keep != "" {
		l.keepRequest(s.Keep)
	}
	return l.request(limit)
}

// testedCPU is a limit that equals its request, or a request that is tested as a limit:
//
//	tested      the least that passed, plus headroom
//	failed      a step above each value that failed
//	production  what the live Pods use, plus headroom; today's request if that is not known, or the test is lighter
//
// A Job that nobody has given a deadline gets no more than it requests today.
func (s sizing) testedCPU() Value {
	l := floors{sizing: s}
	if s.Earlier == 0 {
		l.add(trial.FromTest, s.Need.Amount*(1+s.headroom), "%s%s", s.needText(), s.onTop())
	}
	l.addEarlier()
	l.addFailures(func(f Failure) bool { return !f.AboveRequest })
	l.addProductionToRequest(0)
	if s.Keep != "" {
		l.keepRequest(s.Keep)
	}
	l.addMinimum()
	l.atLeast(s.Min)
	if today := MostForJob(s.goal, s.Limit); today > 0 && today < l.top() && today <= s.Max {
		return l.largest(today, "; cut to today's value, as the Job has no deadline")
	}
	return l.largest(l.mostAllowed(), cutToBounds)
}

// StaysAsToday is true if a Job that needs more than tooLittle keeps its CPU request, whatever further runs show.
func StaysAsToday(g trial.Goal, l trial.Limit, tooLittle int64) bool {
	today := MostForJob(g, l)
	return today > 0 && float64(tooLittle)*(1+g.Tuning.Headroom.CPU) >= float64(today)
}

// MostForJob is 0 if it has a deadline. Else it is today's CPU request, or today's limit if the request is to equal the limit.
func MostForJob(g trial.Goal, l trial.Limit) int64 {
	if g.Job == nil || g.Job.MaxDuration+g.Job.Deadline > 0 || l.Resource != trial.CPU {
		return 0
	}
	if NeedsQuota(g, l.Container) {
		return g.Steps.Down(trial.CPU, cmp.Or(g.Before.Request(l), g.Before.Limit(l)))
	}
	today := g.Steps.Down(trial.CPU, g.Before.Limit(l))
	if at := slices.IndexFunc(g.Limits, func(s trial.Searched) bool { return s.Limit == l }); at >= 0 && today > 0 {
		return max(today, g.Limits[at].Min)
	}
	return today
}

// keptCPULimit is a limit above the request, or none. If a LimitRange has a default, there can't be none.
//
//	today   a lower limit would save nothing
//	tested  room above what the request has to be, as much as there is today
//	failed  a step above each limit that failed
func (s sizing) keptCPULimit(request float64) Value {
	l, warm := floors{sizing: s}, IsWarm(s.goal, s.Limit)
	before, _ := s.goal.Before.Of(s.Container)
	today := int64(s.goal.DefaultCPULimit)
	switch {
	case s.goal.Tuning.QoS == scenarios.Keep && before.CPULimit > 0:
		today = int64(before.CPULimit)
		l.exactly(trial.FromToday, s.goal.Steps.Down(trial.CPU, today), "kept: a lower limit would save nothing")
	case today > 0:
		l.exactly(trial.FromBounds, s.goal.Steps.Down(trial.CPU, today), "a LimitRange gives every container a CPU limit")
	default:
		l.exactly(trial.FromToday, 0, "without a limit, bursts may use spare CPU")
		return l.largest(0, "")
	}
	room := float64(mostRoom)
	if before.CPURequest > 0 && today > int64(before.CPURequest) {
		room = min(room, float64(today)/float64(before.CPURequest))
	}
	if !warm || request > float64(today) {
		l.add(trial.FromTest, room*request, "leaves room for bursts above %s", s.text(request))
	}
	l.addFailures(func(f Failure) bool { return warm || f.AboveRequest })
	most := int64(math.MaxInt64)
	if warm {
		l.addEarlier()
		most = max(s.Max, today)
	}
	for _, r := range s.ranges() {
		if r.Max > 0 {
			most = min(most, r.Max)
		}
		if r.MaxRatio > 0 && !warm { // a warm request is raised instead
			most = min(most, int64(r.MaxRatio*request))
		}
	}
	return l.largest(s.goal.Steps.Down(trial.CPU, most), cutToBounds)
}

// warmCPURequest has a headroom of its own, because a Pod that exceeds its request is not throttled:
//
//	used        what the warm service uses at the highest rate, plus headroom
//	production  see addProductionToRequest
func (s sizing) warmCPURequest(limit int64) Value {
	s.headroom = warmHeadroom(s.goal)
	l := floors{sizing: s}
	if s.Warm == nil {
		today := cmp.Or(s.goal.Before.Request(s.Limit), s.goal.Before.Limit(s.Limit), int64(scenarios.ConservativeCPU))
		l.exactly(trial.FromToday, today, "kept: its usage is not known")
		return l.request(limit)
	}
	used := 1000 * s.Warm.AtPeak
	l.goal.Steps = s.stepsOfRequest(used)
	why := "it used %s when warm%s"
	if s.Warm.AtPeak > s.Warm.P95 {
		why = "it would use %s at the peak rate%s"
	}
	l.add(trial.FromUsage, used*(1+s.headroom), why, s.text(used), s.onTop())
	l.atLeast(leastRequest)
	return l.request(limit)
}

// stepsOfRequest are small if the CPU of the test and that of production both are.
func (s sizing) stepsOfRequest(tested float64) trial.Steps {
	used, _ := s.live(trial.LiveUsage)
	carried, _ := s.live(trial.LiveScaled)
	if max(tested, float64(used.Amount), float64(carried.Amount))*(1+s.headroom) < smallRequest {
		s.goal.Steps.CPU = smallSteps
	}
	return s.goal.Steps
}

// WarmRequest is the CPU request that the container would get if only its warm usage counted.
func WarmRequest(g trial.Goal, f Facts) int64 {
	return sizing{f, g, g.Tuning.Headroom.CPU}.warmCPURequest(0).Amount
}

// request adds the floors that every request has.
func (l *floors) request(limit int64) Value {
	l.addProductionToRequest(limit)
	l.addMinimum()
	if cache, has := l.live(trial.LiveCache); has {
		size := float64(cache.Amount)
		l.add(trial.FromConfigured, size*(1+l.headroom/2),
			"%s will fill its %s, plus %s", cache.Source, l.text(size), units.Percent(l.headroom/2))
	}
	for _, r := range l.ranges() {
		least := r.Min
		if r.MaxRatio > 0 {
			least = max(least, int64(math.Ceil(float64(limit)/r.MaxRatio)))
		}
		l.atLeast(l.goal.Steps.Up(l.Resource, least))
	}
	return l.largest(limit, "; cut to the limit")
}

func (s sizing) sameAsLimit(limit int64, why string) Value {
	return Value{limit, []trial.Floor{{Source: trial.FromLimit, Amount: limit, Why: why}}}
}

func (l *floors) addEarlier() {
	if l.Earlier > 0 {
		l.exactly(trial.FromEarlier, l.Earlier, "an earlier search found it, and it still holds")
	}
}

func (l *floors) addFailures(counts func(Failure) bool) {
	step := 1.0
	for _, f := range l.Failures {
		if counts(f) {
			step *= failureStep
			factor := max(step, f.Heavier)
			l.add(trial.FromFailure, factor*float64(f.Value), "%s failed in trial %d, plus %s", l.Resource.Text(f.Value), f.Trial, units.Percent(factor-1))
		}
	}
}

// ranges are those of the recommended values: too little room for a test lowers no limit.
func (s sizing) ranges() []trial.Range {
	all := rangesOf(s.goal, s.Limit)
	for i, r := range all {
		if r.Spare && r.Max > 0 {
			all[i].Max = max(r.Max, s.todaysLimit())
		}
	}
	return all
}

func rangesOf(g trial.Goal, l trial.Limit) []trial.Range {
	return slices.DeleteFunc(slices.Clone(g.Ranges), func(r trial.Range) bool {
		return r.Resource != l.Resource || r.Container != "" && r.Container != l.Container
	})
}

func (s sizing) needText() string {
	switch need := s.text(s.Need.Amount); {
	case s.Passed:
		return need + " passed " + inTrial(s.Need)
	case s.Measured:
		return "it used " + need + " " + inTrial(s.Need)
	default:
		return need + " is a guess from its usage"
	}
}

// onTop is like ", plus 20%, and 25Mi for program files".
func (s sizing) onTop() string { return s.withFiles() + s.forWorkers() }

func (s sizing) withFiles() string {
	text := ", plus " + units.Percent(s.headroom)
	if s.Files > 0 {
		text += ", and " + s.text(s.Files) + " for program files"
	}
	return text
}

func (s sizing) forWorkers() string {
	if s.Shared == 0 {
		return ""
	}
	return ", and " + s.text(s.Shared) + " that its workers will copy"
}
