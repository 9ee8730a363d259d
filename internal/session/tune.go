package session

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// TuneConfig is for a search. Zero Start, MaxTrials and MaxTime leave those of the file in force.
type TuneConfig struct {
	Config
	// Resume continues the newest unfinished search of the same file.
	Resume bool
	Start  scenarios.Start
	// CPURequest replaces tuning.cpu_request, unless it is empty.
	CPURequest scenarios.CPURequest
	// From is a saved search, whose result is tested first.
	From      string
	MaxTrials int
	MaxTime   time.Duration
}

// mostSearches limits how often a search starts over because another version was deployed.
const mostSearches = 3

// Tune finds requests and limits, and confirms them. The result is nil if no trial could begin, and after a dry run.
func Tune(ctx context.Context, c TuneConfig, ask Ask, listen event.Listener) (*Result, error) {
	if err := c.CheckMemoryFlags(); err != nil {
		return nil, err
	}
	s := newSession(c.Config, ask, listen)
	subject, err := s.readSubject(ctx)
	if err != nil {
		return s.withProductionsValues(ctx, nil, nil, err)
	}
	c.overrideMemory(subject.tunings())
	result, err := s.tune(ctx, c, subject)
	return s.withProductionsValues(ctx, &subject.file, result, withLack(err, subject.file.Traffic))
}

func (s *session) tune(ctx context.Context, c TuneConfig, subject subject) (_ *Result, err error) {
	c.planLaunch(&subject)
	if err := errors.Join(c.override(&subject.file.Tuning), c.overrideCPURequest(&subject)); err != nil {
		return nil, fault.BadInput(err)
	}
	if subject.work().runsToEnd && (c.Start != "" || c.From != "") {
		return nil, fault.BadInput(errors.New("the search for a Job begins with generous limits: leave out --start and --from"))
	}
	subject.forSearch()
	if err := trial.NewGoal(subject.file).CheckEnoughHits(); err != nil {
		return nil, fault.BadInput(err)
	}
	search := &search{TuneConfig: c, pods: subject.pods, launch: subject.launch}
	if c.Resume {
		if search.resumed, err = c.Reports.Unfinished(subject.hash()); err != nil {
			return nil, err
		}
		if log, err := runlog.Open(filepath.Join(search.resumed, reportdir.LogName)); err == nil { // resuming reports the error
			subject.application.resume(log.Header.Goal.Application)
			subject.launch.resume(&subject, log.Header.Goal)
			if err := c.resumeMemory(&subject, log.Header.Goal); err != nil {
				return nil, err
			}
			// The Pods of the run get their deadlines before the log is continued.
			subject.file.Tuning.MaxTime = cmp.Or(c.MaxTime, log.Header.Goal.Tuning.MaxTime)
			subject.file.Tuning.MaxTrials = cmp.Or(c.MaxTrials, log.Header.Goal.Tuning.MaxTrials) // the plan of a Job promises it
		}
	}
	var last *Result
	for searches := 1; ; searches++ {
		result, err := s.run(ctx, subject, search)
		for errors.Is(err, errOtherShare) && fault.KindOf(err) != fault.Restore {
			if err := os.RemoveAll(result.Folder); err != nil {
				return nil, err
			}
			s.again = true
			subject.unsaved = false
			subject.launch.share(&subject)
			result, err = s.run(ctx, subject, search)
		}
		last = cmp.Or(result, last) // what was measured is reported, also if the next search can't begin
		if !errors.Is(err, deployed.ErrDeployed) || fault.KindOf(err) == fault.Restore || searches == mostSearches {
			return last, err
		}
		s.tell.Notice(fmt.Sprintf("%v\nThe search starts over: the earlier trials tested another version", err))
		search.resumed, s.again, subject.unsaved = "", true, false
	}
}

// override puts the config over the file's tuning section.
func (c TuneConfig) override(t *scenarios.Tuning) error {
	switch {
	case c.Resume && (c.Start != "" || c.From != ""):
		return errors.New("--resume continues a search as it was begun; leave out --start and --from, or --resume")
	case !slices.Contains([]scenarios.Start{"", scenarios.Ample, scenarios.Current, scenarios.Conservative}, c.Start):
		return fmt.Errorf("--start: %q given; allowed: ample, current, conservative", c.Start)
	case c.MaxTrials < 0 || c.MaxTime < 0:
		return errors.New("--max-trials and --max-time must be above 0")
	}
	t.Start, t.MaxTrials, t.MaxTime = cmp.Or(c.Start, t.Start), cmp.Or(c.MaxTrials, t.MaxTrials), cmp.Or(c.MaxTime, t.MaxTime)
	return nil
}

