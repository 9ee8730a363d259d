package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/client_golang/api"
	prometheus "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
)

// QueryRange evaluates an expression at from, and after each step until to. It sends one query, so the range has to be one that
// the server allows.
func (p *Prometheus) QueryRange(ctx context.Context, expression string, from, to time.Time, step time.Duration) (model.Matrix, error) {
	client, err := api.NewClient(api.Config{Address: p.Base})
	if err != nil {
		return nil, p.failed("", err)
	}
	period := prometheus.Range{Start: from, End: to, Step: step}
	value, warnings, _, err := prometheus.NewAPI(sender{client, p}).QueryRange(ctx, expression, period)
	if err := cmp.Or(err, p.whole(warnings)); err != nil {
		return nil, p.failed(expression, err)
	}
	all, ok := value.(model.Matrix)
	if !ok {
		return nil, p.failed(expression, fmt.Errorf("it answers with %T, not with samples", value))
	}
	return slices.DeleteFunc(all, func(s *model.SampleStream) bool { return s == nil }), nil
}
