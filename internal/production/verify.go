package production

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Change is new requests and limits on a live workload.
type Change struct {
	At            time.Time
	Before, After trial.Settings
	// Committed is set if At is only the time of the oldest revision. The change was made between the two.
	Committed time.Time
	// Pending says why not all Pods have the new values and are Ready. If it is empty, the present Pods have been so since Ready.
	// Both are zero if the workload is scaled to zero.
	Pending string
	Ready   time.Time
	// Undo is the command that brings Before back.
	Undo string
	// Restarts and OOMKills since then are what the present Pods show. Prometheus misses a container that dies between two scrapes.
	Restarts, OOMKills int
	// Killed are the containers of these OOM kills.
	Killed []string
	// Evictions are the listed Pods that their nodes have evicted for memory, and OtherEvictions for another cause.
	Evictions, OtherEvictions int
	// OtherRevisions are the names of the ReplicaSets with other values, whose Pods say nothing about the change.
	OtherRevisions []string
	// Releases are the revisions with the new values, the oldest first.
	Releases []Release
	// Heaps is what the logs of the present Pods say.
	Heaps runtimes.HeapChange
	// Fargate: each Pod pays for a whole machine.
	Fargate bool
	// InBatch: many workloads have no requests to count, so one without SLOs is judged by a day that has passed.
	InBatch bool
}

// Verdict is the answer of Verify.
type Verdict string

// These values are in the JSON of verify: never change them.
const (
	Holds    Verdict = "holds"
	TooEarly Verdict = "too_early"
	Unknown  Verdict = "not_known"
	Undo     Verdict = "undo"
)

// Verification compares production before and after a change.
type Verification struct {
	SchemaVersion int     `json:"schema_version"`
	Verdict       Verdict `json:"verdict"`
	// Why has the reasons of the verdict.
	Why     []string  `json:"why"`
	Changed time.Time `json:"changed"`
	// RolledOut is when all Pods had the new values and were Ready; null: they are not yet.
	RolledOut *time.Time `json:"rolled_out"`
	// Source is the metric of the response times and errors; empty: there is none.
	Source string `json:"source"`
	// The figures are of these two periods, which are as long as each other if the history allows it.
	Before  [2]time.Time `json:"before"`
	After   [2]time.Time `json:"after"`
	Figures []Figure     `json:"figures"`
	// Saved is null if a request or the number of Pods is not known.
	Saved *Saved `json:"saved"`
	// Undo is the command that brings the earlier values back.
	Undo  string   `json:"undo_command"`
	Notes []string `json:"notes"`
	// Warnings do not change the verdict.
	Warnings []string `json:"warnings,omitempty"`

	// headline is the verdict for people, and next what they should do.
	headline, next string
	// missed are the SLOs that were missed before the change too.
	missed []string
	// killed are the containers that were OOM-killed since the change.
	killed []string
	// unexplained is harm that can't be put down to the change, and keeps it from holding.
	unexplained string
	// ofRelease says what a later release has done, if the verdict does not rest on it.
	ofRelease string
	// noSLOs: nobody has said what the service owes.
	noSLOs bool
	// unreadLog is why a log of a new Pod could not be read, if the change has shrunk a heap.
	unreadLog string
	// log is that of the new Pods.
	log runtimes.HeapLog
}

// schemaVersion is that of the JSON. Earlier releases wrote the same keys without a number.
const schemaVersion = 1

// These names of figures are in the JSON: never change them.
const (
	killsName      = "OOM kills"
	restartsName   = "restarts"
	evictionsName  = "evictions"
	heapErrorsName = "heap errors in the logs"
)

// Figure is one row of the comparison. null is "not known".
type Figure struct {
	Name string `json:"name"`
	// Unit is count, ratio, seconds, hits_per_second or number.
	Unit      string   `json:"unit"`
	Before    *float64 `json:"before"`
	After     *float64 `json:"after"`
	Predicted *float64 `json:"predicted"`
	// Worse: it is a reason to undo the change.
	Worse bool `json:"worse"`
	// Needs is what Prometheus lacks to judge this SLO.
	Needs string `json:"needs,omitempty"`
}

// Saved is the price of the requests of the Pods that really ran, before minus after. It is below 0 if they cost more.
type Saved struct {
	Currency  string   `json:"currency"`
	Month     float64  `json:"month"`
	SoFar     float64  `json:"so_far"`
	Predicted *float64 `json:"predicted_month"`
}

// Judgement is Pass if the change holds, and Fail if it should be undone.
func (v Verification) Judgement() trial.Judgement {
	switch v.Verdict {
	case Holds:
		return trial.Pass
	case Undo, Raise:
		return trial.Fail
	}
	return trial.Inconclusive
}

