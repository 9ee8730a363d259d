package policy

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// asking is today's goal with the defaults of a scenario file, and that choice for the limit.
func asking(limit scenarios.MemoryLimit) trial.Goal {
	g := today()
	g.Tuning.MemoryLimit, g.Tuning.PileUp = limit, scenarios.DefaultPileUp()
	return g
}

// lineAt has the memory in Mi with 1, 4, 8 and 16 requests at once. The replies came in turns.
func lineAt(rate float64, mib ...float64) *PileUp {
	p := &PileUp{Rate: rate, InTurns: true}
	for i, n := range []int{1, 4, 8, 16} {
		p.Line.Points = append(p.Line.Points, trial.PileUpPoint{InFlight: n, Memory: scenarios.Bytes(mib[i] * mi)})
	}
	return p
}

// together makes the replies come at the same time, after a trial that has left so many Mi of spare memory.
func together(p *PileUp, spare scenarios.Bytes) *PileUp {
	p.InTurns = false
	p.Line.Spare = spare * mi
	return p
}

// keptBusy makes so many Mi of the last point come while the server was kept busy.
func keptBusy(p *PileUp, grown scenarios.Bytes) *PileUp {
	p.Line.Busy = grown * mi
	return p
}

func TestAStallThatWasNotMeasuredLowersNoLimit(t *testing.T) {
	for name, p := range map[string]*PileUp{
		"switched off":               {Rate: 2, Unmeasured: "it is switched off"},
		"flat, and not in turns":     together(lineAt(2, 108, 108, 108, 108), 0),
		"one piece":                  together(lineAt(2, 50, 50, 50, 53), 0),
		"little beside spare memory": together(lineAt(2, 150, 150, 150, 156), 120),
	} {
		for _, today := range []scenarios.Bytes{128 * mi, 2048 * mi} {
			g := asking(scenarios.LowestLimit)
			g.Before[0].MemoryRequest = today
			g.Before[0].MemoryLimit = today
			limit := Size(g, uses100(p)).Limit.Amount
			safe := LeastSafe(g, uses100(p), limit)
			if limit != int64(today) || safe.Stall.Unmeasured == "" || !safe.Stall.KeepsLimit || safe.Exceeds(today) {
				t.Errorf("%s: %v became %dMi: %+v", name, today, limit/mi, safe.Stall)
			}
		}
	}
}

func TestANewServiceAlwaysGetsALimit(t *testing.T) {
	g := asking(scenarios.KeepLimit)
	g.Before[0].MemoryRequest = 0
	g.Before[0].MemoryLimit = 0
	limit := Size(g, uses100(&PileUp{Rate: 2, Unmeasured: "it is switched off"})).Limit
	if !roundsUpTo(limit.Amount, 428) || !strings.Contains(limit.Why(), "no stall was tested") {
		t.Errorf("%dMi: %s", limit.Amount/mi, limit.Why())
	}
	if limit := Size(g, uses100(lineAt(500, 50, 80, 120, 200))).Limit; limit.Amount != memory.Max {
		t.Errorf("an estimate above the bounds gives %dMi: %s", limit.Amount/mi, limit.Why())
	}
}

func TestAQuotaDemandsALimitBesideARequest(t *testing.T) {
	for _, raiseOnly := range []bool{false, true} {
		g := asking(scenarios.KeepLimit)
		g.Tuning.RaiseOnly = raiseOnly
		g.Before[0].MemoryRequest = 128 * mi
		g.Before[0].MemoryLimit = 0
		evidence := uses100(&PileUp{Rate: 2, Unmeasured: "it is switched off"})
		if limit := Size(g, evidence).Limit; limit.Amount != 0 {
			t.Errorf("without a quota, it gets %dMi: %s", limit.Amount/mi, limit.Why())
		}
		g.Ranges = []trial.Range{{Resource: trial.Memory, Max: 2048 * mi, Spare: true, Required: true}}
		if limit := Size(g, evidence).Limit; !roundsUpTo(limit.Amount, 428) {
			t.Errorf("under a quota, it gets %dMi: %s", limit.Amount/mi, limit.Why())
		}
	}
}

