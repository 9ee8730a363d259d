package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen/external"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	// commandStart is how long a command may take until its first hit: a JVM starts, and a test logs in.
	commandStart = time.Minute
	// commandTail is how much longer than the scenario a command is told to run: its time may count from its own start.
	// Hits after the end count for nothing.
	commandTail = 3 * time.Second
	// commandMayLack is how much of the end may be missing.
	commandMayLack = time.Second
	// maxRateError is how far the rate of a command may be from the plan.
	maxRateError = 0.05
	// maxKinds is how many names of hits are told apart: some programs name a hit by its whole URL.
	maxKinds = 20
)

// runCommand has a program send the hits, and records the rows that it writes about them.
func runCommand(ctx context.Context, plan Plan, secrets *redact.Filter) (Result, error) {
	command, err := newCommand(plan)
	if err != nil {
		return Result{}, err
	}
	if plan.Once {
		_, err := exec.LookPath(command.Words[0])
		return Result{Started: time.Now(), Complete: err == nil}, err
	}
	if plan.Begin != nil {
		at, err := plan.Begin(ctx)
		if err != nil || !sleep.For(ctx, time.Until(at)) {
			return Result{Started: time.Now()}, nil // it was cancelled
		}
	}
	if plan.Uncounted {
		return runUncounted(ctx, plan, command, secrets)
	}
	plan.Closed, plan.Traffic.Hits = true, nil // no schedule that it was late for
	running, end := context.WithCancel(ctx)
	defer end()
	rows := &hitRows{plan: plan, recorder: newRecorder(plan),
		failures: failures{secrets: func() *redact.Filter { return secrets }, onReply: plan.OnReply}}
	tooLate := time.AfterFunc(commandStart, end)
	defer tooLate.Stop()
	before := readProcessCounters()
	ended, err := external.Run(running, command, func(from io.Reader) error {
		return rows.read(from, tooLate)
	})
	if err != nil {
		return Result{}, err
	}
	return rows.result(ctx, ended, before), nil
}

// runUncounted has a program make work of any kind. The window is the time that it runs.
func runUncounted(ctx context.Context, plan Plan, command external.Command, secrets *redact.Filter) (Result, error) {
	running, end := context.WithTimeout(ctx, plan.Scenario.Duration()+2*commandTail+plan.Grace)
	defer end()
	r := Result{Started: time.Now(), Warmup: plan.Scenario.Warmup, ClosedLoop: true, Uncounted: true, Command: filepath.Base(command.Words[0])}
	telling, stop := context.WithCancel(running)
	var seconds sync.WaitGroup
	seconds.Go(func() { tellSeconds(telling, r.Started, plan) })
	ended, err := external.Run(running, command, func(io.Reader) error { return nil })
	stop()
	seconds.Wait()
	if err != nil {
		return Result{}, err
	}
	r.Complete = ctx.Err() == nil
	r.Window = max(min(ended.Ended.Sub(r.Started), plan.Scenario.Duration())-r.Warmup, 0)
	switch {
	case !r.Complete || running.Err() != nil: // ended by us
	case ended.How != "":
		r.Invalid = []string{r.Command + " ended" + said(ended, secrets)}
	case r.Window == 0:
		r.Invalid = []string{r.Command + " ended within the warm-up" + said(ended, secrets)}
	}
	return r, nil
}

func tellSeconds(ctx context.Context, began time.Time, plan Plan) {
	if plan.OnStart != nil {
		plan.OnStart(began)
	}
	next := time.NewTicker(time.Second)
	defer next.Stop()
	for last := time.Duration(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-next.C:
		}
		now := time.Since(began).Round(time.Second)
		if plan.OnSecond != nil && now > last && now <= plan.Scenario.Duration() {
			plan.OnSecond(Second{From: last, At: now, Warmup: last < plan.Scenario.Warmup})
		}
		last = now
	}
}

// said is how a command ended, and its last output.
func said(end external.End, secrets *redact.Filter) string {
	text := ""
	if end.How != "" {
		text = " with " + end.How
	}
	before := "; it printed: "
	for _, line := range end.Output {
		text, before = text+before+secrets.Foreign(line), " | "
	}
	return text
}

// newCommand hands over where to send hits, how many a second, and for how long.
func newCommand(plan Plan) (external.Command, error) {
	t := plan.Traffic
	target, err := commandURL(plan)
	if err != nil {
		return external.Command{}, err
	}
	if _, steady := plan.Scenario.SteadyRate(); !steady {
		return external.Command{}, fmt.Errorf("the rate of scenario %q changes, and a command gets a single rate", plan.Scenario.Name)
	}
	rate, copies := commandRate(plan), max(plan.Of, 1)
	c := external.Command{Words: t.Command, Directory: t.Directory, Grace: interruptedGrace, Env: []string{
		"URL=" + target.String(),
		"HOST=" + target.Hostname(),
		"PORT=" + cmp.Or(target.Port(), defaultPort(target.Scheme)),
		"RATE=" + strconv.FormatFloat(rate, 'f', -1, 64),
		"RATE_PER_MINUTE=" + strconv.FormatFloat(60*rate, 'f', -1, 64),
		"DURATION=" + strconv.Itoa(int(math.Ceil((plan.Scenario.Duration() + commandTail).Seconds()))),
		"COPY=" + strconv.Itoa(plan.Part+1),
		"COPIES=" + strconv.Itoa(copies),
	}}
	for _, v := range t.Env {
		c.Env = append(c.Env, v.Name+"="+v.Value.Reveal())
	}
	return c, nil
}

