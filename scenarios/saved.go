package scenarios

import (
	"regexp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Saved is one value of a reply. At most one of JSON, Header, Cookie and Form is given. With none, the value is the
// whole body, and Match is given.
type Saved struct {
	Name string `json:"name"`
	// JSON is the path of a value in the body: "data.token"; the elements of a list are numbered from 0.
	JSON   string `json:"json,omitempty"`
	Header string `json:"header,omitempty"`
	Cookie string `json:"cookie,omitempty"`
	// Form is the name of an input, textarea or meta element in an HTML body.
	Form string `json:"form,omitempty"`
	// Match is a regular expression. Only its first group is saved, or all that it matches if it has no group.
	Match string `json:"match,omitempty"`
}

func saveField(to *[]Saved, doc string) field {
	return field{key: "save", value: list(to, 1, savedValue), doc: doc}
}

func savedValue(s *Saved) value {
	return object(s, "an entry of save", func() []field {
		return []field{
			must(field{key: "name", value: scalar(&s.Name, matching("a name of letters, digits and _", variableShape)),
				doc: "The saved value's name in templates: `token` gives `{{.token}}`."}),
			{key: "json", value: scalar(&s.JSON, text()),
				doc: "Saves this field of a JSON reply, such as access_token or items.0.id."},
			{key: "header", value: scalar(&s.Header, text()), doc: "Saves this header of the reply."},
			{key: "cookie", value: scalar(&s.Cookie, text()),
				doc: "Saves this cookie. One with csrf or xsrf in its name is URL-decoded."},
			{key: "form", value: scalar(&s.Form, text()),
				doc: "Saves the value of the HTML `input`, `textarea` or `meta` element of this name, " +
					"such as a CSRF token."},
			{key: "match", value: scalar(&s.Match, text()),
				doc: "Saves only the first group of this regular expression. " +
					"Without another key, it searches the body."},
		}
	})
}

// checkSaved checks the values that one request saves. data is that of the request, and may be nil.
func (r *reader) checkSaved(all []Saved, data *Data) {
	columns := data.columnIndex()
	for i := range all {
		s := &all[i]
		sources := []any{&s.JSON, &s.Header, &s.Cookie, &s.Form}
		given := lists.Count(sources, r.given)
		if given > 1 || (given == 0 && !r.given(&s.Match)) {
			r.problem(r.at(s), "%d of json, header, cookie and form are given; exactly one is needed", given)
		}
		if _, err := regexp.Compile(s.Match); err != nil {
			r.problem(r.at(&s.Match), "%s", err)
		}
		_, isColumn := columns[s.Name]
		if isColumn || s.Name == HitNumber || isSaved(all[:i], s.Name) {
			r.problem(r.at(&s.Name), "a second value is called %q", s.Name)
		}
	}
}

func isSaved(all []Saved, name string) bool {
	return slices.ContainsFunc(all, func(s Saved) bool { return s.Name == name })
}

func namesOf(all []Saved) []string {
	var names []string
	for _, s := range all {
		names = lists.AppendNew(names, s.Name)
	}
	return names
}
