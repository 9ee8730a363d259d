// Package loadgen sends hits to a workload and measures what came of them.
//
// Every hit has four stamps on one monotonic clock: planned, sent, first byte, done. They give three distributions:
//
//	lag      = sent − planned   the generator's own
//	service  = done − sent
//	response = done − planned   what SLOs are judged on
package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/url"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Plan describes a run.
type Plan struct {
	Traffic  scenarios.Traffic
	Scenario scenarios.Scenario
	// Addresses of the replicas, host:port. Empty: the address of Traffic.URL.
	Addresses []string
	// OwnHosts are public names of the service, beside that of its requests. A redirect to one stays on the replicas.
	OwnHosts []string
	// TightestSLO is the smallest response-time bound; it sets how much lag is allowed. 0: none.
	TightestSLO time.Duration
	// Uncounted: nothing is judged by hits, so that a command need not write any, and those it writes are not read.
	Uncounted bool
	// Closed ignores the scenario's rates: each of Connections sends its next hit when the previous one has ended.
	Closed      bool
	Connections int
	// Streams is how many hits each connection of a closed loop has in flight, over HTTP/2 and gRPC. 0: one.
	Streams int
	// Once sends one hit of each kind and no load: the Result has Answers and no figures. Scenario is not used.
	Once bool
	// Volley makes Once send each kind many times, some at the same time. The Result then has Kinds, and Answers only for what failed around them.
	Volley bool
	// Queue is for traffic that has one.
	Queue QueuePlan
	// Part and Of share one schedule between several generators: this one sends hits Part, Part + Of, Part + 2·Of and so
	// on. Of 0: it sends all. RunTogether sets them, and what follows.
	Part, Of int
	// Stagger, unless it is 0, is a seed by which hits are delayed for less than their mean interval. Two loads of
	// one rate otherwise keep their distance for ever, so that each hit of one may wait for a hit of the other.
	Stagger uint64
	// Run gives all parts the same {{.run}}.
	Run RunID
	// Begin is called when all is ready for the first hit. It returns the instant that the schedule counts from, or an
	// error if ctx is done. nil: now.
	Begin func(context.Context) (time.Time, error)
	// Grace is how long hits in flight at the end may take before they count as unfinished; at most a second once the
	// run is cancelled.
	Grace time.Duration
	// Finish is how long they may take once the run is cancelled, if that is longer than a second: for a run whose usual end that is.
	Finish time.Duration
	// OnStart gets the instant that the schedule counts from, before OnSecond and from the same goroutine. nil: not
	// called.
	OnStart func(began time.Time)
	// OnSecond gets the figures of each second, from one goroutine. nil: not called.
	OnSecond func(Second)
	// OnReply gets at least the first unexpected reply to each kind of hit. nil: no body leaves the generator.
	OnReply ReplyFunc
}

// Run sends the plan's hits and returns what came of them. If ctx is cancelled, hits in flight get at most a second
// more, and Complete is false. The error is for an invalid plan and a broken instrument; a failing service is a Result.
func Run(ctx context.Context, plan Plan) (Result, error) {
	secrets := redact.New(plan.Traffic.Secrets())
	r, err := runLoad(ctx, plan, secrets)
	return redact.Value(secrets, r), secrets.Error(err)
}

