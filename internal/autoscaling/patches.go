package autoscaling

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Patch is ready to apply, also with kustomize: it names its object and holds only the fields to change.
type Patch struct {
	Object Ref    `json:"object"`
	How    How    `json:"how"`
	YAML   string `json:"yaml"`
	// Context is that of the kubeconfig in which Object was read; empty if it is from a manifest.
	Context string `json:"context,omitempty"`
}

// setContext names the cluster of s in the patches that are not nil.
func (s Snapshot) setContext(patches ...*Patch) {
	for _, p := range patches {
		if p != nil && s.Origin != nil {
			p.Context = s.Origin.Context
		}
	}
}

// How says which kubectl command applies a patch.
type How string

const (
	StrategicPatch How = "patch"       // kubectl patch --patch-file
	MergePatch     How = "merge-patch" // kubectl patch --type merge --patch-file
	Create         How = "create"      // kubectl create
	Delete         How = "delete"      // kubectl delete: no YAML needed
)

type object = map[string]any

func newPatch(how How, r Ref, spec object) *Patch { return newPatchWith(object{}, how, r, spec) }

// newPatchWith more metadata than the name.
func newPatchWith(metadata object, how How, r Ref, spec object) *Patch {
	metadata["name"] = r.Name
	if r.Namespace != "" {
		metadata["namespace"] = r.Namespace
	}
	text, _ := yaml.Marshal(object{"apiVersion": r.APIVersion, "kind": r.Kind, "metadata": metadata, "spec": spec}) // plain JSON: can't fail
	return &Patch{Object: r, How: how, YAML: string(text)}
}

func mergePatch(r Ref, spec object) *Patch { return newPatch(MergePatch, r, spec) }

// quantity is exact; r.Text, for sentences, rounds.
func quantity(r trial.Resource, value int64) string {
	if r == trial.CPU {
		return strconv.FormatInt(value, 10) + "m"
	}
	return scenarios.Bytes(value).String()
}

func quantities(a Amounts) object {
	o := object{}
	for _, r := range both {
		if a.of(r) != 0 {
			o[string(r)] = quantity(r, a.of(r))
		}
	}
	return o
}

// patchContainers returns nil for Argo's Rollouts: the API server has no strategic merge for them, and any other patch replaces all containers.
func patchContainers(w Workload, fields func(Container) object, changed ...Container) *Patch {
	if !strings.HasPrefix(w.APIVersion, "apps/") {
		return nil
	}
	lists := object{}
	for _, c := range changed {
		key := "containers"
		if c.Role != App {
			key = "initContainers"
		}
		entry := fields(c)
		entry["name"] = c.Name
		list, _ := lists[key].([]any)
		lists[key] = append(list, entry)
	}
	return newPatch(StrategicPatch, w.Ref, object{"template": object{"spec": lists}})
}

func patchResources(w Workload, changed []Container) *Patch {
	return patchContainers(w, func(c Container) object {
		resources := object{}
		if requests := quantities(Amounts{c.Resources.CPURequest, c.Resources.MemoryRequest}); len(requests) > 0 {
			resources["requests"] = requests
		}
		if limits := quantities(Amounts{c.Resources.CPULimit, c.Resources.MemoryLimit}); len(limits) > 0 {
			resources["limits"] = limits
		}
		return object{"resources": resources}
	}, changed...)
}

// patchMaximum returns the patch that sets the most replicas of an autoscaler.
func patchMaximum(h HPA, most int) *Patch {
	_, key := h.boundKeys()
	return mergePatch(h.Ref, object{key: most})
}

// A list in a patch replaces the whole list. So patchHPA, patchVPA and patchRange make the changes of all rules at once, and no
// finding's patch undoes another's.

// patchHPA sets targets that can be reached (R3) and are early enough (R4, R5), and drops metrics on containers without a request
// (R6) and on memory that is never released (R19). nil if nothing would change.
func (v view) patchHPA(h HPA) *Patch {
	var metrics []object
	changed := false
	for _, m := range h.Metrics {
		if v.keepsMemory(m) != "" && len(h.Metrics) > 1 {
			changed = true
			continue
		}
		better := v.betterMetric(h, m)
		if better.Type == m.Type && better.Utilization == m.Utilization && better.Average == m.Average {
			metrics = append(metrics, m.Written)
			continue
		}
		metrics, changed = append(metrics, better.write(h.Kind)), true
	}
	if !changed || len(metrics) == 0 {
		return nil
	}
	return mergePatch(h.Ref, metricsSpec(h, metrics))
}

func metricsSpec(h HPA, metrics []object) object {
	if h.Kind == "ScaledObject" {
		return object{"triggers": metrics}
	}
	return object{"metrics": metrics}
}

func (m Metric) write(kind string) object {
	target := object{"type": "Utilization", "averageUtilization": m.Utilization}
	if m.Target == AverageValue {
		target = object{"type": "AverageValue", "averageValue": m.value()}
	}
	if kind == "ScaledObject" {
		trigger := with(m.Written, m.value(), "metadata", "value")
		if m.Type == ContainerResourceMetric {
			trigger = with(trigger, m.Container, "metadata", "containerName")
		}
		return with(trigger, string(m.Target), "metricType")
	}
	source := object{"name": string(m.Resource), "target": target}
	if m.Type == ContainerResourceMetric {
		source["container"] = m.Container
		return object{"type": "ContainerResource", "containerResource": source}
	}
	return object{"type": "Resource", "resource": source}
}

