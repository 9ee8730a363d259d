package input

import (
	"cmp"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Times reads the times of one log or column, as programs and spreadsheets write them. The zero value is for a log in UTC.
type Times struct {
	// Zone is that of times that name none; nil: UTC.
	Zone *time.Location
	// DayFirst reads 01/02/2026 as the first of February. A date with dots is always read so.
	DayFirst bool
	// AnyZone lets the name of a zone pass whose offset is not known.
	AnyZone bool
	// Table also accepts a date alone, a time without seconds, and a spreadsheet's count of days. Each date needs its year then.
	Table bool

	// Zoneless is set once a time has named no zone.
	Zoneless bool
	// Ambiguous is set while day and month of the last date could be swapped.
	Ambiguous bool

	// last is the last time without a zone.
	last time.Time
	// minute is that of the last text, of which head and tail are what stands around the seconds. Most lines of a log share it.
	minute     time.Time
	head, tail string
}

// timeShape has the date, hours, minutes, seconds, the year if it comes last, AM or PM, and the zone.
var timeShape = regexp.MustCompile(`^(?:[A-Z]{3,9},? )??(\d{1,4}[-/.]\d\d?[-/.]\d{1,4}|\d\d?[-/ ][A-Z]{3,9}[-/ ]\d{2,4}|[A-Z]{3,9} \d\d?(?:,? \d{4})?)` +
	`(?:(?:T|:|,? |,? @ |,? AT | - )(\d\d?):(\d\d)(?::(\d\d(?:[.,]\d+)?))?( \d{4})? ?([AP]M)? ?(Z|(?:UTC|GMT)?[+-]\d\d?(?::?\d\d)?|[A-Z]{3,5})?(?: [A-Z]{3,5}| [+-]\d{2,4})?)?$`)

var (
	withoutMarks = regexp.MustCompile(`^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)`)
	eitherOrder  = regexp.MustCompile(`^\d\d?[-/]\d\d?[-/]`)
	dateMarks    = strings.NewReplacer("/", " ", "-", " ", ".", " ", ",", "")
)

// HasDayAndMonth is true for a text that begins like 01/02/2026, where only DayFirst tells which is which.
func HasDayAndMonth(text string) bool { return eitherOrder.MatchString(text) }

// Read also takes seconds since 1970, or thousandths of them and less.
func (t *Times) Read(text string) (_ time.Time, ok bool) {
	if at, same := t.inSameMinute(text); same {
		return at, true
	}
	if n, isNumber := Decimal(text); isNumber {
		return t.counted(n)
	}
	given := text
	t.head = ""
	text = withoutMarks.ReplaceAllString(strings.ToUpper(strings.Join(strings.Fields(text), " ")), "$1-$2-$3 $4:$5:$6")
	parts := timeShape.FindStringSubmatch(text)
	if parts == nil || parts[4] == "" && !t.Table {
		return time.Time{}, false
	}
	date, ok := t.date(parts[1] + parts[5])
	hours, _ := strconv.Atoi(parts[2]) // a missing part is 0
	minutes, _ := strconv.Atoi(parts[3])
	seconds, _ := secondsOf(parts[4])
	if parts[6] != "" {
		hours %= 12
	}
	if parts[6] == "PM" {
		hours += 12
	}
	if !ok || hours > 24 || minutes > 59 || seconds >= 61*time.Second {
		return time.Time{}, false
	}
	at, ok := t.inZone(date.Add(time.Duration(60*hours+minutes)*time.Minute+seconds), parts[7])
	if ok && t.zone() == time.UTC { // elsewhere a minute may come twice
		t.remember(given, parts[2]+":"+parts[3]+":", parts[4], at.Add(-seconds))
	}
	return at, ok
}

func (t *Times) zone() *time.Location { return cmp.Or(t.Zone, time.UTC) }

// remember splits text at the seconds, which follow clock.
func (t *Times) remember(text, clock, seconds string, minute time.Time) {
	if before, after, found := strings.Cut(text, clock+seconds); found && seconds != "" && !strings.Contains(text[len(before)+1:], clock+seconds) {
		t.head, t.tail, t.minute = before+clock, after, minute
	}
}

func (t *Times) inSameMinute(text string) (time.Time, bool) {
	rest, begins := strings.CutPrefix(text, t.head)
	rest, ends := strings.CutSuffix(rest, t.tail)
	if t.head == "" || !begins || !ends {
		return time.Time{}, false
	}
	seconds, ok := secondsOf(rest)
	return t.minute.Add(seconds), ok && seconds < 61*time.Second
}

// secondsOf reads two digits, with or without a fraction.
func secondsOf(text string) (time.Duration, bool) {
	whole, fraction, parted := strings.Cut(strings.Replace(text, ",", ".", 1), ".")
	if len(whole) != 2 || parted && fraction == "" || strings.Trim(whole, "0123456789")+strings.Trim(fraction, "0123456789") != "" {
		return 0, false
	}
	seconds, _ := strconv.Atoi(whole) // both are digits
	nanoseconds, _ := strconv.Atoi((fraction + "000000000")[:9])
	return time.Duration(seconds)*time.Second + time.Duration(nanoseconds), true
}

// Decimal reads a plain number with a point or a comma.
func Decimal(text string) (_ float64, ok bool) {
	if strings.Contains(text, ":") { // most times have one, and failing is slow
		return 0, false
	}
	n, err := strconv.ParseFloat(strings.Replace(strings.TrimSpace(text), ",", ".", 1), 64)
	return n, err == nil
}

// date is midnight in UTC.
func (t *Times) date(text string) (time.Time, bool) {
	layouts := []string{"2006 1 2", "1 2 2006", "1 2 06", "2 Jan 2006", "2 January 2006", "2 Jan 06", "Jan 2 2006", "January 2 2006"}
	if t.DayFirst || strings.Contains(text, ".") {
		layouts[1], layouts[2] = "2 1 2006", "2 1 06"
	}
	words := dateMarks.Replace(text)
	if !t.Table && strings.Count(words, " ") == 1 { // syslog has no year
		words += " 2000"
	}
	for _, layout := range layouts {
		if date, err := time.Parse(layout, words); err == nil {
			t.Ambiguous = HasDayAndMonth(text) && date.Day() <= 12 && date.Day() != int(date.Month())
			return date, date.Year() >= 1970 && date.Year() < 2200
		}
	}
	return time.Time{}, false
}

// inZone is the instant at which the clocks of zone showed wall.
func (t *Times) inZone(wall time.Time, zone string) (time.Time, bool) {
	switch {
	case zone == "":
		return t.local(wall), true
	case zone == "Z" || zone == "UTC" || zone == "GMT":
		return wall, true
	case strings.ContainsAny(zone, "+-"):
		digits := strings.ReplaceAll(strings.TrimLeft(zone, "UTCGM"), ":", "")
		if len(digits)%2 == 0 { // GMT+1
			digits = digits[:1] + "0" + digits[1:]
		}
		offset, err := time.Parse("-0700", (digits + "00")[:5])
		_, seconds := offset.Zone()
		return wall.Add(-time.Duration(seconds) * time.Second), err == nil
	}
	const layout = time.DateTime + ".999999999"
	known := t.zone()
	if t.AnyZone { // this machine may know its summer time
		known = cmp.Or(t.Zone, time.Local)
	}
	at, err := time.ParseInLocation(layout+" MST", wall.Format(layout)+" "+zone, known)
	return at, err == nil && (t.AnyZone || at.Location() == t.zone())
}

// local is inZone for t.Zone. If its clocks showed wall twice, it is the first instant that comes after the time before.
func (t *Times) local(wall time.Time) time.Time {
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), t.zone())
	for _, shift := range []time.Duration{-time.Hour, 0, time.Hour} {
		if other := at.Add(shift); other.Hour() == at.Hour() && other.After(t.last) {
			at = other
			break
		}
	}
	t.Zoneless, t.last = true, at
	return at
}

// counted reads a time that is one number. A spreadsheet counts the days since 1900.
func (t *Times) counted(n float64) (time.Time, bool) {
	t.head, t.Ambiguous = "", false
	if t.Table && 36526 <= n && n < 73050 { // 2000 to 2100
		return t.local(time.Unix(int64(math.Round((n-25569)*86400)), 0).UTC()), true
	}
	for range 3 {
		if n > 1e11 {
			n /= 1000
		}
	}
	return time.Unix(int64(n), 0), 9e8 < n && n < 4e9 // 1998 to 2096
}
