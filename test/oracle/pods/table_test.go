package pods

import (
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/trial"
)

// writeTables writes all that is known, as Markdown for docs/internals/oracle.md.
func writeTables(t *testing.T, w io.Writer) {
	fmt.Fprintln(w, "| service | `check` | `tune` | the plan said | short trial | around a trial | long trials |\n|---|---|---|---|---|---|---|")
	for _, s := range services {
		tuned, long := s.result(t, "tune"), ""
		if s.long {
			long = s.result(t, "reference").time()
		}
		fmt.Fprintf(w, "| %s | %s | %s | %s | %s |\n", s.name, s.result(t, "check").time(), tuned.time(), tuned.lengths(), long)
	}
	fmt.Fprintln(w, "\n| service | limit | reference | recommended | difference | later soak |\n|---|---|---|---|---|---|")
	for _, s := range services {
		tuned, reference, name, soak := s.result(t, "tune"), s.result(t, "reference"), s.name, s.soakVerdict(t)
		if tuned == nil {
			continue
		}
		if !tuned.Result.Verified {
			soak = "not confirmed: " + tuned.Result.Why
		}
		for _, e := range tuned.Result.Evidence {
			was, difference := "?", "?"
			if reference != nil && reference.Result.Verified {
				value := reference.Result.Under().Limit(e.Limit)
				was, difference = e.Resource.Text(value), fmt.Sprintf("%+.0f%%", (float64(e.Recommended)/float64(value)-1)*100)
			}
			fmt.Fprintf(w, "| %s | %s | %s | %s | %s | %s |\n", name, e.Limit, was, e.Resource.Text(e.Recommended), difference, soak)
			name, soak = "", ""
		}
	}
}

func (r *result) time() string {
	if r == nil {
		return ""
	}
	return fmt.Sprintf("%s, %s, load %.1f", units.Time(r.Took.Round(time.Second)), units.Count(len(r.Trials), "trial"), r.Load)
}

// lengths are three cells: the estimate, the last short trial, and the median time around a load with the service's start in it.
func (r *result) lengths() string {
	if r == nil {
		return " | | "
	}
	var short trial.Observation
	var around, starts []time.Duration
	for _, t := range r.Trials {
		if t.Step.Purpose == trial.Probe {
			short = t.Observation
		}
		if o := t.Observation; o.Complete && o.Startup != nil {
			around, starts = append(around, t.Elapsed-o.Planned), append(starts, *o.Startup)
		}
	}
	return fmt.Sprintf("%.0f min (%+.0f%%) | %.0f + %.0f s | %.0f s, start %.0f s", r.Estimate.Minutes(), (r.Estimate.Seconds()/r.Took.Seconds()-1)*100,
		short.Warmup.Seconds(), (short.Planned - short.Warmup).Seconds(), median(around).Seconds(), median(starts).Seconds())
}

func median(all []time.Duration) time.Duration {
	if len(all) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(all))[len(all)/2]
}
