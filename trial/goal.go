package trial

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Goal is everything a search knows besides its trials.
type Goal struct {
	// Before are the settings in the file or on the object.
	Before Settings `json:"before"`
	// Limits to search, in the order container, CPU, memory.
	Limits []Searched `json:"limits"`
	// Ranges that requests must respect too.
	Ranges []Range `json:"ranges,omitempty"`
	// Minimums are the least requests that the owners of the workload allow.
	Minimums []Minimum `json:"minimums,omitempty"`
	// Steps of the values that are tried and recommended; absent: every value.
	Steps    Steps `json:"steps,omitzero"`
	Replicas int   `json:"replicas"`
	// Pods that the workload has in its cluster, also if a copy of one is tested.
	Pods int `json:"workload_replicas,omitempty"`
	// MostPods is the maximum of the workload's autoscaler. It is 0 without an autoscaler.
	MostPods int `json:"workload_max_replicas,omitempty"`
	// Reserved for each Pod beyond Before.
	Reserved Reserved `json:"reserved,omitzero"`
	// GuaranteedPod: the requests and limits of the Pod as a whole make it Guaranteed, whatever its containers have.
	GuaranteedPod bool `json:"guaranteed_pod,omitempty"`
	// Startup is how long a replica may take to become Ready; 0: not known.
	Startup time.Duration `json:"startup_ns,omitempty"`
	// ProbeBudget is the time after which a startup or liveness probe kills a container that has not started. It is 0
	// without such a probe.
	ProbeBudget time.Duration `json:"probe_budget_ns,omitempty"`
	// Shaped: the load can take shapes that the file does not have, such as a burst. That of another program can't.
	Shaped bool `json:"shaped_load,omitempty"`
	// MakesStalls is true if the dependencies of the workload can be made to hang in a trial.
	MakesStalls bool `json:"makes_stalls,omitempty"`
	// FollowsCheck is true if the search only finds the diff for a failed check. It then stalls no limit that stays.
	FollowsCheck bool `json:"follows_check,omitempty"`
	// DefaultCPULimit is what a LimitRange gives a container without a CPU limit; 0: none.
	DefaultCPULimit scenarios.MilliCPU `json:"default_cpu_limit_millicores,omitempty"`
	// DefaultMemoryLimit and DefaultMemoryRequest are the same for memory.
	DefaultMemoryLimit   scenarios.Bytes `json:"default_memory_limit_bytes,omitempty"`
	DefaultMemoryRequest scenarios.Bytes `json:"default_memory_request_bytes,omitempty"`
	// Scalers are the targets of autoscalers on CPU. Only the goals of earlier versions have them.
	Scalers []Scaler `json:"scalers,omitempty"`
	// Heaps whose ceiling is known. FillsHeaps: the workload obeys Step.FullHeaps.
	Heaps      []Heap `json:"heaps,omitempty"`
	FillsHeaps bool   `json:"fills_heaps,omitempty"`
	// SLOs by scenario name: those of the file, then the scenario's own.
	SLOs map[string][]scenarios.SLO `json:"slos"`
	// AutoSLOs: the user gave none, so the first trial sets a Standard.
	AutoSLOs bool             `json:"auto_slos,omitempty"`
	Tuning   scenarios.Tuning `json:"tuning"`
	// ResumedAt is the number of trials at the last resume. Doubtful ones before that no longer count.
	ResumedAt int                  `json:"resumed_at,omitempty"`
	Scenarios []scenarios.Scenario `json:"scenarios"`
	// LeastWindow is the judged time that the source of the counters needs; 0: any.
	LeastWindow time.Duration `json:"least_window_ns,omitempty"`
	// LeastWarmup is how long the visits of the traffic pause. Only after that time does a load have its rate.
	LeastWarmup time.Duration `json:"least_warmup_ns,omitempty"`
	// Traffic is the digest of what is sent.
	Traffic string `json:"traffic_sha256,omitempty"`
	// Job is nil for a service.
	Job *scenarios.Job `json:"job,omitempty"`
	// Application is absent if one workload is tested.
	Application *Application `json:"application,omitempty"`
	// Earlier is an earlier result for this workload, where this search begins.
	Earlier *Result `json:"earlier,omitempty"`
	// Release is absent if the deployed version is tested.
	Release *Release `json:"release,omitempty"`
	// Launch is absent unless the load is a multiple of production's peak.
	Launch *Launch `json:"launch,omitempty"`
}

