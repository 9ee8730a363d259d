package session

import (
	"cmp"
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ProductionRate is the value of Config.Rate that asks for the peak rate of the live workload.
const ProductionRate = "production"

// Production returns the source from which a command with this config reads production. The source is a copy, so it
// does not know of a Prometheus that the session finds later.
func (c Config) Production() evidence.Source {
	// Most pipelines don't look for a Prometheus, because their verdict must not change when somebody installs one.
	wantsPrometheus := !c.Yes || c.Learn || c.asksForPeak()
	source := evidence.Source{
		Cluster:       c.Cluster,
		Metrics:       production.Metrics{Prometheus: c.Prometheus, RateQuery: c.RateQuery, Histogram: c.Histogram},
		MayDiscover:   c.FindsPrometheus && wantsPrometheus,
		Discovery:     c.discovery,
		Histories:     c.histories,
		Untouched:     c.Untouched,
		Ignored:       c.Uncompared,
		MayScrapePods: c.learns(),
		FromManifests: len(c.Release.Manifests) > 0,
	}
	if c.next != nil {
		source.ReleaseNamespace = c.next.Namespace
	}
	return source
}

// findPrometheus gives the session the Prometheus that has metrics of w, unless the user has named one. If none is
// found, the run goes on without.
func (s *session) findPrometheus(ctx context.Context, w scenarios.Workload) {
	namespace, _ := s.Cluster.Namespace() // the next step reports what is wrong
	t, err := deployed.ParseTarget(cmp.Or(s.Production().ProductionNamespace(w), w.Namespace, namespace), w.Object)
	if err == nil && t.Namespace != "" {
		s.findPrometheusOf(ctx, production.Workload{Namespace: t.Namespace, Kind: t.Name, Name: t.Object})
	}
}

// findPrometheusOf gives the session the Prometheus that has metrics of one of the workloads. The session keeps the
// outcome, so that it searches only once.
func (s *session) findPrometheusOf(ctx context.Context, workloads ...production.Workload) {
	source := s.Production().DiscoverPrometheus(ctx, s.prompt, s.tell, workloads...)
	s.Prometheus = source.Metrics.Prometheus
	s.discovery = source.Discovery
}

// newCollector returns the collector that reads production for the workload of bed.
func (s *session) newCollector(subject subject, bed *testbed) *evidence.Collector {
	return evidence.NewCollector(s.Production(), evidence.Tested{
		File:               bed.file,
		FilePath:           subject.path,
		Pods:               subject.pods,
		Goal:               bed.goal,
		Deployed:           bed.deployed,
		Undeployed:         bed.undeployed,
		IsRelease:          s.next != nil,
		IsEntry:            bed.nodes != nil,
		HasPast:            bed.hasPast,
		Known:              bed.known,
		Autoscalers:        bed.snapshot(),
		CanTestAutoscalers: bed.coexist != nil,
	})
}

// readRequestCost reads what a request costs in production, and adds the remarks of that reading to the testbed. The
// run of the version before reads nothing.
func (r *run) readRequestCost(ctx context.Context, p plan) error {
	if p.before {
		return nil
	}
	remarks, err := r.evidence.ReadRequestCost(ctx, p.command, p.Search)
	r.bed.warnings = append(r.bed.warnings, remarks.Warnings...)
	r.bed.notes = append(r.bed.notes, remarks.Notes...)
	return err
}

// readLiveUsage reads the CPU and memory usage of production before the first trial changes anything. If the traffic
// is assumed, a command that is not a search takes the usage of the live Pods as the minimum of each limit.
func (r *run) readLiveUsage(ctx context.Context, p plan) (err error) {
	assumed := len(r.bed.file.Traffic.Assumed) > 0
	if r.comparesWithProduction(p) && len(r.bed.members) == 0 {
		r.history = r.evidence.ReadBeforeTrials(ctx, p.command)
	} else if assumed {
		r.evidence.ReadCurrentUsage(ctx)
	}
	needsMinimums := r.bed.deployed != nil && !p.Search && assumed
	if needsMinimums {
		r.bed.goal, err = r.evidence.RaiseMinimums(r.bed.goal)
	}
	return err
}

// comparesWithProduction reports whether the run holds its values against what the live Pods have needed.
func (r *run) comparesWithProduction(p plan) bool { return recommends(p.command) || r.next != nil }

// recommends reports whether the command ends with recommended requests and limits.
func recommends(command runlog.Command) bool {
	return command == runlog.Tune || command == runlog.Envelope
}

// reviewAgainstProduction adds to an answer what production means for its values: warnings, notes, and perhaps a doubt
// that takes back the confirmation.
func (r *run) reviewAgainstProduction(trials []trial.Trial, a answer) {
	values := a.values()
	values.OnlyTested = slices.ContainsFunc(values.Parts, func(p trial.Result) bool { return p.OnlyTested })
	if len(r.members) > 0 || values.Settings == nil {
		return
	}
	review := r.evidence.Review(trials, *values)
	if review.Doubt != "" {
		a.doubt(review.Doubt)
	}
	values.OnlyTested = review.OnlyTested
	values.Warnings = append(values.Warnings, review.Warnings...)
	values.Notes = append(values.Notes, review.Notes...)
	if note := r.evidence.DescribeCPUPerRequest(r.bed.goal, trials); note != "" && values.Verified {
		values.Notes = append(values.Notes, note)
	}
}
