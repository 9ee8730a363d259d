package pods

import (
	"context"
	"errors"
	"flag"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/gateway"
)

var mostInFlight = flag.Int64("in-flight", 1024, "most hits that the visitors of TestStall have in flight for one Pod")

const (
	gatewayTimeout = time.Minute
	// keepAliveFrom is a rate. Above it, new connections would cost more than the hits.
	keepAliveFrom = 20
	// blockedFrom is how long a hit has to take to count as blocked.
	blockedFrom = 5 * time.Second
)

// visits are those of one Pod.
type visits struct {
	Hits   int `json:"hits"`
	Failed int `json:"failed"`
	// Refused never reached the Pod, because too many were in flight.
	Refused      int           `json:"refused"`
	MostInFlight int64         `json:"most_in_flight"`
	Longest      time.Duration `json:"longest_ns"`
	FirstFailure string        `json:"first_failure,omitempty"`
	// Harmed are the times at which hits ended that had failed, or had taken longer than blockedFrom.
	Harmed []time.Time `json:"harmed,omitempty"`
}

func (v *visits) add(hit gateway.Hit) {
	v.Hits++
	v.MostInFlight, v.Longest = max(v.MostInFlight, hit.InFlight), max(v.Longest, hit.Took)
	if hit.Err != nil || hit.Took > blockedFrom {
		v.Harmed = append(v.Harmed, time.Now())
	}
	switch {
	case errors.Is(hit.Err, gateway.ErrFull):
		v.Refused++
	case hit.Err != nil:
		if v.Failed++; v.Failed == 1 {
			v.FirstFailure = hit.Path + ": " + hit.Err.Error()
		}
	}
}

// visit sends visitors until end is called, which waits for the last of them. Time passes so many times slower.
// If also is not nil, it gets each hit that has ended, one at a time.
func (s *stallSite) visit(p *proof, address string, slower int, also func(gateway.Hit)) (end func() visits) {
	ctx, stop := context.WithCancel(p.ctx)
	app, timeout := s.app.App, gatewayTimeout*time.Duration(slower)
	app.Rate /= float64(slower)
	g := gateway.Gateway{Timeout: timeout, MostInFlight: *mostInFlight, KeepAlive: s.app.Rate >= keepAliveFrom}
	var (
		all      visits
		counting sync.Mutex
		visitors sync.WaitGroup
	)
	visitors.Go(func() {
		g.Visit(ctx, app, address, func(hit gateway.Hit) {
			counting.Lock()
			defer counting.Unlock()
			all.add(hit)
			if also != nil {
				also(hit)
			}
		})
	})
	p.t.Cleanup(stop)
	return func() visits {
		stop()
		visitors.Wait()
		return all
	}
}
