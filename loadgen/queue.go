package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/queue"
	"github.com/plimsoll/plimsoll/scenarios"
)

// QueuePlan completes a plan whose traffic has a queue. A load empties that queue, so ClaimQueue has to come first.
type QueuePlan struct {
	// Step is done in place of a load if Plan.Once is true.
	Step QueueStep `json:"step"`
	// Replicas under test may read the queue, and nobody else.
	Replicas int `json:"replicas"`
	// Absent is what ClaimQueue returned, for ReleaseQueue.
	Absent []string `json:"absent"`
}

// QueueStep is done where the load runs, since only that place may reach the broker.
type QueueStep string

const (
	ClaimQueue   QueueStep = "claim"   // before the worker starts: the queues must be empty, and have no consumer
	AwaitWorker  QueueStep = "await"   // until it reads the queue, for Plan.Grace at most
	ReleaseQueue QueueStep = "release" // after it has ended: removes what the run made
)

// QueueResult is that of a QueueStep, which ended at Result.Started.
type QueueResult struct {
	// Problem is empty if the step is done. Unread: it is that no worker has come.
	Problem string `json:"problem"`
	Unread  bool   `json:"unread"`
	// Absent queues did not exist before the run.
	Absent []string `json:"absent"`
}

// brokersOf has one for each Pod, or one for all replicas.
func brokersOf(plan Plan) (all []queue.Config, err error) {
	q := *plan.Traffic.Queue
	c := queue.Config{Queue: q, Address: net.JoinHostPort(q.HostPort()), Replicas: plan.Queue.Replicas}
	if strings.HasPrefix(q.URL, q.Broker.Scheme()+"s:") {
		plan.Traffic.URL = "" // each connection checks the name of its own host
		c.TLS, err = newTLSConfig(plan.Traffic)
	}
	if !q.InPod {
		return []queue.Config{c}, err
	}
	for _, address := range plan.Addresses {
		c.Address, c.Replicas = address, 1
		all = append(all, c)
	}
	if len(all) == 0 {
		return nil, errors.New("the Pod of the broker has no address")
	}
	return all, err
}

func runQueue(ctx context.Context, plan Plan) (Result, error) {
	brokers, err := brokersOf(plan)
	switch {
	case err != nil:
		return Result{}, err
	case plan.Once:
		return runQueueStep(ctx, plan, brokers), nil
	case plan.Queue.Replicas == 0 || plan.Closed || len(plan.Scenario.Stages) == 0:
		return Result{}, errors.New("traffic.queue needs a worker that Plimsoll starts: use check, tune or capacity")
	}
	m, err := newMessenger(plan.Traffic)
	if err != nil {
		return Result{}, err
	}
	loading, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r, err := m.offer(loading, plan, brokers, abort)
	if err != nil {
		r.Started = time.Now()
	}
	if err = cmp.Or(err, context.Cause(loading)); err != nil && ctx.Err() == nil {
		r.Invalid = slices.Insert(r.Invalid, 0, "the load ended early: "+err.Error())
	}
	return r, nil
}

func runQueueStep(ctx context.Context, plan Plan, brokers []queue.Config) Result {
	ctx, cancel := context.WithTimeout(ctx, plan.Grace)
	defer cancel()
	if plan.OnStart != nil {
		plan.OnStart(time.Now())
	}
	var out QueueResult
	for _, b := range brokers {
		var err error
		switch plan.Queue.Step {
		case ClaimQueue:
			out.Absent, err = b.Claim(ctx)
		case AwaitWorker:
			err = b.Await(ctx)
		case ReleaseQueue:
			err = b.Release(ctx, plan.Queue.Absent)
		}
		if err != nil {
			out.Problem, out.Unread = err.Error(), errors.Is(err, queue.ErrUnread)
			break
		}
	}
	return Result{Started: time.Now(), Complete: true, Queue: &out}
}

