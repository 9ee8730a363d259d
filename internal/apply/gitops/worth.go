package gitops

import (
	"cmp"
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
			b.minor++
		}
		if isTested || !c.isMinor {
			kept = append(kept, c)
		}
	}
	if b.minor > 0 {
		b.Say("Not worth a rollout: " + b.minorText() + ".")
	}
	return kept
}

func (b *branch) minorText() string {
	least := units.Money(b.MinSaving, scenarios.DefaultPrices().Currency)
	return fmt.Sprintf("%s that would save less than %s a month, and remove no risk (--min-saving)",
		units.Count(b.minor, "workload"), least)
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

// tooEarly is nil unless a request falls before the lower usage has lasted.
func (c Config) tooEarly(r result, next record) error {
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
	var why string
	switch last, _ := c.memory.last(next.slot); {
	case covers > 0 && covers < policy.WholeWeek:
		why = "its history is shorter than a week"
	case last.from > 0 && last.raises() && last.to == next.from && p.Made.Sub(last.at) < afterARaise:
		why = "commit " + last.commit + " raised it less than four weeks ago"
	default:
		return nil
	}
	return fault.WithRemedy(fmt.Errorf("%s stays: %s", next.slot, why), fault.Allow("wait, or", apply.AllowEarly))
}
