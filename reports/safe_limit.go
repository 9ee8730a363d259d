package reports

import (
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
			own[i].name = clean(part.File.Workload.Name) + "/" + own[i].name
		}
		if len(own) == 1 && len(part.Goal.Before) == 1 {
			own[0].name = clean(part.File.Workload.Name)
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
			all = append(all, safeContainer{*e.Safe, clean(e.Container), limit})
		}
	}
	return all
}

const safeLimitsTitle = "The lowest safe memory limit"

// failsInStall reports whether the memory limit that this evidence is about does not survive a stall.
func failsInStall(safe *trial.SafeLimit) bool {
	return safe != nil && safe.Stall != nil && safe.Stall.Failure != ""
}

// failedStalls returns a sentence for each memory limit that does not survive a stall. They are for the formats that
// lack the table of the result.
func failedStalls(r Run) (sentences []string) {
	for _, c := range safeContainers(r) {
		if failsInStall(&c.SafeLimit) {
			sentences = append(sentences, lists.Map(c.Sentences(c.of(r), c.limit), clean)...)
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

// safeLimits name the lowest safe memory limit of each container, and say how its printed limit does in a stall.
func safeLimits(r Run) (sentences []string) {
	all := safeContainers(r)
	if len(all) == 0 {
		return noSafeLimit(r)
	}
	for _, c := range all {
		sentences = lists.AppendNew(sentences, lists.Map(c.Sentences(c.of(r), c.limit), clean)...)
	}
	return sentences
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
				of = " of " + clean(c.Name) + " in " + r.Workload()
			}
			sentences := lists.Map(c.Safe.Sentences(of, c.Tested.MemoryLimit), clean)
			all = append(all, sentences...)
			if failsInStall(c.Safe) {
				urgent = lists.AppendNew(urgent, sentences...)
			}
		}
	}
	return all, urgent
}
