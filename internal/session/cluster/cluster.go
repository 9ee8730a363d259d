// Package cluster runs trials on a workload in a cluster, and does it no harm. Open goes through its files in this order:
//
//	subject.go   a copy (copy.go) or the live object (live.go), chosen once
//	inspect.go   what there is, and what the run may do; nothing is changed
//	refusals.go  which workloads may not be copied or changed
//	plan.go      what the user agrees to
//	takeover.go  the safe order: guard, Lease, rehearsal, first change; and restoring
//	boundary.go  what a copy may share; fence.go proves that it shares nothing, and outside.go watches it
//	trial.go     one trial, under the alarms of alarms.go; evictions.go repeats it if a Pod is evicted
//
// application.go does the same for copies of several workloads. What the run knows about Kubernetes is in
// workload/kube: there, counters/ reads what the Pods use, and load/ sends the hits.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	evidence "github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/nodes"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ErrDryRun ends a dry run whose changes the cluster would accept.
var ErrDryRun = errors.New("dry run: the cluster would accept these changes; nothing was changed")

// Request is what a session asks of a cluster.
type Request struct {
	Config
	// Version is that of this program.
	Version    string
	Prometheus prometheus.Config
	Trials     Trials
	// Unattended: nobody reads the plan, so its warnings stop the run.
	Unattended bool
	// Again: the run starts over after a deploy. The user has agreed to the plan, and the set-up is done.
	Again bool
	// Confirm returns nil if the user agrees to what the last notice said.
	Confirm func(context.Context) error
	Tell    event.Listener
	// Secrets is the run's filter, which gets the Secrets of the Pods. OnReply is for the plan of each load.
	Secrets *redact.Filter
	OnReply loadgen.ReplyFunc
	// member is true for each workload of an application, and inner for those that get their load from the others.
	member, inner bool
}

// Trials is what a command will do with the workload.
type Trials struct {
	// Search: the trials change limits. Otherwise they test those that the workload has.
	Search bool
	// Replicas share the load of the scenario file, of which a copy gets the part of one; 0: not known.
	Replicas int
	// Expect estimates the trials of a goal, for the plan.
	Expect func(trial.Goal) Estimate
	// Launch is nil unless several Pods get the load of a launch after the search.
	Launch *trial.Launch
	// BesideBranch is true if the version of the target branch gets the same load in a copy of its own, and
	// BesideDeployed if the deployed version does, should there be one.
	BesideBranch, BesideDeployed bool
	// Before is the version that the second copy runs, if there is to be one.
	Before *deployed.NextVersion
	// First is nil unless the run is that of a second copy. It is what the user has accepted for the first copy.
	First *testbed.Agreement
	// Stretch: the command chose the lengths by Config.ShortTrials. They grow if the counters come from elsewhere after all.
	Stretch bool
	// Compared: the result has to cover what production has needed.
	Compared bool
	// Budget limits all trials; 0: that of the scenario file does.
	Budget time.Duration
	// QueryExtreme answers the SLOs on queries; nil if there are none.
	QueryExtreme runner.QueryExtreme
}

// tested is a workload under test. It is the Runner and the Deployed of its testbed, for one goroutine.
type tested struct {
	instruments
	trials    trials
	takeover  takeover
	evictions evictions
	nodes     *nodes.Nodes
	execs     bool
}

// Open inspects the workload of file, shows the plan, asks, and takes the workload over. The caller calls Close, unless Open fails.
func Open(ctx context.Context, request Request, file scenarios.File) (*testbed.Testbed, error) {
	found, err := request.inspect(ctx, file)
	if err != nil {
		return nil, err
	}
	plan, err := found.confirm(ctx)
	if err != nil {
		return nil, err
	}
	_, bed, err := found.begin(ctx, plan)
	return bed, err
}

// begin takes the workload over, once the user has agreed to plan. It returns the workload and its testbed.
func (i inspection) begin(ctx context.Context, plan kube.Plan) (_ *tested, _ *testbed.Testbed, err error) {
	i.boundary.accept()
	b := &tested{nodes: i.nodes(), execs: i.execs()}
	if b.instruments, err = i.openInstruments(); err != nil {
		return nil, nil, err
	}
	bed := i.newTestbed(ctx, b, plan)
	b.trials = i.subject.trials(b.instruments, bed)
	if s, err := i.readSnapshot(ctx); err != nil {
		i.Tell.Notice("autoscalers, budgets and quotas are not checked: " + err.Error())
	} else {
		bed.Around = &s
		b.nodes.Candidates = s.Nodes
	}
	b.takeover = i.takeover(b.instruments)
	if err := b.takeover.begin(ctx); err != nil {
		b.endInstruments()
		return nil, nil, err
	}
	plan.Sharing = i.boundary.Sharing // the proof of the fence may have failed
	bed.AcceptedHosts = i.boundary.accepted
	bed.Agreement = agreementTo(plan)
	bed.Clock = testbed.Stopwatch()
	b.evictions = evictions{goal: i.goal, budgetEnds: time.Now().Add(cmp.Or(i.Trials.Budget, i.goal.Tuning.MaxTime)),
		awaitLive: b.alarms.production.AwaitReplaced, say: b.notice}
	return b, bed, nil
}

// newTestbed returns the testbed of b, with what is known before the first change.
func (i inspection) newTestbed(ctx context.Context, b *tested, plan kube.Plan) *testbed.Testbed {
	w := i.workload
	return &testbed.Testbed{
		File: w.File(), Goal: i.goal, Runner: b, Sender: b.runner, Pause: b.Pause, Close: sync.OnceValue(b.Close),
		Warnings: i.warnings(plan), Notes: append(i.notes(), testbed.HiddenStalls(w.File().Traffic)...),
		Deployed: b, Version: versionOf(w), Known: w.Configured(ctx), HasPast: w.Age() > policy.EnoughPast,
		Build: w.Build(), Advise: w.Advise, Nodes: b.nodes, Machine: b.nodes.Machine,
		WatchBusy: func() func(trial.Observation) *float64 { return b.nodes.Busy },
	}
}

// Close restores everything, also if the run was interrupted. It deletes a copy.
func (b *tested) Close() error {
	defer b.endInstruments() // restoring goes first
	return b.takeover.end()
}

func (b *tested) endInstruments() {
	b.close()
	b.trials.end()
}

// Replicas that the workload had when the run began.
func (b *tested) Replicas() int { return b.workload.OriginalReplicas() }

// LiveUse is what the Pods of the workload itself use now.
func (b *tested) LiveUse(ctx context.Context) ([]trial.LiveUse, error) {
	return b.workload.LiveUse(ctx)
}

// execs is true if the run reads the peaks of the live containers, which takes a command in each.
func (i inspection) execs() bool {
	if !i.workload.IsDeployed() {
		return false
	}
	return i.Trials.Compared && !i.NoExec && slices.ContainsFunc(i.goal.Limits, func(l trial.Searched) bool { return l.Resource == trial.Memory })
}

// LivePeaks are the kernel's records of the live containers whose memory is tuned. The error says why some are missing.
func (b *tested) LivePeaks(ctx context.Context) ([]trial.LiveUse, error) {
	if !b.execs {
		return nil, errNoExec
	}
	return b.workload.LivePeaks(ctx, b.runner.Goal)
}

// LiveHeaps are those of the live JVMs in that container. The error says why there are none.
func (b *tested) LiveHeaps(ctx context.Context, container string) ([]evidence.Heap, error) {
	if !b.execs {
		return nil, errNoExec
	}
	return b.workload.LiveHeaps(ctx, container)
}

var errNoExec = errors.New("this run may start no command in the live Pods")
