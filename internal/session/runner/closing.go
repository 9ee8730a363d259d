package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// lastSeries ends the watch. A trial that is already lost does not wait for a source that samples seldom: nothing could save it.
func (t *activeTrial) lastSeries(ctx context.Context) []observer.Series {
	lost := t.stopped != "" || slices.ContainsFunc(t.Workload.Exits(), func(e workload.Exit) bool { return e.Reason == observer.OOMKilled })
	if lost && slices.ContainsFunc(t.watch.Series(), func(s observer.Series) bool { return s.Every > 0 }) {
		now, cancel := context.WithCancel(ctx)
		cancel()
		return t.watch.Stop(now)
	}
	return t.watch.Stop(ctx)
}

// exitWithin is many times what a kubelet takes to report the end of a container.
const exitWithin = time.Minute

// awaitExits waits until the workload says why the containers ended that the counters saw go. On cgroup v2 the kernel kills a whole
// container, and its count of kills goes with it: without its status, the trial would only show hits that failed.
func (t *activeTrial) awaitExits(ctx context.Context, series []observer.Series) []trial.Doubt {
	ctx, cancel := context.WithTimeout(ctx, exitWithin)
	defer cancel()
	for next := time.Tick(samplePoll); ; {
		at := slices.IndexFunc(series, func(s observer.Series) bool {
			return s.Ended > 0 && !slices.ContainsFunc(t.Workload.Exits(), func(e workload.Exit) bool { return e.Container == s.Container && e.Replica == s.Replica })
		})
		if at < 0 || slices.ContainsFunc(t.Workload.Doubts(), func(d trial.Doubt) bool { return d.Kind == trial.NodeDisturbed }) { // its Pod may be gone
			return nil
		}
		select {
		case <-next:
		case <-ctx.Done():
			return []trial.Doubt{{Kind: trial.RestartUnseen,
				Text: fmt.Sprintf("container %s of replica %d ended, and its Pod does not say why", series[at].Container, series[at].Replica)}}
		}
	}
}
