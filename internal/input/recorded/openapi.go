package recorded

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// readOpenAPI makes one call of each operation, with the parameters that it requires.
func (t *Traffic) readOpenAPI(from io.Reader, file string) error {
	doc, err := loadOpenAPI(from, file)
	if err != nil || doc.Paths == nil {
		return err
	}
	items := doc.Paths.Map()
	for _, path := range slices.Sorted(maps.Keys(items)) {
		if items[path] == nil {
			continue
		}
		operations := items[path].Operations()
		for _, method := range slices.Sorted(maps.Keys(operations)) {
			c, err := operationCall(doc, path, items[path], method, operations[method])
			if err != nil {
				return fmt.Errorf("%s %w", printable(method+" "+path), err)
			}
			t.markMonitor(&c)
			t.add(c)
		}
	}
	return nil
}

var (
	placeholder = regexp.MustCompile(`\{[^{}]*\}`)
	camelCase   = regexp.MustCompile(`([a-z\d])([A-Z])`)
)

func operationCall(doc *openapi3.T, path string, item *openapi3.PathItem, method string, op *openapi3.Operation) (call, error) {
	c := call{name: cmp.Or(slug(camelCase.ReplaceAllString(op.OperationID, "$1-$2"), "-"), strings.TrimPrefix(method+" "+path, "GET "))}
	c.operation = &operation{path: path, inPath: map[string]string{}}
	var query, seen []string
	for _, ref := range slices.Concat(op.Parameters, item.Parameters) {
		if ref == nil || ref.Value == nil || slices.Contains(seen, ref.Value.In+ref.Value.Name) || len(seen) == 1000 {
			continue
		}
		p := ref.Value
		seen = append(seen, p.In+p.Name)
		if !p.Required && p.In != openapi3.ParameterInPath {
			c.remark(optionalLeft, p.Name)
			continue
		}
		if c.spreadID(p) {
			path = strings.Replace(path, "{"+p.Name+"}", "1", 10)
			continue
		}
		switch value := parameterExample(&c, p); p.In {
		case openapi3.ParameterInPath:
			path = strings.Replace(path, "{"+p.Name+"}", strings.ReplaceAll(url.PathEscape(joined(value, ",")), "%2C", ","), 10)
		case openapi3.ParameterInQuery:
			query = append(query, queryPairs(p.Name, value, p.Style, p.Explode == nil || *p.Explode)...)
		case openapi3.ParameterInHeader:
			c.addHeader(header{name: p.Name, value: joined(value, ",")})
		case openapi3.ParameterInCookie:
			c.addHeader(header{name: "Cookie", secret: true})
		}
	}
	path = placeholder.ReplaceAllStringFunc(path, func(name string) string { // one that no parameter describes
		c.remark(valuesMadeUp, strings.Trim(name, "{}"))
		return "1"
	})
	path, _, _ = strings.Cut(path, "#")
	if query = append(query, c.addCredentials(doc, op)...); len(query) > 0 {
		path += map[bool]string{false: "?", true: "&"}[strings.Contains(path, "?")] + strings.Join(query, "&")
	}
	if op.RequestBody != nil && op.RequestBody.Value != nil {
		c.setExampleBody(op.RequestBody.Value)
	}
	c.expectReplies(op.Responses)
	servers := slices.Concat(*cmp.Or(op.Servers, &openapi3.Servers{}), item.Servers, doc.Servers)
	origin, base := serverOf(servers)
	c.operation.path = base + "/" + strings.TrimPrefix(c.operation.path, "/")
	if end := strings.IndexAny(c.operation.path, "?#"); end >= 0 {
		c.operation.path = c.operation.path[:end]
	}
	if path = base + "/" + strings.TrimPrefix(path, "/"); origin != "" && c.setTarget(method, origin+path) == nil {
		return c, nil
	}
	return c, c.setTarget(method, path)
}

// serverOf splits the URL of the first server. origin is empty if it has none, or one with a gap.
func serverOf(servers openapi3.Servers) (origin, base string) {
	if len(servers) == 0 || servers[0] == nil {
		return "", ""
	}
	base = placeholder.ReplaceAllStringFunc(servers[0].URL, func(name string) string {
		if v := servers[0].Variables[strings.Trim(name, "{}")]; v != nil {
			return v.Default
		}
		return name
	})
	if scheme, rest, has := strings.Cut(base, "//"); has && !strings.Contains(scheme, "/") {
		origin, base, _ = strings.Cut(rest, "/")
		origin = cmp.Or(scheme, "https:") + "//" + origin[strings.LastIndexByte(origin, '@')+1:]
	}
	return origin, strings.TrimSuffix("/"+strings.Trim(placeholder.ReplaceAllLiteralString(base, ""), "/."), "/")
}

