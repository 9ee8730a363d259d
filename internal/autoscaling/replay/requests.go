package replay

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay/meaning"
)

// leftOut is the reason why a metric is not simulated.
type leftOut struct{ error }

// reader finds out what a metric or a trigger says about requests.
type reader struct {
	meaning.Reader
	// unit is what --hits-metric says about this metric.
	unit meaning.Name
}

var statedUnit = regexp.MustCompile(`^(per-(second|minute|hour|[1-9]\d{0,3}[smh])(,per-pod)?|per-pod)$`)

// namesOf numbers the metrics that share a name by their position: prometheus#2.
func namesOf(h autoscaling.HPA) []string {
	names, uses := make([]string, len(h.Metrics)), map[string]int{}
	for i, m := range h.Metrics {
		names[i] = cmp.Or(text(m.Written, "name"), m.Name, string(m.Resource), string(m.Type))
		uses[names[i]]++
	}
	for i, name := range names {
		if uses[name] > 1 {
			names[i] = fmt.Sprintf("%s#%d", name, i+1)
		}
	}
	return names
}

// readers has a reader for each metric of h. --hits-metric vouches for a single metric, and --rate-query for its own query.
func (c Config) readers(h autoscaling.HPA) ([]reader, error) {
	wanted, unit, stated := strings.Cut(c.HitsMetric, "=")
	if stated && !statedUnit.MatchString(unit) {
		return nil, fmt.Errorf("--hits-metric: the unit %q is not known; write NAME=per-minute, NAME=per-5m or NAME=per-second,per-pod", unit)
	}
	all, names := make([]reader, len(h.Metrics)), namesOf(h)
	var named []string
	for i, name := range names {
		all[i].Workload, all[i].Namespace = c.Snapshot.Workload.Name, c.Snapshot.Workload.Namespace
		query := queryOf(h.Metrics[i].Written)
		all[i].Vouched = !c.QueryGuessed && query != "" && (query == c.Query || "sum("+query+")" == c.Query)
		byType := wanted == h.Metrics[i].Name && !slices.Contains(names, wanted) && !strings.HasPrefix(name, triggerPrefix)
		if wanted != "" && (wanted == name || byType) {
			all[i].Vouched, all[i].unit, named = true, meaning.OfName(unit, ""), append(named, name)
		}
	}
	if len(named) > 1 {
		return nil, fmt.Errorf("--hits-metric: %s has several metrics %q; name one of %s", h.Ref, wanted, strings.Join(named, ", "))
	}
	return all, nil
}

// onRequests reads a metric that is not on a resource. Its target becomes requests per second.
func (r reader) onRequests(written autoscaling.Metric, trigger bool) (Metric, error) {
	read, value, target := r.ofHPA, written.Target == autoscaling.Value, 0.0
	if t := written.Written; trigger {
		read, value = r.ofTrigger, t["metricType"] == string(autoscaling.Value)
		target, _ = strconv.ParseFloat(text(t, "metadata", written.TargetKey()), 64) // a wrong target is 0, which is refused
	} else {
		key := map[bool]string{false: "averageValue", true: "value"}[value]
		q, _ := resource.ParseQuantity(text(t, written.Source(), "target", key)) // likewise
		target = float64(q.MilliValue()) / 1000
	}
	rate, err := read(written)
	if err != nil && !r.Vouched {
		return Metric{}, leftOut{err}
	} else if err != nil {
		rate = meaning.Rate{Factor: 1, PerPod: value && strings.HasPrefix(queryOf(written.Written), "avg")}
	}
	if r.unit.Seconds > 0 || r.unit.PerPod {
		rate.Factor, rate.PerPod = cmp.Or(r.unit.Seconds, rate.Factor), r.unit.PerPod
	}
	kind := Total
	switch {
	case written.Type == autoscaling.PodsMetric:
		kind, rate.PerPod = PerPod, true
	case rate.PerPod && value:
		kind = MeanValue
	case rate.PerPod:
		kind = MeanAverage
	case value:
		kind = TotalValue
	}
	m := onHits(kind, target/rate.Factor)
	m.rate = rate
	return m, nil
}

func (r reader) ofHPA(m autoscaling.Metric) (meaning.Rate, error) {
	var matchers []meaning.Matcher
	selector := object(m.Written, m.Source(), "metric", "selector")
	labels := object(selector, "matchLabels")
	for _, label := range slices.Sorted(maps.Keys(labels)) {
		matchers = append(matchers, meaning.Matcher{Label: label, Value: text(labels, label)})
	}
	if name := text(m.Written, m.Source(), "describedObject", "name"); name != "" {
		matchers = append(matchers, meaning.Matcher{Label: "name", Value: name})
	}
	if selector["matchExpressions"] != nil && !r.Vouched {
		return meaning.Rate{}, errors.New("its matchExpressions may select only a part of the requests")
	}
	rate, err := r.Metric(m.Name, matchers)
	if m.Type == autoscaling.ExternalMetric { // which belongs to no Pod or object
		err = cmp.Or(err, r.Owns(m.Name, matchers))
	}
	return rate, err
}

func queryOf(trigger map[string]any) string {
	return strings.TrimSpace(text(trigger, "metadata", "query"))
}

func (r reader) ofTrigger(m autoscaling.Metric) (meaning.Rate, error) {
	query, metadata := queryOf(m.Written), object(m.Written, "metadata")
	switch {
	case m.Name == "prometheus":
		return r.Query(query)
	case m.Name == "aws-cloudwatch" && r.Vouched && metadata["metricStat"] == "Sum":
		if seconds, _ := strconv.Atoi(cmp.Or(text(metadata, "metricStatPeriod"), "300")); seconds > 0 { // KEDA's default
			return meaning.Rate{Factor: float64(seconds), PerPod: metadata["metricName"] == "RequestCountPerTarget"}, nil
		}
	}
	return meaning.Rate{}, fmt.Errorf("a trigger of type %s is not known to count requests", m.Name)
}
