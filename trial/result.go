package trial

import (
	"slices"
	"strings"
	"time"
)

// Outcome is how a search ended.
type Outcome string

// These values are in report.json: never change them.
const (
	Derived      Outcome = "derived"           // confirmed by a soak
	NotConfirmed Outcome = "not_confirmed"     // values found, but no soak passed at them
	BudgetSpent  Outcome = "budget_spent"      // the budget ended first: values larger than needed
	Infeasible   Outcome = "infeasible"        // it fails with the largest limits allowed
	Unexplained  Outcome = "no_limit_explains" // it fails far from every limit: a lock, a dependency
	NotMeasured  Outcome = "not_measured"      // trials stayed inconclusive
	Interrupted  Outcome = "interrupted"       // by a person
	Kept         Outcome = "kept"              // a workload of an application that gets no new values
)

// Result ends a search.
type Result struct {
	Outcome Outcome `json:"outcome"`
	Why     string  `json:"why"`
	// ByError is true if an error has ended the search, and not the user or a signal. Outcome is then Interrupted.
	ByError bool `json:"by_error,omitempty"`
	// Settings recommended, requests included; nil if the workload never passed.
	Settings Settings `json:"settings,omitempty"`
	// Autoscalers must change together with Settings; empty: they work as they are.
	Autoscalers []AutoscalerChange `json:"autoscalers,omitempty"`
	// Conflicts are the errors of the rules of compat that remain with Settings and Autoscalers.
	Conflicts []Conflict `json:"conflicts,omitempty"`
	// Tested is Settings with the CPU request as limit, if that is how a request below the limit was found; else nil. A Pod on a full node
	// gets its request and no more. It also has a lower limit where the cluster had no room to test one that stays.
	Tested Settings `json:"tested,omitempty"`
	// Replicas that Settings need for the peak; 0: the number of replicas is no part of the result.
	Replicas int `json:"replicas,omitempty"`
	// Verified: every scenario passed on fresh replicas at exactly these limits, and the soak at Tested too.
	Verified bool `json:"verified"`
	// Standard has the SLOs that the trials were held to; absent if the user gave them.
	Standard *Standard `json:"standard,omitempty"`
	// Covered says what Settings were tested with, NotCovered what is untested.
	Covered    string `json:"covered,omitempty"`
	NotCovered string `json:"not_covered,omitempty"`
	// OnlyTested: no day of production is known, so the memory limits cover only the tested traffic.
	OnlyTested bool `json:"covers_only_tested_traffic,omitempty"`
	// Unsettled is what still changed when the last soak ended, so that no memory is lowered.
	Unsettled []Unsettled `json:"unsettled,omitempty"`
	// Leak is absent unless the search has ended because that memory leaks.
	Leak *Unsettled `json:"leak,omitempty"`
	// LeakTest is absent unless the search has confirmed values, or has ended for steady growth.
	LeakTest *LeakTest `json:"leak_test,omitempty"`
	// Aged is absent unless the requests were measured on replicas that a fast load had aged.
	Aged *Aged `json:"aged,omitempty"`
	// Startup and Recovery are what the confirming trials showed; nil: not measured. Only the results of earlier
	// versions have ScaleOut.
	Startup  *Startup  `json:"startup,omitempty"`
	Recovery *Recovery `json:"recovery,omitempty"`
	ScaleOut *ScaleOut `json:"scale_out,omitempty"`
	// Cold is what the start of each container took in the soak, if its CPU is derived.
	Cold []ColdUse `json:"cold_usage,omitempty"`
	// Peak is absent unless one workload in a cluster was tested for a known peak.
	Peak *PeakPlan `json:"peak,omitempty"`
	// Kept is absent unless an HPA on CPU or Peak decides the number of Pods.
	Kept *KeptPods `json:"pods_at_stated_load,omitempty"`
	// Launch is absent unless values were confirmed for a launch.
	Launch *LaunchResult `json:"launch,omitempty"`
	// Job is absent for a service.
	Job *JobResult `json:"job,omitempty"`
	// Production compares the result with the live workload; absent without a Prometheus.
	Production *Production `json:"production,omitempty"`
	// Machine is that of the nodes which ran the trials; absent outside a cluster.
	Machine *Machine `json:"machine,omitempty"`
	// Drift is absent if no two trials could be compared.
	Drift *Drift `json:"drift,omitempty"`
	// Evidence in the order container, CPU, memory.
	Evidence []Evidence `json:"evidence,omitempty"`
	// Advice passed a soak of its own, with Settings and all of it followed.
	Advice []RuntimeAdvice `json:"advice,omitempty"`
	// Untested has the values that production alone gives; absent unless a search has none that apply would take.
	Untested *Proposal `json:"untested,omitempty"`
	// Lacks is what the test needed to do the work of the live Pods; absent if that is not known.
	Lacks Lack `json:"lacks,omitempty"`
	// Parts has the result of each workload of an application.
	Parts []Result `json:"parts,omitempty"`
	// Warnings say what the user should do. Notes ask for nothing.
	Warnings []string `json:"warnings,omitempty"`
	Notes    []string `json:"notes,omitempty"`
}

