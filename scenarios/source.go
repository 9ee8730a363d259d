package scenarios

import (
	"fmt"
	"net/http"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/internal/input"
)

// sourceUse says what a source is read for.
type sourceUse int

const (
	forLine sourceUse = iota // a header or a variable
	forBody
)

const sourceWords = "text, or {env: NAME}, {file: PATH} or {value: TEXT}, each with secret: true to keep it out of every output"

type sourceDraft struct {
	env, file, value string
	secret, raw      bool
}

// source never quotes the text in a message.
func source(to *Secret, marked *bool, use sourceUse) value {
	return value{
		to:     to,
		words:  sourceWords,
		schema: func() schema { return sourceSchema(use) },
		read: func(r *reader, n node) bool {
			if n.Kind == yaml.ScalarNode {
				*to = NewSecret(n.Value)
				return true
			}
			if n.Kind != yaml.MappingNode {
				return r.problem(n, "%s; %s", describe(n), sourceWords)
			}
			var d sourceDraft
			if !r.mapping(n, sourceFields(&d, use)) {
				return false
			}
			text, ok := r.resolve(n, &d, use)
			if d.raw {
				text = Literal(text)
			}
			*to, *marked = NewSecret(text), d.secret || r.given(&d.env) && !r.given(&d.secret)
			return ok
		},
	}
}

func sourceFields(d *sourceDraft, use sourceUse) []field {
	fields := []field{
		{key: "env", value: scalar(&d.env, matching("the name of an environment variable", variableShape)), doc: "The environment variable that holds the value."},
		{key: "file", value: scalar(&d.file, text()), doc: "The file that holds the value, relative to the scenario file. Plimsoll strips a trailing newline, unless the value is a body."},
		{key: "value", value: scalar(&d.value, anyText()), doc: "The text itself."},
		{key: "secret", value: scalar(&d.secret, yesNo()), doc: "Hides the value in every output. A value from `env` is hidden by default."},
	}
	if use == forBody {
		fields = append(fields, field{key: "raw", value: scalar(&d.raw, yesNo()), doc: "Sends a body unchanged, without filling templates."})
	}
	return fields
}

func (r *reader) resolve(n node, d *sourceDraft, use sourceUse) (string, bool) {
	var places []any
	for _, to := range []any{&d.env, &d.file, &d.value} {
		if r.given(to) {
			places = append(places, to)
		}
	}
	if len(places) != 1 {
		return "", r.problem(n, "%d of env, file and value are given; exactly one is needed", len(places))
	}
	switch at := r.at(places[0]); places[0] {
	case &d.env:
		text, set := r.env.lookup(d.env)
		switch unset := fmt.Sprintf("the environment variable %s is not set", d.env); {
		case set:
		case r.env.Unset == nil:
			return "", r.problem(at, "%s", unset)
		default:
			r.env.Unset(Problem{r.file, at.Line, at.Column, at.path, unset + "; set it before a run"})
		}
		return text, true
	case &d.file:
		text, err := r.readSource(d, use)
		if err != nil {
			return "", r.problem(at, "%s", err)
		}
		return text, true
	}
	return d.value, true
}

func (r *reader) readSource(d *sourceDraft, use sourceUse) (string, error) {
	if use == forLine {
		text, err := r.env.readText(d.file, input.MaxSmallFile)
		return strings.TrimSuffix(string(text), "\n"), err // most files end with one
	}
	saved, err := r.env.read(d.file, input.MaxDataFile)
	if d.raw {
		return string(saved), err
	}
	return BodyTemplate(saved), err
}

type naming struct {
	words string
	check func(name string) bool
	// fold makes equivalent names equal.
	fold func(name string) string
	text func(value string) bool
}

var environmentNames = naming{
	words: "a variable's name (letters, digits and _)",
	check: variableShape.MatchString,
	fold:  func(name string) string { return name },
	text:  func(value string) bool { return !strings.Contains(value, "\x00") },
}

var headerNames = naming{
	words: "a header's name",
	check: httpguts.ValidHeaderFieldName,
	fold:  http.CanonicalHeaderKey,
	text:  httpguts.ValidHeaderFieldValue,
}

func variables(to *[]Variable, names naming) value {
	return value{
		to:    to,
		words: "a mapping from " + names.words + " to its value",
		schema: func() schema {
			return schema{"type": "object", "additionalProperties": sourceSchema(forLine)}
		},
		read: func(r *reader, n node) bool {
			if n.Kind != yaml.MappingNode {
				return r.problem(n, "%s; a mapping from %s to its value is needed", describe(n), names.words)
			}
			*to = make([]Variable, len(n.Content)/2)
			ok, lines := true, map[string]int{}
			for i := range *to {
				ok = r.variable(&(*to)[i], n, i, names, lines) && ok
			}
			return ok
		},
	}
}

func (r *reader) variable(to *Variable, n node, i int, names naming, lines map[string]int) bool {
	key := n.Content[2*i]
	if !r.key(node{key, n.path}) {
		return false
	}
	at := child(n, key.Value, n.Content[2*i+1])
	if !names.check(key.Value) {
		return r.problem(node{key, n.path}, "%q is not %s", key.Value, names.words)
	}
	if line, double := lines[names.fold(key.Value)]; double {
		return r.problem(node{key, at.path}, "given twice, first in line %d", line)
	}
	lines[names.fold(key.Value)] = key.Line
	to.Name = key.Value
	ok := r.value(source(&to.Value, &to.Marked, forLine), at)
	if ok && !names.text(to.Value.Reveal()) {
		ok = r.problem(at, "its value holds a line end or a control character, which can't be sent")
	}
	to.Marked = to.Marked || holdsSecret(to.Name, to.Value.Reveal())
	return ok
}

// NewHeader marks the value as secret if its name says so, as in a scenario file.
func NewHeader(name, value string) Variable {
	return Variable{name, NewSecret(value), holdsSecret(name, value)}
}