// betterMetric has the right target, and is on one container if others lack a request.
func (v view) betterMetric(h HPA, m Metric) Metric {
	if !m.onResource() || m.Target == Value {
		return m
	}
	m = v.narrowed(m)
	if _, scales := v.peakFor(h, m); scales {
		return v.plannedMetric(h, m)
	}
	if m.Target == Utilization {
		m.Utilization = v.bestTarget(h, m)
		return m
	}
	_, limit, _ := v.after.counted(m)
	if limit > 0 && unreachable(maxUtilization(limit, m.Average), 1, h.tolerance()) {
		m.Average = reachableAverage(limit, h.tolerance())
	}
	return m
}

// narrowed is m on one container with a request, if another has none and no VPA recommends one.
func (v view) narrowed(m Metric) Metric {
	_, _, missing := v.after.counted(m)
	if m.Target != Utilization || m.Type != ResourceMetric || len(missing) == 0 || len(v.recommended(m, missing)) == len(missing) {
		return m
	}
	for _, c := range v.next {
		if c.Role == App && requestOf(c.Resources, m.Resource) > 0 {
			m.Type, m.Container = ContainerResourceMetric, c.Name
			return m
		}
	}
	return m
}

// patchVPA bounds requests and leaves limits alone (R8 to R11), frees what an HPA measures by (R1), and excludes injected
// containers (R17).
func (v view) patchVPA(a VPA) *Patch {
	var changes []object
	for _, c := range v.next {
		controlled, free := v.freeFor(a, c)
		if len(controlled) == 0 {
			continue
		}
		policy := boundedPolicy(c.Name, c.Resources, v.vpaContainers())
		switch {
		case len(free) == 0:
			policy["mode"] = string(Off)
		case len(free) < len(controlled):
			policy["controlledResources"] = free
		}
		changes = append(changes, policy)
	}
	for _, name := range v.injected() {
		if !a.policy(name).Off {
			// The VPA's webhook refuses any other controlledValues that the policy of "*" may bring.
			changes = append(changes, object{"containerName": name, "mode": string(Off), "controlledValues": "RequestsOnly"})
		}
	}
	return patchPolicies(a, changes)
}

// freeFor returns the resources of c that the VPA controls, and those of them that no HPA measures by.
func (v view) freeFor(a VPA, c Container) (controlled, free []trial.Resource) {
	controlled = slices.DeleteFunc(slices.Clone(both), func(r trial.Resource) bool { return !a.controls(c, r) })
	return controlled, slices.DeleteFunc(slices.Clone(controlled), func(r trial.Resource) bool { return v.scaledOn(c, r) })
}

// scaledOn is true if an HPA divides by this request.
func (v view) scaledOn(c Container, r trial.Resource) bool {
	return slices.ContainsFunc(v.scalers, func(h HPA) bool {
		return slices.ContainsFunc(h.Metrics, func(m Metric) bool {
			return m.counts(c.Name) && m.Resource == r && (m.Target == Utilization || m.MadeAbsolute)
		})
	})
}

// boundsOf keeps the VPA's requests between request and limit. If a request is below the recommender's floor it is also
// maxAllowed, or the floor would raise it.
func boundsOf(r scenarios.Resources, containers int) (least, most Amounts) {
	most = Amounts{max(r.CPULimit, r.CPURequest), max(r.MemoryLimit, r.MemoryRequest)}
	if int64(r.CPURequest) < vpaFloor(trial.CPU, containers) {
		most.CPU = r.CPURequest
	}
	if int64(r.MemoryRequest) < vpaFloor(trial.Memory, containers) {
		most.Memory = r.MemoryRequest
	}
	return Amounts{r.CPURequest, r.MemoryRequest}, most
}

func boundedPolicy(container string, r scenarios.Resources, containers int) object {
	least, most := boundsOf(r, containers)
	policy := object{"containerName": container, "controlledValues": "RequestsOnly"}
	for name, bound := range map[string]object{"minAllowed": quantities(least), "maxAllowed": quantities(most)} {
		if len(bound) > 0 {
			policy[name] = bound
		}
	}
	return policy
}

func patchPolicies(a VPA, changes []object) *Patch {
	var policies []any
	for _, p := range a.Policies {
		if !slices.ContainsFunc(changes, func(change object) bool { return change["containerName"] == p.Container }) {
			policies = append(policies, p.Written)
		}
	}
	for _, change := range changes {
		policy := object{}
		maps.Copy(policy, a.policy(fmt.Sprint(change["containerName"])).Written)
		maps.Copy(policy, change)
		policies = append(policies, policy)
	}
	return mergePatch(a.Ref, object{"resourcePolicy": object{"containerPolicies": policies}})
}

// patchRange widens every bound that the settings exceed.
func (v view) patchRange(lr LimitRange) *Patch {
	limits := slices.Clone(lr.Written)
	for _, l := range v.LimitRanges {
		if l.Name != lr.Name || l.Index >= len(limits) {
			continue
		}
		entry, ok := limits[l.Index].(object)
		if !ok {
			continue
		}
		for _, r := range both {
			for _, b := range v.worstViolations(l, r) {
				entry = with(entry, b.needed, b.field, string(r))
			}
		}
		limits[l.Index] = entry
	}
	return mergePatch(lr.Ref, object{"limits": limits})
}
