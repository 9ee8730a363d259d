package loadgen

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Second holds the figures of one second of load.
type Second struct {
	// From and At are its beginning and end since the run began. If the last second of a run is too short for a rate,
	// it includes the one before, which then comes twice.
	From, At time.Duration
	// Warmup is true if it began in the warm-up.
	Warmup bool
	// Planned and Started count the hits of this second, OK and Failed those that ended in it. Dropped hits are among
	// the failed.
	Planned, Started, OK, Failed int64
	// InFlight at the end of the second; Peak is the most at once.
	InFlight, Peak int64
	// Response times of the ok hits that ended in this second; nil: none did.
	P50, P99 *time.Duration
	// Times is the histogram of these, for RunTogether; nil unless there are other generators.
	Times []byte
}

// Result covers the hits planned in the window, which leaves out the warm-up, unless said otherwise.
type Result struct {
	// Started is the instant the schedule counts from.
	Started time.Time `json:"started"`
	// Warmup came before the window.
	Warmup time.Duration `json:"warmup_ns"`
	// Window ends with the scenario or the interruption.
	Window time.Duration `json:"window_ns"`
	// Complete is false if the schedule, or the hits in flight after it, were interrupted.
	Complete bool `json:"complete"`
	// ClosedLoop is true if there was no schedule: then Offered is Achieved, and there is no lag.
	ClosedLoop bool `json:"closed_loop"`
	// Offered is hits planned per second, Achieved hits started. Throughput is hits that ended ok in the window, per
	// second: compare it with Offered. 0 if the window is empty.
	Offered    float64 `json:"offered_hits_per_second"`
	Achieved   float64 `json:"achieved_hits_per_second"`
	Throughput float64 `json:"throughput_hits_per_second"`
	// Outcomes counts each of the Hits once.
	Hits     int64             `json:"hits"`
	Outcomes map[Outcome]int64 `json:"outcomes"`
	// Errors holds the first error of each outcome, if there was one.
	Errors map[Outcome]string `json:"first_errors,omitempty"`
	// Invalid says why the run can't be judged, say because the generator was throttled. Empty: it can.
	Invalid []string `json:"invalid,omitempty"`
	// Blamed are the generators of RunTogether that Invalid names, from 0.
	Blamed []int `json:"-"`
	// Notes are warnings that leave the run valid.
	Notes []string `json:"notes,omitempty"`
	// TooLittle says that a command or visits sent fewer hits than planned, which the service may have slowed down.
	// Empty: they did not.
	TooLittle string `json:"too_little_load,omitempty"`
	// Command is the program that sent the hits; empty: Plimsoll did. It measures from the actual start of a hit.
	Command string `json:"command,omitempty"`
	// Uncounted: nobody knows which hits there were; see Plan.Uncounted.
	Uncounted bool `json:"uncounted,omitempty"`
	// MaxInFlight is the most hits in flight at once.
	MaxInFlight int64 `json:"max_in_flight"`
	// ReplicaOK counts ok hits in the order of Plan.Addresses.
	ReplicaOK []int64 `json:"replica_hits_ok"`
	// Response is done − planned of every hit but the late ones: what SLOs are judged on. Failed hits are censored, at
	// the timeout or later, so p99 is the time within which 99% of the planned hits were answered as expected.
	Response Distribution `json:"response"`
	// Service is done − sent, and Wait first byte − sent, of ok hits.
	Service Distribution `json:"service"`
	Wait    Distribution `json:"wait"`
	// Lag is sent − planned, the generator's own, late hits included. Empty in a closed loop.
	Lag Distribution `json:"lag"`
	// ByOutcome is done − planned as measured, nothing censored.
	ByOutcome map[Outcome]Distribution `json:"response_by_outcome"`
	// Stages lists the stages that reach into the window.
	Stages []StageResult `json:"stages"`
	// Kinds is in the order of the scenario file.
	Kinds []KindResult `json:"kinds"`
	// Generator includes warm-up and drain.
	Generator GeneratorUse `json:"generator"`
	// Remote says where the generator ran; nil: in this process.
	Remote *Remote `json:"remote,omitempty"`
	// LateLogin is how a log-in during the load failed or came too late, so that the service may have refused hits. Empty: none did.
	LateLogin string `json:"late_login,omitempty"`
	// NewCookies is nil if no reply set a new cookie, and for gRPC and a command.
	NewCookies *NewCookies `json:"new_cookies,omitempty"`
	// Answers to one hit of each kind, in the order of the scenario file, if Plan.Once asked for them. Else only the answer to the
	// log-in or setup that failed, so that the load did not begin.
	Answers []Answer `json:"answers,omitempty"`
	// Queue is nil unless the plan had a QueueStep.
	Queue *QueueResult `json:"queue,omitempty"`
}

// Remote is a generator on another machine.
type Remote struct {
	// Place names its Pod and node.
	Place string `json:"place"`
	// ClockOffset is how far its clock was ahead of this machine's, give or take ClockWithin; nil: not measured. Times
	// in the Result are by this machine's clock.
	ClockOffset *time.Duration `json:"clock_offset_ns"`
	ClockWithin *time.Duration `json:"clock_within_ns"`
}

