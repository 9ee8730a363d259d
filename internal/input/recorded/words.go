package recorded

import (
	"slices"
	"strings"
	"unicode"
)

// lineWord is a name, a number or a target in a line of text.
type lineWord struct {
	text  string
	start int
	// column counts what spaces and bars separate. A quoted text is one column.
	column int
	// isName is true if = or : follows, and isTarget for a path or a URL.
	isName, isTarget bool
}

const (
	mostWords = 300
	// A path that has no name stands at most so many words after its method, or before it.
	mostAfter, mostBefore = 8, 4
)

// appendWords splits a line at spaces and punctuation. Paths, URLs, addresses and times stay whole.
func appendWords(words []lineWord, line string) []lineWord {
	column, quoted, parted := 0, false, false
	for i := 0; i < len(line) && len(words) < mostWords; {
		if c := line[i]; !inWord(c) {
			quoted = quoted != (c == '"')
			parted = parted || !quoted && (c == ' ' || c == '\t' || c == '|') || quoted && c == '"'
			i++
			continue
		}
		if parted {
			column, parted = column+1, false
		}
		w := lineWord{start: i, column: column}
		afterMethod := len(words) > 0 && isCommonMethod(words[len(words)-1].text)
		if w.isTarget = isTarget(line[i:]) || afterMethod && beginsWithHost(line[i:]); w.isTarget {
			w.text = targetAt(line, i)
		} else {
			w.text = wordAt(line, i)
		}
		i += len(w.text)
		after := strings.TrimLeft(line[i:], `"'\`)
		w.isName = !w.isTarget && after != "" && (after[0] == '=' || after[0] == ':')
		words = append(words, w)
	}
	return words
}

func inWord(c byte) bool {
	switch c {
	case '.', '_', '-', '/', '%', '+', '@', '#', '*':
		return true
	}
	return isAlphanumeric(rune(c)) || c >= 0x80
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func wordAt(line string, start int) string {
	end := start + 1
	for ; end < len(line); end++ {
		betweenDigits := line[end] == ':' && isDigit(line[end-1]) && end+1 < len(line) && isDigit(line[end+1])
		if !inWord(line[end]) && !betweenDigits {
			break
		}
	}
	return line[start:end]
}

// beginsWithHost is true for a URL without a scheme, such as shop.example/items or web:8080/items.
func beginsWithHost(text string) bool {
	host, _, has := strings.Cut(text[:min(len(text), 260)], "/")
	if !has || strings.HasSuffix(host, ":") || strings.HasSuffix(host, ".php") {
		return false
	}
	return validHost(host) && strings.ContainsAny(host, ".:")
}

// targetAt ends at a space or a quote, or at the mark that matches the one before it.
func targetAt(line string, start int) string {
	ends := " \t\"|"
	if start > 0 {
		switch line[start-1] {
		case '\'':
			ends = " \t\"'"
		case '"':
			ends = " \t\""
		case ',':
			ends = " \t\"|,"
		case ';':
			ends = " \t\"|;"
		}
	}
	target := line[start:]
	if end := strings.IndexAny(target, ends); end >= 0 {
		target = target[:end]
	}
	return trimTarget(target)
}

// trimTarget drops the punctuation of the sentence that a target stands in.
func trimTarget(target string) string {
	depth := 0
	for i := 1; i < len(target); i++ {
		switch target[i] {
		case '(', '[', '{', '<':
			depth++
		case ')', ']', '}', '>':
			if depth--; depth < 0 {
				target = target[:i]
			}
		}
	}
	return target[:max(1, len(strings.TrimRight(target, ",;:.'`\\")))]
}

func isCommonMethod(text string) bool {
	switch text {
	case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS":
		return true
	}
	return false
}

// isOneOf ignores case.
func isOneOf(text string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return len(name) == len(text) && strings.EqualFold(name, text)
	})
}

func hasOneOf(words []lineWord, names ...string) bool {
	return slices.ContainsFunc(words, func(w lineWord) bool { return isOneOf(w.text, names...) })
}

// nameOf is the name that words[i] is the value of, without what stands before its last dot; empty: it has none.
func nameOf(words []lineWord, i int) string {
	if i == 0 || !words[i-1].isName {
		return ""
	}
	name := words[i-1].text
	return name[strings.LastIndexAny(name, "._-")+1:]
}

// findRequest returns where the method and the target stand.
func findRequest(words []lineWord) (method, target int, found bool) {
	for method = range words {
		if isMethodAt(words, method) {
			target = targetNear(words, method)
			if target >= 0 {
				return method, target, true
			}
		}
	}
	return 0, 0, false
}

