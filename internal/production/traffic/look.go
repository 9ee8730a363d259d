// Package traffic learns what a live workload is asked: the shares of its routes from metrics, and real paths from logs. It only reads.
package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/production"
)

// mostPods are read. The others are taken to get as many requests each.
const mostPods = 3

// Seen is the traffic of a live workload.
type Seen struct {
	// Routes begin with the busiest. Source says where their shares come from, and Over how much time that covers.
	Routes []recorded.Route
	Source string
	Over   time.Duration
	// Highest and Lately are requests per second of all Pods; 0: not known. IsPeak: Highest is that of a day at least.
	Highest, Lately float64
	IsPeak          bool
	// Pods serve now, and Peak is set if Prometheus tells it.
	Pods int
	Peak *production.Peak
	// Looked has a line for each source that had nothing.
	Looked []string
	// Doubts are sentences about what may have been misread in the logs.
	Doubts []string
}

// Look asks all sources. If none has a request that can be sent, the routes cover nothing.
func (w Workload) Look(ctx context.Context) Seen {
	s := Seen{Pods: len(w.Ready)}
	pods := w.Ready[:min(len(w.Ready), mostPods)]
	all := float64(len(w.Ready)) / float64(max(len(pods), 1))
	logs, container, doubts, err := w.readLogs(ctx, pods)
	s.Doubts = doubts
	if err != nil {
		s.Looked = append(s.Looked, "logs: "+err.Error())
	} else {
		s.Routes, s.Over = logs.Routes(), time.Since(logs.Since)
		s.Source = fmt.Sprintf("the logs of %s in %s", container, units.Count(len(pods), "Pod"))
		highest, lately := logs.Rates(time.Now())
		s.Highest, s.Lately, s.IsPeak = all*highest, all*lately, s.Over >= 24*time.Hour
	}
	logged := s
	mix, err := w.fromPrometheus(ctx, &s)
	if err != nil {
		s.Looked = append(s.Looked, "Prometheus: "+err.Error())
	}
	if mix == nil {
		if mix, err = w.fromPods(ctx, pods, all, &s); err != nil {
			s.Looked = append(s.Looked, "/metrics: "+err.Error())
		}
	}
	switch joined, fits := join(mix, s.Routes); {
	case mix == nil:
	case len(s.Routes) == 0:
		s.Routes = joined
	case fits:
		s.Routes, s.Source = joined, s.Source+", with paths from the logs of "+container
	default:
		s.Source, s.Over = logged.Source, logged.Over
	}
	if len(s.Routes) == 1 && s.Routes[0].Path == "/" && slices.Contains(w.Probes, "/") {
		s.Routes, s.Looked = nil, append(s.Looked, s.Source+": only the path of the probes")
	}
	slices.SortFunc(s.Routes, func(a, b recorded.Route) int {
		return cmp.Or(cmp.Compare(b.Share, a.Share), cmp.Compare(a.Method+a.Path, b.Method+b.Path))
	})
	s.Routes = joinRarest(s.Routes)
	return s
}

// fromPrometheus returns no mix if its metric has no routes.
func (w Workload) fromPrometheus(ctx context.Context, s *Seen) (production.Mix, error) {
	if w.History == nil {
		return nil, errors.New(w.NoHistory)
	}
	peak, err := w.History.Peak(ctx)
	if err != nil {
		return nil, err
	}
	s.Peak, s.Highest, s.Lately, s.IsPeak = &peak, peak.Rate, peak.Last, time.Since(peak.Since) >= 24*time.Hour
	mix, err := w.History.Mix(ctx)
	if mix == nil {
		return nil, cmp.Or(err, fmt.Errorf("its metric (%s) names no routes", peak.Source))
	}
	s.Source, s.Over = "Prometheus ("+peak.Source+")", time.Since(peak.Since)
	return mix, nil
}
