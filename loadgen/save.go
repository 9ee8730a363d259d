package loadgen

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/buger/jsonparser"
	"golang.org/x/net/http/httpguts"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// saver takes one value from a reply.
type saver struct {
	scenarios.Saved
	// column indexes visit.saved.
	column int
	path   jsonPath
	match  *regexp.Regexp // nil: the whole value is saved
	// target is nil unless the value is a form field that a later step sends back.
	target *targetForm
	// secret values are removed from all output. oneLine is true if a header may get the value.
	secret, oneLine bool
}

// longestSaved limits a saved value, in bytes. The view state of an ASP.NET page may have hundreds of kilobytes.
const longestSaved = 1 << 20

// compileSaves adds the names that the hit saves to the vocabulary of the later steps.
func (h *hitKind) compileSaves(hit scenarios.Hit, n *vocabulary) error {
	for _, saved := range hit.Save {
		n.saved = lists.AppendNew(n.saved, saved.Name)
		s := saver{Saved: saved, column: slices.Index(n.saved, saved.Name), path: newJSONPath(saved.JSON)}
		s.oneLine = hit.Name == LoginName
		s.secret = s.oneLine || saved.Cookie != "" ||
			slices.ContainsFunc([]string{saved.Name, saved.JSON, saved.Header, saved.Form}, scenarios.SecretName)
		if saved.Match != "" {
			var err error
			if s.match, err = regexp.Compile(saved.Match); err != nil {
				return fmt.Errorf("save %s: %w", saved.Name, err)
			}
		}
		if saved.Header != "" {
			h.readsHeaders = true
		} else if saved.Cookie == "" {
			h.keep = longestBody
		}
		h.saves = append(h.saves, s)
	}
	return nil
}

// markHeaderValues finds the saved values that a step puts into a header, where a line break would end the header.
func markHeaderValues(steps []hitKind) {
	inHeader := map[int]bool{}
	for i := range steps {
		used := slices.Clone(steps[i].cookie)
		for _, header := range steps[i].headers {
			used = append(used, header.value...)
		}
		for _, s := range used {
			if s.kind == savedValue {
				inHeader[s.column] = true
			}
		}
	}
	for i := range steps {
		for j := range steps[i].saves {
			s := &steps[i].saves[j]
			s.oneLine = s.oneLine || inHeader[s.column]
		}
	}
}

// save stores the value in the visit. Its errors complete "200, but …", and quote no value, which may be secret.
func (s *saver) save(r *received, to *visit) error {
	value, err := s.find(r, to)
	if err != nil {
		return err
	}
	if s.match != nil {
		groups := s.match.FindSubmatch(value)
		if groups == nil {
			return fmt.Errorf("nothing matches %s, for the value %s", s.Match, s.Name)
		}
		value = groups[min(1, len(groups)-1)]
	}
	text := string(value)
	switch {
	case text == "":
		return errors.New("with an empty " + s.Name)
	case len(text) > longestSaved:
		return fmt.Errorf("%s is over %d MiB, which is too long to save", s.Name, longestSaved>>20)
	case s.oneLine && !httpguts.ValidHeaderFieldValue(text):
		return errors.New("with a line break or another control character in " + s.Name + ", which no header can hold")
	}
	to.remember(s.column, text, s.secret)
	return nil
}

func (s *saver) find(r *received, of *visit) ([]byte, error) {
	switch {
	case s.Header != "":
		for line := range bytes.Lines(r.headers) {
			if name, value, _ := bytes.Cut(line, []byte(":")); strings.EqualFold(string(name), s.Header) {
				return bytes.TrimSpace(value), nil
			}
		}
		return nil, fmt.Errorf("without a header %s", s.Header)
	case s.Cookie != "":
		value, err := of.cookieValue(s.Cookie)
		return decodedCookie(s.Cookie, value), err
	case s.Form != "":
		if value, found := formValue(r.body.bytes, s.Form, s.target); found {
			return []byte(value), nil
		}
		return nil, fmt.Errorf("without a form field %s", s.Form)
	case s.JSON != "":
		return s.findInJSON(bytes.TrimPrefix(r.body.bytes, []byte("\ufeff")))
	}
	return r.body.bytes, nil
}

func (s *saver) findInJSON(body []byte) ([]byte, error) {
	var document json.RawMessage
	if json.NewDecoder(bytes.NewReader(body)).Decode(&document) != nil {
		return nil, fmt.Errorf("without %s: its body is not a JSON object", s.JSON)
	}
	value, kind, err := s.path.find(document)
	if err == nil && kind != jsonparser.String && kind != jsonparser.Number && kind != jsonparser.Boolean {
		err = fmt.Errorf("%s in its JSON is neither text nor a number", s.JSON)
	}
	return []byte(value), err
}
