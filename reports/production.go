package reports

import (
	"cmp"

	"github.com/plimsoll/plimsoll/trial"
)

// machine is that of the result if it has one: only then is it known which nodes ran the trials.
func (r Run) machine() trial.Machine {
	if result, _ := r.ended(); result.Machine != nil {
		return *result.Machine
	}
	return r.Machine
}

func (r Run) production() *trial.Production {
	result, _ := r.ended()
	return cmp.Or(result.Production, r.Production)
}

// surroundingFacts name the nodes of a cluster that ran the trials, and compare the run with production.
func surroundingFacts(r Run) (all []fact) {
	if m := r.machine(); m.NodeKind != "" || m.Processor != "" {
		all = append(all, fact{"Node", cmp.Or(m.NodeKind, "kind not known") + "; " + cmp.Or(m.Processor, "processor not known"), ""})
	}
	if p := r.production(); p != nil {
		for _, line := range p.Lines {
			all = append(all, fact{"Production", "", line})
		}
	}
	return all
}

// surroundings are the same as lines of text.
func surroundings(r Run) (lines []string) {
	for _, f := range surroundingFacts(r) {
		lines = append(lines, f.Label+": "+f.Value+f.Note)
	}
	return lines
}
