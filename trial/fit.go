package trial

import (
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Lengths are those that a scenario file leaves open with "auto".
type Lengths struct {
	Warmup time.Duration `json:"warmup_ns"`
	// Window is the judged time.
	Window time.Duration `json:"window_ns"`
}

const (
	// leastWarmup opens connections. coldWarmup follows a failure that may have come of too short a one.
	leastWarmup, coldWarmup, mostWarmup = 3 * time.Second, time.Minute, 2 * time.Minute
	// leastWindow has enough periods for the throttled ratio. An SLO that needs more than mostWindow needs a higher rate.
	leastWindow, mostWindow = 12 * time.Second, 10 * time.Minute
	// slowerAtLimit: a runtime that compiles takes longer for it with less CPU.
	slowerAtLimit = 1.5
)

// Fitted gives the open scenarios the lengths that these trials ask for. The first that passed shows how long the service warms up, and
// whether its response times are so near an SLO that they need more hits.
func (g Goal) Fitted(trials []Trial) Goal {
	if standard := StandardOf(g, trials); !standard.open() {
		g = g.HeldTo(standard)
	}
	if n := len(trials); n > 0 {
		g.LeastWindow = max(g.LeastWindow, trials[n-1].Observation.LeastWindow)
	}
	at := slices.IndexFunc(trials, func(t Trial) bool { return t.Verdict.Judgement == Pass })
	switch {
	case at >= 0:
		t, hits := trials[at], 1.0
		if slices.ContainsFunc(t.Verdict.Margins, nearItsBound) {
			hits = 2
		}
		warm := warmUpOf(t.Observation, scenarios.TightestSLO(g.SLOs[t.Step.Scenario]))
		return g.lasting(max(leastWarmup+time.Duration(slowerAtLimit*float64(warm.busy)), warm.filling-leastWindow), leastWindow, hits)
	case slices.ContainsFunc(trials, g.Cold):
		return g.lasting(coldWarmup, scenarios.FirstWindow, 1)
	}
	return g.lasting(scenarios.FirstWarmup, scenarios.FirstWindow, 1)
}

// Warming is what Fitted will give if the service needs this warm-up.
func (g Goal) Warming(warmup time.Duration) Goal { return g.lasting(warmup, leastWindow, 1) }

func nearItsBound(m Margin) bool {
	return m.Metric == metric.ResponseTime && m.Ratio != nil && *m.Ratio > 0.5
}

// lasting judges each open scenario for window at least, and until it has so many times the hits that its SLOs need.
func (g Goal) lasting(warmup, window time.Duration, hits float64) Goal {
	// Counters that come seldom can't show a warm-up.
	warmup = min(max(warmup, g.LeastWindow/2), mostWarmup).Round(time.Second)
	g.Scenarios = slices.Clone(g.Scenarios)
	for i, s := range g.Scenarios {
		if !s.Open() || len(s.Stages) == 0 {
			continue
		}
		judged, warm := timeFor(hits*EnoughHits(g.SLOs[s.Name]), s), warmup
		if g.onlyDerives(s.Name) {
			// A quiet service is judged on the same requests as in the first trial, and not for longer.
			judged = max(min(judged, scenarios.FirstWindow), timeFor(1, s))
			warm = max(warm, min(timeFor(ratioHits, s), scenarios.FirstWarmup))
		}
		judged = max(judged, window, g.LeastWindow)
		if s.Kind == scenarios.Soak {
			judged = max(judged, scenarios.SoakWindow)
		}
		g.Scenarios[i] = s.Lasting(max(warm, g.LeastWarmup), judged)
	}
	return g
}

// onlyDerives is true if the user has given no SLO for that scenario.
func (g Goal) onlyDerives(scenario string) bool {
	return g.AutoSLOs && !slices.ContainsFunc(g.SLOs[scenario], func(s scenarios.SLO) bool { return !s.Derived })
}

// timeFor is how long the last stage takes for so many hits, and four standard deviations of a Poisson count: 500 at 50/s take 12 s.
func timeFor(hits float64, s scenarios.Scenario) time.Duration {
	last := s.Stages[len(s.Stages)-1]
	rate := min(last.To, (last.From+last.To)/2)
	if rate <= 0 {
		return 0
	}
	return time.Duration(min(math.Ceil((hits+4*math.Sqrt(hits))/rate), mostWindow.Seconds())) * time.Second
}

// Cold is true for a failure that a longer warm-up may cure: the warm-up was Plimsoll's first guess, nothing was killed, and the service
// was short of CPU or still getting faster.
func (g Goal) Cold(t Trial) bool {
	o, v, s := t.Observation, t.Verdict, g.Scenario(t.Step.Scenario)
	if v.Judgement != Fail || !s.AutoWarmup || !o.Fresh || o.Load == nil || len(o.Kills) > 0 || s.Lasting(coldWarmup, 0).Warmup <= o.Warmup {
		return false
	}
	return v.Culprit != nil && v.Culprit.Resource == CPU || g.Outlasts(t, o.Warmup)
}

// Outlasts is true if t shows that the service is not surely warm after such a warm-up.
func (g Goal) Outlasts(t Trial, warmup time.Duration) bool {
	return slowerAtLimit*warmUpOf(t.Observation, scenarios.TightestSLO(g.SLOs[t.Step.Scenario])).busy.Seconds() > warmup.Seconds()
}

// AsRun gives each open scenario the lengths of its last trial among these, if it has one.
func (g Goal) AsRun(trials []Trial) Goal {
	g.Scenarios = slices.Clone(g.Scenarios)
	for _, t := range trials {
		i := slices.IndexFunc(g.Scenarios, func(s scenarios.Scenario) bool { return s.Name == t.Step.Scenario })
		switch o := t.Observation; {
		case i < 0:
		case t.Step.Lengths != nil:
			g.Scenarios[i] = g.Scenarios[i].Lasting(t.Step.Lengths.Warmup, t.Step.Lengths.Window)
		case t.Step.Times <= 1 && t.Step.Rate == 0 && o.Planned > o.Warmup: // its file gave the lengths
			g.Scenarios[i] = g.Scenarios[i].Lasting(o.Warmup, o.Planned-o.Warmup)
		}
	}
	return g
}

// Timed gives step the lengths that its scenario has in g, if they are open. They are never too short for the counters.
func (g Goal) Timed(step Step) Step {
	if s := g.Scenario(step.Scenario); s.Open() {
		warmup, window := s.Lengths()
		step.Lengths = &Lengths{warmup, max(window, g.LeastWindow)}
	}
	return step
}

// OnWarmReplicas returns the step for replicas that have just had another trial. An open warm-up then only has to open
// the connections.
func (g Goal) OnWarmReplicas(step Step) Step {
	step.Fresh = false
	if l := step.Lengths; l != nil {
		step.Lengths = &Lengths{Warmup: min(l.Warmup, max(leastWarmup, g.LeastWarmup)), Window: l.Window}
	}
	return step
}
