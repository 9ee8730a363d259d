package trial

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// holding says what a made-up service holds. The history has the hits that it had answered by each second of its life.
type holding func(history []float64) float64

// byHits returns the holding of a service whose memory depends on its hits alone.
func byHits(holds func(hits float64) float64) holding {
	return func(history []float64) float64 { return holds(history[len(history)-1]) }
}

// expiring returns the holding of a cache whose entries live for that long. The cache frees the expired ones at this
// interval.
func expiring(perHit float64, life, interval time.Duration) holding {
	return func(history []float64) float64 {
		now := len(history) - 1
		freedUntil := now - now%int(interval.Seconds()) - int(life.Seconds())
		return perHit * (history[now] - history[max(freedUntil, 0)])
	}
}

// madeUp is a service whose soak has 50 hits a second under a memory limit of 512Mi.
type madeUp struct {
	kind   LeakKind
	holds  holding
	shares bool
	// noise is the standard deviation of each reading, and unread is true if the heap gives none.
	noise  float64
	unread bool
	// readEvery is the time between two readings of the heap, or 0 for five seconds.
	readEvery time.Duration
	// hasWorkers is true if the kernel kills only a worker, which is replaced before the kill is noticed.
	hasWorkers bool
	// places has the share of the growth that each place has.
	places map[string]float64

	// answers is the highest rate that the service answers, or 0 if it answers any.
	answers float64

	random  *rand.Rand
	history []float64
	// highest is the most that the service has held. Only a heap gives memory back.
	highest float64
}

func leakGoal() Goal {
	soak := scenarios.Scenario{Name: "soak", Kind: scenarios.Soak, AutoLength: true,
		Stages: []scenarios.Stage{{From: 50, To: 50, For: 140 * time.Second}}}
	g := Goal{Scenarios: []scenarios.Scenario{soak}, Shaped: true, FillsHeaps: true}
	g.Tuning.Confirm = "soak"
	g.Before = Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: 512 * scenarios.MiB}}}
	return g
}

// run returns the trial of a step, which ends early if the memory reaches its limit.
func (m *madeUp) run(g Goal, step Step, number int) Trial {
	load := step.Load(g.Scenario("soak"))
	o := Observation{Fresh: step.Fresh, Load: &Load{}, Isolated: new(!m.shares), Complete: true}
	o.Containers = []ContainerUse{{Container: "app", MemoryLimit: 512 * scenarios.MiB, CPU: new(0.03)}}
	if m.kind == HeapLeak {
		heap := Heap{NodeJS: true, Least: 256 * scenarios.MiB, Most: 256 * scenarios.MiB}
		o.Programs = []Program{{Container: "app", Heap: &heap}}
	}
	if step.Fresh {
		m.history, m.highest = []float64{0}, 0
	}
	rate := min(load.PeakRate(), cmp.Or(m.answers, math.Inf(1)))
	for at := time.Second; at <= load.Duration() && len(o.Kills) == 0; at += time.Second {
		m.history = append(m.history, m.history[len(m.history)-1]+rate)
		held := m.holds(m.history)
		if m.highest = max(m.highest, held); m.kind == MemoryLeak || m.unread {
			held = m.highest
		}
		held += m.noise * m.random.NormFloat64()
		c := ContainerSecond{Anonymous: new(60 * scenarios.MiB)}
		if m.kind == MemoryLeak || m.unread {
			*c.Anonymous += scenarios.Bytes(held)
		}
		if at%cmp.Or(m.readEvery, 5*time.Second) == 0 {
			c.Inventory = &Inventory{DescriptorLimit: 20000, Counts: map[LeakKind]float64{m.kind: math.Floor(10 + held)}}
			c.Inventory.Places = map[LeakKind][]LeakPlace{}
			for name, share := range m.places {
				place := LeakPlace{Name: name, Amount: share * held}
				c.Inventory.Places[m.kind] = append(c.Inventory.Places[m.kind], place)
			}
			if len(step.CollectedHeaps) > 0 && !m.unread {
				c.LiveData = new(8*scenarios.MiB + scenarios.Bytes(held))
			}
		}
		if *c.Anonymous > 512*scenarios.MiB {
			o.Kills = []Kill{{Kind: OOMKill, Container: "app", At: at}}
		}
		if len(o.Kills) > 0 && m.hasWorkers {
			o.Kills[0] = Kill{Kind: OOMChild, Container: "app", At: at + 400*time.Millisecond}
			*c.Anonymous /= 2
		}
		o.Seconds = append(o.Seconds, Second{At: at, Throughput: rate, Containers: []ContainerSecond{c}})
	}
	return Trial{Number: number, Step: step, Observation: o, Verdict: Verdict{Judgement: Pass}}
}

