package recorded

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input"
)

// log reads one access log. Each line may have another format, as the output of a Pod mixes them.
type log struct {
	traffic *Traffic
	clock   clock
	table   *table // nil: no line has named columns
	// live is nil unless the log is that of a live Pod.
	live   *Live
	doubts *doubts
	// fields and words are those of the last line.
	fields []field
	words  []lineWord

	calls, unreadable int64
	// problem is that of the first line that gave no call, or of the first with fields.
	problem error
	// held lines wait for the others of their batch.
	held      []*mention
	heldBytes int
	// awaitsStatus is true once a line has had a request without one.
	awaitsStatus bool
}

func newLog(t *Traffic) *log { return &log{traffic: t, doubts: new(doubts)} }

func (l *log) readLines(in *bufio.Reader) error {
	for n := int64(1); ; n++ {
		line, err := in.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			if l.calls == 0 { // it is no log, and may have no end
				return fmt.Errorf("line %d: %w", n, input.TooLargeError{Limit: maxLine})
			}
			l.refuse(n, errors.New("is over 1 MiB long"))
			for line = nil; errors.Is(err, bufio.ErrBufferFull); {
				_, err = in.ReadSlice('\n')
			}
		}
		// A log that was emptied while it was open begins with zeros. Joined files have a byte order mark each.
		if line = bytes.TrimRight(bytes.TrimLeft(line, "\x00\ufeff "), " \t\r\n"); len(line) > 0 {
			l.takeIfText(n, line)
		}
		if err == io.EOF {
			return l.end()
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", n, err)
		}
	}
}

// readEntries reads JSON objects that span lines, in arrays or one after the other.
func (l *log) readEntries(from io.Reader, inArray bool) error {
	in, n := newStream(from), int64(0)
	one := func() error {
		n++
		var object json.RawMessage
		err := in.Decode(&object)
		if err == nil && len(object) > maxLine {
			l.refuse(n, errors.New("is over 1 MiB long"))
		} else if err == nil {
			l.takeIfText(n, object)
		}
		return err
	}
	read := one
	if inArray {
		read = func() error { return eachElement(in, one) }
	}
	if err := eachValue(in, read); err != nil {
		return fmt.Errorf("JSON entry %d: %w", max(n, 1), err)
	}
	return l.end()
}

// takeIfText takes a line, or counts the line as unreadable if it is no valid text. A client can put stray bytes into a
// log, so one such line must not stop the others. The log of a live Pod was never saved, so all its lines are taken.
func (l *log) takeIfText(n int64, line []byte) {
	if notText, is := errors.AsType[input.NotTextError](input.CheckText(line)); is && l.live == nil {
		l.refuse(n, notTextLine{notText.Reason})
		return
	}
	l.take(n, string(line))
}

// notTextLine is the problem of a line that is no valid text.
type notTextLine struct{ reason string }

func (e notTextLine) Error() string { return "is " + e.reason }

func (l *log) take(n int64, line string) {
	if line[0] == '#' && l.traffic.pattern == nil {
		l.table = cmp.Or(l.traffic.fields.tableOf(line), l.table)
		return
	}
	if strings.Contains(line, "\x1b") {
		line = colours.ReplaceAllLiteralString(line, "")
	}
	bare, stamp := cutPrefix(line)
	var m mention
	err := l.readLine(&m, line, bare, 0)
	if err != nil && l.calls == 0 && l.table == nil && n <= 20 && !strings.HasPrefix(bare, "{") {
		if l.table = l.traffic.fields.tableOf(line); l.table != nil {
			return
		}
	}
	if err == nil {
		l.calls++
		l.awaitsStatus = l.awaitsStatus || m.status == 0
	} else if !l.awaitsStatus || l.traffic.pattern != nil || !l.readEnding(&m, bare) {
		l.refuse(n, err)
		l.doubt(bare, err)
		return
	}
	if l.live != nil {
		l.live.setTime(&m, stamp)
	}
	if m.at.IsZero() {
		m.at = l.clock.read(stamp)
	}
	m.line = line
	m.settleClient()
	l.hold(m)
}

// doubt takes a line that gave nothing.
func (l *log) doubt(line string, problem error) {
	l.doubts.unread.add(line)
	l.words = appendWords(l.words[:0], line)
	isSuspect := looksLikeRequest(l.words)
	switch {
	case isErrorOfNginx(line), strings.Contains(line, "OPTIONS * "): // Apache wakes its processes with OPTIONS *
		isSuspect = false
	case errors.Is(problem, errRoutePattern): // a list of the routes has no status
		status, numbers := statusAmong(l.words, 0, 0)
		isSuspect = status != 0 || hasStatusAmong(numbers)
	}
	if isSuspect {
		l.doubts.suspects.add(line)
	}
}

func (l *log) refuse(n int64, err error) {
	l.unreadable++
	if l.problem == nil || errors.As(err, &missingField{}) && !errors.As(l.problem, &missingField{}) && l.calls == 0 {
		l.problem = fmt.Errorf("line %d %w", n, err)
	}
}

func (l *log) end() error {
	l.settle(len(l.held))
	if l.calls > 0 && l.live == nil {
		l.noteDoubts()
	}
	missing, lacksField := errors.AsType[missingField](l.problem)
	switch {
	case l.calls == 0 && l.problem == nil:
		return noCallError{errors.New("it is empty")}
	case l.calls == 0 && errors.As(l.problem, &notTextLine{}):
		return l.problem
	case l.calls == 0 && lacksField:
		return noCallError{fmt.Errorf("no call can be read: %w", missing.withFields(l.problem))}
	case l.calls == 0 && l.traffic.pattern != nil:
		return noCallError{fmt.Errorf("no call can be read: %w", l.problem)}
	case l.calls == 0:
		return noCallError{fmt.Errorf("no call can be read: %w. Give an access log, a HAR file, an OpenAPI document or curl commands. "+
			"For a log in a format of your own, describe a line, as in --pattern %s%s",
			l.problem, patternExample, l.sample())}
	case l.problem != nil:
		l.traffic.unreadable.total += l.unreadable
		l.traffic.unreadable.name(fmt.Sprintf("%s (%s)", filepath.Base(l.traffic.file), l.problem), 1)
	}
	return nil
}

// sample ends an error with a line that looks like a request, if there is one.
func (l *log) sample() string {
	if l.doubts.suspects.lines == 0 {
		return ""
	}
	return "\n  " + l.doubts.notUnderstood()
}

// noteDoubts adds them to the notes of a recording.
func (l *log) noteDoubts() {
	said := l.doubts.ofCounting()
	if text := l.doubts.notUnderstood(); text != "" {
		said = append(said, text+". Describe such lines with --field or --pattern")
	}
	if l.doubts.repeated > 0 {
		further := units.Count(l.doubts.repeated, "further line")
		said = append(said, "each call counts once, and not the "+further+" about them")
	}
	for _, text := range said {
		l.traffic.remarks.of(aboutLogs).nameWhole(filepath.Base(l.traffic.file)+": "+text, 1)
	}
}
