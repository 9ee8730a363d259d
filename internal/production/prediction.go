package production

import (
	"math"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Prediction is what a search expected of its result. All figures of nil are NaN.
type Prediction struct {
	// Soak ran at its settings. Pods is how many the load was for.
	Soak trial.Trial
	Pods int
	// Saving is the money of a month.
	Saving   float64
	Reserved trial.Reserved
}

func (p *Prediction) pods() float64 {
	if p == nil {
		return math.NaN()
	}
	return float64(p.Pods)
}

// use is the rate of one Pod in the soak, and the CPU of all its containers.
func (p *Prediction) use() (rate, cores float64) {
	rate = math.NaN()
	if p == nil {
		return rate, rate
	}
	for _, c := range p.Soak.Step.Settings {
		if r, used, ok := p.Soak.PodUse(c.Container); ok {
			rate, cores = r, cores+used
		}
	}
	return rate, cores
}

// peak is the rate that was tested, for all Pods.
func (p *Prediction) peak() float64 {
	rate, _ := p.use()
	return rate * p.pods()
}

func (p *Prediction) cpuPerHit() float64 {
	rate, cores := p.use()
	return cores / rate
}

// slo is its worst value in the soak.
func (p *Prediction) slo(slo scenarios.SLO) float64 {
	worst := math.NaN()
	if p == nil {
		return worst
	}
	for _, m := range p.Soak.Verdict.Margins {
		if m.Name == slo.Text && m.Value != nil {
			worst = larger(worst, *m.Value)
		}
	}
	return worst
}
