package meaning

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/VictoriaMetrics/metricsql"
)

// Matcher is a condition on a label.
type Matcher = metricsql.LabelFilter

const (
	podLabels = "pod pod_name instance"
	// ownerLabels say whose requests are counted, and siteLabels where.
	ownerLabels = "app app_name application name job service service_name canonical_service deployment statefulset workload container " +
		"component release ingress backend host app_kubernetes_io_name app_kubernetes_io_instance app_kubernetes_io_component"
	siteLabels = "namespace namespace_name workload_namespace service_namespace cluster cluster_name env environment region"
)

var (
	labelPrefix = regexp.MustCompile(`^(exported|kubernetes|kube|k8s|destination)_`)
	probeValue  = regexp.MustCompile(`(?i)health|ready|readiness|livez|liveness|metrics|actuator|\bping\b|^4191$|-plimsoll-`)
)

func labelAmong(list, label string) bool {
	return among(list, labelPrefix.ReplaceAllString(strings.NewReplacer(".", "_", "/", "_").Replace(label), ""))
}

// everyChoice is true if each alternative of a matcher's value passes.
func everyChoice(m Matcher, passes func(string) bool) bool {
	return !slices.ContainsFunc(strings.Split(m.Value, "|"), func(choice string) bool { return !passes(choice) })
}

// names is true if value has the words of the workload's name: "shop-web-80" names web-deployment.
func (r Reader) names(value string) bool {
	own := wordsOf(r.Workload)
	if len(own) > 1 && among("deployment deploy app service server", own[len(own)-1]) {
		own = own[:len(own)-1]
	}
	return strings.Contains(" "+strings.Join(wordsOf(value), " ")+" ", " "+strings.Join(own, " ")+" ")
}

// whole fails if the matchers may select a part of the requests, or those of another workload. named: a matcher names the workload.
func (r Reader) whole(matchers []Matcher) (named bool, err error) {
	var foreign []byte
	for _, m := range matchers {
		written := m.AppendString(nil)
		switch {
		case m.Label == "__name__", labelAmong(siteLabels, m.Label) && !m.IsNegative:
		case m.IsNegative && (m.Value == "" && labelAmong(podLabels+" "+ownerLabels, m.Label) || everyChoice(m, probeValue.MatchString)):
		case !m.IsNegative && m.IsRegexp && among(".* /.*", m.Value):
		case among(`reporter="destination" reporter="source" reporter="waypoint" direction="inbound"`, string(written)):
		case m.IsNegative || !labelAmong(ownerLabels, m.Label) && (!m.IsRegexp || !labelAmong(podLabels, m.Label)):
			return false, fmt.Errorf("%s may select only a part of the requests", written)
		case r.Workload == "" || everyChoice(m, r.names):
			named = true
		default:
			foreign = written
		}
	}
	if foreign != nil && !named {
		return false, fmt.Errorf("%s may select the requests of another workload than %s", foreign, r.Workload)
	}
	return named, nil
}
