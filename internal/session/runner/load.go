package runner

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// Quoting returns a LoadFunc that runs load with this function for unexpected replies, which may be nil.
func Quoting(load LoadFunc, onReply loadgen.ReplyFunc) LoadFunc {
	return func(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		plan.OnReply = onReply
		return load(ctx, plan)
	}
}

// recordedQuantiles also has those that an SLO names.
func recordedQuantiles(slos []scenarios.SLO) []float64 {
	q := []float64{0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 1}
	for _, s := range slos {
		if s.Metric == metric.ResponseTime && !slices.Contains(q, s.Quantile) {
			q = append(q, s.Quantile)
		}
	}
	slices.Sort(q)
	return q
}

func LoadOf(r loadgen.Result, slos []scenarios.SLO) *trial.Load {
	q := recordedQuantiles(slos)
	load := &trial.Load{
		Offered: r.Offered, Achieved: r.Achieved, Throughput: r.Throughput,
		Outcomes: outcomesOf(r.Outcomes), Hits: r.Hits - r.Outcomes[loadgen.Late], Late: r.Outcomes[loadgen.Late],
		Response: quantiles(r.Response, q), Service: quantiles(r.Service, q), Lag: quantiles(r.Lag, q),
		LateLogin: r.LateLogin, MaxInFlight: r.MaxInFlight, Replicas: r.ReplicaOK, Histogram: r.Response.HDR(),
		NewCookies: (*trial.NewCookies)(r.NewCookies),
	}
	if r.Remote != nil {
		load.From = &trial.Place{Where: r.Remote.Place, ClockOffset: r.Remote.ClockOffset, ClockWithin: r.Remote.ClockWithin}
	}
	for _, k := range r.Kinds {
		kind := trial.KindLoad{Name: k.Name, OK: k.Outcomes[loadgen.OK], Statuses: k.Statuses, FirstError: k.FirstError}
		for outcome, n := range k.Outcomes {
			if outcome != loadgen.Late {
				kind.Hits += n
			}
		}
		if k.Unexpected != nil {
			kind.Unexpected = k.Unexpected.String()
			kind.UnexpectedStatus = k.Unexpected.Status
			kind.ToLoginPage = k.Unexpected.ToLoginPage()
		}
		kind.ErrorPages = k.ErrorPages
		if slices.ContainsFunc(slos, func(s scenarios.SLO) bool { return s.Request != "" && s.Request == k.Name }) {
			kind.Outcomes = outcomesOf(k.Outcomes)
			kind.Response = quantiles(k.Response, q)
		}
		load.Kinds = append(load.Kinds, kind)
	}
	for _, s := range r.Stages {
		load.Stages = append(load.Stages, trial.StageLoad{Offered: s.Offered, Throughput: s.Throughput, Response: quantiles(s.Response, q)})
	}
	return load
}

// outcomesOf leaves out the late hits, which say nothing about the service.
func outcomesOf(counts map[loadgen.Outcome]int64) map[string]int64 {
	outcomes := map[string]int64{}
	for outcome, n := range counts {
		if outcome != loadgen.Late {
			outcomes[string(outcome)] = n
		}
	}
	return outcomes
}

func quantiles(d loadgen.Distribution, at []float64) []trial.Quantile {
	return lists.Map(d.Quantiles(at...), func(q loadgen.Quantile) trial.Quantile { return trial.Quantile(q) })
}

// SecondOf leaves the containers to the caller.
func SecondOf(s loadgen.Second) trial.Second {
	rate := func(n int64) float64 { return float64(n) / (s.At - s.From).Seconds() }
	return trial.Second{
		At: s.At, Warmup: s.Warmup,
		Offered: rate(s.Planned), Achieved: rate(s.Started), Throughput: rate(s.OK),
		Failed: s.Failed, P50: s.P50, P99: s.P99, InFlight: s.InFlight,
	}
}
