// Package incluster writes the values of a search to a workload and its autoscalers. It follows the rollout, and undoes one that fails.
package incluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// DefaultRolloutTimeout is the progress deadline of a Deployment.
const DefaultRolloutTimeout = 10 * time.Minute

// Config says where a result goes.
type Config struct {
	// Kubectl names the cluster and the namespace.
	Kubectl *genericclioptions.ConfigFlags
	// Allow are the words for what need not fit.
	Allow []string
	// Patience is how long the rollout may make no progress before it is undone; 0: it is not followed.
	Patience time.Duration
	// Confirm returns nil if the user agrees to what Say got last.
	Confirm func(context.Context) error
	Say     func(string)
}

// Apply puts the result of the search in the report at path on its workload. It refuses a result that does not fit, and asks.
func Apply(ctx context.Context, c Config, path string) error {
	if err := apply.CheckAllowed(c.Allow); err != nil {
		return err
	}
	whole, err := apply.Read(path, *c.Kubectl.Namespace, c.Allow)
	if err != nil {
		return err
	}
	client, err := kubernetes.Connect(ctx, c.Kubectl)
	if err != nil {
		return err
	}
	if len(whole.Results) > 1 {
		return applyApplication(ctx, c, client, path, whole)
	}
	a := applying{Config: c, client: client, path: path, result: whole.Results[0], confirmRecord: c.Confirm}
	if a.result.Target.Ends() {
		return a.writeJob(ctx)
	}
	switch err := a.write(ctx); {
	case err != nil:
		return err
	case len(a.undo) == 0:
		c.Say(fmt.Sprintf("%s already has these requests and limits", a.result.Target))
	default:
		c.Say(a.outcome(fmt.Sprintf("Changed: %s has the new values", a.result.Target), reports.Cost(a.result.Report)).Text(nil))
	}
	return nil
}

// write changes the workload and its autoscalers.
func (a *applying) write(ctx context.Context) error {
	a.result.Target.Namespace = cmp.Or(a.result.Target.Namespace, a.client.Namespace)
	if err := a.forProduction(ctx); err != nil {
		return err
	}
	report, t := a.result.Report, a.result.Target
	err := workloadChange{client: a.client, target: t, settings: a.result.Settings, goal: report.Goal, replicas: report.Replicas(), patience: a.Patience, say: a.Say,
		confirmed: a.result.Untested() == nil, isTested: a.result.Confirms, agree: a.agree, confirm: a.confirmRecord,
		unfollowed: &a.unfollowed, doubts: &a.doubts}.write(ctx)
	if err == nil && a.undo == nil && len(report.Result.Result.Autoscalers) > 0 { // the workload has its values, its autoscalers may not
		err = a.agree(ctx, t, report.Goal.Before, nil)
	}
	switch undo := strings.Join(a.undo, "\n  and: "); {
	case errors.Is(err, ErrUndone), errors.Is(err, errUnchanged):
		return errors.Join(err, fault.NotRestored(a.autoscalers.undo(ctx)))
	case err != nil && undo != "":
		return fmt.Errorf("%w\n  If it has the new values, this undoes them: %s", err, undo)
	}
	return err
}

// applying is a result on its way to a workload and its autoscalers.
type applying struct {
	Config
	client *kubernetes.Client
	path   string
	result apply.Result
	// autoscalers were changed, and the commands of undo take everything back; nil: nothing was agreed to.
	autoscalers autoscalers
	undo        []string
	// unfollowed: nobody has seen whether the new Pods become Ready.
	unfollowed bool
	// doubts say why the new Pods may not be fine, although they are Ready.
	doubts []string
	// agreed: the user has seen the changes, and said yes.
	agreed bool
	// confirmRecord asks before a test is recorded on a workload that has its values already.
	confirmRecord func(context.Context) error
}

