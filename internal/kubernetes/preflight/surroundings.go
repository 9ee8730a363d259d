package preflight

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
)

// AddSnapshot reports why the workload can't be tuned, what bounds it and what may act on it.
func (r *Report) AddSnapshot(s autoscaling.Snapshot) {
	bound := func(format string, args ...any) { r.Bounds = append(r.Bounds, fmt.Sprintf(format, args...)) }
	act := func(format string, args ...any) { r.Acting = append(r.Acting, fmt.Sprintf(format, args...)) }
	r.Untunable, r.Uncopied = s.Workload.Untunable, s.Workload.Uncopied
	for _, q := range s.Quotas {
		for _, item := range q.Items {
			if item.Used == nil {
				bound("ResourceQuota %s: at most %d of %s", q.Name, item.Hard, item.Name)
				continue
			}
			bound("ResourceQuota %s: %d of %d of %s are used", q.Name, *item.Used, item.Hard, item.Name)
		}
	}
	for _, l := range s.LimitRanges {
		bound("LimitRange %s: %s", l.Name, rangeText(l))
	}
	for _, h := range s.HPAs {
		act("HPA %s scales it between %d and %d replicas: pinned during the search, then restored", h.Name, h.Min, h.Max)
	}
	for _, v := range s.VPAs {
		act("VPA %s changes its CPU or memory requests (mode %s): set to Off during the search, then restored", v.Name, v.Mode)
	}
	for _, o := range s.ScaledObjects {
		act("KEDA's ScaledObject %s scales it: paused during the search, then restored", o.Name)
	}
	if s.Workload.Kept != "" {
		act("%s", s.Workload.Kept)
	}
	for _, w := range s.Webhooks {
		act("webhook %s may change its Pods", w)
	}
	for _, u := range s.Unread {
		r.Unknown = append(r.Unknown, fmt.Sprintf("%s: %s", u.Kind, u.Why))
	}
}

func rangeText(l autoscaling.LimitRange) string {
	text := "for each container"
	if l.Pod {
		text = "for each Pod"
	}
	for _, part := range []struct {
		name string
		autoscaling.Amounts
	}{{"at least", l.Min}, {"at most", l.Max}, {"default limit", l.Default}, {"default request", l.DefaultRequest}} {
		if part.CPU > 0 {
			text += fmt.Sprintf(", %s %v CPU", part.name, part.CPU)
		}
		if part.Memory > 0 {
			text += fmt.Sprintf(", %s %v memory", part.name, part.Memory)
		}
	}
	return text
}
