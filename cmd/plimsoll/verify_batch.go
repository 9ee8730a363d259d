package main

import (
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/apply/gitops"
	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/session/verify"
)

// chooseBatch is false if the command line is about one workload.
func (a *app) chooseBatch(b *verify.BatchConfig, all bool, args []string) (isBatch bool, err error) {
	if all || b.AllNamespaces || b.Selector != "" {
		if len(args) > 0 {
			return false, usage(errors.New("--all, -A and -l find the workloads themselves; leave out " + args[0]))
		}
		return true, nil
	}
	if len(args) == 0 {
		args = fleet.LatestOfMany(a.reports(), a.notice)
	}
	if len(args) == 0 {
		return false, nil
	}
	results, err := fleet.Searches(a.reports(), args, a.notice)
	if err != nil || !results.AreOfMany() {
		return false, err
	}
	results, err = results.In(*b.Production.Cluster.Kubectl.Namespace, nil)
	b.OfResult, b.Reports, b.Untested = true, results.Reports, results.Untested
	return true, err
}

func (a *app) verifyBatch(ctx context.Context, b verify.BatchConfig) (verified, error) {
	merged := gitops.MergedIn(ctx, ".")
	defer merged.Close()
	b.Revert, b.Before = merged.Revert, merged.Before
	return verify.Batch(ctx, b, a.newView(&livepage.Servers{}).listen)
}
