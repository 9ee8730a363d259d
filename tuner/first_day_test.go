package tuner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mi = scenarios.MiB

// newService is a simulated service at 20/s that has no requests and limits, and is tuned with a cluster's defaults.
type newService struct {
	goal trial.Goal
	sim.Service
	app *sim.Container
}

func newServiceOf(t *testing.T, tuning string) *newService {
	file, err := scenarios.Read("new.yaml", fmt.Appendf(nil, `
workload: {kind: kubernetes, object: deployment/app, port: 80, containers: [{name: app}]}
traffic: {hits: [{name: main}]}
scenarios:
  - {name: short, kind: ramp, from: 20/s, warmup: auto, stages: [{to: 20/s, for: auto}]}
  - {name: soak, kind: soak, rate: 20/s, warmup: auto, for: auto}
slos: ["p95 < 500ms"]
tuning: {%s}`, tuning), scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	s := &newService{goal: trial.NewGoal(file)}
	s.goal.FillsHeaps, s.goal.MakesStalls = true, true
	s.Service = sim.Service{Replicas: 1, Rate: 20, Timeout: 10 * time.Second, Isolated: true, Containers: []sim.Container{
		{Name: "app", Usage: 40, Base: 20 * time.Millisecond, Curve: sim.Queue(1), Anon: 100 * mi},
	}}
	s.app = &s.Containers[0]
	return s
}

// tune returns the trials and the result of a search, which has to be confirmed.
func (s *newService) tune(t *testing.T, seed uint64) ([]trial.Trial, trial.Result) {
	t.Helper()
	runner := sim.NewRunner(s.Service, s.goal.Scenarios, seed)
	runner.Goal = s.goal
	trials, last, err := Search(t.Context(), s.goal, nil, runner, runner.Elapsed, func(trial.Trial) error { return nil })
	if err != nil || !last.Result.Verified {
		t.Fatalf("seed %d: %v: %s", seed, err, last.Reason)
	}
	return trials, *last.Result
}

func purposesOf(trials []trial.Trial) string {
	var all []string
	for _, t := range trials {
		all = append(all, string(t.Step.Purpose))
	}
	return strings.Join(all, " ")
}

func TestLimitsThatCostNothingAreGenerousAndNotSearched(t *testing.T) {
	for held, want := range map[scenarios.Bytes]scenarios.Bytes{50: 384, 150: 512, 250: 768, 700: 2048} {
		s := newServiceOf(t, "")
		s.app.Anon = held * mi
		trials, result := s.tune(t, 1)
		got := result.Settings[0]
		if got.MemoryLimit != want*mi || got.CPULimit != 1000 || purposesOf(trials) != "begin stall scenario confirm" {
			t.Errorf("%dMi got %+v, by the trials %s", held, got, purposesOf(trials))
		}
	}
}

func TestALimitThatReplacesTheDefaultOfALimitRangeIsGenerous(t *testing.T) {
	for held, want := range map[scenarios.Bytes]scenarios.Bytes{100: 256, 240: 768} {
		s := newServiceOf(t, "")
		s.app.Anon, s.goal.DefaultMemoryRequest, s.goal.DefaultMemoryLimit = held*mi, 128*mi, 256*mi
		_, result := s.tune(t, 1)
		if limit := cmp.Or(result.Settings[0].MemoryLimit, s.goal.DefaultMemoryLimit); limit != want*mi {
			t.Errorf("%dMi got %v: %s", held, limit, result.Evidence[1].LimitReason)
		}
	}
}

func TestAGenerousLimitStaysWithinQuotaAndBounds(t *testing.T) {
	s := newServiceOf(t, "bounds: {cpu: {max: 500m}}")
	s.goal.Pods = 3
	s.goal.Ranges = []trial.Range{{Resource: trial.Memory, Max: int64(1200 * mi), Spare: true, Required: true}}
	if _, result := s.tune(t, 1); result.Settings[0].MemoryLimit != 300*mi || result.Settings[0].CPULimit != 500 {
		t.Errorf("got %+v", result.Settings[0])
	}
}

func TestAQuotaKeepsRoomForTheMaximumOfTheHPA(t *testing.T) {
	s := newServiceOf(t, "")
	s.goal.Pods, s.goal.MostPods = 2, 9
	s.goal.Ranges = []trial.Range{{Resource: trial.CPU, Max: 4000, Spare: true, Required: true}}
	trials, result := s.tune(t, 1)
	why := result.Evidence[0].LimitReason
	if result.Settings[0].CPULimit != 400 || why != "the quota has room for 10 Pods of this size" {
		t.Errorf("got %+v, because %s", result.Settings[0], why)
	}
	if !strings.Contains(purposesOf(trials), string(trial.Burst)) {
		t.Errorf("a limit that was cut got no burst: %s", purposesOf(trials))
	}
}

func TestAMaximumOfAHundredPodsLeavesTheLimitGenerous(t *testing.T) {
	s := newServiceOf(t, "")
	s.goal.Pods, s.goal.MostPods = 2, 100
	s.goal.Ranges = []trial.Range{{Resource: trial.Memory, Max: int64(8192 * mi), Spare: true, Required: true}}
	if _, result := s.tune(t, 1); result.Settings[0].MemoryLimit != 384*mi {
		t.Errorf("got %+v", result.Settings[0])
	}
}

func TestTheDataInTheHeapOfAnUnreadJVMCountsOnce(t *testing.T) {
	s := newServiceOf(t, "pile_up: {stall: 0s}")
	s.app.Unread, s.app.Anon, s.app.BesideHeap, s.app.HeapShare = true, 60*mi, 100*mi, 0.5
	s.goal.Heaps = []trial.Heap{{Container: "app", Source: "its options", Share: 0.5, Fillable: true}}
	trials, result := s.tune(t, 1)
	got := result.Settings[0]
	if beside := got.MemoryRequest - got.MemoryLimit/2; beside < 100*mi || beside > 125*mi {
		t.Errorf("got %+v, by the trials %s: %s", got, purposesOf(trials), result.Evidence[1].RequestReason)
	}
}

func TestALimitHasRoomForTheYoungGenerationOfNodeJS(t *testing.T) {
	s := newServiceOf(t, "qos: guaranteed, pile_up: {stall: 0s}")
	s.app.NodeJS, s.app.OldOnly, s.app.Anon, s.app.BesideHeap, s.app.HeapShare = true, true, 40*mi, 100*mi, 0.5
	// It holds 100Mi beside the heap, or 120Mi with headroom. That and a young generation of 28Mi need half the limit.
	trials, result := s.tune(t, 1)
	if limit := result.Settings[0].MemoryLimit; limit < 290*mi || limit > 310*mi {
		t.Errorf("got %v, by the trials %s: %s", limit, purposesOf(trials), result.Evidence[1].LimitReason)
	}
}

func TestTheResidentPartOfAHeapCountsOnceWithoutCollections(t *testing.T) {
	s := newServiceOf(t, "qos: guaranteed, pile_up: {stall: 0s}")
	s.app.NodeJS, s.app.Anon, s.app.BesideHeap, s.app.HeapShare = true, 40*mi, 150*mi, 0.6
	// It holds 210Mi, of which 60Mi are in the heap. The other 150Mi and their headroom need 40% of the limit.
	trials, result := s.tune(t, 1)
	collects := func(t trial.Trial) bool { return len(t.Step.CollectedHeaps) > 0 }
	limit := result.Settings[0].MemoryLimit
	if limit < 450*mi || limit > 470*mi || slices.ContainsFunc(trials, collects) {
		t.Errorf("got %v, by the trials %s: %s", limit, purposesOf(trials), result.Evidence[1].LimitReason)
	}
	if why := result.Evidence[1].LimitReason; !strings.Contains(why, "a heap of 150Mi would save") {
		t.Error(why)
	}
}

func TestAServiceIsAgedUnderATightCPULimitToo(t *testing.T) {
	s := newServiceOf(t, "qos: guaranteed, pile_up: {stall: 0s}")
	s.app.Usage = 400
	if trials, result := s.tune(t, 1); result.Aged == nil || result.Settings[0].CPULimit >= 800 {
		t.Errorf("got %+v, aged by %+v, by the trials %s", result.Settings[0], result.Aged, purposesOf(trials))
	}
}

func TestTheLowestLimitIsStillSearched(t *testing.T) {
	trials, result := newServiceOf(t, "memory_limit: lowest, pile_up: {stall: 0s}").tune(t, 1)
	if result.Settings[0].MemoryLimit > 130*mi || !strings.Contains(purposesOf(trials), "probe") {
		t.Errorf("got %+v, by the trials %s", result.Settings[0], purposesOf(trials))
	}
}

func TestRequestsAreThoseOfTheAgedService(t *testing.T) {
	s := newServiceOf(t, "")
	s.app.Compiling, s.app.CompiledAfter = 3, 3000
	s.app.Leak, s.app.LeakMost = 4*scenarios.KiB, 60*mi // full after 13 minutes
	trials, result := s.tune(t, 1)
	soak, got := trials[len(trials)-1], result.Settings[0]
	if got.CPURequest != 45 || got.MemoryRequest < 160*mi || got.MemoryRequest > 180*mi || soak.Elapsed > 3*time.Minute {
		t.Errorf("got %+v, after a soak of %v", got, soak.Elapsed)
	}
	if o := soak.Observation; !o.WasAged() || o.Aged.Traffic < 20*time.Minute || !o.Fresh || o.Startup == nil {
		t.Errorf("aged: %+v; fresh: %v; start: %v", o.Aged, o.Fresh, o.Startup)
	}
}

func TestASecondRunAgesTheServiceToo(t *testing.T) {
	s := newServiceOf(t, "")
	s.app.Compiling, s.app.CompiledAfter = 3, 3000
	_, first := s.tune(t, 1)
	s.goal.Earlier, s.goal.Before = &first, first.Settings
	if trials, second := s.tune(t, 2); !slices.Equal(second.Settings, first.Settings) {
		t.Errorf("%+v became %+v, by the trials %s", first.Settings, second.Settings, purposesOf(trials))
	}
}

func TestATightCPULimitOfAnEarlierResultBecomesGenerous(t *testing.T) {
	s := newServiceOf(t, "")
	_, first := s.tune(t, 1)
	first.Settings[0].CPULimit = 200
	s.goal.Earlier = &first
	if _, second := s.tune(t, 2); second.Settings[0].CPULimit != 1000 {
		t.Errorf("got %+v", second.Settings[0])
	}
}

func TestAServiceWithASharedDependencyGetsNoFastLoad(t *testing.T) {
	s := newServiceOf(t, "")
	s.Isolated = false
	trials, _ := s.tune(t, 1)
	if slices.ContainsFunc(trials, func(t trial.Trial) bool { return t.Step.Ageing != nil }) {
		t.Error("it was aged")
	}
}

func TestADependencyThatOnlyAFailedTrialSawEndsTheFastLoad(t *testing.T) {
	s := newServiceOf(t, "")
	trials, _ := s.tune(t, 1)
	soak := &trials[len(trials)-1]
	soak.Observation.Isolated = new(false)
	soak.Verdict = trial.Verdict{Judgement: trial.Fail, Why: "it was slow"}
	if next := Decide(s.goal, trials); !next.Soak() || next.Ageing != nil {
		t.Errorf("the next step is %s, with the ageing %+v", next.Purpose, next.Ageing)
	}
}

func TestEntriesThatExpireAreMeasuredAtTheRealRate(t *testing.T) {
	s := newServiceOf(t, "")
	s.app.Leak, s.app.EntryLife = 5*scenarios.KiB, 5*time.Minute // 29Mi at the real rate
	trials, result := s.tune(t, 1)
	request := result.Settings[0].MemoryRequest
	if request < 129*mi || request > 150*mi || trials[len(trials)-1].Observation.WasAged() {
		t.Errorf("its request is %v", request)
	}
}

func TestValuesCoverGrowthThatIsTooSlowToWaitFor(t *testing.T) {
	s := newServiceOf(t, "memory_limit: lowest")
	s.app.Leak = 291 // 20Mi an hour
	trials, result := s.tune(t, 1)
	memory := result.Evidence[1]
	if slices.ContainsFunc(trials, trial.Trial.WentOn) {
		t.Error("a soak has waited")
	}
	if !strings.Contains(memory.RequestReason, "plus 20Mi for an hour of slow growth") ||
		!strings.Contains(memory.LimitReason, "plus 60Mi for three hours of slow growth") {
		t.Errorf("request: %s; limit: %s", memory.RequestReason, memory.LimitReason)
	}
}

func TestAJVMGetsAGenerousLimitUnlessItsHeapFills(t *testing.T) {
	for garbage, isGenerous := range map[scenarios.Bytes]bool{0: true, 20 * mi: false} {
		s := newServiceOf(t, "")
		s.app.Anon, s.app.BesideHeap, s.app.HeapShare, s.app.Garbage = 30*mi, 100*mi, 0.5, garbage
		_, result := s.tune(t, 1)
		got, source := result.Settings[0], result.Evidence[1].Floors[0].Source
		if (source == trial.FromGenerous) != isGenerous || got.MemoryRequest > 250*mi {
			t.Errorf("with garbage of %v a minute: %+v, decided by %s", garbage, got, source)
		}
	}
}

func TestAStartStillFitsTheProbes(t *testing.T) {
	s := newServiceOf(t, "qos: guaranteed")
	s.app.StartCPU, s.goal.ProbeBudget = 2, 30*time.Second
	_, result := s.tune(t, 1)
	if start := result.Startup; start.Took > 21*time.Second || start.Allowed != 30*time.Second {
		t.Errorf("a start takes %v of %v at %v", start.Took, start.Allowed, result.Settings[0].CPULimit)
	}
}

func TestConfirmedHidesNothing(t *testing.T) {
	for seed := range uint64(60) {
		s := newServiceOf(t, "qos: guaranteed")
		s.Isolated, s.MemoryNoise, s.LatencyNoise, s.app.Base = false, 0.08, 0.2, 150*time.Millisecond
		trials, result := s.tune(t, seed)
		for _, done := range trials {
			limit := done.Verdict.Culprit
			if limit != nil && done.Step.Settings.Limit(*limit) >= result.Settings.Limit(*limit) {
				t.Errorf("seed %d: trial %d failed at %v: %s", seed, done.Number, result.Settings, done.Verdict.Why)
			}
			held := heldOf(&done, "app")
			if done.Verdict.Judgement == trial.Pass && 1.05*held > float64(result.Settings[0].MemoryLimit) {
				t.Errorf("seed %d: trial %d held %.0fMi of %v", seed, done.Number, held/float64(mi), result.Settings)
			}
		}
	}
}

func TestAServiceIsAgedAgainUnderASmallerHeap(t *testing.T) {
	s := newServiceOf(t, "memory_limit: lowest, pile_up: {stall: 0s}")
	s.app.Anon, s.app.BesideHeap, s.app.HeapShare = 20*mi, 100*mi, 0.25
	trials, result := s.tune(t, 1)
	aged := lists.Filter(trials, func(t trial.Trial) bool { return t.Observation.WasAged() })
	if len(aged) != 2 || !aged[1].Step.Settings.SameLimits(result.Settings) {
		t.Fatalf("%d soaks were aged, in the trials %s", len(aged), purposesOf(trials))
	}
	if warm := result.Evidence[0].Warm; warm.Trial != aged[1].Number {
		t.Errorf("the CPU request comes from trial %d, want %d", warm.Trial, aged[1].Number)
	}
}
