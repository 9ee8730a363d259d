package pods

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// writeReleaseTables writes all that is known of the cases, and fails the test for each case that Plimsoll has lost.
func writeReleaseTables(t *testing.T, w io.Writer) {
	writeNewServices(t, w)
	_, _ = fmt.Fprintln(w)
	writePullRequests(t, w)
	_, _ = fmt.Fprintln(w)
	writeLaunches(t, w)
}

// timeText returns how long a step took, and the machine's mean load meanwhile.
func (r *result) timeText() string {
	return fmt.Sprintf("%s, load %.1f", units.Time(r.Took.Round(time.Second)), r.Load)
}

func writeNewServices(t *testing.T, w io.Writer) {
	writeHead(w, "new service", "`tune` took", "CPU and memory: request / limit", "held", "visitors")
	for _, n := range newServices {
		tuned := n.result(t, n.step("tune"))
		visited := n.result(t, n.step("visitors"))
		if tuned == nil || visited == nil {
			continue
		}
		writeRow(w, n.id+": "+n.name+", "+n.title, tuned.timeText(), settingsText(tuned.Result.Settings),
			visited.heldText(), visited.timeText())
		if faults := visited.faults(); len(faults) > 0 {
			t.Errorf("%s did not hold: %s", n.id, strings.Join(faults, "; "))
		}
	}
}

func writePullRequests(t *testing.T, w io.Writer) {
	writeHead(w, "release", "chosen", "harmful", "exit code", "the job took", "with the diff",
		"comment's values", "today's values", "`scan`'s values")
	var green, red []*result
	for _, r := range pullRequests {
		job := r.result(t, r.step("pipeline"))
		if job == nil {
			continue
		}
		when := map[bool]string{false: "before", true: "later"}[r.later]
		cells := []string{r.id + ": " + r.name + ", " + r.title, when, fmt.Sprint(r.harmful), fmt.Sprint(job.Exit)}
		writeRow(w, append(append(cells, job.timeText()), r.afterRedJob(t, job)...)...)
		if job.Exit == 0 {
			green = append(green, job)
		} else if job.Result.Verified {
			red = append(red, job)
		}
		if r.harmful != (job.Exit != 0) {
			t.Errorf("%s: harmful is %t, and the job ended with exit code %d", r.id, r.harmful, job.Exit)
		}
	}
	_, _ = fmt.Fprintf(w, "\nMedian time of %d green jobs: %v. Of %d red jobs with values: %v.\n",
		len(green), medianTime(green).Round(time.Second), len(red), medianTime(red).Round(time.Second))
}

// afterRedJob returns the cells on the job that ran with the diff, and on the visitors of each set of values.
func (r pullRequest) afterRedJob(t *testing.T, job *result) []string {
	cells := make([]string, 1+len(releaseSets))
	if again := r.result(t, r.step("again")); again != nil {
		cells[0] = fmt.Sprintf("exit code %d after %s", again.Exit, again.timeText())
		if again.Exit != 0 {
			t.Errorf("%s: the job stays red with the diff of its comment", r.id)
		}
	}
	for i, set := range releaseSets {
		visited := r.next().result(t, r.step(set.name))
		if visited == nil {
			continue
		}
		cells[1+i] = settingsText(set.values(t, job)) + ": " + visited.heldText()
		if faults := visited.faults(); i == 0 && len(faults) > 0 {
			t.Errorf("%s did not hold with the comment's values: %s", r.id, strings.Join(faults, "; "))
		}
	}
	return cells
}

func writeLaunches(t *testing.T, w io.Writer) {
	writeHead(w, "launch", "`tune` took", "Pods", "tested values", "`scan`'s values",
		"quiet node", "80% requested", "80% requested, `scan`", "p95 ÷ quiet", "p95 ÷ quiet, `scan`")
	for _, l := range plannedLaunches {
		tuned := l.result(t, l.step("tune"))
		if tuned == nil {
			continue
		}
		cells := []string{l.id + ": " + l.name + ", " + l.title, tuned.timeText(), fmt.Sprint(tuned.Result.Launch.Pods),
			settingsText(tuned.Result.Settings), settingsText(tuned.Scan.Settings())}
		for _, step := range launchSteps {
			text := ""
			if r := l.result(t, l.step(step)); r != nil {
				text = fmt.Sprintf("%s; node %.0f%% busy, load %.1f", r.slosText(), 100*r.Busy, r.Load)
			}
			cells = append(cells, text)
		}
		writeRow(w, append(cells, l.slowdown(t, onFullNode), l.slowdown(t, scanOnFullNode))...)
	}
}

// slowdown returns the p95 of a step divided by that on the quiet node, or "" if one of them is not known.
func (l plannedLaunch) slowdown(t *testing.T, step string) string {
	p95 := func(step string) float64 {
		r := l.result(t, l.step(step))
		if r == nil {
			return 0
		}
		for _, m := range r.Hold.Load.Margins {
			if strings.HasPrefix(m.Name, "p95") && m.Value != nil {
				return *m.Value
			}
		}
		return 0
	}
	if p95(step) == 0 || p95(onQuietNode) == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f", p95(step)/p95(onQuietNode))
}
