package reports

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Member is what a run of an application knows of one workload, besides its goal and its trials.
type Member struct {
	Workload scenarios.Workload `json:"workload"`
	Origin   *trial.Origin      `json:"origin,omitempty"`
	Compat   *Compat            `json:"compat,omitempty"`
}

var errApplication = errors.New("this result is for several workloads, and this format holds one: use \"plimsoll apply\", or \"plimsoll apply --to\" for Git")

// Parts has a run for each workload of an application, as if it had been tested alone. Its rates are those at the entry. A run of one
// workload has no parts.
func (r Run) Parts() (all []Run) {
	a := r.Goal.Application
	if a == nil {
		return nil
	}
	whole, _ := r.ended()
	for i, w := range a.Workloads {
		part := Run{Version: r.Version, RunID: r.RunID, Started: r.Started, Simulated: r.Simulated, Machine: r.Machine, File: r.File, Goal: w.Goal,
			Trials: a.Trials(i, r.Trials), Saved: r.Saved}
		if i < len(r.Members) {
			part.File.Workload, part.Origin, part.Compat = r.Members[i].Workload, r.Members[i].Origin, r.Members[i].Compat
		}
		part.File.Workload.Name, part.File.Tuning, part.Goal.Scenarios = w.Name, w.Goal.Tuning, r.Goal.Scenarios
		if i < len(whole.Parts) {
			own := whole.Parts[i]
			own.Verified = own.Verified && whole.Verified
			own.Advice = trial.OwnOf(w, whole.Advice, func(a *trial.RuntimeAdvice) *string { return &a.Container })
			part.Result = &trial.Step{Reason: own.Why, Result: &own}
		}
		all = append(all, part)
	}
	return all
}

// Kept is true for a workload of an application that gets no new values.
func (r Run) Kept() bool {
	result, _ := r.ended()
	return result.Outcome == trial.Kept
}

// addApplication turns the document of a search or a check into that of an application.
func addApplication(d *document.Document, r Run) {
	a, parts := r.Goal.Application, r.Parts()
	if result, _ := r.ended(); r.searches() {
		for _, part := range parts {
			d.Detail(document.Section{Title: "Values of " + part.File.Workload.Name, Tables: []document.Table{changesTable(part)}, Code: pasted(part)})
		}
		d.Tables, d.Facts = []document.Table{workloadsTable(r, parts)}, []string{Cost(r)}
		if len(result.Unsettled) > 0 || result.Outcome == trial.Infeasible {
			d.Next = append(d.Next, advice("to size the other workloads meanwhile, name this one with --keep")...)
		}
		for _, c := range result.Autoscalers {
			d.Facts = append(d.Facts, "apply also changes "+ChangeText(c)+".")
		}
		d.Facts = append(d.Facts, untestedLossFact(parts))
		for _, advice := range result.Advice {
			d.Facts = append(d.Facts, "Set this yourself in "+advised(advice)+".")
		}
	}
	if len(r.Trials) == 0 {
		return
	}
	if !r.inEngine() {
		d.Facts = append(d.Facts, fmt.Sprintf("The copies got %s of the stated load, so that each copied Pod worked as hard as a live Pod.", units.Percent(a.Share)))
	}
	if names := trial.Unreached(r.Trials); len(names) > 0 {
		d.Facts = append(d.Facts, fmt.Sprintf("Not tested, because the load hardly reached them: %s. Add requests that do.", clean(strings.Join(names, ", "))))
	}
	if _, why := bottleneck(r); why != "" {
		d.Facts = append(d.Facts, why)
	}
	for _, part := range parts {
		if !part.Kept() {
			d.Warnings = append(d.Warnings, urgentFindings(part)...)
		}
	}
	d.Detail(document.Section{Title: "Shared with the live Pods", Lines: a.Shared})
}

// workloadsTable has a row for each workload, with the sums over its containers.
func workloadsTable(r Run, parts []Run) document.Table {
	whole, _ := r.ended()
	t := document.Table{Head: []string{"Workload", "Pods", "CPU request", "CPU limit", "Memory request", "Memory limit", "Saves"}, Amounts: true}
	if whole.Settings == nil {
		return t
	}
	for _, part := range parts {
		result, _ := part.ended()
		row := []string{clean(part.File.Workload.Name), fmt.Sprint(priced(part).Replicas)}
		for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
			row = append(row, changeOfSum(part.Goal.Before, result.Settings, resource, true), changeOfSum(part.Goal.Before, result.Settings, resource, false))
		}
		saves := noFigure
		if s := priced(part); part.Kept() {
			saves = "not tuned"
		} else if s.Before.Month != nil && s.After.Month != nil {
			saves = signedMoney(new(*s.Before.Month-*s.After.Month), r.Goal.Tuning.Prices)
		}
		t.Add(append(row, clean(saves))...)
	}
	return t
}

