package evidence

import (
	"context"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// cpuMetricsLag is how long the metrics API may still show a load that has ended.
const cpuMetricsLag = 90 * time.Second

// Untouched is a reading of a live workload from before the first test of a run over several workloads. The copies of
// the other workloads may call this workload, and their load must not count as production's.
type Untouched struct {
	// Pods has the usage, the peaks and the heaps of the live Pods.
	Pods deployed.Reading
	// Traffic has the requests of the live Pods. It is zero if they were not read.
	Traffic traffic.Seen
	// at is the time of the reading.
	at time.Time
}

// ReadUntouched reads the live Pods of a scenario file's workload, for a search that begins later. It returns nil if
// that search does not look at live Pods, or if the Pods can't be read.
func (s Source) ReadUntouched(ctx context.Context, file scenarios.File) *Untouched {
	w := file.Workload
	readsProduction := !s.Ignored && !s.Cluster.DryRun
	hasLivePods := inCluster(w) && !w.IsJob()
	if !readsProduction || !hasLivePods {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, peaksTimeout)
	defer cancel()
	d, err := s.Cluster.ReadDeployed(ctx, w)
	if err != nil { // the search of this workload reports the error
		return nil
	}
	u := &Untouched{at: time.Now(), Pods: d.ReadPods(ctx, file, !s.Cluster.NoExec)}
	if sendsRequests(file) {
		u.Traffic, _ = s.ReadTrafficOfFile(ctx, file) // without the traffic, less is compared
	}
	return u
}

// overlay returns a Deployed that prefers the readings of u to the current readings of d. It returns d itself if u or
// d is nil, or if u was read of another build than the one that d runs.
func (u *Untouched) overlay(d testbed.Deployed, build string) testbed.Deployed {
	if u == nil || d == nil {
		return d
	}
	if build != u.Pods.Build {
		return d
	}
	return untouchedPods{Deployed: d, earlier: u.Pods, began: time.Now()}
}

// untouchedPods is a Deployed that returns an earlier reading for each figure that stays high after a load has ended.
// An OOM kill always counts, whenever it happened.
type untouchedPods struct {
	testbed.Deployed
	earlier deployed.Reading
	// began is when the run of this workload began, which is after the test of the previous workload.
	began time.Time
}

// LiveUse returns the current readings, but with the earlier memory usage. It also returns the earlier CPU usage while
// the metrics API may still show the load of the previous test.
func (p untouchedPods) LiveUse(ctx context.Context) ([]trial.LiveUse, error) {
	current, err := p.Deployed.LiveUse(ctx)
	isAffected := func(use trial.LiveUse) bool {
		mayShowLoad := use.Resource == trial.Memory || time.Since(p.began) < cpuMetricsLag
		return use.Kind == trial.LiveUsage && mayShowLoad
	}
	return preferEarlier(current, p.earlier.Use, isAffected), err
}

// LivePeaks returns the earlier memory peaks, and the OOM kills that the Pods show now.
func (p untouchedPods) LivePeaks(ctx context.Context) ([]trial.LiveUse, error) {
	current, err := p.Deployed.LivePeaks(ctx)
	if len(p.earlier.Peaks) > 0 {
		err = p.earlier.NoPeaks
	}
	isAffected := func(use trial.LiveUse) bool { return use.Kind != trial.LiveKilled }
	return preferEarlier(current, p.earlier.Peaks, isAffected), err
}

// LiveHeaps returns the earlier heaps of the container. If there are none, it reads the current heaps.
func (p untouchedPods) LiveHeaps(ctx context.Context, container string) ([]live.Heap, error) {
	if heaps := p.earlier.Heaps[container]; len(heaps) > 0 {
		return heaps, nil
	}
	return p.Deployed.LiveHeaps(ctx, container)
}

// preferEarlier returns the current readings, with the earlier readings in place of those that isAffected selects. A
// container that has no earlier reading of a resource keeps its current readings.
func preferEarlier(current, earlier []trial.LiveUse, isAffected func(trial.LiveUse) bool) []trial.LiveUse {
	earlier = slices.DeleteFunc(slices.Clone(earlier), func(use trial.LiveUse) bool { return !isAffected(use) })
	isReplaced := func(use trial.LiveUse) bool {
		hasSameLimit := func(e trial.LiveUse) bool { return e.Limit == use.Limit }
		return isAffected(use) && slices.ContainsFunc(earlier, hasSameLimit)
	}
	return append(slices.DeleteFunc(current, isReplaced), earlier...)
}
