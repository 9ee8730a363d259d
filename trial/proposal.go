package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Basis is what a request or a limit rests on.
type Basis string

// These values are in report.json, scan.json and fleet.json: never change them.
const (
	OnProduction Basis = "production" // what the live workload has used; no test has run at this value
	OnTest       Basis = "test"       // a load test, which nothing of production was compared with
	OnBoth       Basis = "both"       // a load test, and what the live workload has used
	OnToday      Basis = "today"      // it stays as it is, and no test has run at it
)

// Proposal has the new values of one workload in a cluster, and what they rest on.
type Proposal struct {
	Namespace string `json:"namespace"`
	// Kind is like Deployment.
	Kind     string `json:"kind"`
	Name     string `json:"name"`
	Replicas int    `json:"replicas"`
	// Made is when production was read. Origin is the object that was read.
	Made   time.Time `json:"made"`
	Origin *Origin   `json:"origin,omitempty"`
	// Confirmed: a load test has passed at exactly these values.
	Confirmed bool `json:"confirmed"`
	// Missing says why there are no new values, and how to get some. Values then has those of today.
	Missing string `json:"missing,omitempty"`
	// Left is set if it has no new values on purpose. Missing then names who decides.
	Left LeftTo `json:"left,omitempty"`
	// HasNamesakes: another namespace runs a workload of this kind and name.
	HasNamesakes bool `json:"has_namesakes,omitempty"`
	// BelowMinimum: one of its requests is below the minimum that its owners have set.
	BelowMinimum bool `json:"below_minimum,omitempty"`
	// Values are the CPU request and limit, and the memory request and limit of each container.
	Values []ProposedValue `json:"values"`
	// Autoscalers must change together with Values. Conflicts remain after that.
	Autoscalers []AutoscalerChange `json:"autoscalers,omitempty"`
	Conflicts   []Conflict         `json:"conflicts,omitempty"`
	// Saving is what the new requests cost less in a month, over all replicas; null: not known.
	Saving   *float64 `json:"saving_month"`
	Currency string   `json:"currency"`
	// Added is what the requests that rise cost more in a month. Saving is what remains after that.
	Added float64 `json:"added_month,omitempty"`
	// Injected are containers of its Pods that its manifest lacks, such as a mesh's proxy. They get no values.
	Injected []string `json:"injected_containers,omitempty"`
	// InjectedRequests are theirs together, which an HPA counts too.
	InjectedRequests scenarios.Resources `json:"injected_requests,omitzero"`
	// Risks are those that it runs today, such as OOM kills.
	Risks []string `json:"risks,omitempty"`
	// WasOOMKilled is true if an OOM kill is among them.
	WasOOMKilled bool `json:"was_oom_killed,omitempty"`
	// LastKill is the time of an OOM kill among them. It is Made if that time is not known.
	LastKill time.Time `json:"last_kill,omitzero"`
	// WorthATest says why a load test could change these values.
	WorthATest []TestReason `json:"worth_a_test,omitempty"`
	// TestCouldSave is the most that a load test could save in a month beyond Saving, by lowering memory limits.
	TestCouldSave *float64 `json:"test_could_save_month,omitempty"`
	// Warnings say what the evidence leaves open, and how to settle it.
	Warnings []string `json:"warnings,omitempty"`
	// Usage is that of the busiest live Pod, which the requests and the targets of autoscalers follow. It
	// includes the injected containers.
	Usage   []LiveUse      `json:"usage,omitempty"`
	History []UsageHistory `json:"history,omitempty"`
}

// LeftTo says who sizes a workload in place of Plimsoll.
type LeftTo string

// These values are in scan.json and fleet.json: never change them.
const (
	LeftByOwners  LeftTo = "skipped" // an annotation says to leave it alone
	LeftToManager LeftTo = "managed" // it is part of the cluster, an add-on, or an operator's
)

// ProposedValue is one request or limit, in millicores or bytes; 0 is "not set".
type ProposedValue struct {
	Limit
	// Setting is "request" or "limit".
	Setting string `json:"setting"`
	Now     int64  `json:"now"`
	New     int64  `json:"new"`
	RestsOn Basis  `json:"rests_on"`
	Why     string `json:"why"`
}

// The values of ProposedValue.Setting.
const (
	RequestSetting = "request"
	LimitSetting   = "limit"
)

// TestReason is something that a history can't answer, and a load test can.
type TestReason struct {
	Kind TestReasonKind `json:"kind"`
	Text string         `json:"text"`
}

// TestReasonKind names a TestReason for programs.
type TestReasonKind string

// These values are in report.json, scan.json and fleet.json: never change them.
const (
	ForKills      TestReasonKind = "kills"       // nobody knows how much memory a killed container wanted
	ForHeap       TestReasonKind = "heap"        // its heap follows its memory limit
	ForThrottling TestReasonKind = "throttling"  // its CPU limit has held its usage back
	ForGuaranteed TestReasonKind = "guaranteed"  // its requests equal its limits
	ForLimit      TestReasonKind = "limit"       // a request falls only if a test lowers its limit
	ForEvidence   TestReasonKind = "no_evidence" // no day of production is known
)

// UsageHistory is what the busiest Pod of a workload has used of one resource.
type UsageHistory struct {
	Limit
	// Most has the highest usage within each Step, in millicores or bytes, until End; null: not known.
	Most []*int64      `json:"most"`
	Step time.Duration `json:"step_ns"`
	End  time.Time     `json:"end"`
}

// Object is like deployment/web.
func (p Proposal) Object() string { return strings.ToLower(p.Kind) + "/" + p.Name }