// Scaler is a target of an HPA on CPU.
type Scaler struct {
	// Container that it measures; empty: all.
	Container string `json:"container,omitempty"`
	// It adds a Pod above Utilization, a ratio of the request, or above Average. Both include its tolerance, and one is 0.
	Utilization float64            `json:"utilization_ratio,omitempty"`
	Average     scenarios.MilliCPU `json:"average_millicores,omitempty"`
	Tolerance   float64            `json:"tolerance_ratio,omitempty"`
	// Window is the part of Delay for which it waits on purpose.
	Window time.Duration `json:"window_ns,omitempty"`
	// Delay until it has made a Pod. Meanwhile the load of each Pod grows by Rise every second.
	Delay time.Duration `json:"delay_ns"`
	Rise  float64       `json:"rise_hits_per_second_per_second,omitempty"`
}

// Searched is one limit to search between Min and Max, both included.
type Searched struct {
	Limit
	Min int64 `json:"min"`
	Max int64 `json:"max"`
}

func NewGoal(f scenarios.File) Goal {
	g := Goal{
		Replicas:  f.Workload.Replicas,
		SLOs:      map[string][]scenarios.SLO{},
		AutoSLOs:  f.AutoSLOs && len(f.SLOs) == 0,
		Tuning:    f.Tuning,
		Scenarios: f.Scenarios,
		Traffic:   f.Traffic.Digest(),
		Job:       f.Job,
		Startup:   f.Workload.Startup,
		Shaped:    len(f.Traffic.Command) == 0,
	}
	g.LeastWarmup = f.Traffic.LongestVisit()
	g.MakesStalls = f.Workload.Kind == scenarios.Simulated
	if f.Job != nil || f.Traffic.Queue != nil { // no requests wait in a Job, and messages wait in their broker
		g.Tuning.PileUp = scenarios.PileUp{}
	}
	if f.Workload.Kind == scenarios.Kubernetes || f.Workload.Kind == scenarios.Docker {
		g.Steps = clusterSteps()
	}
	for _, s := range f.Scenarios {
		g.SLOs[s.Name] = append(append([]scenarios.SLO{}, f.SLOs...), s.SLOs...)
	}
	for _, c := range f.Workload.Containers {
		g.Before = append(g.Before, ContainerSettings{Container: c.Name, Resources: c.Resources})
		if !c.Tune {
			continue
		}
		if f.Tuning.CPU {
			g.Limits = append(g.Limits, g.Steps.narrowed(Searched{Limit{c.Name, CPU}, int64(c.Bounds.CPUMin), int64(c.Bounds.CPUMax)}))
		}
		if f.Tuning.Memory {
			g.Limits = append(g.Limits, g.Steps.narrowed(Searched{Limit{c.Name, Memory}, int64(c.Bounds.MemoryMin), int64(c.Bounds.MemoryMax)}))
		}
	}
	return g
}

// Scenario returns one without stages if there is none of that name.
func (g Goal) Scenario(name string) scenarios.Scenario {
	found, _ := lists.Find(g.Scenarios, func(s scenarios.Scenario) bool { return s.Name == name })
	return found
}

// Further are the scenarios that neither search nor soak, the heaviest first.
func (g Goal) Further() []scenarios.Scenario {
	all := slices.DeleteFunc(slices.Clone(g.Scenarios), func(s scenarios.Scenario) bool { return s.Name == g.Tuning.Probe || s.Name == g.Tuning.Confirm })
	slices.SortStableFunc(all, func(a, b scenarios.Scenario) int { return cmp.Compare(b.PeakRate(), a.PeakRate()) })
	return all
}

// Load that the step runs.
func (s Step) Load(scenario scenarios.Scenario) scenarios.Scenario {
	if s.Lengths != nil {
		scenario = scenario.Lasting(s.Lengths.Warmup, s.Lengths.Window)
	}
	if s.Purpose == Burst {
		return withBurst(scenario, s.Rate)
	}
	if s.Purpose == Stalled {
		return withStall(scenario, s.Rate, s.For)
	}
	if (s.Purpose == LiveData || s.Purpose == Age) && s.Rate > 0 {
		return scenarios.Scenario{Name: scenario.Name, Kind: scenario.Kind, SLOs: scenario.SLOs,
			Stages: []scenarios.Stage{{From: s.Rate, To: s.Rate, For: s.For}}}
	}
	if s.Rate > 0 {
		scenario.Stages = slices.DeleteFunc([]scenarios.Stage{{From: s.Rate / 2, To: s.Rate, For: scenario.Warmup}, {From: s.Rate, To: s.Rate, For: s.For}},
			func(stage scenarios.Stage) bool { return stage.For == 0 })
	}
	return scenario.Repeated(s.Times).WarmedAt(s.WarmUp)
}

