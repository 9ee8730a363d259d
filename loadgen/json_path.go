package loadgen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/buger/jsonparser"

	"github.com/plimsoll/plimsoll/scenarios"
)

// jsonPath leads to a field of a JSON document.
type jsonPath struct {
	// text is the path as the scenario file has it.
	text string
	keys []string
}

func newJSONPath(text string) jsonPath { return jsonPath{text, scenarios.JSONPath(text)} }

// find returns the field of a valid document: a string without its quotes, and any other value as it is written.
// Its errors complete "200, but …". They quote no value, which may be secret.
func (p jsonPath) find(document []byte) (string, jsonparser.ValueType, error) {
	value, kind, _, err := jsonparser.Get(document)
	for _, key := range p.keys {
		parent := value
		switch kind {
		case jsonparser.Object:
			if value, kind, _, err = jsonparser.Get(parent, key); err != nil {
				err = fmt.Errorf("without %s in its JSON", p.text)
				return "", kind, quotingError{err, " (its keys: " + keysOf(parent) + ")"}
			}
		case jsonparser.Array:
			elements := elementsOf(parent)
			i, err := strconv.Atoi(key)
			if err != nil || i < 0 || i >= len(elements) {
				return "", kind, fmt.Errorf("without %s in its JSON (a list of %d)", p.text, len(elements))
			}
			value, kind = elements[i].value, elements[i].kind
		default:
			return "", kind, fmt.Errorf("without %s in its JSON", p.text)
		}
	}
	if kind != jsonparser.String {
		return string(value), kind, err
	}
	text, err := jsonparser.ParseString(value)
	if err != nil {
		return "", kind, fmt.Errorf("%s in its JSON is not valid Unicode", p.text)
	}
	return text, kind, nil
}

type jsonElement struct {
	value []byte
	kind  jsonparser.ValueType
}

func elementsOf(list []byte) []jsonElement {
	var all []jsonElement
	// The list is valid, so there is no error.
	_, _ = jsonparser.ArrayEach(list, func(value []byte, kind jsonparser.ValueType, _ int, _ error) {
		all = append(all, jsonElement{value, kind})
	})
	return all
}

// keysOf lists the first keys of an object for a message.
func keysOf(object []byte) string {
	const most = 20
	var keys []string
	_ = jsonparser.ObjectEach(object, func(key, _ []byte, _ jsonparser.ValueType, _ int) error { // the object is valid
		keys = append(keys, string(key))
		return nil
	})
	slices.Sort(keys)
	return strings.Join(keys[:min(len(keys), most)], ", ")
}
