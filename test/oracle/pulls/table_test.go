package pulls

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// ended is a case with its result.
type ended struct {
	pullRequest
	result
}

// tables returns a row for each case that has ended in the folder, and then the totals beside their targets: those
// of all cases, and those of the cases that were chosen last.
func tables(t *testing.T, folder string) string {
	var all, reported []ended
	var text strings.Builder
	text.WriteString("| pull request | exit code | time | load: mean; highest | words | first line | faults |\n")
	text.WriteString("|---|---|---|---|---|---|---|\n")
	for _, p := range slices.Concat(cases, moreCases) {
		if r := readResult(t, filepath.Join(folder, p.name)); r != nil {
			all = append(all, ended{p, *r})
			if slices.Contains(unseenCases, p) {
				reported = append(reported, ended{p, *r})
			}
			row := []string{r.FirstLine, strings.Join(p.faults(*r), "; ")}
			for i := range row {
				row[i] = strings.ReplaceAll(row[i], "|", `\|`)
			}
			fmt.Fprintf(&text, "| %s | %d | %s | %.1f; %.1f | %d | %s |\n",
				p.name, r.Exit, r.took(), r.MeanLoad, r.MostLoad, r.Words, strings.Join(row, " | "))
		}
	}
	fmt.Fprintf(&text, "\n%d cases have ended.\n\n%s", len(all), totals(all))
	fmt.Fprintf(&text, "\nOf those, %d follow reports that were chosen later.\n\n%s", len(reported), totals(reported))
	return text.String()
}

// totals returns the table of the proof's targets. A time belongs to what the case should get, whatever it got.
func totals(all []ended) string {
	of := func(kinds ...kind) []ended {
		return slices.DeleteFunc(slices.Clone(all), func(e ended) bool { return !slices.Contains(kinds, e.kind) })
	}
	share := func(among []ended, counts func(ended) bool) string {
		counted := slices.DeleteFunc(slices.Clone(among), func(e ended) bool { return !counts(e) })
		return fmt.Sprintf("%d of %d", len(counted), len(among))
	}
	red := func(e ended) bool { return e.Exit != 0 }
	green := func(e ended) bool { return e.Exit == 0 }
	right := func(e ended) bool { return e.wrongVerdict(e.result) == "" }
	placed := slices.DeleteFunc(of(leak), func(e ended) bool { return e.truth.where == "" })
	namesPlace := func(e ended) bool {
		_, isRight := e.place(e.result)
		return isRight
	}
	namesWrongPlace := func(e ended) bool {
		line, isRight := e.place(e.result)
		return line != "" && !isRight
	}
	medians := []string{
		median(of(unchanged, harmless, fits)), median(of(leak)), median(of(tooLarge)), median(of(onlyErrors)),
	}
	var text strings.Builder
	text.WriteString("| | result | target |\n|---|---|---|\n")
	for _, row := range [][]string{
		{"harmless ones that are red", share(of(unchanged, harmless), red), "0"},
		{"harmful ones that exit with 0", share(of(leak, tooLarge, onlyErrors), green), "0"},
		{"results that exit with 3", share(all, func(e ended) bool { return e.Exit == 3 }), "0 on a quiet node"},
		{"harmful ones that are red, with the right cause", share(of(leak, tooLarge, onlyErrors), right), "all"},
		{"changes that fit, and say so", share(of(fits), right), "all"},
		{"leaks with a known place that name it", share(placed, namesPlace), "9 in 10"},
		{"leaks that name a wrong place", share(of(leak), namesWrongPlace), "0"},
		{"outputs with the marked secret", share(all, func(e ended) bool { return e.ShowsSecret }), "0"},
		{"median time: green; a leak; red with a diff; only errors", strings.Join(medians, ", "), "4m, 15m, 7m, 1m"},
		{"the longest job", longest(all), longestJob.String()},
	} {
		fmt.Fprintf(&text, "| %s |\n", strings.Join(row, " | "))
	}
	return text.String()
}

// sortedTimes returns how long the jobs took, from the shortest to the longest.
func sortedTimes(all []ended) (times []time.Duration) {
	for _, e := range all {
		times = append(times, e.took())
	}
	slices.Sort(times)
	return times
}

// median returns the median time of the jobs, or "none" if there is no job.
func median(all []ended) string {
	times := sortedTimes(all)
	if len(times) == 0 {
		return "none"
	}
	return ((times[(len(times)-1)/2] + times[len(times)/2]) / 2).String()
}

// longest returns the time of the longest job, or "none" if there is no job.
func longest(all []ended) string {
	if len(all) == 0 {
		return "none"
	}
	return slices.Max(sortedTimes(all)).String()
}
