package autoscaling

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// changedQoS is R13.
func changedQoS(v view) []Finding {
	before, after := v.before.qos(), v.after.qos()
	if before == after {
		return nil
	}
	f := Finding{Severity: Warning, Object: v.Workload.Ref, Field: "status.qosClass", Value: string(before),
		Why: fmt.Sprintf("with the recommended settings its Pods are %s instead of %s", after, before),
		Fix: "to keep the class, set tuning.qos to keep and tune again"}
	if after == Guaranteed || before == BestEffort {
		f.Severity, f.Why, f.Fix = Info, f.Why+": a node that is out of memory kills them later", "nothing to do: a rollout changes the class"
		return []Finding{f}
	}
	f.Why += ": a node that is out of memory kills them sooner"
	if before != Guaranteed {
		return []Finding{f}
	}
	f.Why += "; exclusive CPUs of a static CPU manager are lost"
	paired, changed := slices.Clone(v.next), []Container(nil)
	for i, c := range paired {
		if v.derived(c.Name) && c.Resources.CPULimit > 0 && c.Resources.MemoryLimit > 0 {
			c.Resources.CPURequest, c.Resources.MemoryRequest = c.Resources.CPULimit, c.Resources.MemoryLimit
			paired[i], changed = c, append(changed, c)
		}
	}
	if newPod(paired, v.after.own).qos() == Guaranteed {
		f.Fix, f.Patch = "to stay Guaranteed, request what the limits allow", patchResources(v.Workload, changed)
	}
	return []Finding{f}
}

// resizeMinor is the first minor version that resizes running Pods by default (beta; stable in 1.35).
const resizeMinor = 33

// resizeInPlace is R14. It only informs, because apply and every deploy make a rollout. Source: kubernetes.io, "Resize CPU and Memory Resources assigned to Containers".
func resizeInPlace(v view) []Finding {
	var all []Finding
	for i, c := range v.next {
		before := v.now[i].Resources
		add := func(field, value, why, fix string, patch *Patch) {
			all = append(all, Finding{Severity: Info, Object: v.Workload.Ref, Field: "spec.template.spec.containers[" + c.Name + "]." + field, Value: value,
				Why: fmt.Sprintf("container %s: %s", c.Name, why), Fix: fix, Patch: patch})
		}
		if c.Role == Init && c.Resources != before {
			add("resources", "", "a container that has ended can't be resized: the change takes a rollout", "roll it out", nil)
			continue
		}
		for _, r := range both {
			from, to := limitOf(before, r), limitOf(c.Resources, r)
			switch {
			case from == to && requestOf(before, r) == requestOf(c.Resources, r):
			case slices.Contains(c.RestartsOn, r):
				add("resizePolicy", "RestartContainer", fmt.Sprintf("a change of its %s restarts it (resizePolicy RestartContainer, which a running Pod can't change)", r.Name()),
					"set NotRequired in the template, or accept the restart", patchResizePolicy(v.Workload, c, r))
			case from > 0 && to == 0:
				add("resources.limits."+string(r), r.Text(from), fmt.Sprintf("its %s limit can't be removed from a running Pod: that takes a rollout", r.Name()), "roll it out", nil)
			case r == trial.Memory && to > 0 && to < from:
				add("resources.limits.memory", r.Text(from), fmt.Sprintf("a resize in place lowers the memory limit to %s only while the container uses less, page cache included, and a spike may be OOM-killed", r.Text(to)),
					"lower memory limits by a rollout", nil)
			}
		}
	}
	changes := !slices.EqualFunc(v.now, v.next, func(a, b Container) bool { return a.Resources == b.Resources })
	if changes && v.Server > 0 && v.Server < resizeMinor {
		all = append(all, Finding{Severity: Info, Object: v.Workload.Ref, Field: "version", Value: fmt.Sprintf("1.%d", v.Server),
			Why: fmt.Sprintf("Kubernetes 1.%d can't resize running Pods; 1.%d is the first that can: every change takes a rollout", v.Server, resizeMinor), Fix: "roll it out"})
	}
	return all
}

func patchResizePolicy(w Workload, c Container, r trial.Resource) *Patch {
	policy := []any{object{"resourceName": string(r), "restartPolicy": "NotRequired"}}
	for _, other := range c.RestartsOn {
		if other != r {
			policy = append(policy, object{"resourceName": string(other), "restartPolicy": "RestartContainer"})
		}
	}
	return patchContainers(w, func(Container) object { return object{"resizePolicy": policy} }, c)
}

