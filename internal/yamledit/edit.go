// Package yamledit changes one value of a YAML file and no other byte. It never encodes the file again: that would lose blank
// lines, comments and indentation.
package yamledit

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// Removed is the value that takes a key or an entry away.
type Removed struct{}

// ErrShared means that aliases repeat the value elsewhere.
var ErrShared = errors.New("that would change too")

// Set returns text with value at p in a document, counted from 0. It adds missing keys in the style of their neighbours, and
// replaces an alias on the way by a copy. It reads its result again, and fails if any other value differs.
func Set(text []byte, document int, p Path, value any) ([]byte, error) {
	for mark, saved := range map[string]encoding.Encoding{"\xef\xbb\xbf": encoding.Nop,
		"\xff\xfe": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "\xfe\xff": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)} {
		if rest, ok := bytes.CutPrefix(text, []byte(mark)); ok {
			decoded, err := saved.NewDecoder().Bytes(rest)
			if err != nil {
				return nil, err
			}
			edited, err := set(string(decoded), document, p, value)
			if err != nil {
				return nil, err
			}
			edited, err = saved.NewEncoder().String(edited)
			return []byte(mark + edited), err
		}
	}
	edited, err := set(string(text), document, p, value)
	return []byte(edited), err
}

func set(text string, document int, p Path, value any) (string, error) {
	f, err := open(text)
	if err != nil {
		return "", err
	}
	want, err := valuesOf(f.roots)
	if err != nil {
		return "", err
	}
	if len(want) == 0 {
		want = []any{nil}
	}
	if document >= len(want) || len(p) == 0 {
		return "", fmt.Errorf("there is no document %d with %s", document+1, p)
	}
	if _, steps := p.Follow(want[document]); steps < len(p) && value == (Removed{}) {
		return text, nil
	}
	if value != (Removed{}) {
		value = nodeOf(nil, value)
	}
	outer, meant := p, value
	if at := slices.Index(p, any(Inside{})); at >= 0 {
		if inner, ok := p[:at].Get(want[document]).(string); ok {
			if value, err = set(inner, 0, p[at+1:], value); err != nil {
				return "", err
			}
			outer, meant = p[:at], value
		}
		p = outer
	}
	var shared error
	for again := true; again; {
		var edited string
		if edited, again, err = f.edit(document, p, value, &shared); err != nil {
			return "", err
		}
		if f, err = open(edited); err != nil {
			return "", errors.Join(shared, fmt.Errorf("%s can't be changed in this layout; change it by hand", p))
		}
	}
	got, err := valuesOf(f.roots)
	if err != nil {
		return "", err
	}
	if at := slices.Index(p, any(Inside{})); at >= 0 { // a new string
		p, meant = p[:at], p[:at].Get(got[document])
	} else if meant != (Removed{}) {
		meant = (&reader{left: mostValues}).value(nodeOf(nil, meant), 0)
	}
	want[document] = p.With(want[document], meant)
	switch {
	case len(got) == len(want) && slices.EqualFunc(got, want, same):
		return f.text, nil
	case shared != nil:
		return "", shared
	}
	return "", fmt.Errorf("%s can't be changed alone in this layout; change it by hand", p)
}

// same allows a string the final line break that a block gives it.
func same(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		for key, value := range a {
			other, has := b[key]
			ok = ok && has && same(value, other)
		}
		return ok && len(a) == len(b)
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, same)
	case string:
		b, ok := b.(string)
		return ok && (a == b || strings.Contains(b, "\n") && strings.TrimSuffix(a, "\n") == strings.TrimSuffix(b, "\n"))
	}
	return reflect.DeepEqual(a, b)
}

// edit makes one splice. again is true if that only copied what an alias or a merge key stood for. shared is set if an anchor on
// the way has aliases.
func (f *file) edit(document int, p Path, value any, shared *error) (text string, again bool, err error) {
	if len(f.roots) == 0 || absent(f.roots[document]) && document == len(f.roots)-1 {
		eol := f.lineBreak(len(f.text))
		if text = f.text; f.lineStart(len(text)) < len(text) {
			text += eol
		}
		return text + strings.Join(style{indent: 2}.block(nodeOf(p, value), 0), eol) + eol, false, nil
	}
	way := []*yaml.Node{f.roots[document]}
	for i, step := range p {
		parent := way[i]
		at := position(parent, step)
		key, isKey := step.(string)
		if at < 0 {
			_, isIndex := step.(int)
			if isIndex || parent.Kind == yaml.ScalarNode || isKey != (parent.Kind == yaml.MappingNode) {
				return "", false, fmt.Errorf("line %d has no place for %s", parent.Line, p[i:])
			}
			if from := inherited(parent, key); isKey && from != nil && i < len(p)-1 {
				return f.add(way, nodeOf(p[i:i+1], resolved(from))), true, nil
			}
			if value == (Removed{}) {
				return "", false, fmt.Errorf("%s comes from the merge key in line %d, and can't be removed here", p, parent.Line)
			}
			return f.add(way, nodeOf(p[i:], value)), false, nil
		}
		n := parent.Content[at]
		if n.Anchor != "" {
			walk(way[0], func(other *yaml.Node) {
				if other.Alias == n {
					*shared = fmt.Errorf("line %d repeats the anchor &%s of line %d, and %w; give it values of its own", other.Line, n.Anchor, n.Line, ErrShared)
				}
			})
		}
		switch last := i == len(p)-1; {
		case last && value == (Removed{}):
			return f.remove(way, at), false, nil
		case last, n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null", n.Kind != yaml.ScalarNode && n.Kind != yaml.AliasNode && len(n.Content) == 0:
			return f.replace(way, at, nodeOf(p[i+1:], value)), false, nil
		case n.Kind == yaml.AliasNode:
			return f.replace(way, at, n.Alias), true, nil
		}
		way = append(way, n)
	}
	return f.text, false, nil
}

