package scenarios

import "strings"

// Route is the hit as people write it, without its data: "GET /orders/{id}?…" for /orders/{{.id}}{{.query}}.
func (h Hit) Route() string {
	pieces, err := ParseTemplate(h.Path)
	if err != nil {
		pieces = []Piece{{Text: h.Path}}
	}
	text := h.Method + " "
	for i, p := range pieces {
		last := i == len(pieces)-1
		switch {
		case p.Name == "":
			text += p.Text
		case p.Name == "query" && last && !strings.Contains(text, "?"):
			text += "?…"
		case p.Name == "path" && last:
			text += "…"
		default:
			text += "{" + p.Name + "}"
		}
	}
	return strings.TrimSpace(text)
}
