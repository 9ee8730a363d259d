package recorded

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

// maxIntervals are those of 6 days of one host, at a second each. Beyond that, intervals double in length.
const maxIntervals = 1 << 19

// count adds a call to the rates of its host.
func (t *Traffic) count(h *host, c *call) {
	second := c.at.Unix()
	if second <= 0 || second > math.MaxUint32 {
		h.untimed++
		h.remarks.of(noTime).add(t.file)
		return
	}
	h.timed++
	i := uint32(second) / t.interval
	if h.rates[i]++; h.rates[i] == 1 {
		t.intervals++
	}
	for t.intervals > maxIntervals {
		t.interval, t.intervals = 2*t.interval, 0
		for _, h := range t.hosts {
			wider := map[uint32]uint32{}
			for i, n := range h.rates {
				wider[i/2] += n
			}
			h.rates = wider
			t.intervals += len(wider)
		}
	}
}

// timeline has the calls in each interval that had any.
type timeline struct {
	// starts of the intervals in seconds since 1970, rising.
	starts []int64
	calls  map[int64]int64
	// interval is in seconds.
	interval int64
}

func (t *Traffic) timelineOf(hosts []*host) timeline {
	l := timeline{calls: map[int64]int64{}, interval: int64(t.interval)}
	for _, h := range hosts {
		for i, n := range h.rates {
			l.calls[int64(i)*l.interval] += int64(n)
		}
	}
	l.starts = slices.Sorted(maps.Keys(l.calls))
	if len(l.starts) > 2 && !slices.ContainsFunc(l.starts, func(s int64) bool { return s%60 != 0 }) { // times without seconds
		l.interval = max(l.interval, 60)
	}
	return l
}

func (l timeline) seconds() int64 { return l.starts[len(l.starts)-1] - l.starts[0] + l.interval }

// mean is the rate between two times, in seconds since 1970.
func (l timeline) mean(from, to int64) float64 {
	var sum int64
	for start, calls := range l.calls {
		if start >= from {
			sum += calls
		}
	}
	return float64(sum) / float64(max(to-from, 1))
}

// peak is the busiest stretch of a timeline.
type peak struct{ start, seconds, calls int64 }

func (p peak) rate() float64 { return float64(p.calls) / float64(p.seconds) }

func (l timeline) busiest(seconds int64) peak {
	best := peak{seconds: (seconds + l.interval - 1) / l.interval * l.interval}
	first, sum := 0, int64(0)
	for _, start := range l.starts {
		for sum += l.calls[start]; l.starts[first] <= start-best.seconds; first++ {
			sum -= l.calls[l.starts[first]]
		}
		if sum > best.calls {
			best.start, best.calls = l.starts[first], sum
		}
	}
	return best
}

// window is a minute, or a quarter of a recording that is shorter than four.
func (l timeline) window() int64 { return min(max(l.seconds()/4, l.interval), max(60, l.interval)) }

// peak is the busiest window. The busiest 10 seconds of any steady traffic lie well above its rate, so they count only
// if chance does not explain them: by 5 standard deviations of a Poisson count.
func (l timeline) peak() peak {
	long, burst := l.busiest(l.window()), l.busiest(min(10, l.window()))
	if usual := long.rate() * float64(burst.seconds); float64(burst.calls) > usual+5*math.Sqrt(usual) {
		return burst
	}
	return long
}

// stages are mean rates over equal parts of the timeline. The part with the peak has its rate, which a mean would hide.
func (l timeline) stages(p peak) []float64 {
	intervals := l.seconds() / l.interval
	n := min(mostStages, max(1, l.seconds()/l.window()))
	stage := func(start int64) int64 { return (start - l.starts[0]) / l.interval * n / intervals }
	begin := func(stage int64) int64 { return (stage*intervals + n - 1) / n * l.interval }
	rates := make([]float64, n)
	for _, start := range l.starts {
		i := stage(start)
		rates[i] = min(p.rate(), rates[i]+float64(l.calls[start])/float64(begin(i+1)-begin(i)))
	}
	rates[min(stage(p.start+p.seconds/2), n-1)] = p.rate()
	return rates
}

// A recording of hours would make trials of hours, so it is played faster, at the same rates.
const (
	mostStages     = 20
	shortestReplay = 30 * time.Second
	longestReplay  = 2 * time.Minute
)

// scenarios returns entries of a scenario file, and a note on them. l must have calls.
func (l timeline) scenarios() (text, note string) {
	p := l.peak()
	stages := l.stages(p)
	real := time.Duration(l.seconds()) * time.Second
	each := (min(max(real, shortestReplay), longestReplay) / time.Duration(len(stages))).Truncate(100 * time.Millisecond)
	highest := short(max(p.rate(), 0.01)) + "/s"
	var b strings.Builder
	fmt.Fprintf(&b, "  # The rates of the recording, which took %s.\n  - name: recorded\n    kind: ramp\n    warmup: 5s\n", real)
	fmt.Fprintf(&b, "    from: %s/s\n    stages:\n", short(stages[0]))
	for _, rate := range stages {
		if rate == p.rate() {
			rate = max(rate, 0.01)
		}
		fmt.Fprintf(&b, "      - {to: %s/s, for: %s}\n", short(rate), each)
	}
	fmt.Fprintf(&b, "  # Long and steady, at its highest rate: confirms, and looks for leaks. Half an hour or more finds slow ones.\n"+
		"  - name: soak\n    kind: soak\n    rate: %s\n    warmup: 10s\n    for: 2m\n", highest)
	return b.String(), fmt.Sprintf("the highest rate is %s, in the busiest %s of %s", highest, time.Duration(p.seconds)*time.Second, real)
}
