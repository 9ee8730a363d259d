package autoscaling

import (
	"math"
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

// ForLaunch returns how many Pods with the derived values carry the load that pods shared in the test, and what caps
// their number. Under an HPA on CPU, that is the number which the HPA would run if it had no maximum.
func ForLaunch(s Snapshot, m *Measured, pods int) trial.LaunchResult {
	v := newView(s, m)
	l := trial.LaunchResult{Pods: pods, ScaledBy: ScaledBy(s)}
	for _, h := range v.scalers {
		unbounded, _ := v.fitHPA(h)
		unbounded.Max = math.MaxInt32
		if kept := v.kept(unbounded, v.after, pods); kept > 0 {
			l.Pods = kept
		}
	}
	for _, h := range v.scalers {
		l.Caps = append(l.Caps, trial.PodCap{
			Object: h.Ref.String(), Field: "maximum", Pods: h.Max, Needed: strconv.Itoa(l.Pods),
		})
	}
	v.eachCounted(func(q Quota, i QuotaItem, perPod int64, _ string) {
		if perPod > 0 {
			free := v.free(i)
			l.Caps = append(l.Caps, trial.PodCap{
				Object: q.Ref.String(), Field: i.Name, Pods: int(max(free, 0) / perPod),
				Needed: i.text(i.Hard - free + int64(l.Pods)*perPod),
			})
		}
	})
	for _, u := range s.Unread {
		if u.Kind == HPAs || u.Kind == Quotas {
			l.Unread = append(l.Unread, string(u.Kind))
		}
	}
	return l
}
