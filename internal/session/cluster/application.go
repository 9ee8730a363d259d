package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/group"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// MostWorkloads of one application are copied. The search was simulated with so many.
const MostWorkloads = 50

// Choose divides the workloads that have these labels into those that get a copy and those that stay shared. The entry is in neither list.
func (c Config) Choose(ctx context.Context, selector string, entry scenarios.Workload) (copied, shared []string, err error) {
	client, err := c.connectTo(ctx, "the scenario file", entry.Namespace)
	if err != nil {
		return nil, nil, err
	}
	door, err := deployed.ParseTarget(client.Namespace, entry.Object)
	if err != nil {
		return nil, nil, err
	}
	if entry.Namespace != "" && entry.Namespace != client.Namespace {
		return nil, nil, fault.BadInput(fmt.Errorf("the scenario file is for namespace %s: add -n %[1]s", entry.Namespace))
	}
	targets, err := deployed.Select(ctx, client, client.Namespace, selector)
	unseen := errors.Is(err, deployed.ErrRolloutsUnseen)
	if err != nil && !unseen {
		return nil, nil, err
	}
	for _, t := range slices.DeleteFunc(targets, func(t deployed.Target) bool { return t.String() == door.String() }) {
		decision, err := deployed.ReadDecision(ctx, client, t, func(string) {}) // the entry gets the same warning
		if err != nil {
			return nil, nil, err
		}
		if why := decision.Refusal(); why != nil {
			shared = append(shared, fmt.Sprintf("%s: %v", t, why))
			continue
		}
		does, served, err := deployed.ConductOf(ctx, client, t)
		if err != nil {
			return nil, nil, err
		}
		if left := slices.DeleteFunc(risksOf(kube.Plan{Conduct: does, Stateful: t.Stateful()}, served), c.allows); len(left) > 0 { // nobody is asked about each
			shared = append(shared, fmt.Sprintf("%s (--allow %s copies it): %s", t, left[0].word, left[0].why))
		} else {
			copied = append(copied, t.String())
		}
	}
	switch {
	case len(copied)+len(shared) == 0:
		return nil, nil, fault.BadInput(fmt.Errorf("no workload besides %s has the labels %s; \"kubectl get deploy,sts,ds --show-labels%s\" shows theirs",
			door, selector, client.Context.Flags(client.Namespace)))
	case len(copied) >= MostWorkloads:
		return nil, nil, fault.BadInput(fmt.Errorf("-l %s chooses %d workloads, and one run copies at most %d: choose fewer",
			selector, len(copied)+1, MostWorkloads))
	case unseen:
		shared = append(shared, "Argo Rollouts, if there are any (you may not list them)")
	}
	return copied, shared, nil
}

// application is copies of several workloads under one load. It is a trial.Runner, for one goroutine.
type application struct {
	// members begin with the entry. Their own RunTrial is not used.
	members []*tested
	trial.Application

	group  group.Group
	copies *copies.Application
	// idle is what the Pods of each member received under the light load, in bytes a second; nil until that has run.
	idle []float64
	// hasShared is true once a copy has connected to a dependency without a copy, in any trial.
	hasShared bool
}

