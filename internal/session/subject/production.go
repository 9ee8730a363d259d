package subject

import (
	"cmp"
	"context"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Production returns the source from which a command with this config reads production. The source is a copy, so it
// does not know of a Prometheus that a Reader finds later.
func (c Config) Production() evidence.Source {
	source := evidence.Source{
		Cluster:       c.Cluster,
		Metrics:       production.Metrics{Prometheus: c.Prometheus, RateQuery: c.RateQuery, Histogram: c.Histogram},
		MayDiscover:   c.FindsPrometheus,
		Discovery:     c.Discovery,
		Histories:     c.Histories,
		Untouched:     c.Untouched,
		Ignored:       c.Uncompared,
		MayScrapePods: c.learns(),
		FromManifests: len(c.Release.Manifests) > 0,
	}
	if c.Next != nil {
		source.ReleaseNamespace = c.Next.Namespace
	}
	return source
}

// FindPrometheus gives the reader the Prometheus that has metrics of w, unless the user has named one. If none is
// found, the run goes on without.
func (r *Reader) FindPrometheus(ctx context.Context, w scenarios.Workload) {
	namespace, _ := r.Cluster.Namespace() // the next step reports what is wrong
	t, err := deployed.ParseTarget(cmp.Or(r.Production().ProductionNamespace(w), w.Namespace, namespace), w.Object)
	if err == nil && t.Namespace != "" {
		r.FindPrometheusOf(ctx, production.Workload{Namespace: t.Namespace, Kind: t.Name, Name: t.Object})
	}
}

// FindPrometheusOf gives the reader the Prometheus that has metrics of one of the workloads. The reader keeps the
// outcome, so that it searches only once.
func (r *Reader) FindPrometheusOf(ctx context.Context, workloads ...production.Workload) {
	source := r.Production().DiscoverPrometheus(ctx, r.prompt, r.Tell, workloads...)
	r.Prometheus = source.Metrics.Prometheus
	r.Discovery = source.Discovery
}
