// Package gitops takes the results of searches to a Git checkout: it edits the files, opens a pull request for
// each workload, or makes one branch for all.
package gitops

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/trial"
)

// DefaultNoise is in percent: a search knows the need of a workload to about so much.
const DefaultNoise = 10

// Config says where results go.
type Config struct {
	// Where is as the user typed it, without Root, Remotes and Branch.
	render.Where
	// SetFlags add to the values that the test of a chart got with --set, and override them.
	SetFlags render.SetFlags
	// Namespace replaces that of the reports. Without the word "cluster" in Allow, values there only rise.
	Namespace string
	Allow     []string
	DryRun    bool
	// Bind records that the folder is for the cluster and the namespaces of the results, so that its values may fall.
	// BindCommand is the command that a user types to do so.
	Bind        bool
	BindCommand string
	// DiffFolder is put before each path in the diff of a dry run.
	DiffFolder string

	PullRequest bool
	// Base is the branch to merge into; empty: the default branch of Remote.
	Remote, Base string
	// BranchPrefix is followed by /NAMESPACE/KIND-NAME.
	BranchPrefix string
	// OneBranch, unless it is empty, gets a commit for each workload: in the checkout, or with one pull request.
	OneBranch string
	// Noise in percent: no pull request is opened if all values change by less.
	Noise float64
	// MinSaving in a month is what values must save to get onto OneBranch, unless they remove a risk.
	MinSaving float64
	// MaxChanges is how many workloads OneBranch gets, those that matter most; 0: all.
	MaxChanges int
	// Namesakes are like "Deployment web": several namespaces have these, whether or not all get new values.
	Namesakes []string
	// OfMany: the results are those of a scan or a fleet, however few.
	OfMany bool
	// Judged are the workloads that had enough evidence, whether or not they get new values.
	Judged []trial.Proposal

	LookupEnv func(string) (string, bool)
	// Out gets diffs and the addresses of pull requests, Say all else.
	Out io.Writer
	Say func(string)

	// bindings say what each folder is for, and bound is the edit that records new ones.
	bindings bindings
	bound    []sources.File
	memory   memory
	planner  *sources.Planner
	// past is nil unless the edits become commits.
	past *past
	// builds returns the paths that the checkout's scripts write with Jsonnet.
	builds func() jsonnetBuilds
	// drafts: edits are only drafted, and proven together.
	drafts bool
}

// Apply takes the search in each report, and the untested values, to the checkout. One that fails does not stop the
// others.
func Apply(ctx context.Context, c Config, paths []string, untested ...trial.Proposal) (err error) {
	if err := errors.Join(c.resolve(), apply.CheckAllowed(c.Allow)); err != nil {
		return fault.BadInput(err)
	}
	checkout := repository{root: c.Root}
	c.Remotes, c.Branch = checkout.identity(ctx)
	if len(untested) > 0 && checkout.isShallow(ctx) {
		c.Say(`warning: this shallow clone may lack earlier tests and reverts; "git fetch --unshallow" gets them`)
	}
	all, unread := c.readAll(paths, untested)
	if slices.ContainsFunc(all, func(one change) bool { return one.results[0].Untested() != nil }) {
		c.Say("warning: " + apply.UntestedWarning)
	}
	if len(all) == 1 {
		release := all[0].report.Goal.Release
		c.Where = renderedAsTested(narrowed(c.Where, release), release)
	}
	c.Unseen = c.unseenValues(ctx)
	if !c.PullRequest && c.OneBranch == "" {
		isOne := len(paths) == 1 && len(untested) == 0
		return c.editAll(ctx, all, unread, isOne)
	}
	p, err := newProposer(ctx, c)
	if err != nil {
		return err
	}
	defer p.close()
	if err := p.readBindings(all); err != nil {
		return err
	}
	if c.OneBranch == "" {
		return c.failuresAmong(append(unread, c.deliverAll(ctx, all, p.propose)...))
	}
	b, err := p.newBranch(ctx)
	if err != nil {
		return err
	}
	all = b.worthIt(all)
	problems := append(unread, c.deliverAll(ctx, b.planTogether(ctx, all), b.add)...)
	for _, err := range problems {
		b.leave(err)
	}
	if err = c.failuresAmong(problems); ctx.Err() != nil {
		return err
	}
	if wrongFolder := b.checkFolder(ctx, all); wrongFolder != nil {
		return errors.Join(err, wrongFolder)
	}
	if err != nil && c.OfMany {
		const howToSkip = `to leave a workload out for good, annotate it with plimsoll.dev/skip: "true"`
		err = errors.Join(err, errors.New(howToSkip))
	}
	return errors.Join(err, b.finish(ctx))
}

// editAll changes the files of the checkout. unread are the errors of the reports that could not be read. isOne is true
// if the user has asked for one workload, so that any reason to leave that workload is an error.
func (c Config) editAll(ctx context.Context, all []change, unread []error, isOne bool) (err error) {
	if c.memory, err = (repository{root: c.Root}).rememberHead(ctx); err != nil {
		c.Say("warning: earlier tests and reverts are not known: " + err.Error())
	}
	if c.planner, err = sources.NewPlanner(c.Where); err != nil {
		return err
	}
	defer c.planner.Close()
	if err := c.readBindings(all); err != nil {
		return err
	}
	c.builds = findJsonnetBuilds(c.Root)
	problems := c.deliverAll(ctx, c.planTogether(ctx, all), c.edit)
	if failed := len(problems) - lists.Count(problems, apply.IsLeft); failed == 0 || failed < len(all) {
		problems = append(problems, c.saveBindings()) // if all have failed, the folder may be the wrong one
	}
	if problems = append(unread, problems...); isOne {
		return errors.Join(problems...)
	}
	return c.failuresAmong(problems)
}

