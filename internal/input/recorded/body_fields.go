package recorded

import (
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"iter"
	"maps"
	"mime/multipart"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

type yieldField = func(name, value string) bool

// fieldsOf decodes one layer of a body or value. It tells the encoding by the text, as values have no Content-Type and that of a
// body is often wrong. A name is empty where only the value was decoded.
func fieldsOf(text string) iter.Seq2[string, string] {
	return func(yield yieldField) {
		text = strings.TrimSpace(text)
		switch {
		case len(text) < 4:
		case (text[0] == '{' || text[0] == '[' || text[0] == '"') && json.Valid([]byte(text)):
			var value any
			in := json.NewDecoder(strings.NewReader(text))
			in.UseNumber()
			_ = in.Decode(&value) // it is valid
			jsonFields("", value, yield)
		case strings.Contains(text, "\n") && boundaryLine.MatchString(text):
			multipartFields(text, yield)
		case text[0] == '<':
			_ = xmlFields(text, yield) && assignments(text, yield)
		case strings.HasPrefix(text, "eyJ") && !strings.Contains(text, "."): // {" in base64
			plain, _ := base64.RawStdEncoding.DecodeString(strings.NewReplacer("-", "+", "_", "/", "=", "").Replace(text)) // what it has is enough
			yield("", string(plain))
		case strings.Contains(text, "=") && !strings.ContainsAny(text, " \n\"\x00"):
			formFields(text, yield)
		case !utf8.ValidString(text):
			for _, word := range longWord.FindAllString(text, -1) { // as in MessagePack
				if !yield(word, "…") {
					return
				}
			}
		case unescapePercent(text) != text:
			yield("", unescapePercent(text))
		case strings.ContainsAny(text, ":=>"):
			assignments(text, yield)
		}
	}
}

var (
	boundaryLine = regexp.MustCompile(`(?im)^--(\S[^\r\n]*)\r?\n(?:[\w-]+:.*\n)*?content-disposition:`)
	longWord     = regexp.MustCompile(`[A-Za-z_]{6,}`)
	assignment   = regexp.MustCompile(`([\pL_][\w.\[\]-]*)\\?["']?(?:\s*[:=]\s*\\?|>)(?:"([^"]*)|'([^']*)|([^\s,;&<]*))`)
)

// assignments finds name: value, name=value and <name>value in any text, such as GraphQL, YAML or broken JSON.
func assignments(text string, yield yieldField) bool {
	for {
		m := assignment.FindStringSubmatchIndex(text)
		if m == nil {
			return true
		}
		start, end := max(m[4], m[6], m[8]), max(m[5], m[7], m[9])
		if !yield(text[m[2]:m[3]], text[start:end]) {
			return false
		}
		text = text[end:]
	}
}

// formFields also reads the query and the parameters of a URL.
func formFields(text string, yield yieldField) {
	for pair := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '&' || r == '?' || r == ';' || r == '#' }) {
		name, value, has := strings.Cut(pair, "=")
		if !has {
			name, value = "", pair
		}
		if !yield(unescapeForm(name), unescapeForm(value)) {
			return
		}
	}
}

func jsonFields(name string, value any, yield yieldField) bool {
	switch v := value.(type) {
	case nil:
		return true
	case []any:
		if len(v) == 2 { // ["password", …]
			if inner, isText := v[0].(string); isText && v[1] != nil && !yield(inner, "…") {
				return false
			}
		}
		return !slices.ContainsFunc(v, func(element any) bool { return !jsonFields(name, element, yield) })
	case map[string]any:
		if len(v) > 0 && !yield(name, "…") { // "credentials": {…}
			return false
		}
		keys := slices.Sorted(maps.Keys(v))
		hasValue := slices.ContainsFunc(keys, func(key string) bool { return strings.EqualFold(key, "value") && v[key] != nil })
		for _, key := range keys {
			inner, isText := v[key].(string)
			if isText && hasValue && slices.Contains([]string{"name", "key", "id", "field", "type"}, strings.ToLower(key)) { // {"name": "password", "value": …}
				if !yield(inner, "…") {
					return false
				}
			} else if !jsonFields(key, v[key], yield) {
				return false
			}
		}
		return true
	}
	return yield(name, fmt.Sprint(value))
}

func multipartFields(text string, yield yieldField) {
	in := multipart.NewReader(strings.NewReader(text), boundaryLine.FindStringSubmatch(text)[1])
	for {
		part, err := in.NextPart()
		if err == io.EOF {
			return
		}
		if err != nil {
			for _, m := range partName.FindAllStringSubmatch(text, -1) {
				if !yield(m[1], "…") {
					return
				}
			}
			return
		}
		value, _ := io.ReadAll(part) // a part that is cut off still has its name
		if !yield(part.FormName(), string(value)) {
			return
		}
	}
}

var partName = regexp.MustCompile(`\bname="?([^";\r\n]+)`)

// xmlFields gives a text the name of its element, and that of the element's attribute "name" or "key".
func xmlFields(text string, yield yieldField) bool {
	in := xml.NewDecoder(strings.NewReader(text))
	in.Strict, in.CharsetReader = false, func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	var names []string
	for {
		token, err := in.RawToken()
		if err != nil {
			return true
		}
		var values []string
		switch t := token.(type) {
		case xml.StartElement:
			if !slices.Contains([]string{"value", "string"}, t.Name.Local) { // <name>password</name><value><string>… of XML-RPC
				names = []string{t.Name.Local}
			}
			for _, a := range t.Attr {
				switch strings.ToLower(a.Name.Local) {
				case "name", "key":
					names = append(names, a.Value)
				case "value":
					values = append(values, a.Value)
				}
			}
		case xml.CharData:
			if value := strings.TrimSpace(string(t)); slices.Equal(names, []string{"name"}) && value != "" {
				names = []string{value}
			} else {
				values = []string{value}
			}
		}
		for _, name := range names[:min(len(names), 3)] {
			if slices.ContainsFunc(values, func(value string) bool { return !yield(name, value) }) {
				return false
			}
		}
	}
}
