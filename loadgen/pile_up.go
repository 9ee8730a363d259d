package loadgen

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

// PileUp says when how many requests were in flight at once, so that memory can be read for those times.
type PileUp struct {
	// Share is the part of the hits' weights, from 0 to 1, that belongs to the kinds that were sent.
	Share float64 `json:"share"`
	// Steps has the steps that finished, by rising AtOnce.
	Steps []PileUpStep `json:"steps"`
}

// PileUpStep is one level of a pile-up.
type PileUpStep struct {
	// AtOnce requests were in flight together. The step with 1 sends many, one after the other.
	AtOnce int `json:"at_once"`
	// Sent counts the requests of the step, Answered those whose reply was as expected.
	Sent     int `json:"sent"`
	Answered int `json:"answered"`
	// KeptBusy marks a step that repeats the one before it, because those requests were not in the server together.
	// It keeps them in flight for some seconds, so that the server starts more workers if it can.
	KeptBusy bool `json:"kept_busy,omitempty"`
	// Queued is true if some requests still seemed to wait outside the server after that, and InTurns if identical
	// requests were clearly answered a few at a time.
	Queued  bool `json:"queued,omitempty"`
	InTurns bool `json:"in_turns,omitempty"`
	// From and To are its beginning and end since Result.Started.
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
}

// pileUpPace holds the times of a pile-up.
type pileUpPace struct {
	// timing bounds the time in which the kinds are timed, control that of the first step.
	timing, control time.Duration
	// Staged hits wait for wait, and for waitEach times their number, but never longer than longestWait.
	wait, waitEach, longestWait time.Duration
	// connect is the wait of staged hits if the server has started its workers already.
	connect time.Duration
	// A server is kept busy for the time of busy. Each sender then begins one hit per repeat at most.
	busy, repeat time.Duration
	// quiet is the time without a reply after which the server seems to wait for our idle connections.
	quiet time.Duration
	// still is the time after the last reply of a step, in which memory is sampled.
	still time.Duration
	// deadline ends the steps. It counts from Result.Started.
	deadline time.Duration
}

func usualPileUpPace() pileUpPace {
	return pileUpPace{
		timing:  5 * time.Second,
		control: 4 * time.Second,
		// Apache prefork forks 1, 2, 4 and 8 workers in successive seconds.
		// The odd tenth keeps the wait from ending together with a header timeout of whole seconds.
		wait:        1100 * time.Millisecond,
		waitEach:    250 * time.Millisecond,
		longestWait: 7900 * time.Millisecond,
		connect:     200 * time.Millisecond,
		busy:        scenarios.KeptBusyFor,
		repeat:      10 * time.Millisecond,
		quiet:       500 * time.Millisecond,
		still:       1200 * time.Millisecond,
		// With the teardown, this makes 50 seconds: a load Pod that is silent for a minute counts as lost.
		deadline: 45 * time.Second,
	}
}

const pileUpTeardownWithin = 5 * time.Second

// checkPileUp refuses a pile-up that can't be staged.
func checkPileUp(plan Plan) error {
	switch t := plan.Traffic; {
	case plan.PileUp == 0:
		return nil
	case plan.PileUp < 0:
		return fmt.Errorf("a pile-up of %d requests; it needs at least 1", plan.PileUp)
	case !plan.Once || plan.Volley:
		return errors.New("a pile-up can't be part of a load or a volley")
	case t.Queue != nil || len(t.Command) > 0 || t.Protocol == scenarios.GRPCP:
		return errors.New("a pile-up needs HTTP requests; gRPC, a command and a queue can't be staged")
	}
	return nil
}

// pileUpRun sends the steps of one pile-up.
type pileUpRun struct {
	pace    pileUpPace
	started time.Time
	traffic *traffic
	replica *stagingClient
	// timeout is for a hit once it is complete.
	timeout time.Duration
	// sent numbers the hits for their templates.
	sent atomic.Int64
}

func runPileUp(ctx context.Context, plan Plan, r Result, pace pileUpPace) (Result, error) {
	t, err := newTraffic(plan.Traffic)
	if err != nil {
		return Result{}, err
	}
	replica, err := newStagingClient(plan, t.secrets)
	if err != nil {
		return Result{}, err
	}
	steps, cancel := context.WithDeadline(ctx, r.Started.Add(pace.deadline))
	defer cancel()
	around, failed, err := t.begin(steps, plan)
	if r.Answers, r.Complete = failed, ctx.Err() == nil; err != nil || failed != nil {
		return r, err
	}
	defer around.close()
	around.close() // an idle connection may hold a worker
	if t.login != nil {
		t.login.close()
	}

	p := &pileUpRun{pace: pace, started: r.Started, traffic: t, replica: replica}
	p.timeout = max(plan.Traffic.Timeout, onceWithin)
	mix := withoutStaticFiles(p.timeKinds(steps, readingKinds(t, plan.Traffic.Hits)))
	r.PileUp = &PileUp{Share: shareOf(mix, plan.Traffic.Hits)}
	if len(mix) > 0 {
		r.PileUp.Steps = p.steps(steps, drawSmoothly(mix, plan.PileUp, t.rows))
	}
	r.Complete = ctx.Err() == nil

	// As after a load, an interruption does not leave behind what the setup has made.
	ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), pileUpTeardownWithin)
	defer cancel()
	r.Answers = around.sendAll(ending, t, t.teardown)
	return r, nil
}

// pileUpLevels returns how many hits each step has in flight.
func pileUpLevels(most int) []int {
	return slices.Compact([]int{1, max(most/4, 1), max(most/2, 1), most})
}

