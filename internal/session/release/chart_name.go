package release

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// underInstalledName returns the chart as the release that the namespace runs, and says where the name comes from.
// first was rendered under the name of --release, or else under a guess.
func (r *chartRenderer) underInstalledName(ctx context.Context, first rendering) (rendering, Chart, error) {
	var running []deployed.Installed
	var unlisted error
	if r.cluster != nil {
		running, unlisted = r.cluster.Workloads(ctx, r.want.Namespace)
	}
	if unlisted != nil && !apierrors.IsForbidden(unlisted) {
		return first, Chart{}, clusterError{unlisted}
	}
	kin := r.kinOf(first, running)
	if r.where.Release != "" {
		return first, Chart{Source: "as --release says", Doubt: r.doubtAbout(kin.sure, first, running)}, nil
	}
	found, err := r.releasesOf(ctx, kin, first)
	switch {
	case err != nil:
		return first, Chart{}, err
	case len(found) == 1:
		source := "which is installed in namespace " + r.want.Namespace
		return found[0], Chart{Source: source, Doubt: r.doubtAbout(kin.sure, found[0], running)}, nil
	case len(found) > 1:
		names := lists.Map(found, func(one rendering) string { return one.HelmRelease })
		return first, Chart{}, fmt.Errorf("namespace %s has %d releases of the chart %s; name one with --release: %s",
			r.want.Namespace, len(names), first.Chart, strings.Join(names, ", "))
	case len(kin.ofChart) > 0 && r.named() == "" && !r.isRunning(first, running):
		return first, Chart{}, fmt.Errorf("namespace %s runs the chart %s with other images, such as in %s; name the "+
			"release with --release, also if it is new", r.want.Namespace, first.Chart, kin.ofChart[0].Object)
	}
	chart := r.guessed(first)
	chart.Doubt = r.doubtAbout(slices.Concat(kin.sure, kin.likely, kin.ofImage), first, running)
	if unlisted != nil && chart.NameIsGuess && !r.isRunning(first, running) {
		chart.Doubt = cmp.Or(chart.Doubt, "you may not list all workloads of namespace "+r.want.Namespace)
	}
	return first, chart, nil
}

// guessed describes a rendering whose name neither the user nor the cluster has given.
func (r *chartRenderer) guessed(first rendering) Chart {
	if r.named() != "" {
		return Chart{Source: "after the workload's name; --release gives another name"}
	}
	hasTheName := func(o unstructured.Unstructured) bool { return strings.Contains(o.GetName(), first.HelmRelease) }
	return Chart{
		Source:      "after the chart's folder; --release gives another name",
		NameIsGuess: slices.ContainsFunc(r.testedIn(first), hasTheName),
	}
}

// named returns the workload that the user has named, like deploy/web, or else "".
func (r *chartRenderer) named() string {
	target, err := deployed.ParseTarget("", r.want.Kind+"/"+r.want.Name)
	if err != nil {
		return ""
	}
	return target.String()
}

// workloads returns the objects that can be tested.
func (r rendering) workloads() []unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(r.objects), func(o unstructured.Unstructured) bool { return nameOf(o) == "" })
}

// testedIn returns the workload that the user has named. Otherwise it returns the chart's own workloads, because other
// releases may have the same subcharts, such as a database.
func (r *chartRenderer) testedIn(rendered rendering) []unstructured.Unstructured {
	own := slices.DeleteFunc(rendered.workloads(), func(o unstructured.Unstructured) bool {
		if r.named() != "" {
			return nameOf(o) != r.named()
		}
		return cmp.Or(deployed.InstalledOf(o).Chart, rendered.Chart) != rendered.Chart
	})
	if len(own) == 0 {
		return rendered.workloads()
	}
	return own
}

// kin are the running workloads that resemble the tested one.
type kin struct {
	// sure have its chart and its image, or are the workload that the user has named.
	sure []deployed.Installed
	// likely have its image or its name, and no label that names a chart.
	likely []deployed.Installed
	// ofChart have only its chart, as when a team installs all services with one chart. ofImage have only its image.
	ofChart, ofImage []deployed.Installed
}

