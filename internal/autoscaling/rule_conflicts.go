package autoscaling

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// noDisruption is R15, at the fewest replicas there may be.
func noDisruption(v view) []Finding {
	var all []Finding
	n := v.minReplicas()
	for _, p := range v.PDBs {
		if p.Allowed(n) > 0 || n == 0 {
			continue
		}
		f := Finding{Severity: Info, Object: p.Ref, Fix: "allow one disruption at a time"}
		if p.MinAvailable != nil {
			f.Field, f.Value = "spec.minAvailable", p.MinAvailable.String()
			f.Why = fmt.Sprintf("minAvailable %s of %s is %d, so none may be evicted", f.Value, units.Count(n, "Pod"), p.MinAvailable.Of(n))
		} else {
			f.Field, f.Value = "spec.maxUnavailable", p.MaxUnavailable.String()
			f.Why = fmt.Sprintf("maxUnavailable %s lets none of %s be evicted", f.Value, units.Count(n, "Pod"))
		}
		for _, a := range v.VPAs {
			if a.evicts() {
				f.Severity = Warning
				f.Why += fmt.Sprintf("; %s applies its recommendation by eviction, so it never does", a.Ref)
			}
		}
		if !p.AlwaysAllow {
			f.Why += "; Pods in a crash loop can't be evicted either (unhealthyPodEvictionPolicy is not AlwaysAllow), and nodes can't be drained"
		}
		f.Patch = mergePatch(p.Ref, object{"minAvailable": nil, "maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow"})
		all = append(all, f)
	}
	return all
}

// twoAutoscalers is R16.
func twoAutoscalers(v view) []Finding {
	var all []Finding
	add := func(extra Ref, field, why, fix string, patch *Patch) {
		all = append(all, Finding{Severity: Error, Object: extra, Field: field, Value: v.Workload.String(), Why: why, Fix: fix, Patch: patch})
	}
	remove := func(r Ref) *Patch { return &Patch{Object: r, How: Delete} }
	if len(v.VPAs) > 1 {
		extra := v.VPAs[1].Ref
		add(extra, "spec.targetRef", fmt.Sprintf("%s and %s both target %s: it is not defined which of them changes a Pod", v.VPAs[0].Ref, extra, v.Workload.Ref), "keep one of them", remove(extra))
	}
	own := ownHPAs(v.HPAs)
	if len(own) > 1 {
		a, b := own[0], own[1]
		metrics := append(written(a), written(b)...)
		add(b.Ref, "spec.scaleTargetRef", fmt.Sprintf("%s and %s both scale %s: each undoes the other, or neither acts (AmbiguousSelector)", a.Ref, b.Ref, v.Workload.Ref),
			fmt.Sprintf("give the metrics of both to %s, and delete the other", a.Name),
			mergePatch(a.Ref, object{"minReplicas": min(a.Min, b.Min), "maxReplicas": max(a.Max, b.Max), "metrics": metrics}))
	}
	for _, o := range v.ScaledObjects {
		for _, h := range own {
			add(h.Ref, "spec.scaleTargetRef", fmt.Sprintf("%s scales %s, and %s makes an HPA of its own for it (%s): each undoes the other", h.Ref, v.Workload.Ref, o.Ref, o.HPAName),
				"keep one of them: move the metrics into the ScaledObject's triggers", remove(h.Ref))
		}
	}
	if len(v.ScaledObjects) > 1 {
		extra := v.ScaledObjects[1].Ref
		add(extra, "spec.scaleTargetRef", fmt.Sprintf("%s and %s both scale %s", v.ScaledObjects[0].Ref, extra, v.Workload.Ref), "keep one of them, with the triggers of both", remove(extra))
	}
	return all
}

// reverted is R18.
func reverted(v view) []Finding {
	var all []Finding
	w := v.Workload
	if len(v.scalers) > 0 && w.Replicas != nil && w.ReplicasFrom != "" {
		all = append(all, Finding{Severity: Info, Object: w.Ref, Field: "spec.replicas", Value: fmt.Sprint(*w.Replicas),
			Why: fmt.Sprintf("%s sets spec.replicas to %d, and %s sets it too: each apply resets the replicas to %d", w.ReplicasFrom, *w.Replicas, v.scalers[0].Ref, *w.Replicas),
			Fix: "remove spec.replicas from the manifest"}) // no patch: on the live object that means one Pod
	}
	if w.ManagedBy != "" {
		all = append(all, Finding{Severity: Info, Object: w.Ref, Field: "metadata", Value: w.ManagedBy,
			Why: w.Kept, Fix: "make changes where it is declared"})
	}
	return all
}
