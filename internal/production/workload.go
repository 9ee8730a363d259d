// Package production reads what Prometheus knows of a live workload: its rate, its mix of routes and the cost of a hit. It compares
// that with the trials of a run, and with itself before and after a change. It only reads.
package production

import (
	"regexp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

// Workload names a live workload, as metrics do.
type Workload struct {
	// Kind is Deployment, StatefulSet, DaemonSet, Rollout, Job or CronJob.
	Namespace, Kind, Name string
	// Services send to its Pods. Only an ingress controller needs them; none: one has the name of the workload.
	Services []string
	// PortNames are those of the ports of these Services.
	PortNames []string
}

const (
	// hashed is a character of what controllers add to a name. There are no vowels, so "web" does not match the Pods of "web-api",
	// nor those of its copy.
	hashed = "[bcdfghjklmnpqrstvwxz2456789]"
	// keptOfName is how much of a name stays before the five random characters (k8s.io/apiserver, pkg/storage/names/generate.go).
	keptOfName = 58
)

// podPattern matches the names of all Pods that the workload ever had.
func (w Workload) podPattern() string {
	prefix, suffix := w.podName()
	return regexp.QuoteMeta(prefix) + suffix
}

// podName is the text that the names of its Pods begin with, and a pattern for the rest.
func (w Workload) podName() (prefix, suffix string) {
	prefix = w.Name + "-"
	switch {
	case strings.EqualFold(w.Kind, "StatefulSet"):
		return prefix, "[0-9]+"
	case strings.EqualFold(w.Kind, "Job"), strings.EqualFold(w.Kind, "CronJob"): // with the time of a run, and the index of a Pod
		return prefix, "([0-9]+-){0,2}" + hashed + "{5}"
	case strings.EqualFold(w.Kind, "DaemonSet") || len(prefix) >= keptOfName:
		return prefix[:min(len(prefix), keptOfName)], hashed + "{5}"
	case len(prefix)+len("0123456789-") > keptOfName: // the hash may be cut, with its dash
		return prefix, hashed + "{1,10}-?" + hashed + "{5}"
	}
	return prefix, hashed + "{5,10}-" + hashed + "{5}"
}

// Pods are the label matchers of its Pods, for the series of kubelets and kube-state-metrics.
func (w Workload) Pods() string { return w.podsBy("namespace", "pod") }

func (w Workload) podsBy(namespace, pod string) string {
	return prometheus.Is(namespace, w.Namespace) + "," + prometheus.Matches(pod, w.podPattern())
}

// onlyContainers leaves out the series of a whole Pod and of its sandbox.
const onlyContainers = `,container!="",container!="POD"`

func (w Workload) containers() string { return w.Pods() + onlyContainers }

func (w Workload) servicePattern() string {
	if len(w.Services) == 0 {
		return regexp.QuoteMeta(w.Name)
	}
	return strings.Join(lists.Map(w.Services, regexp.QuoteMeta), "|")
}

// PodsQuery counts the Pods whose containers run. It needs only the kubelets' series. These have times of their own, so Prometheus
// would show the last sample of a deleted Pod for five more minutes.
func (w Workload) PodsQuery() string {
	return "count(count by (pod) (last_over_time(container_memory_working_set_bytes{" + w.containers() + "}[2m])))"
}
