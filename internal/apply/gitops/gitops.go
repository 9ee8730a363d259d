// Package gitops takes the results of searches to a Git checkout: it edits the files, opens a pull request for
// each workload, or makes one branch for all.
package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// DefaultNoise is in percent: a search knows the need of a workload to about so much.
const DefaultNoise = 10

// Config says where results go.
type Config struct {
	// Where is as the user typed it, without Root, Remotes and Branch.
	sources.Where
	// Namespace replaces that of the reports; it needs the word "cluster" in Allow.
	Namespace string
	Allow     []string
	DryRun    bool

	PullRequest bool
	// Base is the branch to merge into; empty: the default branch of Remote.
	Remote, Base string
	// BranchPrefix is followed by /NAMESPACE/KIND-NAME.
	BranchPrefix string
	// OneBranch, unless it is empty, gets a commit for each workload: in the checkout, or with one pull request.
	OneBranch string
	// Noise in percent: no pull request is opened if all values change by less.
	Noise float64

	LookupEnv func(string) (string, bool)
	// Out gets diffs and the addresses of pull requests, Say all else.
	Out io.Writer
	Say func(string)
}

// Apply takes the search in each report, and the untested values, to the checkout. One that fails does not stop the
// others.
func Apply(ctx context.Context, c Config, paths []string, untested ...trial.Proposal) error {
	if err := errors.Join(c.resolve(), apply.CheckAllowed(c.Allow)); err != nil {
		return fault.BadInput(err)
	}
	c.Remotes, c.Branch = repository{root: c.Root}.identity(ctx)
	if !c.PullRequest && c.OneBranch == "" {
		return errors.Join(c.deliverAll(ctx, paths, untested, c.edit)...)
	}
	p, err := newProposer(ctx, c)
	if err != nil {
		return err
	}
	defer p.close()
	if c.OneBranch == "" {
		return errors.Join(c.deliverAll(ctx, paths, untested, p.propose)...)
	}
	b := p.newBranch()
	failures := c.deliverAll(ctx, paths, untested, b.add)
	for _, err := range failures {
		b.leave(err)
	}
	if ctx.Err() == nil {
		failures = append(failures, b.finish(ctx))
	}
	return errors.Join(failures...)
}

// deliverAll returns the error of each that has failed.
func (c Config) deliverAll(ctx context.Context, paths []string, untested []trial.Proposal,
	deliver func(context.Context, change) error,
) (failures []error) {
	var all []change
	take := func(whole apply.Whole, err error) {
		if err != nil {
			failures = append(failures, err)
			return
		}
		all = append(all, change{whole.Report, lists.Map(whole.Results, c.resultOf)})
	}
	for _, path := range paths {
		take(apply.Read(path, c.Namespace, c.Allow))
	}
	for _, p := range untested {
		take(apply.FromProposal(p, c.Namespace, c.Allow))
	}
	if c.OneBranch != "" || len(untested) > 0 {
		markNamesakes(all)
	}
	for _, r := range all {
		if err := deliver(ctx, r); err != nil {
			failures = append(failures, fmt.Errorf("%s is left as it was: %w", r, err))
		}
		if ctx.Err() != nil {
			return append(failures, ctx.Err())
		}
	}
	return failures
}

// markNamesakes finds the workloads that several namespaces have, such as those of staging and of production.
func markNamesakes(all []change) {
	namespaces := map[string][]string{}
	for _, c := range all {
		for _, r := range c.results {
			namespaces[r.want.String()] = lists.AppendNew(namespaces[r.want.String()], r.want.Namespace)
		}
	}
	for _, c := range all {
		for i := range c.results {
			want := &c.results[i].want
			want.HasNamesakes = len(namespaces[want.String()]) > 1
		}
	}
}