// overrideCPURequest puts c.CPURequest over the tuning of each workload.
func (c TuneConfig) overrideCPURequest(s *subject) error {
	if !slices.Contains([]scenarios.CPURequest{"", scenarios.WarmUsage, scenarios.FullNode}, c.CPURequest) {
		return fmt.Errorf("--cpu-request: %q given; allowed: warm, full-node", c.CPURequest)
	}
	for _, t := range s.tunings() {
		t.CPURequest = cmp.Or(c.CPURequest, t.CPURequest)
	}
	s.given += shell.Flag("--cpu-request", string(c.CPURequest))
	return nil
}

type search struct {
	TuneConfig
	// resumed is the folder of the search that goes on; empty: a new one begins.
	resumed string
	// pods share the load of the file.
	pods int
	// launch is nil unless the load is a multiple of production's peak.
	launch *launch
}

func (c *search) plan() plan {
	trials := cluster.Trials{Search: true, Replicas: c.pods, Expect: expectSearch, Launch: c.launch.planned()}
	if c.launch != nil {
		trials.Replicas = c.launch.today
	}
	return plan{command: runlog.Tune, Trials: trials}
}

func expectSearch(g trial.Goal) cluster.Estimate {
	trials, load := tuner.Expect(g)
	return cluster.Estimate{Trials: trials, Time: min(load+time.Duration(trials)*cluster.AroundTrial(g), g.Tuning.MaxTime)}
}

func (c *search) openLog(r *run) (err error) {
	if c.From != "" {
		if r.contents.Header.Goal.Earlier, err = earlierResult(c.From, r.bed); err != nil {
			return fault.BadInput(fmt.Errorf("--from: %w", err))
		}
	}
	if c.resumed != "" {
		if err = c.resume(r); !errors.Is(err, deployed.ErrDeployed) {
			return err
		}
		r.tell.Notice(err.Error())
	}
	return r.newLog()
}

func (c *search) runTrials(ctx context.Context, r *run) (Result, error) {
	goal, known := r.contents.Header.Goal, r.resumedTrials(ctx)
	trials, last, err := tuner.Search(ctx, goal, slices.Clip(known), r.bed.runner, r.bed.clock, func(t trial.Trial) error {
		known = append(known, t)
		next := tuner.Decide(goal, known)
		if err := r.record(event.TrialEnded{Trial: t, Next: &next}); err != nil {
			return err
		}
		if lengths, left := fittedText(goal, r.contents.Trials); lengths != "" {
			r.tell.Detail(lengths)
			r.tell.Status(left)
		}
		return nil
	})
	switch {
	case last.Result != nil:
	case ctx.Err() != nil:
		last = tuner.Abandon(goal, trials, "interrupted")
	default:
		last = tuner.Abandon(goal, trials, err.Error())
		last.Result.ByError = true
	}
	r.watched, last.Result.Lacks = r.watchedUsage(), r.lackOf(last.Result.Verified, trials)
	if own := r.bed.ownCalls; own != nil && *own != "" {
		last.Result.Warnings = append(last.Result.Warnings, *own)
	}
	r.finishMembers(ctx, last.Result)
	if len(last.Result.Unsettled) > 0 {
		last.Result.Why += c.howToGoOn(r, trials)
		last.Reason = last.Result.Why
	}
	r.finish(ctx, trials, recommended{last.Result})
	r.fitAutoscalers(last.Result, max(r.subject.pods, 1)*goal.Replicas)
	last.Result.Warnings, last.Result.Notes = append(last.Result.Warnings, r.bed.warnings...), append(last.Result.Notes, r.bed.notes...)
	if untested := r.tryAdvice(ctx, last.Result); untested != nil {
		unconfirm(last.Result, "a setting of the runtime contradicts these limits, and the soak with another setting did not finish")
		err = errors.Join(err, untested)
	}
	if err == nil {
		err = r.tryLaunch(ctx, last.Result)
	}
	err = errors.Join(err, r.record(event.TrialsEnded{Result: &last}))
	r.contents.Header.Machine = r.bed.machine()
	judgement := judgeSearch(*last.Result)
	if err == nil && judgement == trial.Pass {
		judgement, err = r.coexist(ctx, *last.Result)
	}
	if err != nil {
		judgement = trial.Inconclusive
	}
	return Result{Judgement: judgement, Report: reportdir.ReportOf(r.contents)}, err
}

