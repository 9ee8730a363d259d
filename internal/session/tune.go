package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/launch"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/untested"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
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
	// From is a saved search, whose result is tested first.
	From      string
	MaxTrials int
	MaxTime   time.Duration
}

// mostVersions limits how many versions one command tests, if others are deployed while it runs.
const mostVersions = 3

// Tune finds requests and limits, and confirms them. The result is nil if no trial could begin, and after a dry run.
func Tune(ctx context.Context, c TuneConfig, ask Ask, listen event.Listener) (*Result, error) {
	s := newSession(c.Config, ask, listen)
	tested, err := s.Read(ctx)
	if err != nil {
		return s.fallBack(ctx, nil, nil, err)
	}
	var result *Result
	search, err := c.newSearch(&tested)
	if err == nil {
		s.FitSavedRoutes(tested)
		result, err = s.tuneDeployedVersion(ctx, &tested, search)
	}
	return s.fallBack(ctx, &tested.File, result, withLoginLack(err, tested.File.Traffic))
}

// tuneDeployedVersion runs the search. If another version is deployed meanwhile, that run ends and keeps its folder,
// and the new version gets a run of its own.
func (s *session) tuneDeployedVersion(ctx context.Context, tested *subject.Subject, c *search) (*Result, error) {
	var last *Result
	for versions := 1; ; versions++ {
		result, err := s.run(ctx, tested, c)
		last = cmp.Or(result, last) // what was measured is reported, also if the next run can't begin
		if !errors.Is(err, deployed.ErrDeployed) || fault.KindOf(err) == fault.Restore || versions == mostVersions {
			return last, err
		}
		s.Tell.Notice(fmt.Sprintf("%v\nThe search starts over: the earlier trials tested another version", err))
		c.resumed = ""
		tested.Unsaved = false
	}
}

// fallBack gives a search that has no values to apply those of production. file is nil if it could not be read.
func (s *session) fallBack(ctx context.Context, file *scenarios.File, result *Result, err error) (*Result, error) {
	ended := untested.Search{
		Reader: s.Reader, File: file, Err: err, Agreed: s.saidYes, Opened: s.opened, Watched: s.watched,
	}
	if result != nil {
		ended.Report = &result.Report
		ended.Folder = result.Folder
	}
	if err = ended.FallBack(ctx); result == nil && ended.Report != nil {
		result = &Result{Judgement: trial.Inconclusive, Report: *ended.Report, Folder: ended.Folder}
	}
	return result, err
}

// search is the command tune.
type search struct {
	TuneConfig
	// resumed is the folder of the search that goes on. It is empty if a new search begins.
	resumed string
	// pods share the load of the file.
	pods int
	// launch is nil unless the load is a multiple of production's peak. sizingTrials have shown that its Pods suffice.
	launch       *launch.Sizing
	sizingTrials []trial.Trial
	// checked are the trials of the check from which the search goes on.
	checked []trial.Trial
}

// newSearch puts the flags of tune over the subject, and returns the search for that subject.
func (c TuneConfig) newSearch(tested *subject.Subject) (*search, error) {
	if err := c.overrideBudget(&tested.File); err != nil {
		return nil, fault.BadInput(err)
	}
	tested.ForSearch(c.Choices)
	search := &search{TuneConfig: c, pods: tested.Pods}
	if c.TestsCopy(tested.File.Workload) && tested.Application == nil { // others get the whole load of a launch
		search.launch = launch.Begin(tested)
	}
	if err := trial.NewGoal(tested.File).CheckEnoughHits(); err != nil {
		return nil, fault.BadInput(err)
	}
	if c.Resume {
		return search, search.findUnfinished(tested)
	}
	return search, nil
}

// overrideBudget puts Start, MaxTrials and MaxTime over the tuning of the file.
func (c TuneConfig) overrideBudget(file *scenarios.File) error {
	saysHowToBegin := c.Start != "" || c.From != ""
	switch {
	case c.Resume && saysHowToBegin:
		return errors.New("--resume continues a search as it was begun; leave out --start and --from, or --resume")
	case !slices.Contains([]scenarios.Start{"", scenarios.Ample, scenarios.Current, scenarios.Conservative}, c.Start):
		return fmt.Errorf("--start: %q given; allowed: ample, current, conservative", c.Start)
	case c.MaxTrials < 0 || c.MaxTime < 0:
		return errors.New("--max-trials and --max-time must be above 0")
	case file.Job != nil && saysHowToBegin:
		return errors.New("the search for a Job begins with generous limits: leave out --start and --from")
	}
	t := &file.Tuning
	t.Start = cmp.Or(c.Start, t.Start)
	t.MaxTrials = cmp.Or(c.MaxTrials, t.MaxTrials)
	t.MaxTime = cmp.Or(c.MaxTime, t.MaxTime)
	return nil
}

func (c *search) plan() opener.Plan {
	p := opener.SearchPlan(c.pods)
	p.Launch = c.launch.Planned()
	return p
}

