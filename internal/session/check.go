package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// CheckConfig is for trials at the limits that the workload has.
type CheckConfig struct {
	Config
	// Baseline is a saved check or search, to compare with. OtherMachine allows one from another kind of machine.
	Baseline     string
	OtherMachine bool
	// BaselineIfItFits goes on without a baseline of another load or machine, instead of refusing it.
	BaselineIfItFits bool
	// Before is the checkout or the scenario file of the version before, and BeforeImages are the images of that
	// version. See subject.Reader.ReadBefore.
	Before       string
	BeforeImages []string
	// Diff, unless it is empty, lets a search follow if a release needs higher values. That file then gets their diff.
	Diff string
	// MakeDiff is needed with Diff. The command sets it to gitops.Diff, so that a run imports no editor of Git.
	MakeDiff func(
		ctx context.Context, source, report string, set render.SetFlags, lookupEnv func(string) (string, bool),
	) (string, error)
	// FailOnTooLarge fails the check if a request or limit is far above what was used.
	FailOnTooLarge bool
	// MaxTime limits all trials; 0: baseline.DefaultTime.
	MaxTime time.Duration
}

// Check tests whether a workload holds its load at its present limits. With Diff, a search may follow once the check
// has ended. The result is nil if no trial could begin, and after a dry run.
func Check(ctx context.Context, c CheckConfig, ask Ask, listen event.Listener) (*Result, error) {
	s := newSession(c.Config, ask, listen)
	tested, err := s.Read(ctx)
	if err != nil {
		return nil, err
	}
	if s.Next != nil {
		c.Config = s.Config // which names the workload of the manifests
		tested.DropGuessedLatency()
	} else if c.Diff != "" {
		return nil, fault.BadInput(errors.New("--diff is for a release: name its manifests, or use --set-image"))
	}
	check := &check{CheckConfig: c, pods: tested.Pods}
	if c.Baseline == "" || c.Before != "" { // a baseline alone takes the place of the deployed version
		if check.before, err = s.ReadBefore(ctx, c.Before, c.BeforeImages, tested); err != nil {
			return nil, err
		}
	}
	if err := check.prepare(s, tested.File); err != nil {
		return nil, err
	}
	result, err := s.run(ctx, &tested, check)
	if err == nil && result != nil && c.Diff != "" && result.Report.Check.NeedsHigherValues(result.Report.Trials) {
		err = s.Secrets.Error(c.findHigherValues(ctx, s, tested, result))
	}
	return result, withLoginLack(s.ForPullRequest(err, tested.Path), tested.File.Traffic)
}

// check is the command check.
type check struct {
	CheckConfig
	// pods share the load of the file.
	pods int
	// earlier is the stored baseline, or nil if there is none.
	earlier *reports.Run
	before  subject.Before
}

// prepare does all that needs no workload, so that nothing is touched if it fails.
func (c *check) prepare(s *session, file scenarios.File) error {
	goal := trial.NewGoal(file)
	c.MaxTime = cmp.Or(c.MaxTime, baseline.DefaultTime(c.goal(goal)))
	if least := baseline.LeastTime(c.goal(goal)); c.MaxTime <= least {
		err := fmt.Errorf("the time limit is %v, but the trials of this file need more than %v", c.MaxTime, least)
		return fault.WithRemedy(fault.BadInput(err), fault.Remedy{Flag: "--max-time", Text: "; raise --max-time"})
	}
	if c.Baseline != "" && c.before.Name != "" && c.Next != nil {
		s.Tell.Notice("--baseline is not used: the base version is tested in a copy of its own")
	} else if c.Baseline != "" {
		if file.Workload.Kind == scenarios.Kubernetes {
			goal.Replicas = 0 // the object has them
		}
		earlier, err := reportdir.ReadBaseline(c.Baseline)
		if c.earlier = &earlier; err == nil {
			err = c.sameLoad(goal, file.Workload.Kind == scenarios.Simulated)
		}
		if err := c.dropBaseline(err, s.Tell); err != nil {
			return err
		}
	}
	return c.Reports.Create()
}

