package loadgen

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/plimsoll/plimsoll/scenarios"
)

type client interface {
	// call sets firstByte of hit. Soon after ctx is done it returns ctx's cause. After a reply the error is nil,
	// expected or not.
	call(ctx context.Context, w *worker, hit *hitState, replica int) (outcomeIndex, error)
	// close must not be called during a call.
	close()
}

// workerPool has a goroutine for each hit in flight, and one that hands out hits on schedule. It does what an eventLoop
// can't: HTTP/2, gRPC, redirects, systems other than Linux.
type workerPool struct {
	*runState
	client   client
	traffic  *traffic
	schedule *schedule
	pacer    pacer
	workers  sync.WaitGroup
	// next is the next hit of the schedule if more is true. Only run uses them.
	next        hitState
	more        bool
	nextReplica int
	maxInFlight int
	// As in eventLoop.
	end, deadline time.Duration
	interrupted   bool

	// mu guards what follows.
	mu          sync.Mutex
	recorder    *recorder
	replicas    []replicaLoad
	inFlight    int
	idle        []*worker
	cancelled   bool
	stopWorkers bool
	// Only for a closed loop: the number of its next hit, and how many engines share the numbers.
	number, of int64
	stages     stageClock
}

// replicaLoad: as in eventLoop's replica.
type replicaLoad struct{ inFlight, share int }

func newClient(ctx context.Context, run *runState, t *traffic) (client, error) {
	switch run.plan.Traffic.Protocol {
	case scenarios.HTTP1, "":
		return newHTTP1Client(run, t)
	case scenarios.HTTP2:
		return newHTTP2Client(run, t)
	case scenarios.GRPCP:
		return newGRPCClient(ctx, run, t)
	}
	return nil, fmt.Errorf("no such protocol: %q", run.plan.Traffic.Protocol)
}

func newWorkerPools(ctx context.Context, run *runState, t *traffic, recorders []*recorder) ([]engine, error) {
	pools := make([]engine, 0, len(recorders))
	for i, r := range recorders {
		cloned := t.clone()
		client, err := newClient(ctx, run, cloned)
		if err != nil {
			closeAll(pools)
			return nil, err
		}
		p, err := newPacer()
		if err != nil {
			client.close()
			closeAll(pools)
			return nil, err
		}
		pools = append(pools, newWorkerPool(run, cloned, r, i, client, p))
	}
	return pools, nil
}

func closeAll(engines []engine) {
	for _, e := range engines {
		e.close()
	}
}

// newWorkerPool owns client and p.
func newWorkerPool(run *runState, t *traffic, r *recorder, part int, client client, p pacer) *workerPool {
	number, of := run.place(part)
	c := &workerPool{
		runState: run, client: client, traffic: t, pacer: p, recorder: r, nextReplica: number, number: int64(number), of: int64(of),
		schedule: newSchedule(run.plan.Scenario, run.plan.Traffic.Arrivals, run.plan.Traffic.Seed).share(number, of),
		replicas: make([]replicaLoad, len(run.endpoints)), maxInFlight: share(run.plan.Traffic.MaxInFlight, part, run.loops),
		end:      run.plan.Scenario.Duration(),
		deadline: run.plan.Scenario.Duration() + run.plan.Grace,
		stages:   newStageClock(run.plan.Scenario.Stages),
	}
	for i := range c.replicas {
		c.replicas[i].share = share(run.plan.Traffic.MaxInFlight, part*len(c.replicas)+i, run.loops*len(c.replicas))
	}
	return c
}

func (c *workerPool) run() error {
	ctx, giveUp := context.WithCancelCause(context.Background())
	defer func() { c.recorder.finish(c.now()) }()
	if c.plan.Closed {
		c.startClosed(ctx)
	} else {
		c.advance()
	}
	for {
		until, over := c.step(ctx)
		if over {
			break
		}
		c.pacer.wait(until - c.now())
	}
	giveUp(errGraceOver)
	c.workers.Wait()
	return nil
}

func (c *workerPool) advance() {
	at, stage, ok := c.schedule.next()
	c.more = ok
	if ok {
		number := c.schedule.hit()
		kind, row := c.traffic.pick(number)
		c.next = hitState{number: number, kind: kind, row: row, stage: stage, planned: at}
	}
}

// step returns when it must run again.
func (c *workerPool) step(ctx context.Context) (until time.Duration, over bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	if c.cancelled && !c.interrupted {
		c.interrupt(now)
	}
	for c.more && c.next.planned <= now {
		hit := c.next
		c.advance()
		c.offer(ctx, hit, now)
		now = c.now()
	}
	c.recorder.tick(now)
	if now >= c.end && (c.inFlight == 0 || now >= c.deadline) {
		c.stopWorkers = true
		for _, w := range c.idle {
			close(w.hits)
		}
		c.idle = nil
		return 0, true
	}
	until = now.Truncate(time.Second) + time.Second
	switch {
	case c.more:
		until = min(until, c.next.planned)
	case now < c.end:
		until = min(until, c.end)
	default:
		until = min(until, c.deadline)
	}
	return until, false
}

