package production

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/trial"
)

// Peaks are the most memory that each container had in the last two weeks, and the limits at which it was OOM-killed. Unlike Usage they
// need no metric of requests, and keep the minutes around restarts, in which the peak that matters most lies.
func (m Metrics) Peaks(ctx context.Context, w Workload, now time.Time) (all []trial.LiveUse, err error) {
	hours := prometheus.Span{From: now.Add(-lookBack), To: now, Step: time.Hour}
	for _, q := range []struct {
		kind  trial.LiveKind
		query string
	}{
		{trial.LivePeak, "max_over_time(container_memory_working_set_bytes{%s}[1h])"},
		{trial.LivePeak, "max_over_time(container_memory_max_usage_bytes{%s}[1h])"}, // the kernel's mark, which sees between two scrapes
		{trial.LiveKilled, `max_over_time(kube_pod_container_resource_limits{%s,resource="memory"}[1h]) and on (pod,container) ` +
			`max_over_time(kube_pod_container_status_last_terminated_reason{%[1]s,reason="OOMKilled"}[1h]) > 0`},
	} {
		found, err := m.Prometheus.History()(ctx, "max by (container) ("+fmt.Sprintf(q.query, w.containers())+")", hours)
		if err != nil {
			return nil, err
		}
		for _, s := range found {
			use := trial.LiveUse{Limit: trial.Limit{Container: s.Labels["container"], Resource: trial.Memory}, Kind: q.kind, Source: "a Pod in Prometheus", Covers: -time.Hour}
			for _, bytes := range s.Values {
				if bytes > 0 && bytes < math.MaxInt64/4 {
					use.Amount, use.Covers = max(use.Amount, int64(bytes)), use.Covers+time.Hour // the first hour may have one sample
				}
			}
			if use.Amount > 0 {
				all = append(all, use)
			}
		}
	}
	return all, nil
}
