package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

const unknown = "-"

// table is Markdown.
func table(records []*record) string {
	rows := [][]string{{"Application", "Runtime", "Outcome", "Exit", "Time", "Lines", "Widest", "Rate",
		"CPU request", "Soak CPU", "Ratio", "Memory request", "Memory limit", "Load median", "Load highest",
		"Apply exit", "Failed before", "Failed in rollout", "Kills in rollout", "Failed after", "Kills after",
		"Forecast of growth"}}
	for _, r := range records {
		rows = append(rows, row(r))
	}
	group := func(later bool) []*record {
		return slices.DeleteFunc(slices.Clone(records), func(r *record) bool { return r.app.Later != later })
	}
	return markdown(rows) + "\n" + markdown([][]string{
		{"Applications", "Tuned", "With values", "Tested, of those without log-in or claim", "Median time, no JVMs"},
		totals("all", records), totals("first six", group(false)), totals("later six", group(true)),
	})
}

func row(r *record) []string {
	t := r.Tune
	if t == nil {
		return []string{r.app.Name, r.app.Runtime, "not run"}
	}
	outcome, ratio, loads := t.Outcome, unknown, []string{unknown, unknown}
	if t.Remedy != "" {
		outcome += ", with its remedy"
	}
	if t.TimedOut {
		outcome += ", timed out"
	}
	if t.CPURequest != nil && t.SoakCPU != nil && *t.SoakCPU > 0 {
		ratio = fmt.Sprintf("%.2f", *t.CPURequest / *t.SoakCPU)
	}
	if t.Load != nil {
		loads = []string{fmt.Sprintf("%.1f", t.Load.Median), fmt.Sprintf("%.1f", t.Load.Highest)}
	}
	var rollout *stage
	exit := unknown
	if r.Apply != nil {
		rollout, exit = &r.Apply.stage, strconv.Itoa(r.Apply.Exit)
		if !r.Apply.Changed {
			exit += ", unchanged"
		}
	}
	return []string{r.app.Name, r.app.Runtime, outcome, strconv.Itoa(t.Exit), clock(t.Seconds),
		strconv.Itoa(t.Lines), strconv.Itoa(t.Widest), figure("%.1f/s", t.Rate, 1),
		figure("%.0fm", t.CPURequest, 1), figure("%.0fm", t.SoakCPU, 1), ratio,
		figure("%.0fMi", t.MemoryRequest, 1<<20), figure("%.0fMi", t.MemoryLimit, 1<<20), loads[0], loads[1],
		exit, failed(r.Before), failed(rollout), killed(rollout), failed(r.Hold), killed(r.Hold), forecastCell(r)}
}

// totals count only what has been tuned.
func totals(name string, records []*record) []string {
	var tuned, withValues, open, tested int
	var seconds []float64
	for _, r := range records {
		if r.Tune == nil {
			continue
		}
		tuned++
		if r.Tune.Outcome != noValues {
			withValues++
		}
		if r.app.Login == nil && !r.app.Claim {
			open++
			if r.Tune.Outcome == confirmed {
				tested++
			}
		}
		if !r.app.JVM {
			seconds = append(seconds, r.Tune.Seconds)
		}
	}
	middle := unknown
	if len(seconds) > 0 {
		middle = clock(median(seconds))
	}
	return []string{name, share(tuned, len(records)), share(withValues, tuned), share(tested, open), middle}
}

func failed(s *stage) string {
	if s == nil || s.Visits == nil {
		return unknown
	}
	return share(s.Visits.Failed, s.Visits.Hits)
}

func killed(s *stage) string {
	switch {
	case s == nil:
		return unknown
	case s.ChildrenUncounted:
		return fmt.Sprintf("%d or more OOM, %d restarts", s.OOMKills, s.Restarts)
	}
	return fmt.Sprintf("%d OOM, %d restarts", s.OOMKills, s.Restarts)
}

func share(part, all int) string { return fmt.Sprintf("%d of %d", part, all) }

func clock(seconds float64) string { return (time.Duration(seconds+0.5) * time.Second).String() }

func figure(format string, value *float64, unit float64) string {
	if value == nil || *value == 0 {
		return unknown
	}
	return fmt.Sprintf(format, *value/unit)
}

// markdown takes the first row for the head, and fills short rows up.
func markdown(rows [][]string) string {
	columns := len(rows[0])
	var b strings.Builder
	for i, cells := range rows {
		fmt.Fprintf(&b, "| %s |%s\n", strings.Join(cells, " | "), strings.Repeat(" |", columns-len(cells)))
		if i == 0 {
			fmt.Fprintf(&b, "|%s\n", strings.Repeat("---|", columns))
		}
	}
	return b.String()
}
