package scenarios

import (
	"encoding/json"
	"slices"

	"go.yaml.in/yaml/v4"
)

// copyPatch reads a patch of a Pod template as JSON. Only the cluster's own types can tell what is wrong inside it.
func copyPatch(to *Secret) value {
	return value{
		to:    to,
		words: "a mapping with `spec` or `metadata`, as in a Pod template",
		schema: func() schema {
			part := schema{"type": "object"}
			return schema{"type": "object", "additionalProperties": false, "properties": schema{"metadata": part, "spec": part}}
		},
		read: func(r *reader, n node) bool {
			if n.Kind != yaml.MappingNode {
				return r.problem(n, "%s; a mapping with spec or metadata is needed", describe(n))
			}
			before := len(r.problems)
			for i := 0; i+1 < len(n.Content); i += 2 {
				if key := n.Content[i]; !slices.Contains([]string{"metadata", "spec"}, key.Value) {
					r.problem(node{key, n.path}, "unknown key %q; a Pod template has spec and metadata", key.Value)
				} else if part := child(n, key.Value, n.Content[i+1]); part.Kind != yaml.MappingNode {
					r.problem(part, "%s; a mapping is needed", describe(part))
				}
			}
			text, _ := json.Marshal(r.anything(n)) // of maps, lists, text, whole numbers and booleans
			*to = NewSecret(string(text))
			return len(r.problems) == before
		},
	}
}

// anything reads a value of any shape. Null stays, as it removes a field. A Pod has no fractions but amounts, which may be text.
func (r *reader) anything(n node) any {
	if n.Tag == "!!null" || !r.plain(n) {
		return nil
	}
	switch n.Kind {
	case yaml.MappingNode:
		all := map[string]any{}
		for i := 0; i+1 < len(n.Content); i += 2 {
			key := n.Content[i]
			if _, double := all[key.Value]; r.key(node{key, n.path}) && double {
				r.problem(child(n, key.Value, key), "given twice")
			}
			all[key.Value] = r.anything(child(n, key.Value, n.Content[i+1]))
		}
		return all
	case yaml.SequenceNode:
		all := make([]any, len(n.Content))
		for i := range all {
			all[i] = r.anything(element(n, i))
		}
		return all
	}
	var v any
	if (n.Tag == "!!int" || n.Tag == "!!bool") && n.Decode(&v) == nil {
		return v
	}
	return n.Value
}