func TestAGuaranteedPodWithoutALimitGetsAWideMargin(t *testing.T) {
	g := asking(scenarios.KeepLimit)
	g.Tuning.QoS = scenarios.Guaranteed
	g.Before[0].MemoryLimit = 0
	got := Size(g, uses100(&PileUp{Rate: 2, Unmeasured: "it is switched off"})).Limit
	if !roundsUpTo(got.Amount, 428) { // (100 + 256) × 1.2
		t.Errorf("%dMi: %s", got.Amount/mi, got.Why())
	}
}

// uses100 needs and uses 100Mi.
func uses100(p *PileUp) Evidence {
	return Evidence{Searched: memory, Need: figure(100), Used: figure(100), Measured: true, PileUp: p}
}

func TestWhatAStallNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		pileUp *PileUp
		want   int64
	}{
		"no stall is asked for": {nil, 120},
		// 2Mi for each of 59 more requests: (100 + 1.5 × 118) × 1.2
		"a worker for each request": {lineAt(2, 50, 56, 64, 80), 333},
		// 16Mi, and 2Mi for each of 44 more: (100 + 1.5 × 104) × 1.2
		"spare workers hide the first": {lineAt(2, 50, 50, 50, 66), 308},
		// (100 + 1.5 × 30) × 1.2
		"a fixed pool levels off": {lineAt(2, 50, 80, 80, 80), 174},
		// 6 requests: (100 + 1.5 × 14) × 1.2
		"a quiet service stays on the line": {lineAt(0.2, 50, 56, 64, 80), 146},
		// 1,024 connections of 96Ki: (100 + 96) × 1.2
		"a flat line at a high rate": {lineAt(5000, 50, 50, 50, 50), 236},
		// (100 + 1.5 × (1 + 1008 / 15)) × 1.2; without the bound it would be 18Gi
		"noise at a high rate": {lineAt(5000, 50, 50, 50, 51), 243},
		// 900 requests: (100 + 1.5 × (3 + 884 × 3 / 15)) × 1.2
		"one piece in the last step is no bend": {lineAt(30, 50, 50, 50, 53), 444},
		// Older run logs do not say whether replies came in turns: (100 + 1.5 × 59 / 4) × 1.2
		"a small but steady rise": {together(lineAt(2, 50, 50.75, 51.75, 53.75), 0), 147},
		// 10Mi in 5 s are 60Mi in 30 s: (100 + 1.5 × 60) × 1.2
		"a pool that grows slowly": {keptBusy(lineAt(2, 50, 50, 50, 60), 10), 228},
		// (15 + 60) / 15 for each of 44 more: (100 + 1.5 × (15 + 220)) × 1.2
		"idle workers hide most requests": {together(lineAt(2, 110, 110, 110, 125), 60), 543},
		// 90 / 15 for each of 44 more: (100 + 1.5 × (90 + 264)) × 1.2
		"all workers start in the last step": {keptBusy(together(lineAt(2, 50, 50, 50, 140), 0), 90), 758},
	} {
		g, f := asking(scenarios.LowestLimit), uses100(c.pileUp)
		got, least := Size(g, f).Limit, LeastSafe(g, f, 0).Least
		if !roundsUpTo(got.Amount, c.want) || int64(least) != got.Amount {
			t.Errorf("%s: a limit of %dMi (%s), and %v is safe; want %dMi", name, got.Amount/mi, got.Why(), least, c.want)
		}
	}
}

func roundsUpTo(got, wantMi int64) bool { return got >= (wantMi-1)*mi && got <= (wantMi+1)*mi }

func TestGarbageIsNoPileUp(t *testing.T) {
	// Each request leaves 1Mi in a heap with room, however many are in flight.
	f := uses100(lineAt(500, 50, 54, 62, 78))
	f.PileUp.Line.Garbage, f.Heap = mi, &trial.Heap{Least: 100 * mi, Most: 100 * mi}
	if got := Size(asking(scenarios.LowestLimit), f).Limit; got.Amount > 340*mi { // 100 + (100 + 96) × 1.2
		t.Errorf("%dMi: %s", got.Amount/mi, got.Why())
	}
}

