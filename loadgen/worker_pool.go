package loadgen

import (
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
	call(ctx context.Context, w *worker, hit *hitState) (outcomeIndex, error)
	// close must not be called during a call.
	close()
}

// workerPool has a goroutine for each hit in flight, and one that hands out hits on schedule. It does what an eventLoop
// can't: redirects, and systems other than Linux.
type workerPool struct {
	client  client
	pacer   pacer
	workers sync.WaitGroup

	mu sync.Mutex // guards what follows
	dispatcher
	idle        []*worker
	cancelled   bool
	stopWorkers bool
}

func newClient(ctx context.Context, run *runState, t *traffic) (client, error) {
	switch run.plan.Traffic.Protocol {
	case scenarios.HTTP1, scenarios.HTTP2, "":
		return newLibraryClient(run, t)
	case scenarios.GRPCP:
		return newGRPCClient(ctx, run, t)
	}
	return nil, fmt.Errorf("no such protocol: %q", run.plan.Traffic.Protocol)
}

// newLibraryEngines returns one worker pool, because its goroutines spread over the cores by themselves.
func newLibraryEngines(ctx context.Context, run *runState, t *traffic, r *recorder) ([]engine, error) {
	t = t.clone()
	client, err := newClient(ctx, run, t)
	if err != nil {
		return nil, err
	}
	p, err := newPacer()
	if err != nil {
		client.close()
		return nil, err
	}
	return []engine{newWorkerPool(run, t, r, 0, client, p)}, nil
}

// newWorkerPool owns client and p.
func newWorkerPool(run *runState, t *traffic, r *recorder, part int, client client, p pacer) *workerPool {
	return &workerPool{dispatcher: newDispatcher(run, t, r, part), client: client, pacer: p}
}

func (c *workerPool) run() error {
	ctx, giveUp := context.WithCancelCause(context.Background())
	defer func() { c.recorder.finish(c.now()) }()
	if c.plan.Closed {
		c.startClosed(ctx)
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

// step returns when it must run again.
func (c *workerPool) step(ctx context.Context) (until time.Duration, over bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cancelled {
		c.interrupt(c.now())
	}
	for hit, ok := c.due(); ok; hit, ok = c.due() {
		c.assign(ctx, hit)
	}
	now := c.now()
	c.recorder.tick(now)
	if !c.finished(now) {
		return c.nextInstant(now), false
	}
	c.stopWorkers = true
	for _, w := range c.idle {
		close(w.hits)
	}
	c.idle = nil
	return 0, true
}

// assign needs c.mu.
func (c *workerPool) assign(ctx context.Context, hit hitState) {
	if n := len(c.idle); n > 0 {
		w := c.idle[n-1]
		c.idle = c.idle[:n-1]
		w.hits <- hit // never blocks: an idle worker has an empty channel
		return
	}
	w := &worker{hits: make(chan hitState, 1)}
	w.hits <- hit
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
	hits     chan hitState
	rendered []byte
	// buffer for reading bodies; start is what a Reply keeps of one.
	buffer, start []byte
}

func (c *workerPool) work(ctx context.Context, w *worker) {
	for hit := range w.hits {
		_ = c.perform(ctx, w, &hit) // recorded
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

func (c *workerPool) perform(ctx context.Context, w *worker, hit *hitState) error {
	if c.timeout != never {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, c.timeout, c.timedOut)
		defer cancel()
	}
	hit.sent = c.now()
	outcome, err := c.client.call(ctx, w, hit)
	done := c.now() // before the lock, which is not the server's fault
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.recordError(hit, err, done)
	} else {
		c.record(hit, outcome, done)
	}
	if c.finished(c.now()) || c.stepIsNext() {
		c.pacer.interrupt()
	}
	return err
}

func (c *workerPool) startClosed(ctx context.Context) {
	opening := rate.NewLimiter(openingRate, openingBurst)
	for i := range c.plan.Connections * max(c.plan.Streams, 1) {
		c.workers.Go(func() {
			w := &worker{}
			for opening.Wait(ctx) == nil { // again after each failure, which costs a connection
				if !c.workClosed(ctx, w, i%c.plan.Connections%len(c.endpoints)) {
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
		if c.perform(ctx, w, &hit) != nil {
			return true
		}
	}
}

func (c *workerPool) nextClosed(replica int) (hit hitState, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cancelled {
		return hit, false
	}
	return c.follow(replica, c.now())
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
