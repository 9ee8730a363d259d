package session

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// readLiveTraffic looks once at the requests that the live Pods get, so that their CPU can be compared with a soak's.
// Of an application it reads the entry, which alone has nodes.
func (r *run) readLiveTraffic(ctx context.Context) {
	file := r.bed.file
	sendsRequests := len(file.Traffic.Hits) > 0 && file.Traffic.Queue == nil
	if r.liveTraffic != nil || !r.learns() || r.Uncompared || r.bed.nodes == nil || !sendsRequests {
		return
	}
	r.liveTraffic = &traffic.Seen{}
	if seen, _, err := r.look(ctx, file.Workload, file.Traffic.Scheme() == "https"); err == nil {
		r.liveTraffic, r.live.Rate = &seen, seen.Lately/float64(max(seen.Pods, 1))
	}
}

// missingRoutes names the routes that may explain why a test is lighter than production; "" if none is known.
func (r *run) missingRoutes() string {
	if r.liveTraffic == nil {
		return ""
	}
	missing := r.liveTraffic.Missing(r.bed.file.Traffic.Hits)
	if len(missing) == 0 {
		return ""
	}
	return "It lacks " + strings.Join(missing, ", ") + ": add those that are safe to send to " + r.subject.path
}

// costOfARequest has the CPU time of one in the soak and in a live Pod; "" if either is not known.
func (r *run) costOfARequest(trials []trial.Trial) string {
	var tested, live, rate float64
	for _, l := range r.bed.goal.Limits {
		if soak := policy.LightestSoak(trials, l.Limit); l.Resource == trial.CPU && soak.Rate > 0 {
			tested += soak.Amount
			live += float64(r.live.Median(l.Limit).Amount)
			rate = soak.Rate
		}
	}
	if live == 0 || rate == 0 || r.live.Rate == 0 {
		return ""
	}
	cost := func(millicores, rate float64) string {
		each := time.Duration(millicores / rate * float64(time.Millisecond))
		return fmt.Sprintf("%s at %s", units.Time(each), units.Rate(rate))
	}
	return fmt.Sprintf("a request costs %s in CPU time in the test, and %s in a live Pod",
		cost(tested, rate), cost(live, r.live.Rate))
}
