package scenarios

import (
	"slices"
	"time"

	"go.yaml.in/yaml/v4"
)

// What "auto" stands for until a trial has shown more.
const (
	FirstWarmup = 20 * time.Second
	FirstWindow = 20 * time.Second
	// SoakWindow is the least judged time of a soak whose length is open.
	SoakWindow = 2 * time.Minute
)

// Open is true if the file leaves a length to Plimsoll.
func (s Scenario) Open() bool { return s.AutoWarmup || s.AutoLength }

// Lasting sets the lengths that are open: the warm-up, and the judged time after it. The last stage lasts window at least. A warm-up
// takes half of a given length at most, and leaves the highest rate to be judged.
func (s Scenario) Lasting(warmup, window time.Duration) Scenario {
	if s.AutoWarmup {
		s.Warmup = min(warmup, s.passingPeak())
		if !s.AutoLength {
			s.Warmup = min(s.Warmup, s.Duration()/2)
		}
	}
	if s.AutoLength && len(s.Stages) > 0 {
		s.Stages = slices.Clone(s.Stages)
		last := &s.Stages[len(s.Stages)-1]
		last.For = window + max(s.Warmup-(s.Duration()-last.For), 0)
	}
	return s
}

// passingPeak is when the stage begins that reaches the highest rate; longest if the scenario ends at that rate.
func (s Scenario) passingPeak() (at time.Duration) {
	peak := s.PeakRate()
	if n := len(s.Stages); n == 0 || s.Stages[n-1].To+s.Stages[n-1].Amplitude == peak {
		return longest
	}
	for _, stage := range s.Stages {
		if max(stage.From, stage.To) == peak {
			break
		}
		at += stage.For
	}
	return at
}

// Lengths are what Lasting takes to give s.
func (s Scenario) Lengths() (warmup, window time.Duration) {
	if window = s.Duration() - s.Warmup; s.AutoLength && len(s.Stages) > 0 {
		window = min(window, s.Stages[len(s.Stages)-1].For)
	}
	return s.Warmup, window
}

// auto stands for the word while a file is read.
const auto time.Duration = -1

func durationOrAuto(low, high time.Duration) form[time.Duration] {
	f := duration(low, high)
	plain := f.parse
	f.words += ", or auto"
	f.schema = schema{"type": "string", "pattern": "^auto$|" + durationShape.String()}
	f.parse = func(n *yaml.Node) (time.Duration, error) {
		if n.Value == "auto" {
			return auto, nil
		}
		return plain(n)
	}
	return f
}

// openLengths marks what is auto in a scenario that has its stages, and gives it the first lengths.
func (r *reader) openLengths(s *shapeDraft) bool {
	x := &s.scenario
	for i := range len(s.legs) - 1 {
		if s.legs[i].length == auto {
			return r.problem(r.at(&s.legs[i].length), "only the last stage can be auto; write a length such as 30s")
		}
	}
	x.AutoLength = len(x.Stages) > 0 && x.Stages[len(x.Stages)-1].For == auto
	x.AutoWarmup = x.Warmup == auto || (x.AutoLength && !r.given(&x.Warmup))
	window := FirstWindow
	if x.Kind == Soak {
		window = SoakWindow
	}
	*x = x.Lasting(FirstWarmup, window)
	return true
}
