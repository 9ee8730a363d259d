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
	// groupLabels may have a value that several workloads share, such as job="kubernetes-pods".
	groupLabels = "job container release app application app_kubernetes_io_name app_kubernetes_io_instance"
	// objectWords stand beside a workload's name in the names of its Service, its Ingress and its scrape job.
	objectWords = "/ deployment deploy service svc ingress headless metrics monitor http https grpc cluster local kubernetes kubernetescrd"
)

var (
	labelPrefix = regexp.MustCompile(`^(exported|kubernetes|kube|k8s|destination)_`)
	podEnding   = regexp.MustCompile(`(-|\.[*+]|(\[[^\]]*\]|\\[dw])([*+]|\{[\d,]+\})|[?$])+$`)
	port        = regexp.MustCompile(`^(80|443|\d{4,5})$`)
	probeValue  = regexp.MustCompile(`(?i)health|ready|readiness|livez|liveness|metrics|actuator|\bping\b|^4191$|-plimsoll-`)
)

func labelAmong(list, label string) bool {
	return among(list, labelPrefix.ReplaceAllString(strings.NewReplacer(".", "_", "/", "_").Replace(label), ""))
}

// everyChoice is true if each alternative of a matcher's value passes.
func everyChoice(m Matcher, passes func(string) bool) bool {
	return !slices.ContainsFunc(strings.Split(m.Value, "|"), func(choice string) bool { return !passes(choice) })
}

// around returns the words of a text beside the workload's name, if it has that name. "web" is a name of web-deployment.
func (r Reader) around(text string) (others []string, found bool) {
	own := wordsOf(r.Workload)
	if len(own) > 1 && among("deployment deploy app service server", own[len(own)-1]) {
		own = own[:len(own)-1]
	}
	before, after, found := strings.Cut(" "+strings.Join(wordsOf(text), " ")+" ", " "+strings.Join(own, " ")+" ")
	return strings.Fields(before + " " + after), found
}

// names is true if a matcher has the workload's name, and beside it only its namespace, a port or a kind of object:
// "shop-web-80@kubernetes" names web in shop, and "web-admin" does not. Only the name of a Pod may have an open end.
func (r Reader) names(m Matcher) bool {
	return everyChoice(m, func(value string) bool {
		if labelAmong(podLabels, m.Label) {
			value = podEnding.ReplaceAllString(value, "")
		} else if m.Label == "host" && !m.IsRegexp {
			value, _, _ = strings.Cut(value, ".")
		}
		others, found := r.around(value)
		return found && !strings.ContainsAny(value, "*+[") && !slices.ContainsFunc(others, func(word string) bool {
			return !among(objectWords, word) && !port.MatchString(word) && !slices.Contains(wordsOf(r.Namespace+" "+r.Workload), word)
		})
	})
}

// Owns fails unless a matcher or the metric names the workload: other workloads may export the same metric.
func (r Reader) Owns(name string, matchers []Matcher) error {
	named, _ := r.whole(matchers) // counts returns the error
	if _, inName := r.around(name); named || r.Vouched || r.Workload == "" || inName && OfName(name, "").Unknown != "" {
		return nil
	}
	return fmt.Errorf("no matcher names %s, so %s may count the requests of other workloads too", r.Workload, name)
}

// whole fails if the matchers may select a part of the requests, or those of another workload. named: a matcher names the workload.
func (r Reader) whole(matchers []Matcher) (named bool, err error) {
	var foreign error
	for _, m := range matchers {
		written := m.AppendString(nil)
		switch {
		case m.Label == "__name__", labelAmong(siteLabels, m.Label) && !m.IsNegative:
		case m.IsNegative && (m.Value == "" && labelAmong(podLabels+" "+ownerLabels, m.Label) || everyChoice(m, probeValue.MatchString)):
		case !m.IsNegative && m.IsRegexp && among(".* /.*", m.Value):
		case among(`reporter="destination" reporter="source" reporter="waypoint" direction="inbound"`, string(written)):
		case m.IsNegative || !labelAmong(ownerLabels, m.Label) && (!m.IsRegexp || !labelAmong(podLabels, m.Label)):
			return false, fmt.Errorf("%s may select only a part of the requests", written)
		case r.Workload == "" || r.names(m):
			named = true
		default:
			foreign = fmt.Errorf("%s may select the requests of another workload than %s", written, r.Workload)
			if _, alike := r.around(m.Value); alike || !labelAmong(groupLabels, m.Label) {
				return false, foreign
			}
		}
	}
	if foreign != nil && !named {
		return false, foreign
	}
	return named, nil
}
