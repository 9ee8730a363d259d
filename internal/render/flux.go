package render

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/fluxcd/pkg/envsubst"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// sourceOf is the object that a sourceRef names; nil if the checkout lacks it.
func (s *Search) sourceOf(carrier Object, ref any, e Edits) any {
	wanted := ID{Word(ref, "kind"), cmp.Or(Word(ref, "namespace"), carrier.Namespace), Word(ref, "name")}
	written := s.sources[ID{Kind: wanted.Kind, Name: wanted.Name}]
	if len(written) > 1 || wanted.Kind != "GitRepository" { // an overlay may set the version of a chart
		if o, ok := s.LookUp(carrier.Root, wanted, e); ok {
			return o.Value
		}
	}
	return First(written)
}

// locateInSource gives r a folder of a source of Flux.
func (s *Search) locateInSource(r *Root, ref any, path string, e Edits) bool {
	source := s.sourceOf(r.Carrier, ref, e)
	if Word(ref, "kind") == "GitRepository" {
		for _, key := range []string{"commit", "name", "semver", "tag", "branch"} {
			r.Revision = cmp.Or(r.Revision, Word(source, "spec.ref."+key))
		}
		return s.locate(r, Word(source, "spec.url"), path)
	}
	// An ArtifactGenerator copies folders, as from "@repo/apps/**" to "@artifact/".
	for _, artifact := range s.sources[ID{Kind: Word(ref, "kind"), Name: Word(ref, "name")}] {
		for _, step := range List(artifact, "copy") {
			_, from, _ := strings.Cut(strings.TrimRight(Word(step, "from"), "*"), "/")
			rest, err := filepath.Rel("."+strings.TrimPrefix(Word(step, "to"), "@artifact"), "./"+path)
			if err == nil && filepath.IsLocal(rest) && Exists(filepath.Join(s.Folder, from, rest)) {
				return s.locate(r, "", filepath.Join(from, rest))
			}
		}
	}
	if filepath.Join(s.Folder, path) == s.Folder {
		r.Problem = fmt.Errorf("the content of %s %s %w", Word(ref, "kind"), Word(ref, "name"), errElsewhere)
		return false
	}
	if !s.locate(r, "", path) { // a pipeline may pack any folder
		s.mayRead(r, filepath.Join(s.Folder, Unknown, path))
	}
	return r.Path != ""
}

// fluxRoot follows https://fluxcd.io/flux/components/kustomize/kustomizations/.
func (s *Search) fluxRoot(o Object, e Edits) *Root {
	r, spec := below(o, 0), Get(o.Value, "spec")
	if !s.locateInSource(r, Get(spec, "sourceRef"), Word(spec, "path"), e) {
		return r
	}
	v := &Overlay{At: yamledit.Path{"spec"}, Added: additions(spec, r.Path)}
	if namespace := Word(spec, "targetNamespace"); namespace != "" {
		v.Added["namespace"] = namespace
	}
	if s.Kustomizations[s.Real(r.Path)] == nil {
		v.Added["resources"] = s.scan(s.Real(r.Path))
	}
	if Get(spec, "postBuild") != nil {
		s.readVariables(v, o, e)
	}
	s.kustomize(r, v)
	return r
}

// instanceRoots has the Kustomization that the Flux Operator makes of spec.sync.
func (s *Search) instanceRoots(o Object, e Edits) []*Root {
	path := Word(o.Value, "spec.sync.path")
	if path == "" {
		return nil
	}
	o.Kind, o.Name = "Kustomization", cmp.Or(Word(o.Value, "spec.sync.name"), o.Namespace)
	o.Value = map[string]any{"spec": map[string]any{"path": path}}
	return []*Root{s.fluxRoot(o, e)}
}

