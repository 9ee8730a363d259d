package production

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"
)

// rolledOut is when all Pods had the new values and were Ready. The present Pods tell that, unless an autoscaler or a later release has
// made some since. Then the history does: the last old Pod was gone, and new ones had their time to start.
func (r *Reader) rolledOut(ctx context.Context, c Change, now time.Time) (time.Time, error) {
	p := r.between(later(c.At, now.Add(-lookBack)), now, nil)
	starts := p.series(ctx, "min by (pod) (container_start_time_seconds{"+r.containers()+"})")
	if len(starts) == 0 {
		return later(c.At, c.Ready), p.err
	}
	changed, last := float64(c.At.Unix()), p.span.Len()
	var revisions []string // a stuck rollout still makes Pods of these
	for _, s := range starts {
		if last = min(last, s.First); s.Values[0] < changed && r.revisionOf(s.Labels["pod"]) != "" {
			revisions = append(revisions, r.revisionOf(s.Labels["pod"]))
		}
	}
	for _, s := range starts {
		old := slices.Contains(revisions, r.revisionOf(s.Labels["pod"]))
		for i, started := range s.Values {
			if started < changed || old && !math.IsNaN(started) {
				last = max(last, s.First+i)
			}
		}
	}
	if replaced := p.span.At(last).Add(leastAfter); replaced.Before(cmp.Or(c.Ready, now)) {
		return replaced, nil
	}
	return later(c.At, c.Ready), nil
}

// revisionOf is the ReplicaSet of a Pod; "" for kinds whose Pods are not named after one.
func (w Workload) revisionOf(pod string) string {
	if strings.EqualFold(w.Kind, "StatefulSet") || strings.EqualFold(w.Kind, "DaemonSet") {
		return ""
	}
	return pod[:max(len(pod)-len("bcdfg"), 0)]
}
