package cluster

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Restore restores what killed runs left of objects; without any, of all in the namespace, or everywhere.
func (c Config) Restore(ctx context.Context, objects []string, everywhere bool, say func(string)) error {
	client, err := kubernetes.New(c.kubectl())
	if err != nil {
		return err
	}
	if err := client.Reach(ctx); err != nil {
		return fault.NotRestored(err)
	}
	ctx, cancel := context.WithTimeout(ctx, c.restoreTimeout())
	defer cancel()
	namespace, where, again := client.Namespace, "namespace "+client.Namespace, client.Context.Flags(client.Namespace)
	if everywhere {
		namespace, where, again = "", "any namespace", " -A"+again
	}
	var targets []deployed.Target
	for _, name := range objects {
		t, err := deployed.ParseTarget(client.Namespace, name)
		if err != nil {
			return err
		}
		targets = append(targets, t)
	}
	if len(objects) == 0 {
		if targets, err = kube.Leftovers(ctx, client, namespace); err != nil {
			return fault.NotRestored(err)
		}
	}
	if len(targets) == 0 {
		say(fmt.Sprintf("nothing to restore in %s of the cluster at %s", where, client.Server))
	}
	also := func(ctx context.Context, t deployed.Target) error { return c.removeAgents(ctx, client, t, noRun, say) }
	if err := kube.RestoreAll(ctx, client, targets, say, also); err != nil {
		return fault.NotRestored(fmt.Errorf("not restored in the cluster at %s: %w\n  run again: %s%s", client.Server, err, strings.Join(append([]string{"plimsoll restore"}, objects...), " "), again))
	}
	return nil
}

// NamesCluster is false on a machine that has no kubeconfig, and is no Pod.
func (c Config) NamesCluster() bool {
	flags := c.kubectl()
	config, err := flags.ToRawKubeConfigLoader().RawConfig()
	return err != nil || len(config.Clusters) > 0 || *flags.APIServer+*flags.Namespace+*flags.Context+os.Getenv("KUBERNETES_SERVICE_HOST") != ""
}