// howToGoOn names the command whose soak may last twice as long as the last one. It is empty unless the budget ended that soak.
func (c *search) howToGoOn(r *run, trials []trial.Trial) string {
	var soak trial.Trial
	for _, t := range trials {
		if t.Step.Soak() {
			soak = t
		}
	}
	tuning := r.contents.Header.Goal.Tuning
	spent := tuner.Counted(trials)
	if soak.Step.Settle == nil || len(soak.Observation.Kills) > 0 && spent < tuning.MaxTrials {
		return ""
	}
	flags := fmt.Sprintf("--resume --max-time %.0fm", (tuning.MaxTime + 2*soak.Elapsed + 10*time.Minute).Round(10*time.Minute).Minutes())
	if spent+soaksToGoOn > tuning.MaxTrials {
		flags += fmt.Sprintf(" --max-trials %d", spent+soaksToGoOn)
	}
	return ". To go on with a longer soak, run the same command with " + flags
}

// soaksToGoOn are the long soak, the one that confirms, and one to spare.
const soaksToGoOn = 3

// fitAutoscalers completes the result with what its autoscalers need, as they were when the search began. pods share the stated load.
func (r *run) fitAutoscalers(result *trial.Result, pods int) {
	var around autoscaling.Snapshot
	measured := autoscaling.FromTrials(r.contents.Header.File, r.contents.Trials, *result)
	if measured != nil && json.Unmarshal(r.contents.Header.Around, &around) == nil {
		set := autoscaling.Fit(around, measured)
		result.Autoscalers, result.Conflicts = set.Changes, set.Conflicts
		if result.Verified {
			result.Kept = autoscaling.KeptPods(around, measured, pods)
			r.replayHistory(result, around, measured)
		}
	}
}

// replayHistory confirms no values with which the HPA would run more Pods than it did.
func (r *run) replayHistory(result *trial.Result, around autoscaling.Snapshot, values *autoscaling.Measured) {
	if played := survey.Replay(r.history, around, values); played.AddsPods() {
		const why = "the trials passed, but on the usage in its history the HPA would run up to %s more than it did"
		added := max(played.Added, int(math.Ceil(played.After-played.Before)))
		unconfirm(result, fmt.Sprintf(why, units.Count(added, "Pod")))
	}
}

func judgeSearch(r trial.Result) trial.Judgement {
	switch {
	case r.Verified && r.Breaks():
		return trial.Fail
	case r.Verified && r.Launch != nil:
		return r.Launch.Verdict()
	case r.Verified:
		return trial.Pass
	case r.Outcome == trial.Infeasible, r.Outcome == trial.Unexplained:
		return trial.Fail
	}
	return trial.Inconclusive
}

// coexist runs the trial with autoscalers at the confirmed result. It passes if there is none to run. A resumed search keeps its verdict,
// unless that was doubtful.
func (r *run) coexist(ctx context.Context, result trial.Result) (trial.Judgement, error) {
	measured := autoscaling.FromTrials(r.contents.Header.File, r.contents.Trials, result)
	if r.bed.coexist == nil || measured == nil {
		return trial.Pass, nil
	}
	if measured.LeavesToVPA(r.bed.snapshot()) {
		r.tell.Notice("no trial with the autoscalers runs, because the VPA keeps setting the values; " +
			"--coexistence suggested tests one that is bounded")
		return trial.Pass, nil
	}
	var verdict autoscaling.Coexistence
	if json.Unmarshal(r.contents.Coexistence, &verdict) != nil || verdict.Judgement == trial.Inconclusive {
		if verdict = r.bed.coexist(ctx, *measured); verdict.Judgement == "" {
			return trial.Pass, nil // no autoscaler
		}
	}
	return verdict.Judgement, r.record(event.Coexisted{Verdict: verdict})
}