// steps leaves out the step that ctx ends, and those after it.
func (p *pileUpRun) steps(ctx context.Context, hits []drawnHit) []PileUpStep {
	var finished []PileUpStep
	for _, atOnce := range pileUpLevels(len(hits)) {
		var step PileUpStep
		if atOnce == 1 {
			step = p.oneByOne(ctx, hits)
		} else {
			step = p.together(ctx, hits[:atOnce])
		}
		if ctx.Err() != nil {
			return finished
		}
		finished = append(finished, step)
	}
	last := len(finished) - 1
	if last > 0 && p.leastSpread(ctx, hits[0], len(hits)) >= spreadOfAQueue {
		finished = append(finished, p.keptBusy(ctx, hits))
	}
	if ctx.Err() != nil { // the largest step proves nothing without the check
		return finished[:last]
	}
	return finished
}

// oneByOne is the control: it makes as much garbage as the largest step, with one hit in flight.
func (p *pileUpRun) oneByOne(ctx context.Context, hits []drawnHit) PileUpStep {
	step := PileUpStep{AtOnce: 1, From: p.now()}
	for _, hit := range hits {
		step.Sent++
		if a, _ := p.sendAlone(ctx, hit); a.Expected {
			step.Answered++
		}
		if ctx.Err() != nil || p.now()-step.From > p.pace.control {
			break
		}
	}
	sleep.For(ctx, p.pace.still)
	step.To = p.now()
	return step
}

// sendAlone returns how long the hit took, without the time to connect.
func (p *pileUpRun) sendAlone(ctx context.Context, hit drawnHit) (Answer, time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	staged := p.replica.newHit(nil)
	defer staged.close()
	a := staged.send(ctx, &p.traffic.kinds[hit.kind], p.nextValues(hit))
	return a, time.Since(staged.completed)
}

// together has the hits in flight at once, after a wait in which a server that sees them can start its workers.
func (p *pileUpRun) together(ctx context.Context, hits []drawnHit) PileUpStep {
	step := PileUpStep{AtOnce: len(hits), Sent: len(hits), From: p.now()}
	step.Answered = p.stageForSample(ctx, hits, p.pace.wait+time.Duration(len(hits))*p.pace.waitEach)
	step.To = p.now()
	return step
}

// stageForSample stages the hits, leaves time for a sample of the memory, and returns how many were answered.
// It tries once more if the server drops hits that wait. Later steps keep the shorter wait.
func (p *pileUpRun) stageForSample(ctx context.Context, hits []drawnHit, wait time.Duration) int {
	sent := p.stage(ctx, hits, min(wait, p.pace.longestWait))
	if sent.droppedAfter != nil && ctx.Err() == nil {
		sent.close()
		p.pace.longestWait = *sent.droppedAfter / 2
		sent = p.stage(ctx, hits, min(wait, p.pace.longestWait))
	}
	sleep.For(ctx, p.pace.still)
	sent.close()
	return len(sent.took)
}

// stagedHits are what came of hits that were completed together.
type stagedHits struct {
	// took has the response time of each hit whose reply was as expected.
	took []time.Duration
	// idle are the hits whose connections stay open until close.
	idle   []*stagedHit
	cancel context.CancelFunc
	// droppedAfter is how long the server let the hits wait; nil if it dropped none.
	droppedAfter *time.Duration
}

func (s stagedHits) close() {
	closeHits(s.idle)
	s.cancel()
}

// stage holds back the ends of the hits for the time of wait, and then completes all of them.
func (p *pileUpRun) stage(ctx context.Context, hits []drawnHit, wait time.Duration) stagedHits {
	sending, cancel := context.WithTimeout(ctx, wait+p.timeout)
	gate := newGate(wait)
	defer gate.open()
	ended := make(chan endedHit)
	for _, hit := range hits {
		staged := p.replica.newHit(gate)
		v := p.nextValues(hit)
		go func() {
			answer := staged.send(sending, &p.traffic.kinds[hit.kind], v)
			ended <- endedHit{staged, answer, time.Since(staged.completed)}
		}()
	}
	sent := p.collect(ended, len(hits))
	sent.cancel = cancel
	sent.droppedAfter = gate.droppedAfter.Load()
	return sent
}

type endedHit struct {
	hit    *stagedHit
	answer Answer
	took   time.Duration
}

// collect waits for n hits, and leaves their connections open. An open connection keeps its
// worker alive until memory is sampled. But a fixed pool needs that worker for the next hit: so when the replies
// stop, collect closes the idle connections, and from then on each after its reply.
func (p *pileUpRun) collect(ended <-chan endedHit, n int) (sent stagedHits) {
	var quiet <-chan time.Time
	for starved := false; n > 0; {
		select {
		case e := <-ended:
			n--
			sent.idle = append(sent.idle, e.hit)
			quiet = time.After(p.pace.quiet)
			if e.answer.Expected {
				sent.took = append(sent.took, e.took)
			}
		case <-quiet:
			starved = true
		}
		if starved {
			closeHits(sent.idle)
			sent.idle = nil
		}
	}
	return sent
}

func closeHits(all []*stagedHit) {
	for _, hit := range all {
		hit.close()
	}
}

func (p *pileUpRun) nextValues(hit drawnHit) values {
	return p.traffic.values(hit.kind, hit.row, p.sent.Add(1)-1)
}

func (p *pileUpRun) now() time.Duration { return time.Since(p.started) }
