package gitops

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// memory has the values that the team has decided on, the newest first: they were merged, reverted, or in a pull
// request that was closed. The checkout tells what became of each, so it does not matter how one was undone.
type memory []record

// sameEvidence is how many percent two proposals may differ, and still be the same to a team that has said no.
const sameEvidence = 25

// objection is nil unless a new value goes against a decision. allowed are the words of --allow.
func (m memory) objection(next record, allowed []string) error {
	if next.from == next.to {
		return nil
	}
	last, found := m.last(next.slot)
	if found && next.repeats(last) && !slices.Contains(allowed, apply.AllowDeclined) {
		why := fmt.Errorf("%s stays: commit %s set it to %s, and was undone or not merged",
			next.slot, last.commit, last.Resource.Text(last.to))
		return fault.WithRemedy(why, fault.Allow("to propose it again,", apply.AllowDeclined))
	}
	return m.belowTest(next, allowed)
}

// belowTest is nil unless a new value undoes a test.
func (m memory) belowTest(next record, allowed []string) error {
	test, found := lists.Find(m, next.standsOn)
	if !found || !next.undoes(test) || slices.Contains(allowed, apply.AllowBelowTest) {
		return nil
	}
	source := confirmedFile
	if test.commit != "" {
		source = "commit " + test.commit
	}
	why := fmt.Errorf("%s stays: a load test confirmed %s (%s), and production alone suggests %s",
		next.slot, test.Resource.Text(test.to), source, next.Resource.Text(next.to))
	return fault.WithRemedy(why, fault.Allow("tune it again, or", apply.AllowBelowTest))
}

func (m memory) last(s slot) (_ record, found bool) {
	return lists.Find(m, func(r record) bool { return r.slot == s })
}

// repeats is true if the checkout has gone back from the last proposal, and r proposes about the same again.
func (r record) repeats(last record) bool {
	now, was := r.height(r.from), r.height(last.to)
	again := last.lowers() && r.lowers() && now > was || last.raises() && r.raises() && now < was
	isNews := r.evidence != last.evidence && r.evidence != ofProduction || r.at.After(last.at)
	return again && !isNews && near(last.to, r.to, sameEvidence)
}

// standsOn is true of a tested value that the checkout has, or exceeds.
func (r record) standsOn(test record) bool {
	return test.slot == r.slot && test.evidence == ofTest && r.height(r.from) >= r.height(test.to)
}

// undoes is true if r has no test, and is below what one has confirmed.
func (r record) undoes(test record) bool {
	return r.evidence != ofTest && r.height(r.to) < r.height(test.to)
}

func near(a, b int64, percent float64) bool { return 100*math.Abs(float64(b-a)) <= percent*float64(a) }

// heed returns the result without the values that go against a decision, and why each of them stays. It fails with
// apply.Left if nothing remains.
func (c Config) heed(r result) (_ result, objections []error, err error) {
	inFile, err := readConfirmed(c.planner.Root())
	if err != nil {
		return r, nil, fault.BadInput(err)
	}
	var held []slot
	otherRises := false
	for _, next := range r.records {
		why := cmp.Or(c.memory.objection(next, c.Allow), inFile.belowTest(next, c.Allow), c.tooEarly(r, next))
		if why != nil {
			held, objections = append(held, next.slot), append(objections, why)
		} else if next.raises() {
			otherRises = true
		}
	}
	p := r.Untested()
	if len(held) == 0 || p == nil && otherRises { // tested values hold only together, and a higher need is news
		return r, nil, nil
	}
	if p == nil || len(keeping(*p, held).Changed()) == 0 {
		return r, nil, apply.Left(errors.Join(objections...))
	}
	whole, err := apply.FromProposal(keeping(*p, held), c.Namespace, c.Allow)
	if err != nil {
		return r, nil, err
	}
	return c.resultOf(whole.Results[0]), objections, nil
}

// keeping returns the proposal with today's values in these slots, and wherever a new one counts on them.
func keeping(p trial.Proposal, held []slot) trial.Proposal {
	// The new targets of autoscalers fit only all new requests together.
	hasTargets, today := len(p.Autoscalers) > 0, p.Today()
	p.Values, p.Autoscalers = slices.Clone(p.Values), nil
	for i, v := range p.Values {
		limit := today.Limit(v.Limit)
		risesAlone := v.New > v.Now && limit > 0
		if v.Setting == trial.RequestSetting {
			risesAlone = v.New > v.Now && !hasTargets && (limit == 0 || v.New < limit)
		}
		stays := slices.ContainsFunc(held, func(s slot) bool {
			if risesAlone {
				return s.Limit == v.Limit && s.setting == v.Setting
			}
			return s.Limit == v.Limit || hasTargets
		})
		if stays {
			p.Values[i].New, p.Values[i].RestsOn = v.Now, trial.OnToday
		}
	}
	p.Saving, p.Added = savingOf(p), 0
	return p
}

// savingOf takes the default prices, as a scan does. It is nil for another currency.
func savingOf(p trial.Proposal) *float64 {
	prices := scenarios.DefaultPrices()
	if p.Currency != prices.Currency {
		return nil
	}
	price := func(s trial.Settings) float64 {
		cpu, memory := s.Requested()
		return cpu.Cores()*prices.Core + float64(memory)/float64(scenarios.GiB)*prices.GiB
	}
	return new(float64(p.Replicas) * (price(p.Today()) - price(p.Settings())))
}
