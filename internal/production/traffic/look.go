// Package traffic learns what a live workload is asked: the shares of its routes from metrics, and real paths from logs. It only reads.
package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/scenarios"
)

// mostPods are read. The others are taken to get as many requests each.
const mostPods = 3

// mostSent routes become hits, so that a person still reads them all.
const mostSent = 50

const tooMany = "a test has only the 50 busiest routes"

// Seen is the traffic of a live workload.
type Seen struct {
	// Routes begin with the busiest. Source says where their shares come from, and Over how much time that covers.
	Routes []recorded.Route
	Source string
	Over   time.Duration
	// Origin is a sentence for the file: when and where this was seen. It may be empty.
	Origin string
	// Highest and Lately are requests per second of all Pods; 0: not known.
	Highest, Lately float64
	// NoPeak says why Highest may not be the peak of a day; empty: it is.
	NoPeak string
	// Busier names the rate that the CPU of an earlier hour suggests; empty: none was clearly busier.
	Busier string
	// Pods serve now, and Peak is set if Prometheus tells it.
	Pods int
	Peak *production.Peak
	// Public is zero unless the logs name a host.
	Public scenarios.PublicAddress
	// AsksForLogin: the logs have replies with 401.
	AsksForLogin bool
	// Looked has a line for each source that had nothing.
	Looked []string
	// Doubts are sentences about what may have been misread, or was guessed.
	Doubts []string
	// unusual is the share of the logged requests that are left out for their query or their values.
	unusual float64
}

// metric is what Prometheus or the Pods have counted.
type metric struct {
	// mix is nil if it has no routes.
	mix    production.Mix
	source string
	over   time.Duration
}

// Look asks all sources. If none has a request that can be sent, the routes cover nothing.
func (w Workload) Look(ctx context.Context) Seen {
	s := Seen{Pods: len(w.Ready)}
	pods := w.Ready[:min(len(w.Ready), mostPods)]
	all := float64(len(w.Ready)) / float64(max(len(pods), 1))

	var logged, counted *rates
	logs, container := s.findLogs(ctx, &w, pods)
	if logs != nil {
		s.Routes, s.Over = logs.Routes(), time.Since(logs.Since)
		s.AsksForLogin = s.AsksForLogin || logs.AsksForLogin()
		if host, scheme := logs.PublicAddress(); host != "" && !w.isOwnService(host) {
			s.Public = scenarios.PublicAddress{Host: host, Scheme: scheme, Source: "the log of " + container}
		}
		highest, lately := logs.Rates(time.Now())
		logged = &rates{all * highest, all * lately, all * logs.MeanRate(time.Now()), s.Over}
	}
	s.unusual = lists.Sum(s.Routes, func(r recorded.Route) float64 { return r.Unusual })

	m, peak, err := w.fromPrometheus(ctx)
	if err != nil {
		s.Looked = append(s.Looked, "Prometheus: "+err.Error())
	}
	if m.mix == nil {
		if m, counted, err = w.fromPods(ctx, pods, all); err != nil {
			s.Looked = append(s.Looked, "/metrics: "+err.Error())
		}
	}
	s.setRates(logged, counted, peak)
	if !s.takeShares(m, container) && thinLogs(logged, counted) {
		s.Doubts = append(s.Doubts, "the logs have under half of the requests that the Pods count, "+
			"so their routes may not be the usual ones")
	}
	if len(s.Routes) == 1 && s.Routes[0].Path == "/" && slices.Contains(w.Probes, "/") {
		s.Routes, s.Looked = nil, append(s.Looked, s.Source+": only the path of the probes")
	}
	s.chooseSent()
	return s
}

// isOwnService is true of a name like web.shop, by which other namespaces call it.
func (w Workload) isOwnService(host string) bool {
	name, inNamespace := strings.CutSuffix(host, "."+w.Namespace)
	return inNamespace && slices.Contains(w.Services, name)
}

// findLogs returns those of the Pods, or else those of their gateway, and who wrote them. They may be nil.
func (s *Seen) findLogs(ctx context.Context, w *Workload, pods []Pod) (logs *recorded.Live, writer string) {
	logs, writer, doubts, err := w.readLogs(ctx, pods)
	if s.Doubts = doubts; err == nil {
		s.Source = fmt.Sprintf("the logs of %s in %s", writer, units.Count(len(pods), "Pod"))
		s.AsksForLogin = logs.AsksForLogin() // it may log only its refusals
	} else {
		s.Looked = append(s.Looked, "logs: "+err.Error())
	}
	isFrequent := func(r recorded.Route) bool { return r.Unsent != recorded.Seldom }
	// A few lines are no access log: many frameworks list their routes as they start.
	if logs != nil && slices.ContainsFunc(logs.Routes(), isFrequent) || w.Gateway == nil || len(pods) == 0 {
		return logs, writer
	}
	gateway, doubts, err := w.readGateway(ctx, pods)
	if err != nil {
		s.Looked = append(s.Looked, "gateway: "+err.Error())
		return logs, writer
	}
	s.Source, s.Doubts = "the logs of "+gateway.name+", which sees no call from inside the cluster", doubts
	return gateway.Live, gateway.name
}

// takeShares is false if the routes stay those of the logs.
func (s *Seen) takeShares(m metric, container string) bool {
	if m.mix == nil {
		return false
	}
	joined, fits := join(routesOf(m.mix), s.Routes)
	if !fits {
		return false
	}
	if s.Covered() > 0 {
		m.source += ", with paths from the logs of " + container
	}
	s.Routes, s.Source, s.Over = joined, m.source, m.over
	return true
}

// chooseSent keeps the busiest routes, and names them.
func (s *Seen) chooseSent() {
	recorded.SortRoutes(s.Routes)
	sent := 0
	for i, r := range s.Routes {
		if r.Unsent != "" {
			continue
		}
		if sent++; sent > mostSent {
			s.Routes[i].Unsent = tooMany
		}
	}
	if guessed := guessMethods(s.Routes); guessed > 0 {
		s.Doubts = append(s.Doubts, "the metric names no method, so GET is a guess for "+units.Count(guessed, "route"))
	}
	recorded.NameRoutes(s.Routes)
}

// Covered is the share of production's requests whose routes are sent.
func (s Seen) Covered() float64 {
	return min(shareOf(lists.Filter(s.Routes, func(r recorded.Route) bool { return r.Unsent == "" })), 1)
}

// fromPrometheus may return a peak with an error: its metric has no routes.
func (w Workload) fromPrometheus(ctx context.Context) (metric, *production.Peak, error) {
	if w.History == nil {
		return metric{}, nil, errors.New(w.NoHistory)
	}
	peak, err := w.History.Peak(ctx)
	if err != nil {
		return metric{}, nil, err
	}
	mix, err := w.History.Mix(ctx)
	if mix == nil {
		return metric{}, &peak, cmp.Or(err, fmt.Errorf("its metric (%s) names no routes", peak.Source))
	}
	return metric{mix, "Prometheus (" + peak.Source + ")", time.Since(peak.Since)}, &peak, nil
}
