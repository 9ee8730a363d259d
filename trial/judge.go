package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Judge says whether a trial passed, by what margin, and how it failed. The first of these that applies decides:
//
//  1. Other settings were tested, or the node interfered: inconclusive.
//  2. A container was killed, crashed or never became Ready: failed, whatever else is in doubt. So did one that thrashed and made the
//     generator late. A burst in which none was has passed if the workload recovered.
//  3. Any other doubt: inconclusive. Without one, a service that failed at the log-in before the load has failed.
//  4. An SLO was missed: failed. A trial that ended early failed only if its rest could not have saved the SLO. Inconclusive if a
//     replica had to request little CPU, or the load was too little, and no limit is near; or if the service refused the hits.
//  5. A value that an SLO needs is unknown: inconclusive.
//  6. A limit was used up although every SLO was met: failed. It may not hold tomorrow.
//  7. The load was too little: inconclusive.
//
// A failure on a machine whose CPUs others took is inconclusive. A stall and a leak test have rules of their own.
func Judge(goal Goal, step Step, o Observation) Verdict {
	j := newJudging(goal, step, o)
	if step.Purpose == LiveData || step.Purpose == Age {
		return j.leakTestVerdict()
	}
	if step.Soak() && o.Job == nil {
		j.growth = growthOf(goal, step, o, j.margins)
	}
	v := j.excused(j.verdict())
	v.Growth = j.growth
	if v.Judgement == Fail {
		v.Suspects = j.suspects(v.Culprit)
	}
	for _, m := range j.margins {
		v.Margins = append(v.Margins, m.Margin)
	}
	if goal.Application != nil && len(step.Parts) > 0 {
		v.Parts = goal.Application.judgeParts(step, o, v)
	}
	return v
}

type judging struct {
	goal    Goal
	step    Step
	o       Observation
	margins []sloMargin
	near    []nearLimit
	growth  []Growth
}

func newJudging(goal Goal, step Step, o Observation) *judging {
	goal = goal.HeldTo(step.Standard)
	goal.Replicas = cmp.Or(step.Replicas, goal.Replicas)
	o.Kills = inferOOM(goal, step, o)
	return &judging{goal: goal, step: step, o: o, margins: measure(goal, step, o), near: nearLimits(o, scenarios.TightestSLO(goal.SLOs[step.Scenario]))}
}

func (j *judging) verdict() Verdict {
	if j.o.Job != nil {
		return j.jobVerdict()
	}
	if j.step.Purpose == Stalled {
		return j.stallVerdict()
	}
	for _, ask := range []func() (Verdict, bool){
		j.voided, j.killed, j.neverReady, j.thrashed, j.recovered, j.doubted, j.endedEarly, j.noStandard,
		j.missed, j.usedUp, j.littleLoad,
	} {
		if v, answered := ask(); answered {
			return v
		}
	}
	return Verdict{Judgement: Pass, Why: j.whyPassed(), UsedUp: j.usedUpAtMax()}
}

func inconclusive(format string, args ...any) (Verdict, bool) {
	return Verdict{Judgement: Inconclusive, Why: fmt.Sprintf(format, args...)}, true
}

// mistaken ends a search: only the user can correct the scenario file.
func mistaken(d Doubt) (Verdict, bool) {
	return Verdict{Judgement: Inconclusive, Why: d.Text, Fix: "Correct the scenario file, and start again."}, true
}

func fail(f failure) (Verdict, bool) {
	return Verdict{Judgement: Fail, Mode: f.mode, Culprit: f.culprit, Why: f.why}, true
}

// differs is true if there is a limit in force where none is under test, or none where there is.
func (j *judging) differs(l Limit, inForce int64) bool {
	return j.step.Settings.Limit(l) > 0 != (inForce > 0) && !j.goal.Open(j.step.Settings, l)
}

