package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// chainData has each limit over the trials. Columns have one value per trial.
type chainData struct {
	Trials []int        `json:"trials"`
	Limits []chainLimit `json:"limits"`
}

// chainLimit has values in millicores or MiB.
type chainLimit struct {
	Name   string `json:"name"`
	Unit   string `json:"unit"`
	Values column `json:"values"`
	// Tones are good, bad, doubt, or "other" if the trial failed for a reason other than this limit.
	Tones []string `json:"tones"`
	// Tried marks trials that changed this limit.
	Tried       []bool   `json:"tried"`
	Recommended *float64 `json:"recommended"`
}

func chain(r Run) ([]figure, chainData) {
	d := chainData{Trials: numbersOf(r.Trials)}
	var figures []figure
	for _, a := range answersOf(r) {
		if !a.Searched || a.kept && a.worst() == nil || len(r.Trials) == 0 {
			continue
		}
		limit := trial.Limit{Container: a.Container, Resource: a.Resource}
		l := chainLimit{Name: limitName(limit), Unit: map[trial.Resource]string{trial.CPU: "m", trial.Memory: "Mi"}[a.Resource]}
		if a.Recommended != nil && *a.Recommended > 0 {
			l.Recommended = new(inChartUnit(a.Resource, *a.Recommended))
		}
		f := figure{Kind: "chain", Key: fmt.Sprint(len(figures)), Title: l.Name, Table: document.Table{Head: []string{"Trial", l.Name, "Verdict"}}}
		tries := 0
		for _, t := range r.Trials {
			t = aboutLimit(r.Goal.Application, t, limit)
			value, mark, verdict := t.Step.Settings.Limit(limit), tone(t.Verdict.Judgement), judgement(t.Verdict.Judgement)
			if b := blamed(t); t.Verdict.Judgement == trial.Fail && (b == nil || *b != limit) {
				mark, verdict = "other", "failed, but not for this limit"
			}
			tried := t.Step.Change != nil && t.Step.Change.Limit == limit
			if tried {
				tries++
			}
			l.Values, l.Tones, l.Tried = append(l.Values, inChartUnit(a.Resource, value)), append(l.Tones, mark), append(l.Tried, tried)
			f.Table.Rows = append(f.Table.Rows, []string{fmt.Sprint(t.Number), a.Resource.Text(value), verdict})
		}
		f.Sentence = chainSentence(a, tries)
		if b := a.worst(); b != nil {
			f.Trials = links(r, b.Trial)
		}
		d.Limits, figures = append(d.Limits, l), append(figures, f)
	}
	return figures, d
}

func numbersOf(trials []trial.Trial) []int {
	return lists.Map(trials, func(t trial.Trial) int { return t.Number })
}

// blamed is the limit that a trial failed for: the one it tried, or else the verdict's; nil: none.
func blamed(t trial.Trial) *trial.Limit {
	if t.Step.Purpose == trial.Probe && t.Step.Change != nil {
		return &t.Step.Change.Limit
	}
	return t.Verdict.Culprit
}

// inChartUnit is in millicores or MiB.
func inChartUnit(r trial.Resource, value int64) float64 {
	if r == trial.Memory {
		return float64(value) / float64(scenarios.MiB)
	}
	return float64(value)
}

func chainSentence(a Answer, tries int) string {
	text := "No lower value was tried"
	if tries > 0 {
		text = "Tried " + times(tries)
	}
	if a.Need != nil {
		text += fmt.Sprintf("; it needs %s", a.Resource.Text(*a.Need))
	}
	if b := a.worst(); b != nil {
		text += fmt.Sprintf("; the largest that failed is %s (%s)", a.Resource.Text(b.Value), named(modes, b.Mode))
	}
	return text + "."
}

func times(n int) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return fmt.Sprintf("%d times", n)
}

// rampData has throughput and response times by offered rate. Columns have one value per Offered.
type rampData struct {
	Offered column      `json:"offered"`
	Trials  []rampLine  `json:"trials"`
	Bounds  []boundData `json:"bounds"`
}

// rampLine is one trial, in hits per second and milliseconds.
type rampLine struct {
	Number     int    `json:"number"`
	Name       string `json:"name"`
	Throughput column `json:"throughput"`
	P50        column `json:"p50"`
	P99        column `json:"p99"`
	// Knee is the largest offered rate that the service kept up with, and the least that it did not; empty: no knee.
	Knee column `json:"knee"`
}

// keptUp is the least ratio of throughput to offered rate that counts as keeping up.
const keptUp = 0.95

