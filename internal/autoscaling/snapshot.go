package autoscaling

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Snapshot is one workload and everything that may act on it. Lists are sorted by name. An empty one means that there is none,
// unless Unread names the kind.
type Snapshot struct {
	Workload      Workload
	Origin        *trial.Origin // nil: from manifests, or from an older log
	Pods          []Pod         // that have not ended
	HPAs          []HPA
	VPAs          []VPA
	ScaledObjects []ScaledObject
	PDBs          []PDB
	LimitRanges   []LimitRange
	Quotas        []Quota
	Nodes         []Node   // that may run the Pods
	Webhooks      []string // configurations that may change new Pods
	Server        int      // minor version of Kubernetes 1.x; 0: not known
	Offline       bool     // from manifests, which lack what only a cluster has
	Unread        []Unread // each kind at most once
	// NextVersion is true if Workload is a version that the Pods do not run yet.
	NextVersion bool `json:",omitempty"`
}

// Ref names one object. Namespace may be empty in a manifest.
type Ref struct {
	APIVersion string `json:"api_version"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
}

// String is "Deployment web".
func (r Ref) String() string { return r.Kind + " " + r.Name }

// Unread is a kind of object that could not be read, and why.
type Unread struct {
	Kind Kind   `json:"kind"`
	Why  string `json:"why"`
}

// Kind is a kind of object that rules need.
type Kind string

const (
	Pods          Kind = "pods"
	HPAs          Kind = "horizontalpodautoscalers"
	VPAs          Kind = "verticalpodautoscalers"
	ScaledObjects Kind = "scaledobjects"
	PDBs          Kind = "poddisruptionbudgets"
	LimitRanges   Kind = "limitranges"
	Quotas        Kind = "resourcequotas"
	Nodes         Kind = "nodes"
	Webhooks      Kind = "mutatingwebhookconfigurations"
	Version       Kind = "version"
)

// Matters is true if a check is inconclusive without k. A least-privilege role need not read the others.
func (k Kind) Matters() bool {
	return slices.Contains([]Kind{HPAs, VPAs, ScaledObjects, LimitRanges, Quotas}, k)
}

// Workload is the object whose Pods are checked.
type Workload struct {
	Ref
	Replicas         *int     // nil: not stated, which means 1
	ReplicasFrom     string   // who sets spec.replicas, besides autoscalers
	ManagedBy        string   // who reverts other changes: "Argo CD", "Flux", an owner
	Kept             string   // what ManagedBy means for a trial
	Untunable        []string // why `plimsoll tune --live` refuses it
	Uncopied         string   // why no copy of it can be tested; empty if one can
	MaxSurge         IntOrPercent
	Handover         Handover `json:"-"`
	PriorityClass    string
	Containers       []Container          // init and sidecar containers first
	PodLevel         *scenarios.Resources // spec.resources
	Fargate          bool                 `json:",omitempty"` // its Pods run on EKS Fargate
	Overhead         Amounts              // of the runtime class
	SidecarsExpected []string             // that webhooks will inject, by the template's annotations
	Refused          string               // the API server's message if it refuses Pods now
}

type Role string

const (
	App     Role = "app"
	Init    Role = "init"    // ends before the others start
	Sidecar Role = "sidecar" // an init container that runs beside the others
)

type Container struct {
	Name       string
	Role       Role
	Resources  scenarios.Resources
	Image      string
	Command    []string          // with arguments; only their SizeWords
	Env        map[string]string // only sizes of language runtimes, nothing secret
	RestartsOn []trial.Resource  // a change in place restarts it
	Liveness   *Probe
	Startup    *Probe
}

type Probe struct {
	Delay    time.Duration
	Period   time.Duration
	Failures int
}

// budget is how long a container may fail the probe before it is killed.
func (p Probe) budget() time.Duration { return p.Delay + time.Duration(p.Failures)*p.Period }

type Pod struct {
	Name       string
	Containers []Container    // as admitted
	ByVPA      bool           // a VPA left its annotation
	Startup    *time.Duration // until Ready; nil: not known
}

type Node struct {
	Name           string
	Allocatable    Amounts
	Pods           int // that the kubelet takes
	OS, Arch, Type string
}

// Amounts of CPU and memory; 0 is "not set".
type Amounts struct {
	CPU    scenarios.MilliCPU `json:"cpu_millicores,omitempty"`
	Memory scenarios.Bytes    `json:"memory_bytes,omitempty"`
}

// of returns millicores or bytes.
func (a Amounts) of(r trial.Resource) int64 {
	if r == trial.CPU {
		return int64(a.CPU)
	}
	return int64(a.Memory)
}

type IntOrPercent struct {
	Value   int
	Percent bool
}

// Of n Pods, rounded up as Kubernetes does. Worked: 25% of 10 is 3, of 4 is 1.
func (s IntOrPercent) Of(n int) int {
	if !s.Percent {
		return s.Value
	}
	return (s.Value*n + 99) / 100
}

// String is "3" or "25%".
func (s IntOrPercent) String() string {
	if s.Percent {
		return fmt.Sprintf("%d%%", s.Value)
	}
	return fmt.Sprint(s.Value)
}

// PDB is a PodDisruptionBudget. At most one of MinAvailable and MaxUnavailable is set.
type PDB struct {
	Ref
	MinAvailable   *IntOrPercent
	MaxUnavailable *IntOrPercent
	AlwaysAllow    bool // eviction of Pods that are not healthy
}

// Allowed is how many of n healthy Pods may be disrupted at once. Worked: minAvailable 50% of 3 → 3−2 = 1.
func (p PDB) Allowed(n int) int {
	switch {
	case p.MinAvailable != nil:
		return max(0, n-p.MinAvailable.Of(n))
	case p.MaxUnavailable != nil:
		return p.MaxUnavailable.Of(n)
	}
	return n
}

// LimitRange is one entry of a LimitRange; 0 is "not set".
type LimitRange struct {
	Ref
	Index                             int  // in spec.limits
	Pod                               bool // for the sum over a Pod, not for each container
	Min, Max, Default, DefaultRequest Amounts
	RatioCPU, RatioMemory             float64 // the largest limit ÷ request
	Written                           []any   // all of spec.limits, which a patch has to repeat
}

func (l LimitRange) ratio(r trial.Resource) float64 {
	if r == trial.CPU {
		return l.RatioCPU
	}
	return l.RatioMemory
}

// Quota is a ResourceQuota. It counts Pods that are in all of its scopes.
type Quota struct {
	Ref
	Items  []QuotaItem
	Scopes []Scope
}

// QuotaItem is in millicores, bytes or Pods.
type QuotaItem struct {
	Name string // requests.cpu, cpu (the same), limits.memory, pods, count/pods
	Hard int64
	Used *int64 // nil: not known
}

// counts returns a request or limit of a resource, or Pods. ok is false for other things.
func (i QuotaItem) counts() (r trial.Resource, limit, pods, ok bool) {
	switch i.Name {
	case "cpu", "requests.cpu":
		return trial.CPU, false, false, true
	case "memory", "requests.memory":
		return trial.Memory, false, false, true
	case "limits.cpu":
		return trial.CPU, true, false, true
	case "limits.memory":
		return trial.Memory, true, false, true
	case "pods", "count/pods":
		return "", false, true, true
	}
	return "", false, false, false
}

// Scope is a condition of a quota: BestEffort, PriorityClass In [high], …
type Scope struct {
	Name     string
	Operator string
	Values   []string
}

// HPA is a HorizontalPodAutoscaler, or the one that a KEDA ScaledObject stands for.
type HPA struct {
	Ref
	Min, Max                   int // replicas
	Metrics                    []Metric
	UpTolerance, DownTolerance *float64 // ratios within which it does nothing; nil: the controller's
	Current                    int      // replicas; 0: not known
	Inactive                   string   // why it does not scale, by its status
	MadeBy                     *Ref     // the ScaledObject that made it
	// Behavior is nil if it has none. The controller then uses another algorithm than with an empty one.
	Behavior *Behavior `json:",omitempty"`
	// Formula is that of KEDA's scalingModifiers, which replaces the targets of the triggers.
	Formula string `json:",omitempty"`
}

func (h HPA) tolerance() float64 { return *cmp.Or(h.UpTolerance, new(DefaultTolerance)) }

// boundKeys returns the keys of the minimum and the maximum in the spec of h.
func (h HPA) boundKeys() (least, most string) {
	if h.ByKEDA() {
		return "minReplicaCount", "maxReplicaCount"
	}
	return "minReplicas", "maxReplicas"
}

// fieldOf returns the path of the target of metric i.
func (h HPA) fieldOf(i int) string {
	if h.Kind == "ScaledObject" {
		return fmt.Sprintf("spec.triggers[%d].metadata.value", i)
	}
	key := "averageUtilization"
	if h.Metrics[i].Target == AverageValue {
		key = "averageValue"
	}
	return fmt.Sprintf("spec.metrics[%d].%s.target.%s", i, h.Metrics[i].Source(), key)
}

type MetricType string

// The types of autoscaling/v2.
const (
	ResourceMetric          MetricType = "Resource"
	ContainerResourceMetric MetricType = "ContainerResource"
	PodsMetric              MetricType = "Pods"
	ObjectMetric            MetricType = "Object"
	ExternalMetric          MetricType = "External"
)

type TargetType string

// The types of autoscaling/v2.
const (
	Utilization  TargetType = "Utilization"
	AverageValue TargetType = "AverageValue"
	Value        TargetType = "Value"
)

type Metric struct {
	Type        MetricType
	Resource    trial.Resource // for Resource and ContainerResource
	Container   string
	Name        string // for the others
	Target      TargetType
	Utilization int            // percent of the request
	Average     int64          // in millicores or bytes per Pod
	Written     map[string]any // the metric or KEDA trigger, which a patch has to repeat

	// MadeAbsolute is true if Fit has replaced a percentage, which a chart will keep.
	MadeAbsolute bool `json:"-"`
}

func (m Metric) onResource() bool {
	return m.Type == ResourceMetric || m.Type == ContainerResourceMetric
}

func (m Metric) counts(container string) bool {
	return m.Type == ResourceMetric || m.Type == ContainerResourceMetric && m.Container == container
}

// ScaledObject is KEDA's.
type ScaledObject struct {
	Ref
	HPAName string // the name of its HPA
	HPA     HPA    // with its triggers as metrics
}

// Mode is when a VPA changes requests.
type Mode string

// Auto is an old name for Recreate, which is also the default.
const (
	Off               Mode = "Off"
	Initial           Mode = "Initial"
	Recreate          Mode = "Recreate"
	InPlaceOrRecreate Mode = "InPlaceOrRecreate"
	InPlace           Mode = "InPlace"
	Auto              Mode = "Auto"
)

type VPA struct {
	Ref
	Mode            Mode
	MinReplicas     *int // below which it evicts nothing; nil: left to the updater
	Policies        []Policy
	Recommendations []Recommendation
	Boost           bool      // it raises CPU while a Pod starts
	Since           time.Time `json:"-"` // it has recommended; zero in a stored snapshot
}

// Policy is for one container, or for all without their own ("*").
type Policy struct {
	Container  string
	Off        bool
	Min, Max   Amounts          // of requests
	Controlled []trial.Resource // none means both
	Limits     bool             // change in proportion to requests
	Written    map[string]any   // which a patch has to repeat
}

// Recommendation of requests: Target keeps to the policy, Uncapped does not.
type Recommendation struct {
	Container        string
	Target, Uncapped Amounts
}

func (v VPA) active() bool { return v.Mode != Off }

func (v VPA) evicts() bool {
	return v.Mode == Recreate || v.Mode == Auto || v.Mode == InPlaceOrRecreate
}

// indexOf returns the policy of that name, else "*", else −1.
func (v VPA) indexOf(container string) int {
	for _, name := range []string{container, "*"} {
		if i := slices.IndexFunc(v.Policies, func(p Policy) bool { return p.Container == name }); i >= 0 {
			return i
		}
	}
	return -1
}

func (v VPA) policy(container string) Policy {
	if i := v.indexOf(container); i >= 0 {
		return v.Policies[i]
	}
	return Policy{Container: container, Limits: true}
}

func (v VPA) fieldOf(container, field string) string {
	if i := v.indexOf(container); i >= 0 {
		return fmt.Sprintf("spec.resourcePolicy.containerPolicies[%d].%s", i, field)
	}
	return "spec.resourcePolicy"
}

// controls is false for init containers and native sidecars, which a VPA never changes (VPA 1.8).
func (v VPA) controls(c Container, r trial.Resource) bool {
	p := v.policy(c.Name)
	return v.active() && c.Role == App && !p.Off && (len(p.Controlled) == 0 || slices.Contains(p.Controlled, r))
}

// ScaledBy is who decides how many Pods the workload of s has; empty: its manifest.
func ScaledBy(s Snapshot) string {
	switch {
	case s.Workload.Kind == "DaemonSet":
		return "the number of nodes"
	case s.Workload.Kind == "StatefulSet": // a copy says nothing of quorums and shards
		return "whoever keeps the data of the StatefulSet"
	case len(s.ScaledObjects) > 0:
		return "ScaledObject " + s.ScaledObjects[0].Name
	case len(s.HPAs) > 0:
		return "HPA " + s.HPAs[0].Name
	}
	return ""
}
