package render

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

func topAt(path string) *Root {
	return &Root{Path: path, Address: path, Reads: map[string]bool{path: true}}
}

// tops are all that a person or a pipeline may deploy: overlays and files that no kustomization names, and charts. Upper folders
// come first, because they tend to deploy the others.
func (s *Search) tops() (all []*Root) {
	used := map[string]bool{}
	for _, k := range s.Kustomizations {
		for _, path := range k.Names {
			used[path] = true
		}
	}
	for dir, k := range s.Kustomizations {
		named := s.Where.Path == dir && dir != s.Folder || s.Where.Path == k.File
		if Word(k.Fields, "kind") != "Component" && (!used[dir] || named) {
			r := topAt(dir)
			s.kustomize(r, &Overlay{})
			all = append(all, r)
		}
	}
	for path, heads := range s.heads {
		k := s.Kustomizations[filepath.Dir(path)]
		deploys := slices.ContainsFunc(heads, func(o Object) bool { return IsCarrier(o) && o.Kind != "HelmRelease" })
		if (k == nil || k.File != path) && (!used[path] && (k == nil || deploys) || path == s.Where.Path && !deploys) {
			r := topAt(path)
			r.plain = []string{path}
			all = append(all, r)
		}
	}
	all = slices.Concat(all, s.chartTops(used), s.opaqueTops())
	depth := func(r *Root) int { return strings.Count(r.Path, string(os.PathSeparator)) }
	slices.SortFunc(all, func(a, b *Root) int { return cmp.Or(depth(a)-depth(b), strings.Compare(a.Address, b.Address)) })
	return all
}

// anyRelease is the name under which a chart is rendered until the name of its release is known.
const anyRelease = "plimsollrelease"

func (s *Search) chartTop(chart string, files ...string) *Root {
	c := &Release{name: cmp.Or(s.Where.Release, anyRelease), Folder: chart}
	if s.Where.Chart == "" || s.Where.Chart == chart {
		c.Set = s.Where.Set
		c.flags = s.Where.capabilityFlags()
	}
	path := cmp.Or(s.Where.lastSeen(files), filepath.Join(chart, "values.yaml"))
	for _, file := range files { // nothing tells who else installs with the earlier files
		unseen := slices.Contains(s.Where.Unseen, file)
		c.Layers = append(c.Layers, Layer{File: file, ReadOnly: file != path, Unseen: unseen})
	}
	r := topAt(path)
	r.Address, r.namespace = fmt.Sprintf("%s for %x", path, chart), s.want.Namespace
	s.install(r, c)
	return r
}

// chartTops are what "helm install" may deploy: a chart with each file of values that fits it, or else the chart alone.
func (s *Search) chartTops(used map[string]bool) (all []*Root) {
	given, charts := s.givenValues(), s.charts
	if s.Where.Chart != "" && len(given) > 0 {
		all = append(all, s.chartTop(s.Where.Chart, given...))
	}
	telling := s.Where.lastSeen(given) // the keys of this file tell which chart is meant
	if telling == "" && len(given) > 0 {
		telling = given[len(given)-1]
	}
	parts := map[string]bool{}
	for _, chart := range charts {
		for _, d := range s.dependencies(chart) {
			parts[d.Folder] = true
		}
	}
	for _, chart := range charts {
		defaults := filepath.Join(chart, "values.yaml")
		if (parts[chart] || used[chart]) && !Within(chart, s.Where.Path) && len(s.Where.Values) == 0 {
			continue
		}
		alone := true
		for file := range s.values {
			if !used[file] && !slices.Contains(given, file) && s.fits(file, chart) {
				all = append(all, s.chartTop(chart, file))
				// A file elsewhere may be for another chart, unless its path names this chart.
				alone = alone && filepath.Dir(file) != chart && !strings.Contains(s.Name(file), filepath.Base(chart))
			}
		}
		switch {
		case len(given) > 0 && s.Where.Chart == chart && s.Where.lastSeen(given) == "": // the first top edits defaults
		case len(given) > 0 && s.Where.Chart == "" && (len(charts) == 1 || s.fits(telling, chart)):
			all = append(all, s.chartTop(chart, given...))
		case alone || s.Where.Path == defaults || slices.Equal(s.Where.Values, []string{defaults}):
			all = append(all, s.chartTop(chart))
		}
	}
	return slices.DeleteFunc(all, func(r *Root) bool { return used[r.Path] })
}

// givenValues are the files of values that the user has named, apart from a chart's own.
func (s *Search) givenValues() []string {
	files, to := s.Where.Values, s.Where.Path
	if _, isValues := s.values[to]; len(files) == 0 && (isValues || s.Where.Chart != "" && isFile(to) && s.heads[to] == nil) {
		files = []string{to}
	}
	if len(files) > 0 && isDefaults(files[0]) {
		return files[1:]
	}
	return files
}

// lastSeen returns the last of the files of values that Git sees, or "" if there is none.
func (w Where) lastSeen(files []string) string {
	for _, file := range slices.Backward(files) {
		if !slices.Contains(w.Unseen, file) {
			return file
		}
	}
	return ""
}

// EditedPath returns the file of values that the user's flags choose for the edit, and else w.Path.
func (w Where) EditedPath() string {
	file := w.lastSeen(w.Values)
	if file == "" && len(w.Values) > 0 && w.Chart != "" {
		return filepath.Join(w.Chart, "values.yaml")
	}
	return cmp.Or(file, w.Path)
}

func isDefaults(file string) bool {
	return filepath.Base(file) == "values.yaml" && isChart(filepath.Dir(file))
}

// fits is true of a file of values beside those of a chart, and of a file outside of other charts that has mostly this chart's keys.
func (s *Search) fits(file, chart string) bool {
	defaults := s.values[chart+string(os.PathSeparator)+"values.yaml"]
	known := lists.Count(s.values[file], func(key string) bool { return slices.Contains(defaults, key) })
	beside := Within(chart, file) && filepath.Dir(file) == chart && strings.Contains(filepath.Base(file), "values")
	return (beside || 2*known > len(s.values[file])) && !isDefaults(file) &&
		!slices.ContainsFunc(s.charts, func(other string) bool { return !Within(other, chart) && Within(other, file) })
}