func (c *search) openLog(ctx context.Context, r *run) (err error) {
	r.contents.Header.Goal.FollowsCheck = c.checked != nil
	if c.From != "" {
		if r.contents.Header.Goal.Earlier, err = earlierResult(c.From, r.bed); err != nil {
			return fault.BadInput(fmt.Errorf("--from: %w", err))
		}
	}
	if c.resumed != "" {
		if err = c.resume(r); !errors.Is(err, deployed.ErrDeployed) {
			return err
		}
		r.Tell.Notice(err.Error())
	}
	if c.sizingTrials, err = c.launch.FindPods(ctx, r.forLaunch()); err != nil {
		return err
	}
	return r.newLog()
}

func (c *search) runTrials(ctx context.Context, r *run) (Result, error) {
	trials, last, err := c.runSearch(ctx, r)
	values := last.Result
	r.decideMembers(ctx, values)
	if err == nil && ctx.Err() == nil {
		var above *trial.Trial
		if above, err = r.tryAbovePeak(ctx, &last); above != nil && above.Verdict.Judgement != trial.Pass {
			trials = append(trials, *above) // the leak test then takes new replicas
		}
	}
	if err == nil {
		err = r.testForLeaks(ctx, trials, values)
		last.Reason = values.Why
	}
	r.watched = r.watchedUsage()
	values.Lacks = r.lackOf(values.Verified, trials)
	if own := r.bed.OwnCalls; own != nil && *own != "" {
		values.Warnings = append(values.Warnings, *own)
	}
	if len(values.Unsettled) > 0 && values.Leak == nil {
		values.Why += howToGoOn(r.goal().Tuning, trials)
		last.Reason = values.Why
	}
	err = errors.Join(err, r.decideSearch(ctx, trials, values))
	if err == nil {
		err = launch.TryWholeLoad(ctx, r.forLaunch(), values)
	}
	err = errors.Join(err, r.record(event.TrialsEnded{Result: &last}))
	r.contents.Header.Machine = r.bed.Machine()
	judgement := judgeSearch(*values)
	if err == nil && judgement == trial.Pass {
		judgement, err = r.coexist(ctx, *values)
	}
	if err != nil {
		judgement = trial.Inconclusive
	}
	return Result{Judgement: judgement, Report: reportdir.ReportOf(r.contents)}, err
}

// runSearch runs the trials that the tuner chooses. The last step has a result, even if an error has ended the trials.
func (c *search) runSearch(ctx context.Context, r *run) (trials []trial.Trial, last trial.Step, err error) {
	goal := r.goal()
	known := r.resumedTrials(ctx)
	record := func(t trial.Trial) error {
		known = append(known, t)
		if err := r.record(event.TrialEnded{Trial: t, Next: new(tuner.Decide(goal, known))}); err != nil {
			return err
		}
		if lengths, left := fittedText(goal, r.contents.Trials); lengths != "" {
			r.Tell.Detail(lengths)
			r.Tell.Status(left)
		}
		return nil
	}
	// These had the load of the search, so they are its first trials.
	for _, t := range slices.Concat(c.sizingTrials, tuner.FromCheck(goal, c.checked)) {
		err = errors.Join(err, record(t))
	}
	if trials = slices.Clip(known); err == nil {
		trials, last, err = tuner.Search(ctx, goal, trials, r, r.bed.Clock, record)
	}
	switch {
	case last.Result != nil:
	case ctx.Err() != nil:
		last = tuner.Abandon(goal, trials, "interrupted")
	default:
		last = tuner.Abandon(goal, trials, err.Error())
		last.Result.ByError = true
	}
	return trials, last, err
}

// decideMembers reviews each workload of an application that has new values, and makes the result from their parts.
func (r *run) decideMembers(ctx context.Context, values *trial.Result) {
	a := r.goal().Application
	if a == nil {
		return
	}
	for i, m := range r.members {
		if part := &values.Parts[i]; part.Outcome != trial.Kept {
			m.contents.Trials = a.Trials(i, r.contents.Trials)
			v := m.reviewValues(ctx, m.contents.Trials, part)
			v.addedPods = m.fitAutoscalers(part)
			v.decideValues(part)
		}
	}
	*values = a.Result(values.Parts)
}

// decideSearch reviews the values that the tuner has found, and decides whether they stay confirmed. The error has
// ended the soak with other settings of the runtimes.
func (r *run) decideSearch(ctx context.Context, trials []trial.Trial, values *trial.Result) error {
	v := r.reviewValues(ctx, trials, values)
	v.addedPods = r.fitAutoscalers(values)
	warnings, notes := r.remarks()
	values.Warnings = append(values.Warnings, warnings...)
	values.Notes = append(values.Notes, notes...)
	err := r.tryAdvice(ctx, values)
	v.lacksAdviceSoak = err != nil
	v.decideValues(values)
	for i := range values.Parts {
		review{application: values}.decideValues(&values.Parts[i])
	}
	return err
}

// forLaunch returns what a launch needs of the run.
func (r *run) forLaunch() launch.Run {
	return launch.Run{
		Subject: r.subject, Bed: r.bed, Log: &r.contents, Tell: r.Tell, Runner: r, SetLoad: r.setLoad,
		RunExtra: r.runExtra,
	}
}
