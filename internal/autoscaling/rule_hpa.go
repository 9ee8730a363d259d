package autoscaling

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// eachResourceMetric calls do for every metric on CPU or memory.
func (v view) eachResourceMetric(do func(h HPA, i int, m Metric)) {
	for _, h := range v.scalers {
		for i, m := range h.Metrics {
			if m.onResource() && m.Target != Value {
				do(h, i, m)
			}
		}
	}
}

// eachShared calls do for every metric that a VPA influences, with the containers that both act on.
func (v view) eachShared(target TargetType, do func(h HPA, i int, m Metric, a VPA, containers []string)) {
	v.eachResourceMetric(func(h HPA, i int, m Metric) {
		for _, a := range v.VPAs {
			var names []string
			for _, c := range v.next {
				if m.counts(c.Name) && a.controls(c, m.Resource) {
					names = append(names, c.Name)
				}
			}
			if m.Target == target && len(names) > 0 {
				do(h, i, m, a, names)
			}
		}
	})
}

// spiral is R1: the VPA changes the request by which the HPA divides. Source: kubernetes/autoscaler
// vertical-pod-autoscaler/docs/known-limitations.md; issues 6247, 6060 and 8493 there.
func spiral(v view) []Finding {
	var all []Finding
	v.eachShared(Utilization, func(h HPA, i int, m Metric, a VPA, containers []string) {
		target := float64(m.Utilization) / 100
		low, high := spiralBounds(h.tolerance())
		runsAway := func(end, request string) string {
			return fmt.Sprintf("at a target of %s each change multiplies the replicas by %s, %s, while the request %s (only targets from %s to %s are stable)",
				units.Percent(target), units.Number(spiralFactor(target)), end, request, units.Percent(low), units.Percent(high))
		}
		why := fmt.Sprintf("a target of %s is stable only while usage is even; with bursts the replicas run away", units.Percent(target))
		switch {
		case target < low:
			why = runsAway(fmt.Sprintf("up to maxReplicas %d", h.Max), "falls")
		case target > high:
			why = runsAway(fmt.Sprintf("down to minReplicas %d", h.Min), "rises")
		}
		all = append(all, Finding{
			Severity: Error, Object: h.Ref, Field: h.fieldOf(i), Value: fmt.Sprint(m.Utilization),
			Why:   fmt.Sprintf("%s scales on %s utilization, and %s changes the request of %s: %s", h.Ref, m.Resource.Name(), a.Ref, list(containers), why),
			Fix:   fmt.Sprintf("take %s from the VPA for these containers, or scale on requests per second instead", m.Resource.Name()),
			Patch: v.patchVPA(a),
		})
	})
	return all
}

// sharedAverage is R2.
func sharedAverage(v view) []Finding {
	var all []Finding
	v.eachShared(AverageValue, func(h HPA, i int, m Metric, a VPA, containers []string) {
		r := m.Resource
		f := Finding{Severity: Info, Object: h.Ref, Field: h.fieldOf(i), Value: r.Text(m.Average)}
		_, limit, _ := v.after.counted(m)
		least := int64(0)
		for _, c := range containers {
			least += a.policy(c).Min.of(r)
		}
		switch {
		case limit > 0 && m.Average > limit:
			f.Severity = Warning
			f.Why = fmt.Sprintf("the average value %s is above the %s limit of %s: no Pod can use that much, so the HPA never scales out", f.Value, r.Name(), r.Text(limit))
			f.Fix, f.Patch = "lower the average value", v.patchHPA(h)
		case least > 0 && m.Average < least:
			f.Severity = Warning
			f.Why = fmt.Sprintf("the HPA keeps each Pod at %s of %s, and %s requests at least %s: at least %s of every request is never used",
				f.Value, r.Name(), a.Ref, r.Text(least), units.Percent(1-float64(m.Average)/float64(least)))
			f.Fix = "lower minAllowed of the VPA to the average value"
		default:
			f.Why = fmt.Sprintf("%s keeps each Pod near %s of %s whatever the request is, so %s recommends what the HPA aims at, not what the load needs", h.Ref, f.Value, r.Name(), a.Ref)
			f.Fix = "nothing; but do not read the VPA's recommendation as the need of the workload"
		}
		all = append(all, f)
	})
	return all
}