// dropBaseline goes on without a baseline that does not fit, if the version before can take its place. Otherwise it returns why.
func (c *check) dropBaseline(why error, tell event.Listener) error {
	if why == nil {
		return nil
	}
	why = fmt.Errorf("--baseline: %w", why)
	if (c.Before == "" || c.Before == subject.NoVersionBefore) && !c.BaselineIfItFits {
		return why
	}
	tell.Notice(why.Error() + "; nothing is compared with it")
	c.earlier = nil
	return nil
}

// sameLoad refuses a baseline that says nothing of a workload with this goal. Another load is not the user's mistake.
func (c *check) sameLoad(goal trial.Goal, simulated bool) error {
	if goal.Job != nil {
		return fault.BadInput(errors.New("a Job is judged by its duration, and not compared with a baseline; use --max-duration"))
	}
	if c.earlier.Simulated != simulated {
		return fault.BadInput(fmt.Errorf("%s and this workload are not both simulated, or both real", c.Baseline))
	}
	if how := baseline.OtherLoad(c.earlier.Goal, goal); how != "" {
		return fmt.Errorf("%s was measured under another load than this file has: %s; make a new one with \"plimsoll check\" without --baseline", c.Baseline, how)
	}
	return nil
}

// otherMachine says how the baseline's machine differs from that of b; empty if it doesn't, or that does not matter.
func (c *check) otherMachine(b *testbed.Testbed) string {
	if c.earlier == nil || b.Simulated || c.OtherMachine || c.nodesUnknown(b) {
		return ""
	}
	return baseline.OtherMachine(c.earlier.Machine, b.Machine())
}

// nodesUnknown is true if both ran in a cluster, and one of the two users may not read nodes.
func (c *check) nodesUnknown(b *testbed.Testbed) bool {
	return c.earlier != nil && b.Nodes != nil && c.earlier.Machine.Kernel == "" &&
		(c.earlier.Machine.Cores == 0 || b.Machine().Cores == 0)
}

// isFirst reports whether the user wants a first answer about a workload.
func (c *check) isFirst() bool {
	return c.NamesWorkload() && c.Baseline == "" && c.Next == nil && c.before.Name == ""
}

// goal returns the goal of the check of a workload with the goal g, and chooses the kind of that check.
func (c *check) goal(g trial.Goal) baseline.Goal {
	goal := baseline.Goal{Goal: g, Versus: c.before.VersionBefore, FailOnTooLarge: c.FailOnTooLarge, MaxTime: c.MaxTime}
	switch {
	case g.Job != nil:
		goal.Kind = baseline.Job{Once: c.isFirst()}
	case c.isFirst():
		goal.Kind = baseline.Quick{}
	case c.earlier != nil:
		stored := baseline.Stored{Goal: c.earlier.Goal, Trials: reportdir.Comparable(*c.earlier)}
		_, stored.LeakTrials = baseline.SplitOffLeakTest(c.earlier.Trials)
		goal.Kind = stored
	case c.Next != nil:
		goal.Kind = baseline.Release{}
	default:
		goal.Kind = baseline.Repeated{}
	}
	return goal
}

func (c *check) plan() opener.Plan {
	expect := func(g trial.Goal) cluster.Estimate {
		trials, load := baseline.Expect(c.goal(g))
		estimate := cluster.Estimate{Trials: trials, Time: load + time.Duration(trials)*cluster.AroundTrial(g)}
		estimate.TestsLeaks = g.Shaped && g.Job == nil && g.MayGoOn(g.Tuning.Confirm) && !c.isFirst()
		return estimate
	}
	trials := cluster.Trials{Budget: c.MaxTime, Replicas: c.pods, Expect: expect}
	planSecondCopy(&trials, c.before)
	return opener.Plan{Command: runlog.Check, Trials: trials}
}

func (c *check) openLog(_ context.Context, r *run) error {
	if c.earlier != nil {
		err := c.sameLoad(r.bed.Goal, r.bed.Simulated)
		if how := c.otherMachine(r.bed); err == nil && how != "" {
			err = fmt.Errorf("%s was measured on another kind of machine: %s; measure one here, or compare them anyway with --allow-other-machine", c.Baseline, how)
		}
		if err := c.dropBaseline(err, r.Tell); err != nil {
			return err
		}
	}
	return r.newLog()
}

