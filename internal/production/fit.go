package production

import "math"

// Fit is the line CPU = Idle + PerHit × rate, in cores and seconds, for one Pod.
type Fit struct {
	Idle, PerHit float64
	Samples      int
	// flat: the rate hardly varied, as under an autoscaler, so all CPU is counted as that of hits.
	flat                bool
	meanRate, meanCores float64
	// spread is the standard deviation of the rates, and scatter that of the samples around the line.
	spread, scatter float64
	// independent is how many of the samples tell something of their own.
	independent float64
}

const (
	leastSamples = 6
	// leastSpread of the rates, over their mean, tells idle CPU from that of hits.
	leastSpread = 0.1
	// mostIndependent: samples of the same hours share their neighbours and their traffic, however many there are.
	mostIndependent = 100
)

// fitOf is least squares, with neither part below 0. So many samples in a row overlap in time. ok is false if there are too few, or no hits.
func fitOf(samples []sample, overlap int) (f Fit, ok bool) {
	n := float64(len(samples))
	for _, s := range samples {
		f.meanRate += s.rate / n
		f.meanCores += s.cores / n
	}
	if len(samples) < leastSamples || f.meanRate <= 0 {
		return f, false
	}
	var variance, covariance float64
	for _, s := range samples {
		variance += (s.rate - f.meanRate) * (s.rate - f.meanRate) / n
		covariance += (s.rate - f.meanRate) * (s.cores - f.meanCores) / n
	}
	f.Samples, f.spread, f.independent = len(samples), math.Sqrt(variance), min(n/float64(overlap), mostIndependent)
	f.PerHit = f.meanCores / f.meanRate
	if f.flat = f.spread < leastSpread*f.meanRate; !f.flat {
		f.PerHit = min(max(covariance/variance, 0), f.PerHit)
	}
	f.Idle = max(f.meanCores-f.PerHit*f.meanRate, 0)
	for _, s := range samples {
		off := s.cores - f.At(s.rate)
		f.scatter += off * off / n
	}
	f.scatter = math.Sqrt(f.scatter)
	return f, true
}

// At is the CPU of one Pod at a rate, in cores.
func (f Fit) At(rate float64) float64 { return f.Idle + f.PerHit*rate }

const (
	// leastNoise is what counters and windows differ by. mostScatter keeps a restless history from excusing every test.
	leastNoise  = 0.15
	mostScatter = 0.3
)

// noise is how far At may lie above a trial that has production's traffic and node, as a share of the trial. A trial is one more
// sample, so it is twice the scatter, with the error of the line at that rate.
func (f Fit) noise(rate float64) float64 {
	if f.meanCores <= 0 {
		return leastNoise
	}
	scatter := min(2*f.scatter/f.meanCores, mostScatter)
	if f.flat { // above the rates that were seen, all of the CPU may as well have been idle
		return (1+max(scatter, leastNoise))*max(rate/f.meanRate, 1) - 1
	}
	line := f.scatter * math.Hypot(1, (rate-f.meanRate)/f.spread) / math.Sqrt(f.independent)
	return max(math.Hypot(scatter, 2*line/f.At(rate)), leastNoise)
}
