package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// release is a chart with its values.
type release struct {
	name, namespace string
	// folder is the chart, unless remote has the arguments with which "helm pull" gets it.
	folder string
	remote []string
	// layers override the values of the chart, weakest first.
	layers []layer
	// carrier is the HelmRelease or Application; it has no kind if "helm install" deploys the chart.
	carrier object
	// problem is why it can't be rendered.
	problem error
}

// layer is a file of values, or a field of an object that has some.
type layer struct {
	file string
	// inChart: file is a path in a remote chart.
	inChart bool
	holder  object
	path    yamledit.Path
	// key is set if the layer is the one value that "--set" gives this key; asText stands for "--set-string".
	key    string
	asText bool
}

func (s *search) releasesOf(u *unit, o object, beside []object, e edits) (all []*release) {
	switch group, _, _ := strings.Cut(word(o.value, "apiVersion"), "/"); {
	case o.kind == "HelmRelease" && group == "helm.toolkit.fluxcd.io":
		all = append(all, s.fluxRelease(u, o, beside, e))
	case o.kind == "Application" && group == "argoproj.io":
		for _, p := range sourcePaths(o.value) {
			if source := p.Get(o.value); word(source, "chart") != "" || word(source, "path") != "" && isChart(filepath.Join(s.root, word(source, "path"))) {
				all = append(all, s.argoRelease(o, p))
			}
		}
	}
	for _, r := range all {
		if r.remote != nil && s.where.Chart != "" {
			r.folder, r.problem = s.where.Chart, errorUnless(r.problem, errNoSource)
		}
	}
	return all
}

var errNoSource = errors.New("give a copy of the chart with --chart")

func errorUnless(err, solved error) error {
	if errors.Is(err, solved) {
		return nil
	}
	return err
}

// pulled are the arguments of "helm pull".
func pulled(repository, chart, version string) []string {
	if strings.HasPrefix(repository, "http://") || strings.HasPrefix(repository, "https://") {
		return []string{chart, "--repo=" + repository, "--version=" + version}
	}
	return []string{strings.TrimSuffix("oci://"+strings.TrimSuffix(strings.TrimPrefix(repository, "oci://"), "/")+"/"+chart, "/"), "--version=" + version}
}

// fluxRelease has, weakest first: valuesFiles, valuesFrom, values, and entries of valuesFrom with a targetPath.
func (s *search) fluxRelease(u *unit, o object, beside []object, e edits) *release {
	target, chart := word(o.value, "spec.targetNamespace"), get(o.value, "spec.chart.spec")
	r := &release{carrier: o, namespace: cmp.Or(target, o.namespace),
		name: cmp.Or(word(o.value, "spec.releaseName"), strings.TrimPrefix(target+"-"+o.name, "-"))}
	ref := get(chart, "sourceRef")
	if chart == nil {
		ref = get(o.value, "spec.chartRef")
	}
	var candidates []any
	for _, other := range beside {
		if other.kind == word(ref, "kind") {
			candidates = append(candidates, other.value)
		}
	}
	candidates = append(candidates, s.all(word(ref, "kind"))...)
	at := slices.IndexFunc(candidates, func(v any) bool { return word(v, "metadata.name") == word(ref, "name") && word(v, "spec.url") != "" })
	switch folder := filepath.Join(s.root, word(chart, "chart")); {
	case word(ref, "kind") == "GitRepository" && isChart(folder):
		r.folder = folder
	case at >= 0 && word(ref, "kind") == "HelmRepository":
		r.remote = pulled(word(candidates[at], "spec.url"), word(chart, "chart"), word(chart, "version"))
	case at >= 0 && word(ref, "kind") == "OCIRepository":
		r.remote = pulled(word(candidates[at], "spec.url"), "", cmp.Or(word(candidates[at], "spec.ref.semver"), word(candidates[at], "spec.ref.tag")))
	default:
		r.remote = []string{cmp.Or(word(chart, "chart"), o.name)}
		r.problem = fmt.Errorf("its chart comes from %s %s, which is not in this checkout; %w", word(ref, "kind"), word(ref, "name"), errNoSource)
	}
	for _, name := range texts(list(chart, "valuesFiles")) {
		if r.remote != nil {
			r.layers = append(r.layers, layer{file: name, inChart: true})
		} else if file := filepath.Join(s.root, name); !isDefaults(file) {
			r.layers = append(r.layers, layer{file: file})
		}
	}
	var targeted []layer
	for _, from := range list(o.value, "spec.valuesFrom") {
		kind, name, key := word(from, "kind"), word(from, "name"), word(from, "targetPath")
		l := layer{path: yamledit.Path{"data", cmp.Or(word(from, "valuesKey"), "values.yaml")}, key: key}
		at := slices.IndexFunc(beside, func(b object) bool {
			return b.kind == "ConfigMap" && b.kind == kind && b.name == name && b.namespace == o.namespace
		})
		switch {
		case at < 0 && key != "" && !strings.Contains(key, "resources"): // such as a password: the chart may need one
			targeted = append(targeted, layer{key: key})
		case kind == "Secret":
			r.problem = fmt.Errorf("values come from the Secret %s, which may set resources; give its entry of valuesFrom a targetPath, or change the values by hand", name)
		case at < 0 && get(from, "optional") != true:
			r.problem = fmt.Errorf("values come from the ConfigMap %s, which is not rendered with it; change the values by hand", name)
		case at >= 0 && key != "":
			l.holder = beside[at]
			targeted = append(targeted, l)
		case at >= 0:
			l.holder, l.file, l.path = beside[at], s.generatedFrom(u, text(l.path.Get(beside[at].value)), e), l.path.To(yamledit.Inside{})
			r.layers = append(r.layers, l)
		}
	}
	r.layers = append(append(r.layers, layer{holder: o, path: yamledit.Keys("spec.values")}), targeted...)
	if strings.Contains(word(o.value, "spec.postRenderers"), "resources") {
		r.problem = errors.New("its postRenderers patch resources after Helm; change them there by hand")
	}
	return r
}