const (
	day   = 24 * time.Hour
	week  = 7 * day
	month = 730 * time.Hour
	// leastAfter is the time that new Pods need to start, and then to be seen at work.
	leastAfter = 10 * time.Minute
	// nearPeak is the share of the earlier peak that counts as its return.
	nearPeak = 0.9
	// notablyWorse tells a bound that was missed anyway from one that the change made worse.
	notablyWorse = 1.25
)

// Verify says whether a change holds. It reads the history of the time before the change and after its rollout. predicted may be nil.
func Verify(ctx context.Context, m Metrics, live Live, c Change, file scenarios.File, predicted *Prediction, now time.Time) (Verification, error) {
	r, missing := Open(ctx, m, live, now)
	if r == nil {
		return Verification{}, missing
	}
	v := Verification{SchemaVersion: schemaVersion, Changed: c.At.UTC(), Undo: c.Undo, Why: []string{}, Notes: []string{}}
	if err := r.findJudged(ctx, m); err != nil {
		return v, err
	}
	for _, slo := range slosOf(file) {
		if err := m.Prometheus.OneClusterIn(ctx, slo.Query, hoursOf(r.span)); err != nil {
			return v, fmt.Errorf("the SLO %q: %w", slo.Text, err)
		}
	}
	serving := now
	if v.Source = r.judged.Name; c.Pending == "" {
		var err error
		if serving, err = r.rolledOut(ctx, c, now); err != nil {
			return v, err
		}
		v.RolledOut = new(serving.UTC())
	}
	p := r.periodsOf(ctx, c, serving, now)
	v.Before, v.After = [2]time.Time{p.before.span.From.UTC(), p.before.span.To.UTC()}, [2]time.Time{later(serving, now.Add(-lookBack)).UTC(), now.UTC()}
	v.addKills(ctx, p.before, p.whole, c, predicted)
	v.addHeapErrors(c.Heaps)
	v.addBounds(ctx, p.before, p.after, file, predicted)
	f := findings{pending: c.Pending, since: now.Sub(serving), noSource: missing, pods: v.addUse(ctx, p.before, p.after, predicted), rising: p.after.rising(ctx),
		peak: v.add("peak rate", "hits_per_second", quantile(p.earlier.rates(ctx), 1), quantile(p.alike.rates(ctx), 1), predicted.peak())}
	v.addEvictions(ctx, p.before, p.whole, c)
	isAsleep := c.Pending == "" && c.Ready.IsZero()
	if !isAsleep { // a workload that scales to zero has gaps of its own
		f.gaps = p.after.gaps(ctx, slosOf(file))
	}
	if err := cmp.Or(p.earlier.err, p.before.err, p.whole.err, p.after.err, p.alike.err); err != nil {
		return v, err
	}
	if err := v.addUntraced(ctx, r, c); err != nil {
		return v, err
	}
	v.Saved = saved(c, f.pods, file.Tuning.Prices, predicted, f.since)
	f.byTime = c.InBatch && v.noSLOs && (missing != nil || *cmp.Or(f.peak.Before, new(0.0)) == 0)
	if v.judge(f); c.InBatch && v.needsMoreMemory(c) {
		v.Verdict = Raise
	}
	return v, nil
}

// findJudged looks for a metric beside the user's query of the rate, which has no response times and no errors.
func (r *Reader) findJudged(ctx context.Context, m Metrics) (err error) {
	if r.judged = r.source; m.RateQuery == "" {
		return nil
	}
	m.RateQuery = ""
	if r.judged, err = m.FindSource(ctx, r.Workload, r.span); errors.Is(err, ErrNoSource) {
		return nil
	}
	return err
}

// periods are those that a verification compares.
type periods struct {
	// after begins when the rollout has ended, and whole with the change. before is as long, at the same hours if it can be.
	before, after, whole *period
	// earlier is all history before the change. alike is after with the same steps, so that their peaks are means over the same window.
	earlier, alike *period
}

func (r *Reader) periodsOf(ctx context.Context, c Change, serving, now time.Time) (p periods) {
	changed, from := later(c.At, now.Add(-lookBack)), later(serving, now.Add(-lookBack))
	// A rate looks back, so the first ones are of the Pods before.
	p.after, p.whole = r.between(from.Add(Window(stepFor(now.Sub(from)))), now, c.After), r.between(changed, now, c.After)
	p.whole.otherRevisions = c.OtherRevisions
	p.earlier = r.between(c.At.Add(-lookBack), c.At, c.Before)
	began := c.At
	if first := slices.IndexFunc(p.earlier.values(ctx, r.PodsQuery()), func(n float64) bool { return n > 0 }); first >= 0 {
		began = p.earlier.span.At(first)
	}
	likeFrom, likeTo := likePeriod(c.At, changed, now, began)
	p.before = r.between(likeFrom, likeTo, c.Before)
	if p.earlier.err == nil && began.Before(c.At) { // a short history has finer steps
		p.earlier = r.between(began, c.At, c.Before)
	}
	step := p.earlier.span.Step
	p.alike = &period{Reader: r, span: prometheus.Span{From: from.Add(Window(step) + step - 1).Truncate(step), To: now.Truncate(step), Step: step}}
	return p
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// likePeriod is as long as the time from from to now, and ends before the change: whole weeks earlier if the history, which began then,
// allows it, or whole days. So both have the same hours of the day.
func likePeriod(change, from, now, began time.Time) (time.Time, time.Time) {
	for _, unit := range []time.Duration{week, day} {
		back := (now.Sub(change)/unit + 1) * unit
		if !from.Add(-back).Before(began) {
			return from.Add(-back), now.Add(-back)
		}
	}
	return later(change.Add(-max(now.Sub(from), leastAfter)), began), change
}

func known(x float64) *float64 {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return nil
	}
	return &x
}

