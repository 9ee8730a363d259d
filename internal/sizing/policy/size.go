package policy

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// Sizes are the values of one resource of a container.
type Sizes struct {
	Request, Limit Value
	// Tested is the limit under search. It differs from Limit only if a CPU request is tested as a limit.
	Tested Value
}

// Value is a request or a limit, in millicores or bytes. An Amount of 0 means that the value is not set.
type Value struct {
	Amount int64
	// Floors begin with the floor that has decided the value.
	Floors []trial.Floor
}

// Why returns the sentence that explains to the user why the request or limit has its amount.
func (v Value) Why() string { return v.Floors[0].Why }

// Size returns the request and the limit that Plimsoll recommends.
func Size(g trial.Goal, e Evidence) Sizes {
	c := newContainer(g, e)
	if e.Production.LeftTo != "" {
		c.limitMustRise = c.outgrowsItsOwnersLimit()
	}
	return c.sizes()
}

// SizeForTrials returns the request and the limit to use in load tests. They are the recommended values, computed as if
// no other controller, such as an active VPA, managed the container, because a test still has to show what the
// container needs.
func SizeForTrials(g trial.Goal, e Evidence) Sizes { return newContainer(g, e).withoutOwner().sizes() }

// container is one resource of a container, with all that its values depend on.
type container struct {
	Evidence
	goal     trial.Goal
	headroom float64
	// limitMustRise is true if somebody else sets the values, and today's limit is too low nevertheless.
	limitMustRise bool
	// stallMayRaise is true while the limit is computed that the result offers in place of today's.
	stallMayRaise bool
	// requestFollowsUsage is true while a CPU request is decided by the usage, and not by a tested limit.
	requestFollowsUsage bool
}

func newContainer(g trial.Goal, e Evidence) container {
	if g.Release != nil && g.Release.Manifests != "" {
		e.Production.GivenLimit = 0 // the live Pods have the limit of an earlier version, which the manifests replace
	}
	return container{Evidence: e, goal: g, headroom: headroomOf(g, e.Resource)}
}

// headroomOf returns the margin that the scenario file adds to a limit, as a ratio.
func headroomOf(g trial.Goal, r trial.Resource) float64 {
	if r == trial.CPU {
		return g.Tuning.Headroom.CPU
	}
	return g.Tuning.Headroom.Memory
}

// withoutOwner returns the container as if no other controller, such as a VPA, set its values.
func (c container) withoutOwner() container {
	c.Production.LeftTo = ""
	return c
}

// sizes returns the request and the limit of the container's resource.
func (c container) sizes() Sizes {
	if c.Resource == trial.CPU {
		return c.cpuSizes()
	}
	limit := c.memoryLimit()
	return Sizes{Request: c.memoryRequest(limit), Limit: limit, Tested: limit}
}

// setting says which value is being decided. A reason to keep today's value may apply to several settings.
type setting int

const (
	cpuRequest setting = 1 << iota
	cpuLimit
	// cpuRequestAndLimit is a CPU limit that the request will equal.
	cpuRequestAndLimit
	memoryRequest
	memoryLimit
	// requestAsLimit is a request that takes the amount of its limit.
	requestAsLimit
)

// draft is a value after the first two steps.
type draft struct {
	container
	setting setting
	needs   []need
	bounds  bounds
}

// decide returns the amount of one request or limit, with its explanations. It takes the largest of the amounts to
// cover (needs), the allowed minimums and, if there is a reason not to lower it, today's value. It then caps the result
// at the allowed maximum. A few reasons, such as an active VPA, also keep today's value from rising.
func (c container) decide(s setting, needs []need, allowed bounds) Value {
	d := draft{container: c, setting: s, needs: needs, bounds: allowed}
	floors, unchanged := d.floors()
	value := Value{Amount: floors[0].Amount, Floors: floors}

	// Without a test, a higher limit that a LimitRange or a VPA gives the live Pods is not copied into the manifest.
	if c.Untested && s == memoryLimit && floors[0].Source == trial.FromToday {
		value.Amount = c.goal.Before.Limit(c.Limit)
	}
	isLimit := s&(memoryLimit|cpuLimit|cpuRequestAndLimit) != 0
	if most := allowed.upperBound(floors); most > 0 && value.Amount > most && !(unchanged && isLimit) {
		value.Amount = most
		floors[0].Why += allowed.whyCut
	}
	return value
}