func TestGarbageOfABusyServerAsksForNoHigherLimit(t *testing.T) {
	// These are the figures of a Tomcat with -Xms512m, which touched its heap while it was kept busy.
	const limit = 672 * mi
	for name, line := range map[string]*PileUp{
		"replies in turns":    lineAt(20, 186, 187, 187, 348),
		"replies at one time": together(lineAt(20, 186, 187, 187, 348), 7),
		"a rise before that":  together(lineAt(20, 186, 189, 193, 360), 0),
	} {
		facts := uses100(keptBusy(line, 159))
		facts.Heap = &trial.Heap{Least: 512 * mi, Most: 512 * mi}
		safe := LeastSafe(asking(scenarios.LowestLimit), facts, limit)
		if safe.Exceeds(limit) || safe.Stall.Unmeasured == "" {
			t.Errorf("%s: the lowest safe limit is %dMi, and the stall is %+v", name, safe.Least/mi, safe.Stall)
		}
		facts.Heap = nil
		if safe := LeastSafe(asking(scenarios.LowestLimit), facts, limit); !safe.Exceeds(limit) {
			t.Errorf("%s: without a heap, the lowest safe limit is only %dMi", name, safe.Least/mi)
		}
	}
}

func TestAStallNeverRaisesTodaysLimit(t *testing.T) {
	g, f := asking(scenarios.LowestLimit), uses100(lineAt(2, 50, 56, 64, 80))
	g.Before[0].MemoryRequest, g.Before[0].MemoryLimit = 100*mi, 240*mi
	limit := Size(g, f).Limit.Amount
	safe := LeastSafe(g, f, limit)
	// 240 / 1.2 leaves 100Mi. Each request takes 3Mi, so 33 fit beside the first.
	if limit != 240*mi || !roundsUpTo(int64(safe.Least), 333) || safe.Stall.Fits != 34 ||
		safe.Stall.Covers != 17*time.Second {
		t.Errorf("a limit of %dMi; %+v, %+v", limit/mi, safe, safe.Stall)
	}
}

func TestWhenAMemoryLimitStays(t *testing.T) {
	has := func(request, limit scenarios.Bytes) func(*trial.Goal, *Evidence) {
		return func(g *trial.Goal, _ *Evidence) {
			g.Before[0].MemoryRequest, g.Before[0].MemoryLimit = request*mi, limit*mi
		}
	}
	within := func(r trial.Range) func(*trial.Goal, *Evidence) {
		r.Resource = trial.Memory
		return func(g *trial.Goal, _ *Evidence) { g.Ranges = []trial.Range{r} }
	}
	// It uses 100Mi, and the lowest safe limit is 174Mi.
	for name, c := range map[string]struct {
		change         func(*trial.Goal, *Evidence)
		request, limit int64
	}{
		"above its request":           {has(512, 2048), 110, 2048},
		"above the bounds too":        {has(512, 8192), 110, 8192},
		"none beside a request":       {has(512, 0), 110, 0},
		"too low for the test":        {has(64, 105), 110, 120},
		"too low only for a stall":    {has(64, 150), 110, 150},
		"equal to its request":        {has(2048, 2048), 174, 174},
		"without a request":           {has(0, 2048), 174, 174},
		"neither a request nor limit": {has(0, 0), 110, 174},
		"a heap fills it":             {func(_ *trial.Goal, f *Evidence) { f.FillsLimit = true }, 110, 174},
		"its usage is not known":      {func(_ *trial.Goal, f *Evidence) { f.Used = Figure{} }, 512, 2048},
		"a LimitRange's maximum":      {within(trial.Range{Max: 1024 * mi}), 110, 1024},
		"a LimitRange's ratio":        {within(trial.Range{MaxRatio: 4}), 110, 440},
		"and its minimum":             {within(trial.Range{MaxRatio: 4, Min: 512 * mi}), 512, 2048},
		"a ratio that a stall breaks": {within(trial.Range{MaxRatio: 1.2}), 145, 174},
		"a LimitRange's default": {func(g *trial.Goal, _ *Evidence) {
			g.Before[0].MemoryLimit, g.DefaultMemoryLimit = 0, 1024*mi
		}, 110, 1024},
		"and its default request": {func(g *trial.Goal, _ *Evidence) {
			g.Before[0].Resources, g.DefaultMemoryRequest, g.DefaultMemoryLimit = scenarios.Resources{}, 128*mi, 1024*mi
		}, 110, 1024},
		"within the noise of a line": {has(185, 185), 185, 185},
		"a pile-up was killed at it": {func(g *trial.Goal, f *Evidence) {
			g.Before[0].MemoryRequest, f.PileUp = 2048*mi, &PileUp{Unmeasured: "a kill", KilledAt: 2048 * mi}
		}, 2048, 2048},
		"page cache raises no request of a Job": {func(g *trial.Goal, f *Evidence) {
			g.Job, g.Before[0].MemoryLimit = &scenarios.Job{}, 0
			f.PileUp = nil
			f.Production = seen(live(trial.LivePeak, 20000))
		}, 120, 0},
		"a Job requests its peak": {func(g *trial.Goal, f *Evidence) {
			g.Job, f.PileUp = &scenarios.Job{}, nil
		}, 120, 2048},
	} {
		g, f := asking(scenarios.KeepLimit), uses100(lineAt(2, 50, 80, 80, 80))
		c.change(&g, &f)
		if got := Size(g, f); !roundsUpTo(got.Request.Amount, c.request) || !roundsUpTo(got.Limit.Amount, c.limit) {
			t.Errorf("%s: %dMi and %dMi (%s), want %dMi and %dMi",
				name, got.Request.Amount/mi, got.Limit.Amount/mi, got.Limit.Why(), c.request, c.limit)
		}
	}
}

