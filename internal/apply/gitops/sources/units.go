package sources

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"
)

// unit is what is rendered as a whole, for one environment: plain files, an overlay, or a chart with its values.
type unit struct {
	// path is the first plain file, the folder of the overlay, or the last file of values.
	path    string
	plain   []string
	overlay *kustomization
	chart   *release
	// reads are the files and folders that it is made of, as far as is known before rendering.
	reads map[string]bool
	// opens says which releases of Flux or Argo CD are replaced by what Helm renders; nil: none.
	opens func(*release) bool
}

// deployment is a folder that Flux or Argo CD deploys.
type deployment struct {
	by, folder, namespace string
	// patches are applied after the checkout was rendered.
	patches string
}

func (c *checkout) deployments() (all []deployment) {
	add := func(by any, path, namespace string, patches any) {
		all = append(all, deployment{word(by, "kind") + " " + word(by, "metadata.name"), filepath.Join(c.root, path), namespace, text(patches)})
	}
	for _, k := range c.all("Kustomization") {
		if path := word(k, "spec.path"); path != "" {
			add(k, path, word(k, "spec.targetNamespace"), get(k, "spec.patches"))
		}
	}
	for _, app := range c.all("Application") {
		for _, p := range sourcePaths(app) {
			if source := p.Get(app); word(source, "path") != "" {
				add(app, word(source, "path"), word(app, "spec.destination.namespace"), get(source, "kustomize.patches"))
			}
		}
	}
	return all
}

// units are all environments of the checkout.
func (s *search) units() []*unit {
	used := map[string]bool{}
	for _, k := range s.kustomizations {
		for _, path := range k.names {
			used[path] = true
		}
	}
	var all []*unit
	for _, dir := range slices.Sorted(maps.Keys(s.kustomizations)) {
		k := s.kustomizations[dir]
		deployed := slices.ContainsFunc(s.deployed, func(d deployment) bool { return d.folder == dir })
		if word(k.fields, "kind") != "Component" && (!used[dir] || deployed || s.where.Path == dir && dir != s.root || s.where.Path == k.file) {
			u := &unit{path: dir, overlay: k, reads: map[string]bool{}}
			s.collect(k, u.reads)
			all = append(all, u)
		}
	}
	var loose []string
	for _, path := range slices.Sorted(maps.Keys(s.heads)) {
		if !used[path] && s.kustomizations[filepath.Dir(path)] == nil || path == s.where.Path {
			loose = append(loose, path)
		}
	}
	for _, path := range loose {
		if s.holds(path, s.mayRender) {
			all = append(all, s.plainUnit(path, loose))
		}
	}
	return append(all, s.chartUnits(used)...)
}

func (s *search) holds(path string, match func(head) bool) bool {
	return slices.ContainsFunc(s.heads[path], match)
}

// mayRender is true of an object that may become the workload. Kustomize adds prefixes and suffixes to names.
func (s *search) mayRender(h head) bool {
	return h.kind == s.want.Kind && strings.Contains(s.want.Name, h.name) || h.kind == "HelmRelease" || h.kind == "Application"
}

// plainUnit is a file with those that have its autoscalers and the ConfigMaps of its releases: the nearest of each.
func (s *search) plainUnit(path string, loose []string) *unit {
	var needs []id
	for _, a := range s.want.Autoscalers {
		needs = append(needs, id{kind: a.Kind, name: a.Name})
	}
	for _, h := range s.heads[path] {
		for _, from := range list(h.whole, "spec.valuesFrom") {
			needs = append(needs, id{kind: word(from, "kind"), name: word(from, "name")})
		}
	}
	u := &unit{path: path, plain: []string{path}, reads: map[string]bool{path: true}}
	for _, need := range needs {
		has := func(file string) bool {
			return s.holds(file, func(h head) bool { return h.kind == need.kind && h.name == need.name })
		}
		found := slices.ContainsFunc(u.plain, has)
		for dir := filepath.Dir(path); !found && within(s.root, dir) && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			for _, file := range loose {
				// One beside another definition of the workload belongs to that.
				if within(dir, file) && has(file) && !s.besideAnother(file, path, loose) {
					u.plain, u.reads[file], found = append(u.plain, file), true, true
				}
			}
		}
	}
	return u
}

