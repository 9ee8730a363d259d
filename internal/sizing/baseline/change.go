package baseline

import (
	"cmp"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ChangeFacts are what a check knows of a release, or of a pull request, besides its findings.
type ChangeFacts struct {
	// Versus names the version before, such as "the deployed version". It is absent if the version was judged alone.
	Versus string `json:"versus,omitempty"`
	// WhyAlone says why a version before could not be measured. It is absent for a new service.
	WhyAlone string `json:"why_alone,omitempty"`
	// WhyNotBranch says why the target branch was not compared, although the user has named it.
	WhyNotBranch string `json:"why_not_target_branch,omitempty"`
	// OutsideFence says what the copy has tried to reach beyond the fence of its test, and which flag allows that.
	OutsideFence string `json:"outside_fence,omitempty"`
	// SideBySide is true if both versions ran at the same time.
	SideBySide bool `json:"side_by_side,omitempty"`
	// Growth has an entry for each container whose memory was watched for a leak.
	Growth []MemoryGrowth `json:"growth,omitempty"`
	// MemoryBefore is the working set of the version before, under the load in which this version ran out of memory.
	MemoryBefore scenarios.Bytes `json:"memory_before_bytes,omitempty"`
	// ChangedKeys are the keys of the scenario file that differ from those of the version before.
	ChangedKeys []string `json:"changed_scenario_keys,omitempty"`
	// Diff gives the manifests the values with which this version has passed. WhyNoDiff says why a search found none.
	Diff      string `json:"diff,omitempty"`
	WhyNoDiff string `json:"why_no_diff,omitempty"`
	// Values are those of Diff, DiffFile is the file that has Diff, and SearchTime is how long the search took.
	Values     trial.Settings `json:"values,omitempty"`
	DiffFile   string         `json:"diff_file,omitempty"`
	SearchTime time.Duration  `json:"search_time_ns,omitempty"`
}

// MemoryGrowth is by how many bytes the memory of a container grew with each request, at the end of a soak.
type MemoryGrowth struct {
	Container string `json:"container"`
	// Before is absent if it is not known.
	Before *float64 `json:"before_bytes_per_hit,omitempty"`
	After  float64  `json:"after_bytes_per_hit"`
	// Noise is the least growth that such a soak tells from none.
	Noise float64 `json:"noise_bytes_per_hit"`
}

// changeFacts returns what is known of the change without its findings, or nil if the check judges no change.
func (g Goal) changeFacts(trials []trial.Trial) *ChangeFacts {
	v := g.Versus
	if g.Release == nil && v.Stage == Absent {
		return nil
	}
	facts := ChangeFacts{WhyAlone: v.WhyAlone, WhyNotBranch: v.WhyNotBranch, ChangedKeys: v.ChangedKeys}
	if len(v.Trials) > 0 {
		facts.Versus = v.Name
		facts.SideBySide = v.Stage == Beside
	}
	t, ranOut := lists.Find(trials, ranOutOfMemory)
	if before, found := g.counterpart(t); ranOut && found && !isFinal(before) {
		facts.MemoryBefore = scenarios.Bytes(policy.UsedIn(g.Goal, before, *t.Verdict.Culprit))
	}
	return &facts
}

// whyNotCompared returns a doubt if a comparison was due, and no version before has been measured.
func (v VersionBefore) whyNotCompared() string {
	why := cmp.Or(v.WhyNotBranch, v.WhyAlone)
	if why == "" || v.CannotRun || len(v.Trials) > 0 {
		return ""
	}
	return "the base version was not tested: " + why
}
