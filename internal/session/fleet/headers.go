package fleet

import (
	"context"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/scenarios"
)

// checkHeaders fails unless each secret header is for exactly one workload. No token may reach another team's service.
func (r *batch) checkHeaders(ctx context.Context) error {
	for _, h := range r.each.Headers {
		named := slices.DeleteFunc(slices.Clone(r.members), func(m member) bool { return !m.gets(h) })
		var why string
		switch {
		case h.Workload == "":
			why = "among several workloads, begin it with the name of one, like api/" + h.Name()
		case len(named) == 0:
			why = "this run has no workload " + h.Workload
		case len(named) > 1:
			why = "several workloads are named " + h.Workload + "; put its namespace first, or test it alone"
		default:
			continue
		}
		return fault.BadInput(fmt.Errorf("--header-from, for %s: %s", h.Name(), why))
	}
	for _, m := range r.members {
		w := scenarios.Workload{Name: m.row.Name, Namespace: m.row.Namespace, Object: m.row.Kind + "/" + m.row.Name}
		if w.Namespace != "" {
			w.Kind = scenarios.Kubernetes
		}
		if err := subject.CheckHeaders(ctx, r.configOf(m), w); err != nil {
			return fmt.Errorf("%s: %w", m.row.Workload(), err)
		}
	}
	return nil
}

func (m member) gets(h subject.HeaderSource) bool { return h.IsFor(m.row.Namespace, m.row.Name) }

func (r *batch) headersOf(m member) []subject.HeaderSource {
	return slices.DeleteFunc(slices.Clone(r.each.Headers), func(h subject.HeaderSource) bool { return !m.gets(h) })
}

// headersText has a line of the plan for each secret header.
func (r *batch) headersText() (text string) {
	for _, m := range r.members {
		for _, h := range r.headersOf(m) {
			text += fmt.Sprintf("\nThe secret header %s goes to %s.", h.Name(), m.row.Workload())
		}
	}
	return text
}