// kinOf sorts the running workloads by what they share with the tested workload of the rendering.
func (r *chartRenderer) kinOf(rendered rendering, running []deployed.Installed) (k kin) {
	if w, found := lists.Find(running, func(w deployed.Installed) bool { return w.Object == r.named() }); found {
		return kin{sure: []deployed.Installed{w}}
	}
	tested := lists.Map(r.testedIn(rendered), deployed.InstalledOf)
	hasValues := len(r.where.Values)+len(r.where.Set) > 0 // then the chart may be that of many services
	for _, w := range running {
		sameChart := slices.ContainsFunc(tested, func(t deployed.Installed) bool {
			return w.Chart != "" && w.Chart == cmp.Or(t.Chart, rendered.Chart)
		})
		sameImage := slices.ContainsFunc(tested, func(t deployed.Installed) bool { return r.runsImageOf(t, w) })
		switch sameName := rendered.has(w.Object); {
		case sameChart && (sameImage || sameName || !hasValues):
			k.sure = append(k.sure, w)
		case sameChart:
			k.ofChart = append(k.ofChart, w)
		case w.Chart == "" && (sameImage || sameName):
			k.likely = append(k.likely, w)
		case sameImage:
			k.ofImage = append(k.ofImage, w)
		}
	}
	return k
}

// runsImageOf reports whether the running workload has the images of the tested one, with any tags. The tested version
// may add containers, but a shared sidecar alone says nothing.
func (r *chartRenderer) runsImageOf(tested, running deployed.Installed) bool {
	programs := lists.Map(slices.Collect(maps.Values(running.Images)), render.ProgramOf)
	missing := 0
	for container, image := range tested.Images {
		if !slices.Contains(programs, render.ProgramOf(image)) &&
			!slices.Contains(programs, render.ProgramOf(cmp.Or(r.images[container], image))) {
			missing++
		}
	}
	isOnlyAnAddition := missing == len(tested.Images)-len(running.Images) && len(running.Images) > 0
	return len(tested.Images) > 0 && (missing == 0 || isOnlyAnAddition)
}

// releasesOf returns the chart under the name of each release that the kin belong to.
func (r *chartRenderer) releasesOf(ctx context.Context, k kin, first rendering) ([]rendering, error) {
	var found []rendering
	for i, w := range slices.Concat(k.sure, k.likely) {
		isKnown := slices.ContainsFunc(found, func(one rendering) bool {
			return slices.Contains(w.Releases, one.HelmRelease)
		})
		if isKnown {
			continue
		}
		rendered, err := r.releaseOf(ctx, w, i < len(k.sure), first)
		if err != nil {
			return nil, err
		}
		isSame := func(one rendering) bool { return one.HelmRelease == rendered.HelmRelease }
		if rendered.HelmRelease != "" && !slices.ContainsFunc(found, isSame) {
			found = append(found, rendered)
		}
	}
	if r.named() != "" {
		found = slices.DeleteFunc(found, func(one rendering) bool { return !one.has(r.named()) })
	}
	return found, nil
}

// releaseOf returns the chart under the name of the release that w belongs to, or nothing if no name is known. A name
// from a label counts only if the chart then renders w.
func (r *chartRenderer) releaseOf(ctx context.Context, w deployed.Installed, isSure bool, first rendering,
) (rendering, error) {
	for _, name := range w.Releases {
		rendered := first
		var err error
		if name != first.HelmRelease {
			rendered, err = r.render(ctx, name, render.Workload{})
		}
		if (isSure && w.ByHelm) || (err == nil && rendered.has(w.Object)) {
			return rendered, err
		}
	}
	if !isSure || first.has(w.Object) {
		return rendering{}, ctx.Err()
	}
	target, _ := deployed.ParseTarget("", w.Object) // it was made from a target
	return r.render(ctx, "", render.Workload{Kind: target.Name, Name: target.Object})
}

// isRunning reports whether the namespace has the tested workload under the name that it has in the rendering.
func (r *chartRenderer) isRunning(rendered rendering, running []deployed.Installed) bool {
	tested := lists.Map(r.testedIn(rendered), nameOf)
	return slices.ContainsFunc(running, func(w deployed.Installed) bool { return slices.Contains(tested, w.Object) })
}

// doubtAbout says which of the similar workloads may be the tested one under another name, or returns "". Another
// workload of the same rendering raises no doubt.
func (r *chartRenderer) doubtAbout(similar []deployed.Installed, rendered rendering, running []deployed.Installed,
) string {
	other, found := lists.Find(similar, func(w deployed.Installed) bool { return !rendered.has(w.Object) })
	if !found || r.isRunning(rendered, running) {
		return ""
	}
	return other.Object + " may be an earlier version under another name"
}
