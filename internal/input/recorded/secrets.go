package recorded

import (
	"bytes"
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	removed       = "removed"
	madeUpAddress = "someone@example.com"
)

// secrets takes passwords and tokens out of calls. It knows them by scenarios.SecretName, and some by their look.
type secrets struct {
	// notSecret are the user's exceptions, in lower case.
	notSecret []string
	// byName remembers scenarios.SecretName, as a log repeats few names very often.
	byName map[string]bool
}

func newSecrets(notSecret []string) *secrets {
	s := &secrets{byName: map[string]bool{}}
	for _, name := range notSecret {
		s.notSecret = append(s.notSecret, strings.ToLower(name))
	}
	return s
}

// WithoutSecrets returns a path or URL without the secrets in it, and a note that names them; empty: it had none.
func WithoutSecrets(address string, notSecret []string) (cleaned, note string) {
	start := 0
	if scheme, rest, is := strings.Cut(address, "://"); is && !strings.HasPrefix(address, "/") {
		start = len(scheme) + 3 + strings.IndexAny(rest+"/", "/?")
	}
	c := call{target: address[start:]}
	newSecrets(notSecret).cleanTarget(&c)
	if c.target == address[start:] {
		return address, ""
	}
	var names counted
	for _, on := range c.remarks {
		if on.remark != secretDoubted {
			names.add(on.name)
		}
	}
	return address[:start] + c.target, "the file does not have the values of " + names.String() + ", which look secret; --not-secret NAME keeps one"
}

func (s *secrets) spared(name string) bool {
	return slices.Contains(s.notSecret, strings.ToLower(name))
}

func (s *secrets) secretName(name string) bool {
	is, known := s.byName[name]
	if !known {
		if is = scenarios.SecretName(name); len(s.byName) < 10_000 && len(name) < 100 {
			s.byName[strings.Clone(name)] = is
		}
	}
	return is
}

// named reports whether the name of a parameter or field makes its value a secret. Some names are as often harmless: there
// the value decides, and c gets a remark if it stays.
func (s *secrets) named(c *call, name, value string) bool {
	lower := strings.ToLower(name)
	var harmless bool
	switch {
	case value == "" || value == "true" || value == "false" || value == "null":
		return false
	case lower == "code" || lower == "key" || lower == "ticket":
		harmless = len(value) < 4 || len(value) <= 12 && count(value, 'a', 'z') == len(value)
	case s.secretName(name):
		harmless = strings.Contains(lower, "tokens") && len(value) <= 7 && count(value, '0', '9') == len(value) // a count
	case strings.HasSuffix(lower, "key") && looksRandom(value, 16): // consumer_key, and not sort_key
	default:
		return false
	}
	if harmless {
		c.remark(secretDoubted, name)
	}
	return !harmless
}

// tokens look like secrets under any name. A mark is in every match, and is much faster to look for.
var tokens = []struct {
	marks []string
	look  *regexp.Regexp
}{
	{[]string{"eyJ"}, regexp.MustCompile(`eyJ[\w-]{6,}\.[\w-]*\.`)},
	{[]string{"earer ", "Basic "}, regexp.MustCompile(`\b(?:[Bb]earer|Basic) [\w.~+/=-]*[\d=][\w.~+/=-]*`)},
	{[]string{"PRIVATE KEY"}, regexp.MustCompile(`-----BEGIN [A-Z ]*PRIVATE KEY`)},
	{[]string{":AA"}, regexp.MustCompile(`\d{6,}:AA[\w-]{20,}`)},         // a bot of Telegram
	{[]string{"(S(", "(F("}, regexp.MustCompile(`\([SF]\([\w-]{16,}\)`)}, // a session of ASP.NET without cookies
	{[]string{"@"}, regexp.MustCompile(`://[^/\s:@"]*:[^/\s@"]+@`)},
	{[]string{"ghp_", "gho_", "ghs_", "ghu_", "github_pat_", "glpat-", "xox", "sk_", "rk_", "sk-", "AKIA", "ASIA", "AIza"},
		regexp.MustCompile(`\b(?:(?:gh[posu]_|github_pat_|glpat-|xox[abprs]-|[sr]k_(?:live|test)_|AIza)[\w-]{12,}|sk-(?:[a-z\d]+-){0,2}\w{20,}|A[KS]IA[A-Z\d]{16})`)},
}