func (j *judging) voided() (Verdict, bool) {
	for _, d := range j.o.Invalid {
		switch d.Kind {
		case UnlikeLive: // its text has the remedy
			return Verdict{Judgement: Inconclusive, Why: d.Text, Fix: "Then run it again."}, true
		case HitsRefused:
			return mistaken(d)
		case Elsewhere:
			if !j.o.NeverReady { // else a limit may have kept it from listening here
				return mistaken(d)
			}
		case SettingsDiffer, NodeDisturbed, NotReached:
			return inconclusive("%s", cmp.Or(d.Text, string(d.Kind)))
		}
	}
	for _, k := range j.o.Kills {
		if k.Kind == NodeOOM {
			return inconclusive("%s was killed for the node's memory, not for its limit", j.replica(k.Container, k.Replica))
		}
	}
	for _, c := range j.o.Containers {
		_, ok := j.step.Settings.Of(c.Container)
		if ok && (j.differs(Limit{c.Container, CPU}, int64(c.CPULimit)) || j.differs(Limit{c.Container, Memory}, int64(c.MemoryLimit))) && !j.o.Has(CountersMissing) { // a limit that could not be read is not a different one
			return inconclusive("%s did not run with the limits under test", j.replica(c.Container, c.Replica))
		}
	}
	return Verdict{}, false
}

func (j *judging) killed() (Verdict, bool) {
	for _, m := range j.margins {
		switch {
		case !m.missed():
		case m.Metric == metric.OOMKills:
			return fail(j.oomFailure(m))
		case m.Metric == metric.Restarts:
			seen := killsOf(j.o.Kills, "", 0, hasCause)
			if holds(*m.slo, float64(len(seen))) {
				return inconclusive("%s restarted for an unknown reason", j.replica(m.Container, m.Replica))
			}
			return fail(j.endFailure(seen[0]))
		}
	}
	return Verdict{}, false
}

// thrashed fails a trial whose only doubt is a late generator: reading pages back slows the whole machine, and would again.
func (j *judging) thrashed() (Verdict, bool) {
	other := func(d Doubt) bool {
		return d.Kind != GeneratorBound && d.Kind != LittleCPU && d.Kind != LittleLoad && d.Kind != tooShort
	}
	if len(j.near) == 0 || j.near[0].mode != Thrashing || !j.o.Has(GeneratorBound) || slices.ContainsFunc(j.o.Invalid, other) || !j.goal.mayGrow(j.step.Settings, j.near[0].Limit) {
		return Verdict{}, false
	}
	return fail(failure{Thrashing, &j.near[0].Limit, j.near[0].text + "; the load generator was late too"})
}

// doubted ignores that a trial was short if it ended early because it was lost.
func (j *judging) doubted() (Verdict, bool) {
	for _, d := range j.o.Invalid {
		if d.Kind == LittleCPU || d.Kind == LittleLoad || (d.Kind == GeneratorBound && j.repliesAreWrong()) {
			continue
		}
		if d.Kind == tooShort && !j.o.Complete {
			if _, why := j.lost(); why != "" {
				continue
			}
		}
		return inconclusive("%s", cmp.Or(d.Text, string(d.Kind)))
	}
	if j.o.NotBegun != "" {
		return j.failedBy(nil, j.o.NotBegun)
	}
	if why, fix := j.refused(0.5); why != "" { // whatever the SLOs are
		return Verdict{Judgement: Inconclusive, Why: why, Fix: fix}, true
	}
	slos, ok := j.goal.SLOs[j.step.Scenario]
	if !ok {
		return inconclusive("the SLOs of scenario %q are not known", j.step.Scenario)
	}
	if j.o.Load == nil && (len(slos) == 0 || slices.ContainsFunc(slos, func(s scenarios.SLO) bool { return s.Metric.OfHits() })) {
		return inconclusive("no load was run")
	}
	return Verdict{}, false
}

func (j *judging) endedEarly() (Verdict, bool) {
	if j.o.Complete {
		return Verdict{}, false
	}
	if slo, why := j.lost(); why != "" {
		return j.failedBy([]scenarios.SLO{slo}, why)
	}
	return inconclusive("ended after %s of %s, too early to judge%s",
		units.Time(j.o.Warmup+j.o.Window), units.Time(j.o.Planned), prefixed(": ", j.o.Stopped))
}

