package sources

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

var errHelmfile = errors.New("only a Helmfile without templates, environments and includes is rendered")

// releasesIn returns the releases of a Helmfile as carriers; nil if the file says more than plain releases.
func releasesIn(file string, documents []any) (all []object) {
	fields := first(documents)
	if len(documents) != 1 || !onlyKeys(fields, "releases repositories helmDefaults commonLabels") || strings.Contains(text(fields), "{{") {
		return nil
	}
	for i, entry := range list(fields, "releases") {
		if !onlyKeys(entry, "name namespace chart version values labels needs wait timeout atomic createNamespace kubeContext") ||
			strings.Contains(word(entry, "values"), ".gotmpl") {
			return nil
		}
		all = append(all, object{id: id{trial.ByHelm, word(entry, "namespace"), word(entry, "name")},
			value: merged(entry, map[string]any{"repositories": get(fields, "repositories")}), at: spot{file, 0, yamledit.Path{"releases", i}}})
	}
	return all
}

func onlyKeys(v any, known string) bool {
	return !slices.ContainsFunc(keysOf(mapOf(v), nil), func(key string) bool { return !slices.Contains(strings.Fields(known), key) })
}

func (c *checkout) readHelmfile(path string) {
	documents, _ := edits(nil).documents(path) // a template is no YAML
	if releases := releasesIn(path, documents); releases != nil {
		c.heads[path] = releases
	} else {
		c.opaque[path] = errHelmfile
	}
}

func (s *search) helmfileRoot(o object) *root {
	r, c, folder, chart := below(o, 0), &release{name: o.name}, filepath.Dir(o.at.file), word(o.value, "chart")
	r.namespace = o.namespace
	if local := filepath.Join(folder, chart); isChart(local) {
		r.path, c.folder = local, local
	} else if repository, name, _ := strings.Cut(chart, "/"); repository == "oci:" {
		c.remote = ociChart(chart, word(o.value, "version"))
	} else {
		address := yamledit.Path{"repositories", yamledit.Named(repository), "url"}.Get(o.value)
		c.remote = remoteChart{text(address), cmp.Or(name, chart), word(o.value, "version")}
	}
	for i, entry := range list(o.value, "values") {
		if mapOf(entry) != nil {
			c.layers = append(c.layers, layer{holder: o, path: yamledit.Path{"values", i}})
			continue
		}
		for _, file := range s.filesLike(filepath.Join(folder, text(entry))) {
			c.layers = append(c.layers, layer{file: file})
		}
	}
	s.install(r, c)
	return r
}