// runTrials measures both versions, and then concludes, even if an error has ended the trials.
func (c *check) runTrials(ctx context.Context, r *run) (Result, error) {
	second := secondCopy{tested: r, before: &c.before}
	m := baseline.Measurement{Goal: c.goal(r.bed.Goal), Say: r.Tell.Notice}
	m.OpenBefore = func() (baseline.Version, error) { return second.open(ctx) }
	isNewService := r.bed.Deployed != nil && !r.bed.Version.Deployed
	if c.before.Name == subject.DeployedVersion && isNewService {
		m.Versus.Stage = baseline.Absent
	} else if c.before.Name != "" && r.fitsSecondCopy(c.before) {
		m.Versus.Stage = baseline.Beside
	}
	trials, stopped := r.measure(ctx, c.MaxTime, m.RunTested)

	var closing sync.WaitGroup
	closing.Go(m.CloseBefore)
	report := reportdir.ReportOf(r.contents)
	warnings, notes := r.remarks()
	atTheirRates, _ := baseline.SplitOffLeakTest(trials)
	report.Warnings = slices.Concat(warnings, trial.Warnings(atTheirRates...))
	review := r.reviewReport(ctx, atTheirRates, &report)
	isRestored := r.bed.Close() == nil // the run reports that error at its end
	closing.Wait()
	stopped = errors.Join(stopped, c.checkNodesOfBaseline(r))
	now := c.goal(r.bed.Goal) // the trials may have changed the routes, or have ruled the baseline out
	m.Goal.Goal = now.Goal
	m.Kind = now.Kind
	if stopped == nil && isRestored {
		m.RunBefore(ctx, trials)
		warnings, notes = r.remarks() // the second copy may have had other peers
		report.Warnings = lists.AppendNew(report.Warnings, warnings...)
	}

	verdict := baseline.Conclude(m.Goal, trials, stopped)
	verdict.Notes = slices.Concat(verdict.Notes, warnings, notes)
	report.Check = &verdict
	report.Before = m.Versus.Trials
	c.describe(r, &report)
	if doubt := review.doubt(); len(report.Before) == 0 {
		review.decideJudgement(&verdict.Judgement, &verdict.Why)
	} else if doubt != "" { // it holds for the version before too
		verdict.Notes = append(verdict.Notes, doubt)
	}
	err := errors.Join(stopped, m.Unrestored, second.saveLog(report.Before))
	return Result{Judgement: verdict.Judgement, Report: report}, err
}

// checkNodesOfBaseline drops or refuses a baseline from another kind of node, which is known only once Pods have run.
func (c *check) checkNodesOfBaseline(r *run) error {
	how := c.otherMachine(r.bed)
	if how == "" {
		return nil
	}
	if !c.BaselineIfItFits {
		return fmt.Errorf("--baseline: the Pods ran on another kind of node: %s", how)
	}
	c.earlier = nil
	r.Tell.Notice("--baseline: the Pods ran on another kind of node, so nothing is compared with it: " + how)
	return nil
}

// describe adds to the report of a check what its trials do not say, and the command that may follow.
func (c *check) describe(r *run, report *reports.Run) {
	verdict := report.Check
	if r.bed.Agreement.Sharing.IsFenced() && r.bed.OutsideCalls != nil && verdict.Change != nil {
		verdict.Change.OutsideFence = strings.Join(r.bed.OutsideCalls(), "; ")
	}
	if lack := r.lackOf(verdict.Judgement == trial.Pass, report.Trials); lack != trial.LacksData {
		verdict.Lacks = lack // check has no flag for data
	}
	if c.nodesUnknown(r.bed) {
		verdict.Notes = append(verdict.Notes, "whether the baseline ran on the same kind of node is unknown, "+
			"without the RBAC permission to read nodes; --node-selector chooses one kind")
	}
	tune := c.TuneCommand(*r.subject, r.bed.File.Workload.Namespace)
	if c.isFirst() {
		search := opener.SearchPlan(c.pods).Expect(r.bed.Goal.Fitted(report.Trials))
		report.Next = &reports.Next{Command: tune, Time: search.Time}
	} else if c.File != "-" && len(c.Piped) == 0 { // a pipe can't be read again
		report.TuneCommand = tune
	}
}
