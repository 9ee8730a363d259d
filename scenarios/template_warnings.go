package scenarios

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// A value is pasted into a template as it is. The warnings here find those that would then mean something else.

// spot is a kind of place in a hit.
type spot struct {
	name string
	// harm finds what a value must not hold there.
	harm *regexp.Regexp
	// escape is the function that helps; empty: none does.
	escape Function
}

// A % that begins no escape is harm; one that does shows that the value is escaped already.
const loosePercent = `%($|[^0-9A-Fa-f]|.$|.[^0-9A-Fa-f])`

var (
	inPath       = spot{"a path", regexp.MustCompile(`#|[^\x00-\x7f]|` + loosePercent), urlPathFunction}
	inQueryValue = spot{"a query", regexp.MustCompile(`[#&+]|[^\x00-\x7f]|` + loosePercent), urlQueryFunction}
	inFormValue  = spot{"a form", regexp.MustCompile(`[&+]|` + loosePercent), formFunction}
	inJSONString = spot{"a JSON string", regexp.MustCompile(`["\\\x00-\x1f]`), jsonFunction}
)

// warnOfValues warns once for each name and kind of place. It quotes no value, which may be secret.
func (r *reader) warnOfValues(h *Hit, t *Traffic, login []string) {
	sources := []*Data{h.Data}
	if login != nil {
		sources = append(sources, t.Login.Hit.Data)
	}
	columns := lists.Map(sources, (*Data).columnIndex)
	told := map[string]bool{}
	check := func(to any, p Piece, s spot) {
		if p.Function != "" || p.Random() || told[p.Name+" "+s.name] {
			return
		}
		told[p.Name+" "+s.name] = true
		for i, data := range sources {
			if column, has := columns[i][p.Name]; has {
				if text := s.warning(data, column); text != "" {
					r.warn(r.at(to), "%s", text)
				}
				return
			}
		}
	}
	eachInPath(h.Path, func(p Piece, s spot) { check(&h.Path, p, s) })
	switch kind := strings.ToLower(h.ContentType()); {
	case t.Protocol == GRPCP || strings.Contains(kind, "json"):
		eachInJSON(h.Body.Reveal(), func(p Piece, s spot) { check(&h.Body, p, s) })
	case strings.HasPrefix(kind, FormType):
		eachInForm(h.Body.Reveal(), func(p Piece, s spot) { check(&h.Body, p, s) })
	}
}

// warnOfSaved warns of a saved field of an HTML form that is sent back unescaped. Many CSRF tokens are base64, so only
// the requests whose token happens to hold a + would fail.
func (r *reader) warnOfSaved(h *Hit, saved []Saved) {
	if !strings.HasPrefix(strings.ToLower(h.ContentType()), FormType) {
		return
	}
	eachInForm(h.Body.Reveal(), func(p Piece, _ spot) {
		isFormField := func(s Saved) bool { return s.Name == p.Name && s.Form != "" }
		if p.Function == "" && slices.ContainsFunc(saved, isFormField) {
			const advice = "{{.%s}} may need escaping for a form; " +
				"write {{form .%[1]s}}, or list the fields under the key form"
			r.warn(r.at(&h.Body), advice, p.Name)
		}
	})
}

// warning is empty if all values of the column arrive whole.
func (s spot) warning(data *Data, column int) string {
	first, count, found := 0, 0, ""
	for i, row := range data.Rows {
		harm := ""
		if s.harm != nil {
			harm = s.harm.FindString(row[column])
		}
		if harm != "" || s.harm == nil && !json.Valid([]byte(row[column])) {
			if count++; count == 1 {
				first, found = i+1, harm
			}
		}
	}
	name := data.Columns[column]
	rows := fmt.Sprintf("%d of %d rows of %s, first in row %d", count, len(data.Rows), data.File, first)
	switch {
	case count == 0:
		return ""
	case s.harm == nil:
		return fmt.Sprintf(`{{.%s}} has no quotes in the JSON, but is not a number or other JSON value in %s; correct the data, or write "{{json .%s}}"`, name, rows, name)
	}
	return fmt.Sprintf("{{.%s}} needs escaping for %s in %s, which holds %q; write {{%s .%s}}, or {{raw .%s}} if the values are escaped already",
		name, s.name, rows, []rune(found)[0], s.escape, name, name)
}

// eachInPath, eachInForm and eachInJSON call visit for the actions of a template whose place they know.
func eachInPath(template string, visit func(Piece, spot)) {
	pieces, _ := ParseTemplate(template) // finishHit reports the error
	inQuery, inValue := false, false
	for _, p := range pieces {
		switch {
		case p.Name == "":
			inQuery = inQuery || strings.Contains(p.Text, "?")
			inValue = inQuery && endsInValue(p.Text, inValue)
		case inValue:
			visit(p, inQueryValue)
		default:
			visit(p, inPath)
		}
	}
}

func eachInForm(template string, visit func(Piece, spot)) {
	pieces, _ := ParseTemplate(template)
	inValue := false
	for _, p := range pieces {
		if p.Name == "" {
			inValue = endsInValue(p.Text, inValue)
		} else if inValue {
			visit(p, inFormValue)
		}
	}
}

// endsInValue is true if the = of a parameter is the last separator so far.
func endsInValue(text string, before bool) bool {
	if i := strings.LastIndexAny(text, "=&?"); i >= 0 {
		return text[i] == '='
	}
	return before
}

func eachInJSON(template string, visit func(Piece, spot)) {
	pieces, _ := ParseTemplate(template)
	inString, escaped := false, false
	for i, p := range pieces {
		for _, c := range []byte(p.Text) {
			inString, escaped = inString != (c == '"' && !escaped), c == '\\' && !escaped
		}
		switch {
		case p.Name == "":
		case inString:
			visit(p, inJSONString)
		case i > 0 && i+1 < len(pieces) && strings.HasSuffix(strings.TrimSpace(pieces[i-1].Text), ":") &&
			strings.IndexAny(strings.TrimSpace(pieces[i+1].Text), ",}") == 0:
			visit(p, spot{name: "a JSON value"})
		}
	}
}
