package recorded

import (
	"fmt"
	"hash/crc32"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/buger/jsonparser"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// field is a named value of a line. The name of one in a JSON object is its path, with dots.
type field struct{ name, value string }

// entry has the text of each part of a call; empty: the line does not have it.
type entry [parts]string

// fieldNames knows which field holds which part.
type fieldNames struct {
	usual map[string][]meaning
	// given by the user; such a part is looked for nowhere else.
	given entry
	known map[string][]meaning // by the name as it is written
}

// meaning of a field. Of several fields for a part, the one of least rank counts.
type meaning struct {
	part part
	rank int
}

func newFieldNames(given []string) (*fieldNames, error) {
	f := &fieldNames{usual: map[string][]meaning{}, known: map[string][]meaning{}}
	for _, pair := range given {
		what, name, _ := strings.Cut(pair, "=")
		p := slices.Index(partNames[:], what)
		if p < 0 || plainName(name) == "" {
			return nil, fmt.Errorf("--field %s: write PART=NAME, such as path=req.target; the parts are %s", pair, userParts)
		}
		f.given[p] = name
	}
	for p, names := range usualNames {
		if f.given[p] != "" {
			names = plainName(f.given[p])
		} else if part(p) == partRequest && f.given[partPath] != "" {
			continue
		}
		for rank, name := range strings.Fields(names) {
			f.usual[name] = append(f.usual[name], meaning{part(p), rank})
		}
	}
	return f, nil
}

var noLetter = regexp.MustCompile(`[^\pL\d]+`)

func plainName(name string) string {
	return noLetter.ReplaceAllLiteralString(strings.ToLower(name), "")
}

func (f *fieldNames) meanings(name string) []meaning {
	found, is := f.known[name]
	if is || len(name) > 200 {
		return found
	}
	steps := strings.Split(name, ".")
	for i := range steps {
		steps[i] = plainName(steps[i])
	}
	for i := range steps {
		elsewhere := slices.ContainsFunc(steps[:i], func(object string) bool { return slices.Contains(otherObjects, object) })
		for _, m := range f.usual[strings.Join(steps[i:], "")] {
			if !elsewhere || f.given[m.part] != "" {
				found = append(found, meaning{m.part, 100*m.rank + i})
			}
		}
	}
	if len(f.known) < 10_000 {
		f.known[strings.Clone(name)] = found
	}
	return found
}

func (e *entry) hasRequest() bool {
	return e[partRequest] != "" || e[partPath] != "" && e[partMethod] != ""
}

// pickNamed takes the best field for each part. A field counts only if its value fits: "status" is often the level of a
// message.
func (l *log) pickNamed(fields []field) (e, names entry) {
	var ranks [parts]int
	for _, f := range fields {
		if f.value = strings.TrimSpace(f.value); f.value == "" || f.value == "-" {
			continue
		}
		for _, m := range l.traffic.fields.meanings(f.name) {
			if (e[m.part] == "" || m.rank < ranks[m.part]) && (l.traffic.fields.given[m.part] != "" || l.fits(m.part, f)) {
				e[m.part], names[m.part], ranks[m.part] = f.value, f.name, m.rank
			}
		}
	}
	if e[partQuery] == "" && !strings.Contains(e[partPath], "?") {
		e[partQuery] = queryObject(fields)
	}
	return e, names
}

// pickByValue finds a method and a path under unusual names, if only one value can be each.
func pickByValue(fields []field, e *entry) bool {
	var verbs, paths []string
	for _, f := range fields {
		if isCommonMethod(f.value) {
			verbs = lists.AppendNew(verbs[:min(len(verbs), 2)], f.value)
		}
		if strings.HasPrefix(f.value, "/") && !strings.Contains(f.value, " ") && !namesFile(f.name) {
			paths = lists.AppendNew(paths[:min(len(paths), 2)], f.value)
		}
	}
	if len(verbs) != 1 || len(paths) != 1 && e[partPath] == "" {
		return false
	}
	if e[partMethod] = verbs[0]; e[partPath] == "" {
		e[partPath] = paths[0]
	}
	return true
}

func namesFile(name string) bool {
	return slices.ContainsFunc([]string{"file", "caller", "source", "refer"}, func(part string) bool {
		return strings.Contains(strings.ToLower(name), part)
	})
}

// numbersAmong returns the numbers that may be the status under an unusual name. A hash of the name serves as the
// column, because a field's position differs from line to line.
func numbersAmong(fields []field) (numbers []number) {
	for _, f := range fields {
		if f.value != "" && isDigit(f.value[0]) && !namesAmount(f.name) {
			numbers = appendNumber(numbers, mostWords+int(crc32.ChecksumIEEE([]byte(f.name))>>2), statusOf(f.value))
		}
	}
	return numbers
}

var methods = []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "CONNECT", "TRACE", "QUERY",
	"PROPFIND", "PROPPATCH", "REPORT", "MKCOL", "COPY", "MOVE", "LOCK", "UNLOCK", "PURGE"}

