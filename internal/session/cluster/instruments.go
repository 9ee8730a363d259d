package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/internal/workload/kube/nodes"
	"github.com/plimsoll/plimsoll/scenarios"
)

// instruments load and observe the Pods under test.
type instruments struct {
	workload *kube.Kube
	counters *counters.Counters
	load     load.Generator
	route    load.Route
	alarms   *alarms
	replies  *testbed.Replies
	// runner gets its Workload from the subject.
	runner *runner.Runner
	// podsLiveFor is how long the Pods that load, read and guard may live.
	podsLiveFor time.Duration
	notice      func(string)
	// send is the Run of load, and also tells a terminal the unexpected replies.
	send runner.LoadFunc
}

// openInstruments starts no Pod yet.
func (i inspection) openInstruments() (instruments, error) {
	w, file := i.workload, i.workload.File()
	tools := instruments{workload: w, counters: i.counters, route: i.route, alarms: &alarms{}, notice: i.Tell.Notice,
		podsLiveFor: max(i.goal.Tuning.MaxTime, i.Trials.Budget) + agentMargin}
	labels := agentLabels(w.Target())
	generator, where, err := i.Load.Open(i.route, file, &agent.LoadJob{Client: i.client, Image: i.image(), Version: i.Version, Template: i.template,
		Avoid: w.PodSelectors(), AvoidNamespace: i.namespace, Labels: labels, AtMost: tools.podsLiveFor, Waits: tools.notice})
	if err != nil {
		return tools, err
	}
	if !i.inner {
		tools.notice("load: " + where)
	}
	tools.send = runner.Quoting(generator.Run, i.OnReply)
	send := tools.send
	if tools.replies = new(testbed.Replies); i.Trials.Compared && !i.Live {
		send = askingCopy(tools.replies, send)
	}
	tools.load, tools.runner = generator, &runner.Runner{File: file, Goal: i.goal, Watch: i.counters.Watch,
		Load:         load.ForTrials(send, i.waiting, tools.notice),
		QueryExtreme: i.Trials.QueryExtreme, Progress: i.Tell.Progress, Heaps: runtimes.Readings{}, SendsRare: i.Trials.Search}
	if i.Trials.Search && !i.NoExec && (!i.Live || i.execs()) { // the plan announces a command in live Pods
		tools.runner.ResidentHeap = w.ResidentHeap
	}
	slow := func() {
		if i.Trials.Stretch {
			tools.runner.LeastWindow = counters.MinWindow
		}
	}
	return tools, i.counters.Open(counters.Pods{Prefixes: []string{w.Original().PodPrefix(), w.Target().PodPrefix()}, Live: w.Live,
		Labels: labels, AtMost: tools.podsLiveFor, Slow: slow})
}

// nodes returns what keeps track of the nodes under the trials.
func (i inspection) nodes() *nodes.Nodes {
	var processor *agent.ProcessorJob
	if i.makesPods() {
		processor = &agent.ProcessorJob{Client: i.client, Namespace: i.namespace, Image: i.image(),
			Labels: agentLabels(i.workload.Target()), Template: i.template,
			Tolerations: i.workload.Template().Spec.Tolerations}
	}
	return nodes.New(i.client, i.workload, i.ownNodes, processor, i.Tell.Notice)
}

// rehearse tries all that a trial needs on the Pods as they are, before any change.
func (tools instruments) rehearse(ctx context.Context, traffic scenarios.Traffic) error {
	pods, err := tools.workload.Live(ctx)
	if err != nil {
		return err
	}
	send := heard(tools.send, &tools.replies.Live)
	x := runner.Rehearsal{Traffic: traffic, Instances: pods, Load: send, FallBack: tools.counters.FallBack,
		Say: func(text string) { tools.notice("✓ " + text) }}
	if tools.counters.Traits().ReadsLivePods {
		x.Watch = tools.counters.Watch
	}
	if err = x.Run(ctx); errors.Is(err, runner.ErrNoReply) {
		for _, barrier := range tools.workload.Barriers(ctx) {
			err = fmt.Errorf("%w\n  Likely: %s", err, barrier)
		}
	}
	return err
}

// close ends the Pods that load and observe.
func (tools instruments) close() {
	if err := tools.load.Close(); err != nil {
		tools.notice(err.Error())
	}
	tools.counters.Close()
}
