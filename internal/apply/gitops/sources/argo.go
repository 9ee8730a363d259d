package sources

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// argoRoots has a root for each source of an Application: https://argo-cd.readthedocs.io/en/stable/user-guide/application-specification/.
func (s *search) argoRoots(o object, e edits) (all []*root) {
	for i, at := range sourcePaths(o.value) {
		r, source := below(o, i), at.Get(o.value)
		if source == nil || word(source, "ref") != "" && word(source, "path")+word(source, "chart") == "" {
			continue
		}
		all = append(all, r)
		if namespace := word(o.value, "spec.destination.namespace"); !varies(namespace) {
			r.namespace = namespace
		}
		repository := word(source, "repoURL")
		isOCI := strings.HasPrefix(repository, "oci://")
		if word(source, "chart") == "" && !isOCI && s.locate(r, repository, word(source, "path")) {
			r.revision = word(source, "targetRevision")
			source = s.withOverrides(r, source, e)
		}
		switch isOverlay := s.kustomizations[s.real(r.path)] != nil; {
		case r.path != "" && get(source, "plugin") != nil:
			r.problem = errors.New("a plugin renders it")
			s.mayRead(r, filepath.Join(r.path, unknown))
			s.mayRead(r, r.path)
			s.mayReadNamed(r, r.path, word(source, "plugin"))
		case r.path == "" && get(source, "kustomize") != nil:
			for _, name := range texts(list(source, "kustomize.components")) {
				s.mayRead(r, filepath.Join(s.folder, word(source, "path"), name))
			}
		case r.path == "", isChart(r.path) && (get(source, "helm") != nil || !isOverlay):
			s.argoRelease(r, at, source)
		case isOverlay && get(source, "directory.recurse") != true:
			s.kustomize(r, &overlay{at: at.To("kustomize"), added: argoAdditions(get(source, "kustomize"), r.path)})
		default:
			s.argoDirectory(r, get(source, "directory"))
		}
	}
	return all
}

func sourcePaths(application any) (all []yamledit.Path) {
	if dry := yamledit.Keys("spec.sourceHydrator.drySource"); dry.Get(application) != nil {
		return []yamledit.Path{dry}
	}
	for i := range list(application, "spec.sources") {
		all = append(all, yamledit.Path{"spec", "sources", i})
	}
	if all == nil {
		return []yamledit.Path{{"spec", "source"}}
	}
	return all
}

// withOverrides merges the files that Argo CD's Image Updater writes into a source.
func (s *search) withOverrides(r *root, source any, e edits) any {
	for _, name := range []string{".argocd-source.yaml", ".argocd-source-" + r.carrier.name + ".yaml"} {
		if file := filepath.Join(r.path, name); exists(file) {
			documents, err := e.documents(file)
			if r.reads[file] = true; err != nil {
				r.problem = fmt.Errorf("%s: %w", s.name(file), err)
			}
			source = merged(source, mapOf(first(documents)))
		}
	}
	return source
}

func argoAdditions(options any, folder string) map[string]any {
	added := additions(options, folder)
	var images, counts []any
	for _, entry := range texts(list(options, "images")) { // [NAME=]NEW[:TAG][@DIGEST]
		name, next, renames := strings.Cut(entry, "=")
		if !renames {
			next = name
		}
		name, _, _ = splitImage(name)
		newName, tag, digest := splitImage(next)
		images = append(images, map[string]any{"name": name, "newName": newName, "newTag": tag, "digest": digest})
	}
	for _, entry := range list(options, "replicas") {
		counts = append(counts, map[string]any{"name": get(entry, "name"), "count": json.Number(word(entry, "count"))})
	}
	added["images"], added["replicas"] = images, counts
	return added
}

func splitImage(image string) (name, tag, digest string) {
	name, digest, _ = strings.Cut(image, "@")
	if at := strings.LastIndexByte(name, ':'); at > strings.LastIndexByte(name, '/') {
		return name[:at], name[at+1:], digest
	}
	return name, "", digest
}

