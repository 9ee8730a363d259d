package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// VerifyConfig is for a look at production after its requests or limits have changed.
type VerifyConfig struct {
	Config
	// Report is the saved search, which has the workload, the SLOs and the prediction. Without it, Object names the workload.
	Report string
	// Since is the time of the change; zero: the revisions of the workload tell it.
	Since time.Time
}

// Verify says whether the last change of a workload's requests and limits holds in production. It only reads.
func Verify(ctx context.Context, c VerifyConfig, listen event.Listener) (v production.Verification, err error) {
	now := time.Now()
	if err := cmp.Or(checkSince(c.Since), c.Prometheus.Validate()); err != nil {
		return v, err
	}
	report, err := c.searched(listen)
	if err != nil {
		return v, err
	}
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	d, err := c.Cluster.ReadDeployed(ctx, report.File.Workload)
	if err == nil {
		d, err = d.Serving(ctx)
	}
	if err != nil {
		return v, err
	}
	if c.Config, err = c.withPrometheus(ctx, listen, d.Workload); err != nil {
		return v, err
	}
	change, err := d.LastChange(ctx, c.Since, report.Goal.Before)
	if err != nil {
		return v, err
	}
	for _, t := range report.Trials { // a test finds a JVM that the image hides
		change.Heaps.Following = lists.AppendNew(change.Heaps.Following, t.Observation.JVMs...)
	}
	var notes []string
	predicted := prediction(report)
	if predicted != nil && !has(change.After, report) {
		if change.At.Before(report.Started) {
			return v, fmt.Errorf("%s has not changed since the search of %s; \"plimsoll apply%s\" puts its values on it, and \"plimsoll verify %[1]s%[3]s\" "+
				"looks at the change before", report.File.Workload.Object, c.Report, c.Cluster.ContextFlags(report.File.Workload.Namespace))
		}
		notes = append(notes, "The prediction is for the recommended requests and limits, and the workload has others.")
	}
	v, err = production.Verify(ctx, c.metrics(), d.Live, change, report.File, predicted, now)
	v.Notes = append(v.Notes, notes...)
	return v, err
}

func checkSince(since time.Time) error {
	if since.After(time.Now()) {
		return fault.BadInput(fmt.Errorf("--since: %s is in the future", since.Format(time.RFC3339)))
	}
	return nil
}

// withPrometheus has the one that the user has named, or else the one that knows any of the workloads.
func (c Config) withPrometheus(ctx context.Context, listen event.Listener, all ...production.Workload) (Config, error) {
	s := newSession(c, nil, listen)
	if s.findPrometheusOf(ctx, all...); s.Prometheus.URL == "" {
		why := cmp.Or(s.noPrometheus, "none was looked for")
		return c, fault.BadInput(errors.New("verify reads production's history, and needs --prometheus-url: " + why))
	}
	return s.Config, nil
}

// searched is the report, or one that has only the scenario file of the object.
func (c VerifyConfig) searched(listen event.Listener) (reports.Run, error) {
	if c.Report == "" {
		s := newSession(c.Config, nil, listen)
		path := c.defaultFile()
		if _, missing := os.Stat(path); c.File == "" && errors.Is(missing, fs.ErrNotExist) {
			return c.withoutFile(), nil
		}
		files := s.files()
		files.Lenient = true // no hit is sent, so none of their secrets is needed
		file, _, err := files.Read(path)
		if err == nil {
			err = fault.BadInput(c.belongs(subject{path: path, file: file}))
		}
		return reports.Run{File: file}, err
	}
	report, err := reportdir.ReadReport(c.Report)
	if err == nil && (report.Simulated || !c.kindOf(report.File.Workload).deployed) {
		err = fault.BadInput(fmt.Errorf("%s is not about a workload in a cluster", c.Report))
	}
	if parts := report.Parts(); len(parts) > 0 { // the load and the SLOs of an application are those of its entry
		report = parts[0]
	}
	return report, err
}

// withoutFile has the prices of a generated file, and no SLOs: nobody has said what the service owes.
func (c VerifyConfig) withoutFile() reports.Run {
	return reports.Run{File: scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes, Object: c.Object},
		Tuning: scenarios.Tuning{Prices: scenarios.DefaultPrices()}}}
}

// has is true if the searched containers have the recommended values.
func has(now trial.Settings, r reports.Run) bool {
	return !slices.ContainsFunc(r.Goal.Limits, func(l trial.Searched) bool {
		want := r.Result.Result.Settings
		return now.Limit(l.Limit) != want.Limit(l.Limit) || now.Request(l.Limit) != want.Request(l.Limit)
	})
}

// prediction is nil unless a search recommended values.
func prediction(r reports.Run) *production.Prediction {
	if r.Result == nil || r.Result.Result == nil || r.Result.Result.Settings == nil {
		return nil
	}
	p := &production.Prediction{Pods: max(r.Goal.Pods, r.Goal.Replicas, 1)}
	for _, t := range r.Trials {
		if t.Verdict.Judgement == trial.Pass && (t.Step.Soak() || !p.Soak.Step.Soak()) {
			p.Soak = t
		}
	}
	price := func(s trial.Settings) float64 {
		return production.Price(policy.Scheduled(r.Goal.Reserved, s), r.File.Tuning.Prices)
	}
	before := p.Pods
	if k := r.Result.Result.Kept; k != nil {
		before, p.Pods = k.Before, k.After
	}
	p.Pods = cmp.Or(r.Result.Result.Replicas, p.Pods)
	p.Saving, p.Reserved = float64(before)*price(r.Goal.Before)-float64(p.Pods)*price(r.Result.Result.Settings), r.Goal.Reserved
	return p
}