func runLoad(ctx context.Context, plan Plan, secrets *redact.Filter) (Result, error) {
	if err := checkUsers(plan.Traffic); err != nil {
		return Result{}, err
	}
	if plan.Traffic.Queue != nil {
		return runQueue(ctx, plan)
	}
	if len(plan.Traffic.Command) > 0 {
		r, err := runCommand(ctx, plan, secrets)
		if err != nil {
			return Result{}, fmt.Errorf("traffic.command: %w", err)
		}
		return r, nil
	}
	if plan.Once {
		r, err := runOnce(ctx, plan)
		if err != nil {
			return Result{}, fmt.Errorf("loadgen: %w", err)
		}
		return r, nil
	}
	plan, err := completePlan(plan)
	if err != nil {
		return Result{}, fmt.Errorf("loadgen: %w", err)
	}
	t, err := newTrafficOf(plan.Traffic, cmp.Or(plan.Run, newRunID()))
	if err != nil {
		return Result{}, fmt.Errorf("loadgen: %w", err)
	}
	if plan.Part > 0 { // the first generator does this for all
		t.setup, t.teardown = nil, nil
	}
	around, refused, err := t.begin(ctx, plan)
	switch {
	case err != nil:
		return Result{}, fmt.Errorf("loadgen: %w", err)
	case refused != nil:
		return notBegun(ctx, plan, refused[0]), nil
	}
	defer around.close()
	run, err := newRunState(ctx, plan, t)
	if err != nil {
		return Result{}, fmt.Errorf("loadgen: %w", err)
	}
	if !run.awaitOthers(ctx) {
		return Result{Started: time.Now(), Notes: t.end(ctx, around)}, nil
	}
	recorders := newRecorders(plan, run.loops)
	engines, err := newEngines(ctx, run, t, recorders)
	if err != nil {
		return Result{}, fmt.Errorf("loadgen: %w", err)
	}
	ran, err := run.offerAll(ctx, engines, recorders)
	if err != nil {
		return Result{}, fmt.Errorf("loadgen: %w", err)
	}
	r := summarize(plan, recorders, ran)
	run.failures.addTo(&r)
	r.NewCookies = run.cookies.result(plan.Traffic.Users != nil)
	r.Notes = append(r.Notes, run.cookieRoom.notes()...)
	r.Notes = append(r.Notes, run.failures.notesOnRows(plan.Traffic.Hits)...)
	run.login.addTo(&r)
	judgeVisits(plan, &r)
	if ran.late > max(maxLateness(plan.TightestSLO), time.Duration(maxLateRatio*float64(plan.Scenario.Duration()))) {
		r.Invalid = append(r.Invalid, "it began "+units.Time(ran.late)+" later than planned")
	}
	if plan.Of > 1 && len(t.teardown) > 0 { // the others may still have hits in flight
		sleep.For(ctx, ran.ended+plan.Grace-run.now())
	}
	r.Notes = append(r.Notes, t.end(ctx, around)...)
	return r, nil
}

// end sends the teardown, and returns what failed.
func (t *traffic) end(ctx context.Context, around *single) (notes []string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), onceWithin)
	defer cancel()
	for _, a := range around.sendAll(ctx, t, t.teardown) {
		notes = append(notes, a.Hit+" failed: "+a.String())
	}
	return notes
}

const (
	// preparing is how long before the common instant all connections are open. A server may close idle ones.
	preparing = 200 * time.Millisecond
	// openingPause lets a worker of the service go back to sleep before the next connection. Of many at once, the one that is awake takes
	// most.
	openingPause   = 2 * time.Millisecond
	longestOpening = time.Second
)

// awaitOthers returns false if the run was cancelled before its beginning.
func (run *runState) awaitOthers(ctx context.Context) bool {
	if run.plan.Begin == nil {
		return true
	}
	var err error
	run.began, err = run.plan.Begin(ctx)
	opening := min(openingPause*time.Duration(run.plan.Traffic.Connections*len(run.endpoints)), longestOpening)
	return err == nil && sleep.For(ctx, time.Until(run.began)-preparing-opening)
}

// notBegun is the result if a log-in or a setup failed.
func notBegun(ctx context.Context, plan Plan, a Answer) Result {
	r := summarize(plan, newRecorders(plan, 1), runStats{started: time.Now(), complete: ctx.Err() == nil})
	r.Answers, r.Invalid = []Answer{a}, []string{"the load did not begin, because " + a.Hit + " failed: " + a.String()}
	return r
}

// completePlan fills in the address or the URL if only one is given.
func completePlan(plan Plan) (Plan, error) {
	switch {
	case len(plan.Scenario.Stages) == 0:
		return plan, errors.New("the scenario has no stages")
	case !plan.Closed && plan.Traffic.MaxInFlight < 1:
		return plan, fmt.Errorf("max_in_flight is %d; it must be at least 1", plan.Traffic.MaxInFlight)
	case plan.Closed && plan.Connections < 1:
		return plan, fmt.Errorf("%d connections; a closed loop needs at least 1", plan.Connections)
	case plan.Streams < 0 || plan.Streams > 1 && !(plan.Closed && multiplexed(plan.Traffic)):
		return plan, fmt.Errorf("%d streams; only a closed loop over HTTP/2 or gRPC can have more than 1", plan.Streams)
	case plan.Closed && plan.Traffic.LongestVisit() > 0:
		return plan, errors.New("a closed loop sends each request at once, so a visit can't pause; remove the pauses")
	case plan.Traffic.URL == "" && len(plan.Addresses) == 0:
		return plan, errors.New("neither a URL nor an address to send to")
	}
	plan.Streams = max(plan.Streams, 1)
	if plan.Traffic.URL == "" {
		plan.Traffic.URL = plan.Traffic.Scheme() + "://" + plan.Addresses[0]
	}
	if len(plan.Addresses) > 0 {
		return plan, nil
	}
	u, err := url.Parse(plan.Traffic.URL)
	if err != nil {
		return plan, err
	}
	plan.Addresses = []string{hostAndPort(u)}
	return plan, nil
}

