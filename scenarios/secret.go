package scenarios

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

const hidden = "(secret)"

// Secret is a value that no output, log or record may show: it prints and encodes as "(secret)". The zero Secret is
// empty.
type Secret struct {
	// A pointer, because fmt ignores Format for unexported fields: it then prints an address.
	value *string
}

func NewSecret(value string) Secret { return Secret{&value} }

// Reveal returns the value, only for code that sends it or removes it from output.
func (s Secret) Reveal() string {
	if s.value == nil {
		return ""
	}
	return *s.value
}

func (s Secret) Equal(other Secret) bool { return s.Reveal() == other.Reveal() }

func (s Secret) String() string { return hidden }

func (s Secret) Format(out fmt.State, _ rune) { _, _ = io.WriteString(out, hidden) }

func (s Secret) MarshalText() ([]byte, error) { return []byte(hidden), nil }

// leastSecret is in bytes: removing shorter texts would spoil ordinary output.
const leastSecret = 4

// Secrets are the texts to remove from all output, longest first: marked variables, headers and bodies, and parts of
// them such as the token after "Bearer", cookie values and data columns; and the parameters, fields and flags whose names say so.
func (f File) Secrets() []string {
	found := secretsInPatch(f.Workload.CopyPatch)
	for _, c := range f.Workload.Containers {
		found = slices.Concat(found, secretsInVariables(c.Env), secretsInCommand(c.Command))
	}
	return longestFirst(append(found, f.Traffic.Secrets()...))
}

// Secrets are those of File.Secrets that belong to the load.
func (t Traffic) Secrets() []string {
	found := slices.Concat(secretsInVariables(t.Env), secretsInCommand(t.Command), secretsInURL(t.URL, nil))
	if t.Queue != nil {
		found = append(found, t.Queue.Password.Reveal())
	}
	for _, h := range t.AllHits() {
		found = append(append(found, secretsInURL(h.Path, h.Data)...), secretsInBody(h)...)
		if h.Data != nil {
			for i, c := range h.Data.Columns {
				if !SecretName(c) {
					continue
				}
				for _, row := range h.Data.Rows {
					found = append(found, row[i])
				}
			}
		}
		for _, v := range h.Headers {
			if v.Marked {
				found = append(found, secretParts(v.Value.Reveal(), h.Data)...)
			}
		}
		if h.BodyMarked && !h.isMultipart() { // an uploaded file is too large to look for
			found = append(found, secretParts(h.Body.Reveal(), h.Data)...)
		}
	}
	return longestFirst(t.Escaper()(found))
}

// Escaper returns a function that adds to secrets what the functions of the templates make of them.
func (t Traffic) Escaper() func(secrets []string) []string {
	used := map[Function]bool{}
	for _, h := range t.AllHits() {
		pieces, _ := ParsePath(h.Path) // a wrong template is never sent
		for _, text := range h.templates() {
			more, _ := ParseTemplate(text)
			pieces = append(pieces, more...)
		}
		for _, p := range pieces {
			if p.Function != "" {
				used[p.Function] = true
			}
		}
	}
	return func(secrets []string) []string {
		var escaped []byte
		for _, secret := range secrets {
			for f := range used {
				if escaped = f.Append(escaped[:0], secret); string(escaped) != secret {
					secrets = append(secrets, string(escaped))
				}
			}
		}
		return secrets
	}
}

func longestFirst(found []string) []string {
	found = slices.DeleteFunc(found, func(s string) bool { return len(s) < leastSecret })
	slices.SortFunc(found, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })
	return slices.Compact(found)
}

// authScheme comes before the credentials in an Authorization header.
var authScheme = regexp.MustCompile(`(?i)^(basic|bearer|digest|token|apikey|negotiate)\s+`)

// afterAScheme finds them after any other word, like SSWS or Api-Key.
var afterAScheme = regexp.MustCompile(`^[\w-]+ (\S{8,})$`)

func secretParts(text string, data *Data) []string {
	var parts []string
	for _, literal := range literals(text) {
		literal = strings.TrimSpace(literal)
		parts = append(parts, literal, authScheme.ReplaceAllLiteralString(literal, ""))
		if m := afterAScheme.FindStringSubmatch(literal); m != nil {
			parts = append(parts, m[1])
		}
		for pair := range strings.SplitSeq(literal, ";") {
			if _, value, isCookie := strings.Cut(pair, "="); isCookie {
				parts = append(parts, strings.TrimSpace(value))
			}
		}
	}
	names, err := templateNames(text)
	if err != nil || data == nil {
		return parts
	}
	columns := data.columnIndex()
	for _, n := range names {
		if i, has := columns[n]; has {
			for _, row := range data.Rows {
				parts = append(parts, row[i])
			}
		}
	}
	return parts
}
