package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// turn tests workload i, if there is time, and fills in its row.
func (r *batch) turn(ctx context.Context, i int) error {
	m, row := r.members[i], &r.Report.Rows[i]
	if why := r.noTime(ctx, m); why != "" {
		if row.State == reports.FleetWaiting { // else it keeps what an earlier call found
			row.Why = why
		}
		return nil
	}
	r.tell.Status(fmt.Sprintf("\nworkload %d of %d: %s", i+1, len(r.members), row.Workload()))
	begun := row.Runs
	*row = m.row
	row.Runs = begun
	if r.each.Cluster.DryRun && !m.inCluster() {
		row.State, row.Why = reports.FleetNotTested, "dry run: it is in no cluster"
		return nil
	}
	config := r.configOf(m)
	if m.file.Job != nil {
		config.SLOs = nil
	} else {
		config.MaxDuration = 0
	}
	if r.Dir != "" { // a dry run has none
		config.Reports = reportdir.Dir(filepath.Join(r.Dir, runsName(*row)))
	}
	listen := event.All(func(e event.Event) error { return r.follow(e, row, m) }, r.tell)
	result, cut, err := r.session(ctx, m, config, begun != "" && r.Dir != "", listen)
	if result != nil {
		saved := config.Reports.Save(result.Folder, result.Report)
		row.Reported, err = saved == nil && row.Runs != "", errors.Join(err, saved)
	}
	conclude(row, result, err, cut, ctx.Err() != nil)
	r.tell.Status(fmt.Sprintf("%s: %s", row.Workload(), row.Why))
	if errors.Is(err, owners.ErrSkipped) {
		return nil
	}
	return err
}

// session runs the command on m. A search that has begun goes on; a check starts over. cut: it has less than its own budget.
func (r *batch) session(ctx context.Context, m member, config session.Config, begun bool, listen event.Listener) (result *session.Result, cut bool, err error) {
	if r.command == runlog.Check {
		c := r.check
		c.Config = config
		c.MaxTime, cut = r.share(m, baseline.DefaultTime(m.goal()), 0)
		result, err = session.Check(ctx, c, nil, listen)
		return result, cut, err
	}
	c, earlier := r.tune, time.Duration(0)
	if c.Config, c.Resume = config, begun; begun {
		c.Start, earlier = "", trialTime(config.Reports)
	}
	c.MaxTime, cut = r.share(m, m.file.Tuning.MaxTime, earlier)
	result, err = session.Tune(ctx, c, nil, listen)
	return result, cut, err
}

// follow saves that a workload has a log to go on with, before its first trial.
func (r *batch) follow(e event.Event, row *reports.FleetRow, m member) error {
	switch e := e.(type) {
	case event.Began:
		row.Runs, row.Why = runsName(*row), "its trials have not ended"
		return r.save()
	case event.TrialEnded:
		if m.file.Workload.Kind == scenarios.Simulated {
			r.simulated += e.Trial.Elapsed
		}
	}
	return nil
}

var unsafeInName = regexp.MustCompile(`[^a-zA-Z0-9-]+`)

// runsName is like web-3fa2c1d0. A changed file gets another folder, so its search starts over.
func runsName(row reports.FleetRow) string {
	return fmt.Sprintf("%.63s-%.8s", unsafeInName.ReplaceAllString(row.Name, "-"), row.Digest)
}

// overhead is what starting or replacing the workload takes, besides any load.
func (m member) overhead() time.Duration {
	if m.inCluster() {
		return cluster.RolloutTime
	}
	return 0
}

func (m member) goal() baseline.Goal { return baseline.NewGoal(trial.NewGoal(m.file)) }

// leastTime is for the set-up and one trial of each scenario.
func (m member) leastTime() time.Duration {
	return baseline.LeastTime(m.goal()) + time.Duration(3+len(m.goal().Further()))*m.overhead()
}

// noTime says why m does not begin; empty if it does.
func (r *batch) noTime(ctx context.Context, m member) string {
	switch least, left := m.leastTime(), r.MaxTime-r.spent(); {
	case ctx.Err() != nil:
		return "not begun: " + trial.Interruption(ctx)
	case r.MaxTime > 0 && left <= least:
		return fmt.Sprintf("not begun: it needs more than %s, and %s of --max-time were left", units.Time(least), units.Time(max(left, 0)))
	}
	return ""
}

// share is the budget for the trials of m: its own, unless the fleet has less left; then cut is true. The most wasteful workloads get
// whole searches, because a part of a search for each would save less. A search counts its earlier trials too.
func (r *batch) share(m member, own, earlier time.Duration) (budget time.Duration, cut bool) {
	if left := earlier + r.MaxTime - r.spent() - m.overhead(); r.MaxTime > 0 && left < own {
		return left, true
	}
	return own, false
}

// trialTime is what the trials of the latest search in d took; 0 if its log can't be read, which the session then reports.
func trialTime(d reportdir.Dir) time.Duration {
	path, _ := d.LatestLog(func(string) {}, func(runlog.Command) bool { return true })
	log, _ := runlog.Open(path)
	return lists.Sum(log.Trials, func(t trial.Trial) time.Duration { return t.Elapsed })
}

// conclude gives row its state. cut: the session had less than its own budget; stopped: the fleet's time or a person ended it.
func conclude(row *reports.FleetRow, result *session.Result, err error, cut, stopped bool) {
	short := false
	if result != nil {
		row.SetRun(result.Report)
		step := result.Report.Result
		short = cut && (step != nil && step.Result != nil && step.Result.Outcome == trial.BudgetSpent || result.Report.Check != nil && result.Judgement == trial.Inconclusive)
	}
	row.Lacks = cmp.Or(row.Lacks, subject.LackOf(err))
	restored := fault.KindOf(err) != fault.Restore
	switch {
	case errors.Is(err, owners.ErrSkipped):
		row.State, row.Why = reports.FleetNotTested, err.Error()
		row.NotDue = true
	case restored && stopped && (result == nil || result.Judgement == trial.Inconclusive):
		row.State, row.Why = reports.FleetWaiting, "the run ended before its trials did"
	case restored && short && result.Judgement == trial.Inconclusive:
		row.State, row.Why = reports.FleetWaiting, "the time of the fleet was too short for its trials"
	case err != nil && (!restored || result == nil || result.Judgement != trial.Fail):
		row.State, row.Why = reports.FleetError, fault.Message(err)
	case result == nil:
		row.State, row.Why = reports.FleetNotTested, "dry run: the cluster would accept its changes"
	case result.Judgement == trial.Fail:
		row.State, row.Done = reports.FleetFailed, true
	case result.Judgement == trial.Inconclusive:
		row.State = reports.FleetNotConfirmed
	case short:
		row.State, row.Why = reports.FleetPassed, "these limits hold, but the time of the fleet cut the search short: they may be larger than needed"
	default:
		row.State, row.Done = reports.FleetPassed, true
	}
}