func defaultPort(scheme string) string {
	if scheme == "https" {
		return "443"
	}
	return "80"
}

func newRunState(ctx context.Context, plan Plan, t *traffic) (*runState, error) {
	run := &runState{plan: plan, timeout: plan.Traffic.Timeout, loops: loopsFor(plan), secure: strings.HasPrefix(plan.Traffic.URL, "https:"),
		failures: newFailures(t, plan.OnReply), login: t.login,
		cookies: newCookieWatch(), cookieRoom: newCookieRoom(plan)}
	run.timeout = cmp.Or(run.timeout, never)
	run.timedOut = fmt.Errorf("%w within %v", errNoReply, plan.Traffic.Timeout)
	ctx, cancel := context.WithTimeout(ctx, resolveEvery)
	defer cancel()
	for _, address := range plan.Addresses {
		e, err := newEndpoint(address)
		if err != nil {
			return nil, err
		}
		e.resolve(ctx)
		run.endpoints = append(run.endpoints, e)
	}
	return run, nil
}

// A loop sends some 25,000 hits a second from one core, on time up to about half of that. Fewer loops wake up less often.
const (
	hitsPerLoop        = 10_000
	secureHitsPerLoop  = 5_000
	decodedHitsPerLoop = 200 // while it decodes one reply, the others wait
	connectionsPerLoop = 64  // of a closed loop
)

// loopsFor is how many event loops share the schedule: as many as it needs, on a core each. Goroutines spread over the cores by themselves.
func loopsFor(plan Plan) int {
	if !usesLoops(plan) {
		return 1
	}
	each := float64(hitsPerLoop)
	switch {
	case plan.Traffic.Decodes():
		each = decodedHitsPerLoop
	case strings.HasPrefix(plan.Traffic.URL, "https:"):
		each = secureHitsPerLoop
	}
	wanted := int(math.Ceil(plan.Scenario.PeakRate() / each))
	most := plan.Traffic.MaxInFlight / len(plan.Addresses) // each loop needs room for a hit to each replica
	if multiplexed(plan.Traffic) && plan.Traffic.Connections > 0 {
		most = min(most, plan.Traffic.Connections)
	}
	if plan.Closed {
		// A closed loop sleeps after a few replies, which is cheap only while a core is left for Go: see shortSleep.
		wanted = plan.Connections / connectionsPerLoop
		most = min(plan.Connections, runtime.GOMAXPROCS(0)-1)
	}
	return max(1, min(wanted, most, runtime.GOMAXPROCS(0)))
}

func (run *runState) offerAll(ctx context.Context, engines []engine, recorders []*recorder) (runStats, error) {
	ran := runStats{complete: true, busy: never, before: readProcessCounters()}
	stopAll := func() {
		for _, e := range engines {
			e.stop()
		}
	}
	helping, endHelpers := context.WithCancel(ctx)
	var helpers, offering sync.WaitGroup
	helpers.Go(func() { keepResolving(helping, run.endpoints) })
	helpers.Go(func() { <-helping.Done(); stopAll() })
	if run.login != nil {
		helpers.Go(func() { run.login.keep(helping) })
	}

	if run.began.IsZero() {
		run.began = time.Now()
	} else { // the last moment before a common instant
		sleep.For(context.WithoutCancel(ctx), time.Until(run.began))
	}
	ran.started, ran.late = run.began, run.now()
	helpers.Go(func() {
		if run.plan.OnStart != nil {
			run.plan.OnStart(run.began)
		}
		ran.maxInFlight = forwardSeconds(recorders, run.plan.OnSecond)
	})
	errs := make([]error, len(engines))
	for i, e := range engines {
		offering.Go(func() {
			if errs[i] = e.run(); errs[i] != nil {
				stopAll()
			}
		})
	}
	offering.Wait()
	endHelpers()
	helpers.Wait()
	ran.after = readProcessCounters()
	for _, e := range engines {
		e.close()
		end := e.over()
		ran.ended, ran.busy = max(ran.ended, end.at), min(ran.busy, end.busy)
		ran.complete = ran.complete && !end.interrupted
	}
	return ran, errors.Join(errs...)
}
