package reports

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// addSearch adds the result of tune.
func addSearch(d *document.Document, r Run) {
	result, _ := r.ended()
	d.Why, d.Tables = []string{whyFound(r)}, []document.Table{changesTable(r)}
	d.Facts = []string{Cost(r), whyDearer(r), cmp.Or(coldFact(r), filesFact(result))} // the result has room for one of them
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

// filesFact explains a memory limit of which a tenth or more is room for files: its margin looks far larger than the headroom.
func filesFact(result trial.Result) string {
	for _, e := range result.Evidence {
		if result.Verified && e.Files > 0 && e.Files >= e.Recommended/10 {
			return fmt.Sprintf("The memory limit of %s includes %s for program files, which a node's first Pod must cache.",
				Clean(e.Container), units.Memory(scenarios.Bytes(e.Files)))
		}
	}
	return ""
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
	return text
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
		t.Add(Clean(owner), Clean(setting), Clean(now), Clean(next), Clean(why))
		t.Mark(3, tone)
		last = cmp.Or(owner, last)
	}
	for _, a := range Answers(r) {
		if a.Recommended != nil && tuned(r.Goal, a.Container) {
			add(a.Container, a.name(), a.Resource.Text(a.Before), a.Resource.Text(*a.Recommended), briefReason(r, a))
		}
	}
	for _, a := range result.Advice {
		add(a.Container, a.Setting, cmp.Or(a.Now, notSet), cmp.Or(a.Suggest, notSet), "set it yourself; a soak passed with it")
	}
	for _, c := range result.Autoscalers {
		t.Head[0] = "For"
		for _, v := range c.Values {
			add(shortKind(c.Kind)+" "+c.Name, v.Name, cmp.Or(v.From, notSet), v.To, "fits the new requests; apply sets it too")
		}
	}
	return t
}

const notSet = "not set"

func shortKind(kind string) string {
	return strings.NewReplacer("HorizontalPodAutoscaler", "HPA", "VerticalPodAutoscaler", "VPA").Replace(kind)
}

// briefReason says in a few words where a recommended value comes from. The details have the whole reason.
func briefReason(r Run, a Answer) string {
	result, _ := r.ended()
	limit := trial.Limit{Container: a.Container, Resource: a.Resource}
	e, value := evidence(result, limit), *a.Recommended
	plus := func(base int64) string {
		if value <= base {
			return ""
		}
		return ", plus " + a.Resource.Text(value-base)
	}
	isLimit, used := a.Setting == "limit", int64((usedInSoak(r, a.Container)+scenarios.MiB/2)/scenarios.MiB*scenarios.MiB)
	searched, found := e.Request, e.Request == e.Recommended || e.LeastSafe > 0 // found: the search tried the request as a limit
	if isLimit {
		searched, found = e.Recommended, e.Warm == nil && e.LeastSafe == 0
	}
	switch {
	case !r.Goal.Derives(limit):
		return "not tuned"
	case searched > 0 && value > searched:
		return "raised to what the live Pods use"
	case a.Resource == trial.Memory && !result.Verified && value == a.Before:
		return "not lowered without a confirmation"
	case isLimit && value == 0:
		return "without a limit, bursts may use spare CPU"
	case isLimit && !found && value == a.Before:
		return "kept: a lower limit would save nothing"
	case isLimit && !found:
		return "leaves room above the request for bursts"
	case !isLimit && e.Warm != nil:
		warm := max(int64(math.Round(1000*e.Warm.AtPeak)), 1)
		return "it needs " + a.Resource.Text(warm) + " when warm" + plus(warm)
	case !isLimit && value == e.Recommended:
		return "the same as the limit"
	case !found && a.Resource == trial.Memory && used > 0:
		return "it used " + a.Resource.Text(used) + " in the soak" + plus(used)
	case !found:
		return "follows what it used"
	case e.Need == 0:
		return "a guess from what it used"
	}
	text := a.Resource.Text(e.Need) + " passed"
	switch failed := (Answer{Below: e.Below, Soak: e.Soak}).worst(); {
	case failed != nil && failed.Value >= e.Need && r.Goal.Job != nil:
		return fmt.Sprintf("%s failed in a confirming run%s", a.Resource.Text(failed.Value), plus(failed.Value))
	case failed != nil && failed.Value >= e.Need:
		return fmt.Sprintf("%s failed in a longer trial%s", a.Resource.Text(failed.Value), plus(failed.Value))
	case failed != nil:
		text += fmt.Sprintf(" (%s: %s)", a.Resource.Text(failed.Value), named(modes, failed.Mode))
	}
	return text + plus(e.Need)
}

// reasons has a sentence for each request and limit that was derived.
func reasons(r Run) (all []string) {
	result, _ := r.ended()
	for _, e := range result.Evidence {
		name := e.Container + " " + e.Resource.Name()
		all = append(all, name+" request "+e.RequestReason+".", fmt.Sprintf("%s limit %s: %s.", name, e.Resource.Text(e.Recommended), e.LimitReason))
	}
	return all
}
