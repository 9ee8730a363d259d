package trial

import (
	"cmp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Application is several workloads under one load. Its goal, steps and observations name a container like "web/app". Each Step, Verdict
// and Result of its search has Parts: one for each workload, in which the containers have their own names.
type Application struct {
	// Workloads begin with the entry, which gets the load.
	Workloads []Workload `json:"workloads"`
	// Share is the part of the stated load that the copies get, 0–1.
	Share float64 `json:"load_share_ratio"`
	// Shared names the chosen workloads that have no copy.
	Shared []string `json:"shared,omitempty"`
}

// Workload is one of an application.
type Workload struct {
	Name string `json:"name"`
	// Goal has the scenarios and SLOs of the entry.
	Goal Goal `json:"goal"`
	// Today is Goal.Before as Pods get it, with the defaults of their cluster.
	Today Settings `json:"today"`
}

// Call says that one workload of an application opened TCP connections to another, or to a shared dependency.
type Call struct {
	From string `json:"from"`
	To   string `json:"to"`
	// Shared: To has no copy. It is the name of a Service, or an address.
	Shared bool `json:"shared,omitempty"`
}

// Qualified is the name that a container of w has in the application.
func (w Workload) Qualified(container string) string { return w.Name + "/" + container }

// own undoes Qualified. It returns false for a container of another workload.
func (w Workload) own(qualified string) (string, bool) {
	return strings.CutPrefix(qualified, w.Name+"/")
}

// QualifiedIn returns a copy of items in which each has the qualified name of its container.
func QualifiedIn[S ~[]T, T any](w Workload, items S, container func(*T) *string) S {
	items = slices.Clone(items)
	for i := range items {
		name := container(&items[i])
		*name = w.Qualified(*name)
	}
	return items
}

// OwnOf returns the items that are about the containers of w, under their own names.
func OwnOf[S ~[]T, T any](w Workload, items S, container func(*T) *string) (own S) {
	for i := range items {
		if name, is := w.own(*container(&items[i])); is {
			own = append(own, items[i])
			*container(&own[len(own)-1]) = name
		}
	}
	return own
}

func inSettings(c *ContainerSettings) *string { return &c.Container }
func inName(name *string) *string             { return name }

// Settings are those of w among the settings of its application.
func (w Workload) Settings(all Settings) Settings { return OwnOf(w, all, inSettings) }

// Containers are those of w among the qualified names.
func (w Workload) Containers(all []string) []string { return OwnOf(w, all, inName) }

// Goal has the load, the SLOs and the budget of the entry, and the containers of all workloads.
func (a Application) Goal() Goal {
	g := a.Workloads[0].Goal
	g.Application, g.Before, g.Limits, g.Ranges, g.Heaps, g.Scalers = &a, nil, nil, nil, nil, nil
	g.Minimums = nil
	for _, w := range a.Workloads {
		g.Before = append(g.Before, QualifiedIn(w, w.Goal.Before, inSettings)...)
		g.Limits = append(g.Limits, QualifiedIn(w, w.Goal.Limits, func(l *Searched) *string { return &l.Container })...)
		g.Heaps = append(g.Heaps, QualifiedIn(w, w.Goal.Heaps, func(h *Heap) *string { return &h.Container })...)
		g.Startup = max(g.Startup, w.Goal.Startup)
		if w.Goal.Tuning.Check.MaxSpeedup == 1 { // a faster load at the entry would reach that workload too
			g.Tuning.Check.MaxSpeedup = 1
		}
	}
	return g
}

// ReplicasOf is the number of replicas under test that have this container.
func (g Goal) ReplicasOf(container string) int {
	if a := g.Application; a != nil {
		name, _, _ := strings.Cut(container, "/")
		if at := slices.IndexFunc(a.Workloads, func(w Workload) bool { return w.Name == name }); at >= 0 {
			return a.Workloads[at].Goal.Replicas
		}
	}
	return g.Replicas
}

// Step runs parts, a step for each workload, as one trial with the load of lead. It lasts as long as the longest part asks.
func (a Application) Step(lead Step, parts []Step) Step {
	step := Step{Purpose: lead.Purpose, Scenario: lead.Scenario, Fresh: true, Whole: lead.Whole, Parts: slices.Clone(parts)}
	var reasons []string
	for i, p := range parts {
		w := a.Workloads[i]
		step.Settings = append(step.Settings, QualifiedIn(w, p.Settings, inSettings)...)
		step.FullHeaps = append(step.FullHeaps, QualifiedIn(w, p.FullHeaps, inName)...)
		step.CollectedHeaps = append(step.CollectedHeaps, QualifiedIn(w, p.CollectedHeaps, inName)...)
		step.KilledBefore = append(step.KilledBefore, QualifiedIn(w, p.KilledBefore, inName)...)
		if p.Beside {
			continue
		}
		reasons = append(reasons, w.Name+": "+strings.TrimSuffix(p.Reason, "."))
		step.Rate, step.For, step.PlateauIn = max(step.Rate, p.Rate), max(step.For, p.For), max(step.PlateauIn, p.PlateauIn)
		if p.Lengths != nil {
			so := cmp.Or(step.Lengths, p.Lengths)
			step.Lengths = &Lengths{max(so.Warmup, p.Lengths.Warmup), max(so.Window, p.Lengths.Window)}
		}
		if p.Settle != nil && (step.Settle == nil || p.Settle.Most < step.Settle.Most) {
			step.Settle = p.Settle
		}
		if p.Soak() && p.Purpose == Room { // such a soak confirms nothing for the whole
			step.Purpose = Room
		}
	}
	if step.Reason = strings.ReplaceAll(strings.Join(reasons, ". "), "?. ", "? "); step.Settle != nil {
		step.PlateauIn = 0
	}
	for i := range step.Parts {
		p := &step.Parts[i]
		p.Lengths, p.Rate, p.For = step.Lengths, step.Rate, step.For
	}
	return step
}

// Observation has the load of the entry, and only the containers of w.
func (w Workload) Observation(o Observation) Observation {
	first := slices.IndexFunc(o.Containers, func(c ContainerUse) bool { _, own := w.own(c.Container); return own })
	o.Containers = OwnOf(w, o.Containers, func(c *ContainerUse) *string { return &c.Container })
	o.Kills, o.JVMs = OwnOf(w, o.Kills, func(k *Kill) *string { return &k.Container }), w.Containers(o.JVMs)
	o.Live = OwnOf(w, o.Live, func(u *LiveUse) *string { return &u.Container })
	o.Programs = OwnOf(w, o.Programs, func(p *Program) *string { return &p.Container })
	for i, p := range o.Programs {
		if p.Heap != nil {
			o.Programs[i].Heap = new(*p.Heap)
			o.Programs[i].Heap.Container = p.Container
		}
	}
	o.Seconds = slices.Clone(o.Seconds)
	for i, s := range o.Seconds {
		if o.Seconds[i].Containers = nil; first >= 0 && first+len(o.Containers) <= len(s.Containers) {
			o.Seconds[i].Containers = s.Containers[first : first+len(o.Containers)]
		}
	}
	if o.WasAged() {
		all := o.Aged.Growth
		o.Aged = &Aged{Hits: o.Aged.Hits, Traffic: o.Aged.Traffic, Growth: map[string]float64{}}
		for qualified, growth := range all {
			if name, isOwn := w.own(qualified); isOwn {
				o.Aged.Growth[name] = growth
			}
		}
	}
	if took, known := o.Startups[w.Name]; known {
		o.Startup = &took
	}
	return o
}

// Trials are those that say something about workload i, as that workload saw them. They keep their numbers.
func (a Application) Trials(i int, all []Trial) (own []Trial) {
	for _, t := range all {
		if i < min(len(t.Step.Parts), len(t.Verdict.Parts)) && t.Verdict.Parts[i] != nil {
			t.Step, t.Observation, t.Verdict = t.Step.Parts[i], a.Workloads[i].Observation(t.Observation), *t.Verdict.Parts[i]
			own = append(own, t)
		}
	}
	return own
}

// Unreached names the workloads that the load hardly reached in the first trial that passed.
func Unreached(trials []Trial) []string {
	found, _ := lists.Find(trials, func(t Trial) bool { return t.Verdict.Judgement == Pass })
	return found.Observation.Unreached
}

// IsUnreached takes the name of a workload, or the qualified name of a container.
func IsUnreached(trials []Trial, name string) bool {
	name, _, _ = strings.Cut(name, "/")
	return slices.Contains(Unreached(trials), name)
}

// Result joins parts, a result for each workload. It is confirmed only if all are that get new values.
func (a Application) Result(parts []Result) Result {
	worst := -1
	for i, p := range parts {
		if p.Outcome != Kept && (worst < 0 || p.trouble() > parts[worst].trouble()) {
			worst = i
		}
	}
	if worst < 0 {
		return Result{Outcome: NotMeasured, Why: "the load reached no workload that is tuned", Parts: parts}
	}
	p := parts[worst]
	r := Result{Outcome: p.Outcome, Why: p.Why, Verified: p.Verified, Covered: p.Covered, NotCovered: p.NotCovered, Recovery: p.Recovery,
		Machine: parts[0].Machine, Production: parts[0].Production, Parts: parts}
	switch {
	case p.Outcome == Derived:
		r.Why = "every scenario passed with all workloads at exactly these limits, on fresh Pods"
	case slices.ContainsFunc(parts, func(other Result) bool { return other.Outcome != Kept && other.Why != p.Why }):
		r.Why = a.Workloads[worst].Name + ": " + p.Why
	}
	if r.NotCovered != "" {
		r.NotCovered = "callers other than the entry, " + r.NotCovered
	}
	for i, p := range parts {
		r.add(a.Workloads[i], p)
	}
	if slices.ContainsFunc(parts, func(p Result) bool { return p.Outcome != Kept && p.Settings == nil }) {
		r.Settings, r.Evidence = nil, nil
	}
	r.Warnings = a.attributed(parts, func(p Result) []string { return p.Warnings })
	r.Notes = a.attributed(parts, func(p Result) []string { return p.Notes })
	return r
}

// trouble ranks results. One that was interrupted may only have ended because another did.
func (r Result) trouble() int {
	switch {
	case r.Outcome == Derived:
		return 0
	case r.Verified:
		return 1
	case r.Outcome == Interrupted:
		return 2
	}
	return 3
}

func (r *Result) add(w Workload, p Result) {
	if p.Outcome == Kept {
		p.Settings = w.Today
	}
	r.Settings = append(r.Settings, QualifiedIn(w, p.Settings, inSettings)...)
	r.Evidence = append(r.Evidence, QualifiedIn(w, p.Evidence, func(e *Evidence) *string { return &e.Container })...)
	r.Unsettled = append(r.Unsettled, QualifiedIn(w, p.Unsettled, func(u *Unsettled) *string { return &u.Container })...)
	r.Autoscalers, r.Conflicts = append(r.Autoscalers, p.Autoscalers...), append(r.Conflicts, p.Conflicts...)
}

// attributed has each text once, after the names of the workloads that it is about.
func (a Application) attributed(parts []Result, textsOf func(Result) []string) (all []string) {
	names := map[string][]string{}
	for i, p := range parts {
		for _, text := range textsOf(p) {
			if names[text] = append(names[text], a.Workloads[i].Name); len(names[text]) == 1 {
				all = append(all, text)
			}
		}
	}
	for i, text := range all {
		if len(names[text]) < len(parts) {
			all[i] = strings.Join(names[text], ", ") + ": " + text
		}
	}
	return all
}
