package recorded

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// readLine gets a line with and without its prefix. A line may lie in the message of another, which depth counts.
func (l *log) readLine(m *mention, line, bare string, depth int) (err error) {
	switch {
	case l.traffic.pattern != nil:
		own := []format{{name: "that of --pattern", pattern: l.traffic.pattern}}
		if err = l.readText(m, line, own); err != nil {
			err = l.readText(m, bare, own)
		}
		if errors.Is(err, errNoFormat) {
			err = errors.New("does not match --pattern")
		}
	case l.table != nil && depth == 0:
		if l.fields, err = l.table.appendRow(l.fields[:0], line); err != nil && bare != line {
			l.fields, err = l.table.appendRow(l.fields[:0], bare)
		}
		if err == nil {
			err = l.readFields(m, l.table.format, depth)
		}
		if err != nil && l.calls == 0 && l.readUnknown(m, bare, depth) == nil { // a message looked like a header line
			err, l.table = nil, nil
		}
	default:
		err = l.readUnknown(m, bare, depth)
	}
	return err
}

// jsonIn returns the fields of a line that is a JSON object, or ends with one.
func (l *log) jsonIn(line string) (_ []field, is bool) {
	start := strings.IndexByte(line, '{')
	if start < 0 || start > 0 && (!strings.HasPrefix(line[start:], `{"`) || !strings.HasSuffix(line, "}")) {
		return nil, false
	}
	var err error
	l.fields, err = appendJSON(l.fields[:0], "", []byte(line[start:]))
	return l.fields, err == nil
}

// longestText of a line is searched for a request.
const longestText = 4 * maxTarget

// readUnknown tries what is surest first: JSON, the formats of servers and proxies, names and values, and any words.
func (l *log) readUnknown(m *mention, line string, depth int) error {
	problem := errNoFormat
	if _, isJSON := l.jsonIn(line); isJSON {
		problem = l.readFields(m, jsonFormat, depth)
		if problem == nil && m.at.IsZero() && l.live == nil {
			m.at = l.clock.read(timeInText.FindString(line[:strings.IndexByte(line, '{')]))
		}
		if problem == nil || line[0] == '{' {
			return problem
		}
	} else if strings.HasPrefix(line, "{") {
		problem = errNoJSON
	}
	line = line[:min(len(line), longestText)]
	if err := l.readText(m, line, formats); !errors.Is(err, errNoFormat) {
		return err
	}
	if isErrorOfNginx(line) {
		return errNoFormat
	}
	if l.fields = appendPairs(l.fields[:0], line); len(l.fields) > 1 {
		if problem = l.readFields(m, "names and values", depth); problem == nil {
			l.addWordsAround(m, line)
			return nil
		}
	}
	if err := l.readWords(m, line); !errors.Is(err, errNoFormat) {
		return err
	}
	return problem
}

// isErrorOfNginx is true for a line about a request that the access log has too.
func isErrorOfNginx(line string) bool { return strings.Contains(line, `, request: "`) }

// addWordsAround takes from the text between names and values what those lack.
func (l *log) addWordsAround(m *mention, line string) {
	l.findTime(m, line)
	lead, _, _ := strings.Cut(line, "=")
	l.words = appendWords(l.words[:0], lead)
	m.readDirection(l.words)
	if m.status != 0 || hasStatusAmong(m.numbers) {
		return
	}
	l.words = appendWords(l.words[:0], line)
	if method, target, found := findRequest(l.words); found {
		m.status, m.numbers = statusAmong(l.words, min(method, target), max(method, target))
		id, thread := idsAmong(l.words, min(method, target))
		m.id, m.thread = cmp.Or(m.id, id), cmp.Or(m.thread, thread)
	}
}

// findTime skips a live Pod's lines: the search is slow, and they have the kubelet's time.
func (l *log) findTime(m *mention, line string) {
	if m.at.IsZero() && l.live == nil {
		m.at = l.clock.find(line, m.target)
	}
}

const jsonFormat = "JSON"

var (
	errNoFormat     = errors.New("is in no known format")
	errNoJSON       = errors.New("is not a whole JSON object")
	errRoutePattern = errors.New("has the pattern of a route in place of a path")
)

