package evidence

import (
	"cmp"
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// ReadHistory returns the CPU and memory usage that Prometheus has recorded for w. The history is empty without a
// Prometheus, and for a workload that is not deployed. If a reading fails, the history has the reason.
func (s Source) ReadHistory(ctx context.Context, w scenarios.Workload) live.History {
	target, err := deployed.ParseTarget(w.Namespace, w.Object)
	canHaveHistory := s.HasPrometheus() && inCluster(w)
	if err != nil || !canHaveHistory {
		return live.History{}
	}
	ctx, cancel := context.WithTimeout(ctx, HistoryTimeout)
	defer cancel()
	running := survey.RunningOf(target, nil, false)
	// Manifests may be tested in staging, whose Pods are not the Pods of production's history.
	mayRunElsewhere := !s.Discovery.Found || s.ProductionNamespace(w) != ""
	switch {
	case s.FromManifests && mayRunElsewhere:
		running.Namespace = cmp.Or(s.ProductionNamespace(w), running.Namespace)
		running.Autoscaled = true
	case s.IsUndeployed(ctx, w):
		return live.History{}
	case !target.Ends():
		d, err := s.Cluster.ReadDeployed(ctx, w)
		if err == nil {
			d, err = d.Serving(ctx)
		}
		if err != nil {
			return live.Unread(err.Error())
		}
		target.Namespace = d.Namespace
		target.Object = d.Name
		running = survey.RunningOf(target, d.AllPods(), d.Autoscaled)
	}
	histories, _ := s.Histories.Of(ctx, s.Metrics, s.historyEnd(), running) // the history has the error too
	return histories[0]
}

// historyEnd returns the time up to which Prometheus is read. If other workloads were tested first, that time is
// before the first of those tests, so that their load is not part of the history.
func (s Source) historyEnd() time.Time {
	if s.Untouched != nil {
		return s.Untouched.at
	}
	return time.Now()
}

// addHistory adds the recorded usage to the evidence, so that a search goes by the same history as "plimsoll scan".
// Only the peaks are added for a Job, and for a command that tests the deployed version and is not "tune".
func (c *Collector) addHistory(history live.History, command runlog.Command) {
	past := survey.PastOf(history, c.tested.Snapshot())
	if c.tested.IsRelease && len(history.Demands) > 0 {
		c.Live.HasPast = true
	}
	needsWholeHistory := command == runlog.Tune || c.tested.IsRelease
	if !needsWholeHistory || c.tested.Goal.Job != nil {
		c.Live.AddPeaks(past)
		return
	}
	if c.tested.Coexist != nil && c.source.Cluster.Coexistence.Fits() {
		past.Aims = nil
		past.Left = nil
	}
	c.Live.AddPast(past)
}
