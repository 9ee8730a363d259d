package release

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

var (
	apiVersionKey = regexp.MustCompile(`(?m)(^[ \t-]*|[{,]\s*)["']?apiVersion["']?[ \t]*:`)
	workloadKey   = regexp.MustCompile(`(?m)^["']?workload["']?[ \t]*:`)
)

// IsManifestText reports whether text holds Kubernetes objects, and not a scenario file or the values of a chart.
func IsManifestText(text []byte) bool {
	return apiVersionKey.Match(text) && !workloadKey.Match(text)
}

// IsManifests reports whether path is a manifest, an overlay, a chart, or a folder with such files in or below it.
func IsManifests(path string) bool {
	return sources.IsRendered(path) || len(manifestsIn(path)) > 0
}

// manifestsIn returns the files with Kubernetes objects at or below path. It leaves out a file that can't be read.
func manifestsIn(path string) []string {
	files, _ := input.Files([]string{path}, ".yaml", ".yml", ".json") // an empty folder has none
	return slices.DeleteFunc(files, func(file string) bool {
		if file == input.Stdin {
			return true
		}
		text, err := input.ReadText(file, nil, input.MaxManifests)
		return err != nil || !IsManifestText(text) || !strings.Contains(string(text), "kind")
	})
}

// name returns what messages call the manifests.
func (c Config) name() string { return input.Name(c.Manifests) }

// checkHelmFlags refuses the flags of a chart if the manifests can't be one.
func (c Config) checkHelmFlags() error {
	if len(c.Values) == 0 && c.HelmRelease == "" {
		return nil
	}
	if _, err := os.Stat(filepath.Join(c.folder(), "Chart.yaml")); err != nil || c.Manifests == "" {
		return errors.New("--values and --release are for a Helm chart; name the folder with its Chart.yaml")
	}
	return nil
}

// folder returns the folder of an overlay or a chart that the user has named by its file, and else c.Manifests.
func (c Config) folder() string {
	if info, err := os.Stat(c.Manifests); err == nil && !info.IsDir() && sources.IsRendered(c.Manifests) {
		return filepath.Dir(c.Manifests)
	}
	return c.Manifests
}

// contents are the objects that manifests hold or render.
type contents struct {
	objects     []unstructured.Unstructured
	warnings    []string
	helmRelease string
}

// objects reads the manifests. A plain folder is read as kubectl reads it, without the folders below it. Only if it has
// no workload are the overlays, charts and files below it searched.
func (c Config) objects(ctx context.Context, request Request) (contents, error) {
	if sources.IsRendered(c.Manifests) {
		return c.render(ctx, request)
	}
	if info, err := os.Stat(c.Manifests); err != nil || !info.IsDir() {
		return checked(manifest.Read([]string{c.Manifests}, request.Stdin))
	}
	found, err := readFolder(c.Manifests)
	isWorkload := func(o unstructured.Unstructured) bool { return nameOf(o) != "" }
	if err != nil || slices.ContainsFunc(found.objects, isWorkload) {
		return found, err
	}
	return c.render(ctx, request)
}

// readFolder reads the manifests directly in a folder, and leaves out its other files, such as scenario files.
func readFolder(folder string) (contents, error) {
	files := slices.DeleteFunc(manifestsIn(folder), func(file string) bool {
		return filepath.Dir(file) != filepath.Clean(folder)
	})
	return checked(manifest.Read(files, nil))
}

// checked returns the objects of a set, or the first mistake in them. Its arguments are the results of a reader.
func checked(set manifest.Set, err error) (contents, error) {
	if err != nil {
		return contents{}, err
	}
	_, warnings, err := snapshot.Checked(set)
	objects := lists.Map(set.Objects, func(o manifest.Object) unstructured.Unstructured { return o.Unstructured })
	return contents{objects: objects, warnings: warnings}, err
}

// render returns the objects of the one overlay, chart or folder that has the workload.
func (c Config) render(ctx context.Context, request Request) (contents, error) {
	where, err := sources.Where{Path: c.folder(), Values: c.Values, Release: c.HelmRelease}.Resolved()
	if err != nil {
		return contents{}, err
	}
	want := sources.Want{Namespace: request.Namespace}
	if target, err := deployed.ParseTarget("", request.Object); err == nil { // choose reports a wrong name
		want.Kind = target.Name
		want.Name = target.Object
	}
	places, err := sources.Render(ctx, where, want)
	switch {
	case err != nil:
		return contents{}, err
	case len(places) == 0 && want.Name != "": // all workloads are read, so that choose can list them
		request.Object = ""
		return c.render(ctx, request)
	case len(places) == 0:
		return contents{}, nil
	case len(places) > 1:
		names := lists.Map(places, func(p sources.Rendered) string { return p.Place })
		return contents{}, fmt.Errorf("%s deploys from %d places; name the folder or file of one:\n  %s",
			c.name(), len(places), strings.Join(names, "\n  "))
	case places[0].Plain != "":
		return readFolder(filepath.Dir(places[0].Plain))
	}
	found, err := checked(manifest.Parse(places[0].Place, places[0].YAML))
	found.helmRelease = places[0].HelmRelease
	return found, err
}