// floors returns all candidate amounts for a request or a limit, with the winner first. The candidates are what the
// container needs, the allowed minimums, and today's value if there is a reason to keep it. Normally the largest wins.
// If today's value may neither fall nor rise, today's value wins instead, and unchanged is true.
func (d draft) floors() (all []trial.Floor, unchanged bool) {
	needed := floorsOf(d.needs)
	required := d.bounds.owners
	kept, left := d.reasonsToKeep()

	all = slices.Concat(kept, needed, required)
	slices.SortStableFunc(all, func(a, b trial.Floor) int { return cmp.Compare(height(b), height(a)) })
	if least := d.bounds.least; least > 0 && (len(all) == 0 || least > height(all[0])) {
		lowerBound := trial.Floor{Source: trial.FromBounds, Amount: least, Why: "the least that is allowed"}
		all = slices.Insert(all, 0, lowerBound)
	}
	if left != nil {
		return slices.Insert(all, 0, *left), true
	}
	return all, false
}

// unlimited is the height of a limit that is not set.
const unlimited = math.MaxInt64

// height returns f.Amount for sorting, or the largest int64 if f.Amount is 0. An amount of 0 stands for "no limit",
// which allows more than any limit does.
func height(f trial.Floor) int64 { return cmp.Or(f.Amount, unlimited) }

// need is one amount that a value has to cover. The zero need asks for nothing.
type need struct {
	trial.Floor
	// aboveToday is true if the amount is too uncertain to raise today's value, and exceeds that value. The need is
	// then no floor, but a reason to keep today's value.
	aboveToday bool
}

// floorsOf returns the amounts among needs that a request or a limit must not fall below, each with its explanation. It
// skips the amounts that are 0, and those that are too uncertain to raise today's value.
func floorsOf(needs []need) []trial.Floor {
	var floors []trial.Floor
	for _, n := range needs {
		if n.Amount > 0 && !n.aboveToday {
			floors = append(floors, n.Floor)
		}
	}
	return floors
}

// exactly returns a minimum for a request or a limit, without rounding the amount. why and args are formatted into the
// explanation for the user.
func exactly(source trial.FloorSource, amount int64, why string, args ...any) need {
	return need{Floor: trial.Floor{Source: source, Amount: amount, Why: fmt.Sprintf(why, args...)}}
}

// roundedUp returns a minimum for a request or a limit, with the amount rounded up to the next value that Plimsoll may
// recommend. why and args are formatted into the explanation for the user. If the amount is not positive, it returns
// the zero value, which asks for nothing.
func (c container) roundedUp(source trial.FloorSource, amount float64, why string, args ...any) need {
	if amount <= 0 {
		return need{}
	}
	return exactly(source, c.roundUp(amount), why, args...)
}

// aboveToday returns a marker that keeps today's request or limit from being lowered, without raising it. Callers use
// the marker in place of an uncertain estimate that exceeds today's value. why is the explanation for the user.
func aboveToday(why string) need { return need{Floor: trial.Floor{Why: why}, aboveToday: true} }

// upToTodaysLimit returns amount, rounded up, as a minimum for the memory limit, explained by why followed by margin.
// If the amount exceeds today's limit, it instead returns a marker that only keeps today's limit from being lowered.
// Page cache and garbage fill any limit, so raising the limit for such an amount would raise it again in each run.
func (c container) upToTodaysLimit(amount float64, why, margin string) need {
	if today := c.todaysLimit(); today > 0 && c.roundUp(amount) > today {
		return aboveToday(why)
	}
	return c.roundedUp(trial.FromProduction, amount, "%s%s", why, margin)
}

// roundUp rounds an amount in millicores or bytes up to the next value that Plimsoll may recommend.
func (c container) roundUp(amount float64) int64 { return c.goal.Steps.RoundUp(c.Resource, amount) }

// sameAsLimit returns a request of the same amount as limit, with why as its explanation. If another controller sets
// the request, it returns today's request instead.
func (c container) sameAsLimit(limit int64, why string) Value {
	return c.decide(requestAsLimit, []need{exactly(trial.FromLimit, limit, "%s", why)}, bounds{})
}

// todaysLimit returns the limit of the manifest, or a higher limit that the live Pods were given. It returns 0 if
// there is no limit.
func (c container) todaysLimit() int64 {
	return max(c.goal.Before.Limit(c.Limit), c.Production.GivenLimit)
}

// todaysRequest returns today's request, or today's limit if no request is set, as Kubernetes does. For CPU the order
// is reversed if the new request has to equal the new limit: it returns today's limit, or the request if no limit is
// set.
func (c container) todaysRequest() int64 {
	request := c.goal.Before.Request(c.Limit)
	limit := c.goal.Before.Limit(c.Limit)
	if c.Resource == trial.CPU && !cpuMayBurst(c.goal, c.Container) {
		return cmp.Or(limit, request)
	}
	return cmp.Or(request, limit)
}

// requestIsLimit reports whether today's request equals today's limit.
func (c container) requestIsLimit() bool {
	limit := c.goal.Before.Limit(c.Limit)
	return limit > 0 && c.todaysRequest() == limit
}
