package pods

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/trial"
)

// The targets for a request, divided by what the deployed service uses.
const (
	leastCPURatio, mostCPURatio       = 1.0, 1.3
	leastMemoryRatio, mostMemoryRatio = 0.95, 1.4
	// closeCPU is in cores. A request that is so close to the usage meets its target at any ratio.
	closeCPU = 0.015
)

// writeFirstLimits writes two tables of all services with results, one of their limits and one of their requests.
// It fails the test for each target that a service misses.
func writeFirstLimits(t *testing.T, w io.Writer) {
	writeLimits(t, w)
	_, _ = fmt.Fprintln(w)
	writeRequests(t, w)
	writeFirstLimitsSummary(t, w)
}

func writeLimits(t *testing.T, w io.Writer) {
	writeHead(w, "service", "kind", "exit code", "minutes", "stalls", "machine's load", "memory limit", "why",
		"failed or blocked live requests", "peak under the lock or the heavy action", "limit ÷ peak",
		"kills, restarts and heap errors")
	for _, app := range catalog.AllNew() {
		s := service{name: app.Name}
		tuned := s.result(t, tuneAsNew)
		if tuned == nil {
			continue
		}
		e := tuned.memoryEvidence()
		stalls := slices.DeleteFunc(tuned.Trials, func(t trial.Trial) bool { return t.Step.Purpose != trial.Stalled })
		harmed := harmedIn(stalls, tuned.LiveVisits)
		if e.Recommended == 0 || tuned.Exit != 0 || harmed > 0 {
			t.Errorf("%s: exit code %d, a memory limit of %d, and %d harmed requests of the live version",
				app.Name, tuned.Exit, e.Recommended, harmed)
		}
		row := []string{app.Name, app.Kind, strconv.Itoa(tuned.Exit), fmt.Sprintf("%.1f", tuned.Took.Minutes()),
			strconv.Itoa(len(stalls)), fmt.Sprintf("%.1f", tuned.Load), inMi(scenarios.Bytes(e.Recommended)),
			e.LimitReason, strconv.Itoa(harmed)}
		writeRow(w, append(row, underTheLock(t, app, s.result(t, lockTables))...)...)
	}
}

// memoryEvidence returns the evidence for the memory of the last container.
func (r *result) memoryEvidence() trial.Evidence { return r.Result.Evidence[len(r.Result.Evidence)-1] }

// harmedIn returns how many requests of the live version failed or were blocked during these trials, or just after.
func harmedIn(stalls []trial.Trial, live *visits) int {
	return lists.Count(live.Harmed, func(at time.Time) bool {
		return slices.ContainsFunc(stalls, func(t trial.Trial) bool {
			o := t.Observation
			return at.After(o.Start) && at.Before(o.Start.Add(o.Warmup+o.Window+2*blockedFrom))
		})
	})
}

// underTheLock returns the columns about the database's own stall. They are empty if r is nil.
func underTheLock(t *testing.T, app catalog.Stalled, r *result) []string {
	if r == nil {
		return make([]string, 3)
	}
	use := r.Hold.Containers[0]
	limit, peak := use.Applied.MemoryLimit, r.Stall.Peaks.Held
	harm := int(use.kills()) + int(use.Restarts) + r.Stall.HeapErrors
	switch {
	case harm > 0:
		t.Errorf("%s did not survive the database's own stall, or its heavy action", app.Name)
	case r.Stall.HeavyFailure != "":
		t.Errorf("%s: its heavy action failed: %s", app.Name, r.Stall.HeavyFailure)
	case app.Database != "" && r.Stall.Visits.Longest < r.Stall.Length*2/3:
		t.Errorf("%s: no request has waited for the lock; the longest took %v", app.Name, r.Stall.Visits.Longest)
	}
	return []string{inMi(peak), ratioText(limit, peak), strconv.Itoa(harm)}
}

// writeRequests writes what the deployed services used before their locks.
func writeRequests(t *testing.T, w io.Writer) {
	writeHead(w, "service", "visitors for", "machine's load", "CPU request", "CPU limit", "CPU usage",
		"request ÷ usage", "throttled", "memory request", "working set", "request ÷ working set", "SLOs held")
	for _, app := range catalog.AllNew() {
		s := service{name: app.Name}
		r := s.result(t, lockTables)
		if r == nil {
			continue
		}
		before := r.Stall.Before
		if before == nil {
			t.Errorf("%s: nothing was measured before the lock; remove %s", app.Name, s.folder(lockTables))
			continue
		}
		applied := r.Hold.Containers[0].Applied.Resources
		writeRow(w, slices.Concat(
			[]string{app.Name, units.Time(before.Length), fmt.Sprintf("%.1f", before.Load)},
			cpuCells(t, app, applied, before),
			memoryCells(t, app, applied, before),
			[]string{slosCell(t, app, before)})...)
	}
}

