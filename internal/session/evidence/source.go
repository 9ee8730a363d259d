package evidence

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/scenarios"
)

// HistoryTimeout limits the time of all queries for the history of one workload.
const HistoryTimeout = 5 * time.Minute

// Source says where production is read, and what may be read there.
type Source struct {
	// Cluster is the cluster in which the workloads run.
	Cluster cluster.Config
	// Metrics names Prometheus, and the metrics that count a workload's requests. The URL of Prometheus is empty if
	// there is none.
	Metrics production.Metrics
	// MayDiscover allows DiscoverPrometheus to look for a Prometheus among the cluster's Services.
	MayDiscover bool
	// Discovery is the outcome of that search. It is zero if no search was made.
	Discovery Discovery
	// Histories caches the answers of Prometheus. ReadHistory needs it.
	Histories *survey.Histories
	// Untouched is a reading from before the tests of other workloads. It is nil if no other test comes first.
	Untouched *Untouched
	// Ignored is true if the user has passed --ignore-production.
	Ignored bool
	// MayScrapePods allows ReadTraffic to ask the live Pods for their metrics. Only the plan for learned traffic tells
	// the user about those requests.
	MayScrapePods bool
	// FromManifests is true if the tested version comes from manifests.
	FromManifests bool
	// ReleaseNamespace is the namespace that the tested version names. It is empty if the deployed version is tested.
	ReleaseNamespace string
}

// HasPrometheus reports whether the user has named a Prometheus, or one was discovered.
func (s Source) HasPrometheus() bool { return s.Metrics.Prometheus.URL != "" }

// IsUndeployed reports whether the workload exists only in the manifests, and not in the cluster.
func (s Source) IsUndeployed(ctx context.Context, w scenarios.Workload) bool {
	if !s.FromManifests {
		return false
	}
	_, err := s.Cluster.ReadDeployed(ctx, w)
	return apierrors.IsNotFound(err)
}

// ProductionNamespace returns the namespace that the manifests name if the test of w runs in another namespace.
// Otherwise it returns "".
func (s Source) ProductionNamespace(w scenarios.Workload) string {
	if s.ReleaseNamespace == w.Namespace {
		return ""
	}
	return s.ReleaseNamespace
}

// inCluster reports whether w runs in Kubernetes. Other workloads have no live Pods and no history.
func inCluster(w scenarios.Workload) bool { return w.Kind == scenarios.Kubernetes }
