package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// Plan describes what a search will change in the cluster when the search begins.
type Plan struct {
	// Worker: the file gives the copy a test queue.
	Worker bool
	// Conduct is that of a copy. Unread are the ConfigMaps and Secrets of a worker that could not be read.
	deployed.Conduct
	Unread []string
	// Changes are in the order in which they are made.
	Changes []PlannedChange
	// Services that send to the Pods, e.g. "Service web".
	Services []string
	// Leftover is the run that left the workload changed; it is restored first.
	Leftover string
	// Copy is the name of the copy to be tested, e.g. deploy/web-plimsoll; may be empty.
	Copy string
	// CopyService is the name of the Service through which the copy gets the load; empty if it has none.
	CopyService string
	// Patched is what the scenario file changes in the copy's Pod, a line each.
	Patched []string
	// Policies are the NetworkPolicies that treat the copy differently, and Unseen says which could not be read.
	Policies []string
	Unseen   string
	// Monitored: an SLO is a query, so the copy is scraped as the live Pods are.
	// SharedNames are labels that name the copy and the live Pods as one service.
	Monitored   bool
	SharedNames []string
	// Hosts are those that the settings of the copy name.
	Hosts deployed.Hosts
	// Sharing says what the test shares with the live system.
	Sharing allow.Sharing
	// Lacks has a sentence for each thing that the workload has or would get, and that the copy does without.
	Lacks []string
	// Version is nil if the copy runs the deployed version.
	Version *VersionPlan
	// Stateful: the copy is of a StatefulSet, whose Pods may form a cluster of their own.
	Stateful bool
	// System says why the cluster itself needs the workload; empty if it does not.
	System string
	// Startup is how long the quickest live Pod took to become Ready; 0: not known. JVM: a container seems to run one.
	Startup time.Duration
	JVM     bool
}

// PlannedChange describes the change of one object. Text has one line for each changed field.
type PlannedChange struct{ Object, Text string }

// Plan returns what a search will change if its first trial uses settings. If check is true, the cluster validates each
// change in a dry run. Plan also tries the largest limits of the search; if the goal has no limits to search, only
// settings are tried.
func (k *Kube) Plan(ctx context.Context, goal trial.Goal, settings trial.Settings, check bool) (Plan, error) {
	var plan Plan
	o, err := k.subject.PlannedObject(ctx)
	if err != nil {
		return plan, err
	}
	template := k.Template()
	plan.System = deployed.WhyClusterNeeds(k.Original(), template)
	plan.Startup = k.liveStartup(ctx)
	plan.JVM = slices.ContainsFunc(template.Spec.Containers, deployed.LooksLikeJVM)
	for _, why := range slices.Concat(kubernetes.Unmeasurable(template.Spec), podLevelNotes(template.Spec)) {
		k.Say(fmt.Sprintf("%s: %s", k.Original(), why))
	}
	services, _ := k.ServicesSelecting(ctx, template) // none if this user may not see them
	for _, s := range services {
		plan.Services = append(plan.Services, "Service "+s.Name)
	}
	if r, err := recordOf(o.Object); err == nil && r != nil {
		plan.Leftover = r.Run
		check = false
	}
	if o, err = original(o); err != nil {
		return plan, err
	}
	if err := k.subject.AddToPlan(ctx, &plan, check); err != nil {
		return plan, err
	}
	e := objects.NewEdit(o.Object)
	if err := k.writeTried(ctx, o, e, k.AdmittedSettings(ctx, settings), k.run+"-1"); err != nil {
		return plan, err
	}
	// Only what exists can be patched.
	if err := plan.add(ctx, k.target.String(), k.objects, o, e, check && o.GetUID() != ""); err != nil {
		return plan, err
	}
	return plan, k.tryBounds(ctx, o, goal)
}

// liveStartup returns the shortest time that a live Pod took to become Ready, or 0 if that is not known. It takes the
// shortest time because a Pod that has failed a probe since its start became Ready again much later. Even the quickest
// Pod may have done so, so times above the workload's startup limit are ignored.
func (k *Kube) liveStartup(ctx context.Context) (quickest time.Duration) {
	pods, _ := k.LivePods(ctx) // the estimate can do without
	for _, p := range pods {
		if took := startup([]*core.Pod{p}); took > 0 && took <= k.File().Workload.Startup &&
			(quickest == 0 || took < quickest) {
			quickest = took
		}
	}
	return quickest
}

// tryBounds checks in a dry run that the cluster accepts the largest limits of the search, so that a refusal comes now
// and not after an hour.
func (k *Kube) tryBounds(ctx context.Context, o objects.Object, goal trial.Goal) error {
	if len(goal.Limits) == 0 {
		return nil
	}
	if err := k.writeTried(ctx, o, objects.NewEdit(o.Object), k.AdmittedSettings(ctx, largest(goal)),
		k.run+"-0"); err != nil {
		return fmt.Errorf("with the largest limits of the search: %w", err)
	}
	return nil
}

// largest returns the settings with the largest limits of the search, and with requests that the namespace allows for
// these limits.
func largest(goal trial.Goal) trial.Settings {
	most := goal.Before
	for _, l := range goal.Limits {
		most = most.With(l.Limit, l.Max)
	}
	return goal.Allowed(most)
}

func (p *Plan) add(
	ctx context.Context, name string, in objects.Store, o objects.Object, e *objects.Edit, check bool,
) error {
	patch, err := e.Patch()
	if err != nil || patch == nil {
		return err
	}
	p.Changes = append(p.Changes, PlannedChange{name, changesText(e)})
	if !check {
		return nil
	}
	if _, err := in.Try(ctx, o.GetName(), patch); err != nil {
		return fmt.Errorf("the cluster would refuse to change %s: %w", name, err)
	}
	return nil
}

// changesText describes the operations of the edit for the user, one change per line.
func changesText(e *objects.Edit) string {
	var b strings.Builder
	for _, o := range e.Ops {
		switch o.Op {
		case "add":
			if o.Path == (objects.Path{"metadata", "annotations", recordAnnotation}).String() ||
				o.Path == "/metadata/annotations" {
				fmt.Fprintf(&b, "record the original values in annotation %s\n", recordAnnotation)
				continue
			}
			text, _ := json.Marshal(o.Value)
			fmt.Fprintf(&b, "set    %s to %s\n", o.Path, text)
		case "remove":
			fmt.Fprintf(&b, "remove %s\n", o.Path)
		}
	}
	return b.String()
}

// VersionPlan holds what the user has to know before a copy runs a version of the workload that is not deployed.
type VersionPlan struct {
	// Deployed is false if the namespace has no earlier version.
	Deployed bool
	// IsNew is false if the copy runs the deployed version, and differs only in what the test brings along.
	IsNew bool
	// Brings has a line for each workload and Job that the test brings along.
	Brings []string
	// InitContainers run before each trial, and are the usual place of a migration.
	InitContainers []string
	// Images has a line such as "app runs shop/web:2" for each container that gets another image.
	Images []string
	// Chart says how a chart was rendered; it may be empty.
	Chart string
	// Temporary are like "ConfigMap web".
	Temporary []string
	// Secrets has a sentence for each Secret of the manifests that takes its values from the namespace.
	Secrets []string
	// AbsentAccount is the ServiceAccount of the manifests that the copy does without; it may be empty.
	AbsentAccount string
}
