package autoscaling

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// replicaBounds is R7.
func replicaBounds(v view) []Finding {
	var all []Finding
	for _, h := range v.scalers {
		f := Finding{Object: h.Ref, Field: "spec.maxReplicas", Value: fmt.Sprint(h.Max)}
		switch {
		case h.Max < h.Min:
			f.Severity, f.Why = Error, fmt.Sprintf("maxReplicas %d is below minReplicas %d, which the API server refuses", h.Max, h.Min)
			f.Fix, f.Patch = "raise maxReplicas", patchMaximum(h, h.Min)
			all = append(all, f)
			continue
		case h.Max == h.Min:
			f.Severity, f.Why = Warning, fmt.Sprintf("minReplicas and maxReplicas are both %d, so it never scales", h.Max)
			f.Fix, f.Patch = "raise maxReplicas, or remove the autoscaler", patchMaximum(h, 2*h.Max)
			all = append(all, f)
		}
		all = append(all, v.overQuotaAtMax(h)...)
		all = append(all, v.overNodes(h)...)
	}
	return append(all, v.neverEvicts()...)
}

func (v view) overQuotaAtMax(h HPA) []Finding {
	var all []Finding
	v.eachCounted(func(q Quota, i QuotaItem, perPod int64, what string) {
		free := v.free(i)
		if perPod == 0 || int64(h.Max)*perPod <= free {
			return
		}
		room := int(max(0, free) / perPod)
		f := Finding{Severity: Error, Object: h.Ref, Field: "spec.maxReplicas", Value: fmt.Sprint(h.Max), Why: fmt.Sprintf(
			"%s at maxReplicas %d needs %s of %s, and %s leaves %s: Pods after number %d are refused", h.Ref, h.Max, i.text(int64(h.Max)*perPod), what, q.Ref, i.text(free), room)}
		if room >= max(h.Min, 1) {
			f.Fix, f.Patch = fmt.Sprintf("raise the quota, or lower maxReplicas to %d", room), v.patchMaxReplicas(h)
		} else {
			f.Fix, f.Patch = "raise the quota: not even minReplicas fit", patchQuota(q, i, int64(h.Max)*perPod-free+i.Hard)
		}
		all = append(all, f)
	})
	return all
}

// overNodes assumes that nothing else runs on the nodes.
func (v view) overNodes(h HPA) []Finding {
	room := v.podsOnNodes()
	if len(v.Nodes) == 0 || h.Max <= room {
		return nil
	}
	f := Finding{Severity: Warning, Object: h.Ref, Field: "spec.maxReplicas", Value: fmt.Sprint(h.Max), Why: fmt.Sprintf(
		"at most %s that request %s CPU and %s memory fit on %s, even if nothing else ran there, and maxReplicas is %d: the rest stays Pending unless a cluster autoscaler adds nodes",
		units.Count(room, "Pod"), trial.CPU.Text(v.podNeeds(v.after, trial.CPU, false)),
		trial.Memory.Text(v.podNeeds(v.after, trial.Memory, false)), units.Count(len(v.Nodes), "node"), h.Max),
		Fix: "add nodes, or lower maxReplicas"}
	if room < max(h.Min, 1) {
		f.Severity, f.Fix = Error, "add nodes: not even minReplicas fit"
	} else {
		f.Patch = v.patchMaxReplicas(h)
	}
	return []Finding{f}
}

func (v view) podsOnNodes() int {
	return podsOn(v.Nodes, v.podNeeds(v.after, trial.CPU, false), v.podNeeds(v.after, trial.Memory, false))
}

// patchMaxReplicas lowers maxReplicas to what fits into all quotas and on the nodes.
func (v view) patchMaxReplicas(h HPA) *Patch {
	room := h.Max
	v.eachCounted(func(_ Quota, i QuotaItem, perPod int64, _ string) {
		if perPod > 0 {
			room = min(room, int(max(0, v.free(i))/perPod))
		}
	})
	if len(v.Nodes) > 0 {
		room = min(room, v.podsOnNodes())
	}
	return patchMaximum(h, max(room, h.Min, 1))
}

// neverEvicts finds VPAs whose updater waits for more replicas than there may be.
func (v view) neverEvicts() []Finding {
	var all []Finding
	least := v.minReplicas()
	for _, a := range v.VPAs {
		needs, from := vpaMinReplicas, "its updater's default"
		if a.MinReplicas != nil {
			needs, from = *a.MinReplicas, "its updatePolicy.minReplicas"
		}
		if !a.evicts() || needs <= least {
			continue
		}
		f := Finding{Severity: Warning, Object: a.Ref, Field: "spec.updatePolicy.minReplicas", Value: fmt.Sprint(needs), Why: fmt.Sprintf(
			"the VPA evicts nothing while there are fewer than %d replicas (%s), and there may be %d: then it never applies its recommendation", needs, from, least)}
		if a.Mode == InPlaceOrRecreate {
			f.Severity = Info
			f.Why += ", unless in place and its updater skips disruption budgets"
		}
		f.Fix = fmt.Sprintf("let the VPA act on %s, if a moment without a Pod is acceptable; otherwise keep at least %d", units.Count(least, "replica"), needs)
		f.Patch = mergePatch(a.Ref, object{"updatePolicy": object{"updateMode": string(a.Mode), "minReplicas": max(1, least)}})
		all = append(all, f)
	}
	return all
}