func (l *log) fits(p part, f field) bool {
	switch p {
	case partTime:
		return !l.clock.read(f.value).IsZero() || strings.Count(f.value, ":") == 2 && len(f.value) < 20 // perhaps beside a date
	case partRequest:
		method, target, _ := strings.Cut(f.value, " ")
		return slices.Contains(methods, method) && (isTarget(target) || beginsWithHost(target))
	case partMethod:
		return slices.Contains(methods, strings.ToUpper(f.value))
	case partPath:
		return isTarget(f.value)
	case partQuery: // "query" may be SQL, and "args" a command's
		return len(f.name) > len("query") && !strings.Contains(f.value, " ") || strings.Contains(strings.SplitN(f.value, " ", 2)[0], "=")
	case partStatus:
		return readStatus(f.value) != 0 && (f.value != "0" || !strings.EqualFold(f.name, "code"))
	case partClient, partForwarded:
		return findAddress(f.value) != ""
	case partHost: // a bare "host" is as often the machine that logged
		return !strings.EqualFold(f.name, "host") || strings.Contains(f.value, ".")
	}
	return true
}

func isTarget(text string) bool {
	if text == "" || text[0] == '/' {
		return text != ""
	}
	scheme, _, has := strings.Cut(text[:min(len(text), len("https://"))], "://")
	return has && isOneOf(scheme, "http", "https", "wss")
}

// queryObject writes {"query": {"q": "tea"}} as q=tea.
func queryObject(fields []field) string {
	var pairs []string
	for _, f := range fields {
		for _, object := range []string{"query.", "querystring.", "query_params.", "queryParams.", "queryString."} {
			if before, name, has := strings.Cut(f.name, object); has && (before == "" || strings.HasSuffix(before, ".")) {
				pairs = append(pairs, url.QueryEscape(name)+"="+url.QueryEscape(f.value))
			}
		}
	}
	return strings.Join(pairs, "&")
}

// appendJSON appends the texts and numbers of an object, and of the objects in it.
func appendJSON(fields []field, path string, object []byte) ([]field, error) {
	err := jsonparser.ObjectEach(object, func(key, value []byte, kind jsonparser.ValueType, _ int) (err error) {
		switch kind {
		case jsonparser.Object:
			if strings.Count(path, ".") < 6 && len(path)+len(key) < 200 {
				fields, err = appendJSON(fields, path+string(key)+".", value)
			}
		case jsonparser.Array: // as of a header
			if first, wrong := jsonparser.GetString(value, "[0]"); wrong == nil && strings.HasSuffix(path, "headers.") {
				fields = append(fields, field{path + string(key), first})
			}
		case jsonparser.String:
			text, wrong := jsonparser.ParseString(value)
			if wrong != nil { // nginx writes \xHH unless it is told to escape for JSON
				text = unescape(string(value))
			}
			fields = append(fields, field{path + string(key), text})
		case jsonparser.Number, jsonparser.Boolean:
			fields = append(fields, field{path + string(key), string(value)})
		}
		return err
	})
	if err != nil {
		return fields, errNoJSON
	}
	return fields, nil
}

// appendPairs appends name=value of logfmt, or name:value between tabs (LTSV).
func appendPairs(fields []field, line string) []field {
	between, within := byte(' '), "="
	if strings.Count(line, "\t") > 1 && strings.Count(line, ":") > strings.Count(line, "\t") {
		between, within = '\t', ":"
	}
	for _, pair := range splitQuoted(line, between, true) {
		if name, value, has := strings.Cut(pair, within); has {
			if value = strings.TrimSuffix(value, ","); isTarget(value) { // perhaps the last in braces
				value = trimTarget(value)
			}
			fields = append(fields, field{name, value})
		}
	}
	return fields
}