func isMethodAt(words []lineWord, i int) bool {
	text, rest := words[i].text, words[i+1:]
	switch {
	case text == "DELETE" && len(rest) > 0 && rest[0].text == "FROM":
		return false
	case isCommonMethod(text):
		return true
	case len(rest) == 0 || !rest[0].isTarget || text == "TRACE": // TRACE is more often the level of a message
		return false
	case slices.Contains(methods, text):
		return true
	}
	// "get" is also a plain word.
	return isCommonMethod(strings.ToUpper(text)) && len(rest) > 1 && statusOf(rest[1].text) != 0
}

// targetNear is -1 if the method has no target.
func targetNear(words []lineWord, method int) int {
	fits := func(i int) bool {
		return 0 <= i && i < len(words) && words[i].isTarget && !strings.HasPrefix(words[i].text, "/*") &&
			!isOneOf(nameOf(words, i), "referer", "referrer", "ref", "origin", "file", "caller", "upstream")
	}
	if fits(method+1) && fits(method+2) && words[method+2].text[0] == '/' { // a proxy's route, and then the path
		return method + 2
	}
	if fits(method + 1) {
		return method + 1
	}
	for i := range words {
		if fits(i) && isOneOf(nameOf(words, i), "path", "uri", "url", "target") {
			return i
		}
	}
	// Of a URL and a path, the URL may be the referrer, or only the host.
	for _, start := range []string{"/", ""} {
		for distance := 1; distance <= mostAfter; distance++ {
			if i := method + distance; fits(i) && strings.HasPrefix(words[i].text, start) {
				return i
			}
			if i := method - distance; distance <= mostBefore && fits(i) && strings.HasPrefix(words[i].text, start) {
				return i
			}
		}
	}
	return -1
}

// readWords reads any line that has a method and a target.
func (l *log) readWords(m *mention, line string) error {
	l.words = appendWords(l.words[:0], line)
	words := l.words
	method, target, found := findRequest(words)
	if !found {
		return errNoFormat
	}
	e := entry{partMethod: words[method].text, partPath: unescape(words[target].text)}
	if method > 0 && target > method && isOrigin(words[method-1]) && e[partPath][0] == '/' { // as urllib3 writes it
		e[partPath] = words[method-1].text + e[partPath]
	}
	*m = mention{}
	if err := l.fill(m, e); err != nil {
		return err
	}
	if isRoutePattern(m.path()) {
		return errRoutePattern
	}
	first, last := min(method, target), max(method, target)
	m.status, m.numbers = statusAmong(words, first, last)
	m.id, m.thread = idsAmong(words, first)
	m.readParties(line[:words[target].start], line[words[target].start+len(words[target].text):])
	m.readDirection(words[:first])
	lead := words[:first+1]
	if i := indexOfStatus(lead, m.status); i >= 0 {
		lead = lead[:i+1] // "OK" and "Not Found" differ in length
	}
	m.voice.format, m.voice.words = "text", lead[len(lead)-1].column
	m.voice.begins = hasOneOf(words[:first], "start", "started", "starting", "begin", "incoming", "received")
	l.findTime(m, line)
	return nil
}

func indexOfStatus(words []lineWord, status int) int {
	return slices.IndexFunc(words, func(w lineWord) bool { return status != 0 && statusOf(w.text) == status })
}

func isOrigin(w lineWord) bool {
	return w.isTarget && w.text[0] != '/' && strings.Count(w.text, "/") == 2
}

// isRoutePattern is true for /items/:id, /items/{id} and /items/<id>, which stand for paths, but are none.
func isRoutePattern(path string) bool {
	for _, mark := range []string{"/:", "/{", "/%3C"} {
		if _, name, has := strings.Cut(path, mark); has && name != "" && 'a' <= name[0] && name[0] <= 'z' {
			return true
		}
	}
	return false
}

var idNames = []string{"request_id", "request-id", "requestid", "req_id", "reqid", "rid"}

// idsAmong returns the id of the request, and the name of its thread. Without a name, they stand before words[message].
func idsAmong(words []lineWord, message int) (id, thread string) {
	for i, w := range words {
		switch {
		case w.isTarget:
		case i > 0 && words[i-1].isName && isOneOf(words[i-1].text, idNames...):
			return w.text, thread
		case i >= message || w.isName || len(w.text) < 5 || strings.ContainsAny(w.text, ":./"):
		case len(w.text) >= 16 && isID(w.text) && id == "":
			id = w.text
		case isDigit(w.text[len(w.text)-1]) && strings.ContainsFunc(w.text, unicode.IsLower):
			thread = w.text
		}
	}
	return id, thread
}
