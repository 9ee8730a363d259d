package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// field is one key of a mapping, for the reader, the schema and the reference.
type field struct {
	key      string
	value    value
	doc      string
	required bool
}

func must(f field) field {
	f.required = true
	return f
}

// value is what a key may have, and the variable that gets it.
type value struct {
	// to is the variable's address, by which later checks find the value.
	to    any
	words string
	// read stores n in the variable, or reports a problem and returns false.
	read   func(r *reader, n node) bool
	schema func() schema
	// preset is the default as it would be written; nil or empty: none.
	preset func() string
	// parts are the tables below this value; nil for a scalar.
	parts func() []part
}

type part struct {
	title  string
	fields []field
}

// node is a YAML node and its path, such as traffic.hits[0].path.
type node struct {
	*yaml.Node
	path string
}

// reader goes on after a problem, to report all of them.
type reader struct {
	file     string
	env      Environment
	problems Errors
	// places has where each variable was read from, by its address; failed has those that could not be read.
	places map[any]node
	failed map[any]bool
	// doubtfulHeaders is true for data whose column names may be values.
	doubtfulHeaders map[*Data]bool
	// told are the warnings so far: several hits may share a data file.
	told map[Problem]bool
}

func newReader(file string, env Environment) *reader {
	return &reader{file: file, env: env, places: map[any]node{}, failed: map[any]bool{}, doubtfulHeaders: map[*Data]bool{}, told: map[Problem]bool{}}
}

// problem reports an error at n. It returns false, for the caller to return.
func (r *reader) problem(n node, format string, args ...any) bool {
	r.problems = append(r.problems, Problem{r.file, n.Line, n.Column, n.path, fmt.Sprintf(format, args...)})
	return false
}

// warn tells of something at n that does not keep the file from being used.
func (r *reader) warn(n node, format string, args ...any) {
	r.tell(Problem{r.file, n.Line, n.Column, n.path, fmt.Sprintf(format, args...)})
}

func (r *reader) tell(p Problem) {
	if r.env.Warn != nil && !r.told[p] {
		r.told[p] = true
		r.env.Warn(p)
	}
}

func (r *reader) given(to any) bool {
	_, ok := r.places[to]
	return ok
}

// sound tells whether all variables could be read: only then is it worth comparing them.
func (r *reader) sound(to ...any) bool {
	return !slices.ContainsFunc(to, func(t any) bool { return r.failed[t] })
}

// at is the place of the first variable that the file has.
func (r *reader) at(to ...any) node {
	for _, t := range to {
		if n, ok := r.places[t]; ok {
			return n
		}
	}
	return node{&yaml.Node{Line: 1, Column: 1}, ""}
}

func (r *reader) value(v value, n node) bool {
	ok := r.plain(n) && v.read(r, n)
	if v.to == nil {
		return ok
	}
	r.places[v.to] = n
	if !ok {
		r.failed[v.to] = true
	}
	return ok
}

// plain refuses YAML that this format does not use: aliases, anchors, tags and null.
func (r *reader) plain(n node) bool {
	switch {
	case n.Kind == yaml.AliasNode:
		return r.problem(n, "*%s is an alias; write the value out", n.Value)
	case n.Anchor != "":
		return r.problem(n, "&%s is an anchor; anchors and aliases are not read", n.Anchor)
	case n.Style&yaml.TaggedStyle != 0:
		return r.problem(n, "the tag %s; tags are not read", n.Tag)
	case n.Tag == "!!null":
		return r.problem(n, "nothing is given; write a value or remove the key")
	}
	return true
}

func (r *reader) mapping(n node, fields []field) bool {
	if n.Kind != yaml.MappingNode {
		return r.problem(n, "%s; a mapping of keys is needed: %s", describe(n), strings.Join(keys(fields), ", "))
	}
	ok := true
	lines, misspelt := map[string]int{}, map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := child(n, n.Content[i].Value, n.Content[i])
		f, known := lookup(fields, key.Value)
		switch line, double := lines[key.Value]; {
		case !r.key(node{key.Node, n.path}):
			ok = false
		case double:
			ok = r.problem(key, "given twice, first in line %d", line)
		case !known:
			ok = r.problem(node{key.Node, n.path}, "unknown key %q; %s", key.Value, adviceForKey(key, fields))
			if meant, found := Nearest(key.Value, keys(fields)); found {
				misspelt[meant] = true
			}
		default:
			ok = r.value(f.value, child(n, f.key, n.Content[i+1])) && ok
		}
		lines[key.Value] = key.Line
	}
	for _, f := range fields {
		if _, given := lines[f.key]; f.required && !given && !misspelt[f.key] {
			ok = r.problem(node{n.Node, join(n.path, f.key)}, "missing; %s", f.value.words)
		}
	}
	return ok
}

// adviceForKey says what to write in place of an unknown key.
func adviceForKey(key node, fields []field) string {
	if advice := wayOut(key.Value); advice != "" && strings.HasPrefix(key.path, "traffic.") {
		return advice
	}
	return suggest(key.Value, keys(fields))
}

