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

// readLine returns the name of the line's format. A line may lie in the message of another, which depth counts.
func (l *log) readLine(c *call, line string, depth int) (name string, err error) {
	if strings.Contains(line, "\x1b") {
		line = colours.ReplaceAllLiteralString(line, "")
	}
	bare, prefixTime := cutPrefix(line)
	switch {
	case l.traffic.pattern != nil:
		own := []format{{name: "that of --pattern", pattern: l.traffic.pattern}}
		if name, err = l.readText(c, line, own); err != nil {
			name, err = l.readText(c, bare, own)
		}
		if errors.Is(err, errNoFormat) {
			err = errors.New("does not match --pattern")
		}
	case l.table != nil && depth == 0:
		if l.fields, err = l.table.appendRow(l.fields[:0], line); err != nil && bare != line {
			l.fields, err = l.table.appendRow(l.fields[:0], bare)
		}
		if err == nil {
			name, err = l.readFields(c, l.table.format, depth)
		}
		if err != nil && l.calls == 0 { // a message may have looked like a header line
			if other, wrong := l.readUnknown(c, bare, depth); wrong == nil {
				name, err, l.table = other, nil, nil
			}
		}
	default:
		name, err = l.readUnknown(c, bare, depth)
	}
	if err == nil && c.at.IsZero() {
		c.at = l.clock.read(prefixTime)
	}
	return name, err
}

func (l *log) readUnknown(c *call, line string, depth int) (string, error) {
	problem := errNoFormat
	start := strings.IndexByte(line, '{')
	if start == 0 || start > 0 && strings.HasPrefix(line[start:], `{"`) && strings.HasSuffix(line, "}") {
		var name string
		if l.fields, problem = appendJSON(l.fields[:0], "", []byte(line[start:])); problem == nil {
			name, problem = l.readFields(c, "JSON", depth)
		}
		if problem == nil && c.at.IsZero() {
			c.at = l.clock.read(timeInText.FindString(line[:start]))
		}
		if problem == nil || start == 0 {
			return name, problem
		}
	}
	if name, err := l.readText(c, line, formats); !errors.Is(err, errNoFormat) {
		return name, err
	}
	if l.fields = appendPairs(l.fields[:0], line); len(l.fields) > 1 {
		name, err := l.readFields(c, "names and values", depth)
		if err == nil && c.at.IsZero() {
			c.at = l.clock.find(line, c.target)
		}
		if problem = err; err == nil {
			return name, nil
		}
	}
	if strings.Contains(line, ", request: \"") { // nginx's error log, about a call that the access log has too
		return "", errNoFormat
	}
	if name, err := l.readText(c, line, looseFormats); !errors.Is(err, errNoFormat) {
		return name, err
	}
	return "", problem
}

var errNoFormat = errors.New("is in no known format")

func (l *log) readText(c *call, line string, table []format) (string, error) {
	line = line[:min(len(line), 4*maxTarget)]
	for _, f := range table {
		if !strings.Contains(line, f.mark) {
			continue
		}
		m := f.pattern.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		var e entry
		for i, group := range f.pattern.SubexpNames() {
			if p := slices.Index(partNames[:], group); p >= 0 && m[i] != "" && m[i] != "-" {
				e[p] = unescape(m[i])
			}
		}
		if f.name == bareCloudFront {
			e[partPath], e[partQuery] = escapedOnce(e[partPath]), escapedOnce(e[partQuery])
		}
		*c = call{}
		if f.pattern.SubexpIndex("method") < 0 && e[partRequest] == "" {
			e[partMethod] = "GET"
			c.remark(noMethod, "")
		}
		if err := l.fill(c, e); err != nil {
			return "", err
		}
		if c.at.IsZero() {
			c.at = l.clock.find(line, c.target)
		}
		return f.name, nil
	}
	return "", errNoFormat
}

// missingField says which fields a line has instead.
type missingField struct {
	part   part
	given  string
	fields []field
}

func (e missingField) Error() string {
	names := lists.Map(e.fields[:min(len(e.fields), 40)], func(f field) string { return printable(f.name[:min(len(f.name), 60)]) })
	what := partNames[e.part]
	if e.given != "" {
		return fmt.Sprintf("has no field %s; its fields are %s", e.given, strings.Join(names, ", "))
	}
	return fmt.Sprintf("has no field that holds a %s; its fields are %s. Name it with --field %s=NAME, or describe the line with --pattern",
		what+map[part]string{partPath: " such as /items", partMethod: " such as GET"}[e.part], cmp.Or(strings.Join(names, ", "), "none"), what)
}

func (l *log) readFields(c *call, name string, depth int) (string, error) {
	fields := l.fields
	e, given := l.pick(fields), l.traffic.fields.given
	*c = call{}
	if e[partRequest] != "" || e[partPath] != "" && e[partMethod] != "" {
		if err := l.fill(c, e); err != nil {
			return "", err
		}
	} else {
		missing := missingField{partPath, cmp.Or(given[partPath], given[partRequest]), fields}
		if e[partPath] != "" {
			missing.part, missing.given = partMethod, given[partMethod]
		}
		l.fields = nil // missing keeps them
		if e[partMessage] == "" || depth > 1 {
			return "", missing
		}
		var err error
		if name, err = l.readLine(c, strings.TrimSpace(e[partMessage]), depth+1); err != nil {
			return "", missing
		}
		c.status = cmp.Or(c.status, readStatus(e[partStatus]))
		if c.at.IsZero() {
			l.setTime(c, e)
		}
	}
	for _, f := range fields {
		if c.at.IsZero() && given[partTime] == "" && len(f.value) < 50 && strings.Count(f.value, ":") > 1 && timeInText.MatchString(f.value) {
			if c.at = l.clock.read(f.value); !c.at.IsZero() {
				c.remark(timeGuessed, f.name)
			}
		}
	}
	return name, nil
}

func (l *log) fill(c *call, e entry) error {
	method, target := e[partMethod], e[partPath]
	if e[partRequest] != "" {
		method, target, _ = strings.Cut(e[partRequest], " ")
		if i := strings.LastIndex(target, " HTTP/"); i >= 0 {
			target = target[:i]
		}
	}
	if query := strings.TrimPrefix(e[partQuery], "?"); query != "" && !strings.Contains(target, "?") {
		target += "?" + query
	}
	if err := c.setTarget(method, target); err != nil {
		return err
	}
	c.host = cmp.Or(loggedHost(e[partHost]), loggedHost(c.host))
	if strings.HasPrefix(strings.ToLower(e[partUpstream]), inbound) {
		c.host = inbound
	}
	if cache := strings.ToLower(e[partCache]); strings.HasSuffix(cache, "hit") || cache == "true" {
		c.remark(proxyCached, "")
	}
	c.status = readStatus(e[partStatus])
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
