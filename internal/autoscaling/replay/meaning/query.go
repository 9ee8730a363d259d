package meaning

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/VictoriaMetrics/metricsql"
)

// longestQuery is in bytes; docs/internals/replay.md states it.
const longestQuery = 16 << 10

// grafanaRange is a variable, whose length an export does not tell.
var grafanaRange = regexp.MustCompile(`\[\$[\w{}]+\]`)

// split says how a value is spread over its series.
type split int

const (
	single  split = iota
	byPod         // a series for each Pod
	scraped       // as the Pods export it
	byOther
)

type value struct {
	Rate
	split split
}

// Query reads PromQL that has to answer with a single series, as for KEDA.
func (r Reader) Query(query string) (Rate, error) {
	v, err := r.parse(query)
	if err == nil && v.split != single && !r.Vouched {
		return Rate{}, errors.New("the query does not add up its series with sum(…)")
	}
	return v.Rate, err
}

// Series reads PromQL whose series are added up later.
func (r Reader) Series(query string) (Rate, error) {
	v, err := r.parse(query)
	return v.Rate, err
}

func (r Reader) parse(query string) (value, error) {
	if len(query) > longestQuery {
		return value{}, fmt.Errorf("the query is longer than %d KiB", longestQuery>>10)
	}
	e, err := metricsql.Parse(grafanaRange.ReplaceAllString(query, "[0s]"))
	if err != nil {
		return value{}, errors.New("the query is not valid PromQL")
	}
	v, err := r.value(e)
	if err == nil && !(v.Factor >= 1e-4 && v.Factor < 1e9) {
		return value{}, errors.New("the query has a range or a factor that gives no unit")
	}
	return v, err
}

func unknown(form string) error {
	return fmt.Errorf("the query uses %s, which is no known form of the request rate", form)
}

func (r Reader) value(e metricsql.Expr) (value, error) {
	switch e := e.(type) {
	case *metricsql.FuncExpr:
		return r.function(e)
	case *metricsql.AggrFuncExpr:
		return r.aggregation(e)
	case *metricsql.BinaryOpExpr:
		return r.operation(e)
	}
	name, matchers := seriesOf(e)
	if name == "" {
		return value{}, unknown("a constant, an offset or a series without a name")
	}
	rate, err := r.Metric(name, matchers)
	return value{rate, r.splitOf(name)}, cmp.Or(err, r.Owns(name, matchers))
}

// seriesOf has no name unless e is name{matchers}.
func seriesOf(e metricsql.Expr) (name string, matchers []Matcher) {
	if m, ok := e.(*metricsql.MetricExpr); ok && len(m.LabelFilterss) == 1 {
		for _, f := range m.LabelFilterss[0] {
			if f.Label == "__name__" && !f.IsRegexp && !f.IsNegative {
				return f.Value, m.LabelFilterss[0]
			}
		}
	}
	return "", nil
}

// splitOf knows that the label pod of a proxy's metric may name the proxy.
func (r Reader) splitOf(name string) split {
	if OfName(name, r.Workload).Has(proxyWords) || strings.Contains(name, ":") {
		return byOther
	}
	return scraped
}

func isNumber(e metricsql.Expr, from, to float64) bool {
	n, ok := e.(*metricsql.NumberExpr)
	return ok && from <= n.N && n.N <= to
}

func (r Reader) function(e *metricsql.FuncExpr) (value, error) {
	switch name, n := strings.ToLower(e.Name), len(e.Args); {
	case n == 1 && among("rate irate increase", name):
		return r.rate(name, e.Args[0])
	case n == 1 && among("scalar vector round ceil floor abs", name),
		n == 2 && (name == "round" && isNumber(e.Args[1], 0, 1) || name == "clamp_min" && isNumber(e.Args[1], 0, 0)):
		return r.value(e.Args[0])
	}
	return value{}, unknown(e.Name + "(…)")
}