// outcome is the result of a change that stays.
func (a *applying) outcome(verdict, cost string) document.Document {
	d := document.Document{Verdict: verdict, Tone: document.Good,
		Facts: []string{cost},
		Next: []document.Step{
			a.toGit(),
			{Command: "plimsoll verify " + a.result.Target.String() + a.client.Context.Flags(a.result.Target.Namespace),
				Text: "says tomorrow whether they hold in production, if Prometheus watches it"}}}
	if a.Patience == 0 || a.unfollowed {
		d.Verdict += ", but its rollout was not followed"
	}
	if len(a.doubts) > 0 {
		d.Tone, d.Facts = document.Doubt, slices.Concat(a.doubts, d.Facts)
	}
	lead := "To undo it: "
	for _, command := range a.undo {
		d.Facts, lead = append(d.Facts, lead+command), "  and: "
	}
	return d
}

func (a *applying) toGit() document.Step {
	return document.Step{Command: "plimsoll apply " + shell.Word(a.path) + " --to .",
		Text: "in your Git checkout, writes them to the manifests, or the next deploy reverts them"}
}

// checkOwners reads the annotations as they are now, which may be long after the test.
func (a *applying) checkOwners(ctx context.Context, now trial.Settings) error {
	decision, err := deployed.ReadDecision(ctx, a.client, a.result.Target, a.Say)
	if err == nil {
		err = a.result.Respects(decision, now)
	}
	if err != nil {
		return fmt.Errorf("%s was not changed: %w", a.result.Target, err)
	}
	return nil
}

// agree shows the changes and asks. Then it changes the autoscalers, before the workload: a VPA would change the new Pods.
func (a *applying) agree(ctx context.Context, changed deployed.Target, now trial.Settings, changes []string) error {
	t, flags := a.result.Target, a.client.Context.Flags(a.result.Target.Namespace)
	s, err := snapshot.Read(ctx, a.client, t.Namespace, t.String())
	if err != nil {
		return err
	}
	if err := a.checkOwners(ctx, now); err != nil {
		return err
	}
	fit := a.result.Fit(s, now, time.Now())
	for _, advice := range a.result.Report.Result.Result.Advice {
		fit.Warn("apply does not change %s of container %s: set it yourself. A soak passed with %s", advice.Setting, advice.Container, cmp.Or(advice.Suggest, "none"))
	}
	var undo []string
	what := "keeps its Pods, and gets"
	if len(changes) > 0 {
		what, undo = "gets new Pods with", []string{fmt.Sprintf("kubectl rollout undo %s%s", changed, flags)}
	}
	if was := s.Workload.Replicas; was != nil && a.result.Report.Replicas() > 0 && *was != a.result.Report.Replicas() {
		undo = slices.Insert(undo, 0, fmt.Sprintf("kubectl scale %s --replicas %d%s", changed, *was, flags))
	}
	for _, c := range fit.Autoscalers {
		changes = append(changes, reports.ChangeText(c))
	}
	if len(changes) == 0 {
		return nil
	}
	words, why := fit.Refusal()
	if !a.agreed || why != nil {
		a.Say(fmt.Sprintf("%s in namespace %s of the cluster at %s %s\n  %s%s", changed, t.Namespace, a.client.Server, what,
			strings.Join(changes, "\n  "), fit.Text()))
	}
	if why != nil {
		return fault.WithRemedy(errors.New("nothing was changed: the result does not fit this workload"), fault.Remedy{Flag: "--allow", Value: words,
			Text: fmt.Sprintf(". Tune it again, or apply it anyway:\n  plimsoll apply %s%s --allow %s", shell.Quote(a.path), flags, words)})
	}
	prepared, err := prepareAutoscalers(ctx, a.client, t.Namespace, fit.Autoscalers)
	if err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	if err := a.Confirm(ctx); err != nil {
		return err
	}
	if err := prepared.apply(ctx); err != nil {
		return err
	}
	a.autoscalers, a.undo = prepared, append(undo, prepared.undoCommands()...)
	return nil
}
