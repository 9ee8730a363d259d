package manifest

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	nodes "go.yaml.in/yaml/v4"
	strictjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/input"
)

// decode returns the value that kubectl would send. warn gets each repeated key, with its line in the document.
func (d *document) decode(warn func(line int, text string)) (any, error) {
	text, isJSON, err := d.cutJSON()
	if err == nil && !isJSON {
		if err = checkYAML(d.text, warn); err == nil {
			text, err = yaml.YAMLToJSON(d.text)
		}
		if err != nil {
			return nil, d.yamlError(err)
		}
	}
	if err != nil {
		return nil, err
	}
	var value any
	twice, err := strictjson.UnmarshalStrict(text, &value, strictjson.DisallowDuplicateFields)
	for _, e := range twice {
		warn(1, e.Error())
	}
	if err == nil && input.IsTooDeep(value, input.MaxDepth) {
		err = errTooDeep
	}
	return value, err
}

const lastCounts = "; the last value counts, as with kubectl: remove the other"

var errTooDeep = fmt.Errorf("it is nested deeper than the limit of %d levels", input.MaxDepth)

// cutJSON takes the first JSON value, and leaves what follows it in d.rest. Other text that begins with a brace may be YAML.
func (d *document) cutJSON() (value []byte, isJSON bool, err error) {
	start := len(d.text) - len(bytes.TrimLeft(d.text, " \t\n"))
	if start == len(d.text) || d.text[start] != '{' && d.text[start] != '[' {
		return nil, false, nil
	}
	in := jsontext.NewDecoder(bytes.NewReader(d.text),
		jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if err := in.SkipValue(); err != nil {
		return nil, false, nil
	}
	end := int(in.InputOffset())
	next := len(d.text) - len(bytes.TrimLeft(d.text[end:], " \t\n"))
	if next < len(d.text) {
		d.rest = &document{file: d.file, line: d.line - 1 + lineAt(d.text, next), text: d.text[next:]}
	}
	d.text = d.text[:end]
	return d.text, true, nil
}

// checkYAML finds what the reader of Kubernetes passes over: text after the first value, keys that are given twice, and aliases that
// multiply the text.
func checkYAML(text []byte, warn func(line int, text string)) error {
	in := nodes.NewDecoder(bytes.NewReader(text))
	var root, next nodes.Node
	if err := in.Decode(&root); errors.Is(err, io.EOF) {
		return nil
	} else if err != nil {
		return err
	}
	if err := in.Decode(&next); !errors.Is(err, io.EOF) {
		return cmp.Or[error](err, lineError{next.Line, leftOver})
	}
	if top := root.Content[0]; len(repeated(top, "kind")) > 0 && len(repeated(top, "metadata")) > 0 {
		return lineError{repeated(top, "kind")[0].Line, `a second object begins in the same document; put a line "---" between them`}
	}
	sizes := map[*nodes.Node]int{}
	if size := walk(&root, sizes, warn); size > max(10*len(text), maxAliased) {
		return fmt.Errorf("with its aliases written out, %w", input.TooLargeError{Limit: maxAliased})
	}
	return nil
}

const leftOver = `text is left over after the object; put "---" between two objects, and indent all keys of one alike`

// maxAliased is in bytes, and more than the API server takes for an object.
const maxAliased = 4 << 20

// walk warns of repeated keys, and returns about how many bytes n has with its aliases written out. sizes has those of anchors.
func walk(n *nodes.Node, sizes map[*nodes.Node]int, warn func(line int, text string)) int {
	if n.Kind == nodes.AliasNode {
		return sizes[n.Alias]
	}
	for _, key := range repeated(n, "") {
		warn(key.Line, fmt.Sprintf("the key %q is given twice", key.Value))
	}
	size := len(n.Value) + 2
	for _, below := range n.Content {
		size = min(size+walk(below, sizes, warn), 1<<30)
	}
	if n.Anchor != "" {
		sizes[n] = size
	}
	return size
}

// repeated returns the keys of a mapping that an earlier one equals; unless only is empty, just those of that name.
func repeated(n *nodes.Node, only string) (keys []*nodes.Node) {
	if n.Kind != nodes.MappingNode {
		return nil
	}
	seen := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		key := n.Content[i]
		if seen[key.Value] && key.Tag != "!!merge" && (only == "" || only == key.Value) {
			keys = append(keys, key)
		}
		seen[key.Value] = true
	}
	return keys
}

var yamlLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?(.*)`)

func (d *document) yamlError(err error) error {
	at := lineError{1, err.Error()}
	if errors.As(err, &at) || errors.As(err, &input.TooLargeError{}) {
		return err
	}
	if load, is := errors.AsType[*nodes.LoadError](err); is {
		lastLine := bytes.Count(bytes.TrimSuffix(d.text, []byte("\n")), []byte("\n")) + 1 // the text may end too early
		at = lineError{min(max(load.Mark.Line, 1), lastLine), "not YAML: " + load.Message}
	} else if found := yamlLine.FindStringSubmatch(at.text); found != nil {
		line, _ := strconv.Atoi(found[1]) // 0 if it names none
		at = lineError{max(line, 1), "not YAML: " + found[2]}
	}
	switch {
	case strings.Contains(at.text, "exceeded max depth"):
		at.text = errTooDeep.Error()
	case strings.Contains(at.text, "expected <document start>"):
		at.text = leftOver
	case bytes.Contains(d.text, []byte("{{")):
		// The library would quote the mapping that it took for a key.
		at.text = `not YAML; this looks like a Helm template: give the output of "helm template"`
	}
	return at
}
