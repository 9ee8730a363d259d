package manifest

import (
	"bytes"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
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
	if err != nil && !errors.As(err, &input.NotTextError{}) {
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

// IsEmpty reports whether the file has no keys and no mistake, like a file with only comments.
func (o Outline) IsEmpty() bool { return !o.HasObjects && !o.IsMalformed && len(o.Keys) == 0 }

// HasOnlyOtherKeys reports whether the file has keys, and none of them belongs to a Kubernetes object.
func (o Outline) HasOnlyOtherKeys() bool {
	return !o.HasObjects && len(o.Keys) > 0 && signsOfObject(o.Keys) == 0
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
		o.HasObjects = holdsObject(value)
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

// holdsObject reports whether the value is meant as an object, or is a list with such a value.
func holdsObject(value any) bool {
	items, _ := value.([]any)
	return isObject(keysOf(value)) || slices.ContainsFunc(items, holdsObject)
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
	return lists.Map(key.FindAllSubmatch(text, -1), func(match [][]byte) string { return string(match[1]) })
}

// isObject reports whether a mapping with these keys is meant as a Kubernetes object.
func isObject(keys []string) bool { return signsOfObject(keys) >= 2 }

// signsOfObject returns how many of apiVersion, kind and metadata are among the keys, in any letter case. One of them
// is common in other files, and one may be missing or misspelled in an object.
func signsOfObject(keys []string) int {
	return lists.Count([]string{"apiVersion", "kind", "metadata"}, func(sign string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return strings.EqualFold(key, sign) })
	})
}