// generatedFrom is the file from which a configMapGenerator took this content; empty if none did.
func (s *search) generatedFrom(u *unit, content string, e edits) string {
	for _, path := range slices.Sorted(maps.Keys(u.reads)) {
		if u.overlay != nil && s.heads[path] == nil && isFile(path) && s.owns(u, path) {
			if text, err := e.read(path); err == nil && string(text) == content {
				return path
			}
		}
	}
	return ""
}

func sourcePaths(application any) (all []yamledit.Path) {
	for i := range list(application, "spec.sources") {
		all = append(all, yamledit.Path{"spec", "sources", i})
	}
	if all == nil {
		return []yamledit.Path{{"spec", "source"}}
	}
	return all
}

// argoRelease has, weakest first: valueFiles, valuesObject or else values, and parameters.
func (s *search) argoRelease(o object, at yamledit.Path) *release {
	source := at.Get(o.value)
	r := &release{carrier: o, name: cmp.Or(word(source, "helm.releaseName"), o.name), namespace: word(o.value, "spec.destination.namespace")}
	if chart := word(source, "chart"); chart != "" {
		r.remote = pulled(word(source, "repoURL"), chart, word(source, "targetRevision"))
	} else {
		r.folder = filepath.Join(s.root, word(source, "path"))
	}
	for _, name := range texts(list(source, "helm.valueFiles")) {
		l := layer{file: filepath.Join(r.folder, name)}
		switch _, inRepository, _ := strings.Cut(name, "/"); {
		case strings.HasPrefix(name, "$"), strings.HasPrefix(name, "/"):
			l.file = filepath.Join(s.root, inRepository)
		case r.remote != nil:
			l.inChart = true
		}
		if l.inChart || !isDefaults(l.file) && (exists(l.file) || get(source, "helm.ignoreMissingValueFiles") != true) {
			r.layers = append(r.layers, l)
		}
	}
	inline := at.To("helm", "valuesObject")
	if inline.Get(o.value) == nil && word(source, "helm.values") != "" {
		inline = at.To("helm", "values", yamledit.Inside{})
	}
	r.layers = append(r.layers, layer{holder: o, path: inline})
	for _, parameter := range list(source, "helm.parameters") {
		name := word(parameter, "name")
		r.layers = append(r.layers, layer{holder: o, path: at.To("helm", "parameters", yamledit.Named(name), "value"), key: name, asText: get(parameter, "forceString") == true})
	}
	return r
}
