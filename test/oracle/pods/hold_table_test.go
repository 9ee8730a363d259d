package pods

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
)

// writeHoldTable writes all that is known, also of services that another run has proven.
func writeHoldTable(t *testing.T, w io.Writer) {
	head := []string{"service", "hits/s", "`tune` took", "its trials", "its OOM kills", "exit code", "load judged for", "held", "restarts", "OOM kills", "SLOs", "memory: most used / request / limit",
		"memory at the end, of the request", "CPU: mean / p95 / request", "machine's load, mean / most: tune; apply; hold"}
	writeHead(w, head...)
	for _, h := range heldServices {
		cells := make([]string, 0, len(head))
		tuned, hold := h.result(t, "tune"), h.result(t, "hold")
		cells = append(cells, h.name, fmt.Sprint(h.rate))
		if tuned != nil {
			cells = append(cells, units.Time(tuned.Took.Round(time.Second)), fmt.Sprint(len(tuned.Trials)), tuned.killsText(), fmt.Sprint(tuned.Exit))
		}
		if tuned != nil && hold != nil {
			cells = append(cells, hold.holdCells()...)
		}
		var loads []string
		for _, r := range []*result{tuned, h.result(t, "apply"), hold} {
			if r != nil {
				loads = append(loads, fmt.Sprintf("%.1f / %.1f", r.Load, r.MostLoad))
			}
		}
		writeRow(w, append(cells[:len(head)-1], strings.Join(loads, "; "))...)
	}
}

// killsText also counts the trials, as one may have several kills.
func (r *result) killsText() string {
	var kills, trials int64
	for _, t := range r.Trials {
		before := kills
		for _, c := range t.Observation.Containers {
			if n := t.Observation.OOMKillsOf(c); n != nil {
				kills += *n
			}
		}
		trials += min(kills-before, 1)
	}
	if kills == trials {
		return fmt.Sprint(kills)
	}
	return fmt.Sprintf("%d, in %s", kills, units.Count(int(trials), "trial"))
}

func (r *result) heldText() string {
	if faults := r.faults(); len(faults) > 0 {
		return "**no**: " + strings.Join(faults, "; ")
	}
	return "yes"
}

func (r *result) slosText() string {
	var slos []string
	for _, m := range r.Hold.Load.Margins {
		if m.Value != nil {
			slos = append(slos, m.Name+": "+m.Text(*m.Value))
		}
	}
	return strings.Join(slos, "; ")
}

func (r *result) holdCells() []string {
	var memory, atEnd, cpu []string
	var restarts, kills int64
	for _, u := range r.Hold.Containers {
		restarts, kills = restarts+int64(u.Restarts), kills+u.kills()
		name, most, used, lowered := "", "?", "? / ?", ""
		if len(r.Hold.Containers) > 1 {
			name = u.Applied.Container + " "
		}
		if u.WorkingSet != nil {
			most = fmt.Sprintf("%.1fMi", float64(*u.WorkingSet)/float64(scenarios.MiB))
		}
		share := "?"
		if u.LastWorkingSet != nil && u.Applied.MemoryRequest > 0 {
			share = fmt.Sprintf("%.0f%%", 100*float64(*u.LastWorkingSet)/float64(u.Applied.MemoryRequest))
		}
		atEnd = append(atEnd, name+share)
		if len(u.CPU) > 0 {
			mean, p95 := u.cpu()
			used = fmt.Sprintf("%.0fm / %.0fm", mean*1000, p95*1000)
		}
		if u.LeastRequest < u.Applied.CPURequest {
			lowered = fmt.Sprintf(" (lowered to %v: the node was full)", u.LeastRequest)
		}
		memory = append(memory, fmt.Sprintf("%s%s / %v / %v", name, most, u.Applied.MemoryRequest, u.Applied.MemoryLimit))
		cpu = append(cpu, fmt.Sprintf("%s%s / %v%s", name, used, u.Applied.CPURequest, lowered))
	}
	return []string{units.Time(r.Hold.Load.Window.Round(time.Second)), r.heldText(), fmt.Sprint(restarts), fmt.Sprint(kills),
		r.slosText(), strings.Join(memory, "; "), strings.Join(atEnd, "; "), strings.Join(cpu, "; ")}
}
