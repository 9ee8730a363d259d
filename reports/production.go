package reports

import (
	"cmp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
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
	return cmp.Or(r.result().Production, r.Production)
}

// surroundings name the nodes of a cluster that ran the trials, and compare the run with production.
func surroundings(r Run) (all []string) {
	if m := r.machine(); m.NodeKind != "" || m.Processor != "" {
		all = append(all, "Node: "+cmp.Or(m.NodeKind, "kind not known")+"; "+cmp.Or(m.Processor, "processor not known"))
	}
	if p := r.production(); p != nil {
		for _, line := range p.Lines {
			all = append(all, "Production: "+line)
		}
	}
	return all
}

// uncompared says why a run with a Prometheus was not compared with production; empty if it was, or has none.
func uncompared(r Run) string {
	if p := r.production(); p != nil && p.Trial == 0 {
		return strings.Join(p.Lines, "; ")
	}
	return ""
}

// addProduction adds the comparison with production to the summary, if the user has to act on it.
func addProduction(d *document.Document, r Run) {
	switch p := r.production(); {
	case uncompared(r) != "":
		d.Warn("production was " + uncompared(r) + ". Compare the usage with your monitoring, or run it again later")
	case p != nil && p.Cause != "":
		for _, line := range p.Lines {
			d.Facts = append(d.Facts, "Production: "+line)
		}
	}
}
