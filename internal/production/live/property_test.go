package live

import (
	"errors"
	"flag"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

var services = flag.Uint64("services", 3000, "how many services the property tests generate")

// service is a generated one: what is true of it in production, which sources tell that, and what a test sees.
// Amounts are millicores and bytes.
type service struct {
	// own is what it can't give back, beside any heap. A rare request adds spike. Its files want pageCache.
	cpu, own, spike, pageCache float64
	// heap is nil unless it has one that follows the limit. A JVM's garbage fills garbage of the room above its data.
	heap          *trial.Heap
	data, garbage float64
	// tested is the share of production's work that the test causes.
	tested float64

	hasPast, metrics, cat, kernelPeak, counters, prometheus bool
	qos                                                     scenarios.QoS
}

func generate(seed uint64) (service, scenarios.Resources) {
	random := rand.New(rand.NewPCG(seed, 101))
	between := func(least, most float64) float64 { return least * math.Pow(most/least, random.Float64()) }
	oneIn := func(n int) bool { return random.IntN(n) == 0 }
	s := service{cpu: between(5, 1500), own: between(30, 900) * mib, tested: 1, qos: scenarios.Keep}
	s.hasPast, s.metrics, s.cat = !oneIn(4), !oneIn(5), !oneIn(4)
	s.kernelPeak, s.counters, s.prometheus = !oneIn(4), !oneIn(4), oneIn(3)
	if oneIn(3) {
		s.spike = between(10, 500) * mib
	}
	if oneIn(4) {
		s.pageCache = between(100, 20_000) * mib
	}
	if oneIn(2) {
		s.tested = between(0.1, 1.2)
	}
	switch random.IntN(5) {
	case 0, 1:
		s.heap = &trial.Heap{Container: "app", Share: 0.25 + 0.5*random.Float64(), SmallShare: 0.5, Fillable: true}
		s.own, s.data, s.garbage = between(80, 300)*mib, between(10, 900)*mib, random.Float64()
	case 2:
		s.heap = &trial.Heap{Container: "app", Share: 0.524, Least: 262 * mib}
		s.own, s.data = between(30, 80)*mib, between(10, 900)*mib
	}
	today := scenarios.Resources{CPURequest: scenarios.MilliCPU(10 * int(between(5, 300)))}
	today.MemoryLimit = scenarios.Bytes(between(256, 8192)) * mib
	for s.heap != nil && float64(s.heap.Ceiling(today.MemoryLimit)) < s.data { // production works today
		today.MemoryLimit *= 2
	}
	today.MemoryRequest = today.MemoryLimit / mib / scenarios.Bytes(1+random.IntN(4)) * mib
	if oneIn(5) {
		today.CPULimit, today.MemoryRequest = today.CPURequest, today.MemoryLimit
		s.cpu = min(s.cpu, float64(today.CPULimit))
	}
	return s, today
}

func (s service) isJVM() bool { return s.heap != nil && s.heap.Fillable }

// heapSize is what the heap has grown to under a limit.
func (s service) heapSize(limit scenarios.Bytes) float64 {
	if s.heap == nil {
		return 0
	}
	return s.data + s.garbage*max(float64(s.heap.Ceiling(limit))-s.data, 0)
}

func (s service) held(limit scenarios.Bytes) float64 { return s.own + s.heapSize(limit) }

func (s service) isKilled(limit scenarios.Bytes) bool { return s.held(limit)+s.spike > float64(limit) }

// evidence is what the sources show of Pods that have run at today's values for so long.
func (s service) evidence(goal trial.Goal, age time.Duration) *Evidence {
	e := New(Workload{Goal: goal, Deployed: true, HasPast: s.hasPast, HasPrometheus: s.prometheus})
	limit := goal.Before[0].MemoryLimit
	reading := func(kind trial.LiveKind, bytes float64, covers time.Duration) trial.LiveUse {
		return trial.LiveUse{Limit: appMemory, Kind: kind, Amount: int64(min(bytes, float64(limit))), Covers: covers}
	}
	cpu := trial.LiveUse{Limit: appCPU, Kind: trial.LiveUsage, Amount: int64(s.cpu), Covers: age}
	held, workingSet := s.held(limit), min(s.held(limit)+s.pageCache, 0.97*float64(limit))
	workingSet = max(workingSet, held)
	if s.isKilled(limit) {
		e.Add(reading(trial.LiveKilled, float64(limit), 0))
	}
	if s.metrics {
		e.AddMetrics([]trial.LiveUse{cpu, reading(trial.LiveUsage, workingSet, age)}, nil)
	}
	e.AddTrial(trial.Observation{Programs: []trial.Program{{Container: "app", Heap: s.heap}}})
	if s.prometheus && s.hasPast {
		cpu.Covers = week
		used := Demand{LiveUse: reading(trial.LiveUsage, workingSet, week), Own: min(int64(held), int64(limit))}
		peaks := []trial.LiveUse{reading(trial.LiveSampled, workingSet, week), reading(trial.LiveUnreclaimable, held, week)}
		e.AddPast(Past{History: History{Demands: []Demand{{LiveUse: cpu}, used}, Peaks: peaks}})
	}
	seen := []trial.LiveUse{reading(trial.LiveUsage, held, age), reading(trial.LiveUnreclaimable, held, 0)}
	switch {
	case !s.cat:
		e.AddKernel(nil, errors.New("no cat"))
	case s.kernelPeak:
		seen = append(seen, reading(trial.LivePeak, held+s.spike+s.pageCache, age))
		if held+s.spike+s.pageCache < float64(limit) {
			seen = append(seen, reading(CacheInPeak, s.pageCache, age))
		}
		e.AddKernel(seen, nil)
	default:
		e.AddKernel(seen, errors.New("no peak"))
	}
	if s.isJVM() && s.cat && s.counters {
		e.AddHeaps([]Heap{{Container: "app", Covers: age, Data: int64(s.data), Size: int64(s.heapSize(limit))}}, nil)
	}
	return e
}

func (s service) goal(today scenarios.Resources) trial.Goal {
	goal := trial.Goal{Before: trial.Settings{{Container: "app", Resources: today}}, Limits: []trial.Searched{
		{Limit: appCPU, Min: 10, Max: 16_000}, {Limit: appMemory, Min: 16 * mib, Max: 64 << 30},
	}}
	goal.Tuning = scenarios.Tuning{QoS: s.qos, CPURequest: scenarios.WarmUsage, Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}}
	return goal
}