func hasToken(text string) bool {
	if len(text) < 8 {
		return false
	}
	for _, t := range tokens {
		if slices.ContainsFunc(t.marks, func(mark string) bool { return strings.Contains(text, mark) }) && t.look.MatchString(text) {
			return true
		}
	}
	return false
}

// looksRandom tells a token from words and from a number.
func looksRandom(text string, least int) bool {
	digits, upper, lower := count(text, '0', '9'), count(text, 'A', 'Z'), count(text, 'a', 'z')
	return len(text) >= least && upper+lower > 0 && (digits > 0 || upper > 3 && lower > 3) &&
		!strings.ContainsFunc(text, func(r rune) bool { return !isAlphanumeric(r) && !strings.ContainsRune("_-+/=.:", r) })
}

// find returns the name of the first secret in a value, at any depth of encoding; empty: it has none.
func (s *secrets) find(c *call, name, value string, depth int) string {
	if s.spared(name) {
		return ""
	}
	if s.named(c, name, value) {
		return name
	}
	if depth < 8 {
		for inner, value := range fieldsOf(value) {
			if found := s.find(c, inner, value, depth+1); found != "" {
				return found
			}
		}
	}
	switch {
	case !hasToken(value):
		return ""
	case name == "":
		return "a token"
	}
	return name
}

var (
	address = regexp.MustCompile(`[\pL\d._%+-]+@[\pL\d-]+(?:\.[\pL\d-]+)*\.\pL{2,}`)
	// notAddress is a file such as logo@2x.png.
	notAddress = regexp.MustCompile(`(?i)\.(?:png|jpe?g|gif|svg|webp|avif|m?js|css|map|json|tgz|woff)$`)
	// beforeToken is a segment of the links that are mailed to users, or handed to other services.
	beforeToken = regexp.MustCompile(`(?i)(?:^|[_-])(?:reset|verif|confirm|invit|activat|magic|unsubscribe|(?:web)?hook|token|password)`)
)

func withoutAddress(text string) string {
	if !strings.Contains(text, "@") {
		return text
	}
	return address.ReplaceAllStringFunc(text, func(found string) string {
		if notAddress.MatchString(found) {
			return found
		}
		return madeUpAddress
	})
}

func (s *secrets) cleanTarget(c *call) {
	path, query, has := strings.Cut(c.target, "?")
	c.target = s.cleanPath(c, path)
	if has {
		c.target += "?" + s.cleanQuery(c, query)
	}
}

func (s *secrets) cleanPath(c *call, path string) string {
	segments := strings.Split(path, "/")
	before := ""
	for i, segment := range segments {
		parts := strings.Split(segment, ";")
		plain := unescapePercent(parts[0])
		link := ""
		if looksRandom(plain, 16) {
			link = s.linkAmong(segments[max(0, i-3):i])
		} else if len(plain) >= 15 && !strings.ContainsFunc(plain, func(r rune) bool { return !isAlphanumeric(r) }) { // only letters, or only digits
			link = s.linkAmong(segments[max(0, i-1):i])
		}
		switch {
		case link != "":
			c.remark(secretRemoved, link)
			parts[0] = removed
		case looksRandom(plain, 8) && s.secretName(before) && !s.spared(before):
			c.remark(secretRemoved, before)
			parts[0] = removed
		case s.find(c, "", plain, 0) != "" && !s.spared(before):
			c.remark(secretRemoved, "a token after /"+before)
			parts[0] = removed
		case withoutAddress(plain) != plain && !s.spared(before):
			c.remark(mailReplaced, "after /"+before)
			parts[0] = url.PathEscape(withoutAddress(plain))
		}
		before = parts[0]
		kept := slices.DeleteFunc(parts[1:], func(parameter string) bool { // as in /cart;jsessionid=…
			name, value, _ := strings.Cut(unescapePercent(parameter), "=")
			found := s.find(c, name, value, 0) != ""
			if found {
				c.remark(secretRemoved, name)
			}
			return found
		})
		segments[i] = strings.Join(parts[:1+len(kept)], ";")
	}
	return strings.Join(segments, "/")
}

