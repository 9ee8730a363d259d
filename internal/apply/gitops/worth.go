package gitops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Each commit restarts a workload, so values get onto a branch only if they are worth that.
// docs/internals/scan.md says what these rules bring.
const (
	// DefaultMinSaving is for a month, at the prices of a scan.
	DefaultMinSaving = 5
	// afterARaise lets the fourth weekly run lower a request again, at whatever hour it starts.
	afterARaise = 27 * 24 * time.Hour
)

// worthIt counts the changes that are not worth their rollout. It drops them, but keeps a test for the record.
func (b *branch) worthIt(all []change) (kept []change) {
	for _, c := range all {
		isTested := c.results[0].Untested() == nil
		isNamed := isTested && len(all) == 1 && !b.OfMany // the user wants this one test
		if c.isMinor = !isNamed && !slices.ContainsFunc(c.results, b.isWorthIt); c.isMinor {
			b.minor = append(b.minor, c.shortName())
		}
		if isTested || !c.isMinor {
			kept = append(kept, c)
		}
	}
	if len(b.minor) > 0 {
		count := units.Count(len(b.minor), "workload")
		b.Say(fmt.Sprintf("Not worth a rollout: %s, whose %s (--min-saving).", count, b.whyMinor()))
	}
	return kept
}

func (b *branch) whyMinor() string {
	least := units.Money(b.MinSaving, scenarios.DefaultPrices().Currency)
	return "new values would save less than " + least + " a month, and remove no risk"
}

func (c Config) isWorthIt(r result) bool {
	p := r.Proposal()
	if c.OneBranch == "" || c.MinSaving == 0 || p.Saving == nil || *p.Saving >= c.MinSaving {
		return true
	}
	if r.Untested() == nil {
		isAskedFor := r.Report.Goal.Tuning.MemoryLimit == scenarios.LowestLimit || r.want.Replicas > 0
		return isAskedFor || slices.ContainsFunc(p.Values, c.isNeeded)
	}
	// Without a test, a limit changes only for a risk, or because the user has asked for it.
	changesLimit := slices.ContainsFunc(p.Values, func(v trial.ProposedValue) bool {
		return v.Setting == trial.LimitSetting && v.New != v.Now
	})
	return changesLimit || needsRequest(p)
}

// isNeeded is true of a tested value that is new, is removed, or rises by more than the noise.
func (c Config) isNeeded(v trial.ProposedValue) bool {
	return (v.New > v.Now || v.New == 0) && !near(v.Now, v.New, c.Noise)
}

// needsRequest is true if it raises a request that is missing, far below the usage, or below the owners' minimum.
// So it is for memory that has run out, or nearly so.
func needsRequest(p trial.Proposal) bool {
	return slices.ContainsFunc(p.Values, func(v trial.ProposedValue) bool {
		today := requestIn(p.Today(), v.Limit)
		if v.Setting != trial.RequestSetting || v.New <= today {
			return false
		}
		used, _ := lists.Find(p.Usage, func(u trial.LiveUse) bool { return u.Limit == v.Limit })
		limit := p.Today().Limit(v.Limit)
		isTight := v.Resource == trial.Memory && (limit == 0 && !p.LastKill.IsZero() || limit > 0 && v.New > limit)
		isExceeded := ranking.IsAboveRequest(v.Resource, cmp.Or(used.Amount, v.New), today)
		return today == 0 || p.BelowMinimum || isTight || isExceeded
	})
}

// requestIn is the limit if the request is missing, as in Kubernetes.
func requestIn(s trial.Settings, l trial.Limit) int64 { return cmp.Or(s.Request(l), s.Limit(l)) }

// tooEarly is nil unless a request falls before the lower usage has lasted. decided are the records of its workload.
func (c Config) tooEarly(ctx context.Context, r result, next record, decided memory) *objection {
	p := r.Untested()
	if p == nil || c.OneBranch == "" || slices.Contains(c.Allow, apply.AllowEarly) {
		return nil
	}
	falls := requestIn(p.Settings(), next.Limit) < requestIn(p.Today(), next.Limit)
	// An autoscaler's new targets fit only all requests together, and a needed one must not wait.
	if next.setting != trial.RequestSetting || !falls || len(p.Autoscalers) > 0 && needsRequest(*p) {
		return nil
	}
	var covers time.Duration
	for _, used := range p.Usage {
		if used.Container == next.Container {
			covers = max(covers, used.Covers)
		}
	}
	if covers > 0 && covers < policy.WholeWeek {
		remedy := fault.Allow("wait, and check that Prometheus keeps more than a week, or", apply.AllowEarly)
		return &objection{next.slot, "its history is shorter than a week", remedy}
	}
	if c.wasRaised(ctx, r, next, decided) {
		const why = "a commit raised it less than four weeks ago"
		return &objection{next.slot, why, fault.Allow("wait, or", apply.AllowEarly)}
	}
	return nil
}

// wasRaised reports whether Plimsoll or the team has raised a request within afterARaise. A revert of our own change
// does not count, because memory.declined judges that.
func (c Config) wasRaised(ctx context.Context, r result, next record, decided memory) bool {
	since := r.Untested().Made.Add(-afterARaise)
	switch last, _ := decided.last(next.slot); {
	case last.from > 0 && last.raises() && last.to == next.from:
		return last.at.After(since)
	case last.lowers() && last.from == next.from:
		return false
	}
	for _, earlier := range c.past.settingsSince(ctx, since, r.want, next.place()) {
		if was := requestIn(earlier, next.Limit); was > 0 && was < next.from {
			return true
		}
	}
	return false
}
