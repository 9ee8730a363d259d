package replay

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Config is all that a replay needs. Messages name its fields by their flags.
type Config struct {
	History History
	// Zone is that of the times in the result; nil: UTC.
	Zone *time.Location
	// Snapshot has the workload and its present autoscaler. Proposed is one that is to replace it, or nil.
	Snapshot autoscaling.Snapshot
	Proposed *autoscaling.HPA
	// Measured may be nil if Stated says enough.
	Measured *Measured
	Stated   Stated
	// Sync is the time between two rounds of the controller, in whole seconds.
	Sync time.Duration
	// Bound is the time over capacity that is allowed in a day, on average.
	Bound time.Duration
	// Min is the lowest minimum that the search may choose; 0: the present one, and 2 at most. Max is its maximum; 0: the present one.
	Min, Max int
	// HitsMetric names a metric or a trigger that is the rate, as NAME or NAME=UNIT.
	HitsMetric string
	// Query, "sum(…)", gives the rate at the Prometheus of Address, for a new ScaledObject.
	Address, Query string
	QueryGuessed   bool
}

// Result of a replay.
type Result struct {
	Workload   autoscaling.Ref `json:"workload"`
	Autoscaler autoscaling.Ref `json:"autoscaler"`
	// Judgement is on Proposed if there is one, else on Present.
	Judgement trial.Judgement `json:"judgement"`
	Bound     time.Duration   `json:"max_over_capacity_per_day_ns"`
	History   Span            `json:"history"`
	Pod       Pod             `json:"pod"`
	Lead      time.Duration   `json:"lead_ns"`
	// Check is null without a history of replicas.
	Check    *Check     `json:"check"`
	Present  *Rehearsal `json:"present"`
	Proposed *Rehearsal `json:"proposed"`
	// Suggested and its Manifest are null if no change is advised. Advice says why, in either case.
	Suggested *Rehearsal         `json:"suggested"`
	Manifest  *autoscaling.Patch `json:"manifest"`
	Advice    string             `json:"advice"`
	// Reactive is the best settings without a forecast; null if nothing was searched.
	Reactive   *Candidate   `json:"best_reactive"`
	Forecasts  []Comparison `json:"forecasts"`
	Candidates []Candidate  `json:"candidates"`
	Notes      []string     `json:"notes"`
}

const (
	// mostTicks are 400 days at 15 s.
	mostTicks = 400 * 24 * 60 * 4
	// leastDays leave two days to choose on, and one to judge on.
	leastDays = 3
	// longestLead keeps the window of a season in the past.
	longestLead = 6 * time.Hour
)

// Run replays the present autoscaler, checks that against the real replicas, and then searches. Every error is the user's.
func Run(c Config) (Result, error) {
	h, ok := c.Snapshot.Scaler()
	for _, u := range c.Snapshot.Unread {
		if !ok && (u.Kind == autoscaling.HPAs || u.Kind == autoscaling.ScaledObjects) {
			return Result{}, fmt.Errorf("the autoscaler can't be read: %s; give its manifest with -f", u.Why)
		}
	}
	if !ok {
		return Result{}, fmt.Errorf("no HPA or ScaledObject scales %s; give one with -f, such as \"plimsoll capacity -o hpa\" writes", c.Snapshot.Workload.Ref)
	}
	w, notes, err := c.world()
	if err != nil {
		return Result{}, err
	}
	present, left, err := w.settingsOf(h, c)
	if err != nil {
		return Result{}, err
	}
	r := Result{Workload: c.Snapshot.Workload.Ref, Autoscaler: h.Ref, Bound: c.Bound, History: w.span(w.load, c.History.Rate.Step), Pod: w.pod, Lead: w.pod.lead(c.Sync),
		Forecasts: []Comparison{}, Candidates: []Candidate{}}
	r.Notes = slices.Concat(c.History.Notes, left, r.historyNotes(), notes)
	if h.ByKEDA() && slices.Contains(w.load, 0) {
		r.note("scaling to zero is not simulated: one Pod stays when there are no requests")
	}
	s, err := c.search(w, present)
	if err != nil {
		return r, err
	}
	var played *trace
	r.Present, played = w.rehearse(present, s.split, true)
	r.Check = w.check(played)
	if c.Proposed != nil {
		proposed, left, err := w.settingsOf(*c.Proposed, c)
		if err != nil {
			return r, fmt.Errorf("--proposed: %w", err)
		}
		r.Proposed, _ = w.rehearse(proposed, s.split, false)
		for _, note := range left {
			r.note("--proposed: " + note)
		}
	}
	r.judge()
	switch {
	case r.Check != nil && r.Check.Large:
		r.Advice = "nothing is advised, because the replay does not explain the real replicas. Were the settings, the limits or the cost of a request " +
			"different in those days, or does another metric add Pods? A shorter history may fit"
	case s.split == 0:
		r.Advice = fmt.Sprintf("nothing is advised, because the history has only %s of data; choosing on some days and judging on others takes %d days",
			units.Time(time.Duration(lists.Known(w.load))*w.tick), leastDays)
	default:
		r.History.Split = new(w.at(s.split))
		c.advise(&r, s, h)
	}
	return r, nil
}

