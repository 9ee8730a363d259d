package autoscaling

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// WithScalers tells a search what acts on its workload.
func WithScalers(g trial.Goal, s Snapshot) trial.Goal {
	g.Scalers = nil
	newView(s, nil).eachResourceMetric(func(h HPA, _ int, m Metric) {
		if m.Resource != trial.CPU {
			return
		}
		scaler := trial.Scaler{Container: m.Container, Tolerance: h.tolerance(), Window: h.upWindow(), Delay: leadTime(0) + h.upWindow(),
			Rise: riseOf(g.Scenarios) / float64(max(g.Replicas, 1))}
		if m.Target == Utilization {
			scaler.Utilization = float64(m.Utilization) / 100 * (1 + h.tolerance())
		} else {
			scaler.Average = scenarios.MilliCPU(float64(m.Average) * (1 + h.tolerance()))
		}
		g.Scalers = append(g.Scalers, scaler)
	})
	defaults := admitted(scenarios.Resources{}, s.LimitRanges)
	g.DefaultCPULimit, g.DefaultMemoryLimit = defaults.CPULimit, defaults.MemoryLimit
	g.DefaultMemoryRequest = defaults.MemoryRequest
	return g
}

// Set is what the autoscalers need to work with derived settings, and what the rules find once they have it.
type Set struct {
	Changes   []trial.AutoscalerChange
	Conflicts []trial.Conflict
	Report    Report
}

// Fit changes only what has to change: a target that usage can't reach, that no trial has shown to be early enough, or that would keep
// more Pods than the stated load needs; an HPA that cold Pods would drive up; and a VPA that would undo the settings.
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

func (v view) fitHPA(h HPA) (HPA, trial.AutoscalerChange) {
	var values []trial.ChangedValue
	actsEarlier := !v.measured.asToday.hpas // else cold Pods drive it no more than today
	h.Metrics = slices.Clone(h.Metrics)
	for i, m := range h.Metrics {
		fitted := v.fitMetric(h, m)
		actsEarlier = actsEarlier || v.pointOf(v.after, fitted)+1 < v.pointOf(v.before, m)
		if fitted.Utilization != m.Utilization || fitted.Average != m.Average {
			value := trial.ChangedValue{Name: m.Resource.Name() + " target", From: m.value(), To: fitted.value()}
			if m.Target == Utilization {
				value.Name += " in %"
			}
			value.SameLoad = v.actsAsToday(m, fitted)
			value.Field = h.fieldOf(i)
			if v.wouldScaleIn(h, m, fitted) {
				fitted = v.absolute(h, m, fitted)
			}
			fitted.Written = fitted.write(h.Kind)
			h.Metrics[i] = fitted
			if fitted.Target != m.Target {
				value.AbsoluteField = h.fieldOf(i)
				value.AbsoluteTo = fitted.value()
			}
			values = append(values, value)
		}
	}
	spec := object{}
	if len(values) > 0 {
		spec = metricsSpec(h, written(h))
	}
	if window, was := v.coldWindow(h), int(h.upWindow().Seconds()); window > was && actsEarlier {
		behavior := *cmp.Or(h.Behavior, new(DefaultBehavior()))
		behavior.Up.Window, h.Behavior = window, &behavior
		field, change := "behavior.scaleUp.stabilizationWindowSeconds", object{"behavior": object{"scaleUp": object{"stabilizationWindowSeconds": window}}}
		if h.ByKEDA() {
			field, change = "advanced.horizontalPodAutoscalerConfig."+field, object{"advanced": object{"horizontalPodAutoscalerConfig": change}}
		}
		maps.Copy(spec, change)
		values = append(values, trial.ChangedValue{Name: "scale-up window in s", Field: "spec." + field, From: strconv.Itoa(was), To: strconv.Itoa(window)})
	}
	return h, changeOf(mergePatch(h.Ref, spec), values)
}

func (m Metric) value() string {
	if m.Target == AverageValue {
		return quantity(m.Resource, m.Average)
	}
	return strconv.Itoa(m.Utilization)
}

// fitMetric fits a target to the test, and then raises it so that the HPA adds no Pods under production's usage.
func (v view) fitMetric(h HPA, m Metric) Metric {
	request, _, missing := v.after.counted(m)
	if !m.onResource() || m.Target == Value || m.Target == Utilization && (len(missing) > 0 || request == 0) {
		return m
	}
	if v.keepsPoint(m) {
		return v.atTodaysPoint(h, m)
	}
	return v.fitToTest(h, m).atLeast(v.targetForProduction(h, m))
}

// fitToTest raises a target on CPU to what a warm Pod uses at the stated load, and lowers it to what a trial has
// shown. A target on memory follows its request, which is now what a Pod uses.
func (v view) fitToTest(h HPA, m Metric) Metric {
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
	switch {
	case !known:
	case m.Resource == trial.Memory:
		if (float64(fitted.Average)+float64(fitted.Utilization)*float64(request)/100)*(1+tolerance) < used {
			return m // more Pods would hold no less each, so the HPA would add them without end
		}
	case v.measured.scaleOut != nil:
		least, most := v.targetRange(h, m, used, limit)
		if m.Target == AverageValue {
			fitted.Average = max(1, min(max(fitted.Average, int64(math.Ceil(least))), int64(most)))
		} else {
			fitted.Utilization = max(1, min(max(fitted.Utilization, int(math.Ceil(100*least/float64(request)))), int(math.Floor(100*most/float64(request)))))
		}
	}
	return fitted
}

// targetRange is in millicores. Below least the HPA keeps more Pods than the stated load needs; above most it acts later than a trial has
// covered. used is of that trial.
func (v view) targetRange(h HPA, m Metric, used float64, limit int64) (least, most float64) {
	stated, shown := v.measured.atStatedLoad(m), v.measured.scaleOut
	if stated.perHit > 0 { // the Pods of the trial were cold
		used = min(used, stated.perHit*shown.Held)
	}
	if stated.warm {
		least = stated.p95
	}
	if limit > 0 {
		least = min(least, float64(reachableAverage(limit, h.tolerance())))
	}
	return least, used * shown.Acts / shown.Held / (1 + h.tolerance())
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
