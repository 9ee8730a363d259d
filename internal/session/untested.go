package session

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// withProductionsValues gives a search that has no values to apply those of production. If it could not even
// begin, that makes a run without trials, provided that production has values.
func (s *session) withProductionsValues(ctx context.Context, file *scenarios.File, result *Result, err error,
) (*Result, error) {
	if !s.couldNotTest(ctx, file, result, err) {
		return result, err
	}
	lack := LackOf(err)
	proposal, found := s.proposeFor(ctx, file)
	switch {
	case !found:
		return result, err
	case result != nil && proposal.Missing != "" && result.Report.Result.Result.Settings != nil:
		return result, err
	case result != nil:
		return result, errors.Join(err, addUntested(result, proposal.After(result.Report.Trials)))
	case proposal.Missing != "" && lack == "":
		return nil, fmt.Errorf("%w\nProduction gives no values either: %s", err, proposal.Missing)
	}
	result, unsaved := s.runWithoutTrials(proposal, err, lack)
	return result, errors.Join(err, unsaved)
}

// couldNotTest is false if the user has ended the run, or has to correct a flag or a file first.
func (s *session) couldNotTest(ctx context.Context, file *scenarios.File, result *Result, err error) bool {
	wanted := s.FallsBack && !s.Uncompared && !s.Cluster.Live && !s.Cluster.DryRun && s.Selector == ""
	inCluster := file == nil && s.Object != "" || file != nil && s.kindOf(file.Workload).deployed
	if s.Release.Given() { // what production has needed says nothing about another version
		return false
	}
	if !wanted || !inCluster || s.declined || ctx.Err() != nil || fault.KindOf(err) == fault.Restore {
		return false
	}
	if result != nil {
		step := result.Report.Result
		if step == nil || step.Result == nil {
			return false
		}
		unusable := !step.Result.Verified || len(result.Report.File.Traffic.Assumed) > 0 // apply refuses both
		return unusable && result.Report.Goal.Job == nil || step.Result.Settings == nil
	}
	unreachable := errors.As(err, new(kubernetes.Unreachable))
	return fault.IsUntestable(err) || err != nil && fault.KindOf(err) != fault.Input && !unreachable
}

// proposeFor runs cat in the live Pods only if the user has agreed to a plan, which says so.
func (s *session) proposeFor(ctx context.Context, file *scenarios.File) (_ trial.Proposal, found bool) {
	namespace, _ := s.Cluster.Namespace() // without one, nothing is found
	object := s.Object
	if file != nil {
		namespace, object = cmp.Or(file.Workload.Namespace, namespace), file.Workload.Object
	}
	target, err := deployed.ParseTarget(namespace, object)
	if err != nil || namespace == "" || target.Ends() {
		return trial.Proposal{}, false
	}
	from := survey.Sources{Exec: s.agreed && !s.Cluster.NoExec, File: file, Watched: s.watched, Tried: s.saidYes}
	if s.Untouched != nil {
		from.Earlier = s.Untouched.Pods
	}
	ranked, err := s.survey(ctx, survey.Scope{Namespace: namespace, Only: target}, from)
	if err != nil || len(ranked.Proposals) == 0 {
		return trial.Proposal{}, false
	}
	return ranked.Proposals[0], true
}

// addUntested ends the log once more, so that "plimsoll report" and "plimsoll apply" have the values too.
func addUntested(result *Result, proposal trial.Proposal) error {
	step := result.Report.Result
	step.Result.Untested = &proposal
	log, _, err := runlog.Resume(filepath.Join(result.Folder, reportdir.LogName))
	if err != nil {
		return err
	}
	return errors.Join(log.AppendResult(*step), log.Close())
}

// runWithoutTrials has no hash of a scenario file, so that --resume never takes it for a search to go on with.
func (s *session) runWithoutTrials(proposal trial.Proposal, why error, lack trial.Lack) (*Result, error) {
	workload := scenarios.Workload{Kind: scenarios.Kubernetes, Name: proposal.Name, Replicas: proposal.Replicas}
	workload.Namespace, workload.Object = proposal.Namespace, proposal.Object()
	header := runlog.Header{Command: runlog.Tune, Plimsoll: s.Version, RunID: rand.Text()[:12], Started: proposal.Made}
	header.File.Workload, header.Goal.Before = workload, proposal.Today()
	step := trial.Step{Result: &trial.Result{Outcome: trial.NotMeasured, Why: causeOf(why), Untested: &proposal}}
	step.Result.Lacks = lack
	folder, err := s.Reports.New()
	if err != nil {
		return nil, err
	}
	log, err := runlog.Create(filepath.Join(folder, reportdir.LogName), header)
	if err != nil {
		return nil, err
	}
	report := reportdir.ReportOf(runlog.Contents{Header: header, Result: &step})
	result := &Result{Judgement: trial.Inconclusive, Report: report, Folder: folder}
	return result, errors.Join(log.AppendResult(step), log.Close(), s.Reports.ShowLog(folder, runlog.Tune))
}

// causeOf is the first line of an error, and the first item if that line opens a list.
func causeOf(err error) string {
	cause, rest, _ := strings.Cut(err.Error(), "\n")
	if item, _, _ := strings.Cut(rest, "\n"); strings.HasSuffix(cause, ":") {
		return cause + " " + strings.TrimSpace(item)
	}
	return cause
}

// watchedUsage is what the live Pods have used during the trials.
func (r *run) watchedUsage() (all []trial.LiveUse) {
	for _, l := range r.bed.goal.Limits {
		if use := r.evidence.Live.Usage(l.Limit); use.Amount > 0 {
			all = append(all, use)
		}
	}
	return all
}