// ramp compares the first and the last trial with the same stages.
func ramp(r Run) ([]figure, rampData) {
	first, last, ok := rampTrials(r)
	if !ok {
		return nil, rampData{}
	}
	chosen := []trial.Trial{first}
	if last.Number != first.Number {
		chosen = append(chosen, last)
	}
	d := rampData{Bounds: responseBounds(r, last.Step.Scenario)}
	table := document.Table{Head: []string{"Offered"}, Amounts: true}
	for _, s := range first.Observation.Load.Stages {
		d.Offered, table.Rows = append(d.Offered, s.Offered), append(table.Rows, []string{units.Rate(s.Offered)})
	}
	knees, numbers := lists.Map(chosen, knee), numbersOf(chosen)
	d.Trials = lists.Map(chosen, func(t trial.Trial) rampLine { return newRampLine(t, &table) })
	return []figure{
		{Kind: "ramp-throughput", Title: "Throughput over offered rate", Sentence: strings.Join(knees, " "), Trials: links(r, numbers...), Table: table},
		{Kind: "ramp-response", Title: "p50 and p99 over offered rate", Sentence: rampLatency(last), Trials: links(r, numbers...), Table: table},
	}, d
}

// newRampLine adds its columns to table.
func newRampLine(t trial.Trial, table *document.Table) rampLine {
	line := rampLine{Number: t.Number, Name: fmt.Sprintf("trial %d", t.Number), Knee: column{}}
	table.Head = append(table.Head, "Throughput, "+line.Name, "p50, "+line.Name, "p99, "+line.Name)
	for i, s := range t.Observation.Load.Stages {
		p50, median := timeAt(s.Response, 0.5)
		p99, tail := timeAt(s.Response, 0.99)
		line.Throughput, line.P50, line.P99 = append(line.Throughput, s.Throughput), append(line.P50, p50), append(line.P99, p99)
		table.Rows[i] = append(table.Rows[i], units.Rate(s.Throughput), median, tail)
	}
	if k := trial.KneeOf(t.Observation); k != nil {
		line.Knee = column{k.Load, k.Beyond}
	}
	return line
}

// timeAt a quantile is in milliseconds and in words; NaN and "unknown" if not recorded.
func timeAt(quantiles []trial.Quantile, q float64) (float64, string) {
	x, ok := find(quantiles, q)
	if !ok {
		return math.NaN(), unknown
	}
	return x.Time.Seconds() * 1e3, quantileTime(x)
}

// rampTrials need two stages or more.
func rampTrials(r Run) (first, last trial.Trial, ok bool) {
	for _, t := range r.Trials {
		if t.Observation.Load == nil || len(t.Observation.Load.Stages) < 2 || t.Verdict.Judgement == trial.Inconclusive {
			continue
		}
		switch {
		case !ok:
			first, last, ok = t, t, true
		case sameStages(first, t):
			last = t
		}
	}
	return first, last, ok
}

func sameStages(a, b trial.Trial) bool {
	alike := func(x, y trial.StageLoad) bool { return math.Abs(x.Offered-y.Offered) <= 0.02*x.Offered }
	return a.Step.Scenario == b.Step.Scenario && slices.EqualFunc(a.Observation.Load.Stages, b.Observation.Load.Stages, alike)
}

func find(quantiles []trial.Quantile, q float64) (trial.Quantile, bool) {
	return (&trial.Load{Response: quantiles}).Quantile(q)
}

// knee needs two kinds of evidence: one alone may have another cause.
func knee(t trial.Trial) string {
	stages := t.Observation.Load.Stages
	first, last := stages[0], stages[len(stages)-1]
	if first.Throughput < keptUp*first.Offered {
		return fmt.Sprintf("Trial %d was too slow from the first stage on: it answered %s of %s.", t.Number, units.Rate(first.Throughput), units.Rate(first.Offered))
	}
	if k := trial.KneeOf(t.Observation); k != nil {
		return fmt.Sprintf("In trial %d %s.", t.Number, k)
	}
	if last.Throughput < keptUp*last.Offered {
		return fmt.Sprintf("Trial %d answered %s of %s at the end.", t.Number, units.Rate(last.Throughput), units.Rate(last.Offered))
	}
	return fmt.Sprintf("Trial %d kept up with the whole load, %s at the end.", t.Number, units.Rate(last.Offered))
}

func rampLatency(t trial.Trial) string {
	stages := t.Observation.Load.Stages
	a, okA := find(stages[0].Response, 0.99)
	b, okB := find(stages[len(stages)-1].Response, 0.99)
	if !okA || !okB {
		return "The response times of some stages are not known."
	}
	return fmt.Sprintf("In trial %d p99 goes from %s at %s to %s at %s.", t.Number, quantileTime(a), units.Rate(stages[0].Offered),
		quantileTime(b), units.Rate(stages[len(stages)-1].Offered))
}