// scan lists what Flux deploys from a folder without a kustomization: all manifests below it, and whole folders that have one.
func (s *Search) scan(folder string) (names []any) {
	taken := ""
	for _, path := range s.under(folder) {
		_, isValues := s.values[s.Real(path)]
		isOverlay := s.Kustomizations[s.Real(path)] != nil
		if taken != "" && Within(taken, path) || !isOverlay && (!isYAML(path) || isValues) || s.ignored(".sourceignore", path) {
			continue
		}
		name, _ := filepath.Rel(folder, path) // both are absolute
		names, taken = append(names, "./"+filepath.ToSlash(name)), path
	}
	return names
}

func (s *Search) readVariables(v *Overlay, o Object, e Edits) {
	v.variables = map[string]string{}
	take := func(all any) {
		for name, value := range MapOf(all) {
			if v.variables[name] = strings.ReplaceAll(Text(value), "\n", ""); IsEncrypted([]byte(Text(value))) {
				v.variables[name] = "${" + name + "}"
			}
		}
	}
	for _, from := range List(o.Value, "spec.postBuild.substituteFrom") {
		holder, ok := s.LookUp(o.Root, ID{Word(from, "kind"), o.Namespace, Word(from, "name")}, e)
		if ok && holder.Kind == "ConfigMap" {
			take(Get(holder.Value, "data"))
			v.Holders = append(v.Holders, holder)
		} else {
			v.unsure = true
		}
	}
	take(Get(o.Value, "spec.postBuild.substitute"))
}

// substitute fills in the variables of postBuild. A variable that a Secret may set stays as it is, unless it has a default.
func (v *Overlay) substitute(o Object) (Object, error) {
	const switchKey = "kustomize.toolkit.fluxcd.io/substitute"
	if len(v.variables) == 0 && !v.unsure || !strings.Contains(Text(o.Value), "$") ||
		MapOf(Get(o.Value, "metadata.labels"))[switchKey] == "disabled" ||
		MapOf(Get(o.Value, "metadata.annotations"))[switchKey] == "disabled" {
		return o, nil
	}
	written, err := yaml.Marshal(o.Value)
	if err != nil {
		return o, err
	}
	filled, err := envsubst.Eval(string(written), func(name string) (string, bool) {
		value, known := v.variables[name]
		if plain := "${" + name + "}"; !known && v.unsure && bytes.Contains(written, []byte(plain)) {
			return plain, true
		}
		return value, true
	})
	documents, unread := yamledit.Read([]byte(filled))
	made := ObjectsIn("", documents)
	if err != nil || len(made) != 1 {
		return o, fmt.Errorf("postBuild of %s: %w", o, cmp.Or(err, unread, errors.New("the result is no object")))
	}
	made[0].Unfilled = o.Value
	return made[0], nil
}

// fluxRelease has, weakest first: valuesFiles, valuesFrom, values, and entries of valuesFrom with a targetPath.
func (s *Search) fluxRelease(o Object, e Edits) *Root {
	r, target, chart := below(o, 0), Word(o.Value, "spec.targetNamespace"), Get(o.Value, "spec.chart.spec")
	r.namespace = cmp.Or(target, o.Namespace)
	c := &Release{name: cmp.Or(Word(o.Value, "spec.releaseName"), strings.TrimPrefix(target+"-"+o.Name, "-")),
		After: List(o.Value, "spec.postRenderers")}
	ref := Get(chart, "sourceRef")
	if chart == nil {
		ref = Get(o.Value, "spec.chartRef")
	}
	if Word(ref, "kind") == "HelmChart" {
		chart = Get(s.sourceOf(o, ref, e), "spec")
		ref = Get(chart, "sourceRef")
	}
	switch kind, source := Word(ref, "kind"), Get(s.sourceOf(o, ref, e), "spec"); {
	case kind == "HelmRepository":
		c.remote = remoteChart{Word(source, "url"), Word(chart, "chart"), Word(chart, "version")}
	case kind == "OCIRepository" && source != nil:
		c.remote = ociChart(Word(source, "url"), cmp.Or(Word(source, "ref.semver"), Word(source, "ref.tag")))
	case s.locateInSource(r, ref, Word(chart, "chart"), e) && isChart(r.Path):
		c.Folder = r.Path
	default:
		c.remote, r.Path, r.Problem = remoteChart{name: cmp.Or(Word(chart, "chart"), o.Name)}, "", nil
	}
	r.Revision = "" // of the chart, not of the values
	// By default, Flux packs a chart and its valuesFiles again only for a new version of the chart.
	c.Frozen = Word(chart, "reconcileStrategy") != "Revision"
	for _, name := range Texts(List(chart, "valuesFiles")) {
		l := Layer{File: filepath.Join(s.Folder, name), ReadOnly: c.Frozen, optional: Get(chart, "ignoreMissingValuesFiles") == true}
		if c.Folder == "" {
			l.File, l.ReadOnly = strings.TrimPrefix(filepath.Clean(name), filepath.Clean(c.remote.name)+string(os.PathSeparator)), true
		}
		c.Layers, c.noDefaults = append(c.Layers, l), true
	}
	s.readValuesFrom(r, c, e)
	s.install(r, c)
	return r
}

