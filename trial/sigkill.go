package trial

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// codeKilled is SIGKILL as a shell reports it.
const codeKilled = 137

// unexplained is true for a SIGKILL that no probe, eviction, deletion or counter explains.
func (k Kill) unexplained() bool {
	return k.Kind == UnknownKill && k.ExitCode != nil && *k.ExitCode == codeKilled
}

// After returns the step with what it has to know of the trial before it: which containers got an unexplained SIGKILL at the same
// memory limit.
func (s Step) After(last Trial) Step {
	s.KilledBefore = nil
	for _, k := range last.Observation.Kills {
		l := Limit{k.Container, Memory}
		if k.unexplained() && s.Settings.Limit(l) == last.Step.Settings.Limit(l) && !slices.Contains(s.KilledBefore, k.Container) {
			s.KilledBefore = append(s.KilledBefore, k.Container)
		}
	}
	return s
}

// inferOOM returns the kills, with those as OOM kills that only the circumstances show to be one.
//
// On cgroup v2 the kernel kills the whole container. containerd sometimes reports that as "Error" with code 137, and the count of
// OOM kills goes away with the container's cgroup before a kubelet has read it.
func inferOOM(goal Goal, step Step, o Observation) []Kill {
	kills := slices.Clone(o.Kills)
	for i, k := range o.Kills {
		evidence := oomEvidence(goal, step, o, k)
		if evidence == "" {
			continue
		}
		kills[i].Kind, kills[i].Inferred = OOMKill, evidence
		if o.NeverReady || k.At < 0 {
			kills[i].Kind = OOMAtStart
		}
	}
	return kills
}

// oomEvidence is empty if there is none. One SIGKILL far from the limit proves nothing: a person may have sent it.
func oomEvidence(goal Goal, step Step, o Observation, k Kill) string {
	l := Limit{k.Container, Memory}
	limit := step.Settings.Limit(l)
	at := slices.IndexFunc(o.Containers, func(c ContainerUse) bool { return c.Container == k.Container && c.Replica == k.Replica })
	if !k.unexplained() || limit == 0 || at < 0 || o.Containers[at].Source == "" { // the kernel beside Plimsoll keeps its count
		return ""
	}
	if held := memoryOfLimit(o.Containers[at]); atLeast(held, nearMemory) {
		return fmt.Sprintf("it used %s of that limit", units.Percent(*held))
	}
	if limit == goal.Before.Limit(l) || !slices.ContainsFunc(goal.Limits, func(s Searched) bool { return s.Limit == l && limit < s.Max }) { // not lowered
		return ""
	}
	times := lists.Count(o.Kills, func(other Kill) bool {
		return other.Container == k.Container && (other.unexplained() || isOOM(other.Kind))
	})
	switch {
	case times > 1:
		return fmt.Sprintf("it was killed %d times", times)
	case slices.Contains(step.KilledBefore, k.Container):
		return "it was killed in the trial before too"
	}
	return ""
}
