package recorded

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

// What a route has in place of the values of a segment.
const (
	anyID    = "{id}"
	anyFile  = "{file}"
	anyTitle = "{slug}"
	anyName  = "{name}"
)

func isPlaceholder(segment string) bool {
	return segment == anyID || segment == anyFile || segment == anyTitle || segment == anyName
}

var (
	staticFile = regexp.MustCompile(`(?i)\.(css|m?js|map|wasm|png|jpe?g|gif|svg|webp|avif|ico|` +
		`woff2?|ttf|otf|eot|mp[34]|webm)$`)
	// word is like orders, oauth2, v12, getUser or exportCSV.
	word = regexp.MustCompile(`^(v\d+|[A-Z]?[a-z]{1,24}\d?|[A-Z]?[a-z]{2,}([A-Z][a-z]+){0,4}([A-Z]{2,4})?)$`)
	// unspeakable is in most random texts, and in few words.
	unspeakable = regexp.MustCompile(`(?i)[^aeiouy\d]{6}|q[^ul][^aeiou]|(?-i:[A-Z][^aeiouyA-Z]+[A-Z][^aeiouyA-Z])`)
	// letters may be a word within a segment that is no word, as in export2024.
	letters = regexp.MustCompile(`[a-z]{4}|^[^\d%@]*$`)
	title   = regexp.MustCompile(`^[A-Za-z\d%]+([-_][a-zA-Z\d%]+){3,}(\.html?)?$`)

	// The segments below these name what a service can do, however many there are: anywhere below, or right below.
	operations = regexp.MustCompile(`(?i)^_*(admin\w*|internal|manage(ment)?|ops|debug|system|cron|-)$`)
	api        = regexp.MustCompile(`(?i)^(api|rest|rpc|v\d+\w*)$`)
	// The segment right below these is a person or a token, even if it looks like a word.
	personal = regexp.MustCompile(`(?i)^(u|users?|people|members?|profiles?|authors?|s|t|shared?|tokens?|invites?|` +
		`(customer|client|patient|employee|student|contact|guest|person)s?|accounts|(by-?)?(user)?name)$`)
)

// IsWords is true for a segment or a parameter's name that a programmer may have written. Any other is taken
// for a value, such as a token, and is written only to data files.
func IsWords(text string) bool {
	isValue := func(part string) bool { return !word.MatchString(part) || unspeakable.MatchString(part) }
	return !slices.ContainsFunc(strings.FieldsFunc(text, isJoint), isValue)
}

// IsStaticFile is true for a script, a style, an image or the like.
func IsStaticFile(path string) bool { return staticFile.MatchString(path) }

func isJoint(r rune) bool { return r == '-' || r == '_' || r == '.' }

// isTitle is true for a segment of four words or more, such as how-to-set-up-dns.
func isTitle(segments []string, i int) bool {
	return title.MatchString(segments[i]) && !isID(segments[i]) && !namesOperation(segments, i)
}

// namesOperation is true for a place such as /admin/HERE or /api/v1/HERE.
func namesOperation(segments []string, i int) bool {
	return i > 0 && api.MatchString(segments[i-1]) || slices.ContainsFunc(segments[:i], operations.MatchString)
}

// isOperation is true for a path such as /admin/reindex.
func isOperation(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "/"), operations.MatchString)
}

// segmentsOf has placeholders for all that can't be the name of an action. The first segment is empty.
func segmentsOf(path string) []string {
	real := strings.Split(path, "/")
	segments := slices.Clone(real)
	for i, s := range real {
		switch {
		case i == len(real)-1 && IsStaticFile(s):
			segments[i] = anyFile
		case isTitle(real, i):
			segments[i] = anyTitle
		case isID(s), !IsWords(s) && !letters.MatchString(s):
			segments[i] = anyID
		}
	}
	return segments
}

// withoutValues joins segments to a path that has only words and placeholders.
func withoutValues(segments []string) string {
	shown := slices.Clone(segments)
	for i, s := range shown {
		isPersonal := i > 0 && personal.MatchString(segments[i-1]) && s != "" && s != "me"
		if !isPlaceholder(s) && (isPersonal || !IsWords(s)) {
			shown[i] = anyName
		}
	}
	return strings.Join(shown, "/")
}

// parametersOf gives the names and values of a query, unescaped.
func parametersOf(query string) iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) {
		for pair := range strings.SplitSeq(query, "&") {
			key, value, _ := strings.Cut(pair, "=")
			if pair != "" && !yield(unescapeForm(key), unescapeForm(value)) {
				return
			}
		}
	}
}
