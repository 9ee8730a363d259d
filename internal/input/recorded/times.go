package recorded

import (
	"regexp"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/input"
)

// timeInText finds what a clock may read.
var timeInText = regexp.MustCompile(`(?:\d{1,4}[-/.](?:\d\d?|[A-Za-z]{3})[-/.]\d{1,4}(?:[T: ]| - |, )|(?:[A-Z][a-z]{2}, )?\d\d? [A-Z][a-z]{2} \d{4} |\b[A-Z][a-z]{2} +\d\d? )` +
	`\d\d?:\d\d:\d\d(?:[.,]\d+)?(?: [AP]M|Z| ?[+-]\d\d:?\d\d\b)?`)

// clock reads the times of a log. Without a zone they are UTC: only the time between calls matters.
type clock struct{ times input.Times }

// read returns the zero time for a text that is no time.
func (c *clock) read(text string) time.Time {
	if text = strings.Trim(text, "[] "); len(text) < 9 || len(text) > 50 {
		return time.Time{}
	}
	c.times.AnyZone = true
	if strings.Contains(text[:3], "-") && input.HasDayAndMonth(text) { // nobody logs the month first with dashes
		c.times.DayFirst = true
	}
	if at, ok := c.times.Read(text); ok {
		return at
	}
	if input.HasDayAndMonth(text) { // a 13th month shows that the order is the other one
		swapped := input.Times{AnyZone: true, DayFirst: !c.times.DayFirst}
		if at, ok := swapped.Read(text); ok {
			c.times = swapped
			return at
		}
	}
	return time.Time{}
}

// guessed reports whether the last date was read as month/day, and could be day/month too.
func (c *clock) guessed() bool { return c.times.Ambiguous && !c.times.DayFirst }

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