// failuresAmong only tells of the workloads that are left on purpose.
func (c Config) failuresAmong(problems []error) error {
	var failures []error
	for _, err := range problems {
		if apply.IsLeft(err) {
			c.Say(fault.Message(err))
		} else {
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}

// readAll returns the changes in the order in which they are made.
func (c Config) readAll(paths []string, untested []trial.Proposal) (all []change, failures []error) {
	take := func(whole apply.Whole, err error) {
		if err != nil {
			failures = append(failures, err)
			return
		}
		all = append(all, change{report: whole.Report, results: lists.Map(whole.Results, c.resultOf)})
	}
	for _, path := range paths {
		take(apply.Read(path, c.Namespace, c.Allow))
	}
	for _, p := range untested {
		take(apply.FromProposal(p, c.Namespace, c.Allow))
	}
	if err := markNamesakes(all); err != nil {
		return nil, append(failures, err)
	}
	if c.MaxChanges > 0 {
		slices.SortStableFunc(all, func(a, b change) int {
			return trial.ByWeight(a.results[0].Proposal(), b.results[0].Proposal())
		})
	}
	return all, failures
}

// deliverAll returns the error of each that has failed, or is left on purpose.
func (c Config) deliverAll(ctx context.Context, all []change, deliver func(context.Context, change) error,
) (problems []error) {
	for i, r := range all {
		if r.planned == nil && len(all) > 1 && (c.MaxChanges == 0 || i < c.MaxChanges) {
			c.Say(fmt.Sprintf("[%d/%d] Rendering %s", i+1, len(all), r))
		}
		if err := deliver(ctx, r); err != nil {
			problems = append(problems, leftOut{r.String(), r.shortName(), err})
		}
		if ctx.Err() != nil {
			return append(problems, ctx.Err())
		}
	}
	return problems
}

// markNamesakes finds the workloads that several namespaces have, such as those of staging and of production. It fails
// if -n sends the values of two of them to one.
func markNamesakes(all []change) error {
	namespaces := map[string][]string{}
	for _, c := range all {
		for _, r := range c.results {
			namespaces[r.want.String()] = lists.AppendNew(namespaces[r.want.String()], r.Report.File.Workload.Namespace)
		}
	}
	for _, c := range all {
		for i, r := range c.results {
			from := namespaces[r.want.String()]
			if len(from) == 1 {
				continue
			}
			if r.want.Namespace != r.Report.File.Workload.Namespace {
				return fault.BadInput(fmt.Errorf("-n would give %s the values of the namespaces %s; name one report",
					r.want, strings.Join(from, " and ")))
			}
			c.results[i].want.HasNamesakes = true
		}
	}
	return nil
}

func (c *Config) resolve() (err error) {
	if c.Set, err = c.SetFlags.Parse(); err != nil {
		return err
	}
	c.Where, err = c.Resolved()
	return err
}

// result is a search that may go to Git.
type result struct {
	apply.Result
	want sources.Want
	// records are set by plan.
	records []record
	// held says why some of its values stay as they are. It is nil if all change.
	held error
}

func (c Config) resultOf(r apply.Result) result {
	if release := r.Report.Goal.Release; release != nil && release.Namespace != "" && c.Namespace == "" {
		r.Target.Namespace = release.Namespace
	}
	t, found := r.Target, r.Report.Result.Result
	want := sources.Want{Kind: t.Name, Namespace: t.Namespace, Name: t.Object, Settings: r.Settings, Advice: found.Advice,
		Autoscalers: found.Autoscalers, Replicas: r.Report.Replicas()}
	for _, searched := range r.Report.Goal.Limits {
		want.Limits = append(want.Limits, searched.Limit)
	}
	if tested := r.Report.Origin; tested != nil {
		want.Images = tested.Images
		isElsewhere := r.Report.File.Workload.Namespace != "" && r.Report.File.Workload.Namespace != t.Namespace
		if !isElsewhere && !slices.Contains(c.Allow, apply.AllowCluster) {
			want.Before, want.DeployedBy, want.Context = r.Report.Goal.Before, tested.DeployedBy, tested.Context
		}
	}
	want.HasNamesakes = slices.Contains(c.Namesakes, want.String())
	return result{Result: r, want: want}
}

// edit changes the files of the checkout.
func (c Config) edit(ctx context.Context, r change) error {
	if c.DryRun && len(r.results) > 1 { // a diff for each, because planAll writes
		var failures []error
		for i := range r.results {
			failures = append(failures, c.edit(ctx, change{results: r.results[i : i+1]}))
		}
		return errors.Join(failures...)
	}
	e, err := c.planAll(ctx, r)
	switch {
	case err != nil:
		return err
	case len(e.Files) == 0:
		c.recordInCheckout(r.records())
		return nil
	case c.DryRun:
		for i, file := range e.Files {
			e.Files[i].Path = filepath.ToSlash(filepath.Join(c.DiffFolder, file.Path))
		}
		_, err = io.WriteString(c.Out, e.Diff())
		c.Say("No file was changed, because of --dry-run.")
		return err
	}
	if err := e.Write(c.Root); err != nil {
		return err
	}
	next := "Review the change, and commit it."
	if ignored := c.ignoredAmong(ctx, paths(e)); len(ignored) > 0 {
		next = "Git ignores " + strings.Join(ignored, ", ") + ", so no diff shows that change."
	}
	c.Say("Changed " + strings.Join(paths(e), ", ") + ". " + next)
	c.recordInCheckout(r.records())
	return nil
}
