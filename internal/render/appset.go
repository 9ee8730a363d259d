package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"

	sprig "github.com/go-task/slim-sprig/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// parameters are what a generator of an ApplicationSet gives its template for one Application.
type parameters = map[string]any

// templateKey keeps the generator's own template among the parameters; sourceKey the file that they come from.
const templateKey, sourceKey = "plimsoll template", "plimsoll source"

// mostApplications limits what a matrix may multiply to.
const mostApplications = 20_000

// generator follows https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/. What only the cluster or a server
// knows becomes one Application with unknown parts, and a doubt.
type generator struct {
	*Search
	edits      Edits
	goTemplate bool
	doubt      error
}

func (s *Search) setRoot(o Object) *Root {
	r := below(o, 0)
	r.namespace = o.Namespace
	Visit(Get(o.Value, "spec.generators"), nil, func(_ yamledit.Path, v any) {
		for _, entry := range List(v, "git.files") {
			for _, file := range s.matching(filepath.Join(s.Folder, Word(entry, "path"))) {
				r.Reads[file] = s.heads[file] == nil
			}
		}
	})
	return r
}

func (s *Search) applications(r *Root, e Edits) (made Rendering) {
	spec := Get(r.Carrier.Value, "spec")
	g := generator{Search: s, edits: e, goTemplate: Get(spec, "goTemplate") == true}
	for _, entry := range List(spec, "generators") {
		for _, p := range g.generate(entry) {
			application := g.fill(merged(Get(spec, "template"), MapOf(p[templateKey])), p)
			if patch := Word(spec, "templatePatch"); patch != "" {
				documents, err := yamledit.Read([]byte(g.fillText(patch, p)))
				if application = merged(application, MapOf(First(documents))); err != nil {
					g.doubt = fmt.Errorf("its templatePatch: %w", err)
					s.mayReadNamed(r, s.Folder, patch)
				}
			}
			application = merged(application, map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"})
			made.Objects = append(made.Objects, ObjectsIn(Text(p[sourceKey]), []any{application})...)
		}
	}
	made.doubt = g.doubt
	return made
}

func (g *generator) notKnown(format string, args ...any) []parameters {
	g.doubt = cmp.Or(g.doubt, fmt.Errorf(format, args...))
	return []parameters{{}}
}

func (g *generator) generate(entry any) (all []parameters) {
	for _, kind := range KeysOf(MapOf(entry), nil) {
		if kind == "selector" {
			continue
		}
		options := MapOf(entry)[kind]
		for _, p := range g.ofKind(kind, options) {
			if values := Get(options, "values"); values != nil {
				p = merged(p, parameters{"values": g.fill(values, p)})
			}
			Visit(Get(options, "template"), yamledit.Path{templateKey}, func(at yamledit.Path, v any) {
				if MapOf(v) == nil && Text(v) != "" { // empty fields are required there, and override nothing
					p = MapOf(at.With(p, v))
				}
			})
			if g.selects(Get(entry, "selector"), p) {
				all = append(all, p)
			}
		}
	}
	return all
}

func (g *generator) ofKind(kind string, options any) (all []parameters) {
	switch inner := List(options, "generators"); {
	case kind == "list":
		documents, err := yamledit.Read([]byte(Word(options, "elementsYaml")))
		if err != nil {
			return g.notKnown("its elementsYaml: %w", err)
		}
		more, _ := First(documents).([]any)
		for _, element := range slices.Concat(List(options, "elements"), more) {
			all = append(all, MapOf(element))
		}
	case kind == "git" && !g.elsewhere(Word(options, "repoURL")):
		return g.ofGit(options)
	case kind == "matrix" && len(inner) == 2:
		for _, a := range g.generate(inner[0]) {
			second := MapOf(inner[1])
			for kind, options := range second { // values may use the parameters of their own generator
				filled := g.fill(merged(options, parameters{"values": nil, "template": nil}), a)
				second = merged(second, parameters{kind: filled})
			}
			for _, b := range g.generate(second) {
				if all = append(all, merged(b, a)); len(all) > mostApplications {
					return g.notKnown("it makes more than %d Applications", mostApplications)
				}
			}
		}
	case kind == "merge" && len(inner) > 0:
		all = g.generate(inner[0])
		for _, next := range inner[1:] {
			for _, b := range g.generate(next) {
				for i, a := range all {
					if !slices.ContainsFunc(Texts(List(options, "mergeKeys")), func(key string) bool { return flat(a)[key] != flat(b)[key] }) {
						all[i] = merged(a, b)
					}
				}
				if g.doubt != nil { // it may match what is not known
					all = append(all, b)
				}
			}
		}
	default:
		return g.notKnown("the checkout does not say how many Applications its generator %q makes", kind)
	}
	return all
}

func (g *generator) ofGit(options any) (all []parameters) {
	chosen := map[string]bool{}
	for _, key := range []string{"directories", "files"} {
		for _, entry := range List(options, key) {
			pattern := filepath.Join(g.Folder, Word(entry, "path"))
			for _, path := range g.matching(pattern) {
				matches, _ := filepath.Match(g.Name(pattern), g.Name(path)) // a bad pattern matches nothing
				if key == "files" && isFile(path) ||
					key == "directories" && matches && Exists(path) && !isFile(path) && !strings.HasPrefix(filepath.Base(path), ".") {
					was, seen := chosen[path]
					chosen[path] = (was || !seen) && Get(entry, "exclude") != true
				}
			}
		}
	}
	for _, path := range slices.Sorted(maps.Keys(chosen)) {
		if !chosen[path] {
			continue
		}
		contents := []any{nil}
		if isFile(path) {
			documents, err := g.edits.Documents(g.Real(path))
			if contents[0] = First(documents); err != nil {
				g.notKnown("%s: %w", g.Name(path), err)
			}
			if several, ok := contents[0].([]any); ok {
				contents = several
			}
		}
		for _, content := range contents {
			all = append(all, merged(content, g.ofPath(path, Word(options, "pathParamPrefix"))))
		}
	}
	return all
}

func (g *generator) ofPath(path, prefix string) parameters {
	folder, file := path, ""
	if isFile(path) {
		folder, file = filepath.Dir(path), filepath.Base(path)
	}
	name := filepath.ToSlash(g.Name(folder))
	parts := parameters{"path": name, "segments": strings.Split(name, "/"), "basename": filepath.Base(name),
		"basenameNormalized": normalized(filepath.Base(name)), "filename": file, "filenameNormalized": normalized(file)}
	p := parameters{"path": parts}
	if !g.goTemplate {
		p["path"] = name
		for key, value := range parts {
			p["path."+key] = value
		}
		for i, segment := range strings.Split(name, "/") {
			p[fmt.Sprintf("path[%d]", i)] = segment
		}
	}
	if prefix != "" {
		p = parameters{prefix: p}
	}
	p[sourceKey] = path
	return p
}

var (
	notInName      = regexp.MustCompile(`[^a-z0-9.-]`)
	TemplateAction = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
)

func normalized(name string) string {
	return strings.Trim(notInName.ReplaceAllString(strings.ToLower(name), "-"), "-.")
}

// flat has keys like "cluster.name".
func flat(p parameters) labels.Set {
	all := labels.Set{}
	Visit(p, nil, func(at yamledit.Path, v any) {
		if MapOf(v) == nil {
			all[strings.Join(Texts(at), ".")] = Text(v)
		}
	})
	return all
}

func (g *generator) selects(written any, p parameters) bool {
	if written == nil || g.doubt != nil {
		return true
	}
	var asked metav1.LabelSelector
	encoded, err := json.Marshal(written)
	err = cmp.Or(err, json.Unmarshal(encoded, &asked))
	selector, invalid := metav1.LabelSelectorAsSelector(&asked)
	if err = cmp.Or(err, invalid); err != nil {
		g.notKnown("its selector: %w", err)
	}
	return err != nil || selector.Matches(flat(p))
}

// fill renders each string in v as a template.
func (g *generator) fill(v any, p parameters) any {
	Visit(v, nil, func(at yamledit.Path, field any) {
		if written, ok := field.(string); ok && strings.Contains(written, "{{") {
			v = at.With(v, g.fillText(written, p))
		}
	})
	return v
}

func (g *generator) fillText(written string, p parameters) string {
	if !g.goTemplate {
		known := flat(p)
		return TemplateAction.ReplaceAllStringFunc(written, func(tag string) string {
			if value, ok := known[strings.TrimSpace(tag[2:len(tag)-2])]; ok {
				return value
			} else if g.doubt != nil {
				return Unknown
			}
			return tag
		})
	}
	filled, err := g.execute(written, p)
	if err == nil {
		return filled
	}
	g.notKnown("%w", err)
	whole := false
	filled = TemplateAction.ReplaceAllStringFunc(written, func(tag string) string {
		filled, err := g.execute(tag, p)
		if err != nil {
			whole = whole || !errors.As(err, new(template.ExecError)) // a part of "if" or "range"
			return Unknown
		}
		return filled
	})
	if whole {
		return written[:strings.Index(written, "{{")] + Unknown
	}
	return filled
}

func (g *generator) execute(written string, p parameters) (string, error) {
	t := template.New("template").Funcs(sprig.HermeticTxtFuncMap()).Funcs(template.FuncMap{"normalize": normalized,
		"toYaml": func(v any) (string, error) {
			encoded, err := yaml.Marshal(v)
			return strings.TrimSuffix(string(encoded), "\n"), err
		}})
	if g.doubt != nil { // a default must not hide what the cluster knows
		t.Option("missingkey=error")
	}
	if _, err := t.Parse(written); err != nil {
		return "", err
	}
	var b strings.Builder
	err := t.Execute(&b, p)
	return b.String(), err
}
