package cluster

import (
	"context"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
)

// setUp makes the accounts in a namespace, after asking. It leaves existing ones as they are.
func (c connection) setUp(ctx context.Context) error {
	all, err := agent.AccountObjects(c.namespace)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("Set-up for namespace %s: a reader of the kubelets' metrics, and a guard that restores workloads after --live", c.namespace)
	for _, o := range all {
		text += fmt.Sprintf("\n  creates  %s %s", o.GetKind(), o.GetName())
	}
	c.Tell.Notice(text)
	if err := c.Confirm(ctx); err != nil {
		return err
	}
	for _, o := range all {
		if err := agent.Create(ctx, c.client, o); err != nil {
			return fmt.Errorf("--setup: create %s %s: %w\n  Ask an administrator of the cluster to run the same command once with --setup",
				o.GetKind(), o.GetName(), err)
		}
	}
	return nil
}
