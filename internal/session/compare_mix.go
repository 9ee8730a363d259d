package session

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/trial"
)

// idleBelow this share of the tested rate, the CPU of a live Pod says more about its idle work than about its requests.
const idleBelow = 0.25

// compareMix says what a request costs in the last soak and in the live Pods, and names the routes that may explain a gap. Of an application,
// it compares the entry, which alone has nodes.
func (r *run) compareMix(ctx context.Context, trials []trial.Trial, values *trial.Result) {
	file := r.bed.file
	if !r.learns() || r.Uncompared || r.bed.nodes == nil || len(file.Traffic.Hits) == 0 || file.Traffic.Queue != nil || !values.Verified {
		return
	}
	var tested, live, rate float64
	for _, l := range r.bed.goal.Limits {
		for _, t := range slices.Backward(trials) {
			if hits, cores, ok := t.PodUse(l.Container); ok && l.Resource == trial.CPU && t.Step.Soak() && t.Verdict.Judgement == trial.Pass {
				tested, live, rate = tested+1000*cores, live+float64(r.live.usually(l.Limit).Amount), hits
				break
			}
		}
	}
	if live == 0 || rate == 0 {
		return
	}
	seen, _, err := r.look(ctx, file.Workload, file.Traffic.Scheme() == "https")
	if err != nil || seen.Lately == 0 {
		return
	}
	liveRate := seen.Lately / float64(max(seen.Pods, 1))
	cost := func(millicores, rate float64) string {
		return fmt.Sprintf("%s at %s", units.Time(time.Duration(millicores/rate*float64(time.Millisecond))), units.Rate(rate))
	}
	text := fmt.Sprintf("a request costs %s in CPU time in the test, and %s in a live Pod", cost(tested, rate), cost(live, liveRate))
	if !policy.Lighter(trial.CPU, tested*liveRate/rate, live) || liveRate < idleBelow*rate {
		values.Notes = append(values.Notes, text)
		return
	}
	remedy := "Compare their queries and data with production's"
	if missing := seen.Missing(file.Traffic.Hits); len(missing) > 0 {
		remedy = "It lacks " + strings.Join(missing, ", ") + ": add those that are safe to send to " + r.subject.path
	}
	values.Warnings = append(values.Warnings, "the test's requests are lighter than production's: "+text+". "+remedy)
}
