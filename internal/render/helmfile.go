package render

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/yamledit"
	"github.com/plimsoll/plimsoll/trial"
)

// ErrHelmfile is the problem of a root whose Helmfile can't be rendered.
var ErrHelmfile = errors.New("only a Helmfile without templates, environments and includes is rendered")

// releasesIn returns the releases of a Helmfile as carriers; nil if the file says more than plain releases.
func releasesIn(file string, documents []any) (all []Object) {
	fields := First(documents)
	if len(documents) != 1 || !onlyKeys(fields, "releases repositories helmDefaults commonLabels") || strings.Contains(Text(fields), "{{") {
		return nil
	}
	for i, entry := range List(fields, "releases") {
		if !onlyKeys(entry, "name namespace chart version values labels needs wait timeout atomic createNamespace kubeContext") ||
			strings.Contains(Word(entry, "values"), ".gotmpl") {
			return nil
		}
		all = append(all, Object{ID: ID{trial.ByHelm, Word(entry, "namespace"), Word(entry, "name")},
			Value: merged(entry, map[string]any{"repositories": Get(fields, "repositories")}), At: Spot{file, 0, yamledit.Path{"releases", i}}})
	}
	return all
}

func onlyKeys(v any, known string) bool {
	return !slices.ContainsFunc(KeysOf(MapOf(v), nil), func(key string) bool { return !slices.Contains(strings.Fields(known), key) })
}

func (c *Checkout) readHelmfile(path string) {
	documents, _ := Edits(nil).Documents(path) // a template is no YAML
	if releases := releasesIn(path, documents); releases != nil {
		c.heads[path] = releases
	} else {
		c.opaque[path] = ErrHelmfile
	}
}

func (s *Search) helmfileRoot(o Object) *Root {
	r, c, folder, chart := below(o, 0), &Release{name: o.Name}, filepath.Dir(o.At.File), Word(o.Value, "chart")
	r.namespace = o.Namespace
	if local := filepath.Join(folder, chart); isChart(local) {
		r.Path, c.Folder = local, local
	} else if repository, name, _ := strings.Cut(chart, "/"); repository == "oci:" {
		c.remote = ociChart(chart, Word(o.Value, "version"))
	} else {
		address := yamledit.Path{"repositories", yamledit.Named(repository), "url"}.Get(o.Value)
		c.remote = remoteChart{Text(address), cmp.Or(name, chart), Word(o.Value, "version")}
	}
	for i, entry := range List(o.Value, "values") {
		if MapOf(entry) != nil {
			c.Layers = append(c.Layers, Layer{Holder: o, Path: yamledit.Path{"values", i}})
			continue
		}
		for _, file := range s.filesLike(filepath.Join(folder, Text(entry))) {
			c.Layers = append(c.Layers, Layer{File: file})
		}
	}
	s.install(r, c)
	return r
}
