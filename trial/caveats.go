package trial

import (
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Caveats say what a reader of these trials has to know about their nodes and their hits. Each comes once.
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
	return slices.Concat(all, rareKinds(trials), sessions(trials))
}

// sessions warns of the first trial in which most replies set a new cookie. What a reply set is known in an inconclusive one too.
func sessions(trials []Trial) []string {
	for _, t := range trials {
		l := t.Observation.Load
		if l == nil || l.NewCookies == nil {
			continue
		}
		replies := l.Outcomes["ok"] + l.Outcomes["unexpected_status"] + l.Outcomes["unexpected_body"]
		if text := scenarios.CookieWarning(l.NewCookies.Cookie, l.NewCookies.Replies, replies, l.NewCookies.SentBack); text != "" {
			return []string{text}
		}
	}
	return nil
}

// fewHits of a kind show too little of what it costs.
const fewHits = 20

// rareKinds names the kinds of hit that SLOs over all hits say nothing about.
func rareKinds(trials []Trial) (all []string) {
	var kinds []KindLoad
	for _, t := range trials {
		if t.Verdict.Judgement != Pass || t.Step.Purpose == Burst || t.Observation.Load == nil || len(t.Observation.Load.Kinds) < 2 {
			continue
		}
		for i, k := range t.Observation.Load.Kinds {
			if i == len(kinds) {
				kinds = append(kinds, KindLoad{Name: k.Name})
			}
			kinds[i].Hits, kinds[i].OK = kinds[i].Hits+k.Hits, kinds[i].OK+k.OK
		}
	}
	for _, k := range kinds {
		switch {
		case 2*k.OK < k.Hits:
			all = append(all, fmt.Sprintf("%d of %s of kind %q failed, and the SLOs forgive that because it is rare", k.Hits-k.OK, units.Count(k.Hits, "hit"), k.Name))
		case k.Hits < fewHits:
			all = append(all, fmt.Sprintf("kind %q got only %s, so it is hardly tested: raise its weight, or soak for longer", k.Name, units.Count(k.Hits, "hit")))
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
