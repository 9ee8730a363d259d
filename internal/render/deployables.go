package render

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"
)

// Rendered is what one overlay, chart or plain file deploys.
type Rendered struct {
	// Place is like "the Kustomize overlay overlays/prod".
	Place string
	// Plain is the path of a plain file, whose objects the caller reads itself. It is empty for all other places.
	Plain string
	// YAML has the rendered objects.
	YAML []byte
	// HelmRelease is the name under which a chart was rendered; it is empty for all other places.
	HelmRelease string
	// Chart is the name in the Chart.yaml of that chart.
	Chart string
}

// InChart returns w with the chart at w.Path as its chart, installed with w.Values or else with the chart's own values.
// If w.Path is no chart, it returns w.
func (w Where) InChart() Where {
	if filepath.Base(w.Path) == "Chart.yaml" {
		w.Path = filepath.Dir(w.Path)
	}
	if !isChart(w.Path) {
		return w
	}
	w.Chart = w.Path
	if len(w.Values) == 0 {
		w.Path = filepath.Join(w.Path, "values.yaml")
	}
	return w
}

// Render returns what the places at where.Path deploy, as "apply --to" sees them. If want names a workload, it returns
// only the places that have that workload. A chart is rendered with its own values, unless where names others.
func Render(ctx context.Context, where Where, want Workload) ([]Rendered, error) {
	renderer, err := NewRenderer(where.InChart())
	if err != nil {
		return nil, err
	}
	defer renderer.Close()
	s, err := renderer.NewSearch(ctx, want)
	if err != nil {
		return nil, err
	}
	s.isForTest = true
	s.FindRoots()
	var all []Rendered
	var broken []error
	for _, r := range s.Roots {
		if r.Only != "" || r.IsSet() || !s.asked(r) {
			continue
		}
		rendered, err := s.renderWhole(r)
		switch {
		case err != nil:
			broken = append(broken, fmt.Errorf("%s: %w", s.Describe(r), err))
		case slices.ContainsFunc(rendered, s.isWanted):
			all = append(all, s.renderedOf(r, rendered))
		}
	}
	if len(all) == 0 && len(broken) > 0 {
		return nil, listed(fmt.Errorf("%s can't be rendered", s.Name(where.Path)), ":", broken)
	}
	return all, nil
}

// renderWhole fails if a part of r is missing, because a test without that part would be of another program. Unless the
// user or the workload's name tells the name of a chart's release, the release is named after the chart's folder.
func (s *Search) renderWhole(r *Root) ([]Object, error) {
	if r.Chart != nil && r.Chart.name == anyRelease && s.want.Name == "" {
		r.Chart.name = filepath.Base(r.Chart.Folder)
	}
	rendered, err := s.renderFirst(r)
	return rendered, cmp.Or(err, r.doubt)
}

// isWanted reports whether o is the wanted workload, or has a Pod template if no workload is named.
func (s *Search) isWanted(o Object) bool {
	if s.want.Name == "" {
		return s.want.AnyObject || Get(o.Value, "spec.template.spec.containers") != nil
	}
	return o.Kind == s.want.Kind && o.Name == s.want.Name
}

// renderedOf describes the objects that r has rendered.
func (s *Search) renderedOf(r *Root, objects []Object) Rendered {
	rendered := Rendered{Place: s.Describe(r), YAML: manifestText(objects)}
	if r.plain != nil && r.Parent == nil {
		rendered.Plain = r.Path
	}
	if r.Guessed() {
		rendered.HelmRelease = r.Chart.name
		documents, _ := Edits(nil).Documents(filepath.Join(r.Chart.Folder, "Chart.yaml")) // Helm has read it
		rendered.Chart = Word(First(documents), "name")
	}
	return rendered
}

// IsRendered reports whether path is a chart or a Kustomize overlay, or the file that makes its folder one.
func IsRendered(path string) bool {
	if name := filepath.Base(path); name == "Chart.yaml" || isKustomization(name) {
		return isFile(path)
	}
	hasFile := func(name string) bool { return isFile(filepath.Join(path, name)) }
	return isChart(path) || slices.ContainsFunc(konfig.RecognizedKustomizationFileNames(), hasFile)
}