// commandRate is the share of one copy of the command. Shares of a whole rate are whole: some programs take no other.
func commandRate(plan Plan) float64 {
	rate, _ := plan.Scenario.SteadyRate()
	copies := max(plan.Of, 1)
	if rate != math.Trunc(rate) {
		return rate / float64(copies)
	}
	return float64(share(int(rate), plan.Part, copies))
}

// commandURL leads to the replica if there is one, else to what the file names: a command can't spread its hits.
func commandURL(plan Plan) (*url.URL, error) {
	u := &url.URL{Scheme: plan.Traffic.Scheme()}
	if plan.Traffic.URL != "" {
		var err error
		if u, err = url.Parse(plan.Traffic.URL); err != nil {
			return nil, err
		}
	}
	switch {
	case len(plan.Addresses) == 1:
		u.Host = plan.Addresses[0]
	case u.Host == "":
		return nil, fmt.Errorf("there are %d replicas, and a command gets a single URL: set traffic.url to their Service", len(plan.Addresses))
	}
	return u, nil
}

// hitRows records what a command writes. Its rows come when a hit has ended, in about that order, and up to seconds
// late; so seconds are passed on when a row of a later one has come, whatever the clock says.
type hitRows struct {
	plan     Plan
	recorder *recorder
	// began is the start of the first hit; zero: there was none.
	began time.Time
	// newest is the latest end of a hit since then.
	newest     time.Duration
	failures   failures
	kinds      []string
	inFlight   concurrency
	forwarding sync.WaitGroup
	reader     *external.Reader
}

func (h *hitRows) read(from io.Reader, tooLate *time.Timer) error {
	h.reader = external.NewReader(from)
	for {
		hit, err := h.reader.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if h.began.IsZero() {
			h.begin(hit.Start)
			tooLate.Reset(h.recorder.end + 2*commandTail + h.plan.Grace)
		}
		h.record(hit)
	}
}

func (h *hitRows) begin(first time.Time) {
	now := time.Now()
	h.began = now.Add(first.Sub(now)) // with a monotonic reading
	h.inFlight = newConcurrency(h.recorder.end)
	h.forwarding.Go(func() {
		if h.plan.OnStart != nil {
			h.plan.OnStart(h.began)
		}
		forwardSeconds([]*recorder{h.recorder}, h.plan.OnSecond)
	})
}

func (h *hitRows) record(hit external.Hit) {
	r := h.recorder
	start := max(hit.Start.Sub(h.began), 0) // the first hit to end may not be the first to start
	if start >= r.end {
		return
	}
	done := start + hit.Took
	h.newest = max(h.newest, done)
	h.inFlight.add(start, done)
	stage := h.stageAt(start)
	kind, outcome := h.kind(hit.Name), outcomeOfRow(hit)
	status, _ := strconv.Atoi(hit.Status) // 0: no reply
	switch {
	case outcome == outcomeOK:
	case outcome.replied():
		reply := &received{status: status, body: replyBody{bytes: []byte(hit.Error)}}
		h.failures.noteReply(&hitState{kind: kind}, reply, verdict{outcome: outcome}, true)
	default:
		h.failures.note(kind, outcome, errors.New(cmp.Or(hit.Error, "no reason was written")))
	}
	if start < r.warmup && done >= r.warmup {
		// How many were in flight at the end of the warm-up is not known then, so their seconds would show them as
		// failures and delays of the window.
		if outcome == outcomeOK && done < r.end {
			r.okInWindow++
			r.stages[h.stageAt(done)].okEnded++
		}
		return
	}
	r.plan(start, stage)
	r.start(start)
	r.record(hitRecord{kind: kind, stage: stage, outcome: outcome, status: status, planned: start, sent: start, firstByte: notSent, done: done})
}

func (h *hitRows) stageAt(at time.Duration) int {
	if i := slices.IndexFunc(h.recorder.stageEnds, func(end time.Duration) bool { return at < end }); i >= 0 {
		return i
	}
	return len(h.recorder.stageEnds) - 1
}

