package reports

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
)

// AsYAML turns a format that writes JSON into one that writes the same keys, in the same order, as YAML.
func AsYAML[T any](writeJSON func(io.Writer, T) error) func(io.Writer, T) error {
	return func(w io.Writer, value T) error {
		var text bytes.Buffer
		if err := writeJSON(&text, value); err != nil {
			return err
		}
		var node yaml.Node
		if err := yaml.Unmarshal(escapeControls(text.Bytes()), &node); err != nil {
			return fmt.Errorf("write YAML: %w", err)
		}
		unquote(&node)
		written, err := yamlText(&node)
		if err != nil {
			return err
		}
		return write(w, written)
	}
}

// escapeControls escapes the characters that JSON may hold as they are and YAML may not. They occur only inside strings.
func escapeControls(text []byte) []byte {
	var b bytes.Buffer
	for _, r := range string(text) {
		if r >= 0x7f && r <= 0x9f || r == 0xfeff || r == 0xfffe || r == 0xffff {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.Bytes()
}

// unquote takes off the braces and quotes of JSON; the encoder quotes what needs it. Several lines become a block that can be copied.
func unquote(n *yaml.Node) {
	n.Style = 0
	if n.Kind == yaml.ScalarNode && n.Tag == "!!str" && strings.Contains(n.Value, "\n") {
		n.Style = yaml.LiteralStyle
	}
	for _, child := range n.Content {
		unquote(child)
	}
}
