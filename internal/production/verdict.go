package production

import (
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// findings are what a verdict rests on, beside the figures of the SLOs.
type findings struct {
	// pending is why the rollout has not ended, and since the time since it has.
	pending string
	since   time.Duration
	// noSource is why the hits are not known, if they are not.
	noSource   error
	peak, pods Figure
	// rising names memory that still rises towards its limit.
	rising string
	// gaps names a metric that is missing for too much of the time.
	gaps string
	// byTime: a day stands in for the peak of its requests.
	byTime bool
}

// judge needs no time to say "undo". It says "holds" only if every SLO was judged.
func (v *Verification) judge(f findings) {
	say := func(verdict Verdict, next, headline string, more ...string) {
		v.Verdict, v.Why, v.headline, v.next = verdict, append([]string{headline}, more...), headline, next
	}
	const addMetric, wait = "add the missing metric, and run verify again", "keep watching, and run it again after the next peak"
	unjudged, needs := v.unjudged()
	peak := f.peak
	switch {
	case len(v.Why) > 0:
		v.Verdict, v.headline = Undo, strings.Join(v.Why, "; ")
	case v.unexplained != "":
		say(Unknown, "find the cause in the logs and the events of its Pods, before you undo the change", v.unexplained)
	case f.pending != "":
		say(Unknown, "find out what holds up the rollout, and run it again when that has ended", "the rollout has not ended", f.pending)
	case f.since < leastAfter:
		say(TooEarly, "run it again in "+units.Time((leastAfter-f.since).Truncate(time.Minute)+time.Minute),
			fmt.Sprintf("the rollout ended %s ago, and new Pods need %s to show how they do", units.Time(f.since.Round(time.Second)), units.Time(leastAfter)))
	case f.pods.After == nil:
		say(Unknown, addMetric, "Prometheus has no usage of these Pods since the rollout", "It has to scrape /metrics/cadvisor of the kubelets")
	case f.rising != "":
		say(Unknown, "run it again later, or raise the memory limit before the container reaches it", "memory is still rising towards the new limit", f.rising)
	case f.noSource != nil && !f.byTime:
		say(Unknown, addMetric, "Prometheus has no metric of this workload's requests", f.noSource.Error())
	case (peak.After == nil || *peak.After == 0) && !f.byTime:
		say(Unknown, "run it again when the workload has had traffic", "Prometheus has no requests since the rollout")
	case len(unjudged) > 0:
		say(Unknown, addMetric, strings.Join(unjudged, " and ")+" could not be judged", needs...)
	case f.gaps != "":
		say(Unknown, "check the scrapes and run it again later, or begin after the gap with --since", "the metrics have gaps", f.gaps)
	case v.unreadLog != "":
		say(Unknown, "read the logs yourself, or run it again with the RBAC permission to get pods/log",
			"only the logs show a heap that runs out", v.unreadLog)
	case f.byTime && f.since < day:
		say(TooEarly, "", "no harm so far, but less than a day has passed")
	case f.byTime:
		say(Holds, "", "no rise in kills, restarts, evictions or throttling in "+lengthText(f.since))
	case f.since >= week:
		say(Holds, "", "a whole week has passed, with a peak of "+peak.text(peak.After))
	case peak.Before == nil:
		say(TooEarly, "run it again a week after the rollout", "the peak before the change is not known, so a whole week has to pass")
	case *peak.After < nearPeak**peak.Before:
		say(TooEarly, wait, fmt.Sprintf("the peak has not come yet: %s so far, and %s before the change", peak.text(peak.After), peak.text(peak.Before)))
	default:
		say(Holds, "", fmt.Sprintf("it has carried %s, and the peak before the change was %s", peak.text(peak.After), peak.text(peak.Before)))
	}
	if v.ofRelease != "" {
		v.Notes = append(v.Notes, "Since the change, "+v.ofRelease+".")
		if v.Verdict == Undo {
			v.headline += "; " + v.ofRelease
		} else {
			v.headline = v.ofRelease + "; otherwise, " + v.headline
		}
	}
}

// unjudged are the SLOs without a verdict, and a sentence for each with what it needs.
func (v *Verification) unjudged() (slos, needs []string) {
	for _, f := range v.Figures {
		if f.Needs != "" {
			slos, needs = append(slos, f.Name), append(needs, f.Name+" needs "+f.Needs)
		}
	}
	return slos, needs
}
