package autoscaling

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Set is what the autoscalers need to work with derived settings, and what the rules find once they have it.
type Set struct {
	Changes   []trial.AutoscalerChange
	Conflicts []trial.Conflict
	Report    Report
}

// Fit returns the changes that the autoscalers need with the measured values. An HPA gets the target and the bounds of
// the plan for the peak, and a VPA no longer undoes the values.
func Fit(s Snapshot, m *Measured) Set {
	var set Set
	v := newView(s, m)
	errors := v.evaluate().errors()
	v.VPAs = slices.Clone(v.VPAs)
	for i, h := range v.scalers {
		if fitted, change := v.fitHPA(h); len(change.Values) > 0 {
			v.scalers[i], v.fitted, set.Changes = fitted, append(v.fitted, h.Ref), append(set.Changes, change)
		}
	}
	for i, a := range v.VPAs {
		patchesIt := func(f Finding) bool { return f.Patch != nil && f.Patch.Object == a.Ref && f.Patch.How == MergePatch }
		fit := v.fitVPA
		if m.asToday.vpas {
			fit = v.widenVPA
		} else if !slices.ContainsFunc(errors, patchesIt) {
			continue
		}
		if fitted, change := fit(a); len(change.Values) > 0 {
			v.VPAs[i], set.Changes = fitted, append(set.Changes, change)
		}
	}
	set.Report = v.evaluate()
	before := Evaluate(s, nil).errors()
	for _, f := range set.Report.errors() {
		set.Conflicts = append(set.Conflicts, trial.Conflict{Rule: f.Rule, Text: fmt.Sprintf("%s: %s; %s", f.Object, f.Why, f.Fix),
			New: !slices.ContainsFunc(before, f.Same)})
	}
	return set
}

func (r Report) errors() []Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f Finding) bool { return f.Severity != Error })
}

// Same is true if both are the same conflict, whatever their figures are.
func (f Finding) Same(other Finding) bool {
	return f.Rule == other.Rule && f.Object == other.Object && f.Field == other.Field && f.Severity == other.Severity
}

func changeOf(p *Patch, values []trial.ChangedValue) trial.AutoscalerChange {
	o := p.Object
	return trial.AutoscalerChange{APIVersion: o.APIVersion, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name, Values: values, Patch: p.YAML}
}

// fitHPA returns h as Fit leaves it, and the change that leads there.
func (v view) fitHPA(h HPA) (HPA, trial.AutoscalerChange) {
	var values []trial.ChangedValue
	next := h
	next.Metrics = slices.Clone(h.Metrics)
	for i, m := range h.Metrics {
		fitted := v.fitMetric(h, m)
		if fitted.target() == m.target() {
			continue
		}
		value := trial.ChangedValue{
			Name: m.Resource.Name() + " target", Field: h.fieldOf(i), From: m.value(), To: fitted.value(),
			SameLoad: v.actsAsToday(m, fitted), OnCPU: m.Resource == trial.CPU,
		}
		if m.Target == Utilization {
			value.Name += " in %"
		}
		if v.wouldScaleIn(h, m, fitted) {
			fitted = v.absolute(h, m, fitted)
		}
		fitted.Written = fitted.write(h.Kind)
		next.Metrics[i] = fitted
		if fitted.Target != m.Target {
			value.AbsoluteField = next.fieldOf(i)
			value.AbsoluteTo = fitted.value()
		}
		values = append(values, value)
	}
	spec := object{}
	if len(values) > 0 {
		spec = metricsSpec(next, written(next))
	}
	window, was := v.coldWindow(next), int(h.upWindow().Seconds())
	if window > was && v.mayWait(h, time.Duration(window)*time.Second) {
		behavior := *cmp.Or(h.Behavior, new(DefaultBehavior()))
		behavior.Up.Window, next.Behavior = window, &behavior
		field, change := "behavior.scaleUp.stabilizationWindowSeconds", object{"behavior": object{"scaleUp": object{"stabilizationWindowSeconds": window}}}
		if h.ByKEDA() {
			field, change = "advanced.horizontalPodAutoscalerConfig."+field, object{"advanced": object{"horizontalPodAutoscalerConfig": change}}
		}
		maps.Copy(spec, change)
		values = append(values, trial.ChangedValue{Name: "scale-up window in s", Field: "spec." + field, From: strconv.Itoa(was), To: strconv.Itoa(window)})
	}
	next.Min, next.Max = v.boundsFor(h)
	raise := func(key string, from, to int) {
		if to > from {
			spec[key] = to
			values = append(values, trial.ChangedValue{
				Name: key, Field: "spec." + key, From: strconv.Itoa(from), To: strconv.Itoa(to), IsBound: true,
			})
		}
	}
	minKey, maxKey := h.boundKeys()
	raise(minKey, h.Min, next.Min)
	raise(maxKey, h.Max, next.Max)
	return next, changeOf(mergePatch(h.Ref, spec), values)
}

// boundsFor returns the minimum and the maximum that h needs for the peak of a search. Neither is lower than today.
func (v view) boundsFor(h HPA) (least, most int) {
	if v.measured.sharedBy == 0 || !v.knowsPassedLoad() {
		return h.Min, h.Max
	}
	peak, _ := v.decidingPeak(h)
	plan := peak.Plan()
	switch {
	case plan.OwnTarget:
		return plan.Min, plan.Max
	case plan.Pods > h.Max:
		return h.Min, plan.Max
	}
	return h.Min, h.Max
}

