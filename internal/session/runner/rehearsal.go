package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Rehearsal tries load and counters before a run changes anything.
type Rehearsal struct {
	Traffic   scenarios.Traffic
	Instances []workload.Instance
	Load      LoadFunc
	// Watch may be nil: counters are not tried.
	Watch func(targets func() []observer.Target) Watching
	// FallBack is told why the counters can't be read. It returns true if Watch has another source from now on. It may be nil.
	FallBack func(why error) bool
	// Say gets a line for each thing that works.
	Say func(text string)
}

// The time for the first sample: a reader's Pod may wait for its node, and a Prometheus may sample once a minute. A
// source that gives an error has less time.
const (
	sampleWithin = 6 * time.Minute
	errorWithin  = 15 * time.Second
	samplePoll   = 100 * time.Millisecond
)

// Run returns an error that says what does not work and what to do.
func (r Rehearsal) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var counted error
	var counting sync.WaitGroup
	if r.Watch != nil {
		counting.Go(func() {
			counted = r.count(ctx)
			for counted != nil && ctx.Err() == nil && r.FallBack != nil && r.FallBack(counted) {
				counted = r.count(ctx)
			}
		})
	}
	answered := Hits(ctx, r.Load, r.Traffic, addresses(r.Instances), r.Say)
	if answered != nil {
		stop()
	}
	counting.Wait()
	switch {
	case answered != nil:
		return answered
	case counted == nil && r.Watch != nil:
		r.Say("metrics of every container are read")
	}
	return counted
}

// Hits returns these if the service is the cause, and not the load.
var (
	// ErrUnexpected: the answer is not what the scenario file expects.
	ErrUnexpected = errors.New("the service does not answer as the scenario file expects")
	// ErrNoReply: a hit got no answer or the service failed, and the others were as expected. A limit may be the cause.
	ErrNoReply = errors.New("the service does not answer, or fails")
)

// Hits sends one hit of each kind.
func Hits(ctx context.Context, load LoadFunc, traffic scenarios.Traffic, addresses []string, say func(string)) error {
	if len(traffic.Hits) == 0 && len(traffic.Command) == 0 || traffic.Queue != nil {
		return nil
	}
	result, err := load(ctx, loadgen.Plan{Once: true, Traffic: traffic, Addresses: addresses, Grace: time.Duration(len(traffic.Hits)) * 10 * time.Second})
	switch {
	case ctx.Err() != nil:
		return errors.New(trial.Interruption(ctx))
	case err != nil:
		return err
	case len(traffic.Command) > 0 && len(result.Invalid) == 0:
		say(traffic.Command[0] + " is found") // it sends nothing before its first load
		return nil
	case len(result.Answers) == 0:
		return fmt.Errorf("the requests got no answers: %s", strings.Join(result.Invalid, "; "))
	}
	wrong, cause := "", ErrNoReply
	var kinds []trial.KindLoad
	isAdvised := map[string]bool{}
	for _, a := range result.Answers {
		if a.Expected {
			say(a.String())
			continue
		}
		if wrong += fmt.Sprintf("\n  %s", a); !isAdvised[advice(a)] {
			isAdvised[advice(a)] = true
			wrong += "\n    " + advice(a)
		}
		if a.Replied && (a.Again || !a.Failing()) {
			refused := trial.KindLoad{Name: a.Hit, Hits: 1, Statuses: map[int]int64{a.Status: 1}, Unexpected: a.Got}
			refused.ToLoginPage = a.ToLoginPage
			if a.ErrorPage != "" {
				refused.ErrorPages = map[string]int64{a.ErrorPage: 1}
			}
			cause, kinds = ErrUnexpected, append(kinds, refused)
		}
	}
	if wrong != "" {
		return wrongAnswers{fmt.Errorf("%w:%s", cause, wrong), kinds}
	}
	return nil
}

// wrongAnswers has the kinds that were refused.
type wrongAnswers struct {
	error
	kinds []trial.KindLoad
}

func (w wrongAnswers) Unwrap() error { return w.error }

