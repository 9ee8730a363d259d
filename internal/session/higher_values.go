package session

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// searchTime limits the search that follows a check, unless the user has given a time. It includes the check's soak.
const searchTime = 17 * time.Minute

// findHigherValues goes on from the trials of a failed check to the values with which the release passes, and gives the
// report their diff. The search is a run of its own, which apply can read. The tested version has to be closed. An
// error says that the search may not be cleaned up, or that the diff could not be written.
func (c *check) findHigherValues(ctx context.Context, r *run, report *reports.Run) error {
	tested := *r.subject
	tested.Unsaved = false
	tested.File.Tuning.RaiseOnly = true
	if tested.File.Tuning.QoS == scenarios.Burstable { // the default, which would add a CPU limit
		tested.File.Tuning.QoS = scenarios.Keep
	}
	if report.Check.LacksOnlyCPU(r.goal(), report.Trials) {
		tested.File.Tuning.Memory = false
	}
	if !c.hasOwnTime {
		tested.File.Tuning.MaxTime = min(tested.File.Tuning.MaxTime, searchTime)
	}
	r.opened = false // the user has agreed only to the check
	r.Tell.Notice("this version needs higher values, so a search goes on from these trials")
	found, err := r.session.run(ctx, &tested, &search{pods: c.pods, checked: report.Trials})
	if found != nil {
		err = errors.Join(err, r.Reports.Save(found.Folder, found.Report))
	}
	change := report.Check.Change
	switch {
	case fault.KindOf(err) == fault.Restore:
		return err
	case err != nil:
		change.WhyNoDiff = fault.Message(err)
		return nil
	case found.Judgement != trial.Pass:
		report.Check.AddFailedSearch(*found.Report.Result.Result)
		return nil
	}
	path := filepath.Join(found.Folder, reportdir.ReportName)
	if change.Diff, err = r.Release.Diff(ctx, r.Next.Source, path, r.LookupEnv); err != nil {
		change.WhyNoDiff = fault.Message(err)
		return nil
	}
	return reportdir.WriteFile(c.Diff, []byte(change.Diff))
}