// eachCounted calls do for every line of a quota that counts the workload's Pods.
func (v view) eachCounted(do func(q Quota, i QuotaItem, perPod int64, what string)) {
	for _, q := range v.Quotas {
		if slices.ContainsFunc(q.Scopes, func(s Scope) bool { return !v.in(s) }) {
			continue
		}
		for _, i := range q.Items {
			if r, limit, pods, ok := i.counts(); pods {
				do(q, i, 1, "Pods")
			} else if ok {
				do(q, i, v.podNeeds(v.after, r, limit), i.Name)
			}
		}
	}
}

func (v view) in(s Scope) bool {
	class := v.Workload.PriorityClass
	switch s.Name {
	case "BestEffort":
		return v.after.qos() == BestEffort
	case "NotBestEffort":
		return v.after.qos() != BestEffort
	case "NotTerminating": // workloads that serve have no deadline
		return true
	case "PriorityClass":
		switch s.Operator {
		case "In":
			return slices.Contains(s.Values, class)
		case "NotIn":
			return !slices.Contains(s.Values, class)
		case "DoesNotExist":
			return class == ""
		}
		return class != ""
	}
	return false
}

// free is what others leave of a quota.
func (v view) free(i QuotaItem) int64 {
	if i.Used == nil {
		return i.Hard
	}
	r, limit, pods, _ := i.counts()
	own := int64(0)
	for _, p := range v.Pods {
		if pods {
			own++
		} else {
			own += v.podNeeds(pod{p.Containers, v.before.own}, r, limit)
		}
	}
	return i.Hard - max(0, *i.Used-own)
}

func (i QuotaItem) text(value int64) string {
	r, _, pods, _ := i.counts()
	if pods {
		return fmt.Sprint(value)
	}
	return quantity(r, value)
}

func patchQuota(q Quota, i QuotaItem, hard int64) *Patch {
	return mergePatch(q.Ref, object{"hard": object{i.Name: i.text(hard)}})
}

// overQuota is R12.
func overQuota(v view) []Finding {
	var all []Finding
	n := v.replicas()
	surge := v.Workload.MaxSurge.Of(n)
	v.eachCounted(func(q Quota, i QuotaItem, perPod int64, what string) {
		f := Finding{Severity: Error, Object: q.Ref, Field: "spec.hard." + i.Name, Value: i.text(i.Hard)}
		r, limit, pods, _ := i.counts()
		if unset := lacking(v.next, r, limit); !pods && v.after.own == (scenarios.Resources{}) && len(unset) > 0 {
			kind := r.Name() + " request"
			if limit {
				kind = r.Name() + " limit"
			}
			f.Why = fmt.Sprintf("%s counts %s, so the API server refuses every Pod with a container that has no %s, and %s has none", q.Ref, i.Name, kind, list(unset))
			f.Fix = fmt.Sprintf("give %s a %s, or add a LimitRange with a default", list(unset), kind)
			all = append(all, f)
			return
		}
		free := v.free(i)
		if need := int64(n+surge) * perPod; need > free {
			f.Why = fmt.Sprintf("a rollout of %s needs %d + %d Pods at %s, %s of %s, and %s leaves %s: it stalls", units.Count(n, "replica"), n, surge, i.text(perPod), i.text(need), what, q.Ref, i.text(free))
			f.Fix, f.Patch = fmt.Sprintf("raise the quota by %s, or lower maxSurge", i.text(need-free)), patchQuota(q, i, i.Hard+need-free)
			all = append(all, f)
		}
	})
	if v.Workload.Refused != "" {
		all = append(all, Finding{Severity: Error, Object: v.Workload.Ref, Field: "status.conditions[ReplicaFailure]", Value: "True",
			Why: "the API server refuses its Pods now: " + v.Workload.Refused, Fix: "make room, or raise the quota that it names"})
	}
	return all
}

// outsideRange is R11.
func outsideRange(v view) []Finding {
	var all []Finding
	for _, lr := range v.LimitRanges {
		for _, r := range both {
			for _, b := range v.violations(lr, r) {
				f := Finding{Severity: Error, Object: lr.Ref, Field: fmt.Sprintf("spec.limits[%d].%s.%s", lr.Index, b.field, r), Value: b.value,
					Why: b.why + ", so the API server refuses its Pods", Fix: "change the LimitRange, or the settings"}
				if b.needed != "" {
					f.Patch = v.patchRange(lr)
				}
				all = append(all, f)
			}
			for _, c := range v.next {
				if !lr.Pod {
					all = append(all, v.defaultLimit(lr, c, r)...)
					all = append(all, v.policyOutsideRange(lr, c, r)...)
				}
			}
		}
	}
	return all
}

