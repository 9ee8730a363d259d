package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

// command is what differs between Tune, Check and Capacity.
type command interface {
	// plan says what the trials will do, before anything is touched.
	plan() plan
	// openLog refuses earlier results that don't fit the workload, and then makes or continues the log of r.
	openLog(r *run) error
	// runTrials returns a result even with an error: what was measured is reported.
	runTrials(ctx context.Context, r *run) (Result, error)
}

type plan struct {
	cluster.Trials
	command runlog.Command
	// url: the command can test a service that it only sends hits to.
	url bool
	// before: it measures the version before, within another run.
	before bool
}

// run is a command on one workload, with its log.
type run struct {
	*session
	subject subject
	bed     *testbed
	folder  string
	log     *runlog.Log
	// contents are what the log holds so far.
	contents runlog.Contents
	// evidence reads production, and keeps the readings.
	evidence *evidence.Collector
	// history is the usage that Prometheus has recorded. It is empty unless the run compares with production.
	history live.History
	// members has a run for each workload of an application.
	members []*run
}

func (s *session) newRun(subject subject, bed *testbed) *run {
	return &run{session: s, subject: subject, bed: bed, evidence: s.newCollector(subject, bed)}
}

// run has no result if it ended before its first trial could begin.
func (s *session) run(ctx context.Context, subject subject, c command) (result *Result, err error) {
	defer func() { result, err = redact.Value(s.secrets, result), s.secrets.Error(err) }()
	s.fitSaved(subject, c.plan())
	for {
		if err := s.refit(&subject); err != nil {
			return nil, err
		}
		result, err = s.openAndRun(ctx, subject, c)
		if s.learned == nil || !s.learned.NeedsRestart || result == nil || fault.KindOf(err) == fault.Restore {
			return result, err
		}
		if len(result.Report.Trials) > 0 { // a resumed search goes on in its log
			continue
		}
		if err := os.RemoveAll(result.Folder); err != nil {
			return nil, err
		}
	}
}

func (s *session) openAndRun(ctx context.Context, subject subject, c command) (*Result, error) {
	if w := subject.file.Workload; s.kindOf(w).deployed && !s.Uncompared { // it may ask, so it comes before the plan
		s.findPrometheus(ctx, w)
	}
	bed, err := s.open(ctx, subject, c.plan())
	if errors.Is(err, cluster.ErrDryRun) {
		s.tell.Notice(err.Error())
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s.agreed = true
	return s.runOn(ctx, bed, subject, c)
}

// runOn restores the workload on every way out.
func (s *session) runOn(ctx context.Context, bed *testbed, subject subject, c command) (_ *Result, err error) {
	defer func() { err = errors.Join(err, bed.close()) }()
	r, p := s.newRun(subject, bed), c.plan()
	switch err := bed.goal.CheckEnoughHits(); { // a copy may get only a share of the file's load
	case err != nil && p.command == runlog.Tune:
		return nil, fault.BadInput(err)
	case err != nil && p.command == runlog.Check: // a check can still fail, as by a kill
		s.tell.Notice("This check can't pass: " + err.Error())
	}
	if s.learned != nil {
		bed.runner = fitting{bed.runner, r}
		bed.warnings = append(bed.warnings, s.learned.Warnings()...)
		bed.notes = append(bed.notes, s.learned.Notes()...)
	} else {
		subject.save(s.tell)
	}
	if err := r.readRequestCost(ctx, p); err != nil {
		return nil, err
	}
	if err := r.readLiveUsage(ctx, p); err != nil {
		return nil, fault.BadInput(err)
	}
	bed.goal.Release = r.describeRelease(ctx)
	bed.goal.Launch = p.Launch
	r.contents.Header = r.newHeader(p.command)
	r.contents.Header.File = redact.Value(s.secrets, r.contents.Header.File)
	r.openMembers(ctx)
	if r.comparesWithProduction(p) {
		bed.runner = withLiveFacts{bed.runner, r}
	}
	if r.comparesCopy(p) {
		bed.runner = &comparing{Runner: bed.runner, run: r}
	}
	if p.Launch != nil {
		bed.runner = sizingLaunch{bed.runner, r}
	}
	if err := c.openLog(r); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.log.Close()) }()
	budget := cmp.Or(p.Budget, r.contents.Header.Goal.Tuning.MaxTime)
	if err := r.record(event.Began{Command: p.command, Report: reportdir.ReportOf(r.contents), Budget: budget, Before: p.before}); err != nil {
		return nil, err
	}
	result, err := c.runTrials(ctx, r)
	_ = bed.close() // before the listeners, which may wait; the deferred call returns the same error
	result.Folder, result.File = r.folder, subject.path
	return &result, errors.Join(err, r.record(event.Finished{Report: result.Report}))
}

// record tells an event that the log keeps. It is on the disk before any other listener hears of it.
func (r *run) record(e event.Event) error { return event.All(r.filtered(r.writeLog), r.tell)(e) }

// measure runs trials that change no limit, within budget. The error says why they ended early.
func (r *run) measure(ctx context.Context, budget time.Duration, trials trialLoop) ([]trial.Trial, error) {
	if !r.bed.simulated {
		limited, cancel := context.WithTimeoutCause(ctx, budget, fmt.Errorf("the time ran out (--max-time %v)", budget))
		defer cancel()
		ctx = limited
	}
	all, err := trials(ctx, r.bed.runner, r.bed.clock, func(t trial.Trial) error { return r.record(event.TrialEnded{Trial: t}) })
	r.contents.Header.Machine = r.bed.machine()
	return all, errors.Join(err, r.record(event.TrialsEnded{}))
}

type trialLoop func(context.Context, trial.Runner, func() time.Duration, trial.Recorder) ([]trial.Trial, error)

func moreTime() fault.Remedy { return fault.Remedy{Flag: "--max-time", Text: "; raise --max-time"} }
