package reports

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// fleetFormat is the number of the shape of fleet.json.
const fleetFormat = 2

// Fleet is one check or tune of several workloads, finished or not.
type Fleet struct {
	// Resume is the command that goes on with this run. It may be empty, and is not saved.
	Resume string `json:"-"`
	// Apply is the command that applies the values, and ApplyDoes says what it does. They may be empty.
	Apply     string `json:"-"`
	ApplyDoes string `json:"-"`

	// Version is that of the program. Command is "check" or "tune".
	Version string    `json:"plimsoll"`
	Command string    `json:"command"`
	Started time.Time `json:"started"`
	// ProgramSHA256 is the hash of the program that began the run. It is empty if that program is not known.
	ProgramSHA256 string `json:"plimsoll_sha256,omitempty"`
	// Folder has the scenario files. Selector chooses among the workloads of Namespace; both are empty without -l, -n
	// and -A. Namespace is "*" for all.
	Folder    string `json:"folder"`
	Selector  string `json:"selector"`
	Namespace string `json:"namespace"`
	// Budget and Spent are those of the last call: a resumed run has a budget of its own. Budget is 0 if none was given.
	Budget time.Duration `json:"budget_ns"`
	Spent  time.Duration `json:"spent_ns"`
	// Rows are in the order of their tests.
	Rows []FleetRow `json:"workloads"`
	// Unread says what the rows lack, and why.
	Unread []string `json:"unread"`
	// Retired are the values of an older file whose keys have no successor.
	Retired oldkeys.Retired `json:"retired,omitempty"`
}

// FleetState says how far a workload of a fleet has come.
type FleetState string

// These values are in fleet.json: never change them.
const (
	FleetPassed       FleetState = "passed"        // its limits hold, or were found and confirmed
	FleetFailed       FleetState = "failed"        // it can't do what its file asks
	FleetNotConfirmed FleetState = "not_confirmed" // its trials gave no answer
	FleetError        FleetState = "error"         // a bad file, a refusal, a broken instrument
	FleetWaiting      FleetState = "waiting"       // the time or the run ended first
	FleetNotTested    FleetState = "not_tested"    // its traffic is not known, or it may not be tested in bulk
)

// FleetRow is one workload of a fleet.
type FleetRow struct {
	// Namespace is empty outside a cluster. Kind is that of the object, or else that of the scenario file's workload.
	Namespace string `json:"namespace"`
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	// File is the scenario file; empty: it has none. Digest stands for all that its trials depend on.
	File   string `json:"file"`
	Digest string `json:"digest"`
	// Replicas are those that run, or else those of the file.
	Replicas   int              `json:"replicas"`
	Containers []FleetContainer `json:"containers"`
	Prices     scenarios.Prices `json:"prices"`
	// Spare is the price of what is requested and not used, as in a scan. Saving is what the tested requests cost less than the present
	// ones; below 0 they cost more. Both are for a month and all replicas; nil: not known.
	Spare  *float64 `json:"spare_cost_month"`
	Saving *float64 `json:"saving_month"`

	State FleetState `json:"state"`
	Why   string     `json:"why"`
	// Done: a resumed run leaves it as it is.
	Done bool `json:"done"`
	// Runs is the report directory of this workload, within the folder of the fleet; empty until its trials have begun.
	Runs string `json:"runs"`
	// Reported: Runs has report.json and report.html of this result.
	Reported  bool `json:"reported"`
	Trials    int  `json:"trials"`
	Simulated bool `json:"simulated"`
	// Learned: the user has no scenario file for it, so the run has tried to learn its traffic.
	Learned bool `json:"learned,omitempty"`
	// NotDue is true if a workload is left out on purpose: its owners have it skipped, or it is never tested in bulk.
	NotDue bool `json:"not_due,omitempty"`
	// Lacks is that of its own result.
	Lacks trial.Lack `json:"lacks,omitempty"`
	// NeedsSpareCPU is true if a confirmed CPU request was computed, and not tested as on a full node.
	NeedsSpareCPU bool `json:"needs_spare_cpu,omitempty"`
	// Warnings are those of its own result.
	Warnings []string `json:"warnings,omitempty"`
	// Values are the confirmed ones, or else those of production; absent for a check, and outside a cluster.
	Values *trial.Proposal `json:"values,omitempty"`
}

// proposal has only today's values if the row has no others.
func (r FleetRow) proposal() trial.Proposal {
	if r.Values != nil {
		return *r.Values
	}
	requested, _ := r.settings()
	p := trial.Proposal{Namespace: r.Namespace, Kind: r.Kind, Name: r.Name, Replicas: r.Replicas}
	p.Values, p.Missing = trial.UnchangedValues(requested, ""), cmp.Or(r.Why, "it was not tuned")
	return p
}

// Untested is nil unless the row has values from production alone.
func (r FleetRow) Untested() *trial.Proposal {
	if p := r.Values; p != nil && !p.Confirmed && p.Missing == "" {
		return p
	}
	return nil
}

// setValues keeps production's values unless the run has better ones, or contradicts them.
func (r *FleetRow) setValues(run Run) {
	switch result, _ := run.ended(); {
	case result.Verified && r.Namespace != "" && run.Origin != nil:
		r.Values = new(ProposalOf(run, r.proposal()))
	case result.Untested != nil && (result.Untested.Missing == "" || r.Values == nil):
		r.Values = result.Untested
	case r.Values != nil:
		r.Values = new(r.Values.After(run.Trials))
	}
}

