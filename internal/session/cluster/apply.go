package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/runs"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Apply puts the result of the search in the report at path on its workload, after asking.
func Apply(ctx context.Context, r Request, path string) error {
	report, err := runs.ReadReport(path)
	if err != nil {
		return err
	}
	settings, err := Applicable(report, path)
	if err != nil {
		return err
	}
	client, err := r.connectTo(ctx, path, report.File.Workload.Namespace)
	if err != nil {
		return err
	}
	t, err := kube.ParseTarget(report.File.Workload.Namespace, report.File.Workload.Object)
	if err != nil {
		return fault.BadInput(err)
	}
	changed := false
	err = kube.Apply(ctx, client, t, settings, report.Goal, r.Tell.Notice, func(changes []string) error {
		changed = true
		r.Tell.Notice(reports.Clean(fmt.Sprintf("%s in namespace %s of the cluster at %s gets new Pods with", t, t.Namespace, client.Config.Host)) + "\n  " + strings.Join(changes, "\n  "))
		return r.Confirm(ctx)
	})
	switch {
	case err != nil:
		return err
	case !changed:
		r.Tell.Notice(fmt.Sprintf("%s has these requests and limits already", t))
	default:
		r.Tell.Notice(fmt.Sprintf("Changed. To follow it:  kubectl -n %s rollout status %s\nTo undo it:            kubectl -n %s rollout undo %s\n"+
			"Write the same values into its manifest, or the next deploy reverts them: plimsoll report -o patch, kustomize or helm-values",
			t.Namespace, t, t.Namespace, t))
	}
	return nil
}

// Applicable are the settings of the containers that were searched. A live workload gets only what was confirmed under
// the user's own traffic. path names the report in errors.
func Applicable(r reports.Run, path string) (trial.Settings, error) {
	switch assumed := r.File.Traffic.Assumed; {
	case r.Simulated || r.File.Workload.Kind != scenarios.Kubernetes:
		return nil, fault.BadInput(fmt.Errorf("%s is not about a workload in a cluster", path))
	case r.Result == nil || !r.Result.Result.Verified:
		return nil, fmt.Errorf("%s has no limits that a soak confirmed, so nothing is applied; \"plimsoll tune\" finds some", path)
	case len(assumed) > 0:
		return nil, fmt.Errorf("nothing is applied: plimsoll assumed the %s of %s, and a health check does less than the service; "+
			"tune again with --path and --rate, or set them in its file", strings.Join(assumed, " and "), path)
	}
	return slices.DeleteFunc(slices.Clone(r.Result.Result.Settings), func(s trial.ContainerSettings) bool {
		return !slices.ContainsFunc(r.Goal.Limits, func(l trial.Searched) bool { return l.Container == s.Container })
	}), nil
}