// StageResult covers the hits planned in one stage.
type StageResult struct {
	// Number of the stage in the scenario, from 0.
	Number int `json:"stage"`
	// Window is how much of the stage was run and judged.
	Window time.Duration `json:"window_ns"`
	// As in Result, over this window.
	Offered    float64           `json:"offered_hits_per_second"`
	Throughput float64           `json:"throughput_hits_per_second"`
	Outcomes   map[Outcome]int64 `json:"outcomes"`
	Response   Distribution      `json:"response"`
}

// KindResult covers the hits of one kind.
type KindResult struct {
	Name string `json:"name"`
	// Visit is the name of the visit that this kind is a step of. Each hit that is not ok has ended its visit.
	Visit    string            `json:"visit,omitempty"`
	Outcomes map[Outcome]int64 `json:"outcomes"`
	// Statuses counts the replies by status of HTTP or gRPC.
	Statuses map[int]int64 `json:"statuses"`
	// Unexpected is the first reply that was not ok; nil: none. FirstError is that of the first hit without a reply.
	// Both may come from the warm-up.
	Unexpected *Reply       `json:"first_unexpected_reply,omitempty"`
	FirstError string       `json:"first_error,omitempty"`
	Response   Distribution `json:"response"`
	// ErrorPages counts the replies that failed as scenarios.LoginPage or scenarios.GraphQLErrors.
	ErrorPages map[string]int64 `json:"error_pages,omitempty"`
	// Redirected counts the hits whose redirects were followed. RedirectedTo is set if the first one ended at a
	// log-in page, as redact.LoginPage returns it.
	Redirected   int64  `json:"redirected,omitempty"`
	RedirectedTo string `json:"redirected_to,omitempty"`
}

type runStats struct {
	started time.Time
	// late is how long after started the first hit could be sent.
	late time.Duration
	// ended is when the schedule ended or was interrupted.
	ended    time.Duration
	complete bool
	// busy is as in ending, of the engine that was busy least.
	busy          time.Duration
	maxInFlight   int64
	before, after processCounters
}

func summarize(plan Plan, recorders []*recorder, ran runStats) Result {
	sum := foldRecorders(plan, recorders)
	window := max(ran.ended-plan.Scenario.Warmup, 0)
	r := Result{
		Started: ran.started, Warmup: plan.Scenario.Warmup, Window: window,
		Complete: ran.complete, ClosedLoop: plan.Closed,
		Offered:     perSecond(sum.planned, window),
		Achieved:    perSecond(sum.started, window),
		Throughput:  perSecond(sum.okInWindow, window),
		Hits:        sum.planned,
		Outcomes:    map[Outcome]int64{},
		MaxInFlight: ran.maxInFlight,
		ReplicaOK:   sum.replicaOK,
		Service:     knownDistribution(sum.service),
		Wait:        knownDistribution(sum.wait),
		Lag:         knownDistribution(sum.lag),
		ByOutcome:   map[Outcome]Distribution{},
		Stages:      stageResults(plan, sum, ran.ended),
		Kinds:       kindResults(plan, sum),
		Generator:   ran.after.since(ran.before),
	}
	r.Response = responses(sum)
	for i := range outcomeCount {
		if n := sum.outcomes[i].total(); n > 0 {
			r.Outcomes[i.outcome()] = n
			r.ByOutcome[i.outcome()] = knownDistribution(sum.outcomes[i])
		}
	}
	r.Invalid = invalidReasons(plan, r)
	if plan.Closed && (float64(ran.busy) > maxBusyRatio*float64(ran.ended) || r.Generator.Cores > maxCPURatio*float64(r.Generator.Allowed)) {
		r.Notes = append(r.Notes, "the generator sent as fast as it could, so the service may handle more")
	}
	return r
}

func foldRecorders(plan Plan, recorders []*recorder) *recorder {
	sum := newRecorder(plan)
	for _, r := range recorders {
		sum.merge(r)
	}
	return sum
}

// merge adds everything but seconds.
func (r *recorder) merge(other *recorder) {
	for i := range r.outcomes {
		r.outcomes[i].merge(other.outcomes[i])
	}
	r.service.merge(other.service)
	r.wait.merge(other.wait)
	r.lag.merge(other.lag)
	mergeTallies(r.stages, other.stages)
	mergeTallies(r.kinds, other.kinds)
	for i, statuses := range other.statuses {
		for status, n := range statuses {
			r.statuses[i][status] += n
		}
	}
	for i := range r.replicaOK {
		r.replicaOK[i] += other.replicaOK[i]
	}
	r.planned += other.planned
	r.started += other.started
	r.okInWindow += other.okInWindow
}

func mergeTallies(all, others []tally) {
	for i, other := range others {
		all[i].planned += other.planned
		all[i].okEnded += other.okEnded
		for o, n := range other.outcomes {
			all[i].outcomes[o] += n
		}
		all[i].known.merge(other.known)
		all[i].censored.merge(other.censored)
		if other.least > 0 && (all[i].least == 0 || other.least < all[i].least) {
			all[i].least = other.least
		}
	}
}

