package sources

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// kustomization is a kustomization.yaml.
type kustomization struct {
	file   string
	fields map[string]any
	// names are the files and folders that it names.
	names []string
	// foreign is true if it has objects that no file of the checkout shows.
	foreign bool
}

// path takes "KEY=FILE" too, as generators have it.
func (k *kustomization) path(name string) string {
	return filepath.Join(filepath.Dir(k.file), name[strings.IndexByte(name, '=')+1:])
}

func kustomizationOf(file string, fields map[string]any) *kustomization {
	k := &kustomization{file: file, fields: fields, foreign: fields["helmCharts"] != nil}
	keys := []any{"resources", "bases", "components", "patches", "patchesStrategicMerge", "patchesJson6902", "configMapGenerator",
		"secretGenerator", "transformers", "generators", "replacements", "helmCharts"}
	visit(fields, nil, func(p yamledit.Path, v any) {
		name, _ := v.(string)
		if name == "" || strings.Contains(name, "\n") || !slices.Contains(keys, p[0]) || slices.Contains(p, "target") {
			return
		}
		switch path := k.path(name); {
		case isFile(path), len(p) == 2 && exists(path):
			k.names = append(k.names, path)
			if p[0] == "transformers" || p[0] == "generators" { // their configurations name files too
				documents, _ := edits(nil).documents(path) // Kustomize says what is wrong
				k.names = append(k.names, kustomizationOf(file, map[string]any{"patches": documents}).names...)
			}
		case p[0] == "resources" || p[0] == "bases":
			k.foreign = true
		}
	})
	for _, entry := range list(fields, "helmCharts") {
		if folder := k.chartFolder(entry); folder != "" {
			k.names = append(k.names, folder)
		}
	}
	return k
}

// chartFolder is empty if an entry of helmCharts has to be downloaded.
func (k *kustomization) chartFolder(entry any) string {
	home, name := k.path(cmp.Or(word(k.fields, "helmGlobals.chartHome"), "charts")), word(entry, "name")
	if word(entry, "repo") != "" && word(entry, "version") != "" {
		home = filepath.Join(home, name+"-"+word(entry, "version"))
	}
	if folder := filepath.Join(home, name); isChart(folder) {
		return folder
	}
	return ""
}

// overlay is a folder that Kustomize builds.
type overlay struct {
	// added is what the carrier adds to the folder's kustomization; at is where the carrier has it.
	added map[string]any
	at    yamledit.Path
	// parts are the kustomizations that it reads, each before those below it. extra stands for added.
	parts []*kustomization
	extra *kustomization
	// variables are those of Flux's postBuild, and holders their ConfigMaps. unsure is true if there may be more variables.
	variables map[string]string
	holders   []object
	unsure    bool
}

// additions are the fields of a kustomization among the options of a carrier.
func additions(options any, folder string) map[string]any {
	added := map[string]any{}
	for _, key := range []string{"namespace", "namePrefix", "nameSuffix", "commonLabels", "commonAnnotations", "images", "patches"} {
		if text(get(options, key)) != "" {
			added[key] = get(options, key)
		}
	}
	added["components"] = slices.DeleteFunc(slices.Clone(list(options, "components")), func(name any) bool {
		return get(options, "ignoreMissingComponents") == true && !exists(filepath.Join(folder, text(name)))
	})
	// Earlier versions of Flux have these patches as objects.
	for _, patch := range list(options, "patchesStrategicMerge") {
		added["patchesStrategicMerge"] = append(list(added, "patchesStrategicMerge"), asJSON(patch))
	}
	for _, entry := range list(options, "patchesJson6902") {
		added["patchesJson6902"] = append(list(added, "patchesJson6902"), merged(entry, map[string]any{"patch": asJSON(get(entry, "patch"))}))
	}
	return added
}

// kustomize makes r a folder of Kustomize.
func (s *search) kustomize(r *root, v *overlay) {
	r.overlay, r.reads[r.path] = v, false
	v.parts = s.collect(r.path, r.reads)
	v.extra = kustomizationOf(filepath.Join(s.real(r.path), konfig.DefaultKustomizationFileName()), v.added)
	for _, path := range v.extra.names {
		v.parts = append(v.parts, s.collect(path, r.reads)...)
	}
}

// collect adds a path and all that it reads, and returns the kustomizations among that.
func (s *search) collect(path string, reads map[string]bool) []*kustomization {
	if reads[path] {
		return nil
	}
	reads[path] = true
	k := s.kustomizations[s.real(path)]
	if k == nil {
		if slices.Contains(s.charts, s.real(path)) {
			maps.Copy(reads, s.factsOf(path).reads)
		}
		return nil
	}
	reads[k.file] = true
	all := []*kustomization{k}
	for _, name := range k.names {
		all = append(all, s.collect(name, reads)...)
	}
	return all
}

// chartsOf returns r if it is a chart, and the helmCharts of its kustomizations.
func (s *search) chartsOf(r *root) (all []*root) {
	if r.chart != nil {
		return []*root{r}
	}
	if r.overlay != nil {
		for _, k := range r.overlay.parts {
			all = append(all, s.helmCharts(k)...)
		}
	}
	return all
}

// helmCharts returns a root for each entry. These roots are parts of an overlay, and belong to no tree.
func (s *search) helmCharts(k *kustomization) (all []*root) {
	for i, entry := range list(k.fields, "helmCharts") {
		r := topAt(k.file)
		r.address, r.namespace = fmt.Sprint(k.file, i), cmp.Or(word(entry, "namespace"), word(k.fields, "namespace"))
		c := &release{name: cmp.Or(word(entry, "releaseName"), "release-name"), folder: k.chartFolder(entry), frozen: true,
			remote: remoteChart{word(entry, "repo"), word(entry, "name"), word(entry, "version")}, flags: capabilities(entry)}
		c.layers = []layer{{file: k.file, path: yamledit.Path{"helmCharts", i, "valuesInline"}}}
		if name, how := word(entry, "valuesFile"), word(entry, "valuesMerge"); name != "" && how != "replace" {
			if c.layers = append(c.layers, layer{file: k.path(name)}); how != "merge" {
				slices.Reverse(c.layers)
			}
		}
		for _, name := range texts(list(entry, "additionalValuesFiles")) {
			c.layers = append(c.layers, layer{file: k.path(name)})
		}
		s.install(r, c)
		all = append(all, r)
	}
	return all
}
