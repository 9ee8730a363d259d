package pods

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// history is what a Prometheus has scraped of a Pod until now.
type history struct {
	t          *testing.T
	prometheus string
	// pod is namespace/name.
	pod   string
	began time.Time
}

// ask needs a query that has exactly one result.
func (h history) ask(query string, args ...any) float64 {
	query = fmt.Sprintf(query, args...)
	reply, err := http.PostForm("http://"+h.prometheus+"/api/v1/query", url.Values{"query": {query}})
	must(h.t, err)
	defer reply.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []struct{ Value [2]any } }
	}
	must(h.t, json.NewDecoder(reply.Body).Decode(&answer))
	if len(answer.Data.Result) != 1 {
		h.t.Fatalf("%s: %+v", query, answer)
	}
	value, err := strconv.ParseFloat(fmt.Sprint(answer.Data.Result[0].Value[1]), 64)
	must(h.t, err)
	return value
}

func (h history) labels(container string) string {
	namespace, name, _ := strings.Cut(h.pod, "/")
	return fmt.Sprintf("{namespace=%q,pod=%q,container=%q}", namespace, name, container)
}

// throttled is a share of the CFS periods.
func (h history) throttled() float64 {
	return h.ask("max(container_cpu_cfs_throttled_periods_total%[1]s / container_cpu_cfs_periods_total%[1]s)", h.labels("app"))
}

// usage is what the formulas take, in cores and bytes.
type usage struct{ p90, p95, memory float64 }

// usage has the peak of all scrapes. KRR reads one sample in 75 s and the VPA one a minute, but they have days in which to meet a peak.
func (h history) usage(container string) usage {
	labels, age := h.labels(container), time.Since(h.began)
	const cpu = "quantile_over_time(%v, max(rate(container_cpu_usage_seconds_total%s[75s]))[%.0fs:%s])"
	return usage{p90: h.ask(cpu, 0.9, labels, (age - coldStart).Seconds(), "1m"), p95: h.ask(cpu, 0.95, labels, (age - coldStart).Seconds(), "75s"),
		memory: h.ask("max(max_over_time(container_memory_working_set_bytes%s[%.0fs]))", labels, age.Seconds())}
}

// krr is the strategy "simple" with its defaults: p95 of the CPU and no limit, and the most memory plus 15% as request and limit.
func (u usage) krr() scenarios.Resources {
	memory := wholeMi(max(1.15*u.memory, 100<<20))
	return scenarios.Resources{CPURequest: scenarios.MilliCPU(math.Ceil(max(1000*u.p95, 10))), MemoryRequest: memory, MemoryLimit: memory}
}

// vpa is the recommender's target with its defaults: p90 of the CPU and the peak of memory, each plus 15%. The containers of a Pod share
// its minimum, and the memory limit keeps its ratio to the request. Like KRR's, these values have no CPU limit.
func (u usage) vpa(before scenarios.Resources, containers int) scenarios.Resources {
	cpu := scenarios.MilliCPU(max(1.15*math.Floor(bucketEnd(1000*u.p90, 10)), 25/float64(containers)))
	memory := wholeMi(max(1.15*bucketEnd(u.memory, 1e7), 250<<20/float64(containers)))
	return scenarios.Resources{CPURequest: cpu,
		MemoryRequest: memory, MemoryLimit: wholeMi(float64(memory) * float64(before.MemoryLimit) / float64(before.MemoryRequest))}
}

// bucketEnd is what the VPA's histogram answers for a value. Each bucket is 5% wider than the one before.
func bucketEnd(value, width float64) (end float64) {
	for ; end <= value; width *= 1.05 {
		end += width
	}
	return end
}

func wholeMi(bytes float64) scenarios.Bytes { return scenarios.Bytes(trial.Memory.RoundUp(bytes)) }

func TestFormulas(t *testing.T) {
	u := usage{p90: 0.1, p95: 0.125, memory: 200 << 20}
	if got, want := u.krr(), (scenarios.Resources{CPURequest: 125, MemoryRequest: 230 << 20, MemoryLimit: 230 << 20}); got != want {
		t.Errorf("KRR: %+v", got)
	}
	// The ninth bucket ends at 110m, and 1.15 × 110m = 126m. Memory is below the minimum.
	want := scenarios.Resources{CPURequest: 126, MemoryRequest: 250 << 20, MemoryLimit: 500 << 20}
	if got := u.vpa(ownersValues(100, 200), 1); got != want {
		t.Errorf("VPA: %+v", got)
	}
}