func (v *Verification) add(name, unit string, before, after, predicted float64) Figure {
	v.Figures = append(v.Figures, Figure{Name: name, Unit: unit, Before: known(before), After: known(after), Predicted: known(predicted)})
	return v.Figures[len(v.Figures)-1]
}

// blame makes the last figure a reason to undo the change.
func (v *Verification) blame() {
	f := &v.Figures[len(v.Figures)-1]
	f.Worse, v.Why = true, append(v.Why, fmt.Sprintf("%s: %s, before %s", f.Name, f.text(f.After), f.text(f.Before)))
}

// defaultThrottled bounds throttling if no SLO does. It is that of a generated file.
const defaultThrottled = 0.1

// slosOf are those of the file and of its soak.
func slosOf(file scenarios.File) []scenarios.SLO { return file.SLOsOf(file.Tuning.Confirm) }

// addBounds adds throttling and the SLOs.
func (v *Verification) addBounds(ctx context.Context, before, after *period, file scenarios.File, predicted *Prediction) {
	slos := slosOf(file)
	v.noSLOs = len(slos) == 0
	if !slices.ContainsFunc(slos, func(s scenarios.SLO) bool { return s.Metric == metric.ThrottledRatio }) {
		slos = append(slos, scenarios.SLO{Metric: metric.ThrottledRatio, Value: defaultThrottled, Strict: true, Text: "throttled < " + units.Percent(defaultThrottled)})
	}
	for _, slo := range slos {
		if slo.Metric == metric.OOMKills || slo.Metric == metric.Restarts { // their bounds are for one trial; they have rows of their own
			continue
		}
		was, _ := before.slo(ctx, slo)
		is, needs := after.slo(ctx, slo)
		unit := "number"
		switch slo.Metric.Unit() {
		case metric.Seconds:
			unit = "seconds"
		case metric.Ratio:
			unit = "ratio"
		}
		v.add(slo.Text, unit, was, is, predicted.slo(slo))
		switch {
		case needs != "":
			v.Figures[len(v.Figures)-1].Needs = needs
		case !misses(slo, is):
		case !misses(slo, was) || slo.AtLeast && is*notablyWorse < was || !slo.AtLeast && is > was*notablyWorse:
			v.blame()
		default:
			v.Notes = append(v.Notes, fmt.Sprintf("%q is missed, as it was before the change", slo.Text))
			v.missed = append(v.missed, slo.Text)
		}
	}
}

// addUse returns the figure of the replicas.
func (v *Verification) addUse(ctx context.Context, before, after *period, predicted *Prediction) Figure {
	v.add(cpuPerHit, "seconds", before.cpuPerHit(ctx, before.rates(ctx)), after.cpuPerHit(ctx, after.rates(ctx)), predicted.cpuPerHit())
	return v.add("replicas", "number", mean(before.values(ctx, before.PodsQuery())), mean(after.values(ctx, after.PodsQuery())), predicted.pods())
}

func saved(c Change, pods Figure, prices scenarios.Prices, predicted *Prediction, since time.Duration) *Saved {
	reserved := cmp.Or(predicted, &Prediction{}).Reserved
	reserved.Fargate = c.Fargate
	was, is := Price(policy.Scheduled(reserved, c.Before), prices), Price(policy.Scheduled(reserved, c.After), prices)
	if pods.Before == nil || pods.After == nil || math.IsNaN(was+is) {
		return nil
	}
	s := &Saved{Currency: prices.Currency, Month: was**pods.Before - is**pods.After}
	s.SoFar = s.Month * float64(since) / float64(month)
	if predicted != nil {
		s.Predicted = known(predicted.Saving)
	}
	return s
}

// Price is that of one Pod's requests for a month. A limit counts where there is no request. It is NaN without prices, or if a
// resource has neither in any container.
func Price(settings trial.Settings, p scenarios.Prices) float64 {
	cpu, memory := settings.Requested()
	cores, gib := cpu.Cores(), float64(memory)/float64(scenarios.GiB)
	if cores == 0 || gib == 0 || p.Core == 0 && p.GiB == 0 {
		return math.NaN()
	}
	return cores*p.Core + gib*p.GiB
}
