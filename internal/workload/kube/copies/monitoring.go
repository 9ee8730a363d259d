package copies

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Trials fail on purpose. So the copy has a name of its own wherever monitoring takes the name of a service from:
// alerts, error budgets and the queries of autoscalers group by that name.

const istioName = "service.istio.io/canonical-name"

var (
	nameLabels    = []string{"app.kubernetes.io/name", "app", "k8s-app", "tags.datadoghq.com/service", istioName}
	nameVariables = []string{"OTEL_SERVICE_NAME", "DD_SERVICE", "NEW_RELIC_APP_NAME", "ELASTIC_APM_SERVICE_NAME"}
	// datadogChecks end the annotations that make Datadog scrape a container. The annotations on logs stay, because
	// they may mask secrets.
	datadogChecks = []string{".checks", ".check_names", ".init_configs", ".instances"}
)

// isMonitored reports whether an SLO is a Prometheus query. Such a query may need the copy's metrics under the usual
// labels.
func (k *Copy) isMonitored() bool {
	return slices.ContainsFunc(k.File().SLOsOf(), func(s scenarios.SLO) bool { return s.Query != "" })
}

// withOwnName returns a copy of labels in which each label that names the service has the value name. The labels in
// needed keep their values, because a policy needs them.
func withOwnName(labels map[string]string, needed map[string]bool, name string) map[string]string {
	own := map[string]string{istioName: name} // Istio prefers it to the others
	maps.Copy(own, labels)
	for _, key := range nameLabels {
		if own[key] != "" && !needed[key] {
			own[key] = name
		}
	}
	return own
}

// separateMetrics changes the manifest of a copy so that its metrics are not taken for those of the live service. It
// turns off the annotations that ask for scraping, and renames the service in the metrics and traces that the copy
// pushes.
func separateMetrics(copied objects.Object) {
	annotations, _ := objects.Path{"spec", "template", "metadata", "annotations"}.At(copied.Object).(map[string]any)
	for key := range annotations {
		switch {
		case strings.HasSuffix(key, "/scrape"), key == "prometheus.io/scrape_slow":
			annotations[key] = "false"
		case key == "resource.opentelemetry.io/service.name":
			annotations[key] = copied.GetName()
		case strings.HasPrefix(key, "ad.datadoghq.com/") && slices.Contains(datadogChecks, path.Ext(key)):
			delete(annotations, key)
		}
	}
	for _, c := range objects.ContainersAt(copied.Object, "spec", "template", "spec") {
		variables, _ := c["env"].([]any)
		for i, v := range variables {
			v, _ := v.(map[string]any)
			if name, _ := v["name"].(string); slices.Contains(nameVariables, name) {
				variables[i] = map[string]any{"name": name, "value": copied.GetName()}
			}
		}
	}
}

// sharedNames returns the labels, as key=value, under which monitoring still counts the copy as the live service.
func (k *Copy) sharedNames() (all []string) {
	live := k.Template().Labels
	own := k.Pod().Labels
	for _, key := range nameLabels {
		if own[key] != "" && own[key] == live[key] {
			all = append(all, key+"="+own[key])
		}
	}
	return all
}
