package session

import (
	"context"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Untouched is a live workload before the first test of a run over several. The copies of the others may call it, and
// their load is not production's.
type Untouched struct {
	at      time.Time
	pods    kube.Reading
	traffic traffic.Seen
}

// ReadUntouched is nil if the search of that file does not look at live Pods, or if they can't be read.
func ReadUntouched(ctx context.Context, c Config, file scenarios.File) *Untouched {
	s, w := newSession(c, nil, nil), file.Workload
	if c.Uncompared || c.Cluster.DryRun || !s.kindOf(w).deployed || w.IsJob() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, livePeakTime)
	defer cancel()
	d, err := c.Cluster.ReadDeployed(ctx, w)
	if err != nil { // its own turn reports that
		return nil
	}
	u := &Untouched{at: time.Now(), pods: d.ReadPods(ctx, file, !c.Cluster.NoExec)}
	if len(file.Traffic.Hits) > 0 && file.Traffic.Queue == nil {
		u.traffic, _, _ = s.look(ctx, w, file.Traffic.Scheme() == "https") // without it, less is compared
	}
	return u
}

// historyEnd is before the first test of the run.
func (c Config) historyEnd() time.Time {
	if c.Untouched != nil {
		return c.Untouched.at
	}
	return time.Now()
}

// asItWas returns d itself if another version has been deployed since.
func (u *Untouched) asItWas(d deployed) deployed {
	if u == nil || d == nil || d.Build() != u.pods.Build {
		return d
	}
	return untouchedPods{d, u.pods, time.Now()}
}

// untouchedPods answer with the earlier reading wherever a load leaves a lasting mark. An OOM kill always counts.
type untouchedPods struct {
	deployed
	earlier kube.Reading
	// began is after the test of the workload before.
	began time.Time
}

// cpuForgets is how long the metrics API may still show a load that has ended.
const cpuForgets = 90 * time.Second

func (p untouchedPods) LiveUse(ctx context.Context) ([]trial.LiveUse, error) {
	now, err := p.deployed.LiveUse(ctx)
	return replaced(now, p.earlier.Use, func(use trial.LiveUse) bool {
		return use.Kind == trial.LiveUsage && (use.Resource == trial.Memory || time.Since(p.began) < cpuForgets)
	}), err
}

func (p untouchedPods) LivePeaks(ctx context.Context) ([]trial.LiveUse, error) {
	now, err := p.deployed.LivePeaks(ctx)
	if len(p.earlier.Peaks) > 0 {
		err = p.earlier.NoPeaks
	}
	return replaced(now, p.earlier.Peaks, func(use trial.LiveUse) bool { return use.Kind != trial.LiveKilled }), err
}

func (p untouchedPods) LiveHeaps(ctx context.Context, container string) ([]live.Heap, error) {
	if heaps := p.earlier.Heaps[container]; len(heaps) > 0 {
		return heaps, nil
	}
	return p.deployed.LiveHeaps(ctx, container)
}

// replaced takes the marked readings from earlier. A container that had none keeps those of now.
func replaced(now, earlier []trial.LiveUse, isMarked func(trial.LiveUse) bool) []trial.LiveUse {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(use trial.LiveUse) bool { return !isMarked(use) })
	return append(slices.DeleteFunc(now, func(use trial.LiveUse) bool {
		return isMarked(use) && slices.ContainsFunc(earlier, func(e trial.LiveUse) bool { return e.Limit == use.Limit })
	}), earlier...)
}
