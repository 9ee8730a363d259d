package gitops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/trial"
)

// planAsDecided takes the values out of r that go against a decision of the team, and warns of each.
func (c Config) planAsDecided(ctx context.Context, r *result) (sources.Edit, error) {
	find := c.planner.Plan
	if c.drafts {
		find = c.planner.Draft
	}
	find = c.forProduction(r, find)
	e, err := find(ctx, r.want)
	if render.IsAbsent(err) && fault.KindOf(err) != fault.Input && c.isRoutine(*r) {
		return e, apply.Left(fmt.Errorf("%s; %w", deployedElsewhere, err))
	}
	if err != nil {
		return e, err
	}
	if r.records = recordsOf(*r, e.Place, settingsBefore(e)); len(e.Files) == 0 {
		return e, nil
	}
	if err := r.checkOwners(e); err != nil {
		return e, err
	}
	heeded, err := c.heed(ctx, *r, settingsBefore(e))
	if err != nil || heeded.held == nil {
		return e, err
	}
	if *r = heeded; !c.isWorthIt(heeded) {
		return e, apply.Left(r.held)
	}
	e, err = find(ctx, r.want)
	r.records = recordsOf(*r, e.Place, settingsBefore(e))
	return e, err
}

// isRoutine reports whether r is one of a scan's many workloads on their way to one pull request. Nobody has asked for
// this workload in particular, so what is ordinary in a cluster does not fail the run.
func (c Config) isRoutine(r result) bool {
	return c.OfMany && c.PullRequest && c.OneBranch != "" && r.Untested() != nil
}

// plan refuses a result that does not fit what the checkout renders, and says what it has found.
func (c Config) plan(ctx context.Context, r *result) (sources.Edit, error) {
	e, err := c.planAsDecided(ctx, r)
	if err == nil && !slices.Contains(c.Allow, apply.AllowGenerated) {
		err = c.checkGenerated(r.want, e)
	}
	if err == nil {
		err = c.checkIgnored(ctx, e)
	}
	if err != nil {
		return e, err
	}
	fit := r.fit(e)
	if err := c.refusalOf(*r, e, fit); err != nil {
		return e, err
	}
	text := fmt.Sprintf("%s has these values already in %s", r.want, e.Place)
	if len(e.Files) > 0 {
		text = fmt.Sprintf("%s is set in %s:\n  %s", r.want, e.Place, strings.Join(changes(e), "\n  "))
	}
	hasSideEffects := len(e.Unfollowed)+len(e.Shared)+len(e.Derived) > 0
	if len(e.Files) > 0 && (hasSideEffects || !c.isRoutine(*r)) {
		text += "\n" + proof(e)
	}
	for _, warning := range e.Warnings {
		fit.Warn("%s", warning)
	}
	e.Warnings = fit.Warnings()
	if r.held != nil { // reviewers can't pass the flags that the remedies name
		e.Warnings = append(e.Warnings, strings.Split(r.held.Error(), "\n")...)
		for line := range strings.SplitSeq(fault.Message(r.held), "\n") {
			fit.Warn("%s", line)
		}
	}
	c.Say(text + fit.Text())
	return e, nil
}

// refusalOf is nil if the result fits the checkout.
func (c Config) refusalOf(r result, e sources.Edit, fit apply.Fit) error {
	words, why := fit.Refusal()
	if why == nil {
		return nil
	}
	if fault.KindOf(errors.Join(e.Unfollowed...)) == fault.Input {
		why = fault.BadInput(why)
	}
	why = fmt.Errorf("%s: %w", e.Place, why)
	switch {
	case len(e.Shared) > 0:
		return fault.WithRemedy(why, fault.Allow("give that container values of its own in the chart, or", words))
	case len(e.Unfollowed)+len(e.Derived) > 0:
		return fault.WithRemedy(why, fault.Allow("if that does no harm,", words))
	case r.Untested() == nil:
		return fault.WithRemedy(why, fault.Allow("tune again, or", words))
	case !fit.NeedsOnly(apply.AllowResources):
		return fault.WithRemedy(why, fault.Allow("correct that and scan again, or", words))
	}
	why = fault.WithRemedy(why, fault.Allow("scan again when the cluster has the values of Git, or", words))
	answersKill := func(one record) bool {
		return one.evidence == ofKill && one.setting == trial.LimitSetting && one.raises()
	}
	if c.isRoutine(r) && !slices.ContainsFunc(r.records, answersKill) { // that remedy must not wait in silence
		return apply.Left(why)
	}
	return why
}

func paths(e sources.Edit) []string {
	return lists.Map(e.Files, func(f sources.File) string { return f.Path })
}

func changes(e sources.Edit) (all []string) {
	for _, v := range e.Values {
		all = append(all, printable.Line(fmt.Sprintf("%s: %s → %s", v.Name, cmp.Or(v.From, "none"), cmp.Or(v.To, "none"))))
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