func TestNoLimitIsLoweredOrAddedBelowTheLeastSafeOne(t *testing.T) {
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 111))
		g := asking([]scenarios.MemoryLimit{scenarios.KeepLimit, scenarios.LowestLimit}[r.IntN(2)])
		now := &g.Before[0]
		now.MemoryLimit = scenarios.Bytes(r.IntN(5) * (1 + r.IntN(2000)) * mi)
		now.MemoryRequest = now.MemoryLimit / 2 * scenarios.Bytes(r.IntN(3))
		step := r.Float64() * r.Float64() * 10
		f := uses100(lineAt(1+r.Float64()*r.Float64()*500, 50, 50+3*step, 50+7*step, 50+(7+8*r.Float64())*step))
		f.Heap = []*trial.Heap{nil, {Share: 0.5, Least: 259 * mi}, {Least: 200 * mi, Most: 200 * mi}}[r.IntN(3)]
		f.Production = seen(live([]trial.LiveKind{trial.LivePeak, trial.LiveUsage, trial.LiveUnseen}[r.IntN(3)],
			r.Int64N(500)+1))

		limit, today := Size(g, f).Limit.Amount, int64(now.MemoryLimit)
		least := int64(LeastSafe(g, f, limit).Least)
		if tighter := limit > 0 && (today == 0 || limit < today); tighter && limit < min(least, f.Max) {
			t.Errorf("seed %d: %dMi became %dMi, and %dMi is safe", seed, today/mi, limit/mi, least/mi)
		}
		f.PileUp = nil
		if without := Size(g, f).Limit.Amount; today > 0 && limit > max(today, without) && f.Heap == nil {
			t.Errorf("seed %d: the stall alone raised %dMi to %dMi", seed, today/mi, limit/mi)
		}
	}
}

// Paketo's launcher gives the heap all but 600Mi, so no limit has more room beside it.
func TestNoLimitRisesForAFixedRest(t *testing.T) {
	g := asking(scenarios.KeepLimit)
	g.Before[0].MemoryLimit = 1024 * mi
	f := Evidence{Searched: memory, LiveData: figure(50), Rest: figure(490), PileUp: lineAt(500, 50, 50, 50, 50)}
	f.Heap = &trial.Heap{Share: 1, Less: 600 * mi, Fillable: true}
	f.Production = seen(live(trial.LiveUnreclaimable, 990))
	limit := Size(g, f).Limit
	if least := LeastSafe(g, f, limit.Amount).Least; limit.Amount != 1024*mi || least > 1024*mi {
		t.Errorf("a limit of %dMi (%s), and %v is safe", limit.Amount/mi, limit.Why(), least)
	}
}