func (c *Config) resolve() (err error) {
	resolve := func(flag string, path *string) {
		if *path == "" {
			return
		}
		absolute, problem := filepath.Abs(*path)
		if problem == nil {
			absolute, problem = filepath.EvalSymlinks(absolute)
		}
		if *path = absolute; problem != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", flag, problem))
		}
	}
	resolve("--to", &c.Path)
	resolve("--chart", &c.Chart)
	c.Values = slices.Clone(c.Values)
	for i := range c.Values {
		resolve("--values", &c.Values[i])
	}
	c.Root = sources.RootOf(c.Path)
	return err
}

// result is a search that may go to Git.
type result struct {
	apply.Result
	want sources.Want
}

func (c Config) resultOf(r apply.Result) result {
	t, found := r.Target, r.Report.Result.Result
	want := sources.Want{Kind: t.Name, Namespace: t.Namespace, Name: t.Object, Settings: r.Settings, Advice: found.Advice,
		Autoscalers: found.Autoscalers, Replicas: r.Report.Replicas()}
	for _, searched := range r.Report.Goal.Limits {
		want.Limits = append(want.Limits, searched.Limit)
	}
	if tested := r.Report.Origin; tested != nil {
		want.Images = tested.Images
		if !slices.Contains(c.Allow, apply.AllowCluster) { // else the result is for another object than the tested one
			want.Before, want.DeployedBy, want.Context = r.Report.Goal.Before, tested.DeployedBy, tested.Context
		}
	}
	return result{r, want}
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
	e, err := c.planAll(ctx, r.results, c.Where)
	switch {
	case err != nil || len(e.Files) == 0:
		return err
	case c.DryRun:
		_, err = io.WriteString(c.Out, e.Diff())
		c.Say("No file was changed, because of --dry-run.")
		return err
	}
	if err := e.Write(c.Root); err != nil {
		return err
	}
	c.Say("Changed " + strings.Join(paths(e), ", ") + ". Review the change, and commit it.")
	return nil
}

// plan refuses a result that does not fit what the checkout renders, and says what it has found.
func (c Config) plan(ctx context.Context, r result, where sources.Where) (sources.Edit, error) {
	e, err := sources.Plan(ctx, r.want, where)
	if err != nil {
		return e, err
	}
	fit := r.fit(e)
	if words, why := fit.Refusal(); why != nil {
		instead := "tune again, or"
		if len(e.Unfollowed)+len(e.Derived) > 0 {
			instead = "if that does no harm,"
		}
		if fault.KindOf(errors.Join(e.Unfollowed...)) == fault.Input {
			why = fault.BadInput(why)
		}
		return e, fault.WithRemedy(fmt.Errorf("%s: %w", e.Place, why), fault.Allow(instead, words))
	}
	text := fmt.Sprintf("%s has these values already in %s", r.want, e.Place)
	if len(e.Files) > 0 {
		text = fmt.Sprintf("%s is set in %s:\n  %s\n%s", r.want, e.Place, strings.Join(changes(e), "\n  "), proof(e))
	}
	for _, warning := range e.Warnings {
		fit.Warn("%s", warning)
	}
	c.Say(text + fit.Text())
	e.Warnings = fit.Warnings()
	return e, nil
}

func paths(e sources.Edit) []string {
	return lists.Map(e.Files, func(f sources.File) string { return f.Path })
}

func changes(e sources.Edit) (all []string) {
	for _, v := range e.Values {
		all = append(all, reports.Clean(fmt.Sprintf("%s: %s → %s", v.Name, cmp.Or(v.From, "none"), cmp.Or(v.To, "none"))))
	}
	return all
}

func proof(e sources.Edit) string {
	compared := "Rendered " + units.Count(e.Roots, "set") + " of manifests before and after the edit"
	switch more := len(e.Shared) + len(e.Derived); {
	case len(e.Unfollowed) > 0:
		return compared + ". The effect on " + units.Count(len(e.Unfollowed), "reader") + " of the edited files is not known."
	case more > 0:
		return compared + ": the chart changes " + units.Count(more, "more field") + "."
	}
	return compared + ": nothing else differs."
}
