package trial

import (
	"fmt"
	"slices"
)

// Caveats say what a reader of these trials has to know about their nodes. Each comes once.
func Caveats(trials ...Trial) []string {
	var all []string
	for _, t := range trials {
		if t.Verdict.Judgement == Inconclusive {
			continue
		}
		for _, c := range t.Observation.Containers {
			set, _ := t.Step.Settings.Of(c.Container)
			for _, text := range []string{roundedQuota(set, c), unseenThrashing(c), uncountedKills(c)} {
				if text != "" && !slices.Contains(all, text) {
					all = append(all, text)
				}
			}
		}
	}
	return all
}

func roundedQuota(set ContainerSettings, c ContainerUse) string {
	if !roundedUp(set.CPULimit, c.CPULimit) {
		return ""
	}
	return fmt.Sprintf("%s ran with a CPU limit of %s: its node rounds %s up to the next 10m",
		c.Container, CPU.Text(int64(c.CPULimit)), CPU.Text(int64(set.CPULimit)))
}

func uncountedKills(c ContainerUse) string {
	if !c.KillsUncounted {
		return ""
	}
	return c.Source + " has no container_oom_events_total: an OOM kill of a child process is seen only if it ends the container, " +
		"as it does by default on cgroup v2"
}

// unseenThrashing is empty if the counters would have shown thrashing, as those of the local kernel do, or if memory was to spare.
func unseenThrashing(c ContainerUse) string {
	switch {
	case c.Source == "" || c.Refaults != nil || c.LimitHits != nil || c.MemoryStall != nil || !atLeast(memoryOfLimit(c), reclaimMemory):
		return ""
	case c.MajorFaults == nil:
		return fmt.Sprintf("whether %s was thrashing near its memory limit could not be seen: the counters have no major faults, "+
			"limit hits or memory pressure", c.Container)
	case atMemoryLimit(c):
		return fmt.Sprintf("%s filled its memory limit, and thrashing could be seen only for its code and mapped files: "+
			"the node reports no memory pressure", c.Container)
	}
	return ""
}
