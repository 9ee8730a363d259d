package opener

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/container"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// openDocker opens an image or a Compose service. It asks only about hosts that nobody has accepted yet, and refuses
// what could touch the user's own containers unless that was allowed.
func (o Opener) openDocker(ctx context.Context, file scenarios.File, p Plan) (_ *testbed.Testbed, err error) {
	if c := o.Cluster; c.Live || c.DryRun || c.AbortWhen != "" {
		return nil, fault.BadInput(errors.New("--live, --dry-run and --abort-when are for a workload in a cluster; leave them out"))
	} else if p.Command == runlog.Envelope {
		return nil, fault.BadInput(errors.New("envelope tests several replicas, and a container engine runs one; use capacity, or test it in a cluster"))
	}
	w := &file.Workload
	source, err := o.ProjectOf(ctx, *w, o.Tell.Notice)
	if err != nil {
		return nil, err
	}
	risks, err := compose.Check(source, o.Cluster.Allow)
	if err != nil {
		return nil, err
	}
	hosts, err := o.hostsOfProject(source, w.Hosts, p)
	if err != nil {
		return nil, err
	}
	originals, err := compose.Isolate(source, o.Cluster.Allow, w.Empty)
	if err != nil {
		return nil, err
	}
	if hosts.isFenced() {
		compose.Fence(source)
	}
	if w.Containers = slices.Clone(w.Containers); p.Command == runlog.Capacity {
		w.Containers = w.Containers[:1]
	}
	for i, c := range w.Containers {
		inCompose := compose.Resources(source.Services[c.Name])
		if w.Containers[i].Resources = cmp.Or(c.Resources, inCompose); inCompose != (scenarios.Resources{}) && inCompose != w.Containers[i].Resources {
			return nil, fault.BadInput(fmt.Errorf("the scenario file and the Compose file give service %s different resources; set them in only one file", c.Name))
		}
	}
	engine, err := container.Connect(ctx)
	if err != nil {
		return nil, err
	}
	o.Tell.Notice(dockerPlan(engine.Host, source, file, p, originals, risks, hosts))
	if err := hosts.ask(ctx, o.Confirm); err != nil {
		engine.Close()
		return nil, err
	}
	options := container.Options{Workload: *w, Originals: originals, Version: o.Version, Say: o.Tell.Notice,
		NameOf: func(service string) string { return service }}
	if len(w.Containers) > 1 {
		options.NameOf = func(service string) string { return trial.Workload{Name: service}.Qualified(service) }
	}
	project, err := engine.Open(ctx, source, options)
	if err != nil {
		engine.Close()
		return nil, err
	}
	w.Emulated, w.MaySwap = project.Emulated(), project.MaySwap()
	b := &testbed.Testbed{File: file, Build: project.Build(), Clock: testbed.Stopwatch(), Boosts: true,
		Advise: project.Advise, Machine: func() trial.Machine { return project.Machine },
		Close: sync.OnceValue(func() error { defer engine.Close(); return project.Close(context.Background()) })}
	b.AcceptedHosts = allow.Names(hosts.missing)
	b.Agreement.Sharing.List = hosts.accepted.With(hosts.missing)
	b.Follow = func(_ context.Context, limits trial.Settings, soak func(*testbed.Testbed) error) error {
		project.FollowAdvice(project.Advise(limits))
		return soak(b)
	}
	if w.MaySwap {
		b.Warnings = []string{"the engine can't limit swap, so too little memory may pass: " +
			"turn swap off on its machine"}
	}
	if err := setServices(b, project); err != nil {
		return nil, errors.Join(fault.BadInput(err), b.Close())
	}
	t := &dockerTrials{project: project}
	load := runner.Rehearsed(runner.Quoting(project.Load, o.onReply()))
	t.Runner = runner.Runner{Workload: project, File: b.File, Goal: b.Goal, Watch: t.watch, SendsRare: p.Search,
		Load: t.afterQuiet(load), QueryExtreme: p.QueryExtreme, Progress: o.Tell.Progress}
	b.Sender = &t.Runner
	b.Runner = t
	b.Runner = patientOnNodes(b, o.Tell.Status)
	return b, nil
}

