package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// change is all that one report asks for: the values of one workload, or of all of an application.
type change struct {
	report  reports.Run
	results []result
	// planned is nil unless planTogether has its answer.
	planned *planned
	// isMinor: it is not worth a rollout.
	isMinor bool
}

func (c change) String() string {
	if len(c.results) > 1 {
		return "the application behind " + c.report.File.Workload.Object
	}
	if r := c.results[0]; r.Untested() != nil { // a scan has the same name in several namespaces
		return r.want.String() + " of namespace " + r.want.Namespace
	}
	return c.results[0].want.String()
}

// shortName is like "shop deployment/web", as in the tables of a pull request.
func (c change) shortName() string {
	if len(c.results) > 1 {
		return c.String()
	}
	return shortNameOf(c.results[0].want)
}

func shortNameOf(w sources.Want) string {
	return strings.TrimSpace(w.Namespace + " " + strings.ToLower(w.Kind) + "/" + w.Name)
}

// title is that of its commit, and of a pull request of its own.
func (c change) title() string {
	first := c.results[0].want
	what := first.String()
	if len(c.results) > 1 {
		what = c.String()
	}
	return printable.Line(fmt.Sprintf("Set the requests and limits of %s in %s", what, cmp.Or(first.Namespace, "default")))
}

// message is that of its commit.
func (c change) message(e sources.Edit) string {
	text := c.title() + "\n\n" + strings.Join(changes(e), "\n")
	if p := c.results[0].Untested(); p != nil {
		text += "\n\nThese values rest on production alone. No load test has confirmed them.\n"
		text += strings.Join(append(reports.EvidenceOf(*p), reasonsOf(*p)...), "\n")
	}
	return strings.TrimSpace(text)
}

func reasonsOf(p trial.Proposal) []string {
	all := lists.Map(p.Risks, func(risk string) string { return "- Risk today: " + risk })
	for _, v := range p.Values {
		if v.New != v.Now {
			all = append(all, fmt.Sprintf("- %s %s %s: %s", v.Container, v.Resource.Name(), v.Setting, v.Why))
		}
	}
	return lists.Map(all, printable.Line)
}

// records are known once it is planned.
func (c change) records() (all []record) {
	for _, r := range c.results {
		all = append(all, r.records...)
	}
	return all
}

// planAll returns one edit for all workloads, or none if any is refused. They may share a file, so each is planned on the files as those
// before it leave them. In the end the files are as they were.
func (c Config) planAll(ctx context.Context, whole change) (all sources.Edit, err error) {
	if p := whole.planned; p != nil {
		for _, text := range p.said {
			c.Say(text)
		}
		return p.edit, p.err
	}
	results := whole.results
	if len(results) == 1 {
		return c.plan(ctx, &results[0])
	}
	defer func() {
		var undo sources.Edit
		for _, f := range all.Files {
			undo.Files = append(undo.Files, sources.File{Path: f.Path, Before: f.After, After: f.Before})
		}
		err = errors.Join(err, undo.Write(c.planner.Root()))
	}()
	for i, r := range results {
		e, err := c.plan(ctx, &results[i])
		if err == nil {
			err = e.Write(c.planner.Root())
		}
		if err != nil {
			return all, fmt.Errorf("%s: %w", r.want, err)
		}
		if i == 0 {
			all.Place = e.Place
		}
		all.Files = withFiles(all.Files, e.Files)
		for _, v := range e.Values {
			all.Values = append(all.Values, sources.Value{Name: r.want.Name + ": " + v.Name, From: v.From, To: v.To})
		}
		all.Roots, all.Warnings, all.Unfollowed = max(all.Roots, e.Roots), append(all.Warnings, e.Warnings...), append(all.Unfollowed, e.Unfollowed...)
		all.Shared, all.Derived = append(all.Shared, e.Shared...), append(all.Derived, e.Derived...)
	}
	return all, nil
}
