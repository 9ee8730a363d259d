package trial

import (
	"fmt"
	"slices"
	"time"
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
			for _, text := range []string{roundedQuota(set, c), possibleThrashing(c, t.Observation.Window), uncountedKills(c)} {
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

// possibleThrashing is empty if the counters rule it out or prove it, as those of the local kernel do, or if memory was to spare.
func possibleThrashing(c ContainerUse, window time.Duration) string {
	_, proven := thrashing(c, window, fullRefaults)
	switch {
	case proven || c.Source == "" || c.Refaults != nil || !filled(c) && !atLeast(memoryOfLimit(c), reclaimMemory):
		return ""
	case filled(c) && often(c.MajorFaults, window, nearRefaults/pagesPerFault):
		return c.Container + " filled its memory limit, and kept reading code or mapped files from the disk: more memory may make it faster"
	case c.MemoryStall != nil, c.LimitHits != nil && atLeast(memoryOfLimit(c), reclaimMemory): // below that, limit hits are ordinary reads
		return ""
	case c.MajorFaults == nil:
		return fmt.Sprintf("whether %s was thrashing near its memory limit could not be seen: the counters have no major faults, "+
			"limit hits or memory pressure", c.Container)
	case filled(c):
		return c.Container + " filled its memory limit, and thrashing could be seen only for its code and mapped files: the node reports no memory pressure"
	}
	return ""
}