// tune is the policy after a test whose trials all passed. confirmed is false if it would exit with 3.
func (s service) tune(today scenarios.Resources, age time.Duration) (values scenarios.Resources, confirmed bool) {
	goal := s.goal(today)
	e := s.evidence(goal, age)
	cpu, own, data := s.tested*s.cpu, s.tested*s.own, s.tested*s.data
	trials := soakThatUsed(cpu, own+data)

	ofCPU := e.policyFacts(goal.Limits[0], trials)
	ofCPU.Need, ofCPU.Warm = policy.Figure{Amount: cpu, Trial: 1}, &trial.WarmUse{P95: cpu / 1000, AtPeak: cpu / 1000}
	ofMemory := e.policyFacts(goal.Limits[1], trials)
	ofMemory.Need = policy.Figure{Amount: own + data, Trial: 1}
	ofMemory.Used = ofMemory.Need
	if s.isJVM() {
		ofMemory.LiveData, ofMemory.Rest = policy.Figure{Amount: data}, policy.Figure{Amount: own}
	}
	c, m := policy.Size(goal, ofCPU), policy.Size(goal, ofMemory)
	values = scenarios.Resources{
		CPURequest: scenarios.MilliCPU(c.Request.Amount), CPULimit: scenarios.MilliCPU(c.Limit.Amount),
		MemoryRequest: scenarios.Bytes(m.Request.Amount), MemoryLimit: scenarios.Bytes(m.Limit.Amount),
	}
	review := e.Review(Tested{Trials: trials, Values: trial.Settings{{Container: "app", Resources: values}}})
	return values, review.Doubt == "" && policy.Unmet(goal, goal.Limits[1], m.Limit) == ""
}

func (s service) age() time.Duration {
	if s.hasPast {
		return week
	}
	return time.Hour
}