func dockerPlan(
	host string, source *types.Project, file scenarios.File, p Plan,
	originals map[string]*compose.Original, risks []compose.Risk, hosts containerHosts,
) string {
	var copied []string
	tested := lists.Map(file.Workload.Containers, func(c scenarios.Container) string { return c.Name })
	starts := strings.Join(tested, ", ")
	if others := slices.DeleteFunc(source.ServiceNames(), func(name string) bool { return slices.Contains(tested, name) }); len(others) > 0 {
		starts += "; not measured: " + strings.Join(others, ", ")
	}
	for _, o := range originals {
		copied = append(copied, o.Name)
	}
	warnings := lists.Map(risks, func(r compose.Risk) string { return r.Text })
	return cluster.EnginePlan(host, [][3]string{{"reads", strings.Join(file.Workload.Compose, ", ")}, {"starts", starts},
		{"skips", strings.Join(source.DisabledServiceNames(), ", "), ". If the test needs such a service, add --with NAME"},
		{"copies", strings.Join(slices.Sorted(slices.Values(copied)), ", "), "; the trials write only to the copies"},
		hosts.planRow()},
		file, p.Search, warnings)
}

// setServices sets the goal. Several services are an application, in which each is a workload with one container.
func setServices(b *testbed.Testbed, project *container.Project) error {
	a, whole := trial.Application{Share: 1}, b.File
	b.File.Workload.Containers = nil
	for i, c := range whole.Workload.Containers {
		own := whole
		own.Workload.Name, own.Workload.Containers = c.Name, []scenarios.Container{c}
		goal, err := trial.NewGoal(own).Within(project.Ranges()...)
		if err != nil {
			return err
		}
		goal.Heaps, goal.FillsHeaps, goal.Pods = project.Heaps(i), true, 1
		a.Workloads = append(a.Workloads, trial.Workload{Name: c.Name, Goal: goal, Today: goal.Before})
		c.Name = project.NameOf(c.Name)
		member := &testbed.Testbed{File: own, Goal: goal, Machine: b.Machine, Known: project.Configured(i)}
		b.Members = append(b.Members, member)
		b.File.Workload.Containers = append(b.File.Workload.Containers, c)
	}
	if b.Goal = a.Goal(); len(b.Members) == 1 {
		b.Goal, b.Known, b.Members = b.Members[0].Goal, b.Members[0].Known, nil
	}
	return nil
}

// dockerTrials adds to each trial what only the project knows.
type dockerTrials struct {
	runner.Runner
	project  *container.Project
	watching runner.Watching
	// idle is what each service received without a load; nil until that is measured.
	idle []float64
	// hasWorked: all services have been up in a trial. If one fails later, a lowered limit of another may be the cause.
	hasWorked bool
}

func (t *dockerTrials) watch(targets func() []observer.Target) runner.Watching {
	t.watching = t.project.Logs.Watch(targets)
	return t.watching
}

// quietFor has some samples of the traffic between services that is no load.
const quietFor = 4 * time.Second

func (t *dockerTrials) afterQuiet(send runner.LoadFunc) runner.LoadFunc {
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		if t.idle != nil {
			return runner.AfterAnswers(send, t.project.Exits)(ctx, plan)
		}
		if began := time.Now(); t.Goal.Application != nil {
			sleep.For(ctx, quietFor+time.Second)
			for _, s := range t.watching.Series() {
				t.idle = append(t.idle, runner.IdleTraffic([]observer.Series{s}, began.Add(time.Second), began.Add(quietFor)))
			}
		}
		return send(ctx, plan)
	}
}

func (t *dockerTrials) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := t.Runner.RunTrial(ctx, step)
	if err != nil || ctx.Err() != nil {
		return o, err
	}
	if broken := t.project.Broken(); broken != nil && !t.hasWorked {
		return o, broken
	} else if broken != nil && (!o.NeverReady || len(o.Containers) == 0) {
		o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.NodeDisturbed, Text: broken.Error()})
	}
	t.hasWorked = t.hasWorked || o.Complete
	if a := t.Goal.Application; a != nil {
		if o.Calls = t.project.Calls(); o.Fresh {
			o.Startups = t.project.Startups()
		}
		for i, idle := range t.idle {
			if w := a.Workloads[i]; i > 0 && len(o.Seconds) > 0 && !runner.Reached(w.Observation(o).Containers, idle) {
				o.Unreached = append(o.Unreached, w.Name)
			}
		}
	}
	return o, nil
}
