package scan

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/past"
)

// KRR's simple strategy with its defaults, as of July 2026: two weeks in steps of 75 s, and ten workers.
const (
	krrWorkers                  = 10
	krrMargin                   = 1.15
	krrLeastCPU, krrLeastMemory = 10, 100 * mib
)

// answer is one series of an instant query.
type answer struct {
	Metric map[string]string
	Value  [2]any
}

func ask(ctx context.Context, metrics, query string) ([]answer, error) {
	text, err := past.Call(ctx, http.MethodGet, metrics+"/api/v1/query?query="+url.QueryEscape(query), nil)
	if err != nil {
		return nil, err
	}
	var reply struct{ Data struct{ Result []answer } }
	err = json.Unmarshal(text, &reply)
	return reply.Data.Result, err
}

func largest(answers []answer) (most float64) {
	for _, a := range answers {
		value, _ := strconv.ParseFloat(fmt.Sprint(a.Value[1]), 64)
		most = max(most, value)
	}
	return most
}

// askAsKRR sends the queries that KRR sends for each workload, and applies its formula. KRR itself does not run, so
// the time is that of the server alone.
func askAsKRR(t *testing.T, metrics string, all []workload) ([]scenarios.Resources, time.Duration) {
	values, began := make([]scenarios.Resources, len(all)), time.Now()
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(krrWorkers)
	for i, w := range all {
		group.Go(func() (err error) {
			values[i], err = w.byKRR(ctx, metrics)
			return err
		})
	}
	must(t, group.Wait())
	return values, time.Since(began)
}

func (w workload) byKRR(ctx context.Context, metrics string) (_ scenarios.Resources, err error) {
	query := func(format string, args ...any) (answers []answer) {
		if err == nil {
			answers, err = ask(ctx, metrics, fmt.Sprintf(format, args...))
		}
		return answers
	}
	anyOf := func(answers []answer, label string) string {
		return strings.Join(lists.Map(answers, func(a answer) string { return a.Metric[label] }), "|")
	}
	sets := query(`kube_replicaset_owner{namespace=%q,owner_kind="Deployment",owner_name=%q}[14d]`, w.namespace, w.name)
	pods := query(`last_over_time(kube_pod_owner{namespace=%q,owner_kind="ReplicaSet",owner_name=~%q}[14d])`,
		w.namespace, anyOf(sets, "replicaset"))
	query(`kube_pod_status_phase{namespace=%q,phase="Running",pod=~%q} == 1`, w.namespace, anyOf(pods, "pod"))

	of := fmt.Sprintf(`{namespace=%q,pod=~%q,container="app"}`, w.namespace, anyOf(pods, "pod"))
	eachStep := func(inner string) string { return "max by (container,pod,job) (" + inner + ")[14d:75s]" }
	cpu, memory := "container_cpu_usage_seconds_total"+of, "container_memory_working_set_bytes"+of
	cores := largest(query("quantile_over_time(0.95, %s)", eachStep("rate("+cpu+"[75s])")))
	peak := largest(query("max_over_time(%s)", eachStep(memory)))
	query("count_over_time(%s)", eachStep(cpu))
	query("count_over_time(%s)", eachStep(memory))
	return krrFormula(cores, peak), err
}

// krrFormula takes the p95 of the CPU, and the most memory.
func krrFormula(cores, peak float64) scenarios.Resources {
	limit := scenarios.Bytes(max(math.Ceil(peak*krrMargin/mib)*mib, krrLeastMemory))
	request := scenarios.MilliCPU(max(math.Ceil(1000*cores), krrLeastCPU))
	return scenarios.Resources{CPURequest: request, MemoryRequest: limit, MemoryLimit: limit}
}