func responses(sum *recorder) Distribution {
	d := newDistribution(fineDigits)
	for i := range outcomeCount {
		switch i {
		case outcomeOK:
			d.addKnown(sum.outcomes[i])
		case outcomeLate: // says nothing about the service
		default:
			d.addCensored(sum.outcomes[i], leastWait(i, 0, sum.timeout))
		}
	}
	return d
}

func (t *tally) responses() Distribution {
	d := newDistribution(coarseDigits)
	d.addKnown(t.known)
	d.addCensored(t.censored, t.least)
	return d
}

func (t *tally) counts() map[Outcome]int64 {
	counts := map[Outcome]int64{}
	for i, n := range t.outcomes {
		if n > 0 {
			counts[outcomeIndex(i).outcome()] = n
		}
	}
	return counts
}

func knownDistribution(h histogram) Distribution { return Distribution{known: h, all: h} }

func stageResults(plan Plan, sum *recorder, ended time.Duration) []StageResult {
	var all []StageResult
	var start time.Duration
	for i, stage := range plan.Scenario.Stages {
		from, to := max(start, plan.Scenario.Warmup), min(start+stage.For, ended)
		start += stage.For
		if to <= from {
			continue
		}
		t := &sum.stages[i]
		all = append(all, StageResult{
			Number: i, Window: to - from,
			Offered: perSecond(t.planned, to-from), Throughput: perSecond(t.okEnded, to-from),
			Outcomes: t.counts(), Response: t.responses(),
		})
	}
	return all
}

func kindResults(plan Plan, sum *recorder) []KindResult {
	var all []KindResult
	for i, hit := range plan.Traffic.Hits {
		t := &sum.kinds[i]
		all = append(all, KindResult{
			Name: hit.Name, Visit: hit.Visit, Outcomes: t.counts(), Statuses: sum.statuses[i], Response: t.responses(),
		})
	}
	return all
}

func perSecond(n int64, window time.Duration) float64 {
	if window <= 0 {
		return 0
	}
	return float64(n) / window.Seconds()
}

// maxLag is the largest p99 of lag that leaves a run valid: 1 ms, or 10% of the tightest response-time SLO if that is
// more.
func maxLag(tightest time.Duration) time.Duration { return max(time.Millisecond, tightest/10) }

// A throttled period stops the generator for up to 0.1 s. More of them would reach the p99.
const maxThrottledRatio = 0.01

// With a larger share of its cores in use, the generator takes stamps late, whatever lag says.
const maxCPURatio = 0.95

// A closed loop that is busy for a larger share of its time is limited by the generator, not by the service.
const maxBusyRatio = 0.95

// With a larger share of late hits, the service was tested with less load than planned.
const maxLateRatio = 0.005

// invalidReasons lists only the generator's own faults. After dropped hits, timeouts and errors the run is valid and
// failed.
func invalidReasons(plan Plan, r Result) []string {
	var all []string
	add := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	if lag, ok := r.Lag.Quantile(0.99); ok && lag.Time > maxLag(plan.TightestSLO) {
		add("requests were sent late: lag p99 %s is above %s%s",
			units.Time(lag.Time), units.Time(maxLag(plan.TightestSLO)), waitedForCPU(r.Generator))
	}
	if n := r.Outcomes[Late]; float64(n) > maxLateRatio*float64(r.Hits) {
		add("%s of %s requests were not sent because the generator was too late for them%s",
			formatCount(n), formatCount(r.Hits), waitedForCPU(r.Generator))
	}
	if g := r.Generator; g.Periods != nil && g.ThrottledPeriods != nil &&
		float64(*g.ThrottledPeriods) > maxThrottledRatio*float64(*g.Periods) {
		add("the generator was throttled by its own CPU quota in %d of %d periods", *g.ThrottledPeriods, *g.Periods)
	}
	if g := r.Generator; !r.ClosedLoop && g.Cores > maxCPURatio*float64(g.Allowed) {
		add("the generator was out of CPU: it used %.2f of %d cores", g.Cores, g.Allowed)
	}
	if n := r.Outcomes[generatorExhausted]; n > 0 {
		add("%s requests could not be sent: the generator had no ephemeral port or file descriptor left", formatCount(n))
	}
	if n := sumOf(r.Outcomes); n != r.Hits {
		add("%s requests were planned but %s have an outcome: the generator lost count", formatCount(r.Hits), formatCount(n))
	}
	return all
}

func waitedForCPU(g GeneratorUse) string {
	if g.RunDelay == nil || *g.RunDelay < g.CPU/10 {
		return ""
	}
	return fmt.Sprintf(" (its threads waited %s for a CPU and ran for %s)", units.Time(*g.RunDelay), units.Time(g.CPU))
}

func sumOf(outcomes map[Outcome]int64) int64 {
	sum := int64(0)
	for _, n := range outcomes {
		sum += n
	}
	return sum
}
