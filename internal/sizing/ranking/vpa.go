package ranking

import (
	"fmt"
	"slices"
)

// VPA is a VerticalPodAutoscaler, and the workload that it names.
type VPA struct {
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
	TargetKind string `json:"target_kind"`
	TargetName string `json:"target_name"`
}

// Targets is true if v names w.
func (v VPA) Targets(w Workload) bool {
	return v.Namespace == w.Namespace && v.TargetKind == w.Kind && v.TargetName == w.Name
}

// TargetVersion is the apiVersion of the target; empty for a kind that gets no VPA from us.
func (v VPA) TargetVersion() string {
	const apps = "apps/v1"
	return map[string]string{"Deployment": apps, "StatefulSet": apps, "DaemonSet": apps, "Rollout": "argoproj.io/v1alpha1"}[v.TargetKind]
}

// HasVPA is true also if that VPA recommends nothing yet.
func (r Reading) HasVPA(w Workload) bool {
	return slices.ContainsFunc(r.VPAs, func(v VPA) bool { return v.Targets(w) })
}

// MissingVPAs has a VPA for each workload without one. Their names are free: applying them replaces no VPA.
func (r Reading) MissingVPAs() []VPA {
	taken := map[[2]string]bool{}
	for _, v := range r.VPAs {
		taken[[2]string{v.Namespace, v.Name}] = true
	}
	var all []VPA
	for _, w := range r.Workloads {
		v := VPA{Namespace: w.Namespace, Name: w.Name, TargetKind: w.Kind, TargetName: w.Name}
		if v.TargetVersion() == "" || r.HasVPA(w) || w.IsLeft {
			continue
		}
		for n := 2; taken[[2]string{v.Namespace, v.Name}]; n++ {
			v.Name = fmt.Sprintf("%s-%d", w.Name, n)
		}
		taken[[2]string{v.Namespace, v.Name}] = true
		all = append(all, v)
	}
	return all
}