func (s *Search) readValuesFrom(r *Root, c *Release, e Edits) {
	var targeted []Layer
	o := r.Carrier
	for _, from := range List(o.Value, "spec.valuesFrom") {
		wanted, key := ID{Word(from, "kind"), o.Namespace, Word(from, "name")}, cmp.Or(Word(from, "valuesKey"), "values.yaml")
		holder, found := s.LookUp(o.Root, wanted, e)
		l := Layer{Holder: holder, Path: yamledit.Path{"data", key}, Key: Word(from, "targetPath")}
		switch readable := found && wanted.Kind == "ConfigMap" && !IsEncrypted([]byte(Text(l.held()))); {
		case readable && l.Key != "":
			targeted = append(targeted, l)
		case readable:
			l.File, l.Path = s.generatedFrom(holder, key, e), l.Path.To(yamledit.Inside{})
			c.Layers = append(c.Layers, l)
		case strings.Contains(l.Key, "resources"):
			r.Problem = fmt.Errorf("%s comes from the %s %s; change it there", l.Key, wanted.Kind, wanted.Name)
		case l.Key != "": // such as a password, which the chart may need
			targeted = append(targeted, Layer{Key: l.Key})
		default:
			if found || wanted.Kind == "Secret" || Get(from, "optional") != true {
				r.doubt = fmt.Errorf("some values come from the %s %s, which can't be read here", wanted.Kind, wanted.Name)
				for i := range c.Layers { // it may override them
					c.Layers[i].ReadOnly = true
				}
				c.Frozen = true
			}
			for _, other := range s.holding(wanted) {
				for _, written := range s.HeldBy(other, func(h Object) bool { return h.Is(wanted) }) {
					r.mayRead(written.At.File)
				}
			}
		}
	}
	c.Layers = append(append(c.Layers, Layer{Holder: o, Path: yamledit.Keys("spec.values")}), targeted...)
}

// generatedFrom is the file from which a configMapGenerator takes a key; empty if there is none.
func (s *Search) generatedFrom(configMap Object, key string, e Edits) string {
	if configMap.Root.Overlay == nil {
		return ""
	}
	written := configMap.Value
	if configMap.Unfilled != nil {
		written = configMap.Unfilled
	}
	var files []string
	for _, k := range configMap.Root.Overlay.Parts {
		for _, generator := range List(k.Fields, "configMapGenerator") {
			for _, entry := range Texts(List(generator, "files")) {
				named := strings.HasPrefix(entry, key+"=") || filepath.Base(entry) == key
				if named && strings.Contains(configMap.Name, Word(generator, "name")) {
					files = append(files, s.Real(k.path(entry)))
				}
			}
		}
	}
	for _, file := range files {
		if content, err := e.Read(file); err == nil && string(content) == MapOf(Get(written, "data"))[key] {
			return file
		}
	}
	return ""
}
