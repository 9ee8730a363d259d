package pods

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func writeRow(w io.Writer, cells ...string) {
	_, _ = fmt.Fprintf(w, "| %s |\n", strings.Join(cells, " | "))
}

func writeHead(w io.Writer, cells ...string) {
	writeRow(w, cells...)
	_, _ = fmt.Fprintln(w, strings.Repeat("|---", len(cells))+"|")
}

// monthly is the price of the requests.
func monthly(r scenarios.Resources) float64 {
	p := scenarios.DefaultPrices()
	return r.CPURequest.Cores()*p.Core + float64(r.MemoryRequest)/float64(scenarios.GiB)*p.GiB
}

// tally sums up one set of values.
type tally struct {
	ran, held int
	cost      float64
	// overUsage are the CPU requests over the warm p95.
	overUsage []float64
}

// writeCompareTables writes a row for each service and set of values that has run, then one for each set.
func writeCompareTables(t *testing.T, w io.Writer) {
	tallies := make([]tally, len(valueSets))
	writeHead(w, "service", "values", "CPU request", "÷ warm p95", "memory request / limit", "a month", "kills", "SLOs", "held", "node busy", "machine's load, mean / most")
	for _, h := range heldServices {
		for i, set := range valueSets {
			r := h.result(t, set.name)
			if r == nil || h.result(t, "hold") == nil {
				continue
			}
			values, kills := r.Hold.Containers[0].Applied.Resources, int64(0)
			for _, u := range r.Hold.Containers {
				kills += max(u.kills(), int64(u.Restarts))
			}
			over, sum := float64(values.CPURequest)/h.history(t, "hold").cpu(0.95, cpuWindow), &tallies[i]
			sum.ran, sum.cost, sum.overUsage = sum.ran+1, sum.cost+monthly(values), append(sum.overUsage, over)
			if len(r.faults()) == 0 {
				sum.held++
			}
			writeRow(w, h.name, set.title, values.CPURequest.String(), fmt.Sprintf("%.2f", over), fmt.Sprintf("%v / %v", values.MemoryRequest, values.MemoryLimit),
				fmt.Sprintf("$%.2f", monthly(values)), fmt.Sprint(kills), r.slosText(), r.heldText(), fmt.Sprintf("%.0f%%", 100*r.Busy), fmt.Sprintf("%.1f / %.1f", r.Load, r.MostLoad))
		}
	}
	_, _ = fmt.Fprintln(w)
	writeHead(w, "values", "held", "a month", "Plimsoll's cost ÷ this", "CPU request ÷ warm p95: median / most")
	for i, sum := range tallies {
		if sum.ran == 0 {
			continue
		}
		slices.Sort(sum.overUsage)
		ratio := "" // only of the same services
		if tallies[0].ran == sum.ran {
			ratio = fmt.Sprintf("%.2f", tallies[0].cost/sum.cost)
		}
		writeRow(w, valueSets[i].title, fmt.Sprintf("%d of %d", sum.held, sum.ran), fmt.Sprintf("$%.2f", sum.cost), ratio,
			fmt.Sprintf("%.2f / %.2f", (sum.overUsage[(sum.ran-1)/2]+sum.overUsage[sum.ran/2])/2, sum.overUsage[sum.ran-1]))
	}
	if r := autoscaled().result(t, "hpa"); r != nil {
		_, _ = fmt.Fprintf(w, "\nA rollout under the HPA: %d Pods before, %d at most; without the behavior, %d. %s. Machine's load %.1f / %.1f\n",
			r.Rollouts.Before, r.Rollouts.With, r.Rollouts.Without, r.slosText(), r.Load, r.MostLoad)
	}
}