func (l *log) readText(m *mention, line string, table []format) error {
	line = line[:min(len(line), longestText)]
	for _, f := range table {
		if !strings.Contains(line, f.mark) {
			continue
		}
		found := f.pattern.FindStringSubmatchIndex(line)
		if found == nil {
			continue
		}
		var e entry
		start, end := 0, 0 // of the target
		for i, group := range f.pattern.SubexpNames() {
			p := part(slices.Index(partNames[:], group))
			if p < 0 || found[2*i] < 0 {
				continue
			}
			if text := line[found[2*i]:found[2*i+1]]; text != "" && text != "-" {
				e[p] = unescape(text)
			}
			if p == partRequest || p == partPath {
				start, end = found[2*i], found[2*i+1]
			}
		}
		if f.name == commonFormat && statusOf(e[partStatus]) == 0 && strings.Trim(e[partStatus], "0") != "" {
			continue // a size or a time stands where the status usually does
		}
		if f.name == bareCloudFront {
			e[partPath], e[partQuery] = escapedOnce(e[partPath]), escapedOnce(e[partQuery])
		}
		*m = mention{}
		if f.pattern.SubexpIndex("method") < 0 && e[partRequest] == "" {
			e[partMethod] = "GET"
			m.remark(noMethod, "")
		}
		if err := l.fill(m, e); err != nil {
			return err
		}
		l.addFields(m, e)
		m.readParties(line[:start], line[end:])
		m.voice.format, m.voice.quotes = f.name, strings.Count(line[end:], `"`)
		l.findTime(m, line)
		return nil
	}
	return errNoFormat
}

// missingField says which fields a line has instead.
type missingField struct {
	part   part
	given  string
	fields []field
}

func (e missingField) Error() string {
	if e.given != "" {
		return "has no field " + e.given
	}
	example := map[part]string{partPath: " such as /items", partMethod: " such as GET"}[e.part]
	return "has no field that holds a " + partNames[e.part] + example
}

// withFields returns err followed by the fields that the line has, for which a warning has no room.
func (e missingField) withFields(err error) error {
	names := lists.Map(e.fields[:min(len(e.fields), 40)], func(f field) string {
		return printable(f.name[:min(len(f.name), 60)])
	})
	err = fmt.Errorf("%w; its fields are %s", err, cmp.Or(strings.Join(names, ", "), "none"))
	if e.given != "" {
		return err
	}
	return fmt.Errorf("%w. Name it with --field %s=NAME, or describe the line with --pattern", err, partNames[e.part])
}

func (l *log) readFields(m *mention, format string, depth int) error {
	fields := l.fields
	e, names := l.pickNamed(fields)
	given := l.traffic.fields.given
	*m = mention{}
	if !e.hasRequest() {
		missing := missingField{partPath, cmp.Or(given[partPath], given[partRequest]), fields}
		if e[partPath] != "" {
			missing.part, missing.given = partMethod, given[partMethod]
		}
		l.fields = nil // the error holds this slice, so the next line must not reuse it
		if !l.readMessage(m, e[partMessage], depth) {
			if missing.given != "" || format != jsonFormat || !pickByValue(fields, &e) {
				return missing
			}
		}
	}
	if e.hasRequest() {
		*m = mention{}
		if err := l.fill(m, e); err != nil {
			return err
		}
		if isRoutePattern(m.path()) {
			return errRoutePattern
		}
		m.voice.format = format
		m.voice.fields = [2]string{names[partMethod], cmp.Or(names[partRequest], names[partPath])}
	} else if m.at.IsZero() {
		l.setTime(&m.call, e)
	}
	l.addFields(m, e)
	if m.status == 0 {
		m.status = readStatus(e[partStatus])
	}
	if m.status == 0 && !hasStatusAmong(m.numbers) && given[partStatus] == "" {
		l.words = appendWords(l.words[:0], e[partMessage])
		m.status, m.numbers = statusAmong(l.words, 0, 0)
		m.numbers = append(m.numbers, numbersAmong(fields)...)
	}
	if m.at.IsZero() && given[partTime] == "" && l.live == nil {
		l.guessTime(m, fields)
	}
	return nil
}

// readMessage reads a field that holds a whole line of another format.
func (l *log) readMessage(m *mention, message string, depth int) bool {
	if message == "" || depth > 1 {
		return false
	}
	if strings.Contains(message, "\x1b") {
		message = colours.ReplaceAllLiteralString(message, "")
	}
	bare, stamp := cutPrefix(message)
	if l.readLine(m, message, bare, depth+1) != nil {
		return false
	}
	if m.at.IsZero() {
		m.at = l.clock.read(stamp)
	}
	return true
}