func responseBounds(r Run, scenario string) []boundData {
	var all []boundData
	for _, slo := range r.Goal.SLOs[scenario] {
		if slo.Metric == metric.ResponseTime && slo.Request == "" {
			all = append(all, boundData{clean(slo.Text), slo.Time.Seconds() * 1e3})
		}
	}
	return all
}

// distributionData has response times by quantile q. X is −log10(1 − q): 1 is p90, 2 is p99, 3 is p99.9.
type distributionData struct {
	X      column      `json:"x"`
	Trials []distLine  `json:"trials"`
	Bounds []boundData `json:"bounds"`
}

// distLine is one trial, in milliseconds.
type distLine struct {
	Name string `json:"name"`
	Time column `json:"time"`
}

// distribution compares the first and the last judged trial.
func distribution(r Run) ([]figure, distributionData) {
	chosen := firstAndLast(r)
	if len(chosen) == 0 {
		return nil, distributionData{}
	}
	d := distributionData{Bounds: responseBounds(r, chosen[len(chosen)-1].Step.Scenario)}
	table := document.Table{Head: []string{""}, Amounts: true}
	for _, q := range chosen[0].Observation.Load.Response {
		table.Rows = append(table.Rows, []string{quantileName(q.Q)})
	}
	for _, t := range chosen {
		name := fmt.Sprintf("trial %d, %s", t.Number, t.Step.Scenario)
		if t.Step.Purpose == trial.Burst {
			name += " with a burst"
		}
		table.Head = append(table.Head, name)
		for i, q := range chosen[0].Observation.Load.Response {
			_, text := timeAt(t.Observation.Load.Response, q.Q)
			table.Rows[i] = append(table.Rows[i], text)
		}
		d.Trials = append(d.Trials, distLine{Name: name})
	}
	d.fill(chosen)
	return []figure{{Kind: "distribution", Title: "Response times", Sentence: distributionSentence(chosen),
		Trials: lists.Map(chosen, linkTo), Table: table}}, d
}

// firstAndLast are the first and the last judged trial under load, or fewer.
func firstAndLast(r Run) []trial.Trial {
	var all []trial.Trial
	for _, t := range r.scenarioTrials() {
		if l := t.Observation.Load; l != nil && len(l.Response) > 1 && t.Verdict.Judgement != trial.Inconclusive {
			all = append(all, t)
		}
	}
	if len(all) < 2 {
		return all
	}
	return []trial.Trial{all[0], all[len(all)-1]}
}

// fill uses histograms if all trials have one, otherwise the recorded quantiles.
func (d *distributionData) fill(chosen []trial.Trial) {
	var histograms []*hdrhistogram.Histogram
	for _, t := range chosen {
		if h, err := hdrhistogram.Decode([]byte(t.Observation.Load.Histogram)); err == nil && h.TotalCount() > 0 {
			histograms = append(histograms, h)
		}
	}
	if len(histograms) == len(chosen) {
		d.fromHistograms(histograms)
		return
	}
	for _, q := range chosen[0].Observation.Load.Response {
		if q.Q >= 1 {
			continue
		}
		d.X = append(d.X, -math.Log10(1-q.Q))
		for i, t := range chosen {
			y, _ := timeAt(t.Observation.Load.Response, q.Q)
			d.Trials[i].Time = append(d.Trials[i].Time, y)
		}
	}
}

// fromHistograms ends at the quantile that the smallest histogram supports: p99.9 needs a thousand hits.
func (d *distributionData) fromHistograms(histograms []*hdrhistogram.Histogram) {
	end := math.Inf(1)
	for _, h := range histograms {
		end = min(end, math.Log10(float64(h.TotalCount())))
	}
	for x := 0.0; x <= end; x += 0.05 {
		d.X = append(d.X, x)
		for i, h := range histograms {
			at := time.Duration(h.ValueAtQuantile(100 * (1 - math.Pow(10, -x))))
			d.Trials[i].Time = append(d.Trials[i].Time, float64(at)/float64(time.Millisecond))
		}
	}
}

func distributionSentence(chosen []trial.Trial) string {
	var parts string
	for i, t := range chosen {
		median, okM := t.Observation.Load.Quantile(0.5)
		tail, okT := t.Observation.Load.Quantile(0.99)
		if !okM || !okT {
			continue
		}
		if i > 0 {
			parts += "; "
		}
		parts += fmt.Sprintf("half of all requests of trial %d ended within %s, 99%% within %s", t.Number, quantileTime(median), quantileTime(tail))
	}
	if parts == "" {
		return "Quantiles of response time."
	}
	return "Over the judged window " + parts + "."
}
