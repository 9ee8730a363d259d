package policy

import (
	"slices"
	"sort"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// LeastSafe is the memory limit that the floors give if today's does not count. limit is the recommended one; 0: none.
func LeastSafe(g trial.Goal, f Facts, limit int64) *trial.SafeLimit {
	s := sizing{f, g, g.Tuning.Headroom.Memory}
	needed, testAlone := s.neededLimit()
	safe := &trial.SafeLimit{Least: scenarios.Bytes(needed.Amount), Why: needed.Why(), TestAlone: testAlone}
	if s.PileUp == nil {
		return safe
	}
	if need := s.limitForStall(); need > needed.Amount {
		safe.Least, safe.Why = scenarios.Bytes(need), s.pileUpText()
	}
	safe.Stall = s.stall(limit)
	return safe
}

// neededLimit has the floors that say what the container needs without a stall. testAlone is true if today's limit
// would stay for lack of evidence.
func (s sizing) neededLimit() (_ Value, testAlone bool) {
	unclear := func(use trial.LiveUse) bool { return use.Kind == trial.LiveUnseen || s.outgrowsAnyLimit(use) }
	testAlone = slices.ContainsFunc(s.Live, unclear) || s.lowersNothing()
	s.Live = slices.DeleteFunc(slices.Clone(s.Live), func(use trial.LiveUse) bool {
		return unclear(use) || use.Kind == trial.LiveUnknown || use.Kind == trial.LiveScaled
	})
	s.Soak, s.PileUp, s.Earlier, s.Keep = SoakUse{}, nil, 0, ""
	s.goal.Tuning.MemoryLimit, s.goal.Minimums = scenarios.LowestLimit, nil
	return s.memoryLimit(), testAlone
}

func (s sizing) stall(limit int64) *trial.Stall {
	p, asked := s.PileUp, s.goal.Tuning.PileUp
	stall := &trial.Stall{Length: asked.Stall, Rate: p.Rate, InFlight: s.inFlight(), Unmeasured: s.unmeasured()}
	if stall.Unmeasured != "" {
		s.PileUp = nil
		withoutStall := s.memoryLimit().Amount
		stall.KeepsLimit = withoutStall > 0 && (limit == 0 || withoutStall < limit) && limit == s.todaysLimit()
		stall.Killed = p.KilledAt > 0
		return stall
	}
	stall.Line = p.Line.Points
	stall.Computed = stall.Line[0].Memory + scenarios.Bytes(s.onLine(stall.InFlight))
	_, stall.LevelsOff = s.perRequest()
	stall.Fits = asked.MaxInFlight
	if limit > 0 {
		stall.Fits = sort.Search(asked.MaxInFlight, func(n int) bool { return s.limitForPileUp(n+1) > limit })
	}
	if limit >= s.limitForStall() {
		stall.Fits = max(stall.Fits, stall.InFlight)
	}
	if stall.CoversAny = stall.Fits == asked.MaxInFlight; !stall.CoversAny {
		stall.Covers = time.Duration(float64(stall.Fits)/p.Rate) * time.Second
	}
	return stall
}
