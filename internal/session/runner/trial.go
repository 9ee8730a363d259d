// Package runner runs one real trial: it applies settings, waits for readiness, runs load and observation side by
// side, and returns one Observation.
package runner

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Runner runs trials on one workload, one at a time.
type Runner struct {
	Workload workload.Workload
	File     scenarios.File
	Goal     trial.Goal
	// Watch may call targets at any time until it is stopped. They have the order of Workload.Instances.
	Watch func(targets func() []observer.Target) Watching
	Load  func(context.Context, loadgen.Plan) (loadgen.Result, error)
	// QueryExtreme asks a Prometheus; nil: there is none.
	QueryExtreme QueryExtreme
	// ResidentHeap returns the bytes in the heap of a container that uses so much memory, and the bytes of all its
	// anonymous memory, or 0 for both. It serves sources that read no processes, and may be nil.
	ResidentHeap func(ctx context.Context, t observer.Target, used int64) (inHeap, anonymous int64)
	// LeastWindow makes shorter loads stay in their last stage until so much is judged; 0: none is changed.
	LeastWindow time.Duration
	// SendsRare: RareHits follow each load, as a search has to know their memory.
	SendsRare bool
	// Progress is called once a second and at each change of phase; may be nil.
	Progress func(Progress)
	// EndsAt, unless it is nil, decides in place of the step when a load ends. It is asked once a second.
	EndsAt func(loaded time.Duration) bool
	// Heaps grow with each trial. A Runner that is copied needs them from the start.
	Heaps runtimes.Readings
	// hasRead: a worker has read its queue in an earlier trial.
	hasRead bool
}

var _ trial.Runner = (*Runner)(nil)

// QueryExtreme returns the largest value that a query had between two times, or the smallest.
type QueryExtreme func(ctx context.Context, query string, smallest bool, from, to time.Time) (float64, error)

// Watching reads counters until Stop.
type Watching interface {
	// Series has the order of the targets.
	Series() []observer.Series
	// Stop takes the last samples and returns all. It waits for a slow source as long as ctx allows. A second call
	// returns the same.
	Stop(ctx context.Context) []observer.Series
}

type Phase string

const (
	Starting Phase = "starting" // until the replicas are Ready
	Loading  Phase = "loading"
	Closing  Phase = "closing" // the last counters are read
)

type Progress struct {
	Step    trial.Step
	Phase   Phase
	Planned time.Duration
	// GoesOn says why the load has passed its planned end. Planned is then the longest that it may last.
	GoesOn string
	// Second is the newest second of load; nil outside of Loading.
	Second *trial.Second
	// Containers has the order of Second.Containers, and the limits.
	Containers []trial.ContainerUse
}

// RunTrial returns an error for a broken instrument. A service that failed, was never Ready or was killed is an
// Observation. If ctx is cancelled, the trial ends gracefully and is marked as interrupted.
func (r *Runner) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	scenario, found := lists.Find(r.File.Scenarios, func(s scenarios.Scenario) bool { return s.Name == step.Scenario })
	if !found {
		return trial.Observation{}, fmt.Errorf("no scenario is named %q", step.Scenario)
	}
	planned := step.Load(scenario)
	scenario = planned.Lengthened(r.LeastWindow)
	r.tell(Progress{Step: step, Phase: Starting, Planned: scenario.Duration()})
	if err := errors.Join(r.scale(step.Replicas), r.changeHeaps(step)); err != nil {
		return trial.Observation{}, err
	}
	began := time.Now()
	fresh, err := r.Workload.Apply(ctx, step.Settings, step.Fresh)
	if err != nil {
		if ctx.Err() != nil {
			return interrupted(ctx), nil
		}
		return trial.Observation{}, fmt.Errorf("apply settings: %w", err)
	}
	t := &activeTrial{Runner: r, step: step, scenario: scenario, stretched: scenario.Duration() > planned.Duration(), fresh: fresh, applied: time.Now()}
	t.Goal, t.File = r.Goal.HeldTo(step.Standard), step.Standard.WithTimeout(r.File)
	t.watch = r.Watch(r.targets)
	defer t.watch.Stop(ctx)
	startup, ready, err := t.awaitReady(ctx)
	if err != nil && ctx.Err() == nil {
		return trial.Observation{}, fmt.Errorf("await readiness: %w", err)
	}
	t.ready, t.startup, t.readyAt = ready, startup, time.Now()
	if doubt, err := t.awaitWorker(ctx); err != nil {
		return trial.Observation{}, fmt.Errorf("load: %w", err)
	} else if doubt != nil {
		return trial.Observation{Start: t.applied, Invalid: []trial.Doubt{*doubt}}, nil
	}
	t.applying = t.readyAt.Sub(began)
	if ctx.Err() != nil || !t.ready {
		return t.observation(ctx), nil
	}
	if err = t.load(ctx); err == nil {
		err = t.sendRare(ctx)
	}
	switch {
	case errors.Is(err, ErrUnexpected):
		wrong, _ := errors.AsType[wrongAnswers](err)
		doubt := trial.Doubt{Kind: trial.HitsRefused, Text: fault.InOneLine(err.Error())}
		return trial.Observation{Start: t.applied, Refused: wrong.kinds, Invalid: []trial.Doubt{doubt}}, nil
	case err != nil:
		return trial.Observation{}, fmt.Errorf("load: %w", err)
	}
	r.tell(Progress{Step: step, Phase: Closing, Planned: scenario.Duration()})
	return t.observation(ctx), nil
}

// scale does nothing for 0 replicas.
func (r *Runner) scale(replicas int) error {
	scaler, ok := r.Workload.(workload.Scaler)
	switch {
	case replicas == 0:
		return nil
	case !ok:
		return errors.New("the number of replicas of this workload can't be changed")
	}
	return scaler.Scale(replicas)
}

func (r *Runner) targets() []observer.Target { return workload.Targets(r.Workload.Instances()) }

func (r *Runner) tell(p Progress) {
	if r.Progress != nil {
		r.Progress(p)
	}
}
