package kube

import (
	"context"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// narrowings limits the dry runs of Narrowed. One is not enough, because the memory that a cluster gives a Pod may
// depend on the CPU, which the cluster raised in the previous dry run.
const narrowings = 4

// Narrowed returns goal with the lower bounds of the search raised to the smallest values that the cluster gives a Pod.
// GKE Autopilot, for example, has a webhook that raises small requests. If a dry run fails, Narrowed stops without an
// error and leaves the failure for Plan to report.
func (k *Kube) Narrowed(ctx context.Context, goal trial.Goal) (trial.Goal, error) {
	for range narrowings {
		asked := smallest(goal)
		made, err := k.madeOf(ctx, asked)
		if err != nil {
			return goal, nil
		}
		raised := raisedBy(made, goal, asked)
		if len(raised) == 0 {
			return goal, nil
		}
		var texts []string
		for _, r := range raised {
			texts = append(texts, fmt.Sprintf("%s %s", trial.Limit{Container: r.Container, Resource: r.Resource},
				r.Resource.Text(r.Min)))
		}
		k.Say(fmt.Sprintf("the cluster raises the resources of small Pods, so nothing below this is tried: %s; %s%s",
			strings.Join(texts, ", "), suspect(made), k.webhooks(ctx)))
		if goal, err = goal.Within(raised...); err != nil {
			return goal, err
		}
	}
	return goal, nil
}

// Made returns the settings that new Pods really get when they ask for the given settings: a webhook may raise values,
// and a LimitRange adds defaults. If the dry run fails, Made returns settings unchanged and leaves the failure for Plan
// to report.
func (k *Kube) Made(ctx context.Context, settings trial.Settings) trial.Settings {
	pod, err := k.madeOf(ctx, settings)
	if err != nil {
		return settings
	}
	settings = slices.Clone(settings)
	for i, s := range settings {
		if got, ok := deployed.SettingsIn(pod.Spec).Of(s.Container); ok &&
			got.Resources != deployed.WithDefaultRequests(s.Resources) {
			settings[i] = got
		}
	}
	return settings
}

// AdmittedSettings returns settings with requests at which the cluster leaves the limits as they are. GKE Autopilot
// raises requests to keep CPU and memory in a ratio, and also raises a limit that is below the new request. If there
// are no such requests, AdmittedSettings returns settings unchanged, and tryPod later says why.
func (k *Kube) AdmittedSettings(ctx context.Context, settings trial.Settings) trial.Settings {
	least := slices.Clone(settings)
	for i, s := range least {
		least[i].CPURequest = min(deployed.WithDefaultRequests(s.Resources).CPURequest, 1)
		least[i].MemoryRequest = min(deployed.WithDefaultRequests(s.Resources).MemoryRequest, scenarios.MiB)
	}
	for _, asked := range []trial.Settings{settings, least} {
		made, err := k.madeOf(ctx, asked)
		if err != nil {
			break
		}
		got, ok := k.withRequestsOf(made, asked)
		if ok && !slices.Equal(got, settings) && !k.toldRaised {
			k.toldRaised = true
			k.Say(fmt.Sprintf("the cluster changes the CPU or memory requests of Pods, "+
				"so trials run with requests that it allows; their limits are those under test; %s%s",
				suspect(made), k.webhooks(ctx)))
		}
		if ok {
			return got
		}
	}
	return settings
}

// withRequestsOf returns asked with each request raised to the value that the cluster gave to the Pod made. ok is false
// if the cluster has done more to a tuned container than raise its requests.
func (k *Kube) withRequestsOf(made *core.Pod, asked trial.Settings) (_ trial.Settings, ok bool) {
	asked = slices.Clone(asked)
	for i, s := range asked {
		if !slices.ContainsFunc(k.File().Workload.Containers,
			func(c scenarios.Container) bool { return c.Name == s.Container && c.Tune }) ||
			k.podDiffers(made, s.Container, s) == "" {
			continue
		}
		got, _ := deployed.SettingsIn(made.Spec).Of(s.Container)
		want := deployed.WithDefaultRequests(s.Resources)
		asked[i].CPURequest = max(want.CPURequest, got.CPURequest)
		asked[i].MemoryRequest = max(want.MemoryRequest, got.MemoryRequest)
		if k.podDiffers(made, s.Container, asked[i]) != "" {
			return nil, false
		}
	}
	return asked, true
}

// madeOf creates a Pod with the given settings in a dry run, and returns the Pod as the cluster admitted it.
func (k *Kube) madeOf(ctx context.Context, settings trial.Settings) (*core.Pod, error) {
	o, err := k.subject.PlannedObject(ctx)
	if err == nil {
		o, err = original(o)
	}
	if err != nil {
		return nil, err
	}
	e := objects.NewEdit(o.Object)
	r, err := k.first(o, e, &record{})
	if err != nil {
		return nil, err
	}
	t, err := o.Template()
	if err == nil {
		err = write(r, e, t.Spec, k.File().Workload.Containers, settings)
	}
	if err != nil {
		return nil, err
	}
	_, made, err := k.DryRunPod(ctx, objects.Of(e.Object))
	return made, err
}

// smallest returns the settings with the lowest values that the search may try: each searched limit, and the request of
// the same resource, is at its lower bound.
func smallest(goal trial.Goal) trial.Settings {
	all := goal.Before
	for _, l := range goal.Limits {
		all = all.With(l.Limit, l.Min).WithRequest(l.Limit, l.Min)
	}
	return goal.Allowed(all)
}

// raisedBy compares the Pod made, as the cluster admitted it, with the settings that were asked for. It returns a range
// for each resource of the search that the cluster has raised, with the raised value as the minimum.
func raisedBy(made *core.Pod, goal trial.Goal, asked trial.Settings) []trial.Range {
	got := deployed.SettingsIn(made.Spec)
	var all []trial.Range
	for _, c := range asked {
		for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
			l := trial.Limit{Container: c.Container, Resource: r}
			least := max(got.Request(l), got.Limit(l))
			if goal.Derives(l) && least > asked.Request(l) {
				all = append(all, trial.Range{Container: l.Container, Resource: r, Min: least})
			}
		}
	}
	return all
}
