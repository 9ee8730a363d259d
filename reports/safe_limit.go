package reports

import (
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// safeContainer is the lowest safe memory limit of a container, beside the printed one.
type safeContainer struct {
	trial.SafeLimit
	name string
	// limit is 0 if none is set.
	limit scenarios.Bytes
}

// safeContainers has those of all workloads of an application.
func safeContainers(r Run) (all []safeContainer) {
	for _, part := range r.Parts() {
		own := safeContainers(part)
		for i := range own {
			own[i].name = Clean(part.File.Workload.Name) + "/" + own[i].name
		}
		if len(own) == 1 && len(part.Goal.Before) == 1 {
			own[0].name = Clean(part.File.Workload.Name)
		}
		all = append(all, own...)
	}
	result, _ := r.ended()
	if r.work().several || result.Settings == nil || r.Kept() {
		return all
	}
	for _, e := range result.Evidence {
		if e.Safe != nil {
			limit := scenarios.Bytes(result.Settings.Limit(e.Limit))
			all = append(all, safeContainer{*e.Safe, Clean(e.Container), limit})
		}
	}
	return all
}

// measured is true if it has a line.
func (c safeContainer) measured() bool { return c.Stall != nil && len(c.Stall.Line) > 0 }

// urgent reports whether the printed limit is too low for a stall, or stays only because the stall was not measured.
func (c safeContainer) urgent() bool {
	return c.Exceeds(c.limit) || (c.Stall != nil && c.Stall.KeepsLimit)
}

const safeLimitsTitle = "The lowest safe memory limit"

// urgentSafeLimits returns the sentences about stalls that the user may act on. A limit that covers a stall has none.
func urgentSafeLimits(r Run) (sentences []string) {
	for _, c := range safeContainers(r) {
		if c.urgent() {
			sentences = lists.AppendNew(sentences, lists.Map(c.Sentences(c.of(r), c.limit), Clean)...)
		}
	}
	return sentences
}

// of returns words like " of app". They are empty if the run has only one container.
func (c safeContainer) of(r Run) string {
	if len(r.Goal.Before) == 1 {
		return ""
	}
	return " of " + c.name
}

// Memory has grown in a pile-up if it rose by a tenth, and by leastGrowth.
const leastGrowth = 4 * scenarios.MiB

// notable is true if the container's memory follows the requests in flight, if that is not known, or if it is urgent.
func (c safeContainer) notable() bool {
	if c.urgent() {
		return true
	}
	if !c.measured() {
		return c.Stall != nil // it has no figure to list
	}
	idle := c.Stall.Line[0].Memory
	return c.Stall.Computed-idle >= max(idle/10, leastGrowth)
}

// splitNotable takes the first container if none is notable.
func splitNotable(all []safeContainer) (notable, others []safeContainer) {
	none := !slices.ContainsFunc(all, safeContainer.notable)
	for i, c := range all {
		if c.notable() || none && i == 0 {
			notable = append(notable, c)
		} else {
			others = append(others, c)
		}
	}
	return notable, others
}

// safeLimits name the lowest safe memory limit of each container, and the stall that its printed limit covers.
func safeLimits(r Run) (sentences []string) {
	all := safeContainers(r)
	if len(all) == 0 {
		return noSafeLimit(r)
	}
	notable, others := splitNotable(all)
	for _, c := range notable {
		for _, text := range c.Sentences(c.of(r), c.limit) {
			if c.measured() {
				sentences = append(sentences, Clean(text))
			} else { // all have the same reason
				sentences = lists.AppendNew(sentences, Clean(text))
			}
		}
	}
	if len(others) > 0 {
		sentences = append(sentences, otherSafeLimits(others))
	}
	return sentences
}

// otherSafeLimits is one sentence for the containers that are not notable.
func otherSafeLimits(others []safeContainer) string {
	amount := func(c safeContainer) string { return trial.Memory.Text(int64(c.Least)) + " for " + c.name }
	text := "The lowest safe limit is " + strings.Join(lists.Map(others, amount), ", ")
	switch {
	case slices.ContainsFunc(others, func(c safeContainer) bool { return !c.measured() }):
		return text + "."
	case len(others) == 1:
		return text + ", whose memory hardly grew; its limit covers that stall."
	}
	return text + ". Their memory hardly grew, and their limits cover that stall."
}

// noSafeLimit is for values that no search has confirmed. It is empty for the searches of earlier versions.
func noSafeLimit(r Run) []string {
	const notMeasured = "The lowest safe memory limit was not measured: "
	switch result, _ := r.ended(); {
	case result.Untested != nil && len(r.Trials) == 0:
		return []string{notMeasured + "no test ran."}
	case r.Goal.Tuning.MemoryLimit == "" || result.Settings == nil && result.Untested == nil:
		return nil
	case !r.Goal.Tuning.Memory:
		return []string{notMeasured + "tuning.limits leaves out memory."}
	case !result.Verified:
		return []string{notMeasured + "the search ended too early."}
	}
	return nil
}

// fleetSafeLimits has the sentences of each container whose memory a search has confirmed, and those of them
// that the user may act on.
func fleetSafeLimits(f Fleet) (all, urgent []string) {
	for _, r := range f.Rows {
		for _, c := range r.Containers {
			if c.Safe == nil || c.Tested == nil {
				continue
			}
			of := " of " + r.Workload()
			if len(r.Containers) > 1 {
				of = " of " + Clean(c.Name) + " in " + r.Workload()
			}
			sentences := lists.Map(c.Safe.Sentences(of, c.Tested.MemoryLimit), Clean)
			all = append(all, sentences...)
			if c.Safe.Stall != nil && c.Safe.Stall.KeepsLimit { // a limit that is too low has a warning
				urgent = lists.AppendNew(urgent, sentences...)
			}
		}
	}
	return all, urgent
}
