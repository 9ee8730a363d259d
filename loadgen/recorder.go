package loadgen

import (
	"cmp"
	"time"
)

// notSent is hitRecord.sent of a hit that was never sent, and firstByte of one without a reply.
const notSent time.Duration = -1

// hitRecord has times since the start of the run.
type hitRecord struct {
	// kind indexes traffic.kinds, replica Plan.Addresses (−1: not known), stage Scenario.Stages.
	kind, replica, stage int
	outcome              outcomeIndex
	status               int // of the reply, if there was one
	planned              time.Duration
	// sent is as in hitState. For a late hit it is when it was given up, so that a stall of the generator shows in lag.
	sent time.Duration
	// done is when the outcome was known.
	firstByte, done time.Duration
}

// recorder belongs to one engine. It takes no locks and does not allocate, however long the run.
//
// Each planned hit needs plan, start unless it is late or dropped, and record. Call tick at least once a second.
type recorder struct {
	// The judged window lies between warmup and end, which is the end of the scenario or the interruption.
	warmup, end time.Duration
	// timeout of a hit; the length of the scenario if it has none.
	timeout time.Duration
	closed  bool
	// part: other generators have the rest of the load, and their seconds are still to be added.
	part bool
	// Of hits planned in the window: done − planned by outcome; done − sent and firstByte − sent of ok hits; sent −
	// planned.
	outcomes           [outcomeCount]histogram
	service, wait, lag histogram
	stages, kinds      []tally
	// statuses counts the replies of each kind by status.
	statuses []map[int]int64
	// ending is the stage of the latest done.
	stageEnds []time.Duration
	ending    int
	replicaOK []int64
	// planned and started count hits planned in the window; okInWindow counts ok hits that ended in it.
	planned, started, okInWindow int64
	inFlight                     int64
	seconds
}

// tally counts the hits of one stage or kind.
type tally struct {
	planned  int64
	outcomes [outcomeCount]int64
	// okEnded counts ok hits that ended during the stage.
	okEnded int64
	// known holds the response times of ok hits, censored the least times of the others, least the smallest of those
	// (0: none).
	known, censored histogram
	least           time.Duration
}

func newTallies(n int) []tally {
	all := make([]tally, n)
	for i := range all {
		all[i].known, all[i].censored = newHistogram(coarseDigits), newHistogram(coarseDigits)
	}
	return all
}

func newRecorders(plan Plan, n int) []*recorder {
	all := make([]*recorder, n)
	for i := range all {
		all[i] = newRecorder(plan)
	}
	return all
}

func newRecorder(plan Plan) *recorder {
	r := &recorder{
		warmup:    plan.Scenario.Warmup,
		end:       plan.Scenario.Duration(),
		timeout:   plan.Traffic.Timeout,
		closed:    plan.Closed,
		part:      plan.Of > 1,
		service:   newHistogram(fineDigits),
		wait:      newHistogram(fineDigits),
		lag:       newHistogram(fineDigits),
		stages:    newTallies(len(plan.Scenario.Stages)),
		kinds:     newTallies(len(plan.Traffic.Hits)),
		statuses:  make([]map[int]int64, len(plan.Traffic.Hits)),
		replicaOK: make([]int64, max(len(plan.Addresses), 1)),
		seconds:   newSeconds(),
	}
	for i := range r.outcomes {
		r.outcomes[i] = newHistogram(fineDigits)
	}
	for i := range r.statuses {
		r.statuses[i] = map[int]int64{}
	}
	r.timeout = cmp.Or(r.timeout, r.end)
	var end time.Duration
	for _, stage := range plan.Scenario.Stages {
		end += stage.For
		r.stageEnds = append(r.stageEnds, end)
	}
	return r
}

func (r *recorder) plan(at time.Duration, stage int) {
	r.tick(at)
	r.current.planned++
	if at >= r.warmup {
		r.planned++
		r.stages[stage].planned++
	}
}

func (r *recorder) start(planned time.Duration) {
	r.inFlight++
	r.current.started++
	r.current.peak = max(r.current.peak, r.inFlight)
	if planned >= r.warmup {
		r.started++
	}
}