// Refusals are the replies behind an error of Hits. There are none for any other error.
func Refusals(err error) []trial.KindLoad {
	wrong, _ := errors.AsType[wrongAnswers](err)
	return wrong.kinds
}

func advice(a loadgen.Answer) string {
	if a.IsEndless {
		return "Remove this request, unless its reply ends by itself."
	}
	if !a.Replied {
		return "The service may still be starting, or this request ended it: see its log. If the request never arrived, check workload.port, network policies, and whether a service mesh allows only its own Pods."
	}
	switch {
	case a.ErrorPage != "":
		return trial.ErrorPageAdvice(a.ErrorPage)
	case a.Again:
		return "The same request was ok a moment ago, so it works in one trial only. Send values that never repeat: {{.uuid}}, or {{.run}} with {{.hit}}."
	case a.RedirectsTo != "":
		return trial.RedirectAdvice(a.RedirectsTo)
	case a.Hit == loadgen.LoginName && a.Status >= 300 && a.Status < 500:
		return "The log-in was refused. Correct user, password, path, headers or body in traffic.login."
	case a.Hit == loadgen.LoginName && a.Status < 300:
		return "Correct traffic.login.save: it says where the reply holds a value."
	}
	return trial.Advice(a.Status)
}

// Rehearsed is load, but sends one hit of each kind before its first load. So a mistake in the scenario file ends the run at once.
func Rehearsed(load LoadFunc) LoadFunc {
	rehearsed := false
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		if !rehearsed {
			err := Hits(ctx, load, plan.Traffic, plan.Addresses, func(string) {})
			if errors.Is(err, ErrUnexpected) {
				return loadgen.Result{}, err
			}
			rehearsed = err == nil // without a reply the trial judges what the limits did
		}
		return load(ctx, plan)
	}
}

// AfterAnswers is load, but first waits until one request of each kind is answered. The services of an application all start at once, and
// may be Ready before they have found each other. The first trial hides that in its rehearsal and its long warm-up, and later trials would
// blame a limit. The trial judges a fault that outlasts such a warm-up, or that a container's exit explains.
func AfterAnswers(load LoadFunc, exits func() []workload.Exit) LoadFunc {
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		for began := time.Now(); time.Since(began) < scenarios.FirstWarmup && len(exits()) == 0; {
			if !errors.Is(Hits(ctx, load, plan.Traffic, plan.Addresses, func(string) {}), ErrNoReply) {
				break
			}
			sleep.For(ctx, time.Second) // if ctx ends, Hits reports the interruption
		}
		return load(ctx, plan)
	}
}

// count waits for a sample of each counter that a verdict needs.
func (r Rehearsal) count(ctx context.Context) error {
	watch := r.Watch(func() []observer.Target { return workload.Targets(r.Instances) })
	defer func() {
		over, cancel := context.WithCancel(ctx)
		cancel() // later samples are not needed
		watch.Stop(over)
	}()
	began, failing := time.Now(), time.Time{}
	next := time.Tick(samplePoll)
	for {
		missing, problems := unread(watch.Series())
		switch {
		case len(missing) == 0:
			return nil
		case len(problems) == 0:
			failing = time.Time{}
		case failing.IsZero():
			failing = time.Now()
		}
		if !failing.IsZero() && time.Since(failing) > errorWithin || time.Since(began) > sampleWithin {
			return fmt.Errorf("no trial could pass, because metrics can't be read: %s", strings.Join(append(missing, problems...), "; "))
		}
		select {
		case <-ctx.Done():
			return errors.New(trial.Interruption(ctx))
		case <-next:
		}
	}
}

// unread also returns the source's reasons.
func unread(all []observer.Series) (missing, problems []string) {
	for _, s := range all {
		names := observer.Unread(s)
		if len(names) > 0 && len(s.Samples) > 0 {
			problems = append(problems, "the source does not provide them")
		}
		if len(names) > 0 {
			missing = append(missing, fmt.Sprintf("container %s of Pod %s: %s", s.Container, s.Pod.Name, strings.Join(names, ", ")))
		}
		problems = lists.AppendNew(problems, s.Problems...)
	}
	return missing, problems
}
