package scenarios

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
)

// FormType is the Content-Type of a form.
const FormType = "application/x-www-form-urlencoded"

var formShape = regexp.MustCompile(`^[A-Za-z0-9_.~%+\[\]-]+=`)

// ContentType is that of the hit's header. Without the header it is that of JSON or of a form if the first body begins like one,
// and else empty.
func (h Hit) ContentType() string {
	if h.BodyType != "" {
		return h.BodyType
	}
	for _, header := range h.Headers {
		if strings.EqualFold(header.Name, "Content-Type") {
			return header.Value.Reveal()
		}
	}
	switch start := bytes.TrimSpace(h.bodyStart()); {
	case looksLikeJSON(start):
		return "application/json"
	case formShape.Match(start):
		return FormType
	}
	return ""
}

// bodyValue reads the key body, unless form or multipart has given the request a body already.
func bodyValue(h *Hit) value {
	v := source(&h.Body, &h.BodyMarked, forBody)
	read := v.read
	v.read = func(r *reader, n node) bool {
		if r.given(&h.Body) {
			return r.problem(n, secondBody)
		}
		return read(r, n)
	}
	return v
}

const secondBody = "a request has one of body, form and multipart; remove the others"

func looksLikeJSON(text []byte) bool {
	text = bytes.TrimSpace(text)
	return len(text) > 0 && (text[0] == '{' || text[0] == '[')
}

// bodyStart fills the beginning of the body from the first row. Other values are "0".
func (h Hit) bodyStart() []byte {
	pieces, _ := ParseTemplate(h.Body.Reveal()) // a wrong template has no type
	columns := h.Data.columnIndex()
	var start []byte
	for _, p := range pieces {
		column, has := columns[p.Name]
		switch {
		case len(start) > 1<<10:
			return start
		case p.Name == "":
			start = append(start, p.Text...)
		case has && !p.Random() && len(h.Data.Rows) > 0:
			start = p.Function.Append(start, h.Data.Rows[0][column])
		default:
			start = append(start, '0')
		}
	}
	return start
}

// BodyTemplate is the template in a file. JSON that was saved with a byte order mark becomes plain UTF-8, as servers demand
// (RFC 8259 8.1). All other files stay as they are, byte for byte.
func BodyTemplate(saved []byte) string {
	for _, mark := range []string{"\ufeff", "\xff\xfe", "\xfe\xff"} {
		if !bytes.HasPrefix(saved, []byte(mark)) {
			continue
		}
		if text, err := input.Decode(saved, input.MaxDataFile); err == nil && looksLikeJSON(text) {
			return string(text)
		}
	}
	return string(saved)
}