// cpuCells returns the columns about CPU. It fails the test if the request does not fit the usage.
func cpuCells(t *testing.T, app catalog.Stalled, applied scenarios.Resources, before *steadyRecord) []string {
	request := applied.CPURequest.Cores()
	limit := "none"
	if applied.CPULimit > 0 {
		limit = units.Cores(applied.CPULimit.Cores())
	}
	if before.CPU == 0 {
		t.Errorf("%s: its CPU usage is not known", app.Name)
		return []string{units.Cores(request), limit, "", "", ""}
	}
	ratio := request / before.CPU
	inRange := ratio >= leastCPURatio && ratio <= mostCPURatio
	if !inRange && math.Abs(request-before.CPU) > closeCPU {
		t.Errorf("%s: its CPU request of %s is %.2f times its usage of %s",
			app.Name, units.Cores(request), ratio, units.Cores(before.CPU))
	}
	return []string{units.Cores(request), limit, units.Cores(before.CPU), fmt.Sprintf("%.2f", ratio),
		units.Or(before.Throttled, units.Percent, "")}
}

// memoryCells returns the columns about memory. It fails the test if the request does not fit the working set.
func memoryCells(t *testing.T, app catalog.Stalled, applied scenarios.Resources, before *steadyRecord) []string {
	request, used := applied.MemoryRequest, before.WorkingSet
	text := ratioText(request, used)
	switch ratio := float64(request) / float64(used); {
	case used == 0:
		t.Errorf("%s: its working set is not known", app.Name)
	case ratio < leastMemoryRatio || ratio > mostMemoryRatio:
		t.Errorf("%s: its memory request of %s is %.2f times its working set of %s",
			app.Name, inMi(request), ratio, inMi(used))
	}
	return []string{inMi(request), inMi(used), text}
}

// slosCell returns the column about SLOs. It fails the test if an SLO was missed, or if none could be judged.
func slosCell(t *testing.T, app catalog.Stalled, before *steadyRecord) string {
	if len(before.SLOs) == 0 {
		t.Errorf("%s: no SLO was judged, because tune derived none or no hit ended", app.Name)
		return "not judged"
	}
	figures := strings.Join(lists.Map(before.SLOs, trial.Margin.Summary), "; ")
	if slices.ContainsFunc(before.SLOs, func(m trial.Margin) bool { return !*m.Met }) {
		t.Errorf("%s missed an SLO before the lock: %s", app.Name, figures)
		return "**no**: " + figures
	}
	return "yes: " + figures
}

func writeFirstLimitsSummary(t *testing.T, w io.Writer) {
	var minutes, tuneLoads, holdLoads []float64
	stalled := 0
	for _, app := range catalog.AllNew() {
		s := service{name: app.Name}
		tuned := s.result(t, tuneAsNew)
		if tuned == nil {
			continue
		}
		if e := tuned.memoryEvidence(); e.Safe != nil && e.Safe.Stall != nil && e.Safe.Stall.Trial > 0 {
			stalled++
		}
		minutes = append(minutes, tuned.Took.Minutes())
		tuneLoads = append(tuneLoads, tuned.Load)
		if r := s.result(t, lockTables); r != nil && r.Stall.Before != nil {
			holdLoads = append(holdLoads, r.Stall.Before.Load)
		}
	}
	if len(minutes) == 0 {
		return
	}
	_, _ = fmt.Fprintf(w, "\n%d of %d services had a real stall.\n", stalled, len(minutes))
	_, _ = fmt.Fprintf(w, "The median time of tune was %.1f minutes and the longest %.1f, at a median load of %.1f.\n",
		median(minutes), slices.Max(minutes), median(tuneLoads))
	if len(holdLoads) > 0 {
		_, _ = fmt.Fprintf(w, "The deployed services ran at a median load of %.1f.\n", median(holdLoads))
	}
}

// median returns the middle value, or the mean of the two in the middle. It needs one value at least.
func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
