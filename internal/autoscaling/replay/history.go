// Package replay plays an HPA or a ScaledObject over a history of the rate, in virtual time, and looks for better settings and for a
// forecast that helps. It is pure. Start with Run in run.go; controller.go is the algorithm of Kubernetes, and play.go the Pods.
package replay

import (
	"math"
	"time"
)

const day = 24 * time.Hour

// Series is values over time, the earliest first. What is not known has no sample.
type Series struct {
	// Step is the usual time between two samples.
	Step    time.Duration
	Samples []Sample
}

// Sample is a value at a second since 1970.
type Sample struct {
	At    int64
	Value float64
}

// History is what a workload went through.
type History struct {
	// Rate is hits per second over all Pods.
	Rate Series
	// Replicas is what its autoscaler really asked for; it may be empty.
	Replicas Series
	// Notes say what was guessed or repaired when it was read.
	Notes []string
}

// clock counts the rounds of the controller, which are the ticks of a replay.
type clock struct {
	start time.Time
	tick  time.Duration
	n     int
}

func clockOf(s Series, tick time.Duration, zone *time.Location) clock {
	first, last := s.Samples[0].At, s.Samples[len(s.Samples)-1].At
	return clock{time.Unix(first, 0).In(zone), tick, int((last-first)/int64(tick.Seconds())) + 1}
}

func (c clock) at(tick int) time.Time { return c.start.Add(time.Duration(tick) * c.tick) }

// ticks in d, rounded up.
func (c clock) ticks(d time.Duration) int { return int((d + c.tick - 1) / c.tick) }

func (c clock) minutes(ticks int) float64 { return float64(ticks) * c.tick.Minutes() }

// resample has a value for each tick, NaN in a gap. Several samples in a tick give their mean. Between samples it draws a line if
// smooth, and else keeps the earlier one.
func (c clock) resample(s Series, smooth bool) []float64 {
	out := make([]float64, c.n)
	tick, next := int64(c.tick.Seconds()), 0
	for i := range out {
		at := c.start.Unix() + int64(i)*tick
		for next < len(s.Samples) && s.Samples[next].At < at {
			next++
		}
		sum, n := 0.0, 0
		for _, x := range s.Samples[next:] {
			if x.At != at && (x.At >= at+tick || s.Step >= c.tick) {
				break
			}
			sum, n = sum+x.Value, n+1
		}
		switch {
		case n > 0:
			out[i] = sum / float64(n)
		case next == 0 || next == len(s.Samples) || float64(s.Samples[next].At-s.Samples[next-1].At) > 1.5*s.Step.Seconds():
			out[i] = math.NaN()
		case smooth:
			a, b := s.Samples[next-1], s.Samples[next]
			out[i] = a.Value + (b.Value-a.Value)*float64(at-a.At)/float64(b.At-a.At)
		default:
			out[i] = s.Samples[next-1].Value
		}
	}
	return out
}

// Span describes the history that was played.
type Span struct {
	From time.Time     `json:"from"`
	To   time.Time     `json:"to"`
	Step time.Duration `json:"step_ns"`
	// Split parts the days on which settings are chosen from those on which they are judged; null if none were chosen.
	Split *time.Time `json:"split"`
	Peak  float64    `json:"peak_hits_per_second"`
	// Gaps count in no figure.
	Gaps       int     `json:"gaps"`
	GapMinutes float64 `json:"gap_minutes"`
}

func (c clock) span(load []float64, step time.Duration) Span {
	s := Span{From: c.start, To: c.at(c.n - 1), Step: step}
	for i, rate := range load {
		if !math.IsNaN(rate) {
			s.Peak = max(s.Peak, rate)
			continue
		}
		s.GapMinutes += c.tick.Minutes()
		if i == 0 || !math.IsNaN(load[i-1]) {
			s.Gaps++
		}
	}
	return s
}
