package recorded

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// commonWords are usual in routes, and name nobody. A word that is missing costs only the readable name of a hit.
	commonWords = regexp.MustCompile(`^(-([a-z]|v\d+|by|me|my|html?|php|aspx?|jsp|json|xml|txt|csv|pdf|` +
		`about|account|address|admin|all|api|app|article|asset|auth|basket|blog|book|cart|catalog|categor(y|ie)|` +
		`chat|checkout|comment|config|contact|content|count|create|current|customer|dashboard|data|delete|detail|doc|` +
		`download|edit|event|export|feed|file|find|graphql|group|health|healthz|help|history|home|image|index|info|` +
		`inventory|invoice|issue|item|job|latest|list|login|media|menu|message|metric|new|note|notification|old|` +
		`order|page|payment|ping|post|price|product|profile|project|public|query|ready|report|rest|result|review|` +
		`search|service|session|setting|shop|stat|static|status|stock|store|summary|tag|task|ticket|token|update|` +
		`upload|user|view)(e?s)?)*-+$`)
	// collection is a plural, such as widgets.
	collection = regexp.MustCompile(`^[a-z]+s$`)
)

// withCommonWords returns the route with {name} in place of each word that may name a person. A recording may be that
// of one user, so its calls can't show that a word is a programmer's, as those of live Pods do. Only common words stay,
// and a collection at the top of the path or of an API.
func withCommonWords(route string) string {
	real := strings.Split(route, "/")
	shown := slices.Clone(real)
	for i, segment := range real {
		isAtTop := i == 1 || (i > 1 && api.MatchString(real[i-1]))
		isCollection := isAtTop && collection.MatchString(segment)
		if !isPlaceholder(segment) && !isCollection && !commonWords.MatchString(wordsOf(segment)) {
			shown[i] = anyName
		}
	}
	return strings.Join(shown, "/")
}
