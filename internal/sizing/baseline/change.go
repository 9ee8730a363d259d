package baseline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ChangeFacts are what a check knows of a release, or of a pull request, besides its findings.
type ChangeFacts struct {
	// Versus names the version before, such as "the target branch". It is absent if the version was judged alone.
	Versus string `json:"versus,omitempty"`
	// WhyAlone says why a version before could not be measured. It is absent for a new service.
	WhyAlone string `json:"why_alone,omitempty"`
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

// judgesChange reports whether the check answers only for what differs from the version before.
func (g Goal) judgesChange() bool { return g.Versus != "" }

// hasStoredBaseline reports whether the check compares with an earlier run, whose trials decide how long its own are.
func (g Goal) hasStoredBaseline() bool { return g.Baseline != nil && !g.judgesChange() }

// memoryBefore returns what the version before used in the first trial in which only this version ran out of memory. It
// returns 0 without such a trial.
func (g Goal) memoryBefore(trials []trial.Trial) scenarios.Bytes {
	t, ranOut := lists.Find(trials, ranOutOfMemory)
	before, found := g.counterpart(t)
	if !ranOut || !found || isFinal(before) {
		return 0
	}
	return scenarios.Bytes(policy.UsedIn(g.Goal, before, *t.Verdict.Culprit))
}

// share adds a risk that the version before has too. Such a risk never fails a check.
func (c *Check) share(f Finding) {
	f.Error = false
	f.Shared = true
	c.Findings = append(c.Findings, f)
}

// sortFindings puts the errors first, and among them the cause before its effects: a leak also leads to a kill, and
// a kill or a full request also makes a service slower.
func (c *Check) sortFindings() {
	rank := func(f Finding) int {
		if !f.Error {
			return len(errorOrder)
		}
		return slices.Index(errorOrder, f.Rule)
	}
	slices.SortStableFunc(c.Findings, func(a, b Finding) int { return rank(a) - rank(b) })
}

var errorOrder = []Rule{Growth, Failed, TooSmall, Regression, TooLarge}

// FailsBy reports whether the first cause of a failed check is a finding of this rule.
func (c Check) FailsBy(rule Rule) bool {
	return len(c.Findings) > 0 && c.Findings[0].Error && c.Findings[0].Rule == rule
}

// ClearChange returns the clause that says what has got worse most clearly, such as "replies take 14 times as long".
// It returns "" if nothing has. More CPU also makes replies slower, so a change of CPU weighs most.
func (c Check) ClearChange() string {
	worse := slices.DeleteFunc(slices.Clone(c.Differences), func(d Difference) bool { return !d.Worse })
	weight := func(d Difference) float64 {
		return d.Change * map[string]float64{"CPU per hit": 2, "p50 response time": 1, "working set": 0.5}[d.Metric]
	}
	if len(worse) == 0 {
		return ""
	}
	switch d := slices.MaxFunc(worse, func(a, b Difference) int { return cmp.Compare(weight(a), weight(b)) }); {
	case d.Metric == "p50 response time":
		return "replies take " + timesText(d.Change) + " as long"
	case d.Metric == "p99 response time":
		return "the slowest 1% of replies take " + timesText(d.Change) + " as long"
	case d.Metric == "CPU per hit":
		return "each request costs " + d.Container + " " + moreText(d.Change, "CPU")
	case d.Metric == "working set":
		return "container " + d.Container + " needs " + moreText(d.Change, "memory")
	default:
		return "the " + d.Name() + " is " + d.Size(d.Change) + " worse"
	}
}

// timesText returns a relative change as a factor with two digits, such as "1.4 times" or "14 times".
func timesText(change float64) string {
	if change >= 9 {
		return fmt.Sprintf("%.0f times", 1+change)
	}
	return fmt.Sprintf("%.1f times", 1+change)
}

// moreText returns a relative change of a resource, such as "30% more CPU" or "2.5 times the CPU".
func moreText(change float64, resource string) string {
	if change >= 1 {
		return timesText(change) + " the " + resource
	}
	return fmt.Sprintf("%.0f%% more %s", 100*change, resource)
}