func (s *search) besideAnother(file, path string, loose []string) bool {
	return filepath.Dir(file) != filepath.Dir(path) && slices.ContainsFunc(loose, func(other string) bool {
		return filepath.Dir(other) == filepath.Dir(file) && s.holds(other, func(h head) bool { return h.kind == s.want.Kind && h.name == s.want.Name })
	})
}

// chartUnits are the charts that "helm install" deploys: one for each file of values that fits a chart, or else the chart alone.
func (s *search) chartUnits(used map[string]bool) (all []*unit) {
	add := func(chart string, files ...string) {
		u := &unit{path: filepath.Join(chart, "values.yaml"), reads: map[string]bool{chart: true},
			chart: &release{name: cmp.Or(s.where.Release, anyRelease), namespace: s.want.Namespace, folder: chart}}
		for _, file := range files {
			u.path, u.reads[file] = file, true
			u.chart.layers = append(u.chart.layers, layer{file: file})
		}
		all = append(all, u)
	}
	given, charts := s.givenValues(), s.charts
	if s.where.Chart != "" && len(given) > 0 {
		charts = []string{s.where.Chart}
	}
	taken := s.takenCharts()
	for _, chart := range charts {
		defaults := filepath.Join(chart, "values.yaml")
		if taken[chart] && !within(chart, s.where.Path) && len(s.where.Values) == 0 {
			continue
		}
		alone := true
		for _, file := range slices.Sorted(maps.Keys(s.values)) {
			if !used[file] && !slices.Contains(given, file) && s.fits(file, chart) {
				add(chart, file)
				// A file elsewhere may be for another chart, unless its path names this one. Then the user has to choose.
				alone = alone && filepath.Dir(file) != chart && !strings.Contains(s.name(file), filepath.Base(chart))
			}
		}
		switch {
		case len(given) > 0 && (len(charts) == 1 || s.fits(given[len(given)-1], chart)):
			add(chart, given...)
		case alone || s.where.Path == defaults:
			add(chart)
		}
	}
	return all
}

// givenValues are the files of values that the user has named, apart from those of a chart itself.
func (s *search) givenValues() []string {
	files := s.where.Values
	if _, isValues := s.values[s.where.Path]; len(files) == 0 && (isValues || s.where.Chart != "" && isFile(s.where.Path) && s.heads[s.where.Path] == nil) {
		files = []string{s.where.Path}
	}
	return slices.DeleteFunc(slices.Clone(files), isDefaults)
}

func isDefaults(file string) bool {
	return filepath.Base(file) == "values.yaml" && isChart(filepath.Dir(file))
}

// takenCharts are those that Flux, Argo CD or another chart installs.
func (s *search) takenCharts() map[string]bool {
	taken := map[string]bool{}
	for _, d := range s.deployed {
		taken[d.folder] = true
	}
	for _, r := range s.all("HelmRelease") {
		if word(r, "spec.chart.spec.sourceRef.kind") == "GitRepository" {
			taken[filepath.Join(s.root, word(r, "spec.chart.spec.chart"))] = true
		}
	}
	for _, chart := range s.charts {
		documents, _ := edits(nil).documents(filepath.Join(chart, "Chart.yaml")) // helm says what is wrong with it
		for _, d := range list(yamlFirst(documents), "dependencies") {
			if path, ok := strings.CutPrefix(word(d, "repository"), "file://"); ok {
				taken[filepath.Join(chart, path)] = true
			}
		}
	}
	return taken
}

func yamlFirst(documents []any) any {
	if len(documents) == 0 {
		return nil
	}
	return documents[0]
}

// fits is true of a file of values beside those of a chart, and of one outside of all charts that has mostly this chart's keys.
func (s *search) fits(file, chart string) bool {
	if isDefaults(file) || slices.ContainsFunc(s.charts, func(other string) bool { return other != chart && within(other, file) }) {
		return false
	}
	if filepath.Dir(file) == chart && strings.Contains(filepath.Base(file), "values") {
		return true
	}
	known := 0
	for _, key := range s.values[file] {
		if slices.Contains(s.values[filepath.Join(chart, "values.yaml")], key) {
			known++
		}
	}
	return 2*known > len(s.values[file])
}
