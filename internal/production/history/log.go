package history

import (
	"errors"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
)

const (
	// A silence of so many steps is a missing file if the steps around it would have put so many calls into it. Else it is a rate of 0.
	longSilence = 10
	missedCalls = 100
	// longestSilence is a gap in any case, in seconds.
	longestSilence = 24 * 3600
)

// readLogs counts calls by the minute, for which a capacity holds. Shorter steps would show mostly chance.
func readLogs(names []string, stdin io.Reader, o recorded.Options) (replay.History, error) {
	traffic, err := recorded.Read(names, stdin, o)
	if err != nil {
		return replay.History{}, err
	}
	counts, err := traffic.Counts()
	if err != nil {
		return replay.History{}, err
	}
	seconds := (59 + counts.Interval) / counts.Interval * counts.Interval
	calls := map[int64]int64{}
	for at, n := range counts.Calls {
		calls[at/seconds] += n
	}
	steps := slices.Sorted(maps.Keys(calls))
	if len(steps) < 4 {
		return replay.History{}, errors.New("the log has calls in fewer than four minutes; give a longer one")
	}
	h := replay.History{Rate: replay.Series{Step: time.Duration(seconds) * time.Second}, Notes: counts.Notes}
	add := func(i int64) {
		h.Rate.Samples = append(h.Rate.Samples, replay.Sample{At: i*seconds + seconds/2, Value: float64(calls[i]) / float64(seconds)})
	}
	for i := 1; i < len(steps)-1; i++ { // the log begins and ends within a step
		add(steps[i])
		silence := steps[i+1] - steps[i] - 1
		if silence*seconds >= longestSilence || silence >= longSilence && silence*min(calls[steps[i-1]], calls[steps[min(i+2, len(steps)-1)]]) >= missedCalls &&
			calls[steps[i-1]] > longSilence {
			continue
		}
		for quiet := range silence {
			add(steps[i] + 1 + quiet)
		}
	}
	return h, nil
}
