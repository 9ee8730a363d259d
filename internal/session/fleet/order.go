package fleet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/scan"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/session/untested"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// scanTime limits the scans of all namespaces. Without them the order is worse, and nothing else.
const scanTime = 2 * time.Minute

// order scans the namespaces of the members, and sorts them.
func (r *batch) order(ctx context.Context, client *kubernetes.Client) {
	ctx, cancel := context.WithTimeout(ctx, scanTime)
	defer cancel()
	var workloads []ranking.Workload
	scanned := map[string]bool{"": true} // outside a cluster
	for _, m := range r.members {
		namespace := m.row.Namespace
		if scanned[namespace] {
			continue
		}
		scanned[namespace] = true
		reading, err := scan.ReadWaste(ctx, client, namespace)
		if err != nil {
			reading.Unread = append(reading.Unread, fmt.Sprintf("namespace %s: %v", namespace, err))
		}
		workloads = append(workloads, reading.Workloads...)
		r.Report.Unread = append(r.Report.Unread, slices.Concat(reading.Unread, reading.UnreadThrottling)...)
	}
	sortByWaste(r.members, workloads)
}

// survey gives each member the values of production, and puts first those whose values a test may change.
func (r *batch) survey(ctx context.Context, client *kubernetes.Client) error {
	scope := survey.Scope{Namespace: r.namespace(client), Selector: r.Selector}
	ranked, err := untested.Scan(ctx, &r.each, scope, false, r.tell)
	if err != nil {
		return err
	}
	r.Report.Unread = append(r.Report.Unread, ranked.Reading.Unread...)
	proposals := map[id]*trial.Proposal{}
	for i, p := range ranked.Proposals {
		proposals[objectID(p.Namespace, p.Kind, p.Name)] = &ranked.Proposals[i]
	}
	for i, m := range r.members {
		row := &r.members[i].row
		if row.Values = proposals[m.id()]; r.members[i].isSkipped() {
			row.State, row.Why = reports.FleetNotTested, row.Values.Missing
			row.NotDue = true
		}
	}
	sortByWaste(r.members, ranked.Reading.Workloads)
	urgency := func(m member) int { return cmp.Or(m.row.Values, &trial.Proposal{}).Urgency() }
	saving := func(m member) float64 { return *cmp.Or(cmp.Or(m.row.Values, &trial.Proposal{}).Saving, new(0.0)) }
	slices.SortStableFunc(r.members, func(a, b member) int {
		return cmp.Or(urgency(b)-urgency(a), cmp.Compare(saving(b), saving(a)))
	})
	return nil
}

func (m member) isSkipped() bool {
	return m.row.Values != nil && m.row.Values.Left == trial.LeftByOwners
}

// sortByWaste gives members the order of a scan, and what it found. Those of which no Pod runs come last.
func sortByWaste(members []member, workloads []ranking.Workload) {
	found, places := map[id]ranking.Workload{}, map[id]int{}
	for _, w := range workloads {
		found[objectID(w.Namespace, w.Kind, w.Name)] = w
	}
	for i, row := range ranking.Rank(ranking.Reading{Workloads: workloads}, scenarios.DefaultPrices()).BySpare {
		places[objectID(row.Namespace, row.Kind, row.Name)] = i - len(workloads) // before 0, the place of all others
	}
	for i := range members {
		if w, ok := found[members[i].id()]; ok {
			members[i].row.SetScanned(w)
		}
	}
	slices.SortStableFunc(members, func(a, b member) int { return places[a.id()] - places[b.id()] })
}
