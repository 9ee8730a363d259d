package render

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// Kustomization is a kustomization.yaml.
type Kustomization struct {
	File   string
	Fields map[string]any
	// Names are the files and folders that it names.
	Names []string
	// Foreign is true if it has objects that no file of the checkout shows.
	Foreign bool
}

// path takes "KEY=FILE" too, as generators have it.
func (k *Kustomization) path(name string) string {
	return filepath.Join(filepath.Dir(k.File), name[strings.IndexByte(name, '=')+1:])
}

func kustomizationOf(file string, fields map[string]any) *Kustomization {
	k := &Kustomization{File: file, Fields: fields, Foreign: fields["helmCharts"] != nil}
	keys := []any{"resources", "bases", "components", "patches", "patchesStrategicMerge", "patchesJson6902", "configMapGenerator",
		"secretGenerator", "transformers", "generators", "replacements", "helmCharts"}
	Visit(fields, nil, func(p yamledit.Path, v any) {
		name, _ := v.(string)
		if name == "" || strings.Contains(name, "\n") || !slices.Contains(keys, p[0]) || slices.Contains(p, "target") {
			return
		}
		switch path := k.path(name); {
		case isFile(path), len(p) == 2 && Exists(path):
			k.Names = append(k.Names, path)
			if p[0] == "transformers" || p[0] == "generators" { // their configurations name files too
				documents, _ := Edits(nil).Documents(path) // Kustomize says what is wrong
				k.Names = append(k.Names, kustomizationOf(file, map[string]any{"patches": documents}).Names...)
			}
		case p[0] == "resources" || p[0] == "bases":
			k.Foreign = true
		}
	})
	for _, entry := range List(fields, "helmCharts") {
		if folder := k.chartFolder(entry); folder != "" {
			k.Names = append(k.Names, folder)
		}
	}
	return k
}

// chartFolder is empty if an entry of helmCharts has to be downloaded.
func (k *Kustomization) chartFolder(entry any) string {
	home, name := k.path(cmp.Or(Word(k.Fields, "helmGlobals.chartHome"), "charts")), Word(entry, "name")
	if Word(entry, "repo") != "" && Word(entry, "version") != "" {
		home = filepath.Join(home, name+"-"+Word(entry, "version"))
	}
	if folder := filepath.Join(home, name); isChart(folder) {
		return folder
	}
	return ""
}

// Overlay is a folder that Kustomize builds.
type Overlay struct {
	// Added is what the carrier adds to the folder's kustomization; at is where the carrier has it.
	Added map[string]any
	At    yamledit.Path
	// Parts are the kustomizations that it reads, each before those below it. extra stands for Added.
	Parts []*Kustomization
	extra *Kustomization
	// variables are those of Flux's postBuild, and Holders their ConfigMaps. unsure is true if there may be more variables.
	variables map[string]string
	Holders   []Object
	unsure    bool
}

// additions are the fields of a kustomization among the options of a carrier.
func additions(options any, folder string) map[string]any {
	added := map[string]any{}
	for _, key := range []string{"namespace", "namePrefix", "nameSuffix", "commonLabels", "commonAnnotations", "images", "patches"} {
		if Text(Get(options, key)) != "" {
			added[key] = Get(options, key)
		}
	}
	added["components"] = slices.DeleteFunc(slices.Clone(List(options, "components")), func(name any) bool {
		return Get(options, "ignoreMissingComponents") == true && !Exists(filepath.Join(folder, Text(name)))
	})
	// Earlier versions of Flux have these patches as objects.
	for _, patch := range List(options, "patchesStrategicMerge") {
		added["patchesStrategicMerge"] = append(List(added, "patchesStrategicMerge"), AsJSON(patch))
	}
	for _, entry := range List(options, "patchesJson6902") {
		added["patchesJson6902"] = append(List(added, "patchesJson6902"), merged(entry, map[string]any{"patch": AsJSON(Get(entry, "patch"))}))
	}
	return added
}

// kustomize makes r a folder of Kustomize.
func (s *Search) kustomize(r *Root, v *Overlay) {
	r.Overlay, r.Reads[r.Path] = v, false
	v.Parts = s.Collect(r.Path, r.Reads)
	v.extra = kustomizationOf(filepath.Join(s.Real(r.Path), konfig.DefaultKustomizationFileName()), v.Added)
	for _, path := range v.extra.Names {
		v.Parts = append(v.Parts, s.Collect(path, r.Reads)...)
	}
}

// Collect adds a path and all that it reads, and returns the kustomizations among that.
func (s *Search) Collect(path string, reads map[string]bool) []*Kustomization {
	if reads[path] {
		return nil
	}
	reads[path] = true
	k := s.Kustomizations[s.Real(path)]
	if k == nil {
		if slices.Contains(s.charts, s.Real(path)) {
			maps.Copy(reads, s.FactsOf(path).reads)
		}
		return nil
	}
	reads[k.File] = true
	all := []*Kustomization{k}
	for _, name := range k.Names {
		all = append(all, s.Collect(name, reads)...)
	}
	return all
}

// ChartsOf returns r if it is a chart, and the helmCharts of its kustomizations.
func (s *Search) ChartsOf(r *Root) (all []*Root) {
	if r.Chart != nil {
		return []*Root{r}
	}
	if r.Overlay != nil {
		for _, k := range r.Overlay.Parts {
			all = append(all, s.HelmCharts(k)...)
		}
	}
	return all
}

// HelmCharts returns a root for each entry. These roots are parts of an overlay, and belong to no tree.
func (s *Search) HelmCharts(k *Kustomization) (all []*Root) {
	for i, entry := range List(k.Fields, "helmCharts") {
		r := topAt(k.File)
		r.Address, r.namespace = fmt.Sprint(k.File, i), cmp.Or(Word(entry, "namespace"), Word(k.Fields, "namespace"))
		c := &Release{name: cmp.Or(Word(entry, "releaseName"), "release-name"), Folder: k.chartFolder(entry), Frozen: true,
			remote: remoteChart{Word(entry, "repo"), Word(entry, "name"), Word(entry, "version")}, flags: capabilities(entry)}
		c.Layers = []Layer{{File: k.File, Path: yamledit.Path{"helmCharts", i, "valuesInline"}}}
		if name, how := Word(entry, "valuesFile"), Word(entry, "valuesMerge"); name != "" && how != "replace" {
			if c.Layers = append(c.Layers, Layer{File: k.path(name)}); how != "merge" {
				slices.Reverse(c.Layers)
			}
		}
		for _, name := range Texts(List(entry, "additionalValuesFiles")) {
			c.Layers = append(c.Layers, Layer{File: k.path(name)})
		}
		s.install(r, c)
		all = append(all, r)
	}
	return all
}

// Holds is true of a file with an object that may become the wanted object.
func (s *Search) Holds(file string, wanted ID) bool {
	return slices.ContainsFunc(s.heads[s.Real(file)], func(o Object) bool { return o.Kind == wanted.Kind && MayBecome(o.Name, wanted.Name) })
}

// MayBecome is true if prefixes, suffixes or variables can turn the written name into the rendered name.
func MayBecome(written, rendered string) bool {
	return strings.Contains(rendered, written) || strings.Contains(written, "${")
}