func (r Reader) rate(function string, of metricsql.Expr) (value, error) {
	over, ok := of.(*metricsql.RollupExpr)
	if !ok || over.Window == nil || over.Offset != nil || over.At != nil {
		return value{}, unknown(function + "(…) with an offset or without a range")
	}
	name, matchers := seriesOf(over.Expr)
	if name == "" || OfName(name, r.Workload).Seconds > 0 || strings.HasSuffix(name, "_sum") {
		return value{}, unknown(function + "(…) of something else than a counter of requests")
	}
	v := value{Rate{Factor: 1, Window: time.Duration(over.Window.Duration(0)) * time.Millisecond}, r.splitOf(name)}
	switch function {
	case "increase":
		v.Factor = v.Window.Seconds()
	case "irate":
		v.Window = 0
	}
	return v, cmp.Or(r.counts(name, matchers), r.Owns(name, matchers))
}

func (r Reader) aggregation(e *metricsql.AggrFuncExpr) (value, error) {
	name := strings.ToLower(e.Name)
	if len(e.Args) != 1 || !among("sum avg max min", name) || e.Limit > 0 {
		return value{}, unknown(name + "(…)")
	}
	v, err := r.value(e.Args[0])
	if err != nil || v.split == single {
		return v, err
	}
	kept := slices.DeleteFunc(slices.Clone(e.Modifier.Args), func(l string) bool { return labelAmong(ownerLabels+" "+siteLabels, l) })
	to := single
	if strings.EqualFold(e.Modifier.Op, "without") || slices.ContainsFunc(kept, func(l string) bool { return !labelAmong(podLabels, l) }) {
		to = byOther
	} else if len(kept) > 0 {
		to = map[bool]split{false: byPod, true: byOther}[v.split == byOther]
	}
	switch {
	case name == "sum" && !v.PerPod:
	case name != "avg" || to != single || v.split == byOther && !r.Vouched:
		return value{}, unknown(name + "(…) over series that may not be the Pods")
	case v.split == byPod || r.Vouched:
		v.PerPod = true
	default:
		return value{}, errors.New("avg(…) is the mean of a Pod only if each Pod has a single series, as in avg(sum by (pod) (…))")
	}
	v.split = to
	return v, nil
}

func (r Reader) operation(e *metricsql.BinaryOpExpr) (value, error) {
	op, left, right := strings.ToLower(e.Op), e.Left, e.Right
	if _, first := left.(*metricsql.NumberExpr); first && op == "*" {
		left, right = right, left
	}
	v, err := r.value(left)
	switch n, constant := right.(*metricsql.NumberExpr); {
	case err != nil:
	case op == "*" && constant:
		v.Factor *= n.N
	case op == "/" && constant:
		v.Factor /= n.N
	case op == "/" && v.split == single && !v.PerPod && r.countsPods(right):
		v.PerPod = true
	case op == "or" && string(right.AppendString(nil)) == "vector(0)", among("> >=", op) && !e.Bool && isNumber(right, 0, 0):
	default:
		err = unknown(fmt.Sprintf("%q with %.60s", op, right.AppendString(nil)))
	}
	return v, err
}

const replicaGauges = "kube_deployment_spec_replicas kube_deployment_status_replicas kube_deployment_status_replicas_available " +
	"kube_deployment_status_replicas_ready kube_statefulset_replicas kube_statefulset_status_replicas_ready"

// countsPods is true if e is the number of the workload's Pods.
func (r Reader) countsPods(e metricsql.Expr) bool {
	known := replicaGauges
	switch outer := e.(type) {
	case *metricsql.FuncExpr:
		n := len(outer.Args)
		return (outer.Name == "scalar" && n == 1 || outer.Name == "clamp_min" && n == 2 && isNumber(outer.Args[1], 0, 1)) &&
			r.countsPods(outer.Args[0])
	case *metricsql.AggrFuncExpr:
		if len(outer.Args) != 1 || outer.Modifier.Op != "" {
			return false
		}
		e, known = outer.Args[0], map[string]string{"count": "up kube_pod_info", "sum": "up " + known, "max": known, "avg": known}[outer.Name]
	}
	name, matchers := seriesOf(e)
	named, _ := r.whole(matchers) // false with an error
	return among(known, name) && (named || r.Vouched)
}
