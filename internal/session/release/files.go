package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// name returns what messages call the manifests.
func (c Config) name() string { return strings.Join(lists.Map(c.Manifests, input.Name), ", ") }

// checkHelmFlags refuses the flags of a chart if the manifests can't be one.
func (c Config) checkHelmFlags() error {
	if len(c.Values) == 0 && c.HelmRelease == "" && !c.SetFlags.Given() {
		return nil
	}
	if !slices.ContainsFunc(c.Manifests, isChart) {
		return errors.New("--set, --values and --release are for a Helm chart; name the folder with its Chart.yaml")
	}
	return nil
}

// isChart reports whether path is the folder of a Helm chart, or its Chart.yaml.
func isChart(path string) bool { return render.Exists(filepath.Join(folderOf(path), "Chart.yaml")) }

// folderOf returns the folder of an overlay or a chart that the user has named by its file, and else path.
func folderOf(path string) string {
	if info, err := os.Stat(path); err == nil && !info.IsDir() && render.IsRendered(path) {
		return filepath.Dir(path)
	}
	return path
}

// contents are the objects that one argument holds or renders.
type contents struct {
	manifest.Set
	// source is the path that leads "apply --to" to these objects.
	source string
	// usual is the workload that is meant if the user names none. It may be empty.
	usual string
	chart Chart
}

// read returns the objects of one file, pipe, folder, overlay or chart.
func (c Config) read(ctx context.Context, path string, request Request) (contents, error) {
	if render.IsRendered(path) {
		return c.readRendered(ctx, path, request)
	}
	if info, err := os.Stat(path); err == nil && info.IsDir() && path != input.Stdin {
		return c.readFolder(ctx, path, request)
	}
	saved, err := request.Piped.ReadBytes(path, nil, input.MaxManifests)
	if err != nil {
		return contents{}, err
	}
	found := contents{source: path}
	if _, isPipe := request.Piped[path]; isPipe {
		found.source = input.Stdin
	}
	found.Set, err = manifest.Parse(input.Name(path), saved)
	if err == nil && len(found.Objects) == 0 && found.source == input.Stdin {
		err = fmt.Errorf("%s is empty; see whether the command that prints the manifests has failed", input.Name(path))
	}
	return found, err
}

// readRendered returns the objects of an overlay or a chart.
func (c Config) readRendered(ctx context.Context, path string, request Request) (contents, error) {
	var places []place
	var err error
	source := path
	if file := rootKustomization(path); file != "" {
		if places, err = c.places(ctx, file, request); len(places) > 0 {
			source = file
		}
	}
	if err == nil && len(places) == 0 {
		places, err = c.placesOrAll(ctx, folderOf(path), request)
	}
	switch {
	case err != nil:
		return contents{}, err
	case len(places) == 0 && len(c.Manifests) > 1 && isChart(path):
		return contents{}, fmt.Errorf("the chart %s has no workload, so nothing tells the name of its release; "+
			"give its objects as <(helm template NAME %s)", path, shell.Word(folderOf(path)))
	case len(places) == 0 && len(c.Manifests) > 1:
		return readSettingsOverlay(ctx, path, request)
	case len(places) == 0:
		return contents{}, nil
	}
	return contentsOf(source, places)
}

// readSettingsOverlay returns the objects of an overlay without a workload, such as one that generates ConfigMaps.
func readSettingsOverlay(ctx context.Context, path string, request Request) (contents, error) {
	where, err := render.Where{Path: cmp.Or(rootKustomization(path), folderOf(path))}.Resolved()
	if err != nil {
		return contents{}, err
	}
	all, err := render.Render(ctx, where, render.Workload{Namespace: request.Namespace, AnyObject: true})
	if err != nil || len(all) == 0 {
		return contents{}, err
	}
	return contentsOf(path, placesOf(all))
}

