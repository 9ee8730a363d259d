package trial

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Caveats say what a reader of these trials has to know about their nodes and their hits: their Notes, and then their Warnings.
func Caveats(trials ...Trial) []string { return slices.Concat(Notes(trials...), Warnings(trials...)) }

// Warnings say what the user should change, as these trials show. Each comes once.
func Warnings(trials ...Trial) []string {
	return slices.Concat(ofContainers(trials, likelyThrashing), rareKinds(trials), sessions(trials))
}

// Notes say what the nodes of these trials did, or did not show. Each comes once.
func Notes(trials ...Trial) []string {
	return slices.Concat(ofContainers(trials, roundedQuota), ofContainers(trials, unseenThrashing), ofContainers(trials, uncountedKills))
}

// ofContainers has each text once that is said of a container in a judged trial.
func ofContainers(trials []Trial, say func(Trial, ContainerUse) string) (all []string) {
	for _, t := range trials {
		for _, c := range t.Observation.Containers {
			if text := say(t, c); text != "" && t.Verdict.Judgement != Inconclusive && !slices.Contains(all, text) {
				all = append(all, text)
			}
		}
	}
	return all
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

// rareKinds names the kinds of hit that SLOs over all hits say nothing about. Several of them share one warning.
func rareKinds(trials []Trial) (all []string) {
	var kinds []KindLoad
	for _, t := range trials {
		isOverloaded := t.Step.Purpose == Burst || t.Step.Purpose == Stalled
		if t.Verdict.Judgement != Pass || isOverloaded || t.Observation.Load == nil ||
			len(t.Observation.Load.Kinds) < 2 {
			continue
		}
		for i, k := range t.Observation.Load.Kinds {
			if i == len(kinds) {
				kinds = append(kinds, KindLoad{Name: k.Name})
			}
			kinds[i].Hits, kinds[i].OK = kinds[i].Hits+k.Hits+k.ExtraHits, kinds[i].OK+k.OK+k.ExtraOK
		}
	}
	var failing, few []string
	for _, k := range kinds {
		hits := units.Count(k.Hits, "request")
		switch {
		case 2*k.OK < k.Hits:
			failing = append(failing, fmt.Sprintf("%d of %s of kind %q", k.Hits-k.OK, hits, k.Name))
		case k.Hits < fewHits:
			few = append(few, fmt.Sprintf("kind %q got only %s", k.Name, hits))
		}
	}
	if len(failing) > 0 {
		all = append(all, strings.Join(failing, " and ")+
			" failed, but the SLOs were met because they are rare: correct them, or the service")
	}
	switch {
	case len(few) == 1:
		all = append(all, few[0]+", so it is hardly tested: raise its weight, or soak for longer")
	case len(few) > 1:
		const text = "%d kinds of request are hardly tested: raise their weights, or soak for longer (%s)"
		all = append(all, fmt.Sprintf(text, len(few), strings.Join(few, "; ")))
	}
	return all
}

func roundedQuota(t Trial, c ContainerUse) string {
	set, _ := t.Step.Settings.Of(c.Container)
	if !roundedUp(set.CPULimit, c.CPULimit) {
		return ""
	}
	return fmt.Sprintf("%s ran with a CPU limit of %s: its node rounds %s up to the next 10m",
		c.Container, CPU.Text(int64(c.CPULimit)), CPU.Text(int64(set.CPULimit)))
}

func uncountedKills(t Trial, c ContainerUse) string {
	if !c.KillsUncounted || t.Observation.Job != nil {
		return ""
	}
	return c.Source + " has no container_oom_events_total: an OOM kill of a child process is seen only if it ends the container, " +
		"as it does by default on cgroup v2"
}

// mayThrash is false if the counters rule it out or prove it, as those of the local kernel do, or if memory was to spare.
func mayThrash(t Trial, c ContainerUse) bool {
	_, proven := thrashing(c, t.Observation.Window, fullRefaults)
	return !proven && c.Source != "" && c.Refaults == nil && (filled(c) || atLeast(memoryOfLimit(c), reclaimMemory))
}

func likelyThrashing(t Trial, c ContainerUse) string {
	if mayThrash(t, c) && filled(c) && often(c.MajorFaults, t.Observation.Window, nearRefaults/pagesPerFault) {
		return c.Container + " filled its memory limit, and kept reading code or mapped files from the disk: raise the limit to make it faster"
	}
	return ""
}

func unseenThrashing(t Trial, c ContainerUse) string {
	switch {
	case !mayThrash(t, c), likelyThrashing(t, c) != "":
	case c.MemoryStall != nil, c.LimitHits != nil && atLeast(memoryOfLimit(c), reclaimMemory): // below that, limit hits are ordinary reads
	case c.MajorFaults == nil:
		return fmt.Sprintf("whether %s was thrashing near its memory limit could not be seen: the metrics have no major faults, "+
			"limit hits or memory pressure", c.Container)
	case filled(c):
		return c.Container + " filled its memory limit, and thrashing could be seen only for its code and mapped files: the node reports no memory pressure"
	}
	return ""
}
