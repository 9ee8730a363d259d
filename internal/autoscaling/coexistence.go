package autoscaling

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Trajectory is what happened while autoscalers ran beside the derived settings: one ramp, then one hold at constant load.
type Trajectory struct {
	Points []Point `json:"points"`       // one per successful look at the cluster
	Missed int     `json:"missed_looks"` // that failed
	// HoldFrom and End count from the start of the load; Hold is the rate between them.
	HoldFrom time.Duration `json:"hold_from_ns"`
	End      time.Duration `json:"end_ns"`
	HoldRate float64       `json:"hold_hits_per_second"`

	Derived trial.Settings `json:"derived"`      // what every Pod should have
	Scaler  *Scaler        `json:"scaler"`       // nil: no HPA
	Round   time.Duration  `json:"vpa_round_ns"` // how often the VPA acts; 0: none changes Pods
	// Suggested patches that were in force; empty: the autoscalers ran as they are.
	Suggested []Patch `json:"suggested,omitempty"`

	// Messages about Pods and containers of the workload.
	Refused      []string `json:"refused"`
	Evicted      []string `json:"evicted"`
	Restarted    []string `json:"restarted"`
	EventsUnread string   `json:"events_unread,omitempty"` // why events could not be read

	SLOs   trial.Judgement `json:"slos"`
	SLOWhy string          `json:"slos_why"`
	NotRun string          `json:"not_run,omitempty"` // why there was no load; then nothing else is known
}

// Point is one look at the workload.
type Point struct {
	At      time.Duration `json:"at_ns"` // since load began
	Offered float64       `json:"offered_hits_per_second"`
	Desired int           `json:"desired_replicas"` // by the HPA, else by the workload
	Ready   int           `json:"ready_replicas"`
	Pods    []PodSettings `json:"pods"`
}

// PodSettings are as admitted, or as resized.
type PodSettings struct {
	Pod      string         `json:"pod"`
	Settings trial.Settings `json:"settings"`
}

// Coexistence is the verdict on the trial beside autoscalers.
type Coexistence struct {
	Judgement  trial.Judgement `json:"judgement"`
	Checks     []Check         `json:"checks"` // follows, steady, requests, admitted, slos, long_enough; or only "run"
	Trajectory Trajectory      `json:"trajectory"`
}

// Check is one condition that must hold.
type Check struct {
	Name      string          `json:"name"`
	Judgement trial.Judgement `json:"judgement"`
	Why       string          `json:"why"`
}

const (
	// The HPA's default. Source: kubernetes.io, "Horizontal Pod Autoscaling", stabilization window.
	stabilization = 300 * time.Second
	// flaps changes of direction within one stabilization window are flapping: one is an overshoot, two a cycle.
	flaps = 2
	// rounds of the VPA's updater that the hold must cover.
	rounds = 3
	// settled is the last part of the hold, in which replicas must fit the load.
	settled = 0.5
	// loadError of an HPA's reading, over seconds and over Pods.
	loadError = 0.05
	// leastLooks is the ratio of looks that must succeed.
	leastLooks = 0.8
)

// JudgeCoexistence fails if one check fails, and is inconclusive if one is.
func JudgeCoexistence(t Trajectory) Coexistence {
	c := Coexistence{Trajectory: t, Judgement: trial.Pass, Checks: []Check{
		t.follows(), t.steady(), t.requests(), t.admitted(), {"slos", t.SLOs, t.SLOWhy}, t.longEnough(),
	}}
	if len(t.Restarted) > 0 {
		c.Checks[4] = Check{"slos", trial.Fail, t.Restarted[0]}
	}
	if t.NotRun != "" {
		c.Checks = []Check{{"run", trial.Inconclusive, t.NotRun}}
	}
	for _, check := range c.Checks {
		switch {
		case check.Judgement == trial.Fail:
			c.Judgement = trial.Fail
		case check.Judgement != trial.Pass && c.Judgement == trial.Pass:
			c.Judgement = trial.Inconclusive
		}
	}
	return c
}