// unreachableTarget is R3.
func unreachableTarget(v view) []Finding {
	var all []Finding
	v.eachResourceMetric(func(h HPA, i int, m Metric) {
		request, limit, missing := v.after.counted(m)
		r, tolerance := m.Resource, h.tolerance()
		f := Finding{Severity: Error, Object: h.Ref, Field: h.fieldOf(i)}
		switch {
		case limit == 0:
			return
		case m.Target == AverageValue:
			if !unreachable(maxUtilization(limit, m.Average), 1, tolerance) {
				return
			}
			f.Value, f.Fix = r.Text(m.Average), "lower the average value"
			f.Why = fmt.Sprintf("it acts above %s × %s of %s, and a Pod can use no more than its limit of %s", f.Value, units.Number(1+tolerance), r.Name(), r.Text(limit))
		default:
			highest, target := maxUtilization(limit, request), float64(m.Utilization)/100
			if request == 0 || len(missing) > 0 || !unreachable(highest, target, tolerance) {
				return
			}
			f.Value, f.Fix = fmt.Sprint(m.Utilization), "lower the target, or raise the limit above the request"
			f.Why = fmt.Sprintf("it acts above %s × %s = %.4g%% of the %s request, and the limit of %s lets a Pod use no more than %s of its request of %s",
				units.Percent(target), units.Number(1+tolerance), 100*target*(1+tolerance), r.Name(), r.Text(limit), units.Percent(highest), r.Text(request))
		}
		ends := "the CPU limit throttles it first"
		if r == trial.Memory {
			ends = "it is OOM-killed first"
		}
		f.Why, f.Patch = fmt.Sprintf("%s can never scale out: %s; %s", h.Ref, f.Why, ends), v.patchHPA(h)
		all = append(all, f)
	})
	return all
}

// bestTarget, in percent, keeps the scale-out point, unless usage can't reach it. It is then the largest that works.
func (v view) bestTarget(h HPA, m Metric) int {
	target := m.Utilization
	before, _, _ := v.before.counted(m)
	request, limit, _ := v.after.counted(m)
	if before > 0 && request > 0 && before != request {
		target = movedTarget(target, before, request)
	}
	if highest := maxUtilization(limit, request); unreachable(highest, float64(target)/100, h.tolerance()) {
		target = reachableTarget(highest, h.tolerance())
	}
	return max(target, int(v.targetForProduction(h, m)))
}

// movedScaleOut is R4.
func movedScaleOut(v view) []Finding {
	var all []Finding
	v.eachResourceMetric(func(h HPA, i int, m Metric) {
		before, _, _ := v.before.counted(m)
		after, _, _ := v.after.counted(m)
		// An HPA ignores changes within its tolerance.
		if m.Target != Utilization || slices.Contains(v.fitted, h.Ref) || before == 0 || after == 0 || math.Abs(float64(before)/float64(after)-1) <= h.tolerance() {
			return
		}
		r, point := m.Resource, int64(m.Utilization)*before/100
		best, reason := v.betterMetric(h, m).Utilization, "keeps the scale-out point"
		if moved := movedTarget(m.Utilization, before, after); best < moved {
			reason = fmt.Sprintf("fits the tested load; %d%% would keep the scale-out point", moved)
			if int64(best) == v.targetForProduction(h, m) {
				reason = "adds no Pods at what the live Pods use"
			}
		}
		severity := Warning
		if _, scales := v.peakFor(h, m); scales && best == m.Utilization { // the plan for the peak has this target
			severity = Info
		}
		all = append(all, Finding{
			Severity: severity, Object: h.Ref, Field: h.fieldOf(i), Value: fmt.Sprint(m.Utilization),
			Untested: v.measured.untested && r == trial.CPU,
			Why: fmt.Sprintf("the %s request changes from %s to %s, so the same load asks for %s times the replicas (%s), and scaling begins at %s per Pod instead of %s",
				r.Name(), r.Text(before), r.Text(after), units.Number(float64(before)/float64(after)), replicaChange(h, before, after),
				r.Text(int64(m.Utilization)*after/100), r.Text(point)),
			Fix:   fmt.Sprintf("set the target to %d%%, which %s; or use an average value of %s, which does not depend on the request", best, reason, r.Text(point)),
			Patch: v.patchHPA(h),
		})
	})
	return all
}

