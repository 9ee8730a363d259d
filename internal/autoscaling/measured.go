package autoscaling

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Measured is what trials derived and measured. nil is "not known".
type Measured struct {
	Settings trial.Settings `json:"settings"`
	Replicas int            `json:"replicas"` // under test
	// Standard is that of the search; nil if the user gave SLOs.
	Standard *trial.Standard `json:"-"`
	// HitsPerPod, CPUPerHit (core-seconds, all containers) and P99 are of Trial, which passed at Settings.
	HitsPerPod *float64       `json:"hits_per_second_per_pod"`
	CPUPerHit  *float64       `json:"cpu_seconds_per_hit"`
	P99        *time.Duration `json:"p99_ns"`
	Trial      int            `json:"trial"`
	// Knee is the largest rate per Pod that was kept up with.
	Knee      *float64       `json:"knee_hits_per_second_per_pod"`
	KneeTrial int            `json:"knee_trial,omitempty"`
	Startup   *time.Duration `json:"startup_ns"` // of the slowest replica, until Ready
	// Boost is the factor of CPU that makes a start shorter; 0 or 1: none.
	Boost int `json:"boost_factor,omitempty"`
	// Slow is for a second trigger on response time; nil: there is none.
	Slow *Slow `json:"slow,omitempty"`
	// worker is nil unless the workload reads a queue.
	worker *worker
	// OfEnvelope is true if the number of replicas was searched together with Settings.
	OfEnvelope bool `json:"-"`
	// advice passed a soak at Settings.
	advice []trial.RuntimeAdvice
	// use is what the containers used in the soak, or else in Trial.
	use []trial.ContainerUse
	// triedMore is true if a trial above the stated load has passed or failed, and untested if none could be judged.
	triedMore, untested bool
	// stated is the CPU at the stated load, and cold that of new Pods whose request follows it.
	stated []statedUse
	cold   []trial.ColdUse
	// live is the usage of a live Pod. searched are the limits that were derived; nil: all of Settings.
	live     map[trial.Limit]float64
	searched []trial.Limit
	// kept are the requests that stay for lack of evidence.
	kept    []trial.Limit
	asToday asToday
	// injected containers are in the live Pods, and not in Settings. Only a proposal knows them.
	injected         []string
	injectedRequests scenarios.Resources
	Loads            Loads `json:"loads"`
	// StatedPeak is what the user says that all Pods get, in hits per second; 0: nothing.
	StatedPeak float64 `json:"stated_peak_hits_per_second,omitempty"`
	// sharedBy is the number of Pods among which a search has shared StatedPeak. It is 0 for other runs.
	sharedBy int
	// PeakPods carry that peak if a Pod or a zone fails; 0: not known.
	PeakPods int `json:"-"`
}

// SetPeak says what all Pods together get at the peak of a search, in hits per second.
func (m *Measured) SetPeak(load float64) {
	if m.Loads.Peak > 0 {
		m.StatedPeak = load
		m.sharedBy = int(math.Round(load / m.Loads.Peak * float64(m.Replicas)))
	}
}

// Loads are planned rates over all replicas.
type Loads struct {
	Minimum float64 `json:"minimum_hits_per_second"`
	Peak    float64 `json:"peak_hits_per_second"`
}

// NewMeasured has the planned loads, and no trial yet.
func NewMeasured(settings trial.Settings, replicas int, planned []scenarios.Scenario) *Measured {
	return &Measured{Settings: settings, Replicas: replicas, Loads: loadsOf(planned)}
}

// FromTrials returns nil if nothing was derived.
func FromTrials(f scenarios.File, trials []trial.Trial, result trial.Result) *Measured {
	if len(result.Settings) == 0 || f.Job != nil {
		return nil
	}
	m := NewMeasured(result.Settings, max(1, f.Workload.Replicas), f.Scenarios)
	m.SetTraffic(f)
	m.advice, m.Standard = result.Advice, result.Standard
	if result.Peak != nil {
		m.SetPeak(result.Peak.Peak)
	}
	if result.Replicas > 0 {
		m.Replicas, m.OfEnvelope = result.Replicas, true
	} else { // with other replicas, a Pod would have another load than it has today
		m.live, m.kept = liveUsage(trials), keptRequests(result)
		m.asToday = asTodayIn(trials, result)
	}
	for _, e := range result.Evidence {
		m.searched = append(m.searched, e.Limit)
	}
	for _, t := range trials { // a start with less CPU was no faster
		if t.Observation.Startup != nil && t.Verdict.Judgement != trial.Inconclusive && noMoreCPU(t.Step.Settings, result.Settings) {
			m.Startup = t.Observation.Startup
		}
	}
	at := result.At(trials)
	m.stated = statedUses(result, at, max(1, f.Workload.Replicas))
	m.cold = slices.DeleteFunc(slices.Clone(result.Cold), func(c trial.ColdUse) bool {
		isWarm := func(e trial.Evidence) bool { return e.Container == c.Container && e.Warm != nil }
		return !slices.ContainsFunc(result.Evidence, isWarm)
	})
	for _, wanted := range []func(trial.Trial) bool{
		func(t trial.Trial) bool { return t.Step.Purpose != trial.Burst && t.Step.Purpose != trial.Scaling },
		func(t trial.Trial) bool { return t.Step.Soak() },
	} {
		for _, t := range at {
			if wanted(t) {
				m.Add(t)
			}
		}
	}
	if result.Aged != nil {
		m.takeAgedCPU()
	}
	if result.Verified && !m.OfEnvelope {
		m.setPassedLoad(at)
	}
	return m
}