func (c Config) world() (*world, []string, error) {
	pod, notes, err := podOf(c.Measured, c.Stated, c.Snapshot.Workload)
	samples := c.History.Rate.Samples
	switch {
	case err != nil:
		return nil, nil, err
	case c.Sync < time.Second || c.Sync > time.Minute || c.Sync%time.Second != 0:
		return nil, nil, fmt.Errorf("--sync-period: %s given; allowed: whole seconds from 1s to 1m", c.Sync)
	case min(c.Bound, pod.MetricDelay, pod.NodeWait, pod.Start, pod.WarmUp) < 0 || max(pod.MetricDelay, pod.NodeWait, pod.Start, pod.WarmUp, pod.lead(c.Sync)) > longestLead:
		return nil, nil, fmt.Errorf("--max-over, --metric-delay, --node-wait, --start and --warm-up can't be negative, and the last four take %s at most together", units.Time(longestLead))
	case len(samples) < 2:
		return nil, nil, errors.New("the history has fewer than two values of the rate")
	case (samples[len(samples)-1].At-samples[0].At)/int64(c.Sync.Seconds()) > mostTicks:
		return nil, nil, fmt.Errorf("the history runs from %s to %s; %.0f days are the most, so shorten it with --since", time.Unix(samples[0].At, 0).UTC().Format(time.DateOnly),
			time.Unix(samples[len(samples)-1].At, 0).UTC().Format(time.DateOnly), mostTicks*c.Sync.Hours()/24)
	}
	return newWorld(c.History, pod, c.Sync, cmp.Or(c.Zone, time.UTC)), notes, nil
}

// search keeps the last third of the data for judging. Its split is 0 if the history is too short.
func (c Config) search(w *world, present Settings) (*search, error) {
	s := &search{world: w, bound: c.Bound, base: present}
	s.base.Max = cmp.Or(c.Max, present.Max)
	s.base.Min = cmp.Or(c.Min, min(present.Min, 2, s.base.Max))
	if s.base.Min < 1 || s.base.validate() != nil {
		return nil, fmt.Errorf("--min-replicas and --max-replicas: the search would keep between %d and %d; allowed: 1 to %d, the lesser first", s.base.Min, s.base.Max, mostReplicas)
	}
	s.base.Metrics = slices.DeleteFunc(slices.Clone(present.Metrics), func(m Metric) bool { return m.Kind == Ahead })
	data := lists.Known(w.load)
	if data < w.ticks(leastDays*day-time.Hour) { // three days of samples end a step early
		return s, nil
	}
	for earlier := 0; 3*earlier < 2*data; s.split++ {
		if !math.IsNaN(w.load[s.split]) {
			earlier++
		}
	}
	return s, nil
}

// judge lets a proposed autoscaler pass that misses the bound by no more than the present one does.
func (r *Result) judge() {
	switch {
	case r.Check != nil && r.Check.Large:
		r.Judgement = trial.Inconclusive
	case cmp.Or(r.Proposed, r.Present).Whole.within(r.Bound), r.Proposed != nil && r.Proposed.Whole.MinutesOver <= r.Present.Whole.MinutesOver:
		r.Judgement = trial.Pass
	default:
		r.Judgement = trial.Fail
	}
}

func (c Config) advise(r *Result, s *search, h autoscaling.HPA) {
	present := r.Present.Settings
	reactive := s.reactive(present)
	r.Reactive = new(reactive[0])
	var winners []Candidate
	for _, method := range methods() {
		compared := s.compare(method.variants(r.Lead, r.History.Step), reactive)
		if r.Forecasts = append(r.Forecasts, compared); compared.Wins {
			winners = append(winners, *compared.Best)
		}
	}
	r.Candidates = s.tried
	if needed := ceil(r.History.Peak / r.Pod.Capacity); needed > s.base.Max {
		r.note(fmt.Sprintf("the peak needs %d Pods and the maximum is %d, so no setting carries it; --max-replicas lets the search use more", needed, s.base.Max))
	}
	slices.SortStableFunc(winners, func(a, b Candidate) int {
		beyond := func(c Candidate) float64 { return max(0, c.Later.MinutesOver-r.Bound.Minutes()*c.Later.Days) }
		return cmp.Or(cmp.Compare(beyond(a), beyond(b)), cmp.Compare(a.Later.PodHours, b.Later.PodHours))
	})
	r.Advice = "keep the present settings: on the later days, the best of the search were not clearly safer or cheaper"
	unwritten := ""
	for _, best := range append(winners, reactive[0]) {
		if !s.improves(best.Later, *r.Present.Later) {
			continue
		}
		var err error
		if r.Manifest, err = c.manifest(h, present, best.Settings); err != nil {
			unwritten = ". A forecast is better, but can't be written: " + err.Error()
			continue
		}
		r.Suggested, _ = s.rehearse(best.Settings, s.split, false)
		r.Advice = "change to " + best.Settings.changedFrom(present)
		r.suggestionNotes(rateTrigger(h, present) != nil)
		break
	}
	r.Advice += unwritten
}
