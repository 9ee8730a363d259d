package loadgen

import (
	"container/heap"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// The schedule plans the first step of each visit. Every later step is planned when the step before it has ended ok,
// and then waits in the dispatcher. So the engines send a step like any other hit.

// newSteps compiles the steps of one visit, or a single request.
func newSteps(t scenarios.Traffic, steps []scenarios.Hit, base *url.URL, n *vocabulary) ([]hitKind, error) {
	unique := n.unique
	defer func() {
		n.unique = unique
		n.saved = nil
	}()
	session := sessionState{loggedIn: t.Login != nil, inCookie: t.Login.KeepsCookies()}
	var kinds []hitKind
	var problems []error
	for i, hit := range steps {
		kind, err := newKind(hit, base, t.Protocol, n)
		if err == nil && hit.Path != "" && base.RawQuery != "" {
			err = fmt.Errorf("has path %q while the url has a query; put the query into the path", hit.Path)
		}
		if err == nil && t.Protocol == scenarios.GRPCP && hit.Visit != "" {
			err = errors.New("is a step of a visit, and those are for HTTP")
		}
		if err != nil {
			problems = append(problems, fmt.Errorf("request %q: %w", hit.Name, err))
		}
		kind.isStep = hit.Visit != ""
		kind.stepsLeft = len(steps) - 1 - i
		kind.pause = hit.Pause
		if t.Protocol != scenarios.GRPCP {
			kind.loginPage = session.checkFor(steps[i:], len(kind.cookie) > 0)
		}
		if kind.loginPage.form {
			kind.keep = max(kind.keep, longestPage)
		}
		if kind.isStep && len(hit.Status) == 0 && kind.writes() && (hit.Name == LoginName || submitsLogin(hit)) {
			kind.expected.add(302) // the usual answer to a log-in form; loginPage finds a refusal
			kind.expected.add(303)
		}
		if t.Users != nil || kind.isStep || t.Login.KeepsCookies() {
			kind.leaveCookiesToUsers()
		}
		kinds = append(kinds, kind)
		n.unique = splitMix64(n.unique) // each step has its own {{.uuid}}
	}
	markHeaderValues(kinds)
	markTargetForms(kinds)
	return kinds, errors.Join(problems...)
}

// stepsFrom returns the kind with that index, and the steps that follow it.
func stepsFrom(kinds []hitKind, first int) []hitKind {
	return kinds[first : first+1+kinds[first].stepsLeft]
}

// firstSteps returns the indexes of the kinds that a schedule begins: single requests, and first steps.
func firstSteps(kinds []hitKind) []int {
	var all []int
	for i := 0; i < len(kinds); i += 1 + kinds[i].stepsLeft {
		all = append(all, i)
	}
	return all
}

// scheduleOfVisits returns the scenario with the rates at which visits and single requests begin.
func scheduleOfVisits(s scenarios.Scenario, t scenarios.Traffic) scenarios.Scenario {
	if !t.HasVisits() {
		return s
	}
	var begun, sent float64
	for _, steps := range scenarios.Visits(t.Hits) {
		begun += steps[0].Weight
		sent += steps[0].Weight * float64(len(steps))
	}
	s.Stages = slices.Clone(s.Stages)
	for i := range s.Stages {
		stage := &s.Stages[i]
		stage.From *= begun / sent
		stage.To *= begun / sent
		stage.Amplitude *= begun / sent
	}
	return s
}

// waitingSteps is a heap of the steps that wait for their planned instant.
type waitingSteps []hitState

func (w waitingSteps) Len() int           { return len(w) }
func (w waitingSteps) Less(i, j int) bool { return w[i].planned < w[j].planned }
func (w waitingSteps) Swap(i, j int)      { w[i], w[j] = w[j], w[i] }
func (w *waitingSteps) Push(step any)     { *w = append(*w, step.(hitState)) }

func (w *waitingSteps) Pop() any {
	last := len(*w) - 1
	step := (*w)[last]
	*w = slices.Delete(*w, last, last+1)
	return step
}

// planNextStep plans the step after hit, for the same replica. A visit that is under way ends with the schedule.
func (d *dispatcher) planNextStep(hit *hitState) {
	planned := d.now() + d.traffic.kinds[hit.kind].pause
	if planned < d.end {
		heap.Push(&d.waiting, hitState{
			number: hit.number, kind: hit.kind + 1, row: hit.row, replica: hit.replica, visit: hit.visit,
			planned: planned, firstByte: notSent, reusesRow: hit.reusesRow,
		})
	}
}

// takeStep removes the step that is due first.
func (d *dispatcher) takeStep() hitState {
	step := heap.Pop(&d.waiting).(hitState)
	step.stage = d.stages.at(step.planned)
	return step
}

// leastOfPlan is the share of the planned requests below which a load of visits can't pass.
const leastOfPlan = 0.75

// judgeVisits tells if the load was too short for its visits: it reaches its rate only when the first visits end.
func judgeVisits(plan Plan, r *Result) {
	if !plan.Traffic.HasVisits() || plan.Closed || !r.Complete {
		return
	}
	planned := 0.0
	var start time.Duration
	for _, stage := range plan.Scenario.Stages {
		planned += hitsIn(stage) - hitsUntil(stage, min(max(plan.Scenario.Warmup-start, 0), stage.For).Seconds())
		start += stage.For
	}
	planned /= float64(max(plan.Of, 1))
	explained := r.Hits // and the steps that failed visits have left out
	for i, first := 0, 0; i < len(r.Kinds); i++ {
		if visit := plan.Traffic.Hits[i].Visit; visit == "" || visit != plan.Traffic.Hits[first].Visit {
			first = i
		}
		explained += failedIn(r.Kinds[first:i])
	}
	// Random arrivals and the visits at both ends of the window make the count vary.
	const fewest = 20
	if planned >= fewest && float64(explained) < leastOfPlan*planned {
		r.TooLittle = fmt.Sprintf("only %s of the planned requests were due, because the visits take too long for "+
			"this load; give it a warmup as long as a visit (they pause for up to %s)",
			units.Percent(float64(r.Hits)/planned), units.Time(plan.Traffic.LongestVisit()))
	}
}

func failedIn(kinds []KindResult) (failed int64) {
	for _, k := range kinds {
		failed += sumOf(k.Outcomes) - k.Outcomes[OK]
	}
	return failed
}