func (r *recorder) record(h hitRecord) {
	r.tick(h.done)
	if h.outcome != outcomeDropped && h.outcome != outcomeLate {
		r.inFlight--
	}
	response := h.done - h.planned
	r.countEnd(h, response)
	if h.planned < r.warmup {
		return
	}
	r.outcomes[h.outcome].record(response)
	if h.sent != notSent && !r.closed {
		r.lag.record(h.sent - h.planned)
	}
	if h.outcome == outcomeOK {
		r.recordOK(h)
	}
	waited := leastWait(h.outcome, response, r.timeout)
	r.stages[h.stage].record(h.outcome, response, waited)
	r.kinds[h.kind].record(h.outcome, response, waited)
	if h.outcome.replied() {
		r.statuses[h.kind][h.status]++
	}
}

func (r *recorder) recordOK(h hitRecord) {
	r.service.record(h.done - h.sent)
	if h.firstByte != notSent {
		r.wait.record(h.firstByte - h.sent)
	}
	if uint(h.replica) < uint(len(r.replicaOK)) {
		r.replicaOK[h.replica]++
	}
}

// countEnd counts a hit in the second, the stage and the window in which it ended.
func (r *recorder) countEnd(h hitRecord, response time.Duration) {
	if h.outcome != outcomeOK {
		if h.outcome != outcomeLate {
			r.current.failed++
		}
		return
	}
	r.current.ok++
	r.current.response.record(response)
	for r.ending < len(r.stageEnds)-1 && h.done >= r.stageEnds[r.ending] {
		r.ending++
	}
	if h.done >= r.warmup && h.done < r.end {
		r.okInWindow++
		r.stages[r.ending].okEnded++
	}
}

func (t *tally) record(outcome outcomeIndex, response, waited time.Duration) {
	t.outcomes[outcome]++
	switch outcome {
	case outcomeOK:
		t.known.record(response)
	case outcomeLate: // says nothing about the service
	default:
		t.noteCensored(waited)
	}
}

func (t *tally) noteCensored(waited time.Duration) {
	t.censored.record(waited)
	if t.least == 0 || waited < t.least {
		t.least = waited
	}
}

// leastWait is the least time that a hit waited in vain.
//
// If failures counted as responses, a refused connection (0.1 ms) would improve the percentiles of a service that is
// down. Without them only survivors would be judged. So a failed hit is censored at the timeout, or later if it failed
// later: "p99 < 200 ms" means that 99% of the planned hits were answered as expected within 200 ms. An unfinished hit
// might still have been answered, so it is censored at the time it waited. (Beyer et al., Site Reliability Engineering,
// ch. 6; Tene, "How NOT to measure latency".)
func leastWait(outcome outcomeIndex, response, timeout time.Duration) time.Duration {
	if outcome == outcomeUnfinished {
		return response
	}
	return max(response, timeout)
}

// stopAt ends the window early, after an interruption.
func (r *recorder) stopAt(at time.Duration) { r.end = min(r.end, at) }

// seconds passes the figures of each second from an engine to forwardSeconds.
//
// Each second the engine swaps current for an empty one, and never waits. If the reader is slow, current counts on: two
// seconds may become one, but no hit is lost.
type seconds struct {
	current *second
	// finish closes full. Both have room for every second there is.
	full, empty chan *second
}

type second struct {
	// number from 0. from is set in merged seconds only.
	number               int64
	from, until          time.Duration
	planned, started, ok int64
	failed               int64
	// inFlight at the end; peak is the most at once.
	inFlight, peak int64
	// response times of the ok hits that ended in it.
	response histogram
}

// One for the engine to fill, the others for a slow reader.
const secondBuffers = 4

func newSeconds() seconds {
	s := seconds{full: make(chan *second, secondBuffers), empty: make(chan *second, secondBuffers)}
	for range secondBuffers {
		s.empty <- &second{response: newHistogram(coarseDigits)}
	}
	s.current = <-s.empty
	return s
}