func (s *search) argoDirectory(r *root, options any) {
	folder, included, excluded := s.real(r.path), glob(cmp.Or(word(options, "include"), "*")), glob(word(options, "exclude"))
	for _, path := range s.under(folder) {
		name := filepath.ToSlash(path[len(folder)+1:])
		_, isValues := s.values[path]
		switch {
		case strings.Contains(name, "/") && get(options, "recurse") != true, !included(name), excluded(name), isValues:
		case filepath.Ext(name) == ".jsonnet":
			r.doubt = errors.New("its Jsonnet is not rendered")
			content, _ := edits(nil).read(path) // then Argo CD can't read it either
			s.mayReadNamed(r, filepath.Dir(path), string(content))
		case isYAML(name) || filepath.Ext(name) == ".json":
			r.plain, r.reads[filepath.Join(r.path, name)] = append(r.plain, path), true
		}
	}
}

// argoRelease has, weakest first: valueFiles, valuesObject or else values, and parameters.
func (s *search) argoRelease(r *root, at yamledit.Path, source any) {
	o, options := r.carrier, get(source, "helm")
	o.value = at.With(o.value, source)
	c := &release{name: strings.ReplaceAll(cmp.Or(word(options, "releaseName"), o.name), unknown, "unknown"), folder: r.path}
	switch address, version := word(source, "repoURL"), word(source, "targetRevision"); {
	case word(source, "chart") != "":
		c.remote = remoteChart{address, word(source, "chart"), version}
	case strings.HasPrefix(address, "oci://"):
		c.remote = ociChart(address, version)
	case errors.Is(r.problem, errElsewhere):
		c.remote, r.problem = remoteChart{name: cmp.Or(word(source, "path"), ".")}, nil
	}
	if c.flags = capabilities(options); word(options, "namespace") != "" {
		c.flags = append(c.flags, "--namespace="+word(options, "namespace"))
	}
	for _, name := range texts(list(options, "valueFiles")) {
		for _, file := range s.argoFiles(r, c, source, name) {
			c.layers = append(c.layers,
				layer{file: file, readOnly: !filepath.IsAbs(file), optional: get(options, "ignoreMissingValueFiles") == true})
		}
	}
	inline := at.To("helm", "valuesObject")
	if inline.Get(o.value) == nil && word(options, "values") != "" {
		inline = at.To("helm", "values", yamledit.Inside{})
	}
	c.layers = append(c.layers, layer{holder: o, path: inline})
	for _, parameter := range list(options, "parameters") {
		name := word(parameter, "name")
		c.layers = append(c.layers, layer{holder: o, path: at.To("helm", "parameters", yamledit.Named(name), "value"), key: name,
			asText: get(parameter, "forceString") == true})
	}
	for _, parameter := range list(options, "fileParameters") {
		for _, file := range s.argoFiles(r, c, source, word(parameter, "path")) {
			c.layers = append(c.layers, layer{file: file, key: word(parameter, "name")})
		}
	}
	s.install(r, c)
}

// argoFiles are the files that an entry of valueFiles means.
func (s *search) argoFiles(r *root, c *release, source any, name string) []string {
	name = strings.NewReplacer("$ARGOCD_APP_NAMESPACE", r.namespace, "${ARGOCD_APP_NAMESPACE}", r.namespace,
		"$ARGOCD_APP_NAME", r.carrier.name, "${ARGOCD_APP_NAME}", r.carrier.name).Replace(name)
	file, foreign := filepath.Join(s.folder, word(source, "path"), name), strings.Contains(name, "://")
	switch ref, rest, _ := strings.Cut(name, "/"); {
	case strings.HasPrefix(ref, "$") && !varies(ref):
		file = filepath.Join(s.folder, rest)
		for _, other := range list(r.carrier.value, "spec.sources") {
			if "$"+word(other, "ref") == ref {
				foreign, r.revision = s.elsewhere(word(other, "repoURL")), word(other, "targetRevision")
			}
		}
	case c.remote.name != "" && !foreign:
		s.mayRead(r, file)
		return []string{filepath.Join(".", name)}
	case ref == "":
		file = filepath.Join(s.folder, rest)
	}
	switch {
	case foreign:
		r.problem = fmt.Errorf("its file of values %s %w", name, errElsewhere)
	case varies(s.name(file)) && (r.parent.doubt != nil || placeholder.MatchString(name)):
		r.problem = fmt.Errorf("only the cluster knows its file of values %s", name)
	default:
		return s.filesLike(file)
	}
	s.mayRead(r, file)
	return nil
}
