package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// launchOf returns what a search has found of a launch, or nil if it has confirmed no values for one.
func launchOf(r Run) *trial.LaunchResult {
	if result, _ := r.ended(); result.Verified && r.Goal.Launch != nil {
		return result.Launch
	}
	return nil
}

// mayScaleTooLittle reports whether the metrics that the test knows make the HPA run fewer Pods than the launch needs.
func mayScaleTooLittle(l trial.LaunchResult) bool { return l.HPA != nil && l.HPA.Pods < l.Pods }

// unknownMetrics returns the clause that names the metrics of an HPA which the test has not measured.
func unknownMetrics(h trial.LaunchHPA) string {
	return "the test can't know the value of " + strings.Join(h.Unknown, " and ")
}

// capsFact returns the sentence that says what allows the Pods of a launch, or "" for another run. A cap that is too
// low gets a warning instead, and peakLines speaks of the HPA.
func capsFact(l *trial.LaunchResult) string {
	if l == nil {
		return ""
	}
	var allowing []string
	for _, c := range l.Caps {
		isTooLow := slices.ContainsFunc(l.TooLow(), func(low trial.PodCap) bool { return low.Object == c.Object })
		isHPA := l.HPA != nil && l.HPA.Object == c.Object
		if !isTooLow && !isHPA {
			allowing = lists.AppendNew(allowing, clean(shortKind(c.Object)))
		}
	}
	var clauses []string
	if len(allowing) > 0 {
		clauses = append(clauses, "That is allowed by "+strings.Join(allowing, " and ")+".")
	}
	if len(l.Unread) > 0 {
		clauses = append(clauses, "Not checked, because you may not list them: "+strings.Join(l.Unread, ", ")+".")
	} else if len(l.Caps) == 0 {
		clauses = append(clauses, "No HPA and no quota caps the number of Pods.")
	}
	return strings.Join(clauses, " ")
}

// launchObstacles returns a warning for each thing that keeps the workload from carrying its launch.
func launchObstacles(r Run) (all []document.Warning) {
	found := launchOf(r)
	if found == nil {
		return nil
	}
	if mayScaleTooLittle(*found) {
		all = append(all, scalingWarning(*found.HPA, found.Pods))
	}
	for _, c := range found.TooLow() {
		text := fmt.Sprintf("%s allows %s, and the launch needs %d: raise its %s to %s",
			shortKind(c.Object), units.Count(c.Pods, "Pod"), found.Pods, c.Field, c.Needed)
		all = append(all, document.Warning{Level: document.Error, Text: text})
	}
	if found.Judgement != trial.Pass {
		text := fmt.Sprintf("the highest rate that passed is %s: %s", units.Rate(found.Passed), found.Why)
		all = append(all, document.Warning{Level: document.Error, Text: text})
	}
	return all
}

// scalingWarning returns the warning for an HPA that may run fewer Pods than are needed.
func scalingWarning(h trial.LaunchHPA, needed int) document.Warning {
	name := shortKind(h.Object)
	remedy := fmt.Sprintf("raise its %s to %d before the launch", h.MinimumField, needed)
	if len(h.Unknown) > 0 {
		text := fmt.Sprintf("whether %s would run %d Pods is unknown, because %s: %s",
			name, needed, unknownMetrics(h), remedy)
		return document.Warning{Level: document.Warn, Text: text}
	}
	text := fmt.Sprintf("%s would run only %s under that load, and the launch needs %d: %s",
		name, units.Count(h.Pods, "Pod"), needed, remedy)
	return document.Warning{Level: document.Error, Text: text}
}

// LaunchWarnings returns a text for each thing that may keep the workload from carrying its launch. Each says what to
// change. There are none unless values were confirmed for a launch.
func LaunchWarnings(r Run) []string {
	return lists.Map(launchObstacles(r), func(w document.Warning) string { return w.Text })
}

// launchCaveats returns what the headline has to admit of a launch.
func launchCaveats(r Run) []caveat {
	switch found := launchOf(r); {
	case found == nil:
		return nil
	case found.Judgement == trial.Fail:
		return []caveat{{but: "the launch fails above " + units.Rate(found.Passed)}}
	case len(found.TooLow()) > 0:
		return []caveat{{but: "the launch needs more Pods than are allowed"}}
	case found.Verdict() == trial.Fail:
		return []caveat{{but: "the autoscaler would not add the Pods of the launch"}}
	case found.Judgement != trial.Pass:
		return []caveat{{but: "the whole launch was not tested"}}
	case mayScaleTooLittle(*found):
		return []caveat{{but: "the autoscaler may not add the Pods of the launch"}}
	}
	return nil
}

// spareCPUFact says that a CPU request counts on spare CPU. It is empty if no confirmed request was computed.
func spareCPUFact(r Run) string {
	result, _ := r.ended()
	if !result.Verified || !slices.ContainsFunc(result.Evidence, func(e trial.Evidence) bool { return e.Warm != nil }) {
		return ""
	}
	return spareCPUText
}

const spareCPUText = "The CPU request needs spare CPU on the node; --cpu-request full-node tests one that does not."
