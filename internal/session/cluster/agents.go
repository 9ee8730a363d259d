package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// agentMargin is how long a forgotten Pod of Plimsoll's outlives the budget: the last trial may end later.
const agentMargin = time.Hour

func readPodTemplate(path string) (agent.PodTemplate, error) {
	if path == "" {
		return nil, nil
	}
	text, err := input.ReadText(path, nil, input.MaxSmallFile)
	if err != nil {
		return nil, fmt.Errorf("--pod-template: %w", err)
	}
	template, err := agent.ReadPodTemplate(text)
	if err != nil {
		return nil, fmt.Errorf("--pod-template: %s: %w", path, err)
	}
	return template, nil
}

func agentLabels(t deployed.Target) map[string]string {
	return agent.Labels(t.Namespace, t.Short+"-"+t.Object)
}

// noRun is the name of no run.
const noRun = "none"

// removeAgents deletes the Jobs of a dead run on t, and spares those of run. Without the right to, it says that they end by their deadline.
func (c Config) removeAgents(
	ctx context.Context, client *kubernetes.Client, t deployed.Target, run string, say func(string),
) error {
	err := agent.RemoveJobs(ctx, client, t.Namespace, agentLabels(t), run)
	if c.Load.In(t.Namespace) != t.Namespace {
		err = errors.Join(err, agent.RemoveJobs(ctx, client, c.Load.In(t.Namespace), agentLabels(t), run))
	}
	if kubernetes.Forbidden(err) {
		say("the Jobs of an earlier run, if there are any, end by themselves: " + err.Error())
		return nil
	}
	return err
}

// removeEarlier deletes the Jobs of a dead run.
func (i inspection) removeEarlier(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, i.restoreTimeout())
	defer cancel()
	if err := i.removeAgents(ctx, i.client, i.workload.Target(), i.workload.Run(), i.Tell.Notice); err != nil {
		i.Tell.Notice(err.Error()) // they end by their deadline
	}
}