func (r *reader) key(n node) bool {
	switch {
	case n.Tag == "!!merge":
		return r.problem(n, "<< is a merge key; write the keys out")
	case n.Kind != yaml.ScalarNode:
		return r.problem(n, "%s as a key; keys are plain words", describe(n))
	case n.Tag == "!!null":
		return r.problem(n, "a key is missing")
	case n.Anchor != "" || n.Style&yaml.TaggedStyle != 0:
		return r.problem(n, "an anchor or a tag before %q; neither is read", n.Value)
	}
	return true
}

func child(n node, key string, value *yaml.Node) node {
	return node{value, join(n.path, key)}
}

func element(n node, i int) node {
	return node{n.Content[i], fmt.Sprintf("%s[%d]", n.path, i)}
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}

func lookup(fields []field, key string) (field, bool) {
	return lists.Find(fields, func(f field) bool { return f.key == key })
}

func keys(fields []field) []string {
	return lists.Map(fields, func(f field) string { return f.key })
}

// describe says what kind of node was given, but not its text, which may be secret.
func describe(n node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a mapping is given"
	case yaml.SequenceNode:
		return "a list is given"
	default:
		return "a single value is given"
	}
}

// scalar reads a single value into to. The earlier content of to is the default.
func scalar[T comparable](to *T, f form[T]) value {
	return value{
		to:     to,
		words:  f.words,
		schema: func() schema { return f.schema },
		preset: func() string {
			var zero T
			if *to == zero && !f.zeroIsValue {
				return ""
			}
			return f.text(*to)
		},
		read: func(r *reader, n node) bool {
			if n.Kind != yaml.ScalarNode {
				return r.problem(n, "%s; %s is needed", describe(n), f.words)
			}
			v, err := f.parse(n.Node)
			if err != nil {
				return r.problem(n, "%s", err)
			}
			*to = v
			return true
		},
	}
}

// object reads a mapping. Only checks use to, as the key of the value.
func object(to any, title string, fields func() []field) value {
	return value{
		to:     to,
		words:  "a mapping",
		schema: func() schema { return objectSchema(fields()) },
		read:   func(r *reader, n node) bool { return r.mapping(n, fields()) },
		parts:  func() []part { return []part{{title, fields()}} },
	}
}

// list reads at least least elements.
func list[T any](to *[]T, least int, of func(*T) value) value {
	one := func() value { return of(new(T)) }
	return value{
		to:    to,
		words: "a list, each entry " + one().words,
		schema: func() schema {
			return schema{"type": "array", "minItems": least, "items": one().schema()}
		},
		read: func(r *reader, n node) bool {
			if n.Kind != yaml.SequenceNode {
				return r.problem(n, "%s; a list is needed, each entry %s", describe(n), one().words)
			}
			if len(n.Content) < least {
				return r.problem(n, "%d entries; at least %d is needed", len(n.Content), least)
			}
			// The reader knows values by their addresses, so the slice must not grow.
			*to = make([]T, len(n.Content))
			ok := true
			for i := range *to {
				ok = r.value(of(&(*to)[i]), element(n, i)) && ok
			}
			return ok
		},
		parts: func() []part {
			if p := one().parts; p != nil {
				return p()
			}
			return nil
		},
	}
}

// optional leaves *to nil without the key.
func optional[T any](to **T, of func(*T) value) value {
	v := of(new(T))
	v.to, v.preset = to, nil
	v.read = func(r *reader, n node) bool {
		*to = new(T)
		return r.value(of(*to), n)
	}
	return v
}

type variant struct {
	kind   string
	doc    string
	fields []field
}

// variants reads a mapping by the table that its key "kind" chooses. Every table has that key.
func variants(to any, title string, tables func() []variant) value {
	return value{
		to:    to,
		words: "a mapping with a kind",
		schema: func() schema {
			return schema{"oneOf": lists.Map(tables(), variantSchema)}
		},
		read: func(r *reader, n node) bool {
			fields, known := choose(n, tables())
			if !known {
				fields = union(tables()) // the kind itself is reported by its own field
			}
			return r.mapping(n, fields)
		},
		parts: func() []part {
			return lists.Map(tables(), func(v variant) part { return part{title + " of kind `" + v.kind + "`: " + v.doc, v.fields} })
		},
	}
}

func choose(n node, tables []variant) (fields []field, known bool) {
	kind := entry(n.Node, "kind")
	chosen, known := lists.Find(tables, func(v variant) bool { return kind != nil && v.kind == kind.Value })
	return chosen.fields, known
}

// union lets a mapping without a valid kind be checked for other problems.
func union(tables []variant) []field {
	var all []field
	for _, t := range tables {
		for _, f := range t.fields {
			if _, double := lookup(all, f.key); !double {
				f.required = f.key == "kind"
				all = append(all, f)
			}
		}
	}
	return all
}
