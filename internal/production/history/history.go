// Package history reads the rate that a workload had, and its replicas, for a replay: from a CSV file, an access log or Prometheus.
package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay/meaning"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// Config says where the history is. Messages name its fields by their flags.
type Config struct {
	// The rate comes from CSV or from Logs, else from Prometheus.
	CSV   string
	Table Table
	Logs  []string
	Log   recorded.Options
	// ReplicasCSV is a file with the real replicas, if they are not in the source of the rate.
	ReplicasCSV string

	Prometheus prometheus.Config
	// RateQuery and ReplicasQuery are PromQL; empty: the usual metrics.
	RateQuery, ReplicasQuery string
	// Histogram is as in production.Metrics.
	Histogram string
	// Since is how much of the end of the history is taken; 0: all of a file, and 30 days of Prometheus.
	Since time.Duration
}

// Validate asks for one source of the rate.
func (c Config) Validate() error {
	switch {
	case c.CSV != "" && len(c.Logs) > 0:
		return fault.BadInput(errors.New("--csv and --log are given; one history is allowed"))
	case c.CSV == "" && len(c.Logs) == 0 && c.Prometheus.URL == "":
		return fault.BadInput(errors.New("no history of the rate is given; give --prometheus-url, --csv or --log"))
	}
	rate, err := meaning.Reader{Vouched: true}.Series(c.RateQuery)
	if err == nil && (math.Abs(rate.Factor-1) > 1e-9 || rate.PerPod) && c.Table.Unit != perSecond {
		return fault.BadInput(fmt.Errorf("--rate-query must give the requests per second of all Pods, and gives %s; "+
			"correct it, or confirm it with --unit %s", rate, perSecond))
	}
	return errors.Join(fault.BadInput(c.Table.validate()), c.Prometheus.Validate())
}

// GuessesQuery is true if the rate is from a file, and the user gave no query for it.
func (c Config) GuessesQuery() bool { return c.RateQuery == "" && (c.CSV != "" || len(c.Logs) > 0) }

// Read also returns a query for the rate that a ScaledObject can use.
func (c Config) Read(ctx context.Context, w autoscaling.Ref, stdin io.Reader, now time.Time) (h replay.History, query string, err error) {
	live := production.Workload{Namespace: w.Namespace, Kind: w.Kind, Name: w.Name}
	switch {
	case c.CSV != "":
		c.Table.workload = w.Name
		h, err = c.Table.read(c.CSV, stdin, false)
	case len(c.Logs) > 0:
		h, err = readLogs(c.Logs, stdin, c.Log)
	default:
		if h, query, err = c.ask(ctx, c.Prometheus.History(), live, now); err != nil {
			return h, "", err
		}
	}
	if err == nil && c.ReplicasCSV != "" {
		var other replay.History
		other, err = Table{Zone: c.Table.Zone, Decimal: c.Table.Decimal}.read(c.ReplicasCSV, stdin, true)
		h.Replicas, h.Notes = other.Replicas, append(h.Notes, other.Notes...)
	}
	if err != nil {
		return h, "", fault.BadInput(err)
	}
	if n := len(h.Rate.Samples); n > 0 && c.Since > 0 {
		from := h.Rate.Samples[n-1].At - int64(c.Since.Seconds())
		h.Rate.Samples = slices.DeleteFunc(h.Rate.Samples, func(s replay.Sample) bool { return s.At < from })
	}
	if query == "" {
		query = c.guessQuery(live)
	}
	query, err = c.Prometheus.Narrow(query)
	return h, query, fault.BadInput(err)
}

// guessQuery takes the counter that most services have.
func (c Config) guessQuery(w production.Workload) string {
	query := cmp.Or(c.RateQuery, fmt.Sprintf("rate(http_requests_total{%s}[1m])", podsOf(w)))
	return production.QuerySource(query).RateQuery(time.Minute)
}
