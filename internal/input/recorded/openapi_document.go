package recorded

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/getkin/kin-openapi/openapi2"
	"github.com/getkin/kin-openapi/openapi2conv"
	"github.com/getkin/kin-openapi/openapi3"
	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/input"
)

// maxRepeated bounds the values that YAML's aliases add to a document.
const maxRepeated = 1_000_000

var (
	errTooDeep  = fmt.Errorf("it has more than %d levels", maxNesting)
	errRepeated = errors.New("its aliases repeat more than a million values")
)

// document is an OpenAPI document while it is loaded.
type document struct {
	// bytes and values that it may still take.
	bytes  int64
	values int
	// referred are the files that it refers to, as JSON. The library asks for one again at each reference.
	referred map[string][]byte
}

// loadOpenAPI reads Swagger 2.0 and OpenAPI 3. It follows references to other files, and none to the network.
func loadOpenAPI(from io.Reader, path string) (doc *openapi3.T, err error) {
	defer func() {
		if recover() != nil { // the library follows nil where a document has null in place of an object
			doc, err = nil, errors.New("it is not valid OpenAPI: an object in it is empty or null")
		}
	}()
	text, err := readText(from, maxOpenAPI)
	if err != nil {
		return nil, err
	}
	d := document{bytes: maxOpenAPI - int64(len(text)), values: maxRepeated, referred: map[string][]byte{}}
	value, err := d.decode(text)
	top, isObject := value.(map[string]any)
	if err != nil {
		return nil, err
	}
	if !isObject || top["openapi"] == nil && top["swagger"] == nil {
		return nil, errors.New(`it has no key "openapi" or "swagger"; name the main file of an OpenAPI document`)
	}
	// People write versions as numbers, and nothing in info is needed.
	top["info"] = map[string]any{}
	for _, key := range []string{"openapi", "swagger"} {
		if top[key] != nil {
			top[key] = fmt.Sprint(top[key])
		}
	}
	if text, err = json.Marshal(top); err != nil {
		return nil, err
	}
	loader, here := openapi3.NewLoader(), &url.URL{Path: filepath.ToSlash(path)}
	loader.ReadFromURIFunc = d.readReferred
	if top["swagger"] != nil {
		doc, err = fromSwagger(text, loader, here)
	} else if err = json.Unmarshal(text, &doc); err == nil {
		err = loader.ResolveRefsIn(doc, here)
	}
	if err != nil {
		return nil, fmt.Errorf("it can't be read as OpenAPI: %s", printable(err.Error()))
	}
	return doc, nil
}

func fromSwagger(text []byte, loader *openapi3.Loader, here *url.URL) (*openapi3.T, error) {
	var old openapi2.T
	if err := json.Unmarshal(text, &old); err != nil {
		return nil, err
	}
	doc, err := openapi2conv.ToV3WithLoader(&old, loader, here)
	if err == nil && len(doc.Servers) == 0 { // without a host, the library drops the base path
		doc.Servers = openapi3.Servers{{URL: old.BasePath}}
	}
	return doc, err
}

func (d *document) readReferred(_ *openapi3.Loader, at *url.URL) ([]byte, error) {
	if at.Host != "" || at.Scheme != "" {
		return nil, fmt.Errorf("it refers to %s, and nothing is fetched; save that file, and refer to it by its path", at.Redacted())
	}
	if known := d.referred[at.Path]; known != nil {
		return known, nil
	}
	text, err := input.ReadText(filepath.FromSlash(at.Path), nil, maxOpenAPI)
	if d.bytes -= int64(len(text)); d.bytes < 0 {
		err = input.TooLargeError{Limit: maxOpenAPI}
	}
	if err != nil {
		return nil, err
	}
	value, err := d.decode(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", at.Path, err)
	}
	d.referred[at.Path], err = json.Marshal(value)
	return d.referred[at.Path], err
}

// decode reads JSON or YAML into what encoding/json can write.
func (d *document) decode(text []byte) (value any, err error) {
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) && json.Valid(text) {
		in := json.NewDecoder(bytes.NewReader(text))
		in.UseNumber()
		if err := in.Decode(&value); err != nil {
			return nil, err
		}
		if input.IsTooDeep(value, maxNesting) {
			return value, errTooDeep
		}
		return value, nil
	}
	in := yaml.NewDecoder(bytes.NewReader(text))
	var root, next yaml.Node
	if err := in.Decode(&root); err != nil {
		return nil, fmt.Errorf("it is neither JSON nor YAML: %s", printable(err.Error()))
	}
	if err := in.Decode(&next); err != io.EOF && (err != nil || len(next.Content) > 0 && next.Content[0].Tag != "!!null") {
		return nil, errors.New("it has more than one YAML document; give each a file of its own")
	}
	d.values += len(text) // more than it has without aliases
	return d.plain(&root, 0)
}

// plain keeps dates and the keys of mappings as they are written.
func (d *document) plain(n *yaml.Node, depth int) (any, error) {
	switch d.values -= 1 + len(n.Value)/100; {
	case d.values < 0:
		return nil, errRepeated
	case depth > maxNesting:
		return nil, errTooDeep
	case n.Kind == yaml.AliasNode:
		return d.plain(n.Alias, depth+1)
	case n.Kind == yaml.DocumentNode && len(n.Content) > 0:
		return d.plain(n.Content[0], depth)
	case n.Kind == yaml.MappingNode:
		return d.plainMapping(n, depth)
	case n.Kind == yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, inner := range n.Content {
			var err error
			if list[i], err = d.plain(inner, depth+1); err != nil {
				return nil, err
			}
		}
		return list, nil
	}
	switch tag := n.ShortTag(); {
	case tag == "!!null":
		return nil, nil
	case tag == "!!bool":
		return strings.EqualFold(n.Value, "true"), nil
	case (tag == "!!int" || tag == "!!float") && json.Valid([]byte(n.Value)):
		return json.Number(n.Value), nil
	}
	return n.Value, nil
}

func (d *document) plainMapping(n *yaml.Node, depth int) (any, error) {
	object := map[string]any{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		value, err := d.plain(n.Content[i+1], depth+1)
		if err != nil {
			return nil, err
		}
		if n.Content[i].Value != "<<" {
			object[n.Content[i].Value] = value
			continue
		}
		merged, isList := value.([]any)
		if !isList {
			merged = []any{value}
		}
		for _, one := range merged {
			inner, _ := one.(map[string]any)
			for key, value := range inner {
				if _, has := object[key]; !has {
					object[key] = value
				}
			}
		}
	}
	return object, nil
}
