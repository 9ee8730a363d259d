package yamledit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"
)

const (
	mostValues = 5_000_000 // that the aliases of one file may expand to
	mostLevels = 1000      // of nesting
)

// ErrOverLimit is in the error for a file that is nested too deeply, or whose aliases expand too far.
var ErrOverLimit = errors.New("the limit")

var errTooDeep = fmt.Errorf("it is nested deeper than %w of %d levels", ErrOverLimit, mostLevels)

// Read returns the documents of a file as maps, lists and scalars, with aliases and merge keys resolved.
func Read(text []byte) ([]any, error) {
	roots, err := parse(text)
	if err != nil {
		return nil, err
	}
	return valuesOf(roots)
}

func parse(text []byte) (roots []*yaml.Node, err error) {
	tooDeep := false
	limit := loaderlimits.DepthFunc(func(depth int, _ *loaderlimits.DepthContext) error {
		if tooDeep = depth > mostLevels; tooDeep {
			return errTooDeep
		}
		return nil
	})
	d, err := yaml.NewLoader(bytes.NewReader(text), yaml.WithV3Defaults(), yaml.WithPlugin(loaderlimits.New(limit)))
	if err != nil {
		return nil, err
	}
	for {
		var document yaml.Node
		switch err := d.Load(&document); {
		case tooDeep:
			return nil, errTooDeep
		case errors.Is(err, io.EOF):
			return roots, nil
		case err != nil:
			return nil, err
		case len(document.Content) > 0:
			roots = append(roots, document.Content[0])
		}
	}
}

func valuesOf(roots []*yaml.Node) ([]any, error) {
	all, r := make([]any, len(roots)), reader{left: mostValues}
	for i, root := range roots {
		all[i] = r.value(root, 0)
	}
	if r.tooDeep {
		return nil, errTooDeep
	}
	if r.left < 0 {
		return nil, fmt.Errorf("its aliases expand to too many values: %w is %d", ErrOverLimit, mostValues)
	}
	return all, nil
}

type reader struct {
	left    int
	tooDeep bool
}

func (r *reader) value(n *yaml.Node, depth int) any {
	if r.left--; r.left < 0 || depth > mostLevels { // an alias may lie inside its own anchor
		r.left, r.tooDeep = -1, r.tooDeep || depth > mostLevels
		return nil
	}
	switch n.Kind {
	case yaml.AliasNode:
		return r.value(n.Alias, depth)
	case yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, entry := range n.Content {
			list[i] = r.value(entry, depth+1)
		}
		return list
	case yaml.MappingNode:
		fields := make(map[string]any, len(n.Content)/2)
		for i := 0; i < len(n.Content); i += 2 {
			if key := n.Content[i]; !merges(key) {
				fields[key.Value] = r.value(n.Content[i+1], depth+1)
				continue
			}
			for _, from := range mergedFrom(n.Content[i+1]) {
				inherited, _ := r.value(from, depth+1).(map[string]any)
				for key, value := range inherited {
					if _, own := fields[key]; !own {
						fields[key] = value
					}
				}
			}
		}
		return fields
	}
	var v any
	switch n.ShortTag() {
	case "!!int", "!!float", "!!bool", "!!null":
		if n.Decode(&v) == nil && !strings.EqualFold(n.Value, ".nan") { // as text it equals itself
			return v
		}
	}
	return n.Value
}

func merges(key *yaml.Node) bool { return key.Value == "<<" && key.Style&quoted == 0 }

func mergedFrom(value *yaml.Node) []*yaml.Node {
	if value.Kind == yaml.SequenceNode {
		return value.Content
	}
	return []*yaml.Node{value}
}

// inherited is the value that a mapping has for key, also through merge keys; nil if it has none.
func inherited(n *yaml.Node, key string) *yaml.Node {
	if n = resolved(n); n.Kind != yaml.MappingNode {
		return nil
	}
	if at := position(n, key); at >= 0 {
		return n.Content[at]
	}
	if at := position(n, "<<"); at >= 0 {
		for _, from := range mergedFrom(n.Content[at]) {
			if found := inherited(from, key); found != nil {
				return found
			}
		}
	}
	return nil
}

func resolved(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// position is that of the value for a step in the Content of n; -1 if there is none. Of two equal keys the last counts.
func position(n *yaml.Node, step any) int {
	switch step := step.(type) {
	case string:
		for i := len(n.Content) - 2; i >= 0 && n.Kind == yaml.MappingNode; i -= 2 {
			if n.Content[i].Value == step {
				return i + 1
			}
		}
	case int:
		if n.Kind == yaml.SequenceNode && step < len(n.Content) {
			return step
		}
	case Named:
		for i, entry := range n.Content {
			if name := inherited(entry, "name"); n.Kind == yaml.SequenceNode && name != nil && resolved(name).Value == string(step) {
				return i
			}
		}
	}
	return -1
}

// walk visits n and all below it, but does not follow aliases.
func walk(n *yaml.Node, visit func(*yaml.Node)) {
	visit(n)
	for _, below := range n.Content {
		walk(below, visit)
	}
}