// tick passes on every second that ended before now.
func (r *recorder) tick(now time.Duration) {
	if number := int64(now / time.Second); number > r.current.number {
		r.handOver(number)
	}
}

func (r *recorder) handOver(number int64) {
	select {
	case next := <-r.empty:
		r.current.inFlight = r.inFlight
		r.current.until = time.Duration(r.current.number+1) * time.Second
		r.full <- r.current
		r.current = next
		r.current.clear(number, r.inFlight)
	default:
		r.current.number = number
	}
}

// finish passes on the last second. Nothing may be recorded after it.
func (r *recorder) finish(now time.Duration) {
	r.tick(now - 1) // a run that ends with a second begins no other
	r.current.inFlight, r.current.until = r.inFlight, now
	r.full <- r.current
	close(r.full)
}

func (s *second) clear(number, inFlight int64) {
	s.response.reset()
	*s = second{number: number, inFlight: inFlight, peak: inFlight, response: s.response}
}

// A shorter last second is added to the one before: one hit in 0.4 ms would be 2,500 hits/s.
const minSecond = time.Second / 2

// forwardSeconds merges the seconds of all recorders until they have finished. maxInFlight adds the peaks of the
// engines in a second, so it may be a little too high.
func forwardSeconds(recorders []*recorder, onSecond func(Second)) (maxInFlight int64) {
	heads := make([]*second, len(recorders))
	inFlight := make([]int64, len(recorders))
	merged, before := &second{response: newHistogram(coarseDigits)}, &second{response: newHistogram(coarseDigits)}
	for number := int64(0); ; number++ {
		open := false
		merged.clear(number, 0)
		for i, r := range recorders {
			if heads[i] == nil {
				heads[i] = <-r.full
			}
			head := heads[i]
			open = open || head != nil
			if head == nil || head.number > number {
				merged.inFlight += inFlight[i]
				merged.peak += inFlight[i]
				continue
			}
			merged.add(head)
			inFlight[i], heads[i] = head.inFlight, nil
			r.empty <- head
		}
		if !open {
			return maxInFlight
		}
		maxInFlight = max(maxInFlight, merged.peak)
		merged.follow(before)
		if !recorders[0].part {
			merged.lengthen(before)
		}
		if onSecond != nil {
			row := merged.public(recorders[0].warmup)
			if recorders[0].part {
				row.Times = merged.response.pack()
			}
			onSecond(row)
		}
		merged, before = before, merged
	}
}

func (s *second) follow(before *second) {
	if s.until == 0 { // no engine had anything to report
		s.until = time.Duration(s.number+1) * time.Second
	}
	s.from = before.until
}

// lengthen adds the second before if s is too short.
func (s *second) lengthen(before *second) {
	if s.number == 0 || s.until-s.from >= minSecond {
		return
	}
	inFlight := s.inFlight
	s.add(before)
	s.from, s.inFlight = before.from, inFlight
}

func (s *second) add(other *second) {
	s.addCounts(other)
	s.response.merge(other.response)
}

func (s *second) addCounts(other *second) {
	s.until = max(s.until, other.until)
	s.planned += other.planned
	s.started += other.started
	s.ok += other.ok
	s.failed += other.failed
	s.inFlight += other.inFlight
	s.peak += other.peak
}

// addRow adds what another generator told.
func (s *second) addRow(row Second) error {
	s.addCounts(&second{until: row.At, planned: row.Planned, started: row.Started, ok: row.OK, failed: row.Failed, inFlight: row.InFlight, peak: row.Peak})
	return s.response.unpack(row.Times)
}

func (s *second) public(warmup time.Duration) Second {
	out := Second{
		From: s.from, At: s.until, Warmup: s.from < warmup,
		Planned: s.planned, Started: s.started, OK: s.ok, Failed: s.failed, InFlight: s.inFlight, Peak: s.peak,
	}
	times := Distribution{known: s.response, all: s.response}
	if p50, ok := times.Quantile(0.5); ok {
		p99, _ := times.Quantile(0.99)
		out.P50, out.P99 = &p50.Time, &p99.Time
	}
	return out
}
