package loadgen

import (
	"context"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// Identical requests that are in a server together end at about the same time. The spread of their replies is the time
// by which three quarters have come, divided by the time of the first reply.
const (
	// spreadOfAQueue is the spread from which some requests have probably waited outside the server.
	spreadOfAQueue = 1.7
	// spreadOfAPool is the spread from which the replies have clearly come in three turns or more.
	spreadOfAPool = 2.5
)

// leastSpread returns the spread of the replies to n identical requests. If they seem to have queued it looks again,
// because a busy node also delays some replies now and then.
func (p *pileUpRun) leastSpread(ctx context.Context, hit drawnHit, n int) float64 {
	spread := p.spreadOfReplies(ctx, hit, n)
	if spread < spreadOfAQueue {
		return spread
	}
	return min(spread, p.spreadOfReplies(ctx, hit, n))
}

// keptBusy returns the step that gives the server time to start more workers, and then sends the hits at once again.
func (p *pileUpRun) keptBusy(ctx context.Context, hits []drawnHit) PileUpStep {
	step := PileUpStep{AtOnce: len(hits), Sent: len(hits), KeptBusy: true, From: p.now()}
	p.keepInFlight(ctx, hits)
	spread := p.leastSpread(ctx, hits[0], len(hits))
	step.Queued = spread >= spreadOfAQueue
	step.InTurns = spread >= spreadOfAPool
	step.Answered = p.stageForSample(ctx, hits, p.pace.connect)
	step.To = p.now()
	return step
}

// spreadOfReplies sends one hit n times at once, and returns the spread of the replies. It returns 0 if more than a
// quarter of the requests failed, because a refusal comes sooner than a page.
func (p *pileUpRun) spreadOfReplies(ctx context.Context, hit drawnHit, n int) float64 {
	sent := p.stage(ctx, slices.Repeat([]drawnHit{hit}, n), min(p.pace.connect, p.pace.longestWait))
	sent.close()
	threeQuarters := (3*n + 3) / 4
	if len(sent.took) < threeQuarters {
		return 0
	}
	slices.Sort(sent.took)
	return float64(sent.took[threeQuarters-1]) / float64(max(sent.took[0], 1))
}

// keepInFlight repeats each hit as soon as it is answered, for some seconds. A server behind a proxy sees no
// staged request, and starts more workers only while complete requests keep it busy.
func (p *pileUpRun) keepInFlight(ctx context.Context, hits []drawnHit) {
	end := p.now() + p.pace.busy
	var senders sync.WaitGroup
	for _, hit := range hits {
		senders.Go(func() {
			for p.now() < end && ctx.Err() == nil {
				answer, took := p.sendAlone(ctx, hit)
				if answer.Failing() || !answer.Replied { // a service in trouble gets no more
					return
				}
				sleep.For(ctx, p.pace.repeat-took)
			}
		})
	}
	senders.Wait()
}
