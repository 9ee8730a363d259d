package untested

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Search is a search that has ended, or that could not begin.
type Search struct {
	*subject.Reader
	// File has the tuning of the goal. It is nil if the subject could not be read.
	File *scenarios.File
	// Report is nil if no trial could begin. Folder holds its run log.
	Report *reports.Run
	Folder string
	// Err is the error that has ended the search, or nil.
	Err error
	// Agreed is true if the user has agreed to the plan, and Opened if the workload was ready for trials.
	Agreed, Opened bool
	// Watched is what the live Pods have used during the trials.
	Watched []trial.LiveUse
}

// FallBack gives a search that has no values to apply those of production, and returns the error of the command. If
// the search could not even begin, it gets the report and the folder of a run without trials.
func (s *Search) FallBack(ctx context.Context) error {
	if !s.couldNotTest(ctx) {
		return s.Err
	}
	proposal, found := s.propose(ctx)
	switch {
	case !found:
		return s.Err
	case s.Report != nil && proposal.Missing != "" && s.Report.Result.Result.Settings != nil:
		return s.Err
	case s.Report != nil:
		return errors.Join(s.Err, s.addToLog(proposal.After(s.Report.Trials)))
	case proposal.Missing != "" && subject.LackOf(s.Err) == "":
		return fmt.Errorf("%w\nProduction gives no values either: %s", s.Err, proposal.Missing)
	}
	return errors.Join(s.Err, s.saveWithoutTrials(proposal))
}

// couldNotTest reports whether the search needs the values of production. It returns false if the user has ended the
// run, or has to correct a flag or a file first.
func (s *Search) couldNotTest(ctx context.Context) bool {
	wanted := s.FallsBack && !s.Uncompared && !s.Cluster.Live && !s.Cluster.DryRun && s.Selector == ""
	inCluster := (s.File == nil && s.Object != "") || (s.File != nil && s.File.Workload.Kind == scenarios.Kubernetes)
	if s.Release.Given() { // what production has needed says nothing about another version
		return false
	}
	if !wanted || !inCluster || s.Declined || ctx.Err() != nil || fault.KindOf(s.Err) == fault.Restore {
		return false
	}
	if s.Report != nil {
		step := s.Report.Result
		if step == nil || step.Result == nil {
			return false
		}
		unusable := !step.Result.Verified || len(s.Report.File.Traffic.Assumed) > 0 // apply refuses both
		return (unusable && s.Report.Goal.Job == nil) || step.Result.Settings == nil
	}
	unreachable := errors.As(s.Err, new(kubernetes.Unreachable))
	return fault.IsUntestable(s.Err) || (s.Err != nil && fault.KindOf(s.Err) != fault.Input && !unreachable)
}

// propose returns the values that production shows for the workload. It runs cat in the live Pods only if the user has
// agreed to a plan, which says so.
func (s *Search) propose(ctx context.Context) (_ trial.Proposal, found bool) {
	namespace, _ := s.Cluster.Namespace() // without one, nothing is found
	object := s.Object
	if s.File != nil {
		namespace = cmp.Or(s.File.Workload.Namespace, namespace)
		object = s.File.Workload.Object
	}
	target, err := deployed.ParseTarget(namespace, object)
	if err != nil || namespace == "" || target.Ends() {
		return trial.Proposal{}, false
	}
	from := survey.Sources{Exec: s.Opened && !s.Cluster.NoExec, File: s.File, Watched: s.Watched, Tried: s.Agreed}
	if s.Untouched != nil {
		from.Earlier = s.Untouched.Pods
	}
	ranked, err := propose(ctx, s.Reader, survey.Scope{Namespace: namespace, Only: target}, from)
	if err != nil || len(ranked.Proposals) == 0 {
		return trial.Proposal{}, false
	}
	return ranked.Proposals[0], true
}

// addToLog ends the log once more, so that "plimsoll report" and "plimsoll apply" have the proposed values too.
func (s *Search) addToLog(proposal trial.Proposal) error {
	step := s.Report.Result
	step.Result.Untested = &proposal
	log, _, err := runlog.Resume(filepath.Join(s.Folder, reportdir.LogName))
	if err != nil {
		return err
	}
	return errors.Join(log.AppendResult(*step), log.Close())
}

// saveWithoutTrials makes a run that has only the proposed values. Its log has no hash of a scenario file, so that
// --resume never takes that run for a search to go on with.
func (s *Search) saveWithoutTrials(proposal trial.Proposal) (err error) {
	header := runlog.Header{Command: runlog.Tune, Plimsoll: s.Version, RunID: rand.Text()[:12], Started: proposal.Made}
	header.File.Workload = scenarios.Workload{
		Kind: scenarios.Kubernetes, Name: proposal.Name, Replicas: proposal.Replicas, Namespace: proposal.Namespace,
		Object: proposal.Object(),
	}
	header.Goal.Before = proposal.Today()
	step := trial.Step{Result: &trial.Result{
		Outcome: trial.NotMeasured, Why: fault.Cause(s.Err), Untested: &proposal, Lacks: subject.LackOf(s.Err),
	}}
	if s.Folder, err = s.Reports.New(); err != nil {
		return err
	}
	log, err := runlog.Create(filepath.Join(s.Folder, reportdir.LogName), header)
	if err != nil {
		return err
	}
	s.Report = new(reportdir.ReportOf(runlog.Contents{Header: header, Result: &step}))
	return errors.Join(log.AppendResult(step), log.Close(), s.Reports.ShowLog(s.Folder, runlog.Tune))
}