// replicaChange is "4 → 6 now; 2 → 3 at minReplicas".
func replicaChange(h HPA, before, after int64) string {
	var parts []string
	for _, at := range []struct {
		n    int
		when string
	}{{h.Min, "at minReplicas"}, {h.Current, "now"}, {h.Max, "at maxReplicas"}} {
		if at.n == 0 {
			continue
		}
		n := movedReplicas(at.n, before, after, h.tolerance())
		text := fmt.Sprintf("%d → %d %s", at.n, n, at.when)
		if n > h.Max {
			text += fmt.Sprintf(", capped at %d", h.Max)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

// lateScaleOut is R5: the plan for the peak has a lower target.
func lateScaleOut(v view) []Finding {
	var all []Finding
	v.eachResourceMetric(func(h HPA, i int, m Metric) {
		peak, scales := v.peakFor(h, m)
		if !scales || slices.Contains(v.fitted, h.Ref) || v.plannedMetric(h, m).target() >= m.target() {
			return
		}
		plan := peak.Plan()
		passed := "was tested up to"
		if v.measured.Knee != nil {
			passed = "keeps up to"
		}
		why := fmt.Sprintf("%s adds a Pod at %s per Pod, and a Pod %s %s: a peak of %s needs the next Pod by %s",
			h.Ref, units.Rate(peak.loadAt(v.pointOf(v.after, m))), passed, units.Rate(plan.Passed),
			units.Rate(plan.Peak), units.Rate(plan.AddsAt))
		all = append(all, Finding{
			Severity: Warning, Object: h.Ref, Field: h.fieldOf(i), Value: m.value(), Why: why,
			Fix: "scale out earlier: lower the target", Patch: v.patchHPA(h),
		})
	})
	return all
}

// missingRequest is R6.
func missingRequest(v view) []Finding {
	var all []Finding
	v.eachResourceMetric(func(h HPA, _ int, m Metric) {
		_, _, missing := v.after.counted(m)
		if m.Target != Utilization || len(missing) == 0 {
			return
		}
		f := Finding{Severity: Error, Object: v.Workload.Ref, Field: "spec.template.spec.containers[" + list(missing) + "].resources.requests." + string(m.Resource), Value: "not set",
			Why: fmt.Sprintf("%s needs a %s request of every container that it counts, and %s has none: it has no metric and never scales", h.Ref, m.Resource.Name(), list(missing))}
		if h.Inactive != "" {
			f.Why += fmt.Sprintf(" (it reports: %s)", h.Inactive)
		}
		if changed := v.recommended(m, missing); len(changed) == len(missing) {
			f.Fix, f.Patch = "give them a "+m.Resource.Name()+" request; these are what the VPA recommends", patchResources(v.Workload, changed)
		} else if narrow := v.narrowed(m); narrow.Type != m.Type {
			f.Fix, f.Patch = fmt.Sprintf("give %s a %s request, or let the HPA measure container %s alone", list(missing), m.Resource.Name(), narrow.Container), v.patchHPA(h)
		} else {
			f.Fix = fmt.Sprintf("give %s a %s request: plimsoll tune derives one", list(missing), m.Resource.Name())
		}
		all = append(all, f)
	})
	return all
}

// recommended are the missing containers with the request that a VPA recommends.
func (v view) recommended(m Metric, missing []string) []Container {
	var changed []Container
	for _, c := range running(v.Workload.Containers) {
		for _, a := range v.VPAs {
			for _, rec := range a.Recommendations {
				if rec.Container != c.Name || !slices.Contains(missing, c.Name) || rec.Target.of(m.Resource) == 0 {
					continue
				}
				limit := limitOf(c.Resources, m.Resource)
				c.Resources = withAmounts(c.Resources, m.Resource, rec.Target.of(m.Resource), limit)
				changed = append(changed, c)
			}
		}
	}
	return changed
}

// memoryKeepers keep memory they once took, by a word in the image, command or environment.
var memoryKeepers = []struct{ word, runtime string }{
	{"java", "the JVM"}, {"jdk", "the JVM"}, {"jre", "the JVM"}, {"tomcat", "the JVM"}, {"gomemlimit", "Go"}, {"gogc", "Go"}, {"golang", "Go"},
	{"node", "Node.js"}, {"dotnet", ".NET"}, {"aspnet", ".NET"}, {"redis", "Redis"}, {"memcached", "memcached"}, {"python", "Python"}, {"gunicorn", "Python"}, {"puma", "Ruby"}, {"ruby", "Ruby"},
}

func runtimeOf(c Container) string {
	text := strings.ToLower(c.Image + " " + strings.Join(c.Command, " "))
	for key := range c.Env {
		text += " " + strings.ToLower(key)
	}
	words := wordsOf(text)
	for _, known := range memoryKeepers {
		if slices.Contains(words, known.word) {
			return known.runtime
		}
	}
	return ""
}

// memoryTarget is R19.
func memoryTarget(v view) []Finding {
	var all []Finding
	v.eachResourceMetric(func(h HPA, i int, m Metric) {
		container := v.keepsMemory(m)
		if container == "" {
			return
		}
		f := Finding{Severity: Warning, Object: h.Ref, Field: h.fieldOf(i), Value: fmt.Sprintf("%d%%", m.Utilization),
			Why: fmt.Sprintf("%s, which keeps memory that it once took: after a peak %s stays at up to %d replicas, however small the load is", container, h.Ref, h.Max),
			Fix: "scale on CPU or on requests per second instead"}
		if m.Target == AverageValue {
			f.Value = m.Resource.Text(m.Average)
		}
		if len(h.Metrics) > 1 { // without another metric, a person has to choose one
			f.Patch = v.patchHPA(h)
		}
		all = append(all, f)
	})
	return all
}

// keepsMemory names a container that m counts and that never releases memory.
func (v view) keepsMemory(m Metric) string {
	if !m.onResource() || m.Resource != trial.Memory {
		return ""
	}
	for _, c := range running(v.next) {
		if runtime := runtimeOf(c); runtime != "" && m.counts(c.Name) {
			return fmt.Sprintf("container %s runs on %s", c.Name, runtime)
		}
	}
	return ""
}
