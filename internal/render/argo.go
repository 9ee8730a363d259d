package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// argoRoots has a root for each source of an Application: https://argo-cd.readthedocs.io/en/stable/user-guide/application-specification/.
func (s *Search) argoRoots(o Object, e Edits) (all []*Root) {
	for i, at := range sourcePaths(o.Value) {
		r, source := below(o, i), at.Get(o.Value)
		if source == nil || Word(source, "ref") != "" && Word(source, "path")+Word(source, "chart") == "" {
			continue
		}
		all = append(all, r)
		if namespace := Word(o.Value, "spec.destination.namespace"); !Varies(namespace) {
			r.namespace = namespace
		}
		repository := Word(source, "repoURL")
		isOCI := strings.HasPrefix(repository, "oci://")
		if Word(source, "chart") == "" && !isOCI && s.locate(r, repository, Word(source, "path")) {
			r.Revision = Word(source, "targetRevision")
			source = s.withOverrides(r, source, e)
		}
		switch isOverlay := s.Kustomizations[s.Real(r.Path)] != nil; {
		case r.Path != "" && Get(source, "plugin") != nil:
			r.Problem = errors.New("a plugin renders it")
			s.mayRead(r, filepath.Join(r.Path, Unknown))
			s.mayRead(r, r.Path)
			s.mayReadNamed(r, r.Path, Word(source, "plugin"))
		case r.Path == "" && Get(source, "kustomize") != nil:
			for _, name := range Texts(List(source, "kustomize.components")) {
				s.mayRead(r, filepath.Join(s.Folder, Word(source, "path"), name))
			}
		case r.Path == "", isChart(r.Path) && (Get(source, "helm") != nil || !isOverlay):
			s.argoRelease(r, at, source)
		case isOverlay && Get(source, "directory.recurse") != true:
			s.kustomize(r, &Overlay{At: at.To("kustomize"), Added: argoAdditions(Get(source, "kustomize"), r.Path)})
		default:
			s.argoDirectory(r, Get(source, "directory"))
		}
	}
	return all
}

func sourcePaths(application any) (all []yamledit.Path) {
	if dry := yamledit.Keys("spec.sourceHydrator.drySource"); dry.Get(application) != nil {
		return []yamledit.Path{dry}
	}
	for i := range List(application, "spec.sources") {
		all = append(all, yamledit.Path{"spec", "sources", i})
	}
	if all == nil {
		return []yamledit.Path{{"spec", "source"}}
	}
	return all
}

// withOverrides merges the files that Argo CD's Image Updater writes into a source.
func (s *Search) withOverrides(r *Root, source any, e Edits) any {
	for _, name := range []string{".argocd-source.yaml", ".argocd-source-" + r.Carrier.Name + ".yaml"} {
		if file := filepath.Join(r.Path, name); Exists(file) {
			documents, err := e.Documents(file)
			if r.Reads[file] = true; err != nil {
				r.Problem = fmt.Errorf("%s: %w", s.Name(file), err)
			}
			source = merged(source, MapOf(First(documents)))
		}
	}
	return source
}

func argoAdditions(options any, folder string) map[string]any {
	added := additions(options, folder)
	var images, counts []any
	for _, entry := range Texts(List(options, "images")) { // [NAME=]NEW[:TAG][@DIGEST]
		name, next, renames := strings.Cut(entry, "=")
		if !renames {
			next = name
		}
		name, _, _ = splitImage(name)
		newName, tag, digest := splitImage(next)
		images = append(images, map[string]any{"name": name, "newName": newName, "newTag": tag, "digest": digest})
	}
	for _, entry := range List(options, "replicas") {
		counts = append(counts, map[string]any{"name": Get(entry, "name"), "count": json.Number(Word(entry, "count"))})
	}
	added["images"], added["replicas"] = images, counts
	return added
}

func splitImage(image string) (name, tag, digest string) {
	name, digest, _ = strings.Cut(image, "@")
	if repository, tag, found := strings.CutLast(name, ":"); found && !strings.Contains(tag, "/") {
		return repository, tag, digest
	}
	return name, "", digest
}

