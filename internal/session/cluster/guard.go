package cluster

import (
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// whyNoGuard is empty if there can be a guard. A copy needs none: it has a deadline.
func (r *Run) whyNoGuard(ctx context.Context, namespace string) string {
	if r.NoGuard {
		return "--guard=false"
	}
	if !r.Live {
		return ""
	}
	return r.whyNoAccount(ctx, namespace, agent.GuardAccount)
}

// guardJob calls Guard in a Pod.
func (r *Run) guardJob() *agent.GuardJob {
	t := r.workload.Target()
	return &agent.GuardJob{Client: r.client, Namespace: t.Namespace, Image: r.image(), Args: []string{t.String(), "--run", r.workload.Run()},
		AtMost: r.agentDeadline(), Labels: agentLabels(t), Template: r.template, Notice: r.Tell.Notice}
}

// Guard restores object if the run that works on it dies. It calls watching once it is ready for that.
func (c Config) Guard(ctx context.Context, object, run string, watching func() error, say func(string)) error {
	client, err := kubernetes.New(c.kubectl())
	if err != nil {
		return err
	}
	target, err := kube.ParseTarget(client.Namespace, object)
	if err != nil {
		return err
	}
	guard := kube.Guard{
		Client: client, Target: target, Run: run, Say: say, Watching: watching,
		Also: func(ctx context.Context, t kube.Target) error { return c.Load.removeAgents(ctx, client, t, noRun, say) },
	}
	if err := guard.Watch(ctx); !errors.Is(err, context.Canceled) {
		return fault.NotRestored(err)
	}
	return nil
}
