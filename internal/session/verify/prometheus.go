package verify

import (
	"cmp"
	"context"
	"errors"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
)

// requirePrometheus returns the metrics of the Prometheus that the user has named, or else of the Prometheus in the
// cluster that knows any of the workloads. It returns an error if there is neither.
func requirePrometheus(ctx context.Context, source evidence.Source, prompt evidence.Prompt, listen event.Listener,
	workloads ...production.Workload,
) (production.Metrics, error) {
	source = source.DiscoverPrometheus(ctx, prompt, redacted(listen), workloads...)
	if !source.HasPrometheus() {
		why := cmp.Or(source.Discovery.WhyNone, "none was looked for")
		err := errors.New("verify reads production's history, and needs --prometheus-url: " + why)
		return production.Metrics{}, fault.BadInput(err)
	}
	return source.Metrics, nil
}
