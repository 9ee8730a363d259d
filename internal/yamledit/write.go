package yamledit

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Fields is a mapping whose keys are written in order: key, value, key, value.
type Fields []any

// nodeOf is what must be written so that p leads to value.
func nodeOf(p Path, value any) *yaml.Node {
	if len(p) > 0 {
		below := nodeOf(p[1:], value)
		switch step := p[0].(type) {
		case string:
			return nodeOf(nil, Fields{step, below})
		case Inside:
			return nodeOf(nil, Embedded{below})
		case Named:
			below.Content = append(nodeOf(nil, Fields{"name", string(step)}).Content, below.Content...)
		}
		return nodeOf(nil, []any{below})
	}
	n := &yaml.Node{Kind: yaml.ScalarNode}
	var entries []any
	switch v := value.(type) {
	case *yaml.Node:
		return v
	case Embedded:
		n.Tag, n.Style, n.Content = "!!str", yaml.LiteralStyle, []*yaml.Node{nodeOf(nil, v.Value)}
		n.Value = strings.Join(style{indent: 2}.block(n.Content[0], 0), "\n") + "\n"
	case Fields:
		n.Kind, entries = yaml.MappingNode, v
	case map[string]any:
		n.Kind = yaml.MappingNode
		for _, key := range slices.Sorted(maps.Keys(v)) {
			entries = append(entries, key, v[key])
		}
	case []any:
		n.Kind, entries = yaml.SequenceNode, v
	case string:
		n.Tag, n.Value = "!!str", v
	case nil:
		n.Tag, n.Value = "!!null", "null"
	case bool:
		n.Tag, n.Value = "!!bool", fmt.Sprint(v)
	case float64:
		n.Tag, n.Value = "!!float", fmt.Sprint(v)
	default:
		n.Tag, n.Value = "!!int", fmt.Sprint(v)
	}
	for _, entry := range entries {
		n.Content = append(n.Content, nodeOf(nil, entry))
	}
	return n
}

// Embedded is written as a string that holds Value as YAML.
type Embedded struct{ Value any }

// style is how the neighbours of a new value are written.
type style struct {
	indent, dash int        // of a mapping and of a list, below their key
	keys, values yaml.Style // their quotes
	pad          string     // inside braces
}

// styleOf learns from the document, then from each node on the way: the nearest example counts.
func (f *file) styleOf(way []*yaml.Node) style {
	s := style{indent: 2}
	learn := func(n *yaml.Node) {
		for i := 0; i < len(n.Content) && n.Kind == yaml.MappingNode; i += 2 {
			switch key, value := n.Content[i], n.Content[i+1]; {
			case len(value.Content) == 0 || value.Style&yaml.FlowStyle != 0:
			case value.Kind == yaml.MappingNode:
				s.indent = max(1, value.Content[0].Column-key.Column)
			default:
				s.dash = max(0, f.column(f.body(value))-key.Column+1)
			}
		}
	}
	walk(way[0], learn)
	for _, n := range way {
		learn(n)
		if n.Kind == yaml.MappingNode && len(n.Content) > 0 {
			s.keys = n.Content[0].Style & quoted
			if s.pad = ""; n.Style&yaml.FlowStyle != 0 && f.is(f.body(n)+1, " ") {
				s.pad = " "
			}
		}
	}
	s.values = s.keys
	walk(way[len(way)-1], func(n *yaml.Node) {
		for i := 1; i < len(n.Content) && n.Kind == yaml.MappingNode; i += 2 {
			// Only an amount tells how amounts are quoted, and only if it could do without quotes.
			if v := n.Content[i]; v.Kind == yaml.ScalarNode && amount.MatchString(v.Value) {
				s.values = v.Style & quoted
			}
		}
	})
	return s
}

var (
	amount = regexp.MustCompile(`^[\d.]+(m|[kKMGT]i?)$`)
	plain  = regexp.MustCompile(`^(-*[\w/.])[\w/.=+-]*(:[\w/.=+-]+)*( [\w/.=+-]+(:[\w/.=+-]+)*)*$`)
	// older are booleans to YAML 1.1, which kubectl reads.
	older = regexp.MustCompile(`^(?i:y|n|yes|no|on|off)$`)
)

// scalar writes n with these quotes, or with those that it needs.
func scalar(n *yaml.Node, quotes yaml.Style) string {
	switch {
	case absent(n) && n.ShortTag() == "!!null":
		return "null"
	case n.ShortTag() != "!!str",
		quotes&quoted == 0 && plain.MatchString(n.Value) && !older.MatchString(n.Value) && staysText(n.Value):
		return n.Value
	case quotes&yaml.SingleQuotedStyle != 0 && !strings.ContainsAny(n.Value, "\r\n"):
		return "'" + strings.ReplaceAll(n.Value, "'", "''") + "'"
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(n.Value) // every string can be encoded
	return strings.TrimSpace(b.String())
}

func staysText(word string) bool {
	roots, err := parse([]byte(word))
	return err == nil && len(roots) == 1 && roots[0].ShortTag() == "!!str"
}

// flow writes n on one line.
func (s style) flow(n *yaml.Node) string {
	switch n.Kind {
	case yaml.AliasNode:
		return "*" + n.Value
	case yaml.ScalarNode:
		if n.Line > 0 { // a copy keeps its quotes
			return scalar(n, n.Style)
		}
		return scalar(n, s.values)
	case yaml.SequenceNode:
		return "[" + strings.Join(s.entries(n), ", ") + "]"
	}
	if len(n.Content) == 0 {
		return "{}"
	}
	return "{" + s.pad + strings.Join(s.entries(n), ", ") + s.pad + "}"
}

func (s style) entries(n *yaml.Node) (all []string) {
	for i, entry := range n.Content {
		if n.Kind == yaml.SequenceNode {
			all = append(all, s.flow(entry))
		} else if i%2 == 1 {
			all = append(all, s.key(n.Content[i-1])+": "+s.flow(entry))
		}
	}
	return all
}

func (s style) key(n *yaml.Node) string {
	if merges(n) {
		return n.Value
	}
	return scalar(n, s.keys)
}

// inline is true of what stays on the line of its key.
func inline(n *yaml.Node) bool { return len(n.Content) == 0 || n.Style&yaml.FlowStyle != 0 }

// block writes a mapping or a list as lines that begin in a column.
func (s style) block(n *yaml.Node, column int) (lines []string) {
	margin := strings.Repeat(" ", column)
	for i, entry := range n.Content {
		switch {
		case n.Kind == yaml.SequenceNode && inline(entry):
			lines = append(lines, margin+"- "+s.flow(entry))
		case n.Kind == yaml.SequenceNode:
			below := s.block(entry, column+2)
			below[0] = margin + "- " + below[0][column+2:]
			lines = append(lines, below...)
		case i%2 == 0:
		case inline(entry):
			lines = append(lines, margin+s.key(n.Content[i-1])+": "+s.flow(entry))
		default:
			header, below := s.under(entry, column)
			lines = append(append(lines, margin+s.key(n.Content[i-1])+":"+header), below...)
		}
	}
	return lines
}

// under writes n below a key that is in a column. header follows the colon.
func (s style) under(n *yaml.Node, column int) (header string, lines []string) {
	switch n.Kind {
	case yaml.ScalarNode:
		n.Value = strings.Join(s.block(n.Content[0], 0), "\n") + "\n" // what Set expects to read
		return " |", s.block(n.Content[0], column+s.indent)
	case yaml.SequenceNode:
		return "", s.block(n, column+s.dash)
	}
	return "", s.block(n, column+s.indent)
}
