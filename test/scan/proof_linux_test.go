package scan

import (
	"cmp"
	"flag"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	traces      = flag.String("traces", "", "`folder` with a month of the Bitbrains trace GWA-T-12, or with all three")
	skippedDays = flag.Int("skip-days", 0, "days at the beginning of each trace that are left out")
)

// rounds of each measurement. The middle one counts.
const rounds = 3

// mostOfKRR is the share of its cost that docs/internals/scan.md records, and two points more.
const mostOfKRR = 0.95

func workloadsOfTraces(t *testing.T, count int) ([]recorded, []workload) {
	tier.Proof(t, "make whole-cluster")
	needTraces(t)
	all := readTraces(t, *traces, count)
	return all, lists.Map(all, func(w recorded) workload { return w.workload })
}

func median[T cmp.Ordered](all []T) T { return slices.Sorted(slices.Values(all))[len(all)/2] }

func machineLoad() string {
	text, _ := os.ReadFile("/proc/loadavg")
	load, _, _ := strings.Cut(string(text), " ")
	return load
}

// TestBesideKRR sizes 150 workloads on 14 days, and judges the values on the next. It fails if one is above its
// memory limit on that day, or if the requests cost more than mostOfKRR. It only reports the times.
func TestBesideKRR(t *testing.T) {
	all, workloads := workloadsOfTraces(t, 150)
	for name, start := range map[string]func(*testing.T) string{
		"Prometheus":      func(t *testing.T) string { return past.StartPrometheus(t) },
		"VictoriaMetrics": past.StartVictoriaMetrics,
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, start(t), 30*time.Second, workloads)
			_, _ = past.Call(t.Context(), http.MethodGet, s.metrics+"/internal/force_flush", nil) // VictoriaMetrics has it
			var ours, theirs []scenarios.Resources
			var ourTimes, theirTimes []time.Duration
			var peaks []int64
			for range rounds {
				proposals, r := s.scan("--memory-limit", "lowest") // KRR lowers them too
				ours = lists.Map(workloads, func(w workload) scenarios.Resources { return valuesOf(t, proposals, w) })
				values, took := askAsKRR(t, s.metrics, workloads)
				theirs, theirTimes = values, append(theirTimes, took)
				ourTimes, peaks = append(ourTimes, r.took), append(peaks, r.peakBytes)
			}
			t.Logf("scan: %.1f s, %dMi; %s", median(ourTimes).Seconds(), median(peaks)/mib, judged(all, ours))
			t.Logf("KRR's queries: %.1f s; %s", median(theirTimes).Seconds(), judged(all, theirs))
			t.Logf("load of the machine: %s", machineLoad())
			if got, krr := judged(all, ours), judged(all, theirs); got.above > 0 || got.cost > mostOfKRR*krr.cost {
				t.Errorf("want no workload above its limit, and a cost of $%.0f at most", mostOfKRR*krr.cost)
			}
		})
	}
}

func valuesOf(t *testing.T, proposals map[string]trial.Proposal, w workload) scenarios.Resources {
	p := proposals[w.namespace+"/"+w.name]
	if p.Missing != "" || len(p.Values) == 0 {
		t.Fatalf("%s has no values: %s", w.name, p.Missing)
	}
	return p.Settings()[0].Resources
}

type judgement struct {
	above        int
	cost, limits float64
}

func (j judgement) String() string {
	return fmt.Sprintf("%d above their memory limit on the last day; requests cost $%.0f; memory limits of %.0fGi",
		j.above, j.cost, j.limits)
}

// priceOf is that of one Pod for a month.
func priceOf(v scenarios.Resources) float64 {
	prices, request := scenarios.DefaultPrices(), float64(cmp.Or(v.MemoryRequest, v.MemoryLimit))
	return cmp.Or(v.CPURequest, v.CPULimit).Cores()*prices.Core + request/(1<<30)*prices.GiB
}

func judged(all []recorded, values []scenarios.Resources) judgement {
	var above int
	var cost, limits float64
	for i, w := range all {
		v, pods := values[i], float64(w.replicas)
		if slices.Max(w.lastDay) > float64(v.MemoryLimit) {
			above++
		}
		cost += pods * priceOf(v)
		limits += pods * float64(v.MemoryLimit) / (1 << 30)
	}
	return judgement{above, cost, limits}
}

// TestTenTimesTheWorkloads scrapes every two minutes, so that the larger history fits a small machine.
func TestTenTimesTheWorkloads(t *testing.T) {
	for _, count := range []int{150, 1500} {
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			_, workloads := workloadsOfTraces(t, count)
			s := newSite(t, past.StartPrometheus(t), 2*time.Minute, workloads)
			var times []time.Duration
			var peaks []int64
			for range rounds {
				proposals, r := s.scan()
				for _, w := range workloads {
					valuesOf(t, proposals, w)
				}
				times, peaks = append(times, r.took), append(peaks, r.peakBytes)
			}
			t.Logf("scan: %.1f s, %dMi; load of the machine: %s", median(times).Seconds(), median(peaks)/mib, machineLoad())
		})
	}
}

// needTraces ends a proof that was started without its traces.
func needTraces(t *testing.T) {
	t.Helper()
	if *traces == "" {
		t.Fatal("this proof needs recorded traces: name their folder with TRACES=FOLDER")
	}
}
