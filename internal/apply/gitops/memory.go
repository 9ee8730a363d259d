package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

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

// objection says why a value stays as it is, and what lifts that.
type objection struct {
	slot
	why    string
	remedy fault.Remedy
}

// errorOf returns one error for each reason, with all values that stay for that reason.
func errorOf(all []objection) error {
	var reasons []error
	for len(all) > 0 {
		first := all[0]
		isAlike := func(o objection) bool { return o.Container == first.Container && o.why == first.why }
		name := func(o objection) string { return "the " + o.Resource.Name() + " " + o.setting }
		values := lists.Map(lists.Filter(all, isAlike), name)
		verb := "stay"
		if len(values) == 1 {
			verb = "stays"
		}
		why := fmt.Errorf("%s of container %s %s: %s", strings.Join(values, " and "), first.Container, verb, first.why)
		reasons = append(reasons, fault.WithRemedy(why, first.remedy))
		all = slices.DeleteFunc(slices.Clone(all), isAlike)
	}
	return errors.Join(reasons...)
}

// fallsElsewhere returns the objection to a value that would fall in a folder which the result may only raise. Tested
// values never do, because ForProduction has taken those out.
func (r result) fallsElsewhere(next record, now trial.Settings) *objection {
	why := r.WhyOnlyRaises()
	if why == nil || !r.Falls(next.Limit, next.setting, now, true) {
		return nil
	}
	var remedy fault.Remedy
	for _, r := range fault.Remedies(why) {
		remedy.Text += r.Text
	}
	return &objection{next.slot, why.Error(), remedy}
}

// declined is nil unless the team has said no to about the same value. allowed are the words of --allow.
func (m memory) declined(next record, allowed []string) *objection {
	last, found := lists.Find(m.latest(next.slot), next.repeats)
	if !found || slices.Contains(allowed, apply.AllowDeclined) {
		return nil
	}
	why := "commit " + last.commit + " had about the same change, and was undone or not merged"
	return &objection{next.slot, why, fault.Allow("to propose it again,", apply.AllowDeclined)}
}

// belowTest is nil unless a new value undoes a test.
func (m memory) belowTest(next record, allowed []string, noise float64) *objection {
	test, found := lists.Find(m, func(test record) bool { return next.standsOn(test, noise) })
	if !found || !next.undoes(test) || slices.Contains(allowed, apply.AllowBelowTest) {
		return nil
	}
	source := confirmedFile
	if test.commit != "" {
		source = "commit " + test.commit
	}
	why := fmt.Sprintf("a load test confirmed %s (%s), and production alone suggests %s",
		test.Resource.Text(test.to), source, next.Resource.Text(next.to))
	return &objection{next.slot, why, fault.Allow("tune it again, or", apply.AllowBelowTest)}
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

// standsOn reports whether the checkout has a tested value, or more. The checkout may also have stayed below the value
// by at most noise percent, because such a change gets no commit.
func (r record) standsOn(test record, noise float64) bool {
	stayedNear := r.from == test.from && near(test.from, test.to, noise)
	return test.slot == r.slot && test.evidence == ofTest && (r.height(r.from) >= r.height(test.to) || stayedNear)
}

// undoes is true if r has no test, and lowers a value below what one has confirmed.
func (r record) undoes(test record) bool {
	return r.evidence != ofTest && r.lowers() && r.height(r.to) < r.height(test.to)
}

func near(a, b int64, percent float64) bool { return 100*math.Abs(float64(b-a)) <= percent*float64(a) }

// heed returns the result without the values that go against a decision, and says in its field held why they stay. It
// fails with apply.Left if nothing remains. now is what the checkout has.
func (c Config) heed(ctx context.Context, r result, now trial.Settings) (result, error) {
	inFile, err := readConfirmed(c.planner.Root())
	if err != nil {
		return r, fault.BadInput(err)
	}
	ownAmong := c.followMoves(ctx, r)
	inCommits := ownAmong(c.memory)
	inFile = ownAmong(inFile)
	var held []objection
	otherRises := false
	for _, next := range r.records {
		if next.from == next.to {
			continue
		}
		why := cmp.Or(r.fallsElsewhere(next, now), inCommits.declined(next, c.Allow),
			inCommits.belowTest(next, c.Allow, c.Noise), inFile.belowTest(next, c.Allow, c.Noise))
		if why == nil {
			why = c.tooEarly(ctx, r, next, inCommits)
		}
		if why != nil {
			held = append(held, *why)
		} else if next.raises() {
			otherRises = true
		}
	}
	p := r.Untested()
	if len(held) == 0 || p == nil && otherRises { // tested values hold only together, and a higher need is news
		return r, nil
	}
	if p == nil || len(keeping(*p, held).Changed()) == 0 {
		return r, apply.Left(errorOf(held))
	}
	whole, err := apply.FromProposal(keeping(*p, held), c.Namespace, c.Allow)
	if err != nil {
		return r, err
	}
	r = c.resultOf(whole.Results[0])
	r.held = errorOf(held)
	return r, nil
}

// keeping returns the proposal with today's values in these slots, and wherever a new one counts on them.
func keeping(p trial.Proposal, held []objection) trial.Proposal {
	// The new targets of autoscalers fit only all new requests together.
	hasTargets, today := len(p.Autoscalers) > 0, p.Today()
	p.Values, p.Autoscalers = slices.Clone(p.Values), nil
	for i, v := range p.Values {
		limit := today.Limit(v.Limit)
		risesAlone := v.New > v.Now && limit > 0
		if v.Setting == trial.RequestSetting {
			risesAlone = v.New > v.Now && !hasTargets && (limit == 0 || v.New < limit)
		}
		stays := slices.ContainsFunc(held, func(s objection) bool {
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
