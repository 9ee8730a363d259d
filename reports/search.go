package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// addSearch adds the result of tune.
func addSearch(d *document.Document, r Run) {
	result, _ := r.ended()
	d.Why = []string{whyFound(r)}
	if line := leakLine(r); leakHeadline(r) != "" {
		d.Why = []string{line, leakAdvice + " No memory request or limit is lowered."}
	} else if line != "" {
		d.Why = append(d.Why, line)
	}
	if busy := lists.Count(r.Trials, trial.Trial.OnBusyMachine); busy > 0 && result.Verified {
		const text = "Other work on the machine spoilt %s, and may have raised the CPU usage in others."
		d.Why = append(d.Why, fmt.Sprintf(text, units.Count(busy, "trial")))
	}
	d.Tables = []document.Table{changesTable(r)}
	d.Facts = []string{Cost(r), whyDearer(r), reservedFact(r), spareCPUFact(r)}
	basis := append(derivedSLOs(r), basisFact(r)...)
	if !result.Verified { // the SLOs may be the reason
		d.Why = append(d.Why, derivedSLOs(r)...)
		basis = nil
	}
	addUntested(d, r)
	d.Detail(document.Section{Title: "What the values rest on", Lines: basis})
	d.Detail(document.Section{Title: safeLimitsTitle, Lines: safeLimits(r)})
	if result.Covered != "" {
		d.Detail(document.Section{Title: "What was tested", Lines: append([]string{"Tested with: " + result.Covered + ".", "Not tested: " + result.NotCovered + "."}, confirmingLines(r)...)})
	}
	d.Detail(document.Section{Title: "Evidence", Lines: reasons(r), Tables: []document.Table{evidenceTable(r)}})
	if s := saving(r); s != nil && s.all != "" {
		d.Detail(document.Section{Title: "Over all replicas", Lines: []string{s.all}})
	}
	d.Detail(document.Section{Title: "Settings of the runtime", Lines: advices(r)})
	d.Detail(document.Section{Title: "YAML", Code: pasted(r)})
}

// basisFact says which values of a live workload rest on production too.
func basisFact(r Run) []string {
	result, _ := r.ended()
	if !result.Verified || r.Origin == nil {
		return nil
	}
	var both []string
	p := ProposalOf(r, trial.Proposal{})
	for _, v := range p.Values {
		if v.RestsOn == trial.OnBoth {
			both = append(both, qualifiedName(p, v))
		}
	}
	if len(both) == 0 {
		return []string{"All values rest on the test alone."}
	}
	source := "production"
	if result.OnlyTested {
		source = "the present usage of the live Pods"
	}
	const text = "All values rest on the test, and these on %s too: %s."
	return []string{fmt.Sprintf(text, source, strings.Join(both, ", "))}
}

// whyFound is the sentence below the verdict.
func whyFound(r Run) string {
	result, _ := r.ended()
	var soak, longest time.Duration // only the last soak surely ran at the final values
	for _, t := range r.Trials {
		if t.Step.Soak() && passed(t) {
			soak = (t.Observation.Warmup + t.Observation.Window).Round(time.Second)
			longest = max(longest, soak)
		}
	}
	if result.Outcome != trial.Derived || soak == 0 || r.File.PeakRate() == 0 {
		return sentence(result.Why)
	}
	text := fmt.Sprintf("Every scenario passed at these limits, with up to %s and a soak of %s.",
		perPod(r.Goal, r.File.PeakRate()), units.Time(soak))
	if longest > soak {
		text += " An earlier soak lasted " + units.Time(longest) + "."
	}
	return text + ageText(r)
}

// ageText returns a sentence that says how far the service was aged when its requests were measured. It returns "" if
// nobody has looked whether the service shares a dependency.
func ageText(r Run) string {
	soak, _ := lastOf(r.Trials, func(t trial.Trial) bool { return passed(t) && t.Step.Settle != nil })
	switch o := soak.Observation; {
	case o.WasAged():
		return fmt.Sprintf(" The service was first aged by %s, the traffic of %s.",
			units.Count(int(o.Aged.Hits), "request"), units.Time(o.Aged.Traffic.Round(time.Minute)))
	case o.Aged != nil:
		return " The service was not aged, because " + clean(o.Aged.Discarded) + "."
	case o.Isolated != nil && !*o.Isolated && o.Load != nil:
		return fmt.Sprintf(" The service shares a dependency, so only the soak's %s have aged it.",
			units.Count(int(o.Load.Hits), "request"))
	case o.Isolated != nil && o.Load != nil:
		return fmt.Sprintf(" The service got no faster load, so only the soak's %s have aged it.",
			units.Count(int(o.Load.Hits), "request"))
	}
	return ""
}