// testLeaks gives both versions a soak and the leak test, and returns its result and the trials of the new version.
func testLeaks(before, after madeUp, seed uint64) (*LeakTest, []Trial) {
	g := leakGoal()
	after.random = rand.New(rand.NewPCG(seed, 1))
	before.random = after.random
	var trials, earlier []Trial
	step := Step{Purpose: Confirm, Settings: g.Before, Scenario: "soak", Fresh: true}
	for more := true; more; step, more = g.NextLeakTrial(trials, earlier) {
		trials = append(trials, after.run(g, step, len(trials)+1))
		if own, isNeeded := g.ForVersionBefore(step, earlier); isNeeded {
			earlier = append(earlier, before.run(g, own, len(trials)))
		}
	}
	return g.JudgeLeaks(trials, earlier), trials
}

func keeps(perHit, mostHits float64) holding {
	return byHits(func(hits float64) float64 { return perHit * min(hits, mostHits) })
}

func leaks(perHit float64) holding { return keeps(perHit, math.Inf(1)) }

func sum(a, b holding) holding {
	return func(history []float64) float64 { return a(history) + b(history) }
}

func TestLeaksAreToldFromCaches(t *testing.T) {
	forAMinute := expiring(20000, time.Minute, time.Second)
	recycled := byHits(func(hits float64) float64 { return 12000 * math.Mod(hits, 13000) })
	byTheClock := func(history []float64) float64 { return 100 * mebibyte * float64(len(history)) / 3600 }
	fastByTheClock := func(history []float64) float64 { return 900 * mebibyte * float64(len(history)) / 3600 }
	everSlower := byHits(func(hits float64) float64 { return 300 * mebibyte * (1 - math.Exp(-hits/45000)) })
	besideCache := sum(keeps(1400, 3e4), leaks(550))
	oneStep := byHits(func(hits float64) float64 { return 8 * mebibyte * min(math.Floor(hits/30000), 1) })
	for name, c := range map[string]struct {
		kind          LeakKind
		before, after holding
		shares        bool
		// perHit is 0 if nothing leaks.
		perHit float64
	}{
		"nothing":                       {kind: HeapLeak, after: leaks(0)},
		"25Mi an hour":                  {kind: MemoryLeak, after: leaks(146), perHit: 146},
		"15Mi an hour in a heap":        {kind: HeapLeak, after: leaks(90), perHit: 90},
		"a slow leak, not sped up":      {kind: HeapLeak, after: leaks(170), shares: true, perHit: 170},
		"a leak that kills":             {kind: MemoryLeak, after: leaks(13000), perHit: 13000},
		"a leak that fills its heap":    {kind: HeapLeak, after: leaks(22000), perHit: 22000},
		"a leak that follows the clock": {kind: HeapLeak, after: byTheClock, perHit: 583},
		"a fast one":                    {kind: MemoryLeak, after: fastByTheClock, perHit: 5243},
		"a cache of 30 minutes":         {kind: HeapLeak, after: keeps(1400, 90000)},
		"a cache with a time to live":   {kind: MemoryLeak, after: forAMinute},
		"a cache that slows down":       {kind: MemoryLeak, after: everSlower},
		"recycled workers":              {kind: MemoryLeak, after: recycled},
		"one step":                      {kind: MemoryLeak, after: oneStep},
		"a leak of both":                {kind: HeapLeak, before: leaks(550), after: leaks(550)},
		"a file for each request":       {kind: DescriptorLeak, after: leaks(1), perHit: 1},
		"a connection in 400 requests":  {kind: ConnectionLeak, after: leaks(0.0025), perHit: 0.0025},
		"the same in a shared database": {kind: ConnectionLeak, after: leaks(0.0025), shares: true, perHit: 0.0025},
		"a pool that fills":             {kind: ConnectionLeak, after: keeps(0.01, 2000)},
		"a thread in ten requests":      {kind: ThreadLeak, after: leaks(0.1), perHit: 0.1},
		"a leak beside a cache of both": {HeapLeak, keeps(1400, 3e4), besideCache, false, 550},
		"the same, before it is full":   {HeapLeak, keeps(1400, 3e4), besideCache, true, 550},
	} {
		for seed := range uint64(3) {
			after := madeUp{kind: c.kind, holds: c.after, shares: c.shares}
			if c.kind.IsMemory() {
				after.noise = 0.03 * mebibyte
			}
			before := after
			if before.holds = c.before; c.before == nil {
				before.holds = leaks(0)
			}
			test, trials := testLeaks(before, after, seed)
			leak, found := test.Leak()
			if found != (c.perHit > 0) || (found && (leak.Kind != c.kind || math.Abs(leak.PerHit/c.perHit-1) > 0.3)) {
				t.Errorf("%s, seed %d: after %d trials: %+v", name, seed, len(trials), test)
				break
			}
			if l, isOpen := test.Unexplained(); isOpen && !found {
				t.Errorf("%s, seed %d: not explained: %+v", name, seed, l)
			}
			if c.shares && slices.ContainsFunc(trials, func(done Trial) bool { return done.Step.Rate > 50 }) {
				t.Errorf("%s: a shared dependency got more than the soak sends", name)
			}
			if load := loadOf(trials); load > 18*time.Minute || (name == "nothing" && len(trials) > 2) {
				t.Errorf("%s: %d trials took %v", name, len(trials), load)
			}
		}
	}
}

