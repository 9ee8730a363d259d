package operator

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/operator/api"
)

// metrics are read from the cache at each call, so a restart loses none and a deleted test leaves none.
func (o *operator) metrics() http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var tests api.LoadTestList
		var open api.LoadTestRunList
		if err := errors.Join(o.List(r.Context(), &tests, client.UnsafeDisableDeepCopy),
			o.List(r.Context(), &open, client.MatchingFields{byOpen: "true"}, client.UnsafeDisableDeepCopy)); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		registry := prometheus.NewRegistry()
		gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
			g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "plimsoll_loadtest_" + name, Help: help}, labels)
			registry.MustRegister(g)
			return g
		}
		of := []string{"loadtest_namespace", "loadtest", "workload"} // Prometheus sets "namespace" to that of the operator
		conditions := map[string]*prometheus.GaugeVec{
			valid:    gauge("valid", "1 if the test has no mistake.", of...),
			"Passed": gauge("passed", "1 if the last run with a measured verdict passed, 0 if it failed.", of...),
		}
		measured := gauge("last_run_measured", "0 if the last run was refused or measured nothing.", of...)
		ended := gauge("last_run_timestamp_seconds", "When the last run ended.", of...)
		for _, t := range tests.Items {
			labels, number := []string{t.Namespace, t.Name, t.Spec.Workload}, map[bool]float64{true: 1}
			for kind, g := range conditions {
				if c := meta.FindStatusCondition(t.Status.Conditions, kind); c != nil {
					g.WithLabelValues(labels...).Set(number[c.Status == metav1.ConditionTrue])
				}
			}
			if v := t.Status.LastVerdict; v != "" {
				measured.WithLabelValues(labels...).Set(number[v == api.Passed || v == api.Failed])
				ended.WithLabelValues(labels...).Set(float64(t.Status.LastEnded.Unix()))
			}
		}
		runs := gauge("runs", "Runs that have not ended.", "phase")
		runs.WithLabelValues(string(api.Queued))
		runs.WithLabelValues(string(api.Running))
		for _, run := range open.Items {
			runs.WithLabelValues(string(cmp.Or(run.Status.Phase, api.Queued))).Inc()
		}
		promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	}
}