// changeOfSum is like "500m → 120m", or "500m" without a change. A Pod has no limit if one of its containers has none.
func changeOfSum(before, after trial.Settings, resource trial.Resource, requests bool) string {
	text := func(s trial.Settings) string {
		var sum int64
		for _, c := range s {
			switch l := (trial.Limit{Container: c.Container, Resource: resource}); {
			case requests:
				sum += setAside(s, l)
			case s.Limit(l) == 0:
				return resource.Text(0)
			default:
				sum += s.Limit(l)
			}
		}
		return resource.Text(sum)
	}
	if after == nil || text(before) == text(after) {
		return text(before)
	}
	return text(before) + " → " + text(after)
}

// totalCost adds up the workloads whose price is known before and after, and names the others.
func totalCost(r Run) (total savingField) {
	var unknown []string
	for _, part := range r.Parts() {
		s := priced(part)
		if s.Before.Month == nil || s.After.Month == nil {
			unknown = append(unknown, clean(part.File.Workload.Name))
			continue
		}
		total.Replicas, total.ReplicasBefore = total.Replicas+s.Replicas, total.ReplicasBefore+s.ReplicasBefore
		total.Before.add(s.Before)
		total.After.add(s.After)
	}
	if total.Text = costText(r, total); len(unknown) > 0 {
		total.Text = strings.TrimSpace(total.Text + " No cost is known of " + strings.Join(unknown, ", ") + ", for lack of a price, or of a CPU or memory request.")
	}
	return total
}

func (x *reserved) add(more reserved) {
	x.CPU, x.Memory = new(*cmp.Or(x.CPU, new(scenarios.MilliCPU))+*more.CPU), new(*cmp.Or(x.Memory, new(scenarios.Bytes))+*more.Memory)
	x.Month = new(math.Round(100*(*cmp.Or(x.Month, new(float64))+*more.Month)) / 100)
}

// mapped is the trial that shows best what the workloads use: the confirming soak, or else the last with a load.
func mapped(r Run) trial.Trial {
	if soak := confirmingSoak(r); soak.Number > 0 {
		return soak
	}
	last, _ := lastOf(r.Trials, func(t trial.Trial) bool { return t.Observation.Load != nil })
	return last
}

// bottleneck is the workload that runs out of CPU first if the load grows. A container without a CPU limit counts as having one core.
func bottleneck(r Run) (name, why string) {
	most, o := 0.0, mapped(r).Observation
	for _, w := range r.Goal.Application.Workloads {
		for _, c := range w.Observation(o).Containers {
			limit, of := c.CPULimit.Cores(), "its CPU limit"
			if limit == 0 {
				limit, of = 1, "one core"
			}
			if c.CPU != nil && *c.CPU/limit > most && !trial.IsUnreached(r.Trials, w.Name) {
				most, name = *c.CPU/limit, w.Name
				why = fmt.Sprintf("The bottleneck is %s: it uses %s of %s, more than any other workload.", clean(name), units.Percent(most), of)
			}
		}
	}
	return name, why
}

// partsText is like "web memory 64Mi, and 3 more"; empty if no part changes a limit.
func partsText(a *trial.Application, s trial.Step) string {
	var changes []string
	for i, p := range s.Parts {
		if c := p.Change; c != nil && a != nil && i < len(a.Workloads) {
			changes = append(changes, clean(fmt.Sprintf("%s %s %s", a.Workloads[i].Name, c.Resource.Name(), c.Resource.Text(c.To))))
		}
	}
	if len(changes) > 1 {
		return fmt.Sprintf("%s, and %d more", changes[0], len(changes)-1)
	}
	return cmp.Or(changes...)
}

// perPod is like "100/s per Pod" for the rate of all Pods under test. An application's workloads have rates of their own.
func perPod(g trial.Goal, rate float64) string {
	if workOf(g).several {
		return units.Rate(rate) + " at the entry"
	}
	return units.Rate(rate/float64(max(g.Replicas, 1))) + " per Pod"
}

// partCaveats are those of the workloads that get new values, each once.
func partCaveats(r Run) (all []caveat) {
	for _, part := range r.Parts() {
		all = lists.AppendNew(all, caveats(part)...)
	}
	return all
}
