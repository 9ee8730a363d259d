package autoscaling

import (
	"math"
	"slices"
	"strconv"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file keeps the autoscalers of a workload with a past behaving as they did.

// Aims is the usage of each container at which an HPA is on its target today, in millicores or bytes. The containers
// of one metric share it as they share their requests.
func Aims(s Snapshot) map[trial.Limit]int64 {
	v, aims := newView(s, nil), map[trial.Limit]int64{}
	v.eachResourceMetric(func(_ HPA, _ int, m Metric) {
		together, _, _ := v.before.counted(m)
		for _, c := range running(v.now) {
			l, aim := trial.Limit{Container: c.Name, Resource: m.Resource}, v.before.point(m)
			if own := requestOf(c.Resources, m.Resource); own > 0 && together > 0 {
				aim *= float64(own) / float64(together)
			}
			if m.counts(c.Name) {
				aims[l] = max(aims[l], int64(aim))
			}
		}
	})
	return aims
}

// LeftAlone are the requests and limits that an active VPA sets, and the requests that an unseen HPA may divide by.
func LeftAlone(s Snapshot) (all []trial.LiveUse) {
	v := newView(s, nil)
	for _, r := range both {
		for _, c := range running(v.now) {
			if kind, hides := s.hidesTarget(r); hides {
				all = append(all, trial.LiveUse{Limit: trial.Limit{Container: c.Name, Resource: r}, Kind: trial.LiveLeft,
					Source: "an HPA may depend on it, and " + string(kind) + " can't be listed"})
			}
		}
	}
	v.eachControlled(func(a VPA, c Container, p Policy, r trial.Resource) {
		use := trial.LiveUse{Limit: trial.Limit{Container: c.Name, Resource: r}, Kind: trial.LiveLeft}
		use.Source = "VPA " + a.Name + " manages it"
		all = append(all, use)
		if use.Kind = trial.LiveLeftLimit; p.Limits {
			all = append(all, use)
		}
	})
	return all
}

// hidesTarget names a kind that could not be read, and that may have a target on r.
func (s Snapshot) hidesTarget(r trial.Resource) (Kind, bool) {
	byKEDA := slices.ContainsFunc(s.HPAs, func(h HPA) bool {
		return h.MadeBy != nil && slices.ContainsFunc(h.Metrics, func(m Metric) bool { return m.Resource == r })
	})
	matters := func(u Unread) bool { return u.Kind == HPAs || u.Kind == ScaledObjects && byKEDA }
	unread, found := lists.Find(s.Unread, matters)
	return unread.Kind, found && s.Workload.Kind != "DaemonSet"
}

// asToday says which autoscalers keep their behaviour.
type asToday struct {
	// hpas keep the usage at which they act, and vpas their policies.
	hpas, vpas bool
	// tooLate: a trial failed at a load that the HPA lets a Pod get.
	tooLate bool
	// carried is the usage up to which an HPA has added no Pod, and needed the request that a test has found.
	carried, needed map[trial.Limit]int64
	// recorded are the changes of a saved result.
	recorded []trial.AutoscalerChange
}

// asTodayIn reads what the policy was told. That is nothing with --ignore-production, and in older results.
func asTodayIn(trials []trial.Trial, result trial.Result) asToday {
	a := asToday{carried: map[trial.Limit]int64{}, needed: map[trial.Limit]int64{}, recorded: result.Autoscalers}
	for _, use := range newestFacts(trials) {
		if a.vpas = a.vpas || use.Kind == trial.LiveLeft; use.Kind == trial.LiveScaled {
			a.hpas, a.carried[use.Limit] = true, use.Amount
		}
	}
	a.tooLate = slices.ContainsFunc(result.At(trials), func(t trial.Trial) bool {
		return t.Step.Purpose == trial.Scaling && t.Verdict.Judgement == trial.Fail
	})
	for _, e := range result.Evidence {
		if !result.Verified {
			break
		}
		a.needed[e.Limit] = e.Need
		for _, f := range e.RequestFloors {
			if f.Source == trial.FromUsage || f.Source == trial.FromTest {
				a.needed[e.Limit] = max(a.needed[e.Limit], f.Amount)
			}
		}
	}
	return a
}

// LeavesToVPA is true if a VPA goes on setting some of the values, so that no Pod will have them all.
func (m Measured) LeavesToVPA(s Snapshot) bool {
	return m.asToday.vpas && slices.ContainsFunc(s.VPAs, VPA.active)
}

// pointOf counts the injected containers too. It is 0 if the HPA can't read the metric.
func (v view) pointOf(p pod, m Metric) float64 {
	injected, _, _ := v.measured.ofInjected(m)
	if injected == 0 && m.Type == ResourceMetric && len(v.Pods) > 0 && requestOf(p.own, m.Resource) == 0 {
		for _, c := range running(v.Pods[0].Containers) {
			if _, inTemplate := find(v.now, c.Name); !inTemplate {
				injected += requestOf(c.Resources, m.Resource)
			}
		}
	}
	if p.point(m) > 0 && m.Target == Utilization {
		return p.point(m) + float64(m.Utilization)/100*float64(injected)
	}
	return p.point(m)
}

// keepsPoint is true if the HPA is to act at the same usage as today.
func (v view) keepsPoint(m Metric) bool {
	return v.measured != nil && v.measured.asToday.hpas && v.before.point(m) > 0
}

// carriedBy returns the usage of the containers that m counts up to which the HPA has added no Pod.
func (a asToday) carriedBy(m Metric) (usage float64) {
	for l, amount := range a.carried {
		if l.Resource == m.Resource && m.counts(l.Container) {
			usage += float64(amount)
		}
	}
	return usage
}

// tightensLimit reports whether the containers that m counts get a lower limit than today, or their first one.
func (v view) tightensLimit(m Metric) bool {
	_, before, _ := v.before.counted(m)
	_, after, _ := v.after.counted(m)
	return after > 0 && (before == 0 || after < before)
}

// atTodaysPoint returns m with the target at which the HPA acts at the same usage as today. The HPA acts earlier only
// if a lower limit keeps a Pod from reaching that usage.
func (v view) atTodaysPoint(h HPA, m Metric) Metric {
	if target, found := v.recordedTarget(h, m); found {
		m.Utilization = target
		return m
	}
	point := v.pointOf(v.before, m)
	_, limit, _ := v.after.counted(m)
	if v.tightensLimit(m) && unreachable(float64(limit)/point, 1, h.tolerance()) {
		point = float64(reachableAverage(limit, h.tolerance()))
	}
	return m.withTarget(int64(math.Ceil(float64(m.target())*point/v.pointOf(v.after, m) - 1e-9)))
}

// recordedTarget is the percentage that a saved result has for m, unless somebody has set another since. If half of
// the result is applied already, the cluster no longer shows where the HPA acted.
func (v view) recordedTarget(h HPA, m Metric) (int, bool) {
	at := slices.IndexFunc(h.Metrics, func(other Metric) bool {
		return other.Type == m.Type && other.Resource == m.Resource && other.Container == m.Container
	})
	for _, change := range v.measured.asToday.recorded {
		for _, value := range change.Values {
			same := change.Name == h.Name && value.Field == h.fieldOf(at) && m.Target == Utilization
			if same && (m.value() == value.From || m.value() == value.To) {
				target, err := strconv.Atoi(value.To)
				return target, err == nil
			}
		}
	}
	return 0, false
}

// leaves is true if the new values leave to a VPA all requests of the container that it manages.
func (v view) leaves(a VPA, c Container) bool {
	if v.measured == nil || !v.measured.asToday.vpas {
		return false
	}
	was, _ := find(v.now, c.Name)
	return !slices.ContainsFunc(both, func(r trial.Resource) bool {
		risesWithLimit := requestOf(c.Resources, r) > limitOf(was.Resources, r) && limitOf(was.Resources, r) > 0
		return a.controls(c, r) && requestOf(c.Resources, r) != requestOf(was.Resources, r) && !risesWithLimit
	})
}

// widenVPA raises each maxAllowed that a test has shown to be too low, and changes nothing else.
func (v view) widenVPA(a VPA) (VPA, trial.AutoscalerChange) {
	var values []trial.ChangedValue
	var changes []object
	widened := a
	for _, c := range v.next {
		p := a.policy(c.Name)
		for _, r := range both {
			needed, tested := v.measured.asToday.needed[trial.Limit{Container: c.Name, Resource: r}]
			if needed == 0 { // production has decided, so the limit was not searched
				used, _ := v.measured.used(Metric{Type: ContainerResourceMetric, Container: c.Name, Resource: r})
				needed = r.RoundUp(used)
			}
			most := p.Max.of(r)
			if !tested || !a.controls(c, r) || most == 0 || most >= needed {
				continue
			}
			if r == trial.CPU {
				p.Max.CPU = scenarios.MilliCPU(needed)
			} else {
				p.Max.Memory = scenarios.Bytes(needed)
			}
			values = append(values, policyValue(c.Name, "maxAllowed."+string(r), quantity(r, most), quantity(r, needed)))
		}
		if p.Max != a.policy(c.Name).Max {
			p.Container = c.Name
			widened.Policies = slices.Concat([]Policy{p}, widened.Policies) // the first of a name counts
			changes = append(changes, object{"containerName": c.Name, "maxAllowed": quantities(p.Max)})
		}
	}
	return widened, changeOf(patchPolicies(a, changes), values)
}

// Move is how one metric of an HPA changes with new values.
type Move struct {
	Metric
	// Before and After are the usage of a Pod at which it is on target; 0: it is on no resource, or can't be read.
	Before, After float64
}

// Counts is true if the metric measures that.
func (m Move) Counts(l trial.Limit) bool { return l.Resource == m.Resource && m.counts(l.Container) }

// Moves are those of the workload's HPA, with the changes of Fit. There are none without an HPA.
func Moves(s Snapshot, m *Measured) (h HPA, all []Move) {
	v := newView(s, m)
	if len(v.scalers) == 0 {
		return h, nil
	}
	h = v.scalers[0]
	fitted, _ := v.fitHPA(h)
	for i, metric := range h.Metrics {
		before, after := v.pointOf(v.before, metric), v.pointOf(v.after, fitted.Metrics[i])
		all = append(all, Move{Metric: metric, Before: before, After: after})
	}
	return h, all
}