func (s *Search) argoDirectory(r *Root, options any) {
	folder, included, excluded := s.Real(r.Path), Glob(cmp.Or(Word(options, "include"), "*")), Glob(Word(options, "exclude"))
	for _, path := range s.under(folder) {
		name := filepath.ToSlash(path[len(folder)+1:])
		_, isValues := s.values[path]
		switch {
		case strings.Contains(name, "/") && Get(options, "recurse") != true, !included(name), excluded(name), isValues:
		case filepath.Ext(name) == ".jsonnet":
			r.doubt = errors.New("its Jsonnet is not rendered")
			content, _ := Edits(nil).Read(path) // then Argo CD can't read it either
			s.mayReadNamed(r, filepath.Dir(path), string(content))
		case isYAML(name) || filepath.Ext(name) == ".json":
			r.plain, r.Reads[filepath.Join(r.Path, name)] = append(r.plain, path), true
		}
	}
}

// argoRelease has, weakest first: valueFiles, valuesObject or else values, and parameters.
func (s *Search) argoRelease(r *Root, at yamledit.Path, source any) {
	o, options := r.Carrier, Get(source, "helm")
	o.Value = at.With(o.Value, source)
	c := &Release{name: strings.ReplaceAll(cmp.Or(Word(options, "releaseName"), o.Name), Unknown, "unknown"), Folder: r.Path}
	switch address, version := Word(source, "repoURL"), Word(source, "targetRevision"); {
	case Word(source, "chart") != "":
		c.remote = remoteChart{address, Word(source, "chart"), version}
	case strings.HasPrefix(address, "oci://"):
		c.remote = ociChart(address, version)
	case errors.Is(r.Problem, errElsewhere):
		c.remote, r.Problem = remoteChart{name: cmp.Or(Word(source, "path"), ".")}, nil
	}
	if c.flags = capabilities(options); Word(options, "namespace") != "" {
		c.flags = append(c.flags, "--namespace="+Word(options, "namespace"))
	}
	for _, name := range Texts(List(options, "valueFiles")) {
		for _, file := range s.argoFiles(r, c, source, name) {
			c.Layers = append(c.Layers,
				Layer{File: file, ReadOnly: !filepath.IsAbs(file), optional: Get(options, "ignoreMissingValueFiles") == true})
		}
	}
	inline := at.To("helm", "valuesObject")
	if inline.Get(o.Value) == nil && Word(options, "values") != "" {
		inline = at.To("helm", "values", yamledit.Inside{})
	}
	c.Layers = append(c.Layers, Layer{Holder: o, Path: inline})
	for _, parameter := range List(options, "parameters") {
		name := Word(parameter, "name")
		c.Layers = append(c.Layers, Layer{Holder: o, Path: at.To("helm", "parameters", yamledit.Named(name), "value"), Key: name,
			asText: Get(parameter, "forceString") == true})
	}
	for _, parameter := range List(options, "fileParameters") {
		for _, file := range s.argoFiles(r, c, source, Word(parameter, "path")) {
			c.Layers = append(c.Layers, Layer{File: file, Key: Word(parameter, "name")})
		}
	}
	s.install(r, c)
}

// argoFiles are the files that an entry of valueFiles means.
func (s *Search) argoFiles(r *Root, c *Release, source any, name string) []string {
	name = strings.NewReplacer("$ARGOCD_APP_NAMESPACE", r.namespace, "${ARGOCD_APP_NAMESPACE}", r.namespace,
		"$ARGOCD_APP_NAME", r.Carrier.Name, "${ARGOCD_APP_NAME}", r.Carrier.Name).Replace(name)
	file, foreign := filepath.Join(s.Folder, Word(source, "path"), name), strings.Contains(name, "://")
	switch ref, rest, _ := strings.Cut(name, "/"); {
	case strings.HasPrefix(ref, "$") && !Varies(ref):
		file = filepath.Join(s.Folder, rest)
		for _, other := range List(r.Carrier.Value, "spec.sources") {
			if "$"+Word(other, "ref") == ref {
				foreign, r.Revision = s.elsewhere(Word(other, "repoURL")), Word(other, "targetRevision")
			}
		}
	case c.remote.name != "" && !foreign:
		s.mayRead(r, file)
		return []string{filepath.Join(".", name)}
	case ref == "":
		file = filepath.Join(s.Folder, rest)
	}
	switch {
	case foreign:
		r.Problem = fmt.Errorf("its file of values %s %w", name, errElsewhere)
	case Varies(s.Name(file)) && (r.Parent.doubt != nil || Placeholder.MatchString(name)):
		r.Problem = fmt.Errorf("only the cluster knows its file of values %s", name)
	default:
		return s.filesLike(file)
	}
	s.mayRead(r, file)
	return nil
}
