package autoscaling

import (
	"strconv"

	"github.com/plimsoll/plimsoll/trial"
)

// CPUForEachPod returns the CPU in millicores at which an HPA keeps each Pod today, and the HPA's minReplicas. It
// returns 0 and 0 if no HPA scales on CPU.
func CPUForEachPod(s Snapshot) (millicores int64, least int) {
	for l, aim := range Aims(s) {
		if l.Resource == trial.CPU {
			millicores += aim
		}
	}
	if scalers := newView(s, nil).scalers; millicores > 0 && len(scalers) > 0 {
		least = scalers[0].Min
	}
	return millicores, least
}

// ForLaunch returns how many Pods the plan gives a launch, how many Pods the HPA would run, and what caps their number.
func ForLaunch(s Snapshot, m *Measured, plan trial.PeakPlan) trial.LaunchResult {
	l := trial.LaunchResult{Pods: plan.Pods, ScaledBy: plan.ScaledBy}
	l.Caps, l.Unread = podCaps(s, m, plan.Pods)
	scalers := newView(s, m).scalers
	if len(scalers) == 0 {
		return l
	}
	h := scalers[0]
	l.HPA = &trial.LaunchHPA{Object: h.Ref.String(), Pods: max(h.Min, 1)}
	l.HPA.MinimumField, _ = h.boundKeys()
	if plan.OwnTarget {
		l.HPA.Pods = plan.Pods
	}
	for _, metric := range h.Metrics {
		if !metric.onResource() {
			l.HPA.Unknown = append(l.HPA.Unknown, metric.Name)
		}
	}
	return l
}

// podCaps returns the HPAs' maximums and the quotas that bound the number of Pods with the derived values, each with
// the value that would allow pods. unread names the kinds of object that may have such a bound, and could not be read.
func podCaps(s Snapshot, m *Measured, pods int) (caps []trial.PodCap, unread []string) {
	v := newView(s, m)
	for _, h := range v.scalers {
		_, most := v.boundsFor(h)
		caps = append(caps, trial.PodCap{
			Object: h.Ref.String(), Field: "maximum", Pods: most, Needed: strconv.Itoa(pods),
		})
	}
	v.eachCounted(func(q Quota, i QuotaItem, perPod int64, _ string) {
		if perPod > 0 {
			free := v.free(i)
			caps = append(caps, trial.PodCap{
				Object: q.Ref.String(), Field: i.Name, Pods: int(max(free, 0) / perPod),
				Needed: i.text(i.Hard - free + int64(pods)*perPod),
			})
		}
	})
	for _, u := range s.Unread {
		if u.Kind == HPAs || u.Kind == Quotas {
			unread = append(unread, string(u.Kind))
		}
	}
	return caps, unread
}
