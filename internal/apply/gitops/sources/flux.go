package sources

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

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// sourceOf is the object that a sourceRef names; nil if the checkout lacks it.
func (s *search) sourceOf(carrier object, ref any, e edits) any {
	wanted := id{word(ref, "kind"), cmp.Or(word(ref, "namespace"), carrier.namespace), word(ref, "name")}
	written := s.sources[id{kind: wanted.kind, name: wanted.name}]
	if len(written) > 1 || wanted.kind != "GitRepository" { // an overlay may set the version of a chart
		if o, ok := s.lookUp(carrier.root, wanted, e); ok {
			return o.value
		}
	}
	return first(written)
}

// locateInSource gives r a folder of a source of Flux.
func (s *search) locateInSource(r *root, ref any, path string, e edits) bool {
	source := s.sourceOf(r.carrier, ref, e)
	if word(ref, "kind") == "GitRepository" {
		for _, key := range []string{"commit", "name", "semver", "tag", "branch"} {
			r.revision = cmp.Or(r.revision, word(source, "spec.ref."+key))
		}
		return s.locate(r, word(source, "spec.url"), path)
	}
	// An ArtifactGenerator copies folders, as from "@repo/apps/**" to "@artifact/".
	for _, artifact := range s.sources[id{kind: word(ref, "kind"), name: word(ref, "name")}] {
		for _, step := range list(artifact, "copy") {
			_, from, _ := strings.Cut(strings.TrimRight(word(step, "from"), "*"), "/")
			rest, err := filepath.Rel("."+strings.TrimPrefix(word(step, "to"), "@artifact"), "./"+path)
			if err == nil && filepath.IsLocal(rest) && exists(filepath.Join(s.folder, from, rest)) {
				return s.locate(r, "", filepath.Join(from, rest))
			}
		}
	}
	if filepath.Join(s.folder, path) == s.folder {
		r.problem = fmt.Errorf("the content of %s %s %w", word(ref, "kind"), word(ref, "name"), errElsewhere)
		return false
	}
	if !s.locate(r, "", path) { // a pipeline may pack any folder
		s.mayRead(r, filepath.Join(s.folder, unknown, path))
	}
	return r.path != ""
}

// fluxRoot follows https://fluxcd.io/flux/components/kustomize/kustomizations/.
func (s *search) fluxRoot(o object, e edits) *root {
	r, spec := below(o, 0), get(o.value, "spec")
	if !s.locateInSource(r, get(spec, "sourceRef"), word(spec, "path"), e) {
		return r
	}
	v := &overlay{at: yamledit.Path{"spec"}, added: additions(spec, r.path)}
	if namespace := word(spec, "targetNamespace"); namespace != "" {
		v.added["namespace"] = namespace
	}
	if s.kustomizations[s.real(r.path)] == nil {
		v.added["resources"] = s.scan(s.real(r.path))
	}
	if get(spec, "postBuild") != nil {
		s.readVariables(v, o, e)
	}
	s.kustomize(r, v)
	return r
}

// instanceRoots has the Kustomization that the Flux Operator makes of spec.sync.
func (s *search) instanceRoots(o object, e edits) []*root {
	path := word(o.value, "spec.sync.path")
	if path == "" {
		return nil
	}
	o.kind, o.name = "Kustomization", cmp.Or(word(o.value, "spec.sync.name"), o.namespace)
	o.value = map[string]any{"spec": map[string]any{"path": path}}
	return []*root{s.fluxRoot(o, e)}
}

// scan lists what Flux deploys from a folder without a kustomization: all manifests below it, and whole folders that have one.
func (s *search) scan(folder string) (names []any) {
	taken := ""
	for _, path := range s.under(folder) {
		_, isValues := s.values[s.real(path)]
		isOverlay := s.kustomizations[s.real(path)] != nil
		if taken != "" && within(taken, path) || !isOverlay && (!isYAML(path) || isValues) || s.ignored(".sourceignore", path) {
			continue
		}
		name, _ := filepath.Rel(folder, path) // both are absolute
		names, taken = append(names, "./"+filepath.ToSlash(name)), path
	}
	return names
}

func (s *search) readVariables(v *overlay, o object, e edits) {
	v.variables = map[string]string{}
	take := func(all any) {
		for name, value := range mapOf(all) {
			if v.variables[name] = strings.ReplaceAll(text(value), "\n", ""); encrypted([]byte(text(value))) {
				v.variables[name] = "${" + name + "}"
			}
		}
	}
	for _, from := range list(o.value, "spec.postBuild.substituteFrom") {
		holder, ok := s.lookUp(o.root, id{word(from, "kind"), o.namespace, word(from, "name")}, e)
		if ok && holder.kind == "ConfigMap" {
			take(get(holder.value, "data"))
			v.holders = append(v.holders, holder)
		} else {
			v.unsure = true
		}
	}
	take(get(o.value, "spec.postBuild.substitute"))
}

// substitute fills in the variables of postBuild. A variable that a Secret may set stays as it is, unless it has a default.
func (v *overlay) substitute(o object) (object, error) {
	const switchKey = "kustomize.toolkit.fluxcd.io/substitute"
	if len(v.variables) == 0 && !v.unsure || !strings.Contains(text(o.value), "$") ||
		mapOf(get(o.value, "metadata.labels"))[switchKey] == "disabled" ||
		mapOf(get(o.value, "metadata.annotations"))[switchKey] == "disabled" {
		return o, nil
	}
	written, err := yaml.Marshal(o.value)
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
	made := objectsIn("", documents)
	if err != nil || len(made) != 1 {
		return o, fmt.Errorf("postBuild of %s: %w", o, cmp.Or(err, unread, errors.New("the result is no object")))
	}
	made[0].unfilled = o.value
	return made[0], nil
}