// Derives is true if a search finds the request and limit of l.
func (g Goal) Derives(l Limit) bool {
	return slices.ContainsFunc(g.Limits, func(s Searched) bool { return s.Limit == l })
}

// mayGrow: the limit is searched, and below its upper bound.
func (g Goal) mayGrow(settings Settings, limit Limit) bool {
	return slices.ContainsFunc(g.Limits, func(l Searched) bool { return l.Limit == limit && settings.Limit(limit) < l.Max })
}

// Open is true if nobody says what l is, so that the cluster may: a LimitRange has defaults.
func (g Goal) Open(settings Settings, l Limit) bool { return settings.Limit(l) == 0 && !g.Derives(l) }

func (g Goal) AllAtMax(settings Settings) bool {
	return !slices.ContainsFunc(g.Limits, func(l Searched) bool { return settings.Limit(l.Limit) < l.Max })
}

// Range is what a LimitRange, a ResourceQuota or the nodes allow a request and its limit, in millicores or bytes, Min and Max
// included; 0 is "not set". The limit is at most MaxRatio times the request.
type Range struct {
	// Container it applies to; empty: every one.
	Container string   `json:"container,omitempty"`
	Resource  Resource `json:"resource"`
	Min       int64    `json:"min"`
	Max       int64    `json:"max"`
	MaxRatio  float64  `json:"max_limit_request_ratio"`
	// Spare is true if Max is what a quota or a node has room for in a test. A higher limit of today may stay.
	Spare bool `json:"spare,omitempty"`
	// Required is true if a quota refuses a Pod whose container has no such limit.
	Required bool `json:"limit_required,omitempty"`
}

// Within returns the goal with its limits narrowed to the ranges, or an error if no value is left for one.
func (g Goal) Within(ranges ...Range) (Goal, error) {
	g.Ranges = append(append([]Range(nil), g.Ranges...), ranges...)
	g.Limits = append([]Searched(nil), g.Limits...)
	for i := range g.Limits {
		l := &g.Limits[i]
		for _, r := range ranges {
			if r.Resource != l.Resource || r.Container != "" && r.Container != l.Container {
				continue
			}
			l.Min = max(l.Min, r.Min)
			if r.Max > 0 {
				l.Max = min(l.Max, r.Max)
			}
			if l.Min > l.Max {
				return g, fmt.Errorf("%s can have no value: tuning.bounds and what is allowed by LimitRange, quota, nodes and cgroups "+
					"(min %s, max %s) do not overlap; widen one of them",
					l.Limit, r.Resource.Text(r.Min), r.Resource.Text(r.Max))
			}
		}
		*l = g.Steps.narrowed(*l)
	}
	return g, nil
}

// Allowed returns settings with requests raised into the ranges. Limit 1000m, ratio 4, minimum 100m: a request of 80m becomes 250m;
// one of 300m stays.
func (g Goal) Allowed(settings Settings) Settings {
	if len(g.Ranges) == 0 {
		return settings
	}
	out := append(Settings(nil), settings...)
	for i := range out {
		c := &out[i]
		for _, r := range g.Ranges {
			if r.Container != "" && r.Container != c.Container {
				continue
			}
			if r.Resource == CPU {
				c.CPURequest = raisedRequest(g.Steps, r, c.CPURequest, c.CPULimit)
			} else {
				c.MemoryRequest = raisedRequest(g.Steps, r, c.MemoryRequest, c.MemoryLimit)
			}
		}
	}
	return out
}

// raisedRequest leaves a request of 0 alone: Kubernetes then takes the limit, or a default.
func raisedRequest[T ~int64](steps Steps, r Range, request, limit T) T {
	if request == 0 {
		return 0
	}
	least := r.Min
	if r.MaxRatio > 0 && limit > 0 {
		least = max(least, int64(math.Ceil(float64(limit)/r.MaxRatio)))
	}
	if request < T(least) {
		request = T(steps.Up(r.Resource, least))
	}
	if limit > 0 {
		request = min(request, limit)
	}
	return request
}
