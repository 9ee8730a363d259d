package recorded

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// monthFirst is the one spelling that is a guess; the day may come first.
const monthFirst = "1/2/2006"

// layouts of a date and time. Each may have a fraction of a second, and one of zones after it. Without a zone it is UTC: only
// the time between calls matters.
var (
	layouts = []string{"2/Jan/2006:15:04:05", "2006-01-02T15:04:05", "2006-1-2 15:04:05", "2006/1/2 15:04:05", "2006/01/02 - 15:04:05",
		"2006.01.02 15:04:05", "2006-01-02:15:04:05", "20060102T150405", "2/Jan/2006 15:04:05", "2-Jan-2006 15:04:05", "2 Jan 2006 15:04:05",
		"Mon, 2 Jan 2006 15:04:05", "Mon Jan 2 15:04:05 2006", "Jan 2, 2006 @ 15:04:05", "Jan 2, 2006 15:04:05", "Jan 2, 2006 3:04:05 PM",
		"2006-1-2 3:04:05 PM", "2.1.2006 15:04:05", "2-1-2006 15:04:05", monthFirst + " 15:04:05", monthFirst + " 3:04:05 PM", monthFirst + ", 3:04:05 PM",
		"2/1/2006 15:04:05", "2/1/2006, 15:04:05", "Jan 2 15:04:05"}
	zones = []string{" Z0700", "Z07:00", "", "Z0700", " Z07:00", "Z07", " MST", " -0700 MST"}
)

// timeInText finds what one of layouts may read.
var timeInText = regexp.MustCompile(`(?:\d{1,4}[-/.](?:\d\d?|[A-Za-z]{3})[-/.]\d{1,4}(?:[T: ]| - |, )|(?:[A-Z][a-z]{2}, )?\d\d? [A-Z][a-z]{2} \d{4} |\b[A-Z][a-z]{2} +\d\d? )` +
	`\d\d?:\d\d:\d\d(?:[.,]\d+)?(?: [AP]M|Z| ?[+-]\d\d:?\d\d\b)?`)

// clock reads times. It remembers the last one, as the lines of a log are alike.
type clock struct {
	layout, text string
	at           time.Time
}

// read takes one of layouts, or the seconds, milliseconds, microseconds or nanoseconds since 1970. The zero time: it is neither.
func (c *clock) read(text string) time.Time {
	text = strings.Trim(text, "[] ")
	if text == c.text {
		return c.at
	}
	if len(text) < 9 || len(text) > 50 {
		return time.Time{}
	}
	at := c.parse(text)
	if at.Year() == 0 { // as in syslog
		at = at.AddDate(2000, 0, 0)
	}
	c.text, c.at = text, at
	return at
}

func (c *clock) parse(text string) time.Time {
	if !strings.ContainsAny(text, ":T") {
		seconds, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
		for range 3 {
			if seconds > 1e11 {
				seconds /= 1000
			}
		}
		if err == nil && 9e8 < seconds && seconds < 4e9 { // 1998 to 2096
			return time.Unix(int64(seconds), 0)
		}
		return time.Time{}
	}
	text = strings.ToUpper(text) // for T, Z and PM; Go reads months in any case
	if at, err := time.Parse(c.layout, text); err == nil {
		return at
	}
	for _, layout := range layouts {
		for _, zone := range zones {
			if at, err := time.Parse(layout+zone, text); err == nil {
				c.layout = layout + zone
				return at
			}
		}
	}
	return time.Time{}
}

// guessed reports whether the last date was read as month/day, and could be day/month too.
func (c *clock) guessed() bool {
	return strings.HasPrefix(c.layout, monthFirst) && c.at.Day() <= 12 && c.at.Day() != int(c.at.Month())
}

// find reads the first time in a line that is not in its target.
func (c *clock) find(line, target string) time.Time {
	if strings.Contains(target, ":") {
		line = strings.Replace(line, target, "", 1)
	}
	if strings.Count(line, ":") < 2 {
		return time.Time{}
	}
	return c.read(timeInText.FindString(line))
}
