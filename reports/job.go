package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// addJob adds to the result of a search what only a Job has.
func addJob(d *document.Document, r Run) {
	result, _ := r.ended()
	found := result.Job
	if found == nil {
		return
	}
	if found.Slowest > 0 && result.Verified {
		d.Why[0] += " The slowest took " + units.Time(found.Slowest) + "."
	}
	because := "because it has no deadline. For a quicker run, set --max-duration"
	switch found.Within {
	case r.Goal.Job.MaxDuration:
		because = "as you asked"
	case r.Goal.JobDeadline(r.Trials):
		because = "because of its activeDeadlineSeconds"
	case time.Second:
		because = "the least that is judged. --max-duration allows more"
	case r.Goal.JobWithin(r.Trials):
		because = "1.5 times its duration with generous limits. --max-duration changes that"
	}
	d.Why = append(d.Why, fmt.Sprintf("A run may take %s, %s.", units.Time(found.Within), because))
	runs, per := pricedRuns(r)
	recommended, _ := result.Settings.Requested()
	t := document.Table{Head: []string{"CPU", "Duration", "Cost " + per, "Verdict"}, Amounts: true, Words: []int{3}}
	var less, more []string
	for _, s := range found.Sizes {
		over, verdict, tone := "", "in time", document.Faint
		switch {
		case s.Duration > found.Within:
			verdict, tone = "too slow", document.Bad
		case s.CPU == recommended && result.Verified:
			verdict, tone = "recommended", document.Good
		}
		if s.Stopped {
			over = "≥ "
		}
		cpu, took, cost := trial.CPU.Text(int64(s.CPU)), over+units.Time(s.Duration), over+smallMoney(runs*s.Price, r.Goal.Tuning.Prices)
		switch line := fmt.Sprintf("With %s of CPU, a run takes %s (%s), for %s %s.", cpu, took, verdict, cost, per); {
		case s.CPU < recommended && less == nil:
			less = []string{line}
		case s.CPU > recommended && more == nil:
			more = []string{line}
		}
		t.Add(cpu, took, cost, verdict)
		t.Mark(3, tone)
		t.Link(1, fmt.Sprintf("#trial-%d", s.Trial))
	}
	d.Facts = slices.Concat(d.Facts, less, more)
	d.Detail(document.Section{Title: "Duration and cost against CPU", Tables: []document.Table{t},
		Lines: []string{"These figures fit the data of these runs. Tune again when the data has grown."}})
}

// pricedRuns is the number of runs that prices are shown for. Less than an hour a month costs next to nothing.
func pricedRuns(r Run) (runs float64, per string) {
	last, _ := lastOf(r.Trials, passed)
	if n := r.Goal.Job.PodsAMonth; n*last.Observation.Window.Hours() >= 1 {
		return n, "a month"
	}
	return 1000, "per 1,000 runs"
}

// jobCost is Cost for a Job, which pays only while it runs. A search does not run today's values, but they can't beat its quickest run.
func jobCost(r Run) string {
	result, _ := r.ended()
	runs, per := pricedRuns(r)
	price := func(s trial.Settings, took time.Duration) string {
		cpu, memory := policy.Scheduled(r.Goal.Reserved, s).Requested()
		if amount := runs * trial.PriceOfRun(r.Goal.Tuning.Prices, cpu, memory, took); amount > 0 && cpu > 0 && memory > 0 {
			return smallMoney(amount, r.Goal.Tuning.Prices)
		}
		return ""
	}
	last, _ := lastOf(r.Trials, passed)
	quickest := last.Observation.Window
	if today := price(r.Goal.Before, quickest); r.Check != nil && r.Check.Judgement == trial.Pass && today != "" {
		return fmt.Sprintf("The CPU and memory requests cost %s %s.", today, per)
	}
	if !result.Verified || result.Job == nil || price(result.Settings, result.Job.Slowest) == "" {
		return ""
	}
	for _, t := range r.Trials {
		if passed(t) {
			quickest = min(quickest, t.Observation.Window)
		}
	}
	text := fmt.Sprintf("The new CPU and memory requests cost %s %s", price(result.Settings, result.Job.Slowest), per)
	if today := price(r.Goal.Before, quickest); today != "" {
		text += "; the current ones cost at least " + today
	}
	return text + "."
}

// smallMoney keeps the digits of amounts that whole cents would make equal.
func smallMoney(amount float64, p scenarios.Prices) string {
	switch {
	case amount == 0:
		return noFigure
	case amount >= 1:
		return money(amount, p)
	}
	decimals := max(2, 1-int(math.Floor(math.Log10(amount))))
	return strings.Replace(money(0, p), "0", strconv.FormatFloat(amount, 'f', decimals, 64), 1)
}

// jobSteps name the trials that a service has other words for.
var jobSteps = map[trial.Purpose]string{
	trial.Confirm: "confirming run", trial.Quota: "run with requests as limits", trial.Validate: "current limits",
}

// afterJob is nil where a Job gets the same advice as a service.
func afterJob(r Run) []document.Step {
	result, _ := r.ended()
	switch kind, _, _ := objectOf(r); {
	case r.Next != nil && r.Check.Judgement != trial.Inconclusive:
		return command(r.Next.Command, "finds requests and limits")
	case result.Verified && kind == "Job":
		return command(use(r).Command, "asks, and creates a suspended Job with these values")
	case result.Verified && kind == "CronJob":
		return command(use(r).Command, "asks, and sets these values for the next runs")
	case result.Outcome == trial.Infeasible:
		return advice("raise tuning.bounds in the scenario file or --max-duration, and run it again")
	case result.Outcome == trial.Unexplained:
		return advice("more CPU or memory will not help: correct the cause above, and run it again")
	}
	return nil
}

// jobsTable has the Jobs and CronJobs of a scan. One reading can't tell what they waste.
func jobsTable(r ranking.Ranking) document.Table {
	t := document.Table{Title: "Jobs and CronJobs, which pay for CPU and memory only while they run",
		Head: []string{"Workload", "Schedule", "CPU", "Memory", "Last run"}, Amounts: true, Words: []int{1}}
	for _, w := range r.Reading.Workloads {
		if !ranking.Ends(w.Kind) {
			continue
		}
		var all trial.Settings
		for _, c := range w.Containers {
			all = append(all, trial.ContainerSettings{Resources: c.Resources})
		}
		cpu, memory := all.Requested()
		t.Add(workloadName(ranking.Row{Namespace: w.Namespace, Kind: w.Kind, Name: w.Name}), clean(cmp.Or(w.Schedule, noFigure)),
			trial.CPU.Text(int64(cpu)), trial.Memory.Text(int64(memory)), orUnknown(w.LastRun, units.Startup))
	}
	return t
}