func (m Metric) value() string {
	if m.Target == AverageValue {
		return quantity(m.Resource, m.Average)
	}
	return strconv.Itoa(m.Utilization)
}

// fitMetric returns m with the target that Fit gives it. An envelope has chosen its replicas by itself.
func (v view) fitMetric(h HPA, m Metric) Metric {
	if v.measured.OfEnvelope {
		return v.wantedMetric(h, m)
	}
	return v.plannedMetric(h, m)
}

// plannedMetric returns m with the target of the plan for the peak, or with the wanted target if there is no plan.
func (v view) plannedMetric(h HPA, m Metric) Metric {
	peak, scales := v.peakFor(h, m)
	if !scales {
		return v.wantedMetric(h, m)
	}
	plan := peak.Plan()
	return m.withTarget(cmp.Or(int64(plan.TargetPercent), int64(plan.TargetCPU)))
}

// wantedMetric returns m with the target that means for the new values what the owner's target means for today's.
func (v view) wantedMetric(h HPA, m Metric) Metric {
	switch {
	case v.after.point(m) == 0:
		return m
	case v.keepsPoint(m):
		return v.atTodaysPoint(h, m)
	}
	return v.withinReach(h, v.forLowerRequest(m)).atLeast(v.targetForProduction(h, m))
}

// forLowerRequest raises a percentage of a CPU request that falls, because the HPA would otherwise add Pods. The HPA
// then acts at no higher usage than the owner has set, and at no higher usage than a Pod has at the stated load.
func (v view) forLowerRequest(m Metric) Metric {
	request, _, _ := v.after.counted(m)
	point := v.before.point(m)
	if m.Resource != trial.CPU || m.Target != Utilization || point <= v.after.point(m) {
		return m
	}
	if used := v.measured.atStatedLoad(m).p95; used > 0 {
		point = min(point, used)
	}
	return m.atLeast(int64(math.Ceil(100*point/float64(request) - 1e-9)))
}

// withinReach lowers a target that the new limit keeps a Pod from reaching. A target on memory follows its request,
// which is now what a Pod uses.
func (v view) withinReach(h HPA, m Metric) Metric {
	request, limit, _ := v.after.counted(m)
	tolerance, fitted := h.tolerance(), m
	switch highest := maxUtilization(limit, request); {
	case m.Target == AverageValue && unreachable(maxUtilization(limit, m.Average), 1, tolerance):
		fitted.Average = reachableAverage(limit, tolerance)
	case m.Target == AverageValue:
	case m.Resource == trial.Memory:
		fitted.Utilization = v.bestTarget(h, m)
	case unreachable(highest, float64(m.Utilization)/100, tolerance):
		fitted.Utilization = reachableTarget(highest, tolerance)
	}
	used, known := v.measured.used(m)
	if known && m.Resource == trial.Memory && v.after.point(fitted)*(1+tolerance) < used {
		return m // more Pods would hold no less each, so the HPA would add them without end
	}
	return fitted
}

// fitVPA returns a as patchVPA leaves it.
func (v view) fitVPA(a VPA) (VPA, trial.AutoscalerChange) {
	var values []trial.ChangedValue
	fitted := a
	fitted.Policies = slices.Clone(a.Policies)
	set := func(was, is Policy) {
		add := func(field, from, to string) {
			if from != to && to != "" {
				values = append(values, policyValue(is.Container, field, from, to))
			}
		}
		from, to := was.fields(), is.fields()
		for i := range to {
			add(to[i][0], from[i][1], to[i][1])
		}
		fitted.Policies = append(slices.DeleteFunc(fitted.Policies, func(p Policy) bool { return p.Container == is.Container }), is)
	}
	for _, c := range v.next {
		controlled, free := v.freeFor(a, c)
		if len(controlled) == 0 {
			continue
		}
		p := a.policy(c.Name)
		least, most := boundsOf(c.Resources, v.vpaContainers())
		p.Container, p.Limits, p.Off, p.Min, p.Max = c.Name, false, len(free) == 0, cmp.Or(least, p.Min), cmp.Or(most, p.Max)
		if len(free) > 0 && len(free) < len(controlled) {
			p.Controlled = free
		}
		set(a.policy(c.Name), p)
	}
	for _, name := range v.injected() {
		if p := a.policy(name); !p.Off {
			p.Container, p.Off, p.Limits = name, true, false
			set(a.policy(name), p)
		}
	}
	return fitted, changeOf(v.patchVPA(a), values)
}

func policyValue(container, field, from, to string) trial.ChangedValue {
	return trial.ChangedValue{Name: container + " " + field, From: from, To: to,
		Field: fmt.Sprintf("spec.resourcePolicy.containerPolicies[%s].%s", container, field)}
}

// fields are names and values as in YAML; empty: not set.
func (p Policy) fields() (all [][2]string) {
	add := func(name string, set bool, value string) {
		if !set {
			value = ""
		}
		all = append(all, [2]string{name, value})
	}
	for _, r := range both {
		add("minAllowed."+string(r), p.Min.of(r) > 0, quantity(r, p.Min.of(r)))
		add("maxAllowed."+string(r), p.Max.of(r) > 0, quantity(r, p.Max.of(r)))
	}
	add("controlledValues", !p.Limits, "RequestsOnly")
	add("controlledResources", len(p.Controlled) == 1, fmt.Sprint(p.Controlled))
	add("mode", p.Off, strconv.Quote(string(Off)))
	return all
}