func loadOf(trials []Trial) (load time.Duration) {
	for _, done := range trials {
		load += time.Duration(len(done.Observation.Seconds)) * time.Second
	}
	return load
}

func TestACacheWhoseEntriesExpireIsNoLeak(t *testing.T) {
	for _, kind := range []LeakKind{HeapLeak, MemoryLeak} {
		for _, life := range []time.Duration{time.Minute, 5 * time.Minute, 10 * time.Minute} {
			for _, perHit := range []float64{300, 1500, 5000} {
				for i, interval := range []time.Duration{time.Second, time.Minute, time.Second, time.Minute} {
					flat := madeUp{kind: kind, holds: leaks(0), shares: i > 1, noise: 0.03 * mebibyte}
					cache := flat
					cache.holds = expiring(perHit, life, interval)
					test, trials := testLeaks(flat, cache, 1)
					if _, found := test.Leak(); found || test.Doubt() != "" {
						t.Errorf("%s of %.0f bytes for %v, freed every %v, shared: %v, after %v: %+v",
							kind, perHit, life, interval, flat.shares, loadOf(trials), test.Growth)
					}
				}
			}
		}
	}
}

func TestARestThatEndedEarlyIsMadeUpFor(t *testing.T) {
	g := leakGoal()
	cache := madeUp{kind: MemoryLeak, holds: expiring(1500, 10*time.Minute, time.Second)}
	cache.random = rand.New(rand.NewPCG(1, 1))
	var trials []Trial
	wasCut := false
	step := Step{Purpose: Confirm, Settings: g.Before, Scenario: "soak", Fresh: true}
	for more := true; more; step, more = g.NextLeakTrial(trials, nil) {
		asRun := step
		if step.For > 5*time.Minute && !wasCut {
			asRun.For, wasCut = time.Minute, true
		}
		done := cache.run(g, asRun, len(trials)+1)
		done.Step, done.Observation.Complete = step, asRun.For == step.For
		trials = append(trials, done)
	}
	if leak, found := g.JudgeLeaks(trials, nil).Leak(); found || !wasCut {
		t.Errorf("a rest was cut: %v, and the cache is a leak: %v", wasCut, leak)
	}
}

func TestACacheIsNoLeakIfItsHeapWasReadSeldomInTheBurst(t *testing.T) {
	flat := madeUp{kind: HeapLeak, holds: leaks(0)}
	cache := madeUp{kind: HeapLeak, holds: expiring(5000, 10*time.Minute, time.Second), readEvery: 12 * time.Second}
	test, trials := testLeaks(flat, cache, 1)
	if _, found := test.Leak(); found || test.Doubt() != "" {
		t.Errorf("after %v: %+v", loadOf(trials), test.Growth)
	}
}

func TestALeakTestThatIsCutShortRulesNoLeakOut(t *testing.T) {
	flat := madeUp{kind: MemoryLeak, holds: leaks(0)}
	test, trials := testLeaks(flat, flat, 1)
	if test.NoteEnd(trials[1:], true); !strings.Contains(test.Doubt(), "the run ended before the leak test did") {
		t.Errorf("its doubt is %q", test.Doubt())
	}
}