// slowGrowth has a sentence for each container whose memory still rose at the end of the last soak that waited for it.
func slowGrowth(r Run) (all []string) {
	soak, _ := lastOf(r.Trials, func(t trial.Trial) bool { return passed(t) && t.Step.Settle != nil && t.Step.PlateauIn == 0 })
	for _, g := range soak.Verdict.Growth {
		if g.Trend == trial.Slow && trialsTone(r) == document.Good {
			all = append(all, clean("At the end of the soak, "+g.Why+"."))
		}
	}
	return all
}

// changesTable has all that the user has to set: requests and limits, autoscalers, and runtimes. It has no rows if the search found nothing.
func changesTable(r Run) document.Table {
	result, _ := r.ended()
	t := document.Table{Head: []string{"Container", "Setting", "Now", "New", "Why"}, Amounts: true, Words: []int{1, 4}}
	tone, last := document.Good, ""
	if !result.Verified {
		t.Head[3], tone = "Not confirmed", document.Doubt
	}
	add := func(owner, setting, now, next, why string) {
		if owner == last {
			owner = ""
		}
		t.Add(clean(owner), clean(setting), clean(now), clean(next), clean(why))
		if now != next {
			t.Mark(3, tone)
		}
		last = cmp.Or(owner, last)
	}
	for _, a := range answersOf(r) {
		if a.Recommended == nil || !tuned(r.Goal, a.Container) {
			continue
		}
		isFurtherRow := a.Container == last
		now, next := a.Resource.Text(a.Before), a.Resource.Text(*a.Recommended)
		add(a.Container, a.name(), now, next, winningFloor(r, a))
		safe := evidence(result, trial.Limit{Container: a.Container, Resource: a.Resource}).Safe
		if a.Setting == "limit" && failsInStall(safe) {
			t.Mark(3, document.Doubt)
			t.Essential()
		} else if isFurtherRow && now == next {
			t.Minor()
		}
	}
	for _, a := range result.Advice {
		add(a.Container, a.Setting, cmp.Or(a.Now, notSet), cmp.Or(a.Suggest, notSet), "set it yourself; a soak passed with it")
		t.Essential()
	}
	for _, c := range result.Autoscalers {
		t.Head[0] = "For"
		for _, v := range lists.Map(c.Values, trial.ChangedValue.AsAbsolute) {
			add(shortKind(c.Kind)+" "+c.Name, v.Name, cmp.Or(v.From, notSet), v.To, whyChanged(v, result.Peak))
			t.Essential()
		}
	}
	return t
}

const notSet = "not set"

func shortKind(kind string) string {
	return strings.NewReplacer("HorizontalPodAutoscaler", "HPA", "VerticalPodAutoscaler", "VPA").Replace(kind)
}

// winningFloor says where a recommended value comes from. The results of earlier versions have no floors, and a longer reason instead.
func winningFloor(r Run, a Answer) string {
	limit := trial.Limit{Container: a.Container, Resource: a.Resource}
	switch e := evidence(r.result(), limit); {
	case !r.Goal.Derives(limit):
		return "not tuned"
	case a.Setting == "limit":
		return e.LimitReason
	case len(e.RequestFloors) > 0:
		return e.RequestFloors[0].Why
	default: // an earlier version has stored it
		return e.RequestReason
	}
}

// reasons has a sentence for each request and limit that was derived, and one for each floor that did not win.
func reasons(r Run) (all []string) {
	result, _ := r.ended()
	for _, e := range result.Evidence {
		name := e.Container + " " + e.Resource.Name()
		add := func(amount int64, winner string, floors []trial.Floor) {
			all = append(all, name+winner+".")
			for _, f := range floors[min(1, len(floors)):] {
				sentence := "  Another reason needs only %s: %s."
				if amount > 0 && f.Amount > amount {
					sentence = "  Another reason needs %s, which is not covered: %s."
				}
				all = append(all, fmt.Sprintf(sentence, e.Resource.Text(f.Amount), f.Why))
			}
		}
		add(e.Request, " request "+e.RequestReason, e.RequestFloors)
		add(e.Recommended, fmt.Sprintf(" limit %s: %s", e.Resource.Text(e.Recommended), e.LimitReason), e.Floors)
		switch s := e.Safe; {
		case s != nil && s.Stall != nil && (s.Stall.Unmeasured != "" || failsInStall(s)):
		case s != nil && int64(s.Least) == e.Recommended: // the first sentence has said so
		case s != nil:
			all = append(all, fmt.Sprintf("  The lowest safe limit is %s: %s.", e.Resource.Text(int64(s.Least)), s.Why))
		case e.LeastSafe > 0 && len(e.Floors) > 0 && e.Warm == nil:
			all = append(all, fmt.Sprintf("  The lowest safe limit is %s.", e.Resource.Text(e.LeastSafe)))
		}
	}
	return slices.Compact(all) // a live Pod's peak and its usage can give the same sentence
}