// linkAmong returns the segment that announces a token; empty: none does.
func (s *secrets) linkAmong(segments []string) string {
	found, _ := lists.Find(segments, func(segment string) bool { return beforeToken.MatchString(segment) && !s.spared(segment) })
	return found
}

func (s *secrets) cleanQuery(c *call, query string) string {
	pairs := strings.Split(query, "&")
	for i, pair := range pairs {
		cut := strings.IndexByte(pair, '=') + 1 // without "=" it is all value
		name, value := unescapeForm(pair[:max(cut-1, 0)]), unescapeForm(pair[cut:])
		if hasToken(name) {
			cut, name, value = 0, "", name
		}
		switch {
		case s.spared(name):
		case s.find(c, name, value, 0) != "":
			c.remark(secretRemoved, cmp.Or(name, "a token"))
			pairs[i] = pair[:cut] + removed
		case withoutAddress(unescapePercent(value)) != unescapePercent(value):
			c.remark(mailReplaced, cmp.Or(name, "the query"))
			pairs[i] = pair[:cut] + url.QueryEscape(withoutAddress(unescapePercent(unescapePercent(pair[cut:]))))
		}
	}
	return strings.Join(pairs, "&")
}

var (
	logInPath = regexp.MustCompile(`(?i)(?:log_?-?[io]n|sign_?-?in|authenticate|password|token|sessions?)(?:\.\w{2,6})?$`)
	// tracing headers look random, and are no secret.
	tracing = regexp.MustCompile(`(?i)(?:request|correlation|trace|span|tenant)[-_.]?id$|idempotency|version$|^(?:content-|accept|origin$|host$|referer$|soapaction$)`)
)

// cleanRest empties the headers and the body that are secret, and marks them so.
func (s *secrets) cleanRest(c *call) {
	for i := range c.headers {
		h := &c.headers[i]
		unknownKey := !tracing.MatchString(h.name) && (looksRandom(h.value, 20) || strings.HasSuffix(strings.ToLower(h.name), "-key"))
		if h.secret || !s.spared(h.name) && (unknownKey || s.secretName(h.name) || s.find(c, h.name, h.value, 0) != "") {
			h.secret, h.value = true, ""
		}
	}
	if c.body == "" {
		return
	}
	text, _ := input.Decode([]byte(c.body), maxBody) // a body may be gzip or UTF-16, and need not be text
	if text == nil {
		text = []byte(c.body)
	}
	found := s.find(c, "", string(text), 0)
	if found == "" && bytes.IndexByte(text, 0) >= 0 { // UTF-16 without a mark has zeros between the letters of a secret
		found = s.find(c, "", strings.ReplaceAll(string(text), "\x00", ""), 0)
	}
	path, _, _ := strings.Cut(strings.TrimSuffix(c.target, "/"), "?")
	if last := path[strings.LastIndexByte(path, '/')+1:]; found == "" && logInPath.MatchString(last) && !s.spared(last) && c.body != "{}" {
		found = last // whatever its fields are called
	}
	switch {
	case found != "":
		c.remark(secretBody, found)
		c.secretBody = true
	case !utf8.Valid(text):
		c.remark(binaryBody, label(c.method, shapeOf(c.target)))
	}
	if c.secretBody {
		c.body = ""
	}
}

func unescapeForm(text string) string { return unescapePercent(strings.ReplaceAll(text, "+", " ")) }

// unescapePercent passes over a stray %, where url.PathUnescape would give up on the whole text.
func unescapePercent(text string) string {
	if !strings.Contains(text, "%") {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		if !isEscape(text[i:]) {
			b.WriteByte(text[i])
			continue
		}
		n, _ := strconv.ParseUint(text[i+1:i+3], 16, 8) // isEscape has checked it
		b.WriteByte(byte(n))
		i += 2
	}
	return b.String()
}
