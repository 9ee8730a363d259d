package reports

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// documentOf is what people read of a run, in every format. addCompat adds the details on autoscalers, for which the page has charts.
func documentOf(r Run) document.Document {
	d := document.Document{Verdict: headline(r), Tone: outcomeTone(r), Extent: extent(r), Next: nextSteps(r)}
	if r.Simulated {
		d.Banner = simulatedText
	}
	switch {
	case r.Check != nil:
		addCheck(&d, r)
	case r.Envelope != nil:
		addEnvelope(&d, r)
	case r.Capacity != nil:
		addCapacity(&d, r)
	default:
		addSearch(&d, r)
	}
	d.Why = append(d.Why, defaultSLOs(r)...)
	d.Facts = slices.Concat(d.Facts, releaseFacts(r), []string{capsFact(launchOf(r))})
	d.Pods = peakLines(r)
	d.Warnings = append(d.Warnings, launchObstacles(r)...)
	r.work().add(&d, r)
	if r.inEngine() {
		addDocker(&d, r)
	}
	if result, _ := r.ended(); result.Verified && result.OnlyTested {
		d.Why = append(d.Why, "The memory limit covers only the tested traffic: it was compared with no day of production.")
	}
	d.Why = append(d.Why, slowGrowth(r)...)
	for _, c := range caveats(r) {
		d.Why = append(d.Why, c.more)
	}
	addProduction(&d, r)
	d.Warnings = append(d.Warnings, conflictWarnings(r)...)
	d.Warn(actionable(r)...)
	d.Warnings = append(d.Warnings, urgentFindings(r)...)
	d.Detail(document.Section{Title: "Notes", Lines: slices.Concat(sentences(notes(r)), circumstances(r))})
	return d
}

// extent is like "8 trials in 6 min"; empty without trials.
func extent(r Run) string {
	if len(r.Trials) == 0 {
		return ""
	}
	return units.Count(len(r.Trials), "trial") + " in " + units.Time(r.elapsed())
}

// circumstances say what the service replied, and where it was measured.
func circumstances(r Run) (all []string) {
	for _, text := range replies(r) {
		all = append(all, "Replies to "+text)
	}
	all = append(all, surroundings(r)...)
	if r.File.Traffic.TLS.SkipVerify {
		all = append(all, "The load accepted any TLS certificate (skip_verify).")
	}
	if text := measuredFrom(r); text != "" {
		all = append(all, text)
	}
	return all
}

// pasted is the recommended values as YAML; nothing if there are none.
func pasted(r Run) (all []document.Code) {
	text := manifest(r)
	if text == "" {
		return nil
	}
	all = append(all, document.Code{Label: "For your manifest", Text: text})
	result, _ := r.ended()
	for _, c := range result.Autoscalers {
		all = append(all, document.Code{Label: "And for " + c.Kind + " " + c.Name, Text: c.Patch})
	}
	if command, err := Kubectl(r); err == nil {
		all = append(all, document.Code{Label: "Or as a command", Text: command})
	}
	return all
}