// runtimeSizes is R20. It names a value only if a soak has passed with it.
func runtimeSizes(v view) []Finding {
	var all []Finding
	for _, c := range v.next {
		for _, a := range runtimes.Advise(trial.ContainerSettings{Container: c.Name, Resources: c.Resources}, c.Env, c.Command) {
			f := Finding{Severity: Warning, Object: v.Workload.Ref, Field: fmt.Sprintf("spec.template.spec.containers[%s] %s", c.Name, a.Setting), Value: cmp.Or(a.Now, "not set"),
				Why: "container " + c.Name + ": " + a.Why}
			switch {
			case v.measured == nil || !slices.Contains(v.measured.advice, a):
				f.Fix = "choose a value that fits the limit; plimsoll tune names one if it passes a soak on a copy"
			case a.Suggest == "":
				f.Fix = "remove it; a soak passed without it"
			default:
				f.Fix = "set it to " + a.Suggest + "; a soak passed with that"
				_, inEnv := c.Env[a.Setting]
				if variable := a.Setting[0] >= 'A' && a.Setting[0] <= 'Z'; variable && (inEnv || a.Now == "") {
					f.Patch = patchContainers(v.Workload, func(Container) object {
						return object{"env": []any{object{"name": a.Setting, "value": a.Suggest}}}
					}, c)
				}
			}
			all = append(all, f)
		}
	}
	return all
}

// startup is the slowest start, and how that is known. It is never scaled by the CPU limit: most of a start may be waiting.
func (v view) startup(c Container) (took time.Duration, from string, ok bool) {
	if v.measured != nil && v.measured.Startup != nil {
		return *v.measured.Startup, "measured in the trials", true
	}
	for _, p := range v.Pods {
		if p.Startup != nil {
			took, ok = max(took, *p.Startup), true
		}
	}
	if now, _ := find(v.now, c.Name); c.Resources.CPULimit != now.Resources.CPULimit {
		return took, "of the Pods now; no start was measured at the new CPU limit", ok
	}
	return took, "of the Pods now", ok
}

// startupBudget is R21. The liveness probe waits for the startup probe.
func startupBudget(v view) []Finding {
	var all []Finding
	for _, c := range v.next {
		probe, name := c.Liveness, "livenessProbe"
		if c.Startup != nil {
			probe, name = c.Startup, "startupProbe"
		}
		took, from, ok := v.startup(c)
		if probe == nil || !ok || float64(took) <= 0.7*float64(probe.budget()) {
			continue
		}
		f := Finding{Severity: Info, Object: v.Workload.Ref, Field: fmt.Sprintf("spec.template.spec.containers[%s].%s", c.Name, name),
			Value: fmt.Sprintf("%s + %d × %s", units.Time(probe.Delay), probe.Failures, units.Time(probe.Period)),
			Why:   fmt.Sprintf("container %s takes %s to become Ready (%s), and its %s gives it %s: ", c.Name, units.Time(took), from, name, units.Time(probe.budget())),
			Fix:   "give it twice the time by a startup probe"}
		if took >= probe.budget() {
			f.Severity = Warning
			f.Why += "it is killed before it is ready, which looks like an OOM kill (exit code 137)"
		} else {
			f.Why += fmt.Sprintf("%s of it is used, and a busy node is slower", units.Percent(float64(took)/float64(probe.budget())))
		}
		if c.Startup != nil && probe.Period > 0 && c.Role == App { // a new probe would need something to ask
			failures := max(1, int(math.Ceil(float64(2*took-probe.Delay)/float64(probe.Period))))
			f.Patch = patchContainers(v.Workload, func(Container) object { return object{"startupProbe": object{"failureThreshold": failures}} }, c)
		}
		all = append(all, f)
	}
	for _, a := range v.VPAs {
		if a.Boost {
			all = append(all, Finding{Severity: Info, Object: a.Ref, Field: "startupBoost", Value: "set",
				Why: "the VPA raises CPU while a Pod starts, so Pods start faster than they did under the tested limits", Fix: "nothing; the recommended limits hold without the boost"})
		}
	}
	return all
}

// podLevel is R22.
func podLevel(v view) []Finding {
	p := v.Workload.PodLevel
	if p == nil {
		return nil
	}
	var parts []string
	for _, r := range both {
		parts = append(parts, fmt.Sprintf("%s %s/%s", r.Name(), r.Text(requestOf(*p, r)), r.Text(limitOf(*p, r))))
	}
	fix := "change the Pod's own values together with the recommended ones"
	if v.measured != nil {
		fix = v.whatApplyLeaves()
	}
	return []Finding{{Severity: Info, Object: v.Workload.Ref, Field: "spec.template.spec.resources", Value: list(parts),
		Why: fmt.Sprintf("the Pod as a whole has requests and limits (%s): schedulers, quotas and HPAs count these, not the sum over its containers (CPU %s, memory %s), which may use each other's share",
			list(parts), trial.CPU.Text(sum(v.next, trial.CPU, false)), trial.Memory.Text(sum(v.next, trial.Memory, false))),
		Fix: fix}}
}

// whatApplyLeaves of the Pod's own values. The other rules count on it.
func (v view) whatApplyLeaves() string {
	const byHand = "; do the same if you write the values in another way"
	switch {
	case v.after.own == scenarios.Resources{}:
		return "\"plimsoll apply\" removes the Pod's own values" + byHand
	case v.after.own == v.before.own:
		return "the Pod keeps its own values, so it reserves as much as before"
	}
	return "\"plimsoll apply\" removes the Pod's own requests that would hide the new ones" + byHand
}
