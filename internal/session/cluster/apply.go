package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/runs"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// DefaultRolloutTimeout is the progress deadline of a Deployment.
const DefaultRolloutTimeout = 10 * time.Minute

// Apply puts the result of the search in the report at path on its workload. It refuses a result that does not fit, unless r.Allow
// names the reason, and asks. It undoes the change if the rollout makes no progress for so long as patience; 0: it does not wait.
func Apply(ctx context.Context, r Request, path string, patience time.Duration) error {
	if err := CheckAllowed(r.Allow); err != nil {
		return fault.BadInput(err)
	}
	report, err := runs.ReadReport(path)
	if err != nil {
		return err
	}
	settings, err := Applicable(report, path)
	if err != nil {
		return err
	}
	namespace := report.File.Workload.Namespace
	if slices.Contains(r.Allow, allowCluster) {
		namespace = cmp.Or(*r.kubectl().Namespace, namespace)
	}
	if given := *r.kubectl().Namespace; given != "" && namespace != "" && given != namespace {
		return fault.BadInput(fmt.Errorf("-n %s given, but %s is for namespace %s; leave out -n, or add --allow cluster", given, path, namespace))
	}
	client, err := r.Connect(ctx)
	if err != nil {
		return err
	}
	t, err := kube.ParseTarget(cmp.Or(namespace, client.Namespace), report.File.Workload.Object)
	if err != nil {
		return fault.BadInput(err)
	}
	flags, undo := client.Context.Flags(t.Namespace), ""
	err = kube.Apply(ctx, client, t, kube.Applying{Settings: settings, Goal: report.Goal, Replicas: report.Replicas(), Patience: patience, Say: r.Tell.Notice,
		Agree: func(changed kube.Target, now trial.Settings, changes []string) error {
			s, err := snapshot.Read(ctx, client, t.Namespace, t.String())
			if err != nil {
				return err
			}
			fit := fitOf(report, settings, s, now, time.Now())
			r.Tell.Notice(fmt.Sprintf("%s in namespace %s of the cluster at %s gets new Pods with\n  %s%s", changed, t.Namespace, client.Server,
				strings.Join(changes, "\n  "), fit.text(r.Allow)))
			if words := fit.words(); slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(r.Allow, w) }) {
				return fmt.Errorf("nothing was changed: the result does not fit this workload. Tune it again, or apply it anyway:\n  plimsoll apply%s%s --allow %s",
					kubernetes.FlagText("", path)[1:], flags, strings.Join(slices.Compact(slices.Sorted(slices.Values(append(words, r.Allow...)))), ","))
			}
			if err := r.Confirm(ctx); err != nil {
				return err
			}
			undo = fmt.Sprintf("kubectl rollout undo %s%s", changed, flags)
			if was := s.Workload.Replicas; was != nil && report.Replicas() > 0 && *was != report.Replicas() {
				undo = fmt.Sprintf("kubectl scale %s --replicas %d%s && %s", changed, *was, flags, undo)
			}
			return nil
		}})
	switch {
	case err != nil && undo != "" && !errors.Is(err, kube.ErrUndone):
		return fmt.Errorf("%w\n  If it has the new values, this undoes them: %s", err, undo)
	case err != nil:
		return err
	case undo == "":
		r.Tell.Notice(fmt.Sprintf("%s has these requests and limits already", t))
	default:
		r.Tell.Notice("Changed. To undo it: " + undo + "\n" +
			"Write the same values into its manifest, or the next deploy reverts them: plimsoll report -o patch, kustomize or helm-values")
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

// CheckAllowed returns an error for a word that "apply --allow" does not know.
func CheckAllowed(words []string) error {
	for _, word := range words {
		if err := oneOf("--allow", word, allowCluster, allowImage, allowAge, allowResources, allowAutoscalers, allowHeap); err != nil {
			return err
		}
	}
	return nil
}