// addCredentials adds the headers of the first way to log in, and returns its parameters for the query.
func (c *call) addCredentials(doc *openapi3.T, op *openapi3.Operation) (query []string) {
	ways := *cmp.Or(op.Security, &doc.Security)
	if len(ways) == 0 || doc.Components == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(ways[0])) {
		ref := doc.Components.SecuritySchemes[name]
		switch {
		case ref == nil || ref.Value == nil || ref.Value.Type == "mutualTLS":
		case ref.Value.Type != "apiKey":
			c.addHeader(header{name: "Authorization", secret: true})
		case ref.Value.In == "query":
			query = append(query, url.QueryEscape(ref.Value.Name)+"="+removed)
			c.remark(valuesMadeUp, ref.Value.Name)
		case ref.Value.In == "cookie":
			c.addHeader(header{name: "Cookie", secret: true})
		default:
			c.addHeader(header{name: ref.Value.Name, secret: true})
		}
	}
	return query
}

// expectReplies takes the least status that is no failure, which may be a redirect or an upgrade.
func (c *call) expectReplies(replies *openapi3.Responses) {
	if replies == nil {
		return
	}
	all := replies.Map()
	for _, code := range slices.Sorted(maps.Keys(all)) {
		status, err := strconv.Atoi(strings.ReplaceAll(strings.ToUpper(code), "X", "0"))
		if err != nil || status <= 100 || status >= 400 {
			continue
		}
		if r := all[code]; r != nil && r.Value != nil && len(r.Value.Content) == 1 && r.Value.Content["text/event-stream"] != nil {
			c.leftOut = upgraded
		}
		c.status = status
		return
	}
}

func (c *call) setExampleBody(body *openapi3.RequestBody) {
	kinds := slices.Sorted(maps.Keys(body.Content))
	for _, wanted := range []string{"application/json", "json", formType, "multipart/form-data", "*/*", ""} {
		for _, kind := range kinds {
			if media := body.Content[kind]; media != nil && strings.Contains(kind, wanted) && c.setBodyAs(kind, media) {
				return
			}
		}
	}
	if body.Required {
		c.leftOut = bodyUnknown
	}
}

// setBodyAs reports whether it can write a body of that media type.
func (c *call) setBodyAs(kind string, media *openapi3.MediaType) bool {
	var made call // its remarks count only if its body does
	value := exampleOf(&made, "the body", media.Example, media.Examples, media.Schema)
	object, isObject := value.(map[string]any)
	text, isText := value.(string)
	switch {
	case strings.Contains(kind, "json") || kind == "*/*":
		if c.body = text; !isText || !json.Valid([]byte(text)) || !strings.ContainsAny(text, "{[") {
			c.body = jsonText(value)
		}
		if strings.Contains(kind, "*") {
			kind = "application/json"
		}
	case isObject && strings.HasPrefix(kind, formType):
		c.body = strings.Join(queryPairs("", object, "", true), "&")
	case isObject && strings.HasPrefix(kind, "multipart/"):
		form := lists.Map(slices.Sorted(maps.Keys(object)), func(name string) formPart { return formPart{name: name, value: joined(object[name], ",")} })
		c.setMultipart(form, "")
	case isText && (len(made.remarks) == 0 || kind == "text/plain"):
		c.body = text
	default:
		return false
	}
	c.remarks = append(c.remarks, made.remarks...)
	c.defaultHeader("Content-Type", kind)
	return true
}

// queryPairs writes a value in one of OpenAPI's styles.
func queryPairs(name string, value any, style string, explode bool) (pairs []string) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			inner := key
			if style == openapi3.SerializationDeepObject {
				inner = name + "[" + key + "]"
			}
			pairs = append(pairs, queryPairs(inner, v[key], openapi3.SerializationDeepObject, true)...)
		}
		return pairs
	case []any:
		if explode {
			for _, element := range v {
				pairs = append(pairs, url.QueryEscape(name)+"="+url.QueryEscape(joined(element, ",")))
			}
			return pairs
		}
	}
	between := cmp.Or(map[string]string{openapi3.SerializationSpaceDelimited: " ", openapi3.SerializationPipeDelimited: "|"}[style], ",")
	return []string{url.QueryEscape(name) + "=" + strings.ReplaceAll(url.QueryEscape(joined(value, between)), "%2C", ",")}
}

func joined(value any, between string) string {
	switch v := value.(type) {
	case string:
		return v
	case []any:
		return strings.Join(lists.Map(v, func(element any) string { return joined(element, between) }), between)
	}
	return jsonText(value)
}

func jsonText(value any) string {
	var b strings.Builder
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false)
	_ = out.Encode(value) // it came from JSON
	return strings.TrimSuffix(b.String(), "\n")
}
