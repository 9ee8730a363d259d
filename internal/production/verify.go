package production

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Change is new requests and limits on a live workload.
type Change struct {
	At            time.Time
	Before, After trial.Settings
	// Undo is the command that brings Before back.
	Undo string
	// Restarts and OOMKills since then are what the present Pods show. Prometheus misses a container that dies between two scrapes.
	Restarts, OOMKills int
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
	Verdict Verdict `json:"verdict"`
	// Why has the reasons of the verdict.
	Why     []string  `json:"why"`
	Changed time.Time `json:"changed"`
	// The figures are of these two periods, which are as long as each other if the history allows it.
	Before  [2]time.Time `json:"before"`
	After   [2]time.Time `json:"after"`
	Figures []Figure     `json:"figures"`
	// Saved is null if a request or the number of Pods is not known.
	Saved *Saved `json:"saved"`
	// Undo is the command that brings the earlier values back.
	Undo  string   `json:"undo_command"`
	Notes []string `json:"notes"`
}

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
	case Undo:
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

// Verify says whether a change holds. It reads the history of the time before the change and after it. predicted may be nil.
func Verify(ctx context.Context, history prometheus.History, live Live, query string, c Change, file scenarios.File, predicted *Prediction, now time.Time) (Verification, error) {
	r, missing := Open(ctx, history, live, query, now)
	if r == nil {
		return Verification{}, missing
	}
	// A rate looks back, so the first ones after the change are of the Pods before it.
	from := later(c.At, now.Add(-lookBack))
	after := r.between(from.Add(Window(stepFor(now.Sub(from)))), now, c.After)
	earlier := r.between(c.At.Add(-lookBack), c.At, c.Before)
	began := c.At
	if first := slices.IndexFunc(earlier.values(ctx, r.PodsQuery()), func(n float64) bool { return n > 0 }); first >= 0 {
		began = earlier.span.At(first)
	}
	likeFrom, likeTo := likePeriod(c.At, from, now, began)
	before, whole := r.between(likeFrom, likeTo, c.Before), r.between(from, now, c.After)
	if earlier.err == nil && began.Before(c.At) { // a short history has finer steps
		earlier = r.between(began, c.At, c.Before)
	}
	// The two peaks are means over the same window.
	alike := &period{Reader: r, span: prometheus.Last(now.Sub(from)-Window(earlier.span.Step), now, earlier.span.Step)}

	v := Verification{Changed: c.At.UTC(), Undo: c.Undo, Why: []string{}, Notes: []string{},
		Before: [2]time.Time{before.span.From.UTC(), before.span.To.UTC()}, After: [2]time.Time{from.UTC(), now.UTC()}}
	v.addKills(ctx, before, whole, c, predicted)
	unjudged := v.addBounds(ctx, before, after, file, predicted)
	pods := v.addUse(ctx, before, after, predicted)
	peak := v.add("peak rate", "hits_per_second", quantile(earlier.rates(ctx), 1), quantile(alike.rates(ctx), 1), predicted.peak())
	if err := cmp.Or(earlier.err, before.err, whole.err, after.err, alike.err); err != nil {
		return v, err
	}
	v.Saved = saved(c, pods, file.Tuning.Prices, predicted, now)
	if v.judge(now.Sub(c.At), peak, pods, missing); v.Verdict == Holds && len(unjudged) > 0 {
		v.Why = append(v.Why, "not judged, because Prometheus has no such figure: "+strings.Join(unjudged, ", "))
	}
	return v, nil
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

// addKills counts from the change on: a Pod may be killed as it starts.
func (v *Verification) addKills(ctx context.Context, before, after *period, c Change, predicted *Prediction) {
	none := math.NaN()
	if predicted != nil {
		none = 0
	}
	longer := max(1, float64(after.span.To.Sub(after.span.From))/float64(max(before.span.To.Sub(before.span.From), time.Minute)))
	was, is := before.oomKills(ctx), larger(after.oomKills(ctx), float64(c.OOMKills))
	if v.add("OOM kills", "count", was, is, none); is > larger(was, 0)*longer*notablyWorse {
		v.blame()
	}
	was, is = before.restarts(ctx), larger(after.restarts(ctx), float64(c.Restarts))
	if v.add("restarts", "count", was, is, none); is >= 2*larger(was, 0)*longer+2 { // one may have any cause
		v.blame()
	}
}

// defaultThrottled bounds throttling if no SLO does. It is that of a generated file.
const defaultThrottled = 0.1

// addBounds adds throttling and the SLOs, and returns those that it can't judge.
func (v *Verification) addBounds(ctx context.Context, before, after *period, file scenarios.File, predicted *Prediction) (unjudged []string) {
	slos := slices.Clone(file.SLOs)
	for _, s := range file.Scenarios {
		if s.Name == file.Tuning.Confirm {
			slos = append(slos, s.SLOs...)
		}
	}
	if !slices.ContainsFunc(slos, func(s scenarios.SLO) bool { return s.Metric == metric.ThrottledRatio }) {
		slos = append(slos, scenarios.SLO{Metric: metric.ThrottledRatio, Value: defaultThrottled, Strict: true, Text: "throttled < " + units.Percent(defaultThrottled)})
	}
	for _, slo := range slos {
		var was, is float64
		unit := "number"
		switch slo.Metric {
		case metric.OOMKills, metric.Restarts: // their bounds are for one trial; they have rows of their own
			continue
		case metric.ThrottledRatio:
			was, is = before.throttled(ctx), after.throttled(ctx)
		default:
			was, is = before.slo(ctx, slo), after.slo(ctx, slo)
		}
		switch slo.Metric.Unit() {
		case metric.Seconds:
			unit = "seconds"
		case metric.Ratio:
			unit = "ratio"
		}
		v.add(slo.Text, unit, was, is, predicted.slo(slo))
		switch {
		case math.IsNaN(is):
			unjudged = append(unjudged, slo.Text)
		case !misses(slo, is):
		case !misses(slo, was) || slo.AtLeast && is*notablyWorse < was || !slo.AtLeast && is > was*notablyWorse:
			v.blame()
		default:
			v.Notes = append(v.Notes, fmt.Sprintf("%q is missed, as it was before the change", slo.Text))
		}
	}
	return unjudged
}

// misses is false for a value that is not known.
func misses(slo scenarios.SLO, value float64) bool {
	bound := slo.Value
	if slo.Metric == metric.ResponseTime {
		bound = slo.Time.Seconds()
	}
	return slo.Strict && value == bound || slo.AtLeast && value < bound || !slo.AtLeast && value > bound
}

// addUse returns the figure of the replicas.
func (v *Verification) addUse(ctx context.Context, before, after *period, predicted *Prediction) Figure {
	v.add("CPU per hit", "seconds", before.cpuPerHit(ctx, before.rates(ctx)), after.cpuPerHit(ctx, after.rates(ctx)), predicted.cpuPerHit())
	return v.add("replicas", "number", mean(before.values(ctx, before.PodsQuery())), mean(after.values(ctx, after.PodsQuery())), predicted.pods())
}

// judge needs no time to say "undo". noSource is why the hits are not known, if they are not.
func (v *Verification) judge(since time.Duration, peak, pods Figure, noSource error) {
	blind := slices.ContainsFunc(v.Figures, func(f Figure) bool { return strings.HasPrefix(f.Name, "throttled") && f.After == nil })
	say := func(verdict Verdict, why string) { v.Verdict, v.Why = verdict, []string{why} }
	switch {
	case len(v.Why) > 0:
		v.Verdict = Undo
	case since < leastAfter:
		say(TooEarly, fmt.Sprintf("the change is %s old, and new Pods need %s to show how they do", units.Time(since.Round(time.Second)), units.Time(leastAfter)))
	case pods.After == nil || blind:
		say(Unknown, "Prometheus lacks the kubelets' series of these Pods since the change: usage and throttling")
	case noSource != nil:
		say(Unknown, noSource.Error())
	case peak.After == nil:
		say(Unknown, "Prometheus has no hits since the change")
	case since >= week:
		say(Holds, "a whole week has passed, with a peak of "+peak.text(peak.After))
	case peak.Before == nil:
		say(TooEarly, "the peak before the change is not known, so a whole week has to pass")
	case *peak.After < nearPeak**peak.Before:
		say(TooEarly, fmt.Sprintf("the peak has not come yet: %s so far, and %s before the change", peak.text(peak.After), peak.text(peak.Before)))
	default:
		say(Holds, fmt.Sprintf("it has carried %s, and the peak before the change was %s", peak.text(peak.After), peak.text(peak.Before)))
	}
}

func saved(c Change, pods Figure, prices scenarios.Prices, predicted *Prediction, now time.Time) *Saved {
	was, is := Price(c.Before, prices), Price(c.After, prices)
	if pods.Before == nil || pods.After == nil || math.IsNaN(was+is) {
		return nil
	}
	s := &Saved{Currency: prices.Currency, Month: was**pods.Before - is**pods.After}
	s.SoFar = s.Month * float64(now.Sub(c.At)) / float64(month)
	if predicted != nil {
		s.Predicted = known(predicted.Saving)
	}
	return s
}

// Price is that of one Pod's requests for a month. A limit counts where there is no request. It is NaN without prices, or if a
// resource has neither in any container.
func Price(settings trial.Settings, p scenarios.Prices) float64 {
	var cores, gib float64
	for _, c := range settings {
		cores += cmp.Or(c.CPURequest, c.CPULimit).Cores()
		gib += float64(cmp.Or(c.MemoryRequest, c.MemoryLimit)) / float64(scenarios.GiB)
	}
	if cores == 0 || gib == 0 || p.Core == 0 && p.GiB == 0 {
		return math.NaN()
	}
	return cores*p.Core + gib*p.GiB
}
