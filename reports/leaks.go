package reports

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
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

// leakLine returns the sentence that names the place of a leak, or else says what the leak test could have seen. It
// returns "" if the check has no such test.
func leakLine(r Run) string {
	test := r.Check.LeakTest
	leak, leaks := test.Leak()
	switch {
	case leaks && r.Check.Judgement == trial.Pass: // the check judges no change
		return clean("Container " + leak.String() + ". " + leak.Where())
	case leaks:
		return clean(leak.Where())
	case test == nil || r.Check.Judgement != trial.Pass:
		return ""
	case test.Untested != "":
		return "Leaks were not tested, because " + clean(test.Untested) + "."
	}
	return noLeakLine(r, test)
}

// stillGrows reports whether the test has ended while something grew by more than its noise. The test may be nil.
func stillGrows(test *trial.LeakTest) bool {
	return test != nil && slices.ContainsFunc(test.Growth, func(l trial.Leak) bool {
		return l.Trend == trial.Unclear && l.PerHour >= l.Smallest
	})
}

// noLeakLine returns the sentences that say how many requests a leak test has sent, and what it could have seen.
func noLeakLine(r Run, test *trial.LeakTest) string {
	text := fmt.Sprintf("No leak showed in %d requests", test.Hits)
	if test.Speedup >= 1.5 {
		text += fmt.Sprintf(", sent %.0f times as fast", test.Speedup)
	}
	smallest := map[trial.LeakKind]float64{}
	for _, l := range test.Growth {
		if l.Container == mainContainer(r) {
			smallest[l.Kind] = l.Smallest
		}
	}
	mebibytes := func(kind trial.LeakKind) string { return fmt.Sprintf("%.0fMi", max(smallest[kind]/(1<<20), 1)) }
	if smallest[trial.HeapLeak] > 0 {
		return fmt.Sprintf("%s. The test would have seen %s an hour in the heap, and %s outside it.", text,
			mebibytes(trial.HeapLeak), mebibytes(trial.NativeLeak))
	}
	return fmt.Sprintf("%s. The test would have seen %s an hour.", text, mebibytes(trial.MemoryLeak))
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
	for _, value := range []float64{0, top / 2, top} {
		d.line("grid", x.from, y.at(value), x.to, y.at(value))
		d.tickUp(y, value, leak.Kind.Text(value))
	}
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
