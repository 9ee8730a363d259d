package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

var checked = map[trial.Judgement]string{
	trial.Pass:         "The limits hold",
	trial.Fail:         "The check failed",
	trial.Inconclusive: "The check could not be measured",
}

// finding is like "regression: p99 response time 18% worse … (trials 1–4)".
func finding(f baseline.Finding) string {
	if len(f.Trials) == 0 {
		return fmt.Sprintf("%s: %s", f.Rule, clean(f.Text))
	}
	return fmt.Sprintf("%s: %s (%s)", f.Rule, clean(f.Text), trialsText(f.Trials))
}

// Next is what to do after the first answer about a workload.
type Next struct {
	// Command finds tested values, in about Time.
	Command string        `json:"command"`
	Time    time.Duration `json:"time_ns"`
}

// addCheck adds the result of a check.
func addCheck(d *document.Document, r Run) {
	c := *r.Check
	d.Why, d.Facts = []string{whyChecked(r)}, []string{Cost(r)}
	if line := leakLine(r); isNamedLeak(r) {
		d.Why = []string{line}
	} else if line != "" {
		d.Why = append(d.Why, line)
	} else if c.Judgement == trial.Pass && looksLevel(r) {
		d.Why = append(d.Why, "This check does not look for slow leaks. The check of a release does, and so does tune.")
	}
	var spare []string
	_, leaks := c.LeakTest.Leak()
	isLeak := func(f baseline.Finding) bool { return f.Rule == baseline.Growth && f.Error }
	for i, f := range c.Findings {
		switch {
		case f.Rule == baseline.Regression, f.Error && i == 0: // the table or the verdict has it
		case leaks && i == slices.IndexFunc(c.Findings, isLeak): // so has the line on the leak
		case f.Shared:
			d.Facts = append(d.Facts, "The base version has this risk too: "+clean(f.Text)+".")
		case f.Error:
			d.Warnings = append(d.Warnings, document.Warning{Level: document.Error, Text: f.Text})
		case f.Rule == baseline.Growth:
			d.Warn(f.Text + "; look for a leak, or for a heap or a cache that is still filling")
		default:
			spare = append(spare, f.Text)
		}
	}
	addChange(d, r)
	usage, guessed := usageTable(r)
	if d.Tables = []document.Table{usage}; len(c.Differences) > 0 {
		d.Tables[0] = differenceTable(slices.DeleteFunc(slices.Clone(c.Differences), func(x baseline.Difference) bool { return !x.Worse && !x.Better && !x.Main() }), false)
		d.Detail(document.Section{Title: "All figures against the baseline", Tables: []document.Table{differenceTable(c.Differences, true)}})
		if r.Goal.Release != nil { // whether a release fits is the verdict, so its usage is no detail
			d.Tables = append(d.Tables, usage)
		} else {
			d.Detail(document.Section{Title: "Usage", Tables: []document.Table{usage}})
		}
	}
	d.Detail(document.Section{Title: "How far to trust it", Lines: sentences(slices.DeleteFunc(slices.Clone(c.Notes), func(note string) bool { return slices.Contains(r.Warnings, note) }))})
	d.Detail(document.Section{Title: "Requests and limits above twice the usage", Lines: spare})
	if guessed != "" && r.Next != nil && assumed(r) == "" {
		d.Detail(document.Section{Title: "YAML", Code: []document.Code{{Label: "A guess from what it used; not tested", Text: guessed}}})
	}
}

// whyChecked is the sentence below the verdict.
func whyChecked(r Run) string {
	c := r.Check
	last, _ := lastOf(r.scenarioTrials())
	p99, known := last.Observation.Load.Quantile(0.99)
	switch {
	case c.FailsBy(baseline.Regression) && c.Change != nil:
		return "The scenario file fails such a change, with check.fail_on_change."
	case c.FailsBy(baseline.Regression):
		return "This version is worse than the baseline, by more than the noise."
	case c.Judgement != trial.Pass:
		// The cause keeps its first letter, because the cause may begin with the name of a container.
		return "Cause: " + strings.TrimSuffix(fault.InOneLine(c.Why), ".") + "."
	case r.Next != nil && known:
		return fmt.Sprintf("Every SLO held in one short trial: %s, with a p99 of %s.", perPod(r.Goal, last.Observation.Load.Throughput), units.Time(p99.Time))
	}
	return sentence(c.Why)
}

// usedOfNeed is about how much a service uses of the least limit with which it holds its SLOs.
const usedOfNeed = 0.96

