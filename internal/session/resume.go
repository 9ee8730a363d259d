package session

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// findUnfinished finds the search that --resume continues. The subject gets the goal with which that search was begun,
// so that the plan shows what will be sent, and the Pods of the run get their deadlines from it.
func (c *search) findUnfinished(tested *subject.Subject) (err error) {
	var header runlog.Header
	if c.resumed, header, err = c.Reports.ToResume(runlog.Tune, tested.Hash()); err != nil {
		return err
	}
	begun := header.Goal
	if err := c.Choices.CheckResumable(begun.Tuning); err != nil {
		return fault.BadInput(err)
	}
	tested.Application.Resume(begun.Application)
	c.launch.Resume(tested, begun)
	files, tunings := tested.Files(), c.resumeTunings(&begun)
	if len(files) == len(tunings) {
		for i, file := range files {
			file.Tuning = *tunings[i]
		}
	}
	tested.File.Tuning.MaxTime = begun.Tuning.MaxTime
	tested.File.Tuning.MaxTrials = begun.Tuning.MaxTrials
	return nil
}

// resumeTunings puts the flags that a resumed search accepts over the goal with which it was begun. It returns the
// tunings of that goal, in the order of Subject.Files.
func (c *search) resumeTunings(begun *trial.Goal) []*scenarios.Tuning {
	all := []*scenarios.Tuning{&begun.Tuning}
	if a := begun.Application; a != nil {
		for i := range a.Workloads {
			all = append(all, &a.Workloads[i].Goal.Tuning)
		}
	}
	for _, t := range all {
		*t = c.Choices.Over(*t)
	}
	begun.Tuning.MaxTrials = cmp.Or(c.MaxTrials, begun.Tuning.MaxTrials)
	begun.Tuning.MaxTime = cmp.Or(c.MaxTime, begun.Tuning.MaxTime)
	return all
}

// resume continues the log of an earlier search. It keeps the goal of that log, but for what may have changed since.
func (c *search) resume(r *run) error {
	if err := r.resumeLog(c.resumed); err != nil {
		return err
	}
	begun, now := &r.contents.Header.Goal, r.bed.Goal
	begun.LeastWindow = now.LeastWindow      // the counters may have another source now
	if !r.bed.Simulated && !now.FillsHeaps { // it was begun on a copy, and goes on with --live
		begun.FillsHeaps = false
	}
	begun.MakesStalls = now.MakesStalls     // the sidecar or the permissions may have changed
	if begun.Job != nil && now.Job != nil { // --ignore-production may have come or gone
		begun.Job.LastRun = now.Job.LastRun
	}
	c.resumeTunings(begun)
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
		r.Tell.Notice(fmt.Sprintf("%s: %v", path, *contents.Repair))
	}
	if err = sameSearch(path, contents.Header, r.contents.Header); err == nil {
		err = r.Reports.PointLatest(folder)
	}
	if err != nil {
		return errors.Join(err, log.Close())
	}
	contents.Header.Goal.ResumedAt = len(contents.Trials)
	r.folder = folder
	r.log = log
	r.contents = contents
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

// soaksToGoOn are the long soak, the one that confirms, and one to spare.
const soaksToGoOn = 3

// howToGoOn returns a sentence with the flags that let the next soak last twice as long as the last one. It returns ""
// unless the budget has ended that soak.
func howToGoOn(tuning scenarios.Tuning, trials []trial.Trial) string {
	var soak trial.Trial
	for _, t := range trials {
		if t.Step.Soak() {
			soak = t
		}
	}
	spent := tuner.Counted(trials)
	if soak.Step.Settle == nil || (len(soak.Observation.Kills) > 0 && spent < tuning.MaxTrials) {
		return ""
	}
	budget := (tuning.MaxTime + 2*soak.Elapsed + 10*time.Minute).Round(10 * time.Minute)
	flags := fmt.Sprintf("--resume --max-time %.0fm", budget.Minutes())
	if spent+soaksToGoOn > tuning.MaxTrials {
		flags += fmt.Sprintf(" --max-trials %d", spent+soaksToGoOn)
	}
	return ". To go on with a longer soak, run the same command with " + flags
}