// violation of one bound of a LimitRange by a container or the Pod.
type violation struct {
	field, value, why string
	needed            string  // empty: no value of the bound helps
	ratio             float64 // how far off it is
}

func (v view) violations(lr LimitRange, r trial.Resource) []violation {
	if lr.Pod {
		return lr.violations(r, "the Pod as a whole", v.podNeeds(v.after, r, false), v.podNeeds(v.after, r, true))
	}
	var all []violation
	for _, c := range v.next {
		all = append(all, lr.violations(r, "container "+c.Name, requestOf(c.Resources, r), limitOf(c.Resources, r))...)
	}
	return all
}

// violations: limit 0 is none.
func (l LimitRange) violations(r trial.Resource, who string, request, limit int64) []violation {
	var all []violation
	add := func(field, value, needed string, ratio float64, format string, args ...any) {
		all = append(all, violation{field, value, who + ": " + fmt.Sprintf(format, args...), needed, ratio})
	}
	least, most := l.Min.of(r), l.Max.of(r)
	if least > 0 && request < least {
		add("min", r.Text(least), quantity(r, request), float64(least)/float64(max(1, request)), "a %s request of %s is below the min of %s", r.Name(), r.Text(request), r.Text(least))
	}
	if most > 0 && limit > most {
		add("max", r.Text(most), quantity(r, limit), float64(limit)/float64(most), "a %s limit of %s is above the max of %s", r.Name(), r.Text(limit), r.Text(most))
	}
	if most > 0 && limit == 0 {
		add("max", r.Text(most), "", 0, "there is a max of %s, and no %s limit", r.Text(most), r.Name())
	}
	if ratio := float64(limit) / float64(max(request, 1)); l.ratio(r) > 0 && ratio > l.ratio(r)+1e-9 {
		tenths := strconv.FormatFloat(float64(int64(ratio*10)+1)/10, 'f', -1, 64)
		add("maxLimitRequestRatio", units.Number(l.ratio(r)), tenths, ratio, "a %s limit of %s is %s times the request of %s, above the maxLimitRequestRatio of %s",
			r.Name(), r.Text(limit), units.Number(ratio), r.Text(request), units.Number(l.ratio(r)))
	}
	return all
}

// worstViolations has one for each bound.
func (v view) worstViolations(l LimitRange, r trial.Resource) []violation {
	worst := map[string]violation{}
	for _, b := range v.violations(l, r) {
		if b.needed != "" && b.ratio > worst[b.field].ratio {
			worst[b.field] = b
		}
	}
	return slices.Collect(maps.Values(worst))
}

func (v view) defaultLimit(lr LimitRange, c Container, r trial.Resource) []Finding {
	written, _ := find(v.Workload.Containers, c.Name)
	value := cmp.Or(lr.Default.of(r), lr.Max.of(r))
	if value == 0 || limitOf(v.stated(written).Resources, r) != 0 {
		return nil
	}
	return []Finding{{Severity: Warning, Object: lr.Ref, Field: fmt.Sprintf("spec.limits[%d].default.%s", lr.Index, r), Value: r.Text(value),
		Why: fmt.Sprintf("container %s states no %s limit and gets this default: its Pods are limited to %s", c.Name, r.Name(), r.Text(value)),
		Fix: "state the limit that it should have"}}
}

// policyOutsideRange: a VPA ignores LimitRanges, so it may evict a Pod whose successor is refused. Source: kubernetes/autoscaler
// vertical-pod-autoscaler/docs/features.md.
func (v view) policyOutsideRange(lr LimitRange, c Container, r trial.Resource) []Finding {
	var all []Finding
	for _, a := range v.VPAs {
		if !a.controls(c, r) {
			continue
		}
		p, least, most := a.policy(c.Name), lr.Min.of(r), lr.Max.of(r)
		for _, b := range []struct {
			field        string
			value, bound int64
			outside      bool
			how, pods    string
			severity     Severity
		}{
			{"minAllowed", p.Min.of(r), most, p.Min.of(r) > most, "above the max", "every Pod that it changes", Error},
			{"maxAllowed", p.Max.of(r), least, p.Max.of(r) < least, "below the min", "every Pod that it changes", Error},
			{"minAllowed", p.Min.of(r), least, p.Min.of(r) < least, "below the min", "a Pod that it changes that far", Warning},
			{"maxAllowed", p.Max.of(r), most, p.Max.of(r) > most, "above the max", "a Pod that it changes that far", Warning},
		} {
			if b.value == 0 || b.bound == 0 || !b.outside {
				continue
			}
			all = append(all, Finding{Severity: b.severity, Object: a.Ref, Field: a.fieldOf(c.Name, b.field+"."+string(r)), Value: r.Text(b.value),
				Why: fmt.Sprintf("%s %s of %s is %s of %s in %s, which a VPA ignores: %s is evicted, and then refused", b.field, r.Text(b.value), c.Name, b.how, r.Text(b.bound), lr.Ref, b.pods),
				Fix: "keep the policy within the LimitRange", Patch: v.patchVPA(a)})
			break
		}
	}
	return all
}
