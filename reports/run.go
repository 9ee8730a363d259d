package reports

import (
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Run is one search or check, finished or not.
type Run struct {
	// Version of the program. RunID is unique.
	Version string
	RunID   string
	Started time.Time
	// Simulated is true if no real service was measured; every format says so.
	Simulated bool
	Machine   trial.Machine
	// Origin is nil outside a cluster, and in older reports.
	Origin *trial.Origin
	File   scenarios.File
	Goal   trial.Goal
	// Members are the workloads of Goal.Application.
	Members []Member
	// Trials in the order run, numbered from 1.
	Trials []trial.Trial
	// Extra trials tested the result of a search with other settings of the runtimes.
	Extra []trial.Trial
	// Before has the same trials on the version before, if a check has measured that version.
	Before []trial.Trial
	// Result is the step that ended the search; nil: not ended, or a check.
	Result *trial.Step
	// Check is nil for a search.
	Check *baseline.Check
	// Capacity is nil unless the rate was raised until the workload failed.
	Capacity *capacity.Capacity
	// Envelope is nil unless replicas and sizes were searched. Then Result is its point for the peak.
	Envelope *envelope.Envelope
	// Next is set for a check that gives a first answer about a workload.
	Next *Next
	// TuneCommand is the search that follows any other check; it may be empty.
	TuneCommand string
	// Compat is nil if the workload is in no cluster.
	Compat *Compat
	// Production compares a run other than a search with the live workload; nil without a Prometheus.
	Production *trial.Production
	// Warnings say what the user should do. Notes ask for nothing. A search has its own in its result.
	Warnings, Notes []string
	// Saved is for the next command, and is not stored.
	Saved Saved
	// Retired are the values of an older file whose keys have no successor. JSON writes them again.
	Retired oldkeys.Retired
}

// searches is true if the run looks for limits.
func (r Run) searches() bool { return r.Check == nil && r.Capacity == nil && r.Envelope == nil }

// ended returns false if the search has not ended.
func (r Run) ended() (result trial.Result, ok bool) {
	if r.Result == nil || r.Result.Result == nil {
		return trial.Result{}, false
	}
	return *r.Result.Result, true
}

// result is zero if the search has not ended.
func (r Run) result() trial.Result {
	result, _ := r.ended()
	return result
}

func (r Run) trial(number int) (trial.Trial, bool) {
	return lists.Find(r.Trials, func(t trial.Trial) bool { return t.Number == number })
}

// elapsed is the sum over all trials, and over the leak test that has followed a search.
func (r Run) elapsed() time.Duration {
	leakTest := lists.Filter(r.Extra, func(t trial.Trial) bool { return t.Step.Purpose == trial.LiveData })
	return lists.Sum(slices.Concat(r.Trials, leakTest), func(t trial.Trial) time.Duration { return t.Elapsed })
}