// Whatever the shape of the growth, its noise and the rate that the service answers, memory that has doubled and is
// still rising is never called flat.
func TestMemoryThatKeepsRisingIsNeverFlat(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 7))
		perHit := 150 * math.Pow(80, r.Float64())
		period := 200 + 4000*r.Float64()
		shapes := []func(hits float64) float64{
			func(hits float64) float64 { return perHit * hits },
			func(hits float64) float64 { return perHit * period * math.Floor(hits/period) },
			func(hits float64) float64 { return perHit * (hits + period/2*math.Sin(hits/period)) },
			func(hits float64) float64 { return perHit * hits * (1 + hits/1e5) },
			func(hits float64) float64 { return perHit*hits + 40*mebibyte*(1-math.Exp(-hits/period)) },
		}
		flat := madeUp{kind: []LeakKind{HeapLeak, MemoryLeak}[r.IntN(2)], holds: leaks(0), shares: r.IntN(3) == 0}
		flat.noise = 2 * mebibyte * math.Pow(r.Float64(), 3)
		flat.answers = []float64{0, 60, 300}[r.IntN(3)]
		rising := flat
		shape := r.IntN(len(shapes))
		rising.holds = byHits(shapes[shape])
		test, trials := testLeaks(flat, rising, seed)
		_, found := test.Leak()
		runs := podRunsOf(trials)
		hits, _ := runs[len(runs)-1].load()
		hasDoubled := shapes[shape](hits) > map[LeakKind]float64{HeapLeak: 8, MemoryLeak: 60}[flat.kind]*mebibyte
		if !found && test.Doubt() == "" && hasDoubled {
			t.Errorf("seed %d: shape %d of %s with %.0f bytes, noise %.1fMi, period %.0f, after %v: %#v",
				seed, shape, flat.kind, perHit, flat.noise/mebibyte, period, loadOf(trials), test.Growth[3])
		}
	}
}

func TestTheLeakTestSendsOnlyWhatTheServiceAnswers(t *testing.T) {
	flat := madeUp{kind: MemoryLeak, holds: leaks(0), answers: 200}
	leaking := flat
	leaking.holds = leaks(550)
	test, trials := testLeaks(flat, leaking, 1)
	if _, found := test.Leak(); !found || trials[1].Step.Rate <= 200 {
		t.Fatalf("the first burst had %v a second, and the test found %+v", trials[1].Step.Rate, test)
	}
	for _, later := range trials[2:] {
		if later.Step.Rate > 200 {
			t.Errorf("trial %d sent %v a second", later.Number, later.Step.Rate)
		}
	}
}

func TestAWorkerThatIsKilledHidesNoLeak(t *testing.T) {
	for _, perHit := range []float64{3000, 7000, 13000} {
		flat := madeUp{kind: MemoryLeak, holds: leaks(0), hasWorkers: true}
		leaking := flat
		leaking.holds = leaks(perHit)
		test, _ := testLeaks(flat, leaking, 1)
		if leak, found := test.Leak(); !found || math.Abs(leak.PerHit/perHit-1) > 0.3 {
			t.Errorf("%.0f bytes with each hit: got %+v", perHit, test)
		}
	}
}

func TestMemoryIsJudgedInPlaceOfAHeapWithoutReadings(t *testing.T) {
	flat := madeUp{kind: HeapLeak, holds: leaks(0), unread: true}
	leaking := flat
	leaking.holds = leaks(3000)
	test, _ := testLeaks(flat, leaking, 1)
	if leak, found := test.Leak(); !found || leak.Kind != MemoryLeak || leak.UnreadHeap == "" {
		t.Errorf("a leak: got %+v", test)
	}
	leaking.holds = leaks(600) // 100Mi an hour, which garbage may explain
	if test, _ = testLeaks(flat, leaking, 1); !strings.Contains(test.Doubt(), "the heap could not be read") {
		t.Errorf("slow growth: got %+v", test)
	}
	if test.NoteEnd(nil, true); strings.Contains(test.Doubt(), "the heap could not be read") {
		t.Errorf("a test that was cut short blames the heap: %s", test.Doubt())
	}
	test, _ = testLeaks(flat, flat, 1)
	if l := test.Growth[len(test.Growth)-1]; test.Doubt() != "" || l.UnreadHeap == "" || l.Smallest < leastBesideGarbage {
		t.Errorf("no leak: got %+v", test)
	}
}

func TestAShorterTrialDoesNotOverruleAnEarlierOne(t *testing.T) {
	g := leakGoal()
	flat := madeUp{kind: MemoryLeak, holds: leaks(0), shares: true}
	leaking := flat
	leaking.holds = leaks(2800)
	_, all := testLeaks(flat, leaking, 1)
	flat.random = rand.New(rand.NewPCG(1, 1))
	short := Step{Purpose: LiveData, Settings: g.Before, Rate: 50, For: 80 * time.Second, Fresh: true}
	if _, found := g.JudgeLeaks(append(all, flat.run(g, short, len(all)+1)), nil).Leak(); !found {
		t.Error("the leak is gone")
	}
	growth := g.JudgeLeaks([]Trial{all[0], flat.run(g, short, 2)}, nil).Growth
	if growth[len(growth)-1].Trend != Unclear {
		t.Errorf("the suspicion of the soak is gone: %+v", growth)
	}
}