func (t Trajectory) since(from time.Duration) []Point {
	for i, p := range t.Points {
		if p.At >= from {
			return t.Points[i:]
		}
	}
	return nil
}

// follows checks that the load has as many Pods as it needs at the end of the hold. Too many fail only if the hold is longer than
// the HPA's stabilization window.
func (t Trajectory) follows() Check {
	const name = "follows"
	hold := t.End - t.HoldFrom
	last := t.since(t.HoldFrom + time.Duration((1-settled)*float64(hold)))
	switch {
	case t.Scaler == nil:
		return Check{name, trial.Pass, "there is no HPA: the replicas are fixed"}
	case t.Scaler.Target <= 0:
		return Check{name, trial.Inconclusive, "the HPA's target in requests per second is not known, nor how many Pods the load needs"}
	case len(last) == 0:
		return Check{name, trial.Inconclusive, "nothing was seen in the last part of the hold"}
	}
	fewest, _ := t.Scaler.expected(t.HoldRate * (1 - loadError))
	_, most := t.Scaler.expected(t.HoldRate * (1 + loadError))
	low, high := math.MaxInt, 0
	for _, p := range last {
		low, high = min(low, p.Ready), max(high, p.Ready)
	}
	needs := fmt.Sprintf("%s/s need %s at %s each (tolerance %s)", units.Number(t.HoldRate), podRange(fewest, most), units.Number(t.Scaler.Target), units.Percent(t.Scaler.Tolerance))
	switch {
	case low < fewest:
		return Check{name, trial.Fail, fmt.Sprintf("%s, and only %d served", needs, low)}
	case high > most && hold > stabilization:
		return Check{name, trial.Fail, fmt.Sprintf("%s, and %d still served after %s", needs, high, units.Time(hold))}
	}
	return Check{name, trial.Pass, fmt.Sprintf("%s, and %s served", needs, podRange(low, high))}
}

func podRange(low, high int) string {
	if low == high {
		return units.Count(low, "Pod")
	}
	return fmt.Sprintf("%d to %d Pods", low, high)
}

func (t Trajectory) steady() Check {
	hold := t.since(t.HoldFrom)
	if len(hold) < 2 {
		return Check{"steady", trial.Inconclusive, "fewer than two readings during the hold"}
	}
	turns := turnsOf(hold)
	for i := flaps - 1; i < len(turns); i++ {
		if first := turns[i-flaps+1]; turns[i]-first <= stabilization {
			return Check{"steady", trial.Fail, fmt.Sprintf("the replicas changed direction %d times within %s of constant load, at %s and %s", flaps, units.Time(stabilization), units.Time(first), units.Time(turns[i]))}
		}
	}
	return Check{"steady", trial.Pass, fmt.Sprintf("the replicas changed direction %s during the hold", units.Count(len(turns), "time"))}
}

// turnsOf returns when the desired replicas change direction.
func turnsOf(points []Point) []time.Duration {
	var turns []time.Duration
	direction := 0
	for i := 1; i < len(points); i++ {
		step := points[i].Desired - points[i-1].Desired
		if step*direction < 0 {
			turns = append(turns, points[i].At)
		}
		if step != 0 {
			direction = step
		}
	}
	return turns
}

func (t Trajectory) requests() Check {
	looked := false
	for _, p := range t.Points {
		for _, pod := range p.Pods {
			for _, want := range t.Derived {
				got, ok := pod.Settings.Of(want.Container)
				if !ok {
					continue
				}
				looked = true
				if field, has, derived := difference(want.Resources, got.Resources); field != "" {
					return Check{"requests", trial.Fail, fmt.Sprintf("after %s Pod %s had %s of %s for %s, and %s is recommended", units.Time(p.At), pod.Pod, field, has, want.Container, derived)}
				}
			}
		}
	}
	if !looked {
		return Check{"requests", trial.Inconclusive, "no Pod with a tuned container was seen"}
	}
	return Check{"requests", trial.Pass, "every Pod had the recommended settings, all the time"}
}

