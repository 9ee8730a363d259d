package pods

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func writeRow(w io.Writer, cells ...string) {
	_, _ = fmt.Fprintf(w, "| %s |\n", strings.Join(cells, " | "))
}

func writeHead(w io.Writer, cells ...string) {
	writeRow(w, cells...)
	_, _ = fmt.Fprintln(w, strings.Repeat("|---", len(cells))+"|")
}

// monthly is the price of the requests.
func monthly(settings trial.Settings) (sum float64) {
	p := scenarios.DefaultPrices()
	for _, c := range settings {
		sum += c.CPURequest.Cores()*p.Core + float64(c.MemoryRequest)/float64(scenarios.GiB)*p.GiB
	}
	return sum
}

// writeCompareTables writes a row for each run of a set of values, and the sums of the ordinary day. It fails the test for a day that Plimsoll lost.
func writeCompareTables(t *testing.T, w io.Writer) {
	writeHead(w, "day", "service", "run", "values", "CPU and memory: request / limit", "a month", "held", "SLOs", "node busy", "machine's load")
	for _, d := range hardDays {
		sized := d.sized(t)
		if sized != nil && sized.Exit != 0 {
			t.Errorf("day %s: tune ended with exit code %d: %s", d.id, sized.Exit, sized.Result.Why)
		}
		for _, s := range []pass{comparison, sweep} {
			for _, set := range s.sets {
				r := d.result(t, s.step(d, set))
				if r == nil || sized == nil {
					continue
				}
				settings, load := set.values(t, sized), ""
				if r.Took > 0 { // else it was killed before its load
					load = fmt.Sprintf("%.1f", r.Load)
				}
				writeRow(w, d.id+": "+d.title, d.name, s.name, set.name, settingsText(settings), fmt.Sprintf("$%.2f", monthly(settings)), r.heldText(), r.slosText(),
					fmt.Sprintf("%.0f%%", 100*r.Busy), load)
				if set.name == tools[0].name && len(r.faults()) > 0 {
					t.Errorf("day %s, %s run: %s", d.id, s.name, strings.Join(r.faults(), "; "))
				}
			}
		}
	}
	_, _ = fmt.Fprintln(w)
	writeHead(w, "values", "containers of the ordinary day", "a month")
	for _, set := range append(headroomSets(), tools...) {
		var all trial.Settings
		for _, d := range hardDays {
			if sized := d.sized(t); d.id == ordinary && sized != nil {
				all = append(all, set.values(t, sized)...)
			}
		}
		writeRow(w, set.name, settingsText(all), fmt.Sprintf("$%.2f", monthly(all)))
	}
}

func settingsText(settings trial.Settings) string {
	var all []string
	for _, c := range settings {
		all = append(all, fmt.Sprintf("%v / %s, %v / %v", c.CPURequest, trial.CPU.Text(int64(c.CPULimit)), c.MemoryRequest, c.MemoryLimit))
	}
	return strings.Join(all, "; ")
}
