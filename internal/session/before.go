package session

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// readBefore reads the file of another version of the workload; nil if not given. A workload in a cluster has
// one version at a time.
func (s *session) readBefore(ctx context.Context, path string, now scenarios.File) (*subject.Subject, error) {
	if path == "" {
		return nil, nil
	}
	if now.Job != nil {
		s.Tell.Notice("--before is not used: a Job is judged by its duration alone")
		return nil, nil
	}
	if now.Workload.Kind == scenarios.Kubernetes {
		s.Tell.Notice("--before is not used: a workload in a cluster has one version at a time")
		return nil, nil
	}
	file, text, err := s.Files().Read(path)
	if err != nil {
		return nil, fmt.Errorf("--before: %w", err)
	}
	if file.Workload.Kind != now.Workload.Kind {
		s.Tell.Notice(fmt.Sprintf("--before is not used: %s has a workload of kind %s, and this file one of kind %s",
			path, file.Workload.Kind, now.Workload.Kind))
		return nil, nil
	}
	if image := subject.SharedImage(ctx, file.Workload, now.Workload); image != "" {
		s.Tell.Notice("--before is not used: both versions name the image " + image +
			". If the versions differ, their images need different names (docs/docker.md)")
		return nil, nil
	}
	s.Secrets = s.Secrets.With(file.Secrets())
	return &subject.Subject{Path: path, File: file, Text: text}, nil
}

// needsBefore is true if a check compared nothing, or found only worse figures than the baseline's: that may be the
// machine.
func needsBefore(c baseline.Check) bool {
	if c.Judgement == trial.Fail {
		return c.Findings[0].Rule == baseline.Regression
	}
	return c.Judgement == trial.Pass && c.Differences == nil
}

// compareWithBefore measures the version before on this machine, and judges the trials of report against it alone. If it can't be
// measured, the check is inconclusive. The error says that the workload may not be restored.
func (c *check) compareWithBefore(ctx context.Context, r *run, report *reports.Run) error {
	if how := baseline.OtherLoad(trial.NewGoal(c.before.File), report.Goal); how != "" {
		report.Check.Why += "; the version before has another load, so nothing was compared: " + how
		return nil
	}
	r.Tell.Notice("now the version before, " + c.before.Path)
	goal := baseline.Goal{Goal: report.Goal, FailOnTooLarge: c.FailOnTooLarge, MaxTime: c.MaxTime}
	command := &checkBefore{check{CheckConfig: CheckConfig{MaxTime: c.MaxTime}}, r.folder}
	was, err := r.session.run(ctx, c.before, command)
	if was != nil {
		goal.Baseline = was.Report.Trials
	}
	if err != nil {
		err = fmt.Errorf("the version before could not be measured: %w", err)
	}
	report.Check = new(baseline.Conclude(goal, report.Trials, err))
	report.Check.Notes = append(report.Check.Notes, "compared with the version before, measured on the same machine right after this one")
	if fault.KindOf(err) == fault.Restore {
		return err
	}
	return nil
}

// checkBefore has its log in the folder of the check that compares with it.
type checkBefore struct {
	check
	folder string
}

func (c *checkBefore) plan() testbed.Plan {
	p := c.check.plan()
	p.Before = true
	return p
}

func (c *checkBefore) openLog(_ context.Context, r *run) (err error) {
	r.log, err = runlog.Create(filepath.Join(c.folder, reportdir.BeforeLogName), r.contents.Header)
	return err
}
