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
	"github.com/plimsoll/plimsoll/internal/shell"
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
		return err
	}
	a := applying{Request: r, client: client, target: t, path: path, report: report, settings: settings}
	err = kube.Apply(ctx, client, t, kube.Applying{Settings: settings, Goal: report.Goal, Replicas: report.Replicas(), Patience: patience, Say: r.Tell.Notice,
		Agree: func(changed kube.Target, now trial.Settings, changes []string) error {
			return a.agree(ctx, changed, now, changes)
		}})
	if err == nil && a.undo == nil && len(report.Result.Result.Autoscalers) > 0 { // the workload has its values, its autoscalers may not
		err = a.agree(ctx, t, report.Goal.Before, nil)
	}
	switch undo := strings.Join(a.undo, "\n  and: "); {
	case errors.Is(err, kube.ErrUndone), errors.Is(err, kube.ErrUnchanged):
		return errors.Join(err, fault.NotRestored(a.autoscalers.Undo(ctx)))
	case err != nil && undo != "":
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

// applying is a result on its way to a workload and its autoscalers.
type applying struct {
	Request
	client   *kubernetes.Client
	target   kube.Target
	path     string
	report   reports.Run
	settings trial.Settings
	// autoscalers were changed, and the commands of undo take everything back; nil: nothing was agreed to.
	autoscalers kube.Autoscalers
	undo        []string
}

// agree shows the changes and asks. Then it changes the autoscalers, before the workload: a VPA would change the new Pods.
func (a *applying) agree(ctx context.Context, changed kube.Target, now trial.Settings, changes []string) error {
	t, flags := a.target, a.client.Context.Flags(a.target.Namespace)
	s, err := snapshot.Read(ctx, a.client, t.Namespace, t.String())
	if err != nil {
		return err
	}
	fit := fitOf(a.report, a.settings, s, now, time.Now())
	var undo []string
	what := "keeps its Pods, and gets"
	if len(changes) > 0 {
		what, undo = "gets new Pods with", []string{fmt.Sprintf("kubectl rollout undo %s%s", changed, flags)}
	}
	if was := s.Workload.Replicas; was != nil && a.report.Replicas() > 0 && *was != a.report.Replicas() {
		undo = slices.Insert(undo, 0, fmt.Sprintf("kubectl scale %s --replicas %d%s", changed, *was, flags))
	}
	for _, c := range fit.autoscalers {
		changes = append(changes, reports.ChangeText(c))
	}
	if len(changes) == 0 {
		return nil
	}
	a.Tell.Notice(fmt.Sprintf("%s in namespace %s of the cluster at %s %s\n  %s%s", changed, t.Namespace, a.client.Server, what,
		strings.Join(changes, "\n  "), fit.text(a.Allow)))
	if words := fit.words(); slices.ContainsFunc(words, func(w string) bool { return !slices.Contains(a.Allow, w) }) {
		return fmt.Errorf("nothing was changed: the result does not fit this workload. Tune it again, or apply it anyway:\n  plimsoll apply %s%s --allow %s",
			shell.Quote(a.path), flags, strings.Join(slices.Compact(slices.Sorted(slices.Values(append(words, a.Allow...)))), ","))
	}
	autoscalers, err := kube.PrepareAutoscalers(ctx, a.client, t.Namespace, fit.autoscalers)
	if err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	if err := a.Confirm(ctx); err != nil {
		return err
	}
	if err := autoscalers.Apply(ctx); err != nil {
		return err
	}
	a.autoscalers, a.undo = autoscalers, append(undo, autoscalers.UndoCommands()...)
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
