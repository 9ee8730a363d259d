package scenarios

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/internal/input"
)

// The keys form and multipart are other ways to write a body. Each becomes a template in Hit.Body when it is read.

// FormField is a field of a form, or a file in a multipart body.
type FormField struct {
	Name string
	// Value is a template.
	Value string
	// Filename is a template, and empty unless the field is a file. ContentType may be empty.
	Filename, ContentType string
}

// FileField returns the field that uploads content, byte for byte, under the last element of path.
func FileField(name, path string, content []byte) FormField {
	// mime.TypeByExtension reads the tables of the machine, so the same file would send other requests elsewhere.
	types := map[string]string{
		".csv": "text/csv", ".json": "application/json", ".svg": "image/svg+xml",
		".txt": "text/plain", ".xml": "text/xml",
	}
	return FormField{
		Name: name, Value: Literal(string(content)), Filename: Literal(filepath.Base(path)),
		ContentType: cmp.Or(types[strings.ToLower(filepath.Ext(path))], http.DetectContentType(content)),
	}
}

// SetMultipart makes the fields the body of the request, as multipart/form-data (RFC 7578).
func (h *Hit) SetMultipart(fields []FormField) {
	// No content holds its own hash, and the same fields always give the same body.
	sum := sha256.Sum256(fmt.Append(nil, fields))
	boundary := fmt.Sprintf("plimsoll%x", sum[:12])
	quoted := strings.NewReplacer(`"`, "%22", "\r", "%0D", "\n", "%0A") // as browsers do
	var body strings.Builder
	for _, f := range fields {
		body.WriteString("--" + boundary + "\r\n")
		body.WriteString(`Content-Disposition: form-data; name="` + Literal(quoted.Replace(f.Name)) + `"`)
		if f.Filename != "" {
			body.WriteString(`; filename="` + escapeTemplate(f.Filename, quoted.Replace, "") + `"`)
		}
		if f.ContentType != "" {
			body.WriteString("\r\nContent-Type: " + Literal(f.ContentType))
		}
		body.WriteString("\r\n\r\n" + f.Value + "\r\n")
	}
	body.WriteString("--" + boundary + "--\r\n")
	h.Body = NewSecret(body.String())
	h.BodyType = multipartType + "; boundary=" + boundary
}

const multipartType = "multipart/form-data"

// setForm makes the fields the body of the request, encoded as a browser encodes a form.
func (h *Hit) setForm(fields []FormField) {
	var pairs []string
	for _, f := range fields {
		pairs = append(pairs, url.QueryEscape(f.Name)+"="+escapeTemplate(f.Value, url.QueryEscape, formFunction))
	}
	h.Body = NewSecret(strings.Join(pairs, "&"))
	h.BodyType = FormType
}

// escapeTemplate returns the template with its text escaped, and with function applied to the values that have none.
func escapeTemplate(template string, escape func(string) string, function Function) string {
	pieces, err := ParseTemplate(template)
	if err != nil {
		return template // the check of the body reports it
	}
	var out strings.Builder
	for _, p := range pieces {
		switch applied := cmp.Or(p.Function, function); {
		case p.Name == "":
			out.WriteString(Literal(escape(p.Text)))
		case p.Choices != nil:
			for i, choice := range p.Choices {
				p.Choices[i] = escape(choice)
			}
			out.WriteString("{{choice " + strings.Join(p.Choices, "|") + "}}")
		case p.Random():
			fmt.Fprintf(&out, "{{random %d %d}}", p.Low, p.High)
		default:
			fmt.Fprintf(&out, "{{%s .%s}}", applied, p.Name)
		}
	}
	return out.String()
}

// fieldDraft is the value of a field in the file.
type fieldDraft struct {
	sourceDraft
	filename, contentType string
}

func (d *fieldDraft) keys(multipart bool) []field {
	keys := sourceFields(&d.sourceDraft, forLine)
	if !multipart {
		return keys
	}
	for i := range keys {
		if keys[i].key == "file" {
			keys[i].doc = "The file to upload, relative to the scenario file. It is sent byte for byte."
		}
	}
	return append(keys,
		field{key: "filename", value: scalar(&d.filename, text()),
			doc: "The name of the uploaded file, which may contain templates. Default: the name of `file`."},
		field{key: "type", value: scalar(&d.contentType, text()),
			doc: "The Content-Type of the field. Default for a file: detected from its name and content."})
}

