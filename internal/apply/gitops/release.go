package gitops

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/trial"
)

// narrowed returns the place that was tested, if the release came from manifests below where.Path. The values then go
// back into the same files, although the checkout may have the workload in other overlays too.
func narrowed(where render.Where, release *trial.Release) render.Where {
	if release == nil || release.Manifests == "" || where.Chart != "" || len(where.Values) > 0 {
		return where
	}
	tested, err := render.Where{Path: release.Manifests, Values: release.Values}.Resolved()
	if err != nil { // the test ran in another folder
		return where
	}
	namesValues := slices.Contains(tested.Values, where.Path)
	if below, err := filepath.Rel(where.Path, tested.Path); !namesValues && (err != nil || !filepath.IsLocal(below)) {
		return where
	}
	where.Path = tested.Path
	where.Values = tested.Values
	where.Release = cmp.Or(where.Release, release.HelmRelease)
	return where.InChart()
}

// renderedAsTested returns where with what the test has told Helm beside the files. The user's own --set replaces a
// stored value. A secret value was not stored, so a placeholder stands for that value.
func renderedAsTested(where render.Where, release *trial.Release) render.Where {
	if release == nil {
		return where
	}
	where.KubeVersion = release.KubeVersion
	where.APIVersions = release.APIVersions
	var stored []trial.HelmValue
	for _, v := range release.Set {
		if v.Secret {
			v.Value = render.UnknownValue
		}
		if !slices.ContainsFunc(where.Set, func(given trial.HelmValue) bool { return given.Key == v.Key }) {
			stored = append(stored, v)
		}
	}
	where.Set = append(stored, where.Set...)
	return where
}

// findEdit returns the edit that gives a workload its values.
type findEdit func(context.Context, sources.Want) (sources.Edit, error)

// forProduction returns a findEdit that lowers nothing which the test of r may only raise. Only a first edit shows the
// values that the checkout has, so r changes when the function is called.
func (c Config) forProduction(r *result, find findEdit) findEdit {
	return func(ctx context.Context, want sources.Want) (sources.Edit, error) {
		e, err := find(ctx, want)
		if err != nil || len(e.Files) == 0 {
			return e, err
		}
		s, _ := snapshotOf(e.Rendered) // fit reports what can't be read
		limited, err := r.ForProduction(s, settingsBefore(e), c.checkBound(*r, e))
		if err != nil {
			return e, err
		}
		isChanged := limited.Report.Result != r.Report.Result
		held := r.held
		*r = c.resultOf(limited)
		r.held = held
		if isChanged {
			return find(ctx, r.want)
		}
		return e, nil
	}
}