// add writes the entries of more after those of the last node on the way.
func (f *file) add(way []*yaml.Node, more *yaml.Node) string {
	parent, s := way[len(way)-1], f.styleOf(way)
	if parent.Style&yaml.FlowStyle == 0 {
		first := f.body(parent)
		if parent.Kind == yaml.MappingNode {
			first = f.start(parent.Content[0])
		}
		return f.below(f.end(parent), s.block(more, f.column(first)))
	}
	entry := strings.Join(s.entries(more), ", ")
	if len(parent.Content) == 0 {
		return f.splice(f.body(parent)+1, f.body(parent)+1, entry)
	}
	last := len(parent.Content) - 1
	start, end := f.start(parent.Content[last-last%width(parent)]), f.end(parent.Content[last])
	if margin := f.text[f.lineStart(start):start]; strings.TrimSpace(margin) == "" && f.token(end) > f.lineEnd(end) { // an entry a line
		text := f.below(end, []string{margin + entry})
		return text[:end] + "," + text[end:]
	}
	return f.splice(end, end, ", "+entry)
}

// width is the number of nodes in one entry.
func width(n *yaml.Node) int {
	if n.Kind == yaml.MappingNode {
		return 2
	}
	return 1
}

// replace writes value for a node in the Content of the last one on the way.
func (f *file) replace(way []*yaml.Node, at int, value *yaml.Node) string {
	parent, s := way[len(way)-1], f.styleOf(way)
	old := parent.Content[at]
	from, to := f.body(old), f.end(old)
	switch {
	case old.Kind == yaml.ScalarNode && value.Kind == yaml.ScalarNode && !absent(old) && len(value.Content) == 0:
		return f.rewrite(old, value)
	case inline(value) || parent.Style&yaml.FlowStyle != 0 || parent.Kind == yaml.SequenceNode:
		if absent(old) && !f.is(from-1, " ") {
			return f.splice(from, to, " "+s.flow(value))
		}
		return f.splice(from, to, s.flow(value))
	}
	for f.is(from-1, " \t") {
		from--
	}
	header, lines := s.under(value, parent.Content[at-1].Column-1)
	text := f.below(to, lines)
	return text[:from] + header + text[to:]
}

// remove takes an entry out of the last node on the way. Its comment stays.
func (f *file) remove(way []*yaml.Node, at int) string {
	parent := way[len(way)-1]
	first := at + 1 - width(parent)
	from, to := f.start(parent.Content[first]), f.end(parent.Content[at])
	if parent.Style&yaml.FlowStyle != 0 {
		switch next := f.token(to); {
		case f.is(next, ","):
			for to = next + 1; f.is(to, " "); {
				to++
			}
			if strings.TrimSpace(f.text[f.lineStart(from):from]) == "" && to == f.lineEnd(to) {
				from, to = f.lineStart(from), f.nextLine(to)
			}
		case first > 0:
			comma := f.token(f.end(parent.Content[first-1]))
			if between := f.text[comma+1 : from]; strings.Contains(between, "#") {
				return f.splice(comma, to, between)
			}
			from = comma
		}
		return f.splice(from, to, "")
	}
	if parent.Kind == yaml.SequenceNode {
		from = max(0, strings.LastIndexByte(f.text[:from], '-'))
	}
	text := ""
	switch rest := strings.TrimLeft(f.text[to:f.lineEnd(to)], " \t"); {
	case rest != "":
		text = f.splice(from, f.lineEnd(to), rest)
	case strings.TrimSpace(f.text[f.lineStart(from):from]) != "": // after a dash
		text = f.splice(from, f.token(to), "")
	case f.lineEnd(to) == len(f.text) && f.lineStart(from) > 0:
		text = f.splice(f.lineStart(from)-len(f.lineBreak(to)), len(f.text), "")
	default:
		text = f.splice(f.lineStart(from), f.nextLine(to), "")
	}
	if len(parent.Content) > width(parent) || len(way) < 2 {
		return text
	}
	// A key without a value is null, which makes Helm and Kustomize remove more.
	above, empty := way[len(way)-2], &yaml.Node{Kind: parent.Kind}
	if above.Kind != yaml.MappingNode {
		return f.splice(from, to, style{}.flow(empty))
	}
	colon := f.token(f.end(above.Content[slices.Index(above.Content, parent)-1])) + 1
	if parent.Anchor != "" {
		colon = f.start(parent) + 1 + len(parent.Anchor)
	}
	return text[:colon] + " " + style{}.flow(empty) + text[colon:]
}
