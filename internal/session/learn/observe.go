package learn

import (
	"cmp"
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Observed is what the live Pods have shown of their traffic, together with the workload that it belongs to.
type Observed struct {
	// Seen has the routes and the rates.
	Seen traffic.Seen
	// Workload and Guess are the parts of the scenario file that come from the Kubernetes object and from flags.
	Workload scenarios.Workload
	Guess    scenarios.Guess
}

// Observe reads the requests that the live Pods of w get. If the user has given no rate, it also checks the peak
// against the history of the CPU usage, and finds out how many replicas have shared the peak.
func Observe(ctx context.Context, source evidence.Source, w scenarios.Workload, g scenarios.Guess) (Observed, error) {
	w.Port = cmp.Or(g.ServedPort, w.Port)
	seen, reader, err := source.ReadTraffic(ctx, w, g.HTTPS)
	if err != nil {
		return Observed{}, err
	}
	if isRateAssumed(g) && !source.Ignored {
		history := source.ReadHistory(ctx, w)
		seen.CheckBusiestHour(history.BusierThan(seen.Over), history.BusiestHour.Ago)
	}
	hasRecordedPeak := seen.NoPeak == "" && seen.Peak != nil
	if isRateAssumed(g) && hasRecordedPeak {
		w.Replicas = reader.Sharing(*seen.Peak, w.Replicas)
	}
	seen.Origin = formatOrigin(time.Now(), source.Cluster.Name())
	return Observed{Seen: seen, Workload: w, Guess: g}, nil
}