// OpenApplication is Open for several files, of which the first is the entry's. of has all but the workloads.
func OpenApplication(
	ctx context.Context, request Request, of trial.Application, files []scenarios.File,
) (*testbed.Testbed, error) {
	if request.Live || cmp.Or(request.askedCounters(), counters.Sidecar) != counters.Sidecar {
		return nil, fault.BadInput(errors.New("--entry tests copies, whose sidecars see where their calls go: leave out --live and --metrics"))
	}
	request.Tell = onceEach(request.Tell)
	a := &application{Application: of}
	found, err := a.inspect(ctx, request, files)
	if err != nil {
		return nil, err
	}
	plans, err := a.confirm(ctx, found)
	if err != nil {
		return nil, err
	}
	var beds []*testbed.Testbed
	for n, i := range found {
		b, bed, err := i.begin(ctx, plans[n])
		if err != nil {
			return nil, errors.Join(fmt.Errorf("%s: %w", i.workload.Original(), err), a.Close())
		}
		if service := a.copies.Headless(n); service != "" && i.goal.Replicas > 1 {
			bed.Warnings = append(bed.Warnings, fmt.Sprintf("callers saw one address for the headless Service %s, "+
				"so one Pod may have had all of its load: tune %s alone if its values look too large",
				service, i.workload.Original()))
		}
		beds = append(beds, bed)
		a.members = append(a.members, b)
		a.group = append(a.group, &group.Member{Workload: a.Workloads[n], Replicas: counted{copyOf(i), i.counters}})
	}
	if err := a.copies.Link(ctx); err != nil {
		return nil, errors.Join(err, a.Close())
	}
	return a.newTestbed(beds), nil
}

func copyOf(i inspection) *copies.Copy { return i.subject.(*copied).workload }

// inspect changes nothing, apart from a set-up that the user asked for.
func (a *application) inspect(ctx context.Context, request Request, files []scenarios.File) (found []inspection, err error) {
	request.Counters, request.OnlyCopy = counters.Sidecar, request.OnlyCopy || slices.ContainsFunc(files, isPatched)
	request.member = true
	var opened []*copies.Copy
	for _, file := range files {
		file.Workload.Hosts = slices.Concat(files[0].Workload.Hosts, file.Workload.Hosts) // the entry's file keeps them
		c, err := request.connect(ctx, &file)
		if err != nil {
			return nil, err
		}
		i, err := c.openSubject(ctx, file)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file.Workload.Object, err)
		}
		found = append(found, i)
		opened = append(opened, copyOf(i))
		// Only the entry gets the load.
		request.Load, request.OnlyCopy, request.inner = load.Config{From: load.Here}, true, true
		request.Setup, request.AbortWhen = false, ""
	}
	if a.copies, err = copies.NewApplication(ctx, opened); err != nil {
		return nil, err
	}
	loadPods := 0
	if entry := found[0]; entry.route.FromPods && entry.Load.In(entry.namespace) == entry.namespace {
		loadPods = entry.Load.Size(files[0]).Pods
	}
	ranges, err := a.copies.WithinQuotas(ctx, loadPods)
	if err != nil {
		return nil, err
	}
	for n := range found {
		i := &found[n]
		outside := allow.List{Hosts: a.copies.Services()}.Missing(i.boundary.Named)
		*i.boundary = i.decideSharing(ctx, copyOf(*i), outside, errApplicationHasNoFence)
		if err = i.setGoal(ctx); err == nil {
			i.goal, err = i.goal.Within(ranges[n]...)
		}
		if err != nil {
			return nil, fault.BadInput(fmt.Errorf("%s: %w", i.workload.Original(), err))
		}
		i.goal.Pods = i.workload.OriginalReplicas()
		name := i.workload.Original().Object
		if slices.ContainsFunc(a.Workloads, func(w trial.Workload) bool { return w.Name == name }) {
			return nil, fault.BadInput(fmt.Errorf("two of the chosen workloads are named %s, and so would their copies be: leave one out with -l", name))
		}
		a.Workloads = append(a.Workloads, trial.Workload{Name: name, Goal: i.goal, Today: i.workload.Made(ctx, i.goal.Before)})
	}
	return found, nil
}

// onceEach drops a notice that has been told before: the members have most of theirs in common.
func onceEach(tell event.Listener) event.Listener {
	var told sync.Map
	return func(e event.Event) error {
		if notice, is := e.(event.Notice); is {
			if _, again := told.LoadOrStore(notice, true); again {
				return nil
			}
		}
		return tell(e)
	}
}

// Close deletes all copies.
func (a *application) Close() error {
	return a.group.Each(func(i int, _ *group.Member) error { return a.members[i].Close() })
}