// addFields takes what a line says besides its request.
func (l *log) addFields(m *mention, e entry) {
	m.id, m.thread = cmp.Or(e[partID], m.id), cmp.Or(e[partThread], m.thread)
	m.agent = cmp.Or(e[partAgent], m.agent)
	m.sender = cmp.Or(findAddress(e[partClient]), m.sender)
	m.forwardedFor = cmp.Or(findAddress(e[partForwarded]), m.forwardedFor)
	for _, text := range []string{e[partLogger], e[partDirection], e[partMessage]} {
		lead, _, _ := strings.Cut(text[:min(len(text), 100)], "/")
		m.readDirection(appendWords(l.words[len(l.words):], lead))
	}
	if isOneOf(e[partDirection], "client", "out") {
		m.role = outgoing
	}
}

func (l *log) guessTime(m *mention, fields []field) {
	for _, f := range fields {
		if len(f.value) < 50 && strings.Count(f.value, ":") > 1 && timeInText.MatchString(f.value) {
			if m.at = l.clock.read(f.value); !m.at.IsZero() {
				m.remark(timeGuessed, f.name)
				return
			}
		}
	}
}

func (l *log) fill(m *mention, e entry) error {
	c := &m.call
	method, target := e[partMethod], e[partPath]
	if e[partRequest] != "" {
		method, target, _ = strings.Cut(e[partRequest], " ")
		if before, _, found := strings.CutLast(target, " HTTP/"); found {
			target = before
		} else { // Hypercorn writes only the version's number
			target, _, _ = strings.Cut(target, " ")
		}
	}
	if query := strings.TrimPrefix(e[partQuery], "?"); query != "" && !strings.Contains(target, "?") {
		target += "?" + query
	}
	if rest := strings.TrimPrefix(target, "//"); beginsWithHost(rest) { // a URL without its scheme
		e[partHost], target, _ = strings.Cut(rest, "/")
		target = "/" + target
	}
	if err := c.setTarget(method, target); err != nil {
		return err
	}
	m.voice.namesHost = e[partHost] != "" || c.host != ""
	c.host = cmp.Or(loggedHost(e[partHost]), loggedHost(c.host))
	if strings.HasPrefix(strings.ToLower(e[partUpstream]), inbound) {
		c.host = inbound
	}
	if cache := strings.ToLower(e[partCache]); strings.HasSuffix(cache, "hit") || cache == "true" {
		c.remark(proxyCached, "")
	}
	c.status, c.secure = readStatus(e[partStatus]), strings.EqualFold(e[partScheme], "https")
	if e[partSize] != "" {
		c.bytes, _ = strconv.Atoi(e[partSize]) // anything else is no size
	}
	l.setTime(c, e)
	return nil
}

func (l *log) setTime(c *call, e entry) {
	if c.at = l.clock.read(e[partTime]); c.at.IsZero() && e[partDate] != "" {
		if c.at = l.clock.read(e[partDate] + " " + e[partTime]); c.at.IsZero() {
			c.at = l.clock.read(e[partDate])
		}
	}
	if !c.at.IsZero() && l.clock.guessed() {
		c.remark(dateGuessed, "")
	}
}

// readStatus takes 200, "200 OK" and 200.0. It returns 0 for what is no status.
func readStatus(text string) int {
	text, _, _ = strings.Cut(text, " ")
	switch status, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); {
	case err != nil:
	case status == 0 || status == -1:
		return noReply
	case 100 <= status && status <= 599 && status == math.Trunc(status):
		return int(status)
	}
	return 0
}

// unescape undoes \xHH of nginx and Apache, and \" and \\ of Apache.
func unescape(text string) string {
	if !strings.Contains(text, `\`) {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		if text[i] != '\\' || i+1 == len(text) {
			b.WriteByte(text[i])
			continue
		}
		if i+3 < len(text) && text[i+1] == 'x' {
			if n, err := strconv.ParseUint(text[i+2:i+4], 16, 8); err == nil {
				b.WriteByte(byte(n))
				i += 3
				continue
			}
		}
		i++
		b.WriteByte(text[i])
	}
	return b.String()
}
