package pods

import (
	"encoding/csv"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// history is what a live Pod used, a row a second.
type history struct {
	seconds, cpuSeconds []float64
	// memory is the largest working set.
	memory float64
}

// history reads what watchLive wrote in a step.
func (s service) history(t *testing.T, step string) (h history) {
	file, err := os.Open(filepath.Join(s.folder(step), "use.csv"))
	must(t, err)
	defer func() { _ = file.Close() }()
	rows, err := csv.NewReader(file).ReadAll()
	must(t, err)
	for _, row := range rows[1:] {
		number := func(column int) float64 {
			x, err := strconv.ParseFloat(row[column], 64)
			must(t, err)
			return x
		}
		h.seconds, h.cpuSeconds, h.memory = append(h.seconds, number(0)), append(h.cpuSeconds, number(4)), max(h.memory, number(5))
	}
	return h
}

// cpu is a quantile of the means over step, in millicores. It leaves out the first quarter: in a history of weeks, the start does not count.
func (h history) cpu(q float64, step time.Duration) float64 {
	var means []float64
	for from, to := len(h.seconds)/4, len(h.seconds)/4; to < len(h.seconds); to++ {
		if span := h.seconds[to] - h.seconds[from]; span >= step.Seconds() {
			means, from = append(means, 1000*(h.cpuSeconds[to]-h.cpuSeconds[from])/span), to
		}
	}
	slices.Sort(means)
	return means[int(math.Ceil(q*float64(len(means))))-1]
}

// krr is the strategy "simple" with its defaults: p95 of the CPU and no limit, and the most memory plus 15% as request and limit.
func (h history) krr() scenarios.Resources {
	memory := wholeMi(max(1.15*h.memory, 100<<20))
	return scenarios.Resources{CPURequest: scenarios.MilliCPU(math.Ceil(max(h.cpu(0.95, 75*time.Second), 10))), MemoryRequest: memory, MemoryLimit: memory}
}

// vpa is the recommender's target with its defaults: p90 of the CPU and the peak of memory, each plus 15%. The limit keeps its ratio to the
// request. The buckets of its histograms, which add up to 5%, are left out.
func (h history) vpa(before scenarios.Resources) scenarios.Resources {
	memory := wholeMi(max(1.15*h.memory, 250<<20))
	return scenarios.Resources{CPURequest: scenarios.MilliCPU(math.Ceil(max(1.15*h.cpu(0.9, time.Minute), 25))), MemoryRequest: memory,
		MemoryLimit: wholeMi(float64(memory) * float64(before.MemoryLimit) / float64(before.MemoryRequest))}
}

func wholeMi(bytes float64) scenarios.Bytes { return scenarios.Bytes(trial.Memory.RoundUp(bytes)) }

func TestFormulas(t *testing.T) {
	h := history{memory: 200 << 20}
	for second := range 3000 {
		h.seconds, h.cpuSeconds = append(h.seconds, float64(second)), append(h.cpuSeconds, float64(second)/8+float64(min(second, 100)))
	}
	if got, want := h.krr(), (scenarios.Resources{CPURequest: 125, MemoryRequest: 230 << 20, MemoryLimit: 230 << 20}); got != want {
		t.Errorf("KRR: %+v", got)
	}
	before := scenarios.Resources{MemoryRequest: 1 << 30, MemoryLimit: 2 << 30}
	if got, want := h.vpa(before), (scenarios.Resources{CPURequest: 144, MemoryRequest: 250 << 20, MemoryLimit: 500 << 20}); got != want {
		t.Errorf("VPA: %+v", got)
	}
}
