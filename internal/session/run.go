package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

// command is what differs between Tune, Check, Capacity and Envelope.
type command interface {
	// plan says what the trials will do, before anything is touched.
	plan() opener.Plan
	// openLog completes the goal, and then makes or continues the log of r.
	openLog(ctx context.Context, r *run) error
	// runTrials runs the trials and decides. It returns a result even with an error, so what was measured is reported.
	runTrials(ctx context.Context, r *run) (Result, error)
}

// run is a command on one workload, with its log.
type run struct {
	*session
	subject *subject.Subject
	plan    opener.Plan
	bed     *testbed.Testbed
	// folder holds the log. contents are what the log holds so far.
	folder   string
	log      *runlog.Log
	contents runlog.Contents
	// evidence reads production, and keeps the readings.
	evidence *evidence.Collector
	// history is the usage that Prometheus has recorded. It is empty unless the run compares with production.
	history live.History
	// isLikeLive is true once a trial has shown that the copy does the work of the live Pods.
	isLikeLive bool
	// spared has the containers that get no signal any more. See sparingRunner.
	spared sync.Map
	// members has a run for each workload of an application.
	members []*run
}

// run takes a command from its plan to its report. The result is nil if no trial could begin.
func (s *session) run(ctx context.Context, tested *subject.Subject, c command) (result *Result, err error) {
	defer func() {
		result = redact.Value(s.Secrets, result)
		err = s.Secrets.Error(err)
	}()
	if tested.InCluster() && !s.Uncompared { // this may ask a question, so it comes before the plan
		s.FindPrometheus(ctx, tested.File.Workload)
	}
	plan := c.plan()
	o := opener.Opener{Config: s.Config, Tell: s.Tell, Secrets: s.Secrets, Confirm: s.confirm, Again: s.opened}
	bed, err := o.Open(ctx, *tested, plan)
	if errors.Is(err, cluster.ErrDryRun) {
		s.Tell.Notice(err.Error())
		return nil, nil
	}
	if err != nil {
		return nil, s.WithCommandThatBrings(err, string(plan.Command), *tested)
	}
	s.opened = true
	return s.runOn(ctx, bed, tested, c)
}

// runOn is the rest of a run once its workload is ready. It restores the workload on every way out.
func (s *session) runOn(ctx context.Context, bed *testbed.Testbed, tested *subject.Subject, c command,
) (_ *Result, err error) {
	defer func() { err = errors.Join(err, bed.Close()) }()
	r := s.newRun(tested, c.plan(), bed)
	if s.Learned != nil { // the trials may write the scenario file again, with fewer routes
		defer s.SaveHosts(tested, bed.AcceptedHosts)
	}
	if err := r.makeGoal(ctx); err != nil {
		return nil, err
	}
	if err := c.openLog(ctx, r); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.log.Close()) }()
	began := event.Began{Command: r.plan.Command, Report: reportdir.ReportOf(r.contents)}
	began.Budget = cmp.Or(r.plan.Budget, r.goal().Tuning.MaxTime)
	if err := r.record(began); err != nil {
		return nil, err
	}
	result, err := c.runTrials(ctx, r)
	_ = bed.Close() // before the listeners, which may wait; the deferred call returns the same error
	result.Folder = r.folder
	result.File = tested.Path
	return &result, errors.Join(err, r.record(event.Finished{Report: result.Report}))
}

// newRun returns a run on bed that has read nothing of production yet.
func (s *session) newRun(tested *subject.Subject, plan opener.Plan, bed *testbed.Testbed) *run {
	return &run{session: s, subject: tested, plan: plan, bed: bed, evidence: s.newCollector(tested, bed)}
}

// goal returns the goal that the run log keeps.
func (r *run) goal() trial.Goal { return r.contents.Header.Goal }

// remarks returns the warnings and the notes that say what the result lacks, whatever its trials have measured.
func (r *run) remarks() (warnings, notes []string) {
	warnings = r.bed.Warnings
	if r.bed.OutsideCalls != nil {
		warnings = slices.Concat(warnings, r.bed.OutsideCalls())
	}
	if r.Learned == nil {
		return warnings, r.bed.Notes
	}
	return slices.Concat(warnings, r.Learned.Warnings()), slices.Concat(r.bed.Notes, r.Learned.Notes())
}