// fluxRelease has, weakest first: valuesFiles, valuesFrom, values, and entries of valuesFrom with a targetPath.
func (s *search) fluxRelease(o object, e edits) *root {
	r, target, chart := below(o, 0), word(o.value, "spec.targetNamespace"), get(o.value, "spec.chart.spec")
	r.namespace = cmp.Or(target, o.namespace)
	c := &release{name: cmp.Or(word(o.value, "spec.releaseName"), strings.TrimPrefix(target+"-"+o.name, "-")),
		after: list(o.value, "spec.postRenderers")}
	ref := get(chart, "sourceRef")
	if chart == nil {
		ref = get(o.value, "spec.chartRef")
	}
	if word(ref, "kind") == "HelmChart" {
		chart = get(s.sourceOf(o, ref, e), "spec")
		ref = get(chart, "sourceRef")
	}
	switch kind, source := word(ref, "kind"), get(s.sourceOf(o, ref, e), "spec"); {
	case kind == "HelmRepository":
		c.remote = remoteChart{word(source, "url"), word(chart, "chart"), word(chart, "version")}
	case kind == "OCIRepository" && source != nil:
		c.remote = ociChart(word(source, "url"), cmp.Or(word(source, "ref.semver"), word(source, "ref.tag")))
	case s.locateInSource(r, ref, word(chart, "chart"), e) && isChart(r.path):
		c.folder = r.path
	default:
		c.remote, r.path, r.problem = remoteChart{name: cmp.Or(word(chart, "chart"), o.name)}, "", nil
	}
	r.revision = "" // of the chart, not of the values
	// By default, Flux packs a chart and its valuesFiles again only for a new version of the chart.
	c.frozen = word(chart, "reconcileStrategy") != "Revision"
	for _, name := range texts(list(chart, "valuesFiles")) {
		l := layer{file: filepath.Join(s.folder, name), readOnly: c.frozen, optional: get(chart, "ignoreMissingValuesFiles") == true}
		if c.folder == "" {
			l.file, l.readOnly = strings.TrimPrefix(filepath.Clean(name), filepath.Clean(c.remote.name)+string(os.PathSeparator)), true
		}
		c.layers, c.noDefaults = append(c.layers, l), true
	}
	s.readValuesFrom(r, c, e)
	s.install(r, c)
	return r
}

func (s *search) readValuesFrom(r *root, c *release, e edits) {
	var targeted []layer
	o := r.carrier
	for _, from := range list(o.value, "spec.valuesFrom") {
		wanted, key := id{word(from, "kind"), o.namespace, word(from, "name")}, cmp.Or(word(from, "valuesKey"), "values.yaml")
		holder, found := s.lookUp(o.root, wanted, e)
		l := layer{holder: holder, path: yamledit.Path{"data", key}, key: word(from, "targetPath")}
		switch readable := found && wanted.kind == "ConfigMap" && !encrypted([]byte(text(l.held()))); {
		case readable && l.key != "":
			targeted = append(targeted, l)
		case readable:
			l.file, l.path = s.generatedFrom(holder, key, e), l.path.To(yamledit.Inside{})
			c.layers = append(c.layers, l)
		case strings.Contains(l.key, "resources"):
			r.problem = fmt.Errorf("%s comes from the %s %s; change it there", l.key, wanted.kind, wanted.name)
		case l.key != "": // such as a password, which the chart may need
			targeted = append(targeted, layer{key: l.key})
		default:
			if found || wanted.kind == "Secret" || get(from, "optional") != true {
				r.doubt = fmt.Errorf("some values come from the %s %s, which can't be read here", wanted.kind, wanted.name)
				for i := range c.layers { // it may override them
					c.layers[i].readOnly = true
				}
				c.frozen = true
			}
			for _, other := range s.holding(wanted) {
				for _, written := range s.heldBy(other, func(h object) bool { return h.is(wanted) }) {
					r.mayRead(written.at.file)
				}
			}
		}
	}
	c.layers = append(append(c.layers, layer{holder: o, path: yamledit.Keys("spec.values")}), targeted...)
}

// generatedFrom is the file from which a configMapGenerator takes a key; empty if there is none.
func (s *search) generatedFrom(configMap object, key string, e edits) string {
	if configMap.root.overlay == nil {
		return ""
	}
	written := configMap.value
	if configMap.unfilled != nil {
		written = configMap.unfilled
	}
	var files []string
	for _, k := range configMap.root.overlay.parts {
		for _, generator := range list(k.fields, "configMapGenerator") {
			for _, entry := range texts(list(generator, "files")) {
				named := strings.HasPrefix(entry, key+"=") || filepath.Base(entry) == key
				if named && strings.Contains(configMap.name, word(generator, "name")) {
					files = append(files, s.real(k.path(entry)))
				}
			}
		}
	}
	for _, file := range files {
		if content, err := e.read(file); err == nil && string(content) == mapOf(get(written, "data"))[key] {
			return file
		}
	}
	return ""
}
