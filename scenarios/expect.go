package scenarios

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// ExpectedField is a field that the JSON of an ok reply has.
type ExpectedField struct {
	// Path is written like Saved.JSON.
	Path string `json:"path"`
	// Value is a template for the text, number or boolean in the field. "null" also matches a field that is absent.
	Value string `json:"value"`
}

// Error pages are replies that fail although their status is expected. Results count them under these names.
const (
	LoginPage     = "a log-in page"
	GraphQLErrors = "GraphQL errors"
)

// ErrorPageCounts is like "120 answered with a log-in page", and empty if there was no error page.
func ErrorPageCounts(counts map[string]int64) string {
	var texts []string
	for _, page := range slices.Sorted(maps.Keys(counts)) {
		texts = append(texts, fmt.Sprintf("%d answered with %s", counts[page], page))
	}
	return strings.Join(texts, ", ")
}

func expectFields(h *Hit) []field {
	code := func(c *int) value { return scalar(c, whole(0, 599)) }
	return []field{
		{key: "status", value: list(&h.Status, 1, code),
			doc: "Status codes that count as ok. Default: 2xx and 304, or 0 (OK) for grpc."},
		{key: "body_contains", value: scalar(&h.BodyContains, text()), doc: "Text that the reply's body must contain."},
		{key: "body_not_contains", value: scalar(&h.BodyNotContains, text()),
			doc: "Text that the reply's body must not contain. Not for grpc."},
		{key: "json", value: expectedFieldsValue(&h.JSON),
			doc: "Fields of a JSON reply with their values, such as `{status: paid, error: null}`. " +
				"Values may contain templates. Not for grpc."},
		{key: "login_page", value: scalar(&h.AllowLoginPage, yesNo()),
			doc: "Counts [a log-in page](load.md#which-replies-are-ok) as ok."},
		{key: "graphql_errors", value: scalar(&h.AllowGraphQLErrors, yesNo()),
			doc: "Counts a GraphQL reply with `errors` as ok."},
	}
}

func expectedFieldsValue(to *[]ExpectedField) value {
	const words = "a mapping of JSON fields"
	return value{
		to:    to,
		words: words,
		schema: func() schema {
			single := schema{"type": []string{"string", "number", "boolean", "null"}}
			return schema{"type": "object", "additionalProperties": single}
		},
		read: func(r *reader, n node) bool {
			if n.Kind != yaml.MappingNode {
				return r.problem(n, "%s; %s is needed, such as {status: paid}", describe(n), words)
			}
			*to = make([]ExpectedField, len(n.Content)/2)
			ok := true
			for i := range *to {
				key := n.Content[2*i]
				at := child(n, key.Value, n.Content[2*i+1])
				ok = r.key(node{key, n.path}) && r.expectedField(&(*to)[i], key.Value, at) && ok
			}
			return ok
		},
	}
}

func (r *reader) expectedField(to *ExpectedField, path string, n node) bool {
	to.Path = path
	if n.Tag == "!!null" {
		to.Value = "null"
		return true
	}
	if n.Kind == yaml.MappingNode || n.Kind == yaml.SequenceNode {
		return r.problem(n, "%s; write the path of one field with its value, such as order.items.0.id: 7", describe(n))
	}
	return r.value(scalar(&to.Value, anyText()), n)
}

var listIndex = regexp.MustCompile(`\[(\d+)\]`)

// JSONPath splits the path of a field into its keys. It takes "items.0.id", and also "$.items[0].id" of other tools.
func JSONPath(path string) []string {
	path = listIndex.ReplaceAllString(path, ".$1")
	return strings.Split(strings.TrimPrefix(strings.TrimPrefix(path, "$."), "."), ".")
}

var (
	// graphQLBody finds a query, a mutation or a persisted query in JSON. The "query" of a search engine has no braces.
	graphQLBody = regexp.MustCompile(
		`"query"\s*:\s*"(\s|\\[nrt])*(\{|#|(query|mutation|fragment)\b[^"]*\{)|"persistedQuery"`)
	graphQLPath = regexp.MustCompile(`(?i)^[^?]*/(graphql|gql)(\.json)?(/|\?|$)`)
)

// IsGraphQL reports whether the request is a GraphQL operation, judged by its path, its body and its content type.
func (h Hit) IsGraphQL() bool {
	return graphQLPath.MatchString(h.Path) || graphQLBody.Match(h.bodyStart()) ||
		strings.HasPrefix(h.ContentType(), "application/graphql")
}

// ChecksBody reports whether replies to the request are read whole, which costs more than to search them for a text.
func (h Hit) ChecksBody() bool {
	return h.BodyNotContains != "" || len(h.JSON) > 0 || (h.IsGraphQL() && !h.AllowGraphQLErrors)
}
