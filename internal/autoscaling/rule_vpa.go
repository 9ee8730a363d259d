package autoscaling

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// eachControlled calls do for every container and resource that an active VPA changes.
func (v view) eachControlled(do func(a VPA, c Container, p Policy, r trial.Resource)) {
	for _, a := range v.VPAs {
		for _, c := range v.next {
			for _, r := range both {
				if a.controls(c, r) {
					do(a, c, a.policy(c.Name), r)
				}
			}
		}
	}
}

// overriders are parts of the names of webhooks that set requests and limits of Pods.
var overriders = []string{"krr", "castai", "cast-ai", "stormforge", "perfectscale", "scaleops", "turbonomic", "densify"}

// overrides is R8.
func overrides(v view) []Finding {
	var all []Finding
	for _, a := range v.VPAs {
		for _, c := range v.next {
			if free := v.movable(a, c); len(free) > 0 && !v.leaves(a, c) {
				all = append(all, v.overriding(a, c, free))
			}
		}
	}
	for _, w := range v.Webhooks {
		if i := slices.IndexFunc(overriders, func(known string) bool { return strings.Contains(strings.ToLower(w), known) }); i >= 0 {
			all = append(all, Finding{Severity: Warning, Object: Ref{"admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "", w}, Field: "metadata.name", Value: w,
				Why: fmt.Sprintf("webhooks named %s are known to set requests and limits of new Pods, so a Pod may differ from its template", overriders[i]),
				Fix: "exclude the namespace or the workload from the webhook"})
		}
	}
	return append(all, v.overridden()...)
}

// movable are the requests and limits that the VPA may change. Raising a request is no conflict: usage may exceed what was tested.
func (v view) movable(a VPA, c Container) []string {
	var all []string
	p := a.policy(c.Name)
	for _, r := range both {
		if !a.controls(c, r) {
			continue
		}
		request := requestOf(c.Resources, r)
		switch least := p.Min.of(r); {
		case request == 0 && v.derived(c.Name): // the trials found nothing here that it could overwrite
		case request == 0:
			all = append(all, r.Name()+" request")
		case least == 0:
			all = append(all, fmt.Sprintf("%s request below %s", r.Name(), r.Text(request)))
		case least < request:
			all = append(all, fmt.Sprintf("%s request down to %s", r.Name(), r.Text(least)))
		}
		if p.Limits && limitOf(c.Resources, r) > 0 {
			all = append(all, r.Name()+" limit in proportion")
		}
	}
	return all
}

func (v view) overriding(a VPA, c Container, movable []string) Finding {
	f := Finding{Severity: Warning, Object: a.Ref, Field: "spec.updatePolicy.updateMode", Value: string(a.Mode),
		Fix: "bound it by these requests and limits, with RequestsOnly; or set its mode to Off"}
	when, effect := "in new Pods", "Pods then differ from their template"
	if a.evicts() || a.Mode == InPlace {
		when = "in running Pods, once a minute, and in new ones"
	}
	if v.derived(c.Name) {
		f.Severity, effect = Error, "that overwrites what the trials found"
	}
	f.Why = fmt.Sprintf("%s in mode %s may change container %s %s: %s; %s", a.Ref, a.Mode, c.Name, when, list(movable), effect)
	if c.Resources.CPURequest == 0 && c.Resources.MemoryRequest == 0 {
		f.Patch = mergePatch(a.Ref, object{"updatePolicy": object{"updateMode": string(Off)}})
	} else {
		f.Patch = v.patchVPA(a)
	}
	return f
}

// overridden has one finding for each container.
func (v view) overridden() []Finding {
	if v.NextVersion {
		return nil
	}
	var all []Finding
	for _, c := range v.now {
		for _, p := range v.Pods {
			actual, ok := find(p.Containers, c.Name)
			if !ok || actual.Resources == c.Resources {
				continue
			}
			by := "a rollout has not ended, or something else changed it"
			if p.ByVPA {
				by = "a VPA left its annotation"
			}
			field, has, expected := difference(c.Resources, actual.Resources)
			all = append(all, Finding{Severity: Warning, Object: Ref{"v1", "Pod", v.Workload.Namespace, p.Name}, Field: "spec.containers[" + c.Name + "].resources." + field, Value: has,
				Why: fmt.Sprintf("the template has %s, the Pod has %s; %s", expected, has, by),
				Fix: "find out who changes Pods before a trial, or it tests other settings than planned"})
			break
		}
	}
	return all
}

// difference returns the first setting that differs.
func difference(expected, actual scenarios.Resources) (field, has, should string) {
	for _, limit := range []bool{false, true} {
		for _, r := range both {
			if want, got := valueOf(expected, r, limit), valueOf(actual, r, limit); want != got {
				group := "requests."
				if limit {
					group = "limits."
				}
				return group + string(r), r.Text(got), r.Text(want)
			}
		}
	}
	return "", "", ""
}

// outsidePolicy is R9.
func outsidePolicy(v view) []Finding {
	var all []Finding
	v.eachControlled(func(a VPA, c Container, p Policy, r trial.Resource) {
		f := Finding{Severity: Warning, Object: a.Ref, Fix: "let the VPA allow what the workload needs"}
		if v.leaves(a, c) {
			return
		}
		if v.derived(c.Name) {
			f.Severity = Error
		}
		if requestOf(c.Resources, r) > 0 && v.moves(&f, a, c, p, r) {
			f.Patch = v.patchVPA(a)
			all = append(all, f)
		}
	})
	return all
}

// moves fills in f if p or the recommender's floor moves the request. maxAllowed and, with RequestsOnly, the limit cap the floor.
func (v view) moves(f *Finding, a VPA, c Container, p Policy, r trial.Resource) bool {
	request, limit := requestOf(c.Resources, r), limitOf(c.Resources, r)
	least, most := p.Min.of(r), p.Max.of(r)
	share := vpaFloor(r, v.vpaContainers())
	floor := share
	if most > 0 {
		floor = min(floor, most)
	}
	if !p.Limits && limit > 0 {
		floor = min(floor, limit)
	}
	field, value, why := "maxAllowed.", most, ""
	switch {
	case least > request:
		field, value, why = "minAllowed.", least, fmt.Sprintf("%s raises it to its minAllowed of %s", a.Ref, r.Text(least))
	case most > 0 && most < request:
		why = fmt.Sprintf("%s lowers it to its maxAllowed of %s", a.Ref, r.Text(most))
	case floor > request:
		why = fmt.Sprintf("the VPA's recommender never recommends less than %s for a Pod, %s for each of %s: %s raises it to %s",
			r.Text(vpaFloor(r, 1)), r.Text(share), units.Count(v.vpaContainers(), "container"), a.Ref, r.Text(floor))
	default:
		return false
	}
	f.Field, f.Value = a.fieldOf(c.Name, field+string(r)), r.Text(value)
	f.Why = fmt.Sprintf("the %s request of %s is %s, and %s", r.Name(), c.Name, r.Text(request), why)
	return true
}

// vpaContainers is how many containers a VPA counts in one Pod.
func (v view) vpaContainers() int {
	return lists.Count(v.next, func(c Container) bool { return c.Role == App })
}

// growingLimits is R10: with RequestsAndLimits the ratio of limit to request stays the same.
func growingLimits(v view) []Finding {
	var all []Finding
	v.eachControlled(func(a VPA, c Container, p Policy, r trial.Resource) {
		request, limit := requestOf(c.Resources, r), limitOf(c.Resources, r)
		if !p.Limits || request == 0 || limit <= request || v.leaves(a, c) {
			return
		}
		ratio, most := float64(limit)/float64(request), p.Max.of(r)
		f := Finding{Severity: Warning, Object: a.Ref, Field: a.fieldOf(c.Name, "maxAllowed."+string(r)), Value: "not set",
			Why: fmt.Sprintf("%s has no maxAllowed, so nothing bounds the limit", a.Ref), Fix: "let the VPA change requests only"}
		if most > 0 {
			grown := int64(float64(most) * ratio)
			what, bound := v.boundOf(c, r)
			if bound == 0 || grown <= bound {
				return
			}
			f.Severity, f.Value = Error, r.Text(most)
			f.Why = fmt.Sprintf("at maxAllowed %s it is %s, above %s of %s", r.Text(most), r.Text(grown), what, r.Text(bound))
		}
		f.Why = fmt.Sprintf("the %s limit of %s is %s times its request and grows with it: %s", r.Name(), c.Name, units.Number(ratio), f.Why)
		f.Patch = v.patchVPA(a)
		all = append(all, f)
	})
	return all
}

// boundOf returns the largest possible limit and what sets it; 0: not known.
func (v view) boundOf(c Container, r trial.Resource) (string, int64) {
	what, bound := "", int64(0)
	lower := func(by string, value int64) {
		if value > 0 && (bound == 0 || value < bound) {
			what, bound = by, value
		}
	}
	if v.derived(c.Name) {
		lower("the recommended limit", limitOf(c.Resources, r))
	}
	for _, lr := range v.LimitRanges {
		if !lr.Pod {
			lower("the max of "+lr.Ref.String(), lr.Max.of(r))
		}
	}
	largest := int64(0)
	for _, n := range v.Nodes {
		largest = max(largest, n.Allocatable.of(r))
	}
	lower("what the largest node can allocate", largest)
	return what, bound
}

// sidecars is R17.
func sidecars(v view) []Finding {
	var all []Finding
	for _, a := range v.VPAs {
		if !a.active() {
			continue
		}
		for _, name := range v.injected() {
			if !a.policy(name).Off {
				all = append(all, Finding{Severity: Warning, Object: a.Ref, Field: a.fieldOf(name, "mode"), Value: "Auto",
					Why: fmt.Sprintf("container %s is injected into the Pods and missing in the template, and %s changes its CPU or memory requests too: Pods may be evicted again and again, because they never match", name, a.Ref),
					Fix: "exclude it from the VPA", Patch: v.patchVPA(a)})
			}
		}
		for _, c := range v.next {
			if c.Role == Sidecar {
				all = append(all, Finding{Severity: Info, Object: v.Workload.Ref, Field: "spec.template.spec.initContainers[" + c.Name + "]", Value: "restartPolicy: Always",
					Why: fmt.Sprintf("%s ignores sidecars that are init containers: the CPU and memory requests of %s stay as in the template", a.Ref, c.Name), Fix: "set them by hand, or by plimsoll tune"})
			}
		}
	}
	return append(all, v.largeInits()...)
}

// injected containers are in Pods, or announced by annotations, but not in the template.
func (v view) injected() []string {
	names := slices.Clone(v.Workload.SidecarsExpected)
	for _, p := range v.Pods {
		for _, c := range p.Containers {
			if c.Role == App {
				names = append(names, c.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		_, known := find(v.Workload.Containers, name)
		return known
	})
}

// largeInits need more than everything that runs after them.
func (v view) largeInits() []Finding {
	var all []Finding
	for _, r := range both {
		pod, together := v.podNeeds(v.after, r, false)-v.Workload.Overhead.of(r), sum(v.next, r, false)
		for _, c := range v.next {
			if request := requestOf(c.Resources, r); c.Role == Init && request > together && v.Workload.PodLevel == nil {
				all = append(all, Finding{Severity: Info, Object: v.Workload.Ref, Field: "spec.template.spec.initContainers[" + c.Name + "].resources.requests." + string(r), Value: r.Text(request),
					Why: fmt.Sprintf("init container %s requests %s of %s, more than everything that runs after it (%s): the scheduler and quotas count %s for the Pod, however low the other requests are",
						c.Name, r.Text(request), r.Name(), r.Text(together), r.Text(pod)),
					Fix: "lower the " + r.Name() + " request of the init container"})
			}
		}
	}
	return all
}