func (h *hitRows) kind(name string) int {
	if i := slices.Index(h.kinds, name); i >= 0 {
		return i
	}
	if len(h.kinds) == maxKinds {
		h.kinds[maxKinds-1] = "others"
		return maxKinds - 1
	}
	h.kinds = append(h.kinds, name)
	h.recorder.kinds = append(h.recorder.kinds, newTallies(1)...)
	h.recorder.statuses = append(h.recorder.statuses, map[int]int64{})
	h.failures.kinds = append(h.failures.kinds, kindFailures{name: h.failures.secrets().Foreign(name)})
	return len(h.kinds) - 1
}

// outcomeOfRow reads the reason of a failure from the words that programs have for it.
func outcomeOfRow(hit external.Hit) outcomeIndex {
	says := func(words ...string) bool {
		text := strings.ToLower(hit.Status + " " + hit.Error)
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
	}
	code, err := strconv.Atoi(hit.Status)
	switch {
	case hit.OK:
		return outcomeOK
	case err == nil && code >= 200 && code < 300:
		return outcomeUnexpectedBody
	case err == nil && code > 0:
		return outcomeUnexpectedStatus
	case says("refused", "connectexception"):
		return outcomeRefused
	case says("timeout", "timed out", "timedout"):
		return outcomeTimeout
	}
	return outcomeReset
}

func (h *hitRows) result(ctx context.Context, end external.End, before processCounters) Result {
	r := h.recorder
	ran := runStats{started: h.began, ended: r.end, complete: ctx.Err() == nil, before: before, after: readProcessCounters()}
	ran.after.cpu += end.CPU
	if h.began.IsZero() {
		ran.started = end.Began
	} else {
		r.finish(h.newest)
		h.forwarding.Wait()
		ran.maxInFlight = h.inFlight.most()
	}
	if !ran.complete { // later rows are missing
		ran.ended = min(h.newest, r.end)
	}
	for _, name := range h.kinds {
		h.plan.Traffic.Hits = append(h.plan.Traffic.Hits, scenarios.Hit{Name: h.failures.secrets().Foreign(name)})
	}
	for _, replies := range r.statuses {
		delete(replies, 0) // no status was written
	}
	result := summarize(h.plan, []*recorder{r}, ran)
	h.failures.addTo(&result)
	result.Command = filepath.Base(h.plan.Traffic.Command[0])
	result.Notes = []string{result.Command + " measures a request from its actual start, so a stall of the service may hide"}
	if ran.complete {
		h.doubt(&result, end)
	}
	if len(result.Invalid) == 0 && result.Window > 0 { // also of a trial that ended early, as lost
		h.compareRates(&result)
	}
	return result
}

// doubt says why the command did not load the service as planned.
func (h *hitRows) doubt(r *Result, end external.End) {
	invalid := func(format string, args ...any) {
		r.Invalid = append(r.Invalid, r.Command+" "+fmt.Sprintf(format, args...))
	}
	switch planned := h.plan.Scenario.Duration(); {
	case end.Unknown != nil:
		invalid("wrote rows that can't be read: %s", h.failures.secrets().Foreign(end.Unknown.Error()))
	case h.began.IsZero():
		invalid("wrote no request to the file that ${HITS} names, and ended%s", said(end, h.failures.secrets()))
	case end.Ended.Sub(h.began) < planned-commandMayLack:
		invalid("ended after %s of %s%s", units.Time(end.Ended.Sub(h.began)), units.Time(planned), said(end, h.failures.secrets()))
	}
	if h.reader != nil && h.reader.Unreadable > 0 {
		invalid("wrote rows that can't be read, %s in all; the first: %v", formatCount(h.reader.Unreadable), h.failures.secrets().Foreign(fmt.Sprint(h.reader.Problem)))
	}
}

func (h *hitRows) compareRates(r *Result) {
	rate := commandRate(h.plan)
	text := fmt.Sprintf("%s sent %s requests/s, and %s were planned", r.Command, formatRate(r.Achieved), formatRate(rate))
	if h.reader.Repeated > 0 {
		text += fmt.Sprintf("; %s rows were left out because they repeat others exactly", formatCount(h.reader.Repeated))
	}
	switch {
	case r.Achieved > rate*(1+maxRateError):
		r.Invalid = append(r.Invalid, text)
	case r.Achieved < rate*(1-maxRateError):
		r.TooLittle = text
	}
}

// concurrency counts the hits in flight, each hundred-thousandth of the load.
type concurrency struct {
	step   time.Duration
	change []int32
}

const concurrencySteps = 100_000

func newConcurrency(end time.Duration) concurrency {
	step := max(end/concurrencySteps, time.Millisecond)
	return concurrency{step, make([]int32, end/step+2)}
}

func (c concurrency) add(start, done time.Duration) {
	c.change[start/c.step]++
	c.change[min(int(done/c.step)+1, len(c.change)-1)]--
}

func (c concurrency) most() int64 {
	now, most := int64(0), int64(0)
	for _, change := range c.change {
		now += int64(change)
		most = max(most, now)
	}
	return most
}
