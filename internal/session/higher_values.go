package session

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// searchTime limits the search that follows a check, unless the user has given a time. It includes the check's soak.
const searchTime = 17 * time.Minute

// findHigherValues goes on from the trials of a failed check to the values with which the release passes, and adds
// their diff to the result of the check, whose judgement stays. The search is a run of its own, which apply can read.
// An error says that the search may not be cleaned up, or that a file could not be written.
func (c CheckConfig) findHigherValues(ctx context.Context, s *session, tested subject.Subject, checked *Result) error {
	report := checked.Report
	tested.Unsaved = false
	tested.File.Tuning = c.tuningOfSearch(tested.File.Tuning, report)
	s.Tell.Notice("this version needs higher values, so a search goes on from these trials")
	searching := &session{Reader: s.Reader, ask: s.ask} // the user has agreed only to the check
	began := time.Now()
	found, err := searching.run(ctx, &tested, &search{pods: tested.Pods, checked: report.Trials})
	if found != nil {
		err = errors.Join(err, s.Reports.Save(found.Folder, found.Report))
	}
	change := report.Check.Change
	if err == nil && found.Judgement == trial.Pass {
		path := filepath.Join(found.Folder, reportdir.ReportName)
		change.Diff, err = c.MakeDiff(ctx, s.Next.Source, path, s.Release.SetFlags, s.LookupEnv)
	} else if err == nil {
		report.Check.AddFailedSearch(*found.Report.Result.Result)
	}
	switch {
	case fault.KindOf(err) == fault.Restore:
		return err
	case err != nil:
		change.WhyNoDiff = fault.Message(err)
		err = nil
	case found.Judgement == trial.Pass:
		change.Values = found.Report.Result.Result.Settings
		change.DiffFile = c.Diff
		change.SearchTime = time.Since(began)
		err = savefile.Replace(c.Diff, []byte(change.Diff))
	}
	checked.Report = redact.Value(s.Secrets, report)
	return errors.Join(err, replaceReport(checked.Folder, checked.Report))
}

// tuningOfSearch returns the tuning of the search that follows a check, which raises only what the check found lacking.
func (c CheckConfig) tuningOfSearch(t scenarios.Tuning, checked reports.Run) scenarios.Tuning {
	t.RaiseOnly = true
	if t.QoS == scenarios.Burstable { // which would add a CPU limit
		t.QoS = scenarios.Keep
	}
	if checked.Check.LacksOnlyCPU(checked.Goal, checked.Trials) {
		t.Memory = false
	}
	if c.MaxTime == 0 {
		t.MaxTime = min(t.MaxTime, searchTime)
	}
	return t
}
