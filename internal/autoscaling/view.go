package autoscaling

import (
	"cmp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// view is what rules check.
type view struct {
	Snapshot
	measured *Measured
	// now are the template's containers with the API server's defaults; next the same with the derived settings.
	now, next []Container
	// before and after are the Pods with these containers. after is as apply leaves it.
	before, after pod
	// scalers has the ScaledObject instead of an HPA made by KEDA, which reverts changes of its HPAs.
	scalers []HPA
	// fitted are the scalers whose targets were chosen for next.
	fitted []Ref
}

func newView(s Snapshot, m *Measured) view {
	v := view{Snapshot: s, measured: m, scalers: ownHPAs(s.HPAs)}
	change := s.podChange(nil, nil)
	if m != nil {
		change = s.podChange(m.Settings, m.derives)
	}
	for i, c := range s.Workload.Containers {
		next := v.stated(c)
		if s.Workload.PodLevel != nil {
			next = change.After[i] // what is not derived stays the Pod's, although the settings show it
		}
		next.Resources = admitted(next.Resources, s.LimitRanges)
		c.Resources = admitted(c.Resources, s.LimitRanges)
		v.now, v.next = append(v.now, c), append(v.next, next)
	}
	v.before, v.after = newPod(v.now, change.Own), newPod(v.next, change.OwnAfter())
	for _, o := range s.ScaledObjects {
		h := o.HPA
		for _, made := range s.HPAs {
			if made.Name == o.HPAName {
				h.Current, h.Inactive, h.UpTolerance, h.DownTolerance = made.Current, made.Inactive, made.UpTolerance, made.DownTolerance
			}
		}
		v.scalers = append(v.scalers, h)
	}
	return v
}

// ownHPAs are not made by KEDA.
func ownHPAs(all []HPA) []HPA {
	return slices.DeleteFunc(slices.Clone(all), func(h HPA) bool { return h.MadeBy != nil })
}

func (v view) derived(container string) bool {
	if v.measured == nil {
		return false
	}
	_, ok := v.measured.Settings.Of(container)
	return ok
}

// stated has the derived settings, if any, before defaults.
func (v view) stated(c Container) Container {
	if v.derived(c.Name) {
		d, _ := v.measured.Settings.Of(c.Name)
		c.Resources = d.Resources
	}
	return c
}

// admitted are resources as the API server completes them: a missing request is the limit, then LimitRanges apply. Source:
// SetDefaults_Pod (k8s.io/kubernetes pkg/apis/core/v1/defaults.go), plugin/pkg/admission/limitranger.
func admitted(r scenarios.Resources, ranges []LimitRange) scenarios.Resources {
	for _, name := range both {
		limit := limitOf(r, name)
		request := cmp.Or(requestOf(r, name), limit)
		for _, lr := range ranges {
			if !lr.Pod {
				limit = cmp.Or(limit, lr.Default.of(name), lr.Max.of(name))
				request = cmp.Or(request, lr.DefaultRequest.of(name), lr.Default.of(name), lr.Max.of(name), lr.Min.of(name))
			}
		}
		r = withAmounts(r, name, request, limit)
	}
	return r
}

// Admitted are settings as the API server completes them for a Pod.
func (s Snapshot) Admitted(settings trial.Settings) trial.Settings {
	return lists.Map(settings, func(c trial.ContainerSettings) trial.ContainerSettings {
		c.Resources = admitted(c.Resources, s.LimitRanges)
		return c
	})
}

// Ranges are what the LimitRanges allow a container.
func (s Snapshot) Ranges() (all []trial.Range) {
	for _, l := range s.LimitRanges {
		for _, r := range both {
			if !l.Pod {
				all = append(all, trial.Range{Resource: r, Min: l.Min.of(r), Max: l.Max.of(r), MaxRatio: l.ratio(r)})
			}
		}
	}
	return all
}

func requestOf(r scenarios.Resources, name trial.Resource) int64 {
	return Amounts{r.CPURequest, r.MemoryRequest}.of(name)
}

func limitOf(r scenarios.Resources, name trial.Resource) int64 {
	return Amounts{r.CPULimit, r.MemoryLimit}.of(name)
}

func valueOf(r scenarios.Resources, name trial.Resource, limit bool) int64 {
	if limit {
		return limitOf(r, name)
	}
	return requestOf(r, name)
}

func find(all []Container, name string) (Container, bool) {
	return lists.Find(all, func(c Container) bool { return c.Name == name })
}

// running are the containers that run together.
func running(all []Container) []Container {
	return slices.DeleteFunc(slices.Clone(all), func(c Container) bool { return c.Role == Init })
}

// lacking a request (or limit) of r.
func lacking(all []Container, r trial.Resource, limit bool) []string {
	var names []string
	for _, c := range all {
		if valueOf(c.Resources, r, limit) == 0 {
			names = append(names, c.Name)
		}
	}
	return names
}

// sum of the requests (or limits) of the running containers; 0 if one has no limit, because then the Pod has none.
func sum(all []Container, r trial.Resource, limit bool) int64 {
	total := int64(0)
	for _, c := range running(all) {
		value := valueOf(c.Resources, r, limit)
		if limit && value == 0 {
			return 0
		}
		total += value
	}
	return total
}

// podNeeds is what the scheduler and quotas count for one Pod; for limits, 0 is none.
//
//	need = max(Σ app + Σ sidecar, max over init i: init_i + Σ sidecars before i) + overhead
//
// Worked: app 100, sidecar 50 before an init of 300 → 350. Source: k8s.io/component-helpers resource.PodRequests.
func (v view) podNeeds(p pod, r trial.Resource, limit bool) int64 {
	all, overhead := p.containers, v.Workload.Overhead.of(r)
	if own := valueOf(p.own, r, limit); own > 0 {
		return own + overhead
	}
	together := sum(all, r, limit)
	if limit && together == 0 {
		return 0
	}
	return max(together, whileStarting(all, r, limit)) + overhead
}

func whileStarting(all []Container, r trial.Resource, limit bool) (start int64) {
	sidecars := int64(0)
	for _, c := range all {
		value := valueOf(c.Resources, r, limit)
		switch c.Role {
		case Sidecar:
			sidecars += value
		case Init:
			start = max(start, value+sidecars)
		case App:
		}
	}
	return start
}

// ReservedBeside takes the containers of a live Pod if there is one, as it has those that a webhook injects.
func ReservedBeside(own trial.Settings, s Snapshot) trial.Reserved {
	all := newView(s, nil).now
	if len(s.Pods) > 0 && len(s.Pods[0].Containers) > len(all) {
		all = s.Pods[0].Containers
	}
	others := slices.DeleteFunc(slices.Clone(all), func(c Container) bool { _, has := own.Of(c.Name); return has })
	both := func(of func([]Container, trial.Resource, bool) int64, all []Container) scenarios.Resources {
		return scenarios.Resources{CPURequest: scenarios.MilliCPU(of(all, trial.CPU, false) + s.Workload.Overhead.of(trial.CPU)),
			MemoryRequest: scenarios.Bytes(of(all, trial.Memory, false) + s.Workload.Overhead.of(trial.Memory))}
	}
	x := trial.Reserved{Beside: both(sum, others), Least: both(whileStarting, others), Fargate: s.Workload.Fargate}
	for i, c := range all {
		if _, has := own.Of(c.Name); has && slices.ContainsFunc(all[i:], func(later Container) bool { return later.Role == Init }) {
			x.Sidecars = append(x.Sidecars, c.Name)
		}
	}
	return x
}

func (v view) replicas() int {
	for _, h := range v.scalers {
		if h.Current > 0 {
			return max(h.Current, h.Min) // it is on its way there
		}
	}
	n := 1
	if v.Workload.Replicas != nil {
		n = *v.Workload.Replicas
	}
	for _, h := range v.scalers {
		n = min(max(n, h.Min), max(h.Max, h.Min))
	}
	return n
}

// minReplicas that the workload may have.
func (v view) minReplicas() int {
	least := v.replicas()
	for _, h := range v.scalers {
		least = min(least, h.Min)
	}
	return least
}

type QoS string

// From the last to be evicted.
const (
	Guaranteed QoS = "Guaranteed"
	Burstable  QoS = "Burstable"
	BestEffort QoS = "BestEffort"
)

// QoSOf a Pod with these containers, init containers included. A missing request is the limit. Source: k8s.io/kubernetes
// pkg/apis/core/v1/helper/qos.ComputePodQOS.
func QoSOf(containers []scenarios.Resources) QoS {
	guaranteed, any := true, false
	for _, r := range containers {
		any = any || r != scenarios.Resources{}
		for _, name := range both {
			limit := limitOf(r, name)
			guaranteed = guaranteed && limit > 0 && limit == cmp.Or(requestOf(r, name), limit)
		}
	}
	switch {
	case !any:
		return BestEffort
	case guaranteed:
		return Guaranteed
	}
	return Burstable
}

// list joins names: "app", "app and proxy", "app, proxy and log".
func list(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
}
