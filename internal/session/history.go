package session

import (
	"cmp"
	"context"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// historyOf is empty without a Prometheus.
func (s *session) historyOf(ctx context.Context, w scenarios.Workload) live.History {
	t, err := kube.ParseTarget(w.Namespace, w.Object)
	if err != nil || s.Prometheus.URL == "" || !s.kindOf(w).deployed {
		return live.History{}
	}
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	running := survey.RunningOf(t, nil, false)
	// Manifests may be tested in staging. The Pods there are not those of production's history.
	ofManifests := s.Release.Manifests != "" && (!s.foundPrometheus || s.productionNamespace(w) != "")
	if ofManifests {
		running.Namespace = cmp.Or(s.productionNamespace(w), running.Namespace)
		running.Autoscaled = true
	} else if s.isUndeployed(ctx, w) {
		return live.History{}
	} else if !t.Ends() {
		d, err := s.Cluster.ReadDeployed(ctx, w)
		if err == nil {
			d, err = d.Serving(ctx)
		}
		if err != nil {
			return live.Unread(err.Error())
		}
		t.Namespace = d.Namespace
		t.Object = d.Name
		running = survey.RunningOf(t, d.AllPods(), d.Autoscaled)
	}
	all, _ := s.histories.Of(ctx, s.metrics(), s.historyEnd(), running) // the history has the error too
	return all[0]
}

// readHistory gives a search the past that "scan" goes by.
func (r *run) readHistory(ctx context.Context, command runlog.Command) {
	r.history = r.historyOf(ctx, r.bed.file.Workload)
	past := survey.PastOf(r.history, r.bed.snapshot())
	if r.next != nil && len(r.history.Demands) > 0 {
		r.live.HasPast = true
	}
	if (command != runlog.Tune && r.next == nil) || r.bed.goal.Job != nil {
		r.live.AddPeaks(past)
		return
	}
	if r.bed.coexist != nil && r.Cluster.Coexistence.Fits() {
		past.Aims, past.Left = nil, nil
	}
	r.live.AddPast(past)
}

// replayHistory confirms no values with which the HPA would run more Pods than it did.
func (r *run) replayHistory(result *trial.Result, around autoscaling.Snapshot, values *autoscaling.Measured) {
	if added := survey.Replay(r.history, around, values).Added; added > 0 {
		const why = "the trials passed, but on the usage in its history the HPA would run up to %s more than it did"
		unconfirm(result, fmt.Sprintf(why, units.Count(added, "Pod")))
	}
}
