package release

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// Cluster answers the questions about the test's cluster that the rendering of a chart depends on.
type Cluster struct {
	Capabilities func() (kubernetes.Capabilities, error)
	Workloads    func(ctx context.Context, namespace string) ([]deployed.Installed, error)
}

// ClusterOf returns a Cluster that connects when it gets its first question. Only a chart asks one.
func ClusterOf(ctx context.Context, connect func(context.Context) (*kubernetes.Client, error)) *Cluster {
	client := sync.OnceValues(func() (*kubernetes.Client, error) { return connect(ctx) })
	return &Cluster{
		Capabilities: func() (kubernetes.Capabilities, error) {
			c, err := client()
			if err != nil {
				return kubernetes.Capabilities{}, err
			}
			return c.Capabilities()
		},
		Workloads: func(ctx context.Context, namespace string) ([]deployed.Installed, error) {
			c, err := client()
			if err != nil {
				return nil, err
			}
			return deployed.ListInstalled(ctx, c, namespace)
		},
	}
}

// clusterError is a failure of the cluster, and so no mistake in the user's flags or files.
type clusterError struct{ error }

func (e clusterError) Unwrap() error { return e.error }

// classified marks err as bad input, unless the cluster has failed.
func classified(err error) error {
	if errors.As(err, new(clusterError)) {
		return err
	}
	return fault.BadInput(err)
}

// Chart says how a chart was rendered. It is zero for other manifests.
type Chart struct {
	// Release is the name of the release, and Source says where that name comes from.
	Release, Source string
	// NameIsGuess is true if the workload has its name from a guess, so that production may know it by another.
	NameIsGuess bool
	// Doubt says why the namespace may run the workload under another name. It is empty if nothing suggests that.
	Doubt string
	// Set has the values of --set and --set-string, without the texts of the secret ones.
	Set          []trial.HelmValue
	Capabilities kubernetes.Capabilities
}

// Description returns the name of the release and its source for the plan, or "" if no chart was rendered.
func (c Chart) Description() string {
	if c.Release == "" {
		return ""
	}
	return fmt.Sprintf("rendered as the release %s, %s", c.Release, c.Source)
}

// warning returns what the user has to know if the workload may be deployed under another name, and else "". It warns
// of values that stay only if the workload has any.
func (c Chart) warning(workload unstructured.Unstructured) string {
	if c.Doubt == "" {
		return ""
	}
	template, _ := kubernetes.PodTemplate(workload) // the caller reports a broken template
	hasValues := func(in core.Container) bool { return len(in.Resources.Requests)+len(in.Resources.Limits) > 0 }
	if !slices.ContainsFunc(template.Spec.Containers, hasValues) {
		return c.Doubt + "; if the chart is installed already, --release names that release"
	}
	return c.Doubt + ", so the workload is not taken for a new service, and apply lowers no value; " +
		"--release names the installed release"
}

// chartRenderer renders one chart, under as many names as it takes to find the installed release.
type chartRenderer struct {
	where render.Where
	// want has the namespace, and the workload if the user has named one.
	want    render.Workload
	cluster *Cluster
	// followsManifests is that of the Request.
	followsManifests bool
	// images are those of --set-image.
	images map[string]string
}

// rendering is a chart with the objects that it has under one name.
type rendering struct {
	render.Rendered
	objects []unstructured.Unstructured
}

// has reports whether the rendering has a workload such as deploy/web.
func (r rendering) has(object string) bool {
	return slices.ContainsFunc(r.objects, func(o unstructured.Unstructured) bool { return nameOf(o) == object })
}

// place is what one overlay, chart or plain file deploys.
type place struct {
	render.Rendered
	chart Chart
	// usual is the only workload of a chart that does not come from a subchart. It may be empty.
	usual string
}

// renderAsInstalled is render.Render, except that a chart is rendered as Helm would install it in the test's cluster.
func (c Config) renderAsInstalled(ctx context.Context, where render.Where, want render.Workload, request Request,
) ([]place, error) {
	r := chartRenderer{where: where, want: want, cluster: request.Cluster, followsManifests: request.FollowsManifests}
	r.images, _ = c.parseImages() // Read has reported a mistake
	if where.InChart().Chart != "" {
		var err error
		if r.where.Set, err = c.SetFlags.Parse(); err != nil {
			return nil, err
		}
		return r.places(ctx)
	}
	all, err := render.Render(ctx, where, want)
	if len(all) == 1 && all[0].HelmRelease != "" { // the folder has led to a chart
		return r.places(ctx)
	}
	return placesOf(all), err
}

func placesOf(all []render.Rendered) []place {
	return lists.Map(all, func(r render.Rendered) place { return place{Rendered: r} })
}

// places renders the chart with the cluster's version and APIs, and under the name of the installed release.
func (r *chartRenderer) places(ctx context.Context) ([]place, error) {
	var capabilities kubernetes.Capabilities
	var err error
	if r.cluster != nil {
		if capabilities, err = r.cluster.Capabilities(); err != nil {
			return nil, clusterError{err}
		}
	}
	r.where.KubeVersion = capabilities.Version
	r.where.APIVersions = capabilities.APIs
	all, err := render.Render(ctx, r.where, r.want)
	if err != nil || len(all) != 1 {
		return placesOf(all), err
	}
	first, err := parseRendering(all[0])
	if err == nil && r.followsManifests {
		first, err = r.inItsOwnNamespace(ctx, first)
	}
	if err != nil {
		return nil, err
	}
	final, chart, err := r.underInstalledName(ctx, first)
	if err != nil {
		return nil, err
	}
	chart.Release = final.HelmRelease
	chart.Set = withoutSecrets(r.where.Set, final.objects)
	chart.Capabilities = capabilities
	found := place{Rendered: final.Rendered, chart: chart}
	if tested := r.testedIn(final); len(tested) == 1 {
		found.usual = nameOf(tested[0])
	}
	return []place{found}, nil
}

// inItsOwnNamespace renders the chart again if its values put the workload into another namespace, because the test
// will then run there.
func (r *chartRenderer) inItsOwnNamespace(ctx context.Context, first rendering) (rendering, error) {
	tested := r.testedIn(first)
	if len(tested) == 0 || tested[0].GetNamespace() == "" || tested[0].GetNamespace() == r.want.Namespace {
		return first, nil
	}
	r.want.Namespace = tested[0].GetNamespace()
	return r.render(ctx, first.HelmRelease, render.Workload{})
}

// render renders the chart under the name of a release. If the name is empty, it is derived from the wanted workload.
// The rendering has no objects if the chart has no workload, or not the wanted one.
func (r *chartRenderer) render(ctx context.Context, release string, want render.Workload) (rendering, error) {
	where := r.where
	where.Release = release
	want.Namespace = r.want.Namespace
	places, err := render.Render(ctx, where, want)
	if err != nil || len(places) != 1 {
		return rendering{}, err
	}
	return parseRendering(places[0])
}

// parseRendering returns the rendered chart together with its objects.
func parseRendering(chart render.Rendered) (rendering, error) {
	set, err := manifest.Parse(chart.Place, chart.YAML)
	r := rendering{Rendered: chart}
	for _, o := range set.Objects {
		r.objects = append(r.objects, o.Unstructured)
	}
	return r, err
}