// takeAgedCPU replaces the CPU usage of the last soak with that of the aged service, because a soak that only confirms
// the values runs on new replicas.
func (m *Measured) takeAgedCPU() {
	m.use = lists.Map(m.use, func(c trial.ContainerUse) trial.ContainerUse {
		if stated, _ := lists.Find(m.stated, func(u statedUse) bool { return u.container == c.Container }); stated.known {
			c.CPU = new(stated.mean / 1000)
		}
		return c
	})
	if perHit := m.atStatedLoad(Metric{Type: ResourceMetric, Resource: trial.CPU}).perHit; perHit > 0 {
		m.CPUPerHit = new(perHit / 1000)
	}
}

// setPassedLoad takes the most load that a Pod has passed from the trials at confirmed values. Every scenario has
// passed there. The planned rates count, because the throughput of a trial varies by chance.
func (m *Measured) setPassedLoad(at []trial.Trial) {
	pods := float64(m.Replicas)
	m.Knee = nil
	if m.Loads.Peak > 0 {
		m.HitsPerPod = new(m.Loads.Peak / pods)
	}
	for _, t := range at {
		if t.Step.Purpose != trial.Scaling {
			continue
		}
		m.triedMore = m.triedMore || t.Verdict.Judgement != trial.Inconclusive
		m.untested = !m.triedMore
		if t.Verdict.Judgement == trial.Pass {
			m.HitsPerPod, m.Trial = new(t.Step.Rate/pods), t.Number
		}
	}
}

func (m *Measured) derives(l trial.Limit) bool {
	return m.searched == nil || slices.Contains(m.searched, l)
}

func noMoreCPU(tried, than trial.Settings) bool {
	return !slices.ContainsFunc(than, func(c trial.ContainerSettings) bool {
		t, _ := tried.Of(c.Container)
		return c.CPULimit > 0 && (t.CPULimit == 0 || t.CPULimit > c.CPULimit)
	})
}

// Add a trial at the derived limits. Later ones win.
func (m *Measured) Add(t trial.Trial) {
	n := float64(cmp.Or(t.Step.Replicas, m.Replicas))
	if t.Observation.Startup != nil && t.Verdict.Judgement != trial.Inconclusive {
		m.Startup = t.Observation.Startup
	}
	if k := trial.KneeOf(t.Observation); k != nil {
		m.Knee, m.KneeTrial = new(k.Load/n), t.Number
	}
	if t.Verdict.Judgement != trial.Pass || t.Observation.Load == nil {
		return
	}
	m.Trial, m.use = t.Number, t.Observation.Containers
	m.HitsPerPod = new(t.Observation.Load.Throughput / n)
	m.P99, m.CPUPerHit = nil, nil
	if q, ok := t.Observation.Load.Quantile(0.99); ok && !q.AtLeast {
		m.P99 = new(q.Time)
	}
	if used, ok := CPUUsed(t.Observation.Containers); ok && *m.HitsPerPod > 0 {
		m.CPUPerHit = new(used / n / *m.HitsPerPod)
	}
}

// CPUUsed is the sum in cores; false if a part of it is not known.
func CPUUsed(all []trial.ContainerUse) (float64, bool) {
	sum := 0.0
	for _, c := range all {
		if c.CPU == nil {
			return 0, false
		}
		sum += *c.CPU
	}
	return sum, len(all) > 0
}

// used is the mean of a Pod in Trial, of the containers that the metric counts, in millicores or bytes.
func (m *Measured) used(by Metric) (sum float64, known bool) {
	for _, c := range m.use {
		switch {
		case !by.counts(c.Container):
		case by.Resource == trial.CPU && c.CPU != nil:
			sum += *c.CPU * 1000
		case by.Resource == trial.Memory && c.WorkingSet != nil:
			sum += float64(*c.WorkingSet)
		default:
			return 0, false
		}
	}
	return sum / float64(m.Replicas), sum > 0
}

// loadsOf returns the lowest rate above 0 and the highest rate of the scenarios.
func loadsOf(all []scenarios.Scenario) Loads {
	var l Loads
	for _, s := range all {
		l.Peak = max(l.Peak, s.PeakRate())
		for _, st := range judged(s) {
			for _, rate := range []float64{st.From - st.Amplitude, st.To} {
				if rate > 0 && (l.Minimum == 0 || rate < l.Minimum) {
					l.Minimum = rate
				}
			}
		}
	}
	return l
}

// judged are the stages of a scenario after its warm-up, which no service gets at the planned rates.
func judged(s scenarios.Scenario) []scenarios.Stage {
	end := time.Duration(0)
	for i, st := range s.Stages {
		if end += st.For; end > s.Warmup {
			return s.Stages[i:]
		}
	}
	return nil
}

// maxHits that one Pod can take: the knee, else what was tested.
func (m *Measured) maxHits() *float64 { return cmp.Or(m.Knee, m.HitsPerPod) }
