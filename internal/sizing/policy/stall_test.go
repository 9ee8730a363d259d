package policy

import (
	"math/rand/v2"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// asking is today's goal with the defaults of a scenario file, and that choice for the limit.
func asking(limit scenarios.MemoryLimit) trial.Goal {
	g := today()
	g.Tuning.MemoryLimit, g.Tuning.PileUp = limit, scenarios.DefaultPileUp()
	return g
}

// having is asking for a container with this memory request and limit in Mi.
func having(choice scenarios.MemoryLimit, request, limit scenarios.Bytes) trial.Goal {
	g := asking(choice)
	g.Before[0].MemoryRequest = request * mi
	g.Before[0].MemoryLimit = limit * mi
	return g
}

// uses100 needs and uses 100Mi.
func uses100(s *Stall) Evidence {
	return Evidence{Searched: memory, Need: figure(100), Used: figure(100), Measured: true, Stall: s}
}

// survived returns one stall at a limit, in which a container that usually holds 100Mi held so many Mi.
func survived(limit int64, held float64) *Stall {
	return &Stall{Survivals: []Survival{{Limit: limit * mi, Held: held * mi, Usual: 100 * mi}}}
}

func roundsUpTo(got, wantMi int64) bool { return got >= (wantMi-1)*mi && got <= (wantMi+1)*mi }

func TestTheFirstLimitOfANewService(t *testing.T) {
	capped := survived(4096, 200)
	capped.Survivals[0].CappedGrowth = 50 * mi
	for name, c := range map[string]struct {
		stall        *Stall
		keep, lowest int64
	}{
		"it talks to nobody":                 {nil, 384, 120},
		"before its first stall":             {&Stall{}, 384, 148},
		"it hardly grew at that limit":       {survived(148, 102), 384, 123},
		"it lacks a little of its headroom":  {survived(148, 130), 384, 148},
		"it lacks much of its headroom":      {survived(148, 145), 384, 174},
		"its peak with generous memory":      {survived(4096, 200), 384, 240},
		"the dependency was spared some":     {capped, 384, 360},
		"no stall can be made":               {&Stall{Untested: true}, 384, 356},
		"no limit survives":                  {&Stall{Hopeless: true, FailedAt: 4096 * mi}, 384, 356},
		"it failed, and then no stall works": {&Stall{Untested: true, FailedAt: 400 * mi}, 512, 500},
	} {
		keep := Size(having(scenarios.KeepLimit, 0, 0), uses100(c.stall)).Limit
		lowest := Size(having(scenarios.LowestLimit, 0, 0), uses100(c.stall)).Limit
		if !roundsUpTo(keep.Amount, c.keep) || !roundsUpTo(lowest.Amount, c.lowest) {
			t.Errorf("%s: %dMi (%s) and %dMi (%s), want %dMi and %dMi",
				name, keep.Amount/mi, keep.Why(), lowest.Amount/mi, lowest.Why(), c.keep, c.lowest)
		}
	}
}

func TestEachForkedWorkerMayGrowAfterAStall(t *testing.T) {
	// 16 of 160 workers got a connection, and added 50Mi: (200 + 9 × 50) × 1.2 + 10
	evidence := uses100(survived(4096, 200))
	evidence.Shared = 10 * mi
	evidence.Stall.Survivals[0].CappedGrowth = 50 * mi
	evidence.Stall.Survivals[0].Connections = 160
	if limit := Size(having(scenarios.LowestLimit, 0, 0), evidence).Limit; !roundsUpTo(limit.Amount, 790) {
		t.Errorf("%dMi: %s", limit.Amount/mi, limit.Why())
	}
}

func TestALimitHasRoomForRequestsThatArriveAtRandom(t *testing.T) {
	const stalls, addedMi = 2000, 400
	random := rand.New(rand.NewPCG(1, 2))
	for _, waiting := range []int{10, 40, 200} {
		evidence := uses100(survived(4096, 100+addedMi))
		evidence.Stall.Survivals[0].Waiting = waiting
		limit := Size(having(scenarios.LowestLimit, 0, 0), evidence).Limit
		kills := 0
		for range stalls {
			arrived := 0
			for at := random.ExpFloat64(); at < float64(waiting); at += random.ExpFloat64() {
				arrived++
			}
			if int64(100+addedMi*arrived/waiting)*mi > limit.Amount {
				kills++
			}
		}
		if kills > stalls/100 || limit.Amount > 2*(100+addedMi)*mi {
			t.Errorf("%d waited in the test: %d of %d stalls kill at %dMi: %s",
				waiting, kills, stalls, limit.Amount/mi, limit.Why())
		}
	}
}

func TestAQuotaDemandsALimitBesideARequest(t *testing.T) {
	for _, raiseOnly := range []bool{false, true} {
		g := having(scenarios.KeepLimit, 128, 0)
		g.Tuning.RaiseOnly = raiseOnly
		evidence := uses100(&Stall{Untested: true})
		if limit := Size(g, evidence).Limit; limit.Amount != 0 {
			t.Errorf("without a quota, it gets %dMi: %s", limit.Amount/mi, limit.Why())
		}
		g.Ranges = []trial.Range{{Resource: trial.Memory, Max: 2048 * mi, Spare: true, Required: true}}
		if limit := Size(g, evidence).Limit; limit.Amount != 384*mi {
			t.Errorf("under a quota, it gets %dMi: %s", limit.Amount/mi, limit.Why())
		}
	}
}

func TestWithoutAStallALimitFallsOnlyIfAskedFor(t *testing.T) {
	evidence := uses100(&Stall{Untested: true})
	for choice, want := range map[scenarios.MemoryLimit]int64{scenarios.KeepLimit: 2048, scenarios.LowestLimit: 356} {
		if limit := Size(having(choice, 2048, 2048), evidence).Limit; !roundsUpTo(limit.Amount, want) {
			t.Errorf("%s: %dMi, want %dMi: %s", choice, limit.Amount/mi, want, limit.Why())
		}
	}
}

func TestAStallRaisesOnlyALimitThatRisesAnyway(t *testing.T) {
	evidence := uses100(survived(4096, 300))
	for today, want := range map[scenarios.Bytes]int64{200: 200, 110: 360} {
		g := having(scenarios.KeepLimit, 100, today)
		if limit := Size(g, evidence).Limit; !roundsUpTo(limit.Amount, want) {
			t.Errorf("%dMi became %dMi, want %dMi: %s", today, limit.Amount/mi, want, limit.Why())
		}
		if offered := LimitToSurvive(g, evidence); !roundsUpTo(offered, 360) {
			t.Errorf("beside %dMi, %dMi is offered", today, offered/mi)
		}
	}
}

func TestWhatAStallAddsBesideAFullHeap(t *testing.T) {
	// The heap has 300Mi, 100Mi are usually beside it, and the stall adds 50Mi: 300 + 150 × 1.2
	stall := &Stall{Survivals: []Survival{{Limit: 4096 * mi, Held: 450 * mi, FullHeap: true}}}
	evidence := Evidence{Searched: memory, LiveData: figure(50), Rest: figure(100), Stall: stall}
	evidence.Heap = &trial.Heap{Least: 300 * mi, Most: 300 * mi, Fillable: true}
	if limit := Size(having(scenarios.LowestLimit, 0, 0), evidence).Limit; !roundsUpTo(limit.Amount, 480) {
		t.Errorf("%dMi: %s", limit.Amount/mi, limit.Why())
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
		"too low for the test":        {has(64, 105), 110, 174},
		"too low only for a stall":    {has(64, 150), 110, 150},
		"equal to its request":        {has(2048, 2048), 174, 174},
		"without a request":           {has(0, 2048), 174, 174},
		"neither a request nor limit": {has(0, 0), 110, 384},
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
		"within the noise of a stall": {has(185, 185), 185, 185},
		"no stall was tested": {func(g *trial.Goal, f *Evidence) {
			g.Before[0].MemoryRequest, f.Stall = 2048*mi, &Stall{Untested: true}
		}, 2048, 2048},
		"page cache raises no request of a Job": {func(g *trial.Goal, f *Evidence) {
			g.Job, g.Before[0].MemoryLimit = &scenarios.Job{}, 0
			f.Stall = nil
			f.Production = seen(live(trial.LivePeak, 20000))
		}, 120, 0},
		"a Job requests its peak": {func(g *trial.Goal, f *Evidence) {
			g.Job, f.Stall = &scenarios.Job{}, nil
		}, 120, 2048},
	} {
		g, f := asking(scenarios.KeepLimit), uses100(survived(4096, 145))
		c.change(&g, &f)
		if got := Size(g, f); !roundsUpTo(got.Request.Amount, c.request) || !roundsUpTo(got.Limit.Amount, c.limit) {
			t.Errorf("%s: %dMi and %dMi (%s), want %dMi and %dMi",
				name, got.Request.Amount/mi, got.Limit.Amount/mi, got.Limit.Why(), c.request, c.limit)
		}
	}
}

func TestNoLimitIsLoweredOrAddedBelowThePeakOfAStall(t *testing.T) {
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 111))
		g := asking([]scenarios.MemoryLimit{scenarios.KeepLimit, scenarios.LowestLimit}[r.IntN(2)])
		now := &g.Before[0]
		now.MemoryLimit = scenarios.Bytes(r.IntN(5) * (1 + r.IntN(2000)) * mi)
		now.MemoryRequest = now.MemoryLimit / 2 * scenarios.Bytes(r.IntN(3))
		peak := 100 + r.Int64N(1000)
		f := uses100(survived(peak+r.Int64N(500), float64(peak)))
		f.Heap = []*trial.Heap{nil, {Share: 0.5, Least: 259 * mi}, {Least: 200 * mi, Most: 200 * mi}}[r.IntN(3)]
		f.Production = seen(live([]trial.LiveKind{trial.LivePeak, trial.LiveUsage, trial.LiveUnseen}[r.IntN(3)],
			r.Int64N(500)+1))

		limit, today := Size(g, f).Limit.Amount, int64(now.MemoryLimit)
		if limit > 0 && limit != today && limit < peak*mi {
			t.Errorf("seed %d: %dMi became %dMi, and the peak was %dMi", seed, today/mi, limit/mi, peak)
		}
		f.Stall = nil
		if without := Size(g, f).Limit.Amount; today > 0 && without <= today && limit > today && f.Heap == nil {
			t.Errorf("seed %d: the stall alone raised %dMi to %dMi", seed, today/mi, limit/mi)
		}
	}
}

// Paketo's launcher gives the heap all but 600Mi, so no limit has more room beside it.
func TestNoLimitRisesForAFixedRest(t *testing.T) {
	g := having(scenarios.KeepLimit, 512, 1024)
	stall := &Stall{Survivals: []Survival{{Limit: 1024 * mi, Held: 1000 * mi, FullHeap: true}}}
	f := Evidence{Searched: memory, LiveData: figure(50), Rest: figure(490), Stall: stall}
	f.Heap = &trial.Heap{Share: 1, Less: 600 * mi, Fillable: true}
	f.Production = seen(live(trial.LiveUnreclaimable, 990))
	limit := Size(g, f).Limit
	if least := LeastSafe(g, f).Least; limit.Amount != 1024*mi || least > 1024*mi {
		t.Errorf("a limit of %dMi (%s), and %v is safe", limit.Amount/mi, limit.Why(), least)
	}
}
