package recorded

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// liveSample has the calls of live logs. When it is full, it keeps each at random, so that all shares stay.
type liveSample struct {
	requests []Request
	bytes    int
	// halved is how often half of them were dropped.
	halved int
}

func sizeOf(r Request) int { return 88 + len(r.Target) + len(r.Client) }

func (t *Traffic) keepLive(c *call) {
	s := &t.live
	if c.unsent || t.random.IntN(1<<s.halved) > 0 {
		return
	}
	// The copies let go of the line. A call stands for itself alone, so a sample is never more evidence than its log.
	r := Request{strings.Clone(c.method), strings.Clone(c.target), strings.Clone(c.client), c.status, 1, c.bytes}
	switch c.leftOut {
	case upgraded:
		r.Status = http.StatusSwitchingProtocols
	case tooLarge: // its target is cut off
		r.Status = http.StatusRequestURITooLong
	}
	s.requests, s.bytes = append(s.requests, r), s.bytes+sizeOf(r)
	if s.bytes <= maxRowBytes {
		return
	}
	s.requests = slices.DeleteFunc(s.requests, func(Request) bool { return t.random.IntN(2) > 0 })
	s.bytes, s.halved = 0, s.halved+1
	for _, r := range s.requests {
		s.bytes += sizeOf(r)
	}
}

// Routes lack the calls that failed.
func (l *Live) Routes() []Route {
	requests := l.traffic.live.requests
	return RoutesOf(requests, float64(len(requests)))
}

// AsksForLogin is true if more than a few calls, and one in a hundred, got the status 401.
func (l *Live) AsksForLogin() bool {
	requests := l.traffic.live.requests
	refused := lists.Count(requests, func(r Request) bool { return r.Status == http.StatusUnauthorized })
	return refused >= max(LeastCalls, len(requests)/100)
}

// Rates are the highest, and the mean of the last five minutes that all logs have, in calls per second.
func (l *Live) Rates(now time.Time) (highest, lately float64) {
	line := l.timeline()
	if len(line.starts) == 0 {
		return 0, 0
	}
	return line.peak().rate(), line.mean(max(l.Since.Unix(), now.Unix()-300), now.Unix())
}

// MeanRate is that of the time that all logs have, in calls per second.
func (l *Live) MeanRate(now time.Time) float64 { return l.timeline().mean(l.Since.Unix(), now.Unix()) }

func (l *Live) timeline() timeline {
	return l.traffic.timelineOf(slices.Collect(maps.Values(l.traffic.hosts)))
}