// shortfall names a value that is lower than today's and than production's need; "" if there is none. The need is the
// truth, whatever the sources show. There are two exceptions, which the result names: a new workload is sized by what
// is known of it, and samples miss a spike.
func (s service) shortfall(today, values scenarios.Resources) string {
	below := func(value, today int64, need float64) bool { return value < today && float64(value) < math.Floor(need) }
	hasMark := s.cat && s.kernelPeak
	limit := values.MemoryLimit
	usual := s.held(min(limit, today.MemoryLimit)) // garbage shrinks with its heap
	needsCPU, needsMemory := s.hasPast || s.metrics, s.hasPast || s.metrics || s.cat
	switch {
	case needsCPU && below(int64(values.CPURequest), int64(today.CPURequest), s.cpu):
		return "the CPU request"
	case !needsMemory:
		return ""
	case below(int64(values.MemoryRequest), int64(today.MemoryRequest), usual):
		return "the memory request"
	case below(int64(limit), int64(today.MemoryLimit), usual):
		return "the memory limit"
	case hasMark && below(int64(limit), int64(today.MemoryLimit), usual+s.spike):
		return "the memory limit, at the peak"
	case s.heap != nil && float64(s.heap.Ceiling(limit)) < math.Floor(s.data):
		return "the heap"
	case s.isJVM() && !(s.cat && s.counters) && limit < today.MemoryLimit:
		return "an unmeasured heap"
	case s.isKilled(today.MemoryLimit) && limit <= today.MemoryLimit:
		return "a limit that killed"
	}
	return ""
}

func TestNoConfirmedValueIsBelowWhatProductionHasNeeded(t *testing.T) {
	var confirmed, lowered, excused uint64
	for seed := range *services {
		s, today := generate(seed)
		values, ok := s.tune(today, s.age())
		if !ok {
			continue
		}
		if what := s.shortfall(today, values); what != "" {
			t.Fatalf("seed %d: %s is too low\n%+v\nheap %+v\n%+v -> %+v", seed, what, s, s.heap, today, values)
		}
		confirmed++
		if values.MemoryLimit < today.MemoryLimit {
			lowered++
		}
		if float64(values.MemoryLimit) < s.held(today.MemoryLimit) && values.MemoryLimit < today.MemoryLimit {
			excused++
		}
	}
	t.Logf("of %d, %d are confirmed, %d get a lower limit, and %d one below today's use",
		*services, confirmed, lowered, excused)
	// A policy that keeps or doubts everything would pass the checks above.
	if confirmed < *services*99/100 || lowered < *services/5 || excused == 0 {
		t.Error("too few")
	}
}

// mayMoveAgain: a kill hides the need, so the run after one may learn it. And without cat, page cache counts as usage,
// which grows once if the test has raised the limit.
func (s service) mayMoveAgain(today, first scenarios.Bytes) bool {
	return s.isKilled(today) || s.isKilled(first) || !s.cat && s.pageCache > 0 && first > today
}

func moved(first, second scenarios.Resources) bool {
	differs := func(a, b int64) bool { return math.Abs(float64(b-a)) > 0.1*float64(a) }
	return differs(int64(first.CPURequest), int64(second.CPURequest)) ||
		differs(int64(first.CPULimit), int64(second.CPULimit)) ||
		differs(int64(first.MemoryRequest), int64(second.MemoryRequest)) ||
		differs(int64(first.MemoryLimit), int64(second.MemoryLimit))
}

// The second run comes right after the rollout, or when the new Pods are as old as the first ones were.
func TestASecondRunChangesNothing(t *testing.T) {
	var compared uint64
	for seed := range *services {
		s, today := generate(seed)
		first, ok := s.tune(today, s.age())
		if !ok || s.mayMoveAgain(today.MemoryLimit, first.MemoryLimit) {
			continue
		}
		compared++
		for _, age := range []time.Duration{10 * time.Minute, s.age()} {
			if second, _ := s.tune(first, age); moved(first, second) {
				t.Errorf("seed %d, after %v:\n%+v\nheap %+v\n%+v\n%+v\n%+v", seed, age, s, s.heap, today, first, second)
			}
		}
	}
	t.Logf("%d of %d were compared", compared, *services)
	if compared < *services/2 {
		t.Error("too few")
	}
}
