package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// leakTestOf returns the leak test of a check or of a search, or nil if the run has none.
func leakTestOf(r Run) *trial.LeakTest {
	if r.Check != nil {
		return r.Check.LeakTest
	}
	result, _ := r.ended()
	return result.LeakTest
}

// scenarioTrials returns the trials without those of the leak test, whose rate and response times are no scenario's.
func (r Run) scenarioTrials() []trial.Trial {
	others, _ := baseline.SplitOffLeakTest(r.Trials)
	return others
}

// isNamedLeak reports whether a check has failed for a leak that its headline describes.
func isNamedLeak(r Run) bool {
	_, leaks := r.Check.LeakTest.Leak()
	return leaks && r.Check.FailsBy(baseline.Growth)
}

// leakHeadline returns the verdict of any command on a leak, or "" if the run has found none.
func leakHeadline(r Run) string {
	leak, leaks := leakTestOf(r).Leak()
	switch {
	case !leaks || trialsTone(r) == document.Good:
		return ""
	case len(r.Goal.Before) > 1:
		return clean("In this version, " + leak.String())
	}
	return "This version " + leak.Clause()
}

// leakLine returns the sentence that names the place of a leak, or else says what the leak test could have seen. It
// returns "" if the run has no such test, or has not passed.
func leakLine(r Run) string {
	test := leakTestOf(r)
	leak, leaks := test.Leak()
	switch {
	case leaks && leakHeadline(r) == "": // an earlier version has let such a check pass
		return clean("Container " + leak.String() + ". " + leak.Where())
	case leaks:
		return clean(strings.TrimSpace(leak.Where() + " " + unreadHeapLine(leak)))
	case test == nil || trialsTone(r) != document.Good:
		return ""
	case test.Doubt() != "": // the same
		return sentence(test.Doubt())
	}
	return clean(noLeakLine(r, test))
}

// growsHarmlessly reports whether a series of a passed leak test is not flat.
func growsHarmlessly(l trial.Leak) bool {
	return l.Trend == trial.Slow || (l.Kind.IsMemory() && l.Steady && !l.Reused && l.After > 0)
}

// noLeakLine returns the sentences that say how many requests a leak test has sent, and what it could have seen.
func noLeakLine(r Run, test *trial.LeakTest) string {
	text := fmt.Sprintf("No leak showed in %d requests", test.Hits)
	switch l, grows := lists.Find(test.Growth, growsHarmlessly); {
	case grows && l.PerHit < l.After:
		text = fmt.Sprintf("It grew no faster than the base version in %d requests", test.Hits)
	case grows:
		text = fmt.Sprintf("Its memory grew by %s an hour, which is too slow for a leak, in %d requests",
			l.Kind.Text(l.PerHour), test.Hits)
	}
	if test.Speedup >= 1.5 {
		text += fmt.Sprintf(", sent %.0f times as fast", test.Speedup)
	}
	if test.Failed > 0 {
		text += fmt.Sprintf("; %d more failed", test.Failed)
	}
	if test.Unsent > 0 {
		text += fmt.Sprintf("; %d were not sent, because the service did not keep up", test.Unsent)
	}
	all := []string{text + "."}
	if slices.ContainsFunc(test.Growth, func(l trial.Leak) bool { return l.Reused }) {
		all = append(all, "Its memory grew at first, but later requests reused that memory, as with a cache.")
	}
	if test.RanOut {
		all = append(all, "A container was killed at a higher rate, so the leak test was repeated more slowly.")
	}
	ofKind := map[trial.LeakKind]trial.Leak{}
	for _, l := range test.Growth {
		if l.Container == mainContainer(r) {
			ofKind[l.Kind] = l
		}
	}
	smallest := func(kind trial.LeakKind) string { return fmt.Sprintf("%.0fMi", max(ofKind[kind].Smallest/(1<<20), 1)) }
	if _, hasHeap := ofKind[trial.HeapLeak]; hasHeap {
		all = append(all, fmt.Sprintf("The test would have seen %s an hour in the heap, and %s outside it.",
			smallest(trial.HeapLeak), smallest(trial.NativeLeak)))
	} else {
		all = append(all, "The test would have seen "+smallest(trial.MemoryLeak)+" an hour.")
	}
	for _, l := range test.Growth {
		all = lists.AppendNew(all, unreadHeapLine(l))
	}
	if slices.Contains(test.UnreadProcesses, mainContainer(r)) {
		all = append(all, "Descriptors, threads and connections were not counted, because its processes are hidden.")
	}
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), " ")
}

// unreadHeapLine returns the sentences that say why memory was judged in place of a heap, or "" if it was not.
func unreadHeapLine(l trial.Leak) string {
	if l.UnreadHeap == "" {
		return ""
	}
	cause, remedy := l.UnreadHeap.Explain()
	return "The heap could not be read, because " + cause + ". " + remedy + "."
}

// placesTable returns the ten places of the leak that grow most. It has no rows if none is known.
func placesTable(leak trial.Leak) document.Table {
	t := document.Table{Head: []string{"Place", "With each request", "Share"}, Amounts: true}
	for _, p := range leak.Places[:min(len(leak.Places), 10)] {
		t.Add(clean(p.Name), leak.Kind.Text(p.Amount), units.Percent(min(p.Amount/leak.PerHit, 1)))
	}
	return t
}

// leakDrawing returns the chart of a leak: both versions over the requests that they have answered, below the limit.
func leakDrawing(r Run, leak trial.Leak) drawing {
	titles := map[trial.LeakKind]string{trial.HeapLeak: "Live data of the heap", trial.NativeLeak: "Memory",
		trial.MemoryLeak: "Memory", trial.DescriptorLeak: "Open descriptors", trial.ThreadLeak: "Threads",
		trial.ConnectionLeak: "Open connections"}
	d := drawing{Width: 372, Height: 260, figure: figure{Title: titles[leak.Kind] + " of " + clean(leak.Container)}}
	d.Sentence = "What it held as the traffic went on, in trial"
	d.Trials = links(r, leak.Trials...)
	hits, amounts := leak.Readings(slices.Concat(r.Trials, r.Extra))
	if len(hits) < 2 {
		return d
	}
	end := hits[len(hits)-1]
	top := max(slices.Max(amounts), leak.Limit)
	x := d.across(0, end)
	y := d.up(0, 1.1*top)
	d.gridLines(x, y, leak.Kind.Text, 0, top/2, top)
	for _, count := range roundSteps(end, 3) {
		d.tickAcross(x, count, units.Number(count))
	}
	d.nameAcross(x, "HTTP requests")
	draw := func(key drawnKey, hits, amounts []float64) {
		var points []float64
		for i := 0; i < len(hits) && hits[i] <= end; i += len(hits)/mostSamples + 1 {
			points = append(points, x.at(hits[i]), y.at(min(amounts[i], 1.1*top)))
		}
		if len(points) > 0 {
			d.line(key.Class, points...)
			d.Legend = append(d.Legend, key)
		}
	}
	hitsBefore, amountsBefore := leak.Readings(r.Before)
	draw(drawnKey{"before", "the base version"}, hitsBefore, amountsBefore)
	draw(drawnKey{"after", "this version"}, hits, amounts)
	if leak.Limit > 0 {
		draw(drawnKey{"ceiling", "the ceiling"}, []float64{0, end}, []float64{leak.Limit, leak.Limit})
	}
	return d
}
