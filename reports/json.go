package reports

import (
	"encoding/json"
	"io"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// schemaVersion is the version of report.json. Within a version, keys are only added.
const schemaVersion = 2

// storedRun is report.json. Names carry their units; null is "not known", never zero.
type storedRun struct {
	SchemaVersion int       `json:"schema_version"`
	Plimsoll      string    `json:"plimsoll_version"`
	RunID         string    `json:"run_id"`
	Started       time.Time `json:"started"`
	// Elapsed is the sum over all trials.
	Elapsed time.Duration `json:"elapsed_ns"`
	// Simulated is true if a model was measured, not a real service.
	Simulated bool          `json:"simulated"`
	Machine   trial.Machine `json:"machine"`
	// Origin is the object in a cluster that was tested.
	Origin *trial.Origin `json:"origin,omitempty"`
	// Headline says how the search ended.
	Headline string `json:"headline"`
	// Limits are CPU request and limit, memory request and limit of each container.
	Limits []Answer `json:"limits"`
	// Result of the search; null if it has not ended.
	Result *trial.Result `json:"result"`
	// Check is the result of a check; null for a search.
	Check *baseline.Check `json:"check"`
	// Capacity is the most that one Pod handles; null unless it was looked for.
	Capacity *capacity.Capacity `json:"capacity"`
	// Production compares the run with the live workload; absent without a Prometheus.
	Production *trial.Production `json:"production,omitempty"`
	// Envelope is which replicas and sizes carry which rates; absent unless it was looked for.
	Envelope *envelope.Envelope `json:"envelope,omitempty"`
	// Saving by the recommended settings over all replicas; null: none recommended.
	Saving *savingField `json:"saving"`
	// Compat is what was found about autoscalers, budgets, ranges and quotas; null if the workload is in no cluster.
	Compat *compatField `json:"compat"`
	// Warnings say what the user should do. Notes ask for nothing.
	Warnings []string       `json:"warnings"`
	Notes    []string       `json:"notes,omitempty"`
	File     scenarios.File `json:"scenario_file"`
	Goal     trial.Goal     `json:"goal"`
	// Members are the workloads of an application, in the order of goal.application.
	Members []Member `json:"members,omitempty"`
	// Trials in the order run.
	Trials []trial.Trial `json:"trials"`
	// Extra trials tested the result of a search with other settings of the runtimes, such as a heap size.
	Extra []trial.Trial `json:"extra_trials,omitempty"`
	// Before has the same trials on the version before, if a check has measured that version.
	Before []trial.Trial `json:"trials_of_version_before,omitempty"`
	// Next is the search that a first check suggests.
	Next *Next `json:"next,omitempty"`
	// The search that follows a check which is no first answer.
	TuneCommand string `json:"tune_command,omitempty"`
	// Retired is absent unless an earlier release has stored the run with values whose keys have no successor.
	Retired oldkeys.Retired `json:"retired,omitempty"`
}

// JSON writes report.json, as schema.json describes.
func JSON(w io.Writer, r Run) error {
	d := storedRun{
		SchemaVersion: schemaVersion, Plimsoll: r.Version, RunID: r.RunID, Started: r.Started.UTC(), Elapsed: r.elapsed(),
		Simulated: r.Simulated, Machine: r.machine(), Production: r.production(), Headline: headline(r), Limits: answersOf(r), Check: r.Check, Capacity: r.Capacity,
		Saving: saving(r), Compat: newCompatField(r.Compat), Warnings: warnings(r), Notes: notes(r), File: r.File, Goal: r.Goal, Trials: r.Trials,
		Origin: r.Origin, Extra: r.Extra, Next: r.Next, TuneCommand: r.TuneCommand,
		Envelope: r.Envelope, Members: r.Members, Before: r.Before, Retired: r.Retired,
	}
	if r.Result != nil {
		d.Result = r.Result.Result
	}
	return indented(w, d)
}

func indented(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(v)
}
