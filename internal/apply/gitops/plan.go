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
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/reports"
)

// planAsDecided takes the values out of r that go against a decision of the team, and warns of each.
func (c Config) planAsDecided(ctx context.Context, r *result) (sources.Edit, error) {
	find := c.planner.Plan
	if c.drafts {
		find = c.planner.Draft
	}
	e, err := find(ctx, r.want)
	if err != nil {
		return e, err
	}
	if r.records = recordsOf(*r, e.Place, settingsBefore(e)); len(e.Files) == 0 {
		return e, nil
	}
	if err := r.checkOwners(e); err != nil {
		return e, err
	}
	heeded, objections, err := c.heed(*r)
	if err != nil || len(objections) == 0 {
		return e, err
	}
	if *r = heeded; !c.isWorthIt(heeded) {
		return e, apply.Left(errors.Join(objections...))
	}
	e, err = find(ctx, r.want)
	r.records = recordsOf(*r, e.Place, settingsBefore(e))
	e.Warnings = append(e.Warnings, lists.Map(objections, fault.Message)...)
	return e, err
}

// plan refuses a result that does not fit what the checkout renders, and says what it has found.
func (c Config) plan(ctx context.Context, r *result) (sources.Edit, error) {
	e, err := c.planAsDecided(ctx, r)
	if err == nil && !slices.Contains(c.Allow, apply.AllowGenerated) {
		err = checkGenerated(c.planner.Root(), e)
	}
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