// Today are the settings that the workload has.
func (p Proposal) Today() Settings { return p.settings(func(v ProposedValue) int64 { return v.Now }) }

// Settings are the new ones.
func (p Proposal) Settings() Settings {
	return p.settings(func(v ProposedValue) int64 { return v.New })
}

func (p Proposal) settings(amount func(ProposedValue) int64) (all Settings) {
	for _, v := range p.Values {
		at := slices.IndexFunc(all, func(c ContainerSettings) bool { return c.Container == v.Container })
		if at < 0 {
			at, all = len(all), append(all, ContainerSettings{Container: v.Container})
		}
		switch c := &all[at]; {
		case v.Resource == CPU && v.Setting == RequestSetting:
			c.CPURequest = scenarios.MilliCPU(amount(v))
		case v.Resource == CPU:
			c.CPULimit = scenarios.MilliCPU(amount(v))
		case v.Setting == RequestSetting:
			c.MemoryRequest = scenarios.Bytes(amount(v))
		default:
			c.MemoryLimit = scenarios.Bytes(amount(v))
		}
	}
	return all
}

// Changed are the resources whose request or limit gets another value.
func (p Proposal) Changed() (all []Limit) {
	for _, v := range p.Values {
		if v.New != v.Now {
			all = lists.AppendNew(all, v.Limit)
		}
	}
	return all
}

// RestsOn is the basis of the proposal as a whole: OnBoth if some values rest on a test, and some on production.
func (p Proposal) RestsOn() Basis {
	test, production := false, false
	for _, v := range p.Values {
		test = test || v.RestsOn == OnTest || v.RestsOn == OnBoth
		production = production || v.RestsOn == OnProduction || v.RestsOn == OnBoth
	}
	switch {
	case test && production:
		return OnBoth
	case test:
		return OnTest
	case production:
		return OnProduction
	}
	return OnToday
}

// Urgency orders workloads for a load test: 2 after a kill, 1 if a test is worth its time, and else 0.
func (p Proposal) Urgency() int {
	if slices.ContainsFunc(p.WorthATest, func(r TestReason) bool { return r.Kind == ForKills }) {
		return 2
	}
	return min(len(p.WorthATest), 1)
}

// ByWeight orders proposals by how much they matter: a raise after a kill, a raise for another risk, and then by the
// saving.
func ByWeight(a, b Proposal) int {
	saving := func(p Proposal) float64 { return *cmp.Or(p.Saving, new(0.0)) }
	return cmp.Or(b.removedRisk()-a.removedRisk(), cmp.Compare(saving(b), saving(a)))
}

// RemovesRisk reports whether a value rises in a workload that is at risk today.
func (p Proposal) RemovesRisk() bool { return len(p.Risks) > 0 && p.removedRisk() > 0 }

// removedRisk is 0 unless a value rises because of a risk or a test.
func (p Proposal) removedRisk() int {
	rises := slices.ContainsFunc(p.Values, func(v ProposedValue) bool { return v.New > v.Now })
	if !rises || len(p.Risks) == 0 && !p.Confirmed {
		return 0
	}
	return max(p.Urgency(), 1)
}

// IsAnswer is false if a lack of evidence, and no decision, has left all workloads without values.
func IsAnswer(all []Proposal) bool {
	hasValues := slices.ContainsFunc(all, func(p Proposal) bool { return p.Missing == "" })
	return hasValues || len(all) > 0 && !slices.ContainsFunc(all, func(p Proposal) bool { return p.Left == "" })
}

// Without takes back the new values, and all advice on them. It says why in Missing.
func (p Proposal) Without(why string) Proposal {
	p.Values, p.Missing = UnchangedValues(p.Today(), why), why
	p.Autoscalers, p.Conflicts, p.Warnings, p.WorthATest = nil, nil, nil, nil
	p.Saving, p.TestCouldSave, p.Added = nil, nil, 0
	return p
}

// After takes the values back if one of the trials needed more memory than a lowered limit gives.
func (p Proposal) After(trials []Trial) Proposal {
	for _, v := range p.Values {
		lowered := v.Resource == Memory && v.Setting == LimitSetting && v.New > 0 && (v.New < v.Now || v.Now == 0)
		needsMore := func(t Trial) bool { return t.needsMoreThan(v.Limit, v.New) }
		if t, found := lists.Find(trials, needsMore); found && lowered {
			p.Values, p.Autoscalers, p.Conflicts, p.Saving = UnchangedValues(p.Today(), ""), nil, nil, nil
			p.Added = 0
			p.Missing = fmt.Sprintf("production suggests a memory limit of %s for %s, but trial %d needed more",
				Memory.Text(v.New), v.Container, t.Number)
			return p
		}
	}
	return p
}

func (t Trial) needsMoreThan(l Limit, bytes int64) bool {
	killed := slices.ContainsFunc(t.Observation.Kills, func(k Kill) bool {
		return k.Kind == OOMKill && k.Container == l.Container
	})
	return killed && t.Step.Settings.Limit(l) >= bytes ||
		slices.ContainsFunc(t.Observation.Containers, func(c ContainerUse) bool {
			return c.Container == l.Container && c.WorkingSet != nil && int64(*c.WorkingSet) > bytes
		})
}

// UnchangedValues are those of settings that stay as they are.
func UnchangedValues(s Settings, why string) (all []ProposedValue) {
	for _, c := range s {
		for _, r := range []Resource{CPU, Memory} {
			l := Limit{Container: c.Container, Resource: r}
			all = append(all,
				ProposedValue{l, RequestSetting, s.Request(l), s.Request(l), OnToday, why},
				ProposedValue{l, LimitSetting, s.Limit(l), s.Limit(l), OnToday, why})
		}
	}
	return all
}
