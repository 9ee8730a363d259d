package recorded

import (
	"io"
	"mime/multipart"
	"net/textproto"
	"slices"
	"strings"
)

const formType = "application/x-www-form-urlencoded"

type formPart struct{ name, value, fileName, kind string }

// setMultipart sets the body and its Content-Type. It takes a boundary of its own if the given one can't be used.
func (c *call) setMultipart(form []formPart, boundary string) {
	var body strings.Builder
	w := multipart.NewWriter(&body)
	if w.SetBoundary(boundary) != nil {
		_ = w.SetBoundary("plimsoll-boundary-7d1c0e52") // it is valid
	}
	quote := strings.NewReplacer(`"`, "%22", "\r", "%0D", "\n", "%0A").Replace
	for _, p := range form {
		disposition := `form-data; name="` + quote(p.name) + `"`
		if p.fileName != "" {
			disposition += `; filename="` + quote(p.fileName) + `"`
		}
		head := textproto.MIMEHeader{"Content-Disposition": {disposition}}
		if p.kind != "" {
			head.Set("Content-Type", quote(p.kind))
		}
		part, _ := w.CreatePart(head) // to memory
		_, _ = io.WriteString(part, p.value)
	}
	_ = w.Close()
	c.body = body.String()
	c.headers = slices.DeleteFunc(c.headers, func(h header) bool { return strings.EqualFold(h.name, "Content-Type") })
	c.defaultHeader("Content-Type", w.FormDataContentType())
}