// formValue reads the key form, or the key multipart, into the body of the request.
func formValue(h *Hit, multipart bool) value {
	const words = "a mapping of fields"
	v := value{to: &h.Body, words: words}
	v.schema = func() schema {
		one := schema{"anyOf": []schema{anyText().schema, objectSchema(new(fieldDraft).keys(multipart))}}
		return schema{"type": "object", "minProperties": 1, "additionalProperties": one}
	}
	if multipart {
		v.parts = func() []part { return []part{{"a field of multipart", new(fieldDraft).keys(true)}} }
	}
	v.read = func(r *reader, n node) bool {
		if r.given(&h.Body) {
			return r.problem(n, secondBody)
		}
		if n.Kind != yaml.MappingNode || len(n.Content) == 0 {
			return r.problem(n, "%s; %s is needed, such as {title: Report}", describe(n), words)
		}
		fields := make([]FormField, len(n.Content)/2)
		ok := true
		for i := range fields {
			key := n.Content[2*i]
			fields[i].Name = key.Value
			at := child(n, key.Value, n.Content[2*i+1])
			ok = r.key(node{key, n.path}) && r.plain(at) && r.formField(&fields[i], h, at, multipart) && ok
		}
		if multipart {
			h.SetMultipart(fields)
		} else {
			h.setForm(fields)
		}
		return ok
	}
	return v
}

// formField reads the value of a field. If the value is secret, it marks the body of h.
func (r *reader) formField(to *FormField, h *Hit, n node, multipart bool) bool {
	if n.Kind == yaml.ScalarNode {
		if name, isMarked := strings.CutPrefix(n.Value, "@"); multipart && isMarked && strings.ContainsAny(name, "./") {
			r.warn(n, "this sends the text %q; to upload the file, write {file: %q}, and for the text {value: %[1]q}",
				n.Value, name)
		}
		to.Value = n.Value
		return true
	}
	var d fieldDraft
	if !r.mapping(n, d.keys(multipart)) {
		return false
	}
	if multipart && r.given(&d.file) && !r.given(&d.env) && !r.given(&d.value) {
		content, err := r.env.read(d.file, input.MaxDataFile)
		if err != nil {
			return r.problem(r.at(&d.file), "%s", err)
		}
		*to = FileField(to.Name, d.file, content)
	} else {
		text, ok := r.resolve(n, &d.sourceDraft, forLine)
		if !ok {
			return false
		}
		if to.Value = text; !r.given(&d.value) { // a password may hold two braces
			to.Value = Literal(text)
		}
	}
	if !httpguts.ValidHeaderFieldValue(d.contentType) {
		return r.problem(r.at(&d.contentType), "it holds a line end or a control character, which can't be sent")
	}
	to.Filename = cmp.Or(d.filename, to.Filename)
	to.ContentType = cmp.Or(d.contentType, to.ContentType)
	h.BodyMarked = h.BodyMarked || d.secret || (r.given(&d.env) && !r.given(&d.secret))
	return true
}

// multipartField finds the name and the value of a field that is no file.
var multipartField = regexp.MustCompile(`form-data; name="([^"]*)"\r\n(?:Content-Type: .*\r\n)?\r\n(.*)\r\n--`)

func (h Hit) isMultipart() bool { return strings.HasPrefix(h.BodyType, multipartType) }

// lineEndWarning is empty unless the request has a multipart body that was typed with the wrong line ends.
func (h Hit) lineEndWarning() string {
	if !strings.HasPrefix(strings.ToLower(h.ContentType()), "multipart/") {
		return ""
	}
	if firstLine, _, found := strings.Cut(h.Body.Reveal(), "\n"); !found || strings.HasSuffix(firstLine, "\r") {
		return ""
	}
	return "the lines of this multipart body end with LF, and servers demand CRLF; " +
		"list its fields under the key multipart, or with -F"
}
