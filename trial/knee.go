package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// Knee is the load from which a service no longer keeps up.
type Knee struct {
	// Load is the largest offered rate that the service kept up with, Beyond the smallest that it did not, over all replicas.
	Load   float64 `json:"load_hits_per_second"`
	Beyond float64 `json:"beyond_hits_per_second"`
	// Evidence in words, two kinds or more.
	Evidence []string `json:"evidence"`
}

func (k Knee) String() string {
	return fmt.Sprintf("it keeps up until somewhere between %s/s and %s/s: %s",
		units.Number(k.Load), units.Number(k.Beyond), strings.Join(k.Evidence, ", "))
}

type loadPoint struct {
	offered, throughput float64
	p99                 time.Duration // 0: not known
	throttled           float64       // ratio of the busiest container; 0 if not known
}

// KneeOf finds the knee in a trial with a rising rate; nil if there is none. The load beyond it needs two kinds of evidence,
// because one may have another cause (a cold cache, a burst). Every heavier load needs one: a dip that recovers is no knee.
func KneeOf(o Observation) *Knee {
	loads := loadsOf(o)
	if len(loads) < 4 {
		return nil
	}
	var light []float64
	for _, l := range loads[:max(len(loads)/3, 2)] {
		if l.p99 > 0 {
			light = append(light, float64(l.p99))
		}
	}
	var knee *Knee
	for i := len(loads) - 1; i > 0; i-- {
		e := loads[i].evidence(time.Duration(median(light)))
		if len(e) == 0 {
			break
		}
		if len(e) > 1 {
			knee = &Knee{loads[i-1].offered, loads[i].offered, e}
		}
	}
	return knee
}

// evidence that a service is behind its load. light is the p99 at light loads.
func (l loadPoint) evidence(light time.Duration) []string {
	var e []string
	if l.throughput < 0.95*l.offered {
		e = append(e, fmt.Sprintf("%s of the offered rate ok", units.Percent(l.throughput/l.offered)))
	}
	if light > 0 && l.p99 > 3*light {
		e = append(e, fmt.Sprintf("p99 %s after %s", units.Time(l.p99), units.Time(light)))
	}
	if l.throttled > 0.1 {
		e = append(e, fmt.Sprintf("throttled in %s of periods", units.Percent(l.throttled)))
	}
	return e
}

// loadsOf returns loads in ascending order: the stages if there are four, else groups of three or more seconds of similar rate.
func loadsOf(o Observation) []loadPoint {
	seconds := slices.DeleteFunc(slices.Clone(o.Seconds), func(s Second) bool { return s.Warmup || s.Offered <= 0 })
	slices.SortStableFunc(seconds, func(a, b Second) int { return cmp.Compare(a.Offered, b.Offered) })
	var loads []loadPoint
	if o.Load != nil && len(o.Load.Stages) >= 4 {
		for _, s := range o.Load.Stages {
			l := averageLoad(slices.DeleteFunc(slices.Clone(seconds), func(x Second) bool {
				return x.Offered < 0.9*s.Offered || x.Offered > 1.1*s.Offered
			}))
			l.offered, l.throughput = s.Offered, s.Throughput
			q, _ := (&Load{Response: s.Response}).Quantile(0.99)
			l.p99 = q.Time
			loads = append(loads, l)
		}
		slices.SortStableFunc(loads, func(a, b loadPoint) int { return cmp.Compare(a.offered, b.offered) })
		return loads
	}
	n := min(len(seconds)/3, 20)
	if n == 0 || seconds[len(seconds)-1].Offered < 1.5*seconds[0].Offered {
		return nil
	}
	for i := range n {
		loads = append(loads, averageLoad(seconds[i*len(seconds)/n:(i+1)*len(seconds)/n]))
	}
	return loads
}

// averageLoad takes mean rates, the median p99, and the throttled ratio of the busiest container.
func averageLoad(seconds []Second) loadPoint {
	var l loadPoint
	var slow []float64
	throttled := map[int]float64{}
	n := float64(len(seconds))
	for _, s := range seconds {
		l.offered, l.throughput = l.offered+s.Offered/n, l.throughput+s.Throughput/n
		if s.P99 != nil {
			slow = append(slow, float64(*s.P99))
		}
		for i, c := range s.Containers {
			if c.Throttled != nil {
				throttled[i] += *c.Throttled / n
				l.throttled = max(l.throttled, throttled[i])
			}
		}
	}
	l.p99 = time.Duration(median(slow))
	return l
}
