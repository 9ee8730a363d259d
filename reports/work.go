package reports

import (
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/trial"
)

// work is what the reports say differently of a service, a worker, a Job and an application.
type work struct {
	// cost is the sentence of Cost. saving is nil if the result has a price of its own.
	cost   func(Run) string
	saving func(Run) *savingField
	// add completes the document of a command, and caveats are what its verdict must admit.
	add     func(*document.Document, Run)
	caveats func(Run) []caveat
	// next has the steps that replace the usual ones; nil: none do.
	next func(Run) []document.Step
	// steps names the trials that are not like those of a service.
	steps      map[trial.Purpose]string
	apiVersion string
	// greedy: it uses all the CPU that it gets, so its usage suggests no values.
	greedy bool
	// several workloads have a map and a table of their own, and no single patch.
	several bool
}

// workOf tells them apart.
func workOf(g trial.Goal) work {
	w := work{cost: func(r Run) string { return costText(r, priced(r)) }, saving: savingOfOne, add: func(*document.Document, Run) {},
		caveats: queueCaveats, next: func(Run) []document.Step { return nil }, apiVersion: "apps/v1"}
	switch {
	case g.Job != nil:
		w.cost, w.saving, w.add, w.caveats, w.next = jobCost, nil, addJob, jobCaveats, afterJob
		w.steps, w.apiVersion, w.greedy = jobSteps, "batch/v1", true
	case g.Application != nil:
		w.cost, w.saving = func(r Run) string { return totalCost(r).Text }, func(r Run) *savingField { return new(totalCost(r)) }
		w.add, w.caveats, w.several = addApplication, unreachedCaveats, true
	}
	return w
}

func (r Run) work() work { return workOf(r.Goal) }

// queueCaveats are none for a service.
func queueCaveats(r Run) []caveat {
	if q := r.File.Traffic.Queue; q != nil {
		if _, gap := q.Measured(); gap != "" {
			return []caveat{{but: "failed messages may count as done"}}
		}
	}
	return nil
}

func jobCaveats(r Run) []caveat {
	if r.Goal.Job.MayLackData {
		return []caveat{{but: "the copy may have had no work to do"}}
	}
	return nil
}

func unreachedCaveats(r Run) []caveat {
	if len(trial.Unreached(r.Trials)) > 0 {
		return []caveat{{but: "not every workload was tested"}}
	}
	return nil
}