// rootKustomization returns the kustomization file of an overlay at the root of a checkout, and "" for any other path.
// Only that file names the overlay, because the root folder stands for all overlays of the checkout.
func rootKustomization(path string) string {
	folder := folderOf(path)
	absolute, err := filepath.Abs(folder)
	if err != nil || isChart(folder) || render.RootOf(absolute) != absolute {
		return ""
	}
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if file := filepath.Join(folder, name); render.IsRendered(file) {
			return file
		}
	}
	return ""
}

// readFolder returns the plain manifests in and below a folder. If an overlay, a chart or a GitOps object in the folder
// deploys the workload, it returns what that renders.
func (c Config) readFolder(ctx context.Context, folder string, request Request) (contents, error) {
	t := readTree(folder)
	workloads := wanted(t.Objects, request.Object)
	own := lists.Filter(workloads, func(o manifest.Object) bool { return subfolderOf(folder, o) == "" })
	var unrendered error
	if len(own) == 0 && (len(workloads) == 0 || len(t.rendered) > 0) {
		var places []place
		places, unrendered = c.placesOrAll(ctx, folder, request)
		if slices.ContainsFunc(places, func(p place) bool { return p.Plain == "" }) {
			found, err := contentsOf(folder, places)
			found.Warnings = append(found.Warnings, settingsLeftOut(t.Objects, found.Objects, request.Object)...)
			return found, err
		}
	}
	if err := cmp.Or(t.mistake, unrendered); err != nil {
		return contents{}, err
	}
	found := contents{Set: t.Set, source: folder}
	if len(own) == 1 {
		found.usual = nameOf(own[0].Unstructured)
		found.Set = withoutOtherEnvironments(t.Set, folder, own[0])
		workloads = own
	}
	for _, subfolder := range t.rendered {
		found.Warnings = append(found.Warnings, fmt.Sprintf(
			"%s is an overlay or a chart, and is left out; if it is deployed too, add it to the command", subfolder))
	}
	if len(workloads) == 1 {
		return found, checkSettingsOnce(found.Objects, workloads[0])
	}
	return found, nil
}

// withoutRepeats returns each object once, although the user has named both its file and its folder.
func withoutRepeats(objects []manifest.Object) []manifest.Object {
	seen := map[[4]string]bool{}
	return slices.DeleteFunc(objects, func(o manifest.Object) bool {
		key := [4]string{filepath.Clean(o.Place()), o.GetKind(), o.GetNamespace(), o.GetName()}
		isRepeat := seen[key]
		seen[key] = true
		return isRepeat
	})
}

// placesOrAll returns the places that have the wanted workload. If none has it, placesOrAll returns the places of all
// workloads, so that the error can list the workloads.
func (c Config) placesOrAll(ctx context.Context, path string, request Request) ([]place, error) {
	places, err := c.places(ctx, path, request)
	if err != nil || len(places) > 0 || request.Object == "" {
		return places, err
	}
	request.Object = ""
	return c.places(ctx, path, request)
}

// places renders the overlays, charts and files at path that have the wanted workload.
func (c Config) places(ctx context.Context, path string, request Request) ([]place, error) {
	where := render.Where{Path: path}
	if isChart(path) {
		where.Values = c.Values
		where.Release = c.HelmRelease
	}
	where, err := where.Resolved()
	if err != nil {
		return nil, err
	}
	want := render.Workload{Namespace: request.Namespace}
	if target, err := deployed.ParseTarget("", request.Object); err == nil { // choose reports a wrong name
		want.Kind = target.Name
		want.Name = target.Object
	}
	return c.renderAsInstalled(ctx, where, want, request)
}

// contentsOf returns the objects of the only place. Several places are an error, which lists them.
func contentsOf(source string, places []place) (contents, error) {
	if len(places) > 1 {
		names := lists.Map(places, func(p place) string { return p.Place })
		return contents{}, fmt.Errorf("%s deploys from %d places; name the folder or file of one:\n  %s",
			source, len(places), strings.Join(names, "\n  "))
	}
	set, err := manifest.Parse(places[0].Place, places[0].YAML)
	return contents{Set: set, source: source, chart: places[0].chart, usual: places[0].usual}, err
}
