package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

func (c connection) sayNoGuard(why string) {
	c.Tell.Notice(fmt.Sprintf("no guard: %s\n  If this run is killed, nothing is restored until somebody runs: plimsoll restore%s", why, c.client.Context.Flags(c.namespace)))
}

// Guard restores object if the run that works on it dies. It calls watching once it is ready for that.
func (c Config) Guard(ctx context.Context, object, run string, watching func() error, say func(string)) error {
	client, err := kubernetes.New(c.kubectl())
	if err != nil {
		return err
	}
	target, err := deployed.ParseTarget(client.Namespace, object)
	if err != nil {
		return err
	}
	guard := kube.Guard{
		Client: client, Target: target, Run: run, Say: say, Watching: watching,
		Also: func(ctx context.Context, t deployed.Target) error { return c.removeAgents(ctx, client, t, noRun, say) },
	}
	if err := guard.Watch(ctx); !errors.Is(err, context.Canceled) {
		return fault.NotRestored(err)
	}
	return nil
}
