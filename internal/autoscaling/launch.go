package autoscaling

import (
	"cmp"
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

// PodUsage returns what each container of a Pod used at the stated load, in millicores or bytes. An amount that was
// not measured is NaN.
func (m *Measured) PodUsage() map[trial.Limit]float64 {
	usage := map[trial.Limit]float64{}
	for _, c := range m.Settings {
		for _, r := range both {
			used := m.tested(c.Container, r)
			usage[trial.Limit{Container: c.Container, Resource: r}] = cmp.Or(used, math.NaN())
		}
	}
	return usage
}

// PodCaps returns the HPAs' maximums and the quotas that bound the number of Pods with the derived values, each with
// the value that would allow pods. unread names the kinds of object that may have such a bound, and could not be read.
func PodCaps(s Snapshot, m *Measured, pods int) (caps []trial.PodCap, unread []string) {
	v := newView(s, m)
	for _, h := range v.scalers {
		caps = append(caps, trial.PodCap{
			Object: h.Ref.String(), Field: "maximum", Pods: h.Max, Needed: strconv.Itoa(pods),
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
