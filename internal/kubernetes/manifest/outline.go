package manifest

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
)

// Outline says what a file holds, as far as its top-level keys tell. The zero value stands for an empty file.
type Outline struct {
	// HasObjects is true if a document is meant as a Kubernetes object. The object may have mistakes.
	HasObjects bool
	// Keys are the top-level keys of the other documents, up to the first object.
	Keys []string
	// IsMalformed is true if the file is not YAML or JSON, or holds a bare text where a mapping or a list belongs.
	IsMalformed bool
}

// OutlineOf tells manifests from the files of other programs, such as scenario files and the values of a chart. It
// reports no mistakes, because the reader of each kind of file explains them better.
func OutlineOf(saved []byte) Outline {
	text, err := input.Decode(saved, input.MaxManifests)
	if err != nil {
		return Outline{IsMalformed: true}
	}
	var outline Outline
	for _, d := range split("", text) {
		for ; d != nil && d.printed == ""; d = d.rest {
			if outline.add(d); outline.HasObjects {
				return outline
			}
		}
	}
	return outline
}

// add notes what one document holds.
func (o *Outline) add(d *document) {
	value, err := d.decode(func(int, string) {})
	if err != nil {
		o.IsMalformed = true
		o.addKeys(guessKeys(d.text))
		return
	}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		o.addKeys(keysOf(value))
	case []any:
		o.HasObjects = slices.ContainsFunc(value, func(item any) bool { return isObject(keysOf(item)) })
	default:
		o.IsMalformed = true
	}
}

// addKeys notes the top-level keys of one document.
func (o *Outline) addKeys(keys []string) {
	if o.HasObjects = isObject(keys); !o.HasObjects {
		o.Keys = append(o.Keys, keys...)
	}
}

// keysOf returns the sorted keys of a mapping, and nil for any other value.
func keysOf(value any) []string {
	mapping, _ := value.(map[string]any)
	return slices.Sorted(maps.Keys(mapping))
}

var (
	unindentedKey = regexp.MustCompile(`(?m)^["']?([\w.-]+)["']?[ \t]*:`)
	// outerKey has the keys of the outermost braces of a broken JSON file, and maybe some of the next level.
	outerKey = regexp.MustCompile(`(?m)(?:^[ \t]{0,4}|^\{\s*|",\s*)"([\w.-]+)"[ \t]*:`)
)

// guessKeys returns the keys that seem to be at the top of a document that can't be parsed.
func guessKeys(text []byte) []string {
	key := unindentedKey
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) && !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{{")) {
		key = outerKey
	}
	var keys []string
	for _, match := range key.FindAllSubmatch(text, -1) {
		keys = append(keys, string(match[1]))
	}
	return keys
}

// isObject reports whether a mapping with these keys is meant as a Kubernetes object. An object has apiVersion, kind,
// metadata and some content. One key of that sort is common in other files, and one may be missing or misspelled in an
// object, so two are enough. The letter case is ignored for the same reason.
func isObject(keys []string) bool {
	has := func(names ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(names, strings.ToLower(key)) })
	}
	signs := 0
	for _, found := range []bool{has("apiversion"), has("kind"), has("metadata"), has("spec", "data", "stringdata")} {
		if found {
			signs++
		}
	}
	return signs >= 2
}
