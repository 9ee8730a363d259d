package session

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// resume continues the log of an earlier search. It keeps the log's budget, unless the config gives another.
func (c *search) resume(r *run) error {
	if err := r.resumeLog(c.resumed); err != nil {
		return err
	}
	r.contents.Header.Goal.LeastWindow = r.bed.goal.LeastWindow // the counters may have another source now
	if !r.bed.simulated && !r.bed.goal.FillsHeaps {             // it was begun on a copy, and goes on with --live
		r.contents.Header.Goal.FillsHeaps = false
	}
	if r.contents.Header.Goal.Heaps == nil { // an earlier version did not look for them
		r.contents.Header.Goal.Heaps = r.bed.goal.Heaps
	}
	if job := r.contents.Header.Goal.Job; job != nil && r.bed.goal.Job != nil { // --ignore-production may have come or gone
		job.LastRun = r.bed.goal.Job.LastRun
	}
	t := &r.contents.Header.Goal.Tuning
	t.MaxTrials, t.MaxTime = cmp.Or(c.MaxTrials, t.MaxTrials), cmp.Or(c.MaxTime, t.MaxTime)
	c.stopPileUp(tuningsOf(&r.contents.Header.Goal))
	return nil
}

// resumeLog continues the log in folder, if its trials are about this workload.
func (r *run) resumeLog(folder string) error {
	path := filepath.Join(folder, reportdir.LogName)
	log, contents, err := runlog.Resume(path)
	if err != nil {
		return fault.BadInput(fmt.Errorf("--resume: %w", err))
	}
	if contents.Repair != nil {
		r.tell.Notice(fmt.Sprintf("%s: %v", path, *contents.Repair))
	}
	if err = sameSearch(path, contents.Header, r.contents.Header); err == nil {
		err = r.Reports.PointLatest(folder)
	}
	if err != nil {
		return errors.Join(err, log.Close())
	}
	contents.Header.Goal.ResumedAt = len(contents.Trials)
	r.folder, r.log, r.contents = folder, log, contents
	r.showLog()
	return nil
}

// sameSearch says why the trials of the log at path say nothing about this run.
func sameSearch(path string, was, is runlog.Header) error {
	refuse := func(format string, args ...any) error {
		return fault.BadInput(fmt.Errorf("--resume: "+format, args...))
	}
	switch {
	case was.Simulated != is.Simulated:
		return refuse("one of %s and this run is simulated and the other is not; leave out --resume to start over", path)
	case was.Build != "" && was.Build != is.Build:
		return fmt.Errorf("--resume: %w since %s was begun; the search starts over", deployed.ErrDeployed, path)
	case was.Goal.Replicas != is.Goal.Replicas:
		return refuse("%s was begun over %d replicas, and this run has %d; use --live as you did then, or leave out --resume to start over",
			path, was.Goal.Replicas, is.Goal.Replicas)
	case !was.Simulated && !baseline.SameKind(was.Machine, is.Machine):
		return refuse("%s was begun on another kind of machine (%s) and its trials do not apply to this machine; leave out --resume to start over",
			path, baseline.MachineText(was.Machine))
	}
	return nil
}