// FleetContainer has what one replica requests and uses, and what a VPA recommends. nil is "not known".
type FleetContainer struct {
	Name       string              `json:"name"`
	Requested  scenarios.Resources `json:"requested"`
	UsedCPU    *scenarios.MilliCPU `json:"used_cpu_millicores"`
	UsedMemory *scenarios.Bytes    `json:"used_memory_bytes"`
	VPACPU     *scenarios.MilliCPU `json:"vpa_cpu_millicores"`
	VPAMemory  *scenarios.Bytes    `json:"vpa_memory_bytes"`
	// Tested are the settings at which a soak or a check passed.
	Tested *scenarios.Resources `json:"tested"`
	// Safe is absent unless a search has confirmed its memory.
	Safe *trial.SafeLimit `json:"safe_limit,omitempty"`
}

// Workload is like "shop deployment/web".
func (r FleetRow) Workload() string {
	return strings.TrimSpace(clean(fmt.Sprintf("%s %s/%s", r.Namespace, strings.ToLower(r.Kind), r.Name)))
}

// SetScanned takes over what a scan found of the workload. Prices must be set.
func (r *FleetRow) SetScanned(w ranking.Workload) {
	r.Replicas, r.Containers = w.Replicas, nil
	for _, c := range w.Containers {
		r.Containers = append(r.Containers, FleetContainer{Name: c.Name, Requested: c.Resources,
			UsedCPU: c.UsedCPU, UsedMemory: c.UsedMemory, VPACPU: c.VPACPU, VPAMemory: c.VPAMemory})
	}
	if r.Prices.Core > 0 || r.Prices.GiB > 0 {
		r.Spare = ranking.Rank(ranking.Reading{Workloads: []ranking.Workload{w}}, r.Prices).BySpare[0].Month
	}
}

// SetRun takes over what a run of the workload found. Values that did not pass are not shown as tested.
func (r *FleetRow) SetRun(run Run) {
	result, _ := run.ended()
	r.Trials, r.Simulated, r.Why = len(run.Trials), run.Simulated, result.Why
	r.setValues(run)
	r.Lacks = run.lacks()
	r.NeedsSpareCPU = spareCPUFact(run) != ""
	r.Warnings = warningsOfRun(run)
	var tested trial.Settings
	switch {
	case result.Verified:
		tested = result.Settings
	case run.Check != nil:
		if r.Why = run.Check.Why; run.Check.Judgement == trial.Pass {
			tested = run.Goal.Before
		}
	}
	if run.Compat != nil && run.Compat.Coexistence != nil && run.Compat.Coexistence.Judgement != trial.Pass {
		r.Why = TogetherLine(*run.Compat.Coexistence, nil)
	}
	if r.Containers = slices.Clone(r.Containers); len(r.Containers) == 0 { // no Pod runs
		for _, c := range run.Goal.Before {
			r.Containers = append(r.Containers, FleetContainer{Name: c.Container, Requested: c.Resources})
		}
	}
	for i := range r.Containers {
		if c, ok := tested.Of(r.Containers[i].Name); ok {
			memory := trial.Limit{Container: c.Container, Resource: trial.Memory}
			r.Containers[i].Tested, r.Containers[i].Safe = &c.Resources, evidence(result, memory).Safe
		}
	}
	if tested == nil || run.Check != nil || run.work().saving == nil {
		return
	}
	before, after := r.settings()
	reserved := run.Goal.Reserved
	reserved.Beside = scenarios.Resources{} // the row has these containers
	if s := save(policy.Scheduled(reserved, before), policy.Scheduled(reserved, after), *cmp.Or(result.Kept, &trial.KeptPods{Before: r.Replicas, After: r.Replicas}), r.Prices); s.Before.Month != nil && s.After.Month != nil {
		r.Saving = new(math.Round(100*(*s.Before.Month-*s.After.Month)) / 100)
	}
}

// settings of one replica. A container that was not tested, such as an injected one, stays as it is.
func (r FleetRow) settings() (requested, tested trial.Settings) {
	for _, c := range r.Containers {
		requested = append(requested, trial.ContainerSettings{Container: c.Name, Resources: c.Requested})
		tested = append(tested, trial.ContainerSettings{Container: c.Name, Resources: *cmp.Or(c.Tested, &c.Requested)})
	}
	return requested, tested
}

// Count is the number of rows in that state.
func (f Fleet) Count(state FleetState) int {
	return lists.Count(f.Rows, func(r FleetRow) bool { return r.State == state })
}

// Judgement is Pass if every workload that was due has passed, and there was one.
func (f Fleet) Judgement() trial.Judgement {
	due := lists.Count(f.Rows, func(r FleetRow) bool { return !r.NotDue })
	switch passed := f.Count(FleetPassed); {
	case f.Count(FleetFailed) > 0:
		return trial.Fail
	case passed > 0 && passed == due:
		return trial.Pass
	}
	return trial.Inconclusive
}

type storedFleet struct {
	Format int `json:"fleet_format"`
	Fleet
}

// FleetJSON writes fleet.json.
func FleetJSON(w io.Writer, f Fleet) error { return indented(w, storedFleet{fleetFormat, f}) }

// ErrNoFleet means that a text is not the report of a fleet.
var ErrNoFleet = errors.New("it is not the report of a fleet")

// ReadFleet reads what FleetJSON wrote.
func ReadFleet(text []byte) (Fleet, error) {
	var head struct {
		Format int `json:"fleet_format"`
	}
	if err := json.Unmarshal(text, &head); err != nil || head.Format == 0 {
		return Fleet{}, ErrNoFleet
	}
	if head.Format > fleetFormat {
		return Fleet{}, fmt.Errorf("it has format %d, and this version reads %d; upgrade plimsoll", head.Format, fleetFormat)
	}
	var f Fleet
	err := decodeStored(text, head.Format < fleetFormat, &f)
	return f, err
}
