package session

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// testbed is a workload that is ready for trials. It says what it can do; what it can't is nil or false.
type testbed struct {
	// file is the scenario file, completed from the workload.
	file   scenarios.File
	goal   trial.Goal
	runner trial.Runner
	// simulated: no real service is measured.
	simulated bool
	// build identifies what a Job in a cluster, or a container engine, runs.
	build string
	// clock is real time, or a simulation's virtual time.
	clock func() time.Duration
	// machine is what the figures so far depend on.
	machine func() trial.Machine
	// warnings and notes, known before the first trial, say what the result will lack. Only warnings have a remedy.
	warnings, notes []string
	// close restores everything, once. Later calls return the same error.
	close func() error

	// watchBusy is called before a trial. What it returns tells afterwards how full the machines under the replicas were.
	watchBusy func() func(trial.Observation) *float64
	// boosts: a start may be tried with more CPU.
	boosts bool
	// advise says which settings of the runtimes contradict these limits.
	advise func(trial.Settings) []trial.RuntimeAdvice
	// follow calls soak with a testbed that follows the advice for these limits. That may close this one.
	follow func(ctx context.Context, limits trial.Settings, soak func(*testbed) error) error
	// coexist runs the trial with autoscalers. Its verdict is zero if nothing acts on the workload.
	coexist func(context.Context, autoscaling.Measured) autoscaling.Coexistence
	// around is what may act on the workload, before the first change.
	around *autoscaling.Snapshot
	// deployed is the workload that serves users, and nodes are the machines under the trials.
	deployed evidence.Deployed
	nodes    nodes
	// known is what its settings, or the last runs of a Job, say of its memory.
	known []trial.LiveUse
	// undeployed is true if only manifests have it. replacedImages are those that --set-image has replaced.
	undeployed     bool
	replacedImages map[string]string
	// hasPast: it is older than a day, or it is a Job that has run.
	hasPast bool
	// replies is nil unless a copy is tested. emptyVolumes are those of the copy that are claims in the live Pods.
	replies      *cluster.Replies
	emptyVolumes []string
	// ownCalls is as in cluster.Abilities.
	ownCalls *string
	// members are the workloads of an application.
	members []*testbed
}

// nodes are other machines than this one.
type nodes interface {
	TestedKinds() []string
	// UntestedKinds is a warning if the deployed workload runs on others; else "".
	UntestedKinds(context.Context) string
	Processors(context.Context) string
}

func (s *session) open(ctx context.Context, subject subject, p plan) (_ *testbed, err error) {
	if p.QueryExtreme, err = s.queryExtreme(subject.file); err != nil {
		return nil, fault.BadInput(err)
	}
	if err := s.Production().CheckOneCluster(ctx, subject.file); err != nil {
		return nil, err
	}
	return subject.work().open(s, ctx, subject, p)
}

// snapshot is what acts on the workload. If that is not known, the workload is taken for a Deployment of the same name.
func (b *testbed) snapshot() autoscaling.Snapshot {
	if b.around != nil {
		return *b.around
	}
	return autoscaling.Snapshot{Workload: autoscaling.Workload{Ref: autoscaling.Ref{APIVersion: "apps/v1", Kind: "Deployment", Name: b.file.Workload.Name}}}
}

// queryExtreme answers the SLOs on queries; nil without any.
func (s *session) queryExtreme(file scenarios.File) (runner.QueryExtreme, error) {
	slos := file.SLOsOf()
	at := slices.IndexFunc(slos, func(slo scenarios.SLO) bool { return slo.Query != "" })
	switch {
	case at < 0:
		return nil, nil
	case s.kindOf(file.Workload).simulated:
		return nil, fmt.Errorf("a simulated workload has no metrics in Prometheus; remove the SLO %q", slos[at].Text)
	case s.Prometheus.URL == "":
		return nil, fmt.Errorf("the SLO %q needs --prometheus-url", slos[at].Text)
	}
	return s.Prometheus.Client(prometheus.Timeout).QueryExtreme, nil
}