// interrupt needs c.mu.
func (c *workerPool) interrupt(now time.Duration) {
	c.interrupted = now < c.end || c.inFlight > 0
	c.deadline = min(c.deadline, c.giveUpAt(now))
	if now < c.end {
		c.more, c.end = false, now
		c.recorder.stopAt(now)
	}
}

// offer needs c.mu. It drops hits that are late or over the cap.
func (c *workerPool) offer(ctx context.Context, hit hitState, now time.Duration) {
	c.recorder.plan(hit.planned, hit.stage)
	replica := c.nextReplica % len(c.replicas)
	c.nextReplica++
	r := &c.replicas[replica]
	hit.firstByte = notSent
	switch {
	case now-hit.planned > maxLateness:
		hit.sent = now
		c.recorder.record(hit.ended(outcomeLate, replica, now))
		return
	case r.inFlight >= r.share && c.inFlight >= c.maxInFlight:
		hit.sent = notSent
		c.recorder.record(hit.ended(outcomeDropped, replica, now))
		return
	}
	r.inFlight++
	c.inFlight++
	c.recorder.start(hit.planned)
	if n := len(c.idle); n > 0 {
		w := c.idle[n-1]
		c.idle = c.idle[:n-1]
		w.hits <- assignment{hit, replica} // never blocks: an idle worker has an empty channel
		return
	}
	w := &worker{hits: make(chan assignment, 1)}
	w.hits <- assignment{hit, replica}
	c.workers.Go(func() { c.work(ctx, w) })
}

func (c *workerPool) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cancelled = true
	c.pacer.interrupt()
}

func (c *workerPool) over() ending { return ending{at: c.end, interrupted: c.interrupted} }

func (c *workerPool) close() {
	c.client.close()
	c.pacer.close()
}

var _ engine = (*workerPool)(nil)

type worker struct {
	hits     chan assignment
	rendered []byte
	// buffer for reading HTTP/2 bodies; start is what a Reply keeps of one.
	buffer, start []byte
}

type assignment struct {
	hit     hitState
	replica int
}

func (c *workerPool) work(ctx context.Context, w *worker) {
	for a := range w.hits {
		_ = c.perform(ctx, w, &a.hit, a.replica) // recorded
		if !c.rest(w) {
			return
		}
	}
}

// rest returns false if the run is over.
func (c *workerPool) rest(w *worker) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopWorkers {
		return false
	}
	c.idle = append(c.idle, w)
	return true
}

func (c *workerPool) perform(ctx context.Context, w *worker, hit *hitState, replica int) error {
	if c.timeout != never {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, c.timeout, c.timedOut)
		defer cancel()
	}
	hit.sent = c.now()
	outcome, err := c.client.call(ctx, w, hit, replica)
	done := cmp.Or(hit.done, c.now()) // before the lock, which is not the server's fault
	if err != nil {
		outcome = outcomeOf(err)
		c.failures.note(hit.kind, outcome, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recorder.record(hit.ended(outcome, replica, done))
	c.replicas[replica].inFlight--
	if c.inFlight--; c.inFlight == 0 && c.now() >= c.end {
		c.pacer.interrupt()
	}
	return err
}

func (c *workerPool) startClosed(ctx context.Context) {
	opening := rate.NewLimiter(openingRate, openingBurst)
	for i := range c.plan.Connections {
		c.workers.Go(func() {
			w := &worker{}
			for opening.Wait(ctx) == nil { // again after each failure, which costs a connection
				if !c.workClosed(ctx, w, i%len(c.replicas)) {
					return
				}
			}
		})
	}
}

// workClosed sends hits until one fails. It returns false if the run is over.
func (c *workerPool) workClosed(ctx context.Context, w *worker, replica int) bool {
	for {
		hit, ok := c.nextClosed(replica)
		if !ok {
			return false
		}
		if c.perform(ctx, w, &hit, replica) != nil {
			return true
		}
	}
}

func (c *workerPool) nextClosed(replica int) (hit hitState, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.now()
	if c.cancelled || now >= c.end {
		return hit, false
	}
	kind, row := c.traffic.pick(c.number)
	hit = hitState{number: c.number, kind: kind, row: row, stage: c.stages.at(now), planned: now, firstByte: notSent}
	c.number += c.of
	c.recorder.plan(now, hit.stage)
	c.recorder.start(now)
	c.inFlight++
	c.replicas[replica].inFlight++
	return hit, true
}

type pacer interface {
	// wait returns earlier if interrupted.
	wait(d time.Duration)
	// interrupt ends the present wait, or else the next one. Any goroutine may call it.
	interrupt()
	close()
}

// timerPacer uses Go's timers: up to 1 ms late on Linux.
type timerPacer struct {
	timer *time.Timer
	stop  chan struct{}
}

func newTimerPacer() *timerPacer {
	return &timerPacer{timer: time.NewTimer(0), stop: make(chan struct{}, 1)}
}

func (p *timerPacer) wait(d time.Duration) {
	if d <= 0 {
		return
	}
	p.timer.Reset(d)
	select {
	case <-p.timer.C:
	case <-p.stop:
	}
}

func (p *timerPacer) interrupt() {
	select {
	case p.stop <- struct{}{}:
	default:
	}
}

func (p *timerPacer) close() { p.timer.Stop() }

var _ pacer = (*timerPacer)(nil)