// AutoscalerChange is what an HPA, a ScaledObject or a VPA needs to work with the settings of a result.
type AutoscalerChange struct {
	APIVersion string `json:"api_version"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	// Values that change, for people and for editors of manifests.
	Values []ChangedValue `json:"values"`
	// Patch is a JSON merge patch in YAML that names its object. A list in it replaces the whole list.
	Patch string `json:"patch"`
}

// ChangedValue is one field of an autoscaler.
type ChangedValue struct {
	// Name is like "CPU target" or "app minAllowed.memory".
	Name string `json:"name"`
	// Field is like spec.metrics[0].resource.target.averageUtilization, or spec.resourcePolicy.containerPolicies[app].minAllowed.cpu:
	// a number is an index, a word the containerName of an entry that may not exist yet.
	Field string `json:"field"`
	// From and To as in YAML: "79", "250m", "[memory]". From is empty if the field is not set.
	From string `json:"from,omitempty"`
	To   string `json:"to"`
	// AbsoluteField and AbsoluteTo are set if the patch replaces a percentage by an absolute target, such as "700m".
	// To is then the same target as a percentage of the new request, for a manifest that can hold no absolute one.
	AbsoluteField string `json:"absolute_field,omitempty"`
	AbsoluteTo    string `json:"absolute_to,omitempty"`
	// SameLoad is true if the new target of an HPA acts at the same usage of a Pod as today's.
	SameLoad bool `json:"same_load,omitempty"`
	// OnCPU is true for a target on CPU, and IsBound for the minimum and the maximum of an autoscaler.
	OnCPU   bool `json:"on_cpu,omitempty"`
	IsBound bool `json:"bound,omitempty"`
}

// IsAbsolute reports whether an absolute target replaces a percentage.
func (v ChangedValue) IsAbsolute() bool { return v.AbsoluteTo != "" }

// AsAbsolute returns the change as the patch makes it. If an absolute target replaces a percentage, Field and To are
// those of the absolute target, and From is like "80%".
func (v ChangedValue) AsAbsolute() ChangedValue {
	if v.AbsoluteTo == "" {
		return v
	}
	return ChangedValue{
		Name: strings.TrimSuffix(v.Name, " in %"), Field: v.AbsoluteField,
		From: v.From + "%", To: v.AbsoluteTo, SameLoad: v.SameLoad, OnCPU: v.OnCPU,
	}
}

// Conflict is an error that the values of a result do not cure.
type Conflict struct {
	Rule string `json:"rule"`
	Text string `json:"text"`
	// New: the workload does not have it with its present values.
	New bool `json:"new"`
}

// Breaks is true if the values would bring an error that the workload does not have now.
func (r Result) Breaks() bool {
	return slices.ContainsFunc(r.Conflicts, func(c Conflict) bool { return c.New })
}

// AddCaveats adds the warnings and notes of the soak that confirmed the result.
func (r *Result) AddCaveats(soak Trial) {
	r.Warnings, r.Notes = append(r.Warnings, Warnings(soak)...), append(r.Notes, Notes(soak)...)
	for _, g := range soak.Verdict.Growth {
		if g.Trend == Grows {
			r.Warnings = append(r.Warnings, g.Why+"; look for a leak before you apply these values")
		}
	}
}

// Startup is the time until Ready.
type Startup struct {
	// Took with the settings of the result, Ample with ample limits, Allowed by the scenario file. 0: not known.
	Took    time.Duration `json:"took_ns"`
	Ample   time.Duration `json:"ample_ns,omitempty"`
	Allowed time.Duration `json:"allowed_ns,omitempty"`
}

// Recovery is how a workload got over a burst.
type Recovery struct {
	Trial int `json:"trial"`
	// Rate and Length of the burst.
	Rate   float64       `json:"burst_hits_per_second"`
	Length time.Duration `json:"burst_ns"`
	// Took from the end of the burst until hits were answered as before it, in whole seconds.
	Took time.Duration `json:"took_ns"`
}

// ScaleOut is the trial that shows how late an HPA may act. Rates are of one Pod.
type ScaleOut struct {
	Trial int `json:"trial"`
	// Held is the rate of the trial. The HPA has to act at Acts or earlier: the rest is what the load rises until a new Pod is Ready.
	Held float64 `json:"held_hits_per_second"`
	Acts float64 `json:"acts_hits_per_second"`
}

// KeptPods is how many Pods an HPA keeps at the stated load: with today's values, and with those of the result.
type KeptPods struct {
	Before int `json:"before"`
	After  int `json:"after"`
}

// RuntimeAdvice is one setting of a language runtime that contradicts a derived limit.
type RuntimeAdvice struct {
	Container string `json:"container"`
	// Setting as written: "GOMEMLIMIT", "-Xmx".
	Setting string `json:"setting"`
	// Now is its value; empty: not set.
	Now string `json:"now,omitempty"`
	// Suggest is the value to set; empty: remove it.
	Suggest string `json:"suggest,omitempty"`
	// Why in one clause.
	Why string `json:"why"`
}

// Under are the settings with the CPU requests as limits, as the search tried them.
func (r Result) Under() Settings {
	if r.Tested != nil {
		return r.Tested
	}
	return r.Settings
}

// At are the trials at the limits of Settings. Earlier versions ran none if there was no CPU limit: then those at Tested.
// Trials with a stall are left out, because their usage and their response times are not those of the service.
func (r Result) At(trials []Trial) []Trial {
	at := func(settings Settings) []Trial {
		return slices.DeleteFunc(slices.Clone(trials), func(t Trial) bool {
			return !t.Step.Settings.SameLimits(settings) || t.Step.Purpose == Stalled
		})
	}
	if all := at(r.Settings); len(all) > 0 {
		return all
	}
	return at(r.Under())
}

// Evidence is what a recommended limit rests on.
type Evidence struct {
	Limit
	// Need is the least value that passed, or the memory that the container can't give back, in millicores or bytes; 0: not known.
	Need int64 `json:"need"`
	// Recommended is the limit; 0 is "not set".
	Recommended int64 `json:"recommended"`
	Request     int64 `json:"request"`
	// Floors of the limit and RequestFloors descend: the first one decided. The results of earlier versions have none.
	Floors        []Floor `json:"floors,omitempty"`
	RequestFloors []Floor `json:"request_floors,omitempty"`
	// Files is the part of a memory limit that is room for the files that the first Pod on a node reads.
	Files int64 `json:"room_for_files,omitempty"`
	// LeastSafe is the least limit that a soak confirmed, if Recommended is larger or not set. For a CPU limit that was not searched, it is
	// the least at which a trial passed.
	LeastSafe int64 `json:"least_safe_limit,omitempty"`
	// Safe is absent for CPU, and in the results of earlier versions.
	Safe *SafeLimit `json:"safe_limit,omitempty"`
	// Warm is the usage that a CPU request follows; nil if the request was tested as a limit.
	Warm *WarmUse `json:"warm_usage,omitempty"`
	// Trials of this limit, by number; Passed is the one at Need, 0 if none.
	Trials []int `json:"trials"`
	Passed int   `json:"passed_trial"`
	// Below is the largest value that failed.
	Below *Below `json:"failure_below,omitempty"`
	// Soak is the largest value at which a soak or another confirming trial failed; it may be above Need.
	Soak          *Below `json:"soak_failure,omitempty"`
	LimitReason   string `json:"limit_reason"`
	RequestReason string `json:"request_reason"`
}

// Below is the largest value of a limit that failed.
type Below struct {
	Value int64  `json:"value"`
	Trial int    `json:"trial"`
	Mode  Mode   `json:"mode"`
	Text  string `json:"text"`
}

// SameLimits ignores requests, which do not affect what a trial measures.
func (s Settings) SameLimits(other Settings) bool {
	return len(s) == len(other) && !slices.ContainsFunc(s, func(c ContainerSettings) bool {
		o, ok := other.Of(c.Container)
		return !ok || o.CPULimit != c.CPULimit || o.MemoryLimit != c.MemoryLimit
	})
}

// Lack is something that the user can give to a test.
type Lack string

// These values are in report.json and fleet.json: never change them.
const (
	LacksLogin   Lack = "login"   // the requests have no token
	LacksSession Lack = "session" // the requests have no cookie, and are sent to a log-in page
	LacksData    Lack = "data"    // the copy has empty volumes in place of PVCs
)
