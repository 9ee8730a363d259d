package sources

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

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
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
	*search
	edits      edits
	goTemplate bool
	doubt      error
}

func (s *search) setRoot(o object) *root {
	r := below(o, 0)
	r.namespace = o.namespace
	visit(get(o.value, "spec.generators"), nil, func(_ yamledit.Path, v any) {
		for _, entry := range list(v, "git.files") {
			for _, file := range s.matching(filepath.Join(s.folder, word(entry, "path"))) {
				r.reads[file] = s.heads[file] == nil
			}
		}
	})
	return r
}

func (s *search) applications(r *root, e edits) (made rendering) {
	spec := get(r.carrier.value, "spec")
	g := generator{search: s, edits: e, goTemplate: get(spec, "goTemplate") == true}
	for _, entry := range list(spec, "generators") {
		for _, p := range g.generate(entry) {
			application := g.fill(merged(get(spec, "template"), mapOf(p[templateKey])), p)
			if patch := word(spec, "templatePatch"); patch != "" {
				documents, err := yamledit.Read([]byte(g.fillText(patch, p)))
				if application = merged(application, mapOf(first(documents))); err != nil {
					g.doubt = fmt.Errorf("its templatePatch: %w", err)
					s.mayReadNamed(r, s.folder, patch)
				}
			}
			application = merged(application, map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "Application"})
			made.objects = append(made.objects, objectsIn(text(p[sourceKey]), []any{application})...)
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
	for _, kind := range keysOf(mapOf(entry), nil) {
		if kind == "selector" {
			continue
		}
		options := mapOf(entry)[kind]
		for _, p := range g.ofKind(kind, options) {
			if values := get(options, "values"); values != nil {
				p = merged(p, parameters{"values": g.fill(values, p)})
			}
			visit(get(options, "template"), yamledit.Path{templateKey}, func(at yamledit.Path, v any) {
				if mapOf(v) == nil && text(v) != "" { // empty fields are required there, and override nothing
					p = mapOf(at.With(p, v))
				}
			})
			if g.selects(get(entry, "selector"), p) {
				all = append(all, p)
			}
		}
	}
	return all
}

func (g *generator) ofKind(kind string, options any) (all []parameters) {
	switch inner := list(options, "generators"); {
	case kind == "list":
		documents, err := yamledit.Read([]byte(word(options, "elementsYaml")))
		if err != nil {
			return g.notKnown("its elementsYaml: %w", err)
		}
		more, _ := first(documents).([]any)
		for _, element := range slices.Concat(list(options, "elements"), more) {
			all = append(all, mapOf(element))
		}
	case kind == "git" && !g.elsewhere(word(options, "repoURL")):
		return g.ofGit(options)
	case kind == "matrix" && len(inner) == 2:
		for _, a := range g.generate(inner[0]) {
			second := mapOf(inner[1])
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
					if !slices.ContainsFunc(texts(list(options, "mergeKeys")), func(key string) bool { return flat(a)[key] != flat(b)[key] }) {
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
		for _, entry := range list(options, key) {
			pattern := filepath.Join(g.folder, word(entry, "path"))
			for _, path := range g.matching(pattern) {
				matches, _ := filepath.Match(g.name(pattern), g.name(path)) // a bad pattern matches nothing
				if key == "files" && isFile(path) ||
					key == "directories" && matches && exists(path) && !isFile(path) && !strings.HasPrefix(filepath.Base(path), ".") {
					was, seen := chosen[path]
					chosen[path] = (was || !seen) && get(entry, "exclude") != true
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
			documents, err := g.edits.documents(g.real(path))
			if contents[0] = first(documents); err != nil {
				g.notKnown("%s: %w", g.name(path), err)
			}
			if several, ok := contents[0].([]any); ok {
				contents = several
			}
		}
		for _, content := range contents {
			all = append(all, merged(content, g.ofPath(path, word(options, "pathParamPrefix"))))
		}
	}
	return all
}

func (g *generator) ofPath(path, prefix string) parameters {
	folder, file := path, ""
	if isFile(path) {
		folder, file = filepath.Dir(path), filepath.Base(path)
	}
	name := filepath.ToSlash(g.name(folder))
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
	notInName = regexp.MustCompile(`[^a-z0-9.-]`)
	action    = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
)

func normalized(name string) string {
	return strings.Trim(notInName.ReplaceAllString(strings.ToLower(name), "-"), "-.")
}

// flat has keys like "cluster.name".
func flat(p parameters) labels.Set {
	all := labels.Set{}
	visit(p, nil, func(at yamledit.Path, v any) {
		if mapOf(v) == nil {
			all[strings.Join(texts(at), ".")] = text(v)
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
	visit(v, nil, func(at yamledit.Path, field any) {
		if written, ok := field.(string); ok && strings.Contains(written, "{{") {
			v = at.With(v, g.fillText(written, p))
		}
	})
	return v
}

func (g *generator) fillText(written string, p parameters) string {
	if !g.goTemplate {
		known := flat(p)
		return action.ReplaceAllStringFunc(written, func(tag string) string {
			if value, ok := known[strings.TrimSpace(tag[2:len(tag)-2])]; ok {
				return value
			} else if g.doubt != nil {
				return unknown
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
	filled = action.ReplaceAllStringFunc(written, func(tag string) string {
		filled, err := g.execute(tag, p)
		if err != nil {
			whole = whole || !errors.As(err, new(template.ExecError)) // a part of "if" or "range"
			return unknown
		}
		return filled
	})
	if whole {
		return written[:strings.Index(written, "{{")] + unknown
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

// setWays change a field of a generated Application: in a parameter that has its value, or in the template.
func (s *search) setWays(e edits, c change) (ways []way) {
	set := c.of.root.carrier
	old := c.path.Get(c.of.value)
	documents, _ := e.documents(c.of.at.file) // only the generator of files has one
	visit(first(documents), nil, func(p yamledit.Path, v any) {
		if old != nil && sameAmount(v, old) {
			ways = append(ways, func() (edits, error) { return s.set(e, spot{file: c.of.at.file}, p, c.value) })
		}
	})
	visit(get(set.value, "spec.generators"), yamledit.Keys("spec.generators"), func(p yamledit.Path, v any) {
		if old != nil && sameAmount(v, old) {
			ways = append(ways, s.fieldWay(e, set, p, c.value))
		}
	})
	return append(ways, s.fieldWay(e, set, yamledit.Keys("spec.template").To(c.path...), c.value))
}
