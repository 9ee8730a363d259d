package traffic

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/internal/production"
)

// loggingEvery is a Pod of 25 hours that has logged a request so often.
func loggingEvery(gap time.Duration, metrics func(seconds float64) string) Pod {
	p := podOf(25*time.Hour, nil, metrics)
	p.Containers = []string{"app"}
	p.Log = func(context.Context, string) (io.ReadCloser, error) {
		var log strings.Builder
		for at := p.Started; at.Before(time.Now()); at = at.Add(gap) {
			fmt.Fprintln(&log, at.UTC().Format(time.RFC3339Nano), nginx("GET /a", "Firefox"))
		}
		return page(log.String())
	}
	return p
}

func TestAPeakNeedsEvidence(t *testing.T) {
	const series = `http_requests_total{method="GET",handler="/a"}`
	steady := counting(map[string]float64{series: 0.05})
	quietNow := func(seconds float64) string { // 20/s for 25 hours, and 1/s since
		const before = 25 * 3600
		return fmt.Sprintln(series, 20*before+seconds-before)
	}
	for name, c := range map[string]struct {
		metrics      func(seconds float64) string
		cores, least float64
		noPeak       string
	}{
		"the counter confirms the log": {steady, 0.05, 0.05, ""},
		"a log alone":                  {nil, 0.05, 0.05, "no counter"},
		"a log of few of the requests": {quietNow, 0.05, 19.9, "the logs lack requests"},
		"the Pods do other work":       {steady, 0.9, 0.05, "the Pods use 900m"},
	} {
		synctest.Test(t, func(t *testing.T) {
			seen := look(t, loggingEvery(20*time.Second, c.metrics))
			seen.CheckUsage(c.cores)
			if (seen.NoPeak == "") != (c.noPeak == "") || !strings.Contains(seen.NoPeak, c.noPeak) ||
				seen.Highest < c.least {
				t.Errorf("%s: %v/s, %q", name, seen.Highest, seen.NoPeak)
			}
		})
	}
}

func TestAPeakOfPrometheusNeedsADay(t *testing.T) {
	for history, want := range map[time.Duration]float64{time.Hour: 30, 2 * day: 12} {
		var s Seen
		s.setRates(&rates{highest: 30, over: time.Hour}, nil,
			&production.Peak{Rate: 12, Since: time.Now().Add(-history)})
		if s.Highest != want || (s.NoPeak == "") != (history > day) {
			t.Errorf("%v: %v/s, %q", history, s.Highest, s.NoPeak)
		}
	}
}

func TestAPeakOfPrometheusIsNotBelowThePodsMean(t *testing.T) {
	var s Seen
	s.setRates(nil, &rates{highest: 50, mean: 50}, &production.Peak{Rate: 2, Since: time.Now().Add(-2 * day)})
	if s.Highest != 50 || s.NoPeak == "" {
		t.Errorf("%v/s, %q", s.Highest, s.NoPeak)
	}
}

func TestRateIsThatOfAllPods(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := podOf(10*time.Minute, map[string][]string{"app": {nginx("GET /a", "Firefox")}}, nil)
		if s := look(t, p, p, p, p, p); s.NoPeak == "" || math.Abs(s.Highest-5) > 0.1 || math.Abs(s.Lately-5) > 0.1 {
			t.Errorf("%v/s at most, %v/s lately, %q; want 5/s, and no peak", s.Highest, s.Lately, s.NoPeak)
		}
	})
}