func (t Trajectory) admitted() Check {
	switch {
	case len(t.Refused) > 0:
		return Check{"admitted", trial.Fail, "a Pod was refused: " + t.Refused[0]}
	case len(t.Evicted) > 0:
		return Check{"admitted", trial.Fail, "a Pod was evicted: " + t.Evicted[0]}
	case t.EventsUnread != "":
		return Check{"admitted", trial.Inconclusive, "it is not known whether Pods were refused or evicted: " + t.EventsUnread}
	}
	return Check{"admitted", trial.Pass, "no Pod was refused or evicted"}
}

func (t Trajectory) longEnough() Check {
	const name = "long_enough"
	hold, looks := t.End-t.HoldFrom, len(t.Points)+t.Missed
	switch {
	case hold <= 0 || len(t.Points) == 0:
		return Check{name, trial.Inconclusive, "there was no hold"}
	case hold < rounds*t.Round:
		return Check{name, trial.Inconclusive, fmt.Sprintf("the hold took %s, and %d rounds of the VPA's updater take %s", units.Time(hold), rounds, units.Time(rounds*t.Round))}
	case float64(len(t.Points)) < leastLooks*float64(looks):
		return Check{name, trial.Inconclusive, fmt.Sprintf("%d of %d readings of the cluster failed", t.Missed, looks)}
	case t.Round == 0:
		return Check{name, trial.Pass, fmt.Sprintf("the hold took %s; no VPA changes Pods", units.Time(hold))}
	}
	return Check{name, trial.Pass, fmt.Sprintf("the hold took %s, %d rounds of the VPA's updater", units.Time(hold), int(hold/t.Round))}
}

// State is a workload and its autoscalers at one instant. Messages name the object that they are about.
type State struct {
	Desired   int // replicas, by the HPA, else by the workload
	Ready     int
	Pods      []PodSettings    // that have not ended
	Own       []string         // the workload, its Pods and their controllers
	Waiting   []string         // Pods without a node
	Disrupted []string         // Pods evicted, preempted or drained
	Restarts  map[string]Event // by "Pod/container"
	// Refusals and Evictions in the whole namespace, by event name; nil: not read.
	Refusals, Evictions map[string]Event
	EventsUnread        string // why not
}

// Event happened Count times to Object.
type Event struct {
	Object string
	Count  int
	Text   string
}

// Incidents collects what happened to a workload since the first State.
type Incidents struct {
	first                         State
	own                           map[string]bool
	waiting, disrupted, restarted []string
	refusals, evictions           map[string]Event
	unread                        string
}

// NewIncidents begins with a state that has events.
func NewIncidents(first State) *Incidents {
	i := &Incidents{first: first, own: map[string]bool{}}
	i.Add(first)
	return i
}

func (i *Incidents) Add(now State) {
	for _, name := range now.Own {
		i.own[name] = true
	}
	i.waiting = now.Waiting
	for _, text := range now.Disrupted {
		if !slices.Contains(i.first.Disrupted, text) {
			i.disrupted = lists.AppendNew(i.disrupted, text)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(now.Restarts)) {
		if now.Restarts[name].Count > i.first.Restarts[name].Count {
			i.restarted = lists.AppendNew(i.restarted, now.Restarts[name].Text)
		}
	}
	if now.Refusals != nil {
		i.refusals, i.evictions = now.Refusals, now.Evictions
	}
	i.unread = cmp.Or(now.EventsUnread, i.unread)
}

// AddTo t what happened. Events of other workloads do not count.
func (i *Incidents) AddTo(t *Trajectory) {
	t.Restarted, t.EventsUnread = i.restarted, i.unread
	t.Refused = append(i.since(i.first.Refusals, i.refusals), i.waiting...)
	t.Evicted = i.disrupted
	t.Evicted = lists.AppendNew(t.Evicted, i.since(i.first.Evictions, i.evictions)...)
}

func (i *Incidents) since(before, now map[string]Event) []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if e := now[name]; i.own[e.Object] && e.Count > before[name].Count {
			all = lists.AppendNew(all, e.Text)
		}
	}
	return all
}