func (j *judging) missed() (Verdict, bool) {
	var slos []scenarios.SLO
	var texts []string
	unknown := -1
	for i, m := range j.margins {
		switch {
		case m.missed():
			slos, texts = append(slos, *m.slo), append(texts, marginText(m.Margin))
		case m.slo != nil && m.Met == nil && unknown < 0:
			unknown = i
		}
	}
	switch {
	case len(slos) > 0:
		return j.failedBy(slos, strings.Join(texts, ", "))
	case unknown >= 0:
		return inconclusive("%s can't be judged: %s", j.margins[unknown].Name, j.margins[unknown].Unknown)
	}
	return Verdict{}, false
}

// failedBy is a failure by missed SLOs, unless the node may have had no CPU to spare, or the load was broken.
func (j *judging) failedBy(missed []scenarios.SLO, why string) (Verdict, bool) {
	least := 1.0
	for _, s := range missed {
		least = min(least, forgiven(s))
	}
	if refused, fix := j.refused(least); refused != "" {
		return Verdict{Judgement: Inconclusive, Why: why + "; " + refused, Fix: fix}, true
	}
	if at := slices.IndexFunc(j.o.Invalid, func(d Doubt) bool { return d.Kind == LittleCPU || d.Kind == LittleLoad }); at >= 0 && len(j.near) == 0 {
		return inconclusive("%s, and no limit explains it; %s", why, j.o.Invalid[at].Text)
	}
	return fail(j.sloFailure(missed, why))
}

// usedUp ignores a limit at its upper bound: see usedUpAtMax.
func (j *judging) usedUp() (Verdict, bool) {
	for _, near := range j.near {
		if near.mode != "" && j.goal.mayGrow(j.step.Settings, near.Limit) {
			return fail(failure{near.mode, &near.Limit, near.text + "; the SLOs were still met"})
		}
	}
	return Verdict{}, false
}

// littleLoad voids a pass: more hits might have failed it.
func (j *judging) littleLoad() (Verdict, bool) {
	for _, d := range j.o.Invalid {
		if d.Kind == LittleLoad {
			return inconclusive("%s", d.Text)
		}
	}
	return Verdict{}, false
}

// usedUpAtMax describes a searched limit that is used up at its upper bound.
func (j *judging) usedUpAtMax() string {
	found, _ := lists.Find(j.near, func(near nearLimit) bool {
		return near.mode != "" && slices.ContainsFunc(j.goal.Limits, func(l Searched) bool { return l.Limit == near.Limit })
	})
	return found.text
}

// whyPassed names the SLO nearest its bound, and growth that was found.
func (j *judging) whyPassed() string {
	why, most := "every SLO met", -1.0
	if j.step.Standard.open() {
		why = "it proposes the SLOs " + Standard{SLOs: SLOsThatFit(j.o.Load)}.String()
	}
	for _, m := range j.margins {
		if m.slo != nil && m.Bound > 0 && *m.Ratio > most {
			why, most = "every SLO met; "+marginText(m.Margin), *m.Ratio
		}
	}
	if g, found := lists.Find(j.growth, func(g Growth) bool { return g.Trend == Grows }); found {
		return why + "; " + g.Why
	}
	if j.o.Settled && j.step.Settle != nil && j.step.Settle.Sizing {
		why += "; it had settled after " + units.Time((j.o.Warmup + j.o.Window).Round(time.Second))
	}
	return why
}

// suspects are the culprit and the limits that explain the failure almost as well.
func (j *judging) suspects(culprit *Limit) []Limit {
	var all []Limit
	if culprit != nil {
		all = append(all, *culprit)
	}
	for _, near := range j.near {
		if near.weight >= j.near[0].weight-0.5 && !slices.Contains(all, near.Limit) {
			all = append(all, near.Limit)
		}
	}
	return all
}

// limit returns nil if the step sets no such limit.
func (j *judging) limit(container string, r Resource) *Limit {
	l := Limit{container, r}
	if j.step.Settings.Limit(l) <= 0 {
		return nil
	}
	return &l
}