// messenger is the client of a workerPool whose hits are messages. A call lasts until its message is done.
type messenger struct {
	spec     scenarios.Traffic
	traffic  *traffic
	id       template
	trackers []*queue.Tracker
}

// newMessenger tries every row, so that a wrong message is found before a trial.
func newMessenger(spec scenarios.Traffic) (m *messenger, err error) {
	spec.URL = "http://broker" // messages have the templates of requests
	m = &messenger{spec: spec}
	if m.traffic, err = newTraffic(spec); err != nil {
		return nil, err
	}
	m.id = template{{kind: uniqueID, seed: m.traffic.vocabulary.unique}}
	for kind, rows := range m.traffic.rows {
		for row := range max(rows, 1) {
			if _, err := queue.Envelop(*spec.Queue, m.render(&hitState{kind: kind, row: row})); err != nil {
				return nil, fmt.Errorf("message %d of %q: %w", row+1, spec.Hits[kind].Name, err)
			}
		}
	}
	return m, nil
}

func (m *messenger) render(hit *hitState) queue.Message {
	kind, v := &m.traffic.kinds[hit.kind], m.traffic.values(hit.kind, hit.row, hit.number)
	message := queue.Message{ID: string(m.id.append(nil, v)), Body: kind.body.append(nil, v), Headers: map[string]string{}}
	for _, h := range kind.headers {
		if slices.ContainsFunc(m.spec.Hits[hit.kind].Headers, func(given scenarios.Variable) bool { return given.Name == h.name }) {
			message.Headers[h.name] = string(h.value.append(nil, v))
		}
	}
	return message
}

func (m *messenger) offer(ctx context.Context, plan Plan, brokers []queue.Config, abort func(error)) (Result, error) {
	defer m.close()
	// A message is seen to be done up to so much later.
	every := min(max(plan.TightestSLO/100, 5*time.Millisecond), 100*time.Millisecond)
	plan.Addresses = nil
	for _, b := range brokers {
		t, err := b.Track(ctx, every, abort)
		if err != nil {
			return Result{}, err
		}
		m.trackers, plan.Addresses = append(m.trackers, t), append(plan.Addresses, b.Address)
	}
	run, err := newRunState(ctx, plan, m.traffic)
	if err != nil {
		return Result{}, err
	}
	run.loops, run.timedOut = 1, notDone(plan.Traffic)
	p, err := newPacer()
	if err != nil {
		return Result{}, err
	}
	recorders := newRecorders(plan, 1)
	ran, err := run.offerAll(ctx, []engine{newWorkerPool(run, m.traffic.clone(), recorders[0], 0, m, p)}, recorders)
	r := summarize(plan, recorders, ran)
	run.failures.addTo(&r)
	for i := range r.Kinds {
		r.Kinds[i].Statuses = nil
	}
	return r, err
}

func (m *messenger) call(ctx context.Context, _ *worker, hit *hitState) (outcomeIndex, error) {
	err := m.trackers[hit.replica].Send(ctx, m.render(hit))
	if errors.Is(err, errGraceOver) {
		err = reworded{"not done by the end of the load" + whenDone(*m.spec.Queue), err}
	}
	return outcomeOK, err
}

func (m *messenger) close() {
	for _, t := range m.trackers {
		t.Close()
	}
	m.trackers = nil
}

func notDone(t scenarios.Traffic) error {
	return reworded{fmt.Sprintf("not done within %v%s", t.Timeout, whenDone(*t.Queue)), errNoReply}
}

func whenDone(q scenarios.Queue) string {
	done, _ := q.Measured()
	needs := map[scenarios.Framework]string{scenarios.Celery: "; if none is ever done, check the flag -E", scenarios.Sidekiq: "; if none is ever done, check the hook that init writes"}
	return " (a message is done when " + done + needs[q.Framework] + ")"
}

// reworded is an error about a request, in the words for a message.
type reworded struct {
	text  string
	cause error
}

func (r reworded) Error() string { return r.text }
func (r reworded) Unwrap() error { return r.cause }
