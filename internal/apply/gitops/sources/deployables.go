package sources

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
func Render(ctx context.Context, where Where, want Want) ([]Rendered, error) {
	planner, err := NewPlanner(where.InChart())
	if err != nil {
		return nil, err
	}
	defer planner.Close()
	s, err := planner.newSearch(ctx, want)
	if err != nil {
		return nil, err
	}
	s.isForTest = true
	s.findRoots()
	var all []Rendered
	var broken []error
	for _, r := range s.roots {
		if r.only != "" || r.isSet() || !s.asked(r) {
			continue
		}
		rendered, err := s.renderWhole(r)
		switch {
		case err != nil:
			broken = append(broken, fmt.Errorf("%s: %w", s.describe(r), err))
		case slices.ContainsFunc(rendered, s.isWanted):
			all = append(all, s.renderedOf(r, rendered))
		}
	}
	if len(all) == 0 && len(broken) > 0 {
		return nil, listed(broken, "%s can't be rendered:", s.name(where.Path))
	}
	return all, nil
}

// renderWhole fails if a part of r is missing, because a test without that part would be of another program. Unless the
// user or the workload's name tells the name of a chart's release, the release is named after the chart's folder.
func (s *search) renderWhole(r *root) ([]object, error) {
	if r.chart != nil && r.chart.name == anyRelease && s.want.Name == "" {
		r.chart.name = filepath.Base(r.chart.folder)
	}
	rendered, err := s.renderFirst(r)
	return rendered, cmp.Or(err, r.doubt)
}

// isWanted reports whether o is the wanted workload, or has a Pod template if no workload is named.
func (s *search) isWanted(o object) bool {
	if s.want.Name == "" {
		return s.want.AnyObject || get(o.value, "spec.template.spec.containers") != nil
	}
	return o.kind == s.want.Kind && o.name == s.want.Name
}

// renderedOf describes the objects that r has rendered.
func (s *search) renderedOf(r *root, objects []object) Rendered {
	rendered := Rendered{Place: s.describe(r), YAML: manifestText(objects)}
	if r.plain != nil && r.parent == nil {
		rendered.Plain = r.path
	}
	if r.guessed() {
		rendered.HelmRelease = r.chart.name
		documents, _ := edits(nil).documents(filepath.Join(r.chart.folder, "Chart.yaml")) // Helm has read it
		rendered.Chart = word(first(documents), "name")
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