func TestOnlyAPlaceWithHalfOfTheNewGrowthIsNamed(t *testing.T) {
	for want, c := range map[string]struct{ before, after map[string]float64 }{
		"allocated in log (a.js:9)": {
			map[string]float64{"cache (a.js:3)": 1}, map[string]float64{"cache (a.js:4)": 0.7, "log (a.js:9)": 0.3},
		},
		"No single place has half of it": {
			map[string]float64{"cache (a.js:3)": 1},
			map[string]float64{"cache (a.js:4)": 0.7, "log (a.js:9)": 0.1, "trace (a.js:12)": 0.1},
		},
		"can't see the place": {
			map[string]float64{"cache (a.js:3)": 1}, map[string]float64{"cache (a.js:4)": 0.7, "log (a.js:9)": 0.1},
		},
	} {
		test, _ := testLeaks(madeUp{kind: HeapLeak, holds: leaks(700), places: c.before},
			madeUp{kind: HeapLeak, holds: leaks(1000), places: c.after}, 1)
		if leak, _ := test.Leak(); !strings.Contains(leak.Where(), want) {
			t.Errorf("got %q, want %q", leak.Where(), want)
		}
	}
}

func TestWordsOfLeaks(t *testing.T) {
	for want, l := range map[string]Leak{
		"leaks 550 bytes with each request (94.4Mi an hour), and would fill its heap in 3 h": {
			Kind: HeapLeak, PerHit: 550, PerHour: 99e6, RunsOut: HeapLeak, TimeToLimit: 3 * time.Hour,
		},
		"leaks a connection in every 400 requests (450 an hour)": {Kind: ConnectionLeak, PerHit: 0.0025, PerHour: 450},
		"leaks 1 thread with each request (180000 an hour), and would reach its memory limit in 2 min": {
			Kind: ThreadLeak, PerHit: 1, PerHour: 180000, RunsOut: MemoryLeak, TimeToLimit: 2 * time.Minute,
		},
	} {
		if got := l.Clause(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAConnectionLeakNamesTheLimitOfItsDatabase(t *testing.T) {
	for peer, want := range map[string]string{
		"db:3306":  "and would use up the 151 connections that MySQL or MariaDB allows by default in 19 min",
		"db:5432":  "and would use up the 100 connections that PostgreSQL allows by default in 12 min",
		"api:8080": " an hour)",
	} {
		places := map[string]float64{"connections to " + peer: 1}
		before := madeUp{kind: ConnectionLeak, holds: leaks(0)}
		test, _ := testLeaks(before, madeUp{kind: ConnectionLeak, holds: leaks(1.0 / 400), places: places}, 1)
		if leak, _ := test.Leak(); !strings.HasSuffix(leak.String(), want) {
			t.Errorf("%s: %s", peer, leak)
		}
	}
}

func TestALeakTestWhoseLastTrialFailsRulesNoLeakOut(t *testing.T) {
	flat := madeUp{kind: MemoryLeak, holds: leaks(0)}
	test, trials := testLeaks(flat, flat, 1)
	test.NoteEnd(append(trials[1:], Trial{Verdict: Verdict{Judgement: Inconclusive, Why: "app was killed"}}), false)
	if !strings.Contains(test.Doubt(), "app was killed") {
		t.Errorf("got %+v", test)
	}
}

func TestALateStepIsFollowedUp(t *testing.T) {
	flat := madeUp{kind: MemoryLeak, holds: leaks(0)}
	stepping := flat
	stepping.holds = byHits(func(hits float64) float64 { return 60 * mebibyte * math.Floor(hits/35_000) })
	test, _ := testLeaks(flat, stepping, 1)
	if _, found := test.Leak(); !found && test.Doubt() == "" {
		t.Errorf("got %+v", test)
	}
}

func TestABurstGoesOnWhileNoiseWouldHideASlowLeak(t *testing.T) {
	for seed := range uint64(10) {
		flat := madeUp{kind: MemoryLeak, holds: leaks(0), noise: 2 * mebibyte}
		leaking := flat
		leaking.holds = leaks(200) // 34Mi an hour
		test, trials := testLeaks(flat, leaking, seed)
		if _, found := test.Leak(); !found && test.Doubt() == "" {
			t.Errorf("seed %d: after %v: %+v", seed, loadOf(trials), test.Growth[3].Smallest/mebibyte)
		}
	}
}