// usageTable has what the tuned containers used, and the requests that a search may find. guessed has these as YAML. A container that
// failed may have wanted more than it got, so only a check that passed guesses.
func usageTable(r Run) (t document.Table, guessed string) {
	t = document.Table{Head: []string{"Container", "Resource", "Request", "Limit", "Used at most", "Of request"}, Amounts: true, Words: []int{1},
		Note: "Usage includes the page cache and, where measured, the start."}
	guesses := r.Check.Judgement == trial.Pass && !r.work().greedy && !hadLittleData(r)
	soak, _ := lastOf(r.Trials, func(t trial.Trial) bool { return t.Step.Soak() })
	showsWarmCPU := r.Goal.Release != nil && soak.Step.Soak() && soak.Observation.Complete
	if showsWarmCPU { // the verdict on a release does not count its start against the CPU request
		t.Head[4] = "Used"
		t.Note = "CPU is the mean of the warm service. Memory is the peak, with the page cache."
	}
	if guesses {
		t.Head = append(t.Head, "Untested estimate")
	}
	for _, s := range r.Goal.Before {
		if !tuned(r.Goal, s.Container) || len(r.Trials) == 0 || trial.IsUnreached(r.Trials, s.Container) {
			continue
		}
		cores, memory := baseline.MostUsed(r.Trials, s.Container)
		underLoad := baseline.MostCoresUnderLoad(r.Trials, s.Container)
		if math.IsNaN(cores) { // a kubelet seldom has a sample of the instant at which a Pod became Ready
			cores = underLoad
		}
		warm := policy.UsedIn(r.Goal, soak, trial.Limit{Container: s.Container, Resource: trial.CPU})
		if showsWarmCPU && warm > 0 {
			cores = warm / 1000
		}
		var requests []string
		for _, x := range []struct {
			trial.Resource
			owner                  string
			used, needed, headroom float64
		}{
			// A start takes all the CPU that it gets, so the CPU request does not have to cover the start.
			{trial.CPU, s.Container, cores * 1000, underLoad * 1000, r.Goal.Tuning.Headroom.CPU},
			{trial.Memory, "", memory, memory, r.Goal.Tuning.Headroom.Memory},
		} {
			l := trial.Limit{Container: s.Container, Resource: x.Resource}
			request, used, share, found := r.Goal.Before.Request(l), "not known", "", ""
			if !math.IsNaN(x.used) {
				least := max(x.needed/usedOfNeed*(1+x.headroom), float64(floorOf(r.Goal, l)))
				guess := r.Goal.Steps.RoundUp(x.Resource, least)
				used, found = usageText(x.Resource, x.used), "about "+x.Text(guess)
				if request > 0 {
					share = units.Percent(x.used / float64(request))
				}
				requests = append(requests, fmt.Sprintf("%s: %s", x.Resource, x.Text(guess)))
			}
			if math.IsNaN(x.used) && x.Resource == trial.Memory && wasOOMKilled(r, s.Container) {
				used = "all of its limit"
			}
			t.Add([]string{clean(x.owner), x.Name(), x.Text(request), x.Text(r.Goal.Before.Limit(l)), used, share, found}[:len(t.Head)]...)
		}
		if len(requests) > 0 && guesses {
			guessed += fmt.Sprintf("resources: # %s\n  requests: {%s}\n", clean(s.Container), strings.Join(requests, ", "))
		}
	}
	return t, guessed
}

// wasOOMKilled reports whether a trial has killed the container at its memory limit, which loses its last counters.
func wasOOMKilled(r Run, container string) bool {
	return slices.ContainsFunc(r.Trials, func(t trial.Trial) bool {
		isKill := t.Verdict.Mode == trial.OOM || t.Verdict.Mode == trial.OOMStart
		return isKill && t.Verdict.Culprit != nil && t.Verdict.Culprit.Container == container
	})
}

// usageText takes millicores or bytes. Unlike a setting, usage is rounded, and may be 0.
func usageText(r trial.Resource, used float64) string {
	if r == trial.Memory {
		return units.Memory(scenarios.Bytes(used))
	}
	return units.Cores(used / 1000)
}

// floorOf is the least request that the goal allows.
func floorOf(g trial.Goal, l trial.Limit) int64 {
	floor := int64(0)
	for _, r := range g.Ranges {
		if r.Resource == l.Resource && (r.Container == "" || r.Container == l.Container) {
			floor = max(floor, r.Min)
		}
	}
	return floor
}
