package scan

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// seenWeeks lie before each scan, and judgedWeeks follow the first.
const seenWeeks, judgedWeeks = 2, 8

// keptWeeks are in Prometheus, as far as the trace reaches back.
const keptWeeks = 5

// life is the whole trace of a workload, and the values that it has had in each week so far.
type life struct {
	workload
	values []scenarios.Resources
}

// livesOf begin with the weeks before the first scan.
func livesOf(all []workload, start func(workload) scenarios.Resources) []life {
	return lists.Map(all, func(w workload) life {
		return life{w, slices.Repeat([]scenarios.Resources{start(w)}, seenWeeks)}
	})
}

// lately is the workload with the weeks before the next scan.
func (l life) lately() workload {
	w, now := l.workload, len(l.values)
	from, to := (now-seenWeeks)*stepsOfAWeek, now*stepsOfAWeek
	for step := max(now-keptWeeks, 0) * stepsOfAWeek; step < from; step++ {
		w.olderCores = append(w.olderCores, w.cores[step])
		w.olderBytes = append(w.olderBytes, min(w.bytes[step], float64(l.values[step/stepsOfAWeek].MemoryLimit)))
	}
	w.cores, w.bytes, w.today = w.cores[from:to], w.bytes[from:to], l.values[now-1]
	w.limits = lists.Map(l.values[now-seenWeeks:], func(v scenarios.Resources) scenarios.Bytes { return v.MemoryLimit })
	return w
}

// byFormula applies KRR's to the first two weeks. No sample is above the limit of its week.
func byFormula(w workload) scenarios.Resources {
	const steps = seenWeeks * stepsOfAWeek
	var peak float64
	for step, bytes := range w.bytes[:steps] {
		if w.limits != nil {
			bytes = min(bytes, float64(w.limits[step/stepsOfAWeek]))
		}
		peak = max(peak, bytes)
	}
	return krrFormula(slices.Sorted(slices.Values(w.cores[:steps]))[steps*95/100], peak)
}

// followKRR takes its values in each week in which one differs by 10%. With seesDemand, no limit hides any usage.
func followKRR(all []life, seesDemand bool) []life {
	differs := func(from, to int64) bool { return math.Abs(float64(to-from)) >= 0.1*float64(from) }
	return lists.Map(all, func(l life) life {
		for range judgedWeeks {
			w := l.lately()
			if seesDemand {
				w.limits = nil
			}
			next := byFormula(w)
			if !differs(int64(w.today.CPURequest), int64(next.CPURequest)) &&
				!differs(int64(w.today.MemoryRequest), int64(next.MemoryRequest)) &&
				!differs(int64(w.today.MemoryLimit), int64(next.MemoryLimit)) {
				next = w.today
			}
			l.values = append(l.values, next)
		}
		return l
	})
}

// outcome is that of all workloads in the judged weeks.
type outcome struct {
	// daysAbove the memory limit. On harmedDays of them, the limit at the start would have been enough.
	daysAbove, harmedDays int
	// rollouts are those after the first week.
	rollouts int
	// cost is the mean for a month.
	cost float64
}

func outcomeOf(all []life) (o outcome) {
	for _, l := range all {
		for week := seenWeeks; week < seenWeeks+judgedWeeks; week++ {
			v := l.values[min(week, len(l.values)-1)]
			o.cost += float64(l.replicas) * priceOf(v) / judgedWeeks
			if week > seenWeeks && week < len(l.values) && v != l.values[week-1] {
				o.rollouts++
			}
			for used := range slices.Chunk(l.bytes[week*stepsOfAWeek:][:stepsOfAWeek], stepsOfADay) {
				o.addDay(scenarios.Bytes(slices.Max(used)), v.MemoryLimit, l.values[0].MemoryLimit)
			}
		}
	}
	return o
}

func (o *outcome) addDay(peak, limit, limitAtStart scenarios.Bytes) {
	if peak > limit {
		o.daysAbove++
	}
	if peak > limit && peak <= limitAtStart {
		o.harmedDays++
	}
}

// TestEightWeeks scans, opens a pull request and merges it, week after week. It fails if a change does harm, if
// KRR's formula is half as safe or better, or if a second run changes anything. It only reports rollouts and cost.
func TestEightWeeks(t *testing.T) {
	tier.Proof(t, "make weeks")
	needTraces(t)
	all := readWeeks(t, *traces, seenWeeks+judgedWeeks)
	if t.Logf("%d workloads", len(all)); len(all) < 150 {
		t.Fatal("that is too few")
	}
	for name, start := range map[string]func(workload) scenarios.Resources{
		"generous": func(w workload) scenarios.Resources { return w.today },
		"KRR":      byFormula,
	} {
		t.Run(name, func(t *testing.T) {
			lives, history := livesOf(all, start), ""
			for week := range judgedWeeks {
				t.Run(fmt.Sprint("week ", week+1), func(t *testing.T) { history = mergeOneWeek(t, lives, history) })
				if len(lives[0].values) <= seenWeeks+week {
					t.FailNow()
				}
			}
			ours, krr := outcomeOf(lives), outcomeOf(followKRR(livesOf(all, start), false))
			t.Logf("Plimsoll: %+v", ours)
			t.Logf("KRR: %+v", krr)
			t.Logf("KRR, if it saw the demand above a limit: %+v", outcomeOf(followKRR(livesOf(all, start), true)))
			t.Logf("left as they were: %+v", outcomeOf(livesOf(all, start)))
			if ours.harmedDays > 0 || 2*ours.daysAbove > krr.daysAbove {
				t.Error("want no harm, and half of KRR's days above the limit at most")
			}
		})
	}
}
