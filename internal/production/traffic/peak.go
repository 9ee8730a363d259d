package traffic

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/production"
)

// rates are what the logs or the counters of the Pods say, in requests per second of all Pods.
type rates struct {
	// mean is that of the time over.
	highest, lately, mean float64
	over                  time.Duration
}

const (
	day = 24 * time.Hour
	// Logs are complete if their mean rate is this share of the counters'.
	completeLogs = 0.8
)

// setRates takes what each source says; nil: nothing.
func (s *Seen) setRates(logged, counted *rates, history *production.Peak) {
	s.Peak = history
	var mean float64
	for _, r := range []*rates{logged, counted} {
		if r != nil {
			mean = max(mean, r.mean)
			s.Highest, s.Lately = max(s.Highest, r.highest, r.mean), r.lately
		}
	}
	if history != nil {
		s.Highest, s.Lately = max(s.Highest, history.Rate), history.Last
	}
	hasADay := history != nil && time.Since(history.Since) >= day
	switch {
	case hasADay && mean*completeLogs <= history.Rate:
		s.Highest = max(history.Rate, mean)
	case hasADay: // as if only the ingress is scraped, and most callers are in the cluster
		s.NoPeak = fmt.Sprintf("the peak in Prometheus is %s, but the Pods get %s on average",
			units.Rate(history.Rate), units.Rate(mean))
	case logged == nil || logged.over < day:
		s.NoPeak = "no source shows the rates of a whole day"
	case counted == nil:
		s.NoPeak = "a log may lack requests, and no counter confirms this one"
	case logged.mean < completeLogs*counted.mean:
		s.NoPeak = fmt.Sprintf("the logs lack requests: their mean is %s, and that of the Pods' counters %s",
			units.Rate(logged.mean), units.Rate(counted.mean))
	}
}

// Pods that use more than idleCores each, and more than costliestRequest seconds of CPU for each request of their
// peak, probably do work that no source has counted.
const idleCores, costliestRequest = 0.1, 1.0

// CheckUsage doubts a peak that can't explain the cores that all Pods use now.
func (s *Seen) CheckUsage(cores float64) {
	if cores <= idleCores*float64(s.Pods) || cores <= costliestRequest*s.Highest {
		return
	}
	if s.NoPeak != "" {
		s.NoPeak += "; "
	}
	s.NoPeak += fmt.Sprintf("the Pods use %s of CPU, which so few requests hardly explain", units.Cores(cores))
}

// CheckBusiestHour doubts the peak of the logs if the Pods have used so many times as much CPU in an earlier hour.
// The rate does not rise by itself: that hour may have been a backup, and the test shares the live database.
func (s *Seen) CheckBusiestHour(times float64, ago time.Duration) {
	if times == 0 || s.Highest == 0 || s.Peak != nil && s.NoPeak == "" {
		return
	}
	s.Busier = fmt.Sprintf("its Pods used %.1f times as much CPU %s, which suggests %s",
		times, units.Ago(ago), units.Rate(production.Peak{Rate: times * s.Highest}.Tested()))
	s.NoPeak = s.Busier
}

// thinLogs is true if the logs have under half of the counted requests, in the long run and lately.
func thinLogs(logged, counted *rates) bool {
	return logged != nil && counted != nil && 2*logged.mean < counted.mean && 2*logged.lately < counted.lately
}
