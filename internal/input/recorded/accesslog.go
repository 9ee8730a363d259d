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

	"github.com/plimsoll/plimsoll/internal/input"
)

// log reads one access log. Each line may have another format, as the output of a Pod mixes them.
type log struct {
	traffic *Traffic
	clock   clock
	table   *table // nil: no line has named columns
	fields  []field

	calls, unreadable int64
	// problem is that of the first line that gave no call, or of the first with fields.
	problem error
	// held are the first calls, until it is known whether this log has statuses.
	held                 []call
	decided, hasStatuses bool
}

func newLog(t *Traffic) *log { return &log{traffic: t} }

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
		// A log that was emptied while it was open begins with zeros.
		if line = bytes.TrimRight(bytes.TrimLeft(line, "\x00 "), " \t\r\n"); len(line) > 0 {
			l.take(n, string(line))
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
			l.take(n, string(object))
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

func (l *log) take(n int64, line string) {
	if line[0] == '#' && l.traffic.pattern == nil {
		l.table = cmp.Or(l.traffic.fields.tableOf(line), l.table)
		return
	}
	var c call
	format, err := l.readLine(&c, line, 0)
	if err != nil {
		if l.calls == 0 && l.table == nil && n <= 20 && line[0] != '{' {
			if l.table = l.traffic.fields.tableOf(line); l.table != nil {
				return
			}
		}
		l.refuse(n, err)
		return
	}
	if l.calls++; l.traffic.takes != nil && !l.traffic.takes(&c, line) {
		return
	}
	l.traffic.formats.add(format)
	if l.decided {
		l.add(c)
	} else if l.held = append(l.held, c); len(l.held) == 1000 || len(line) > 4*maxTarget {
		l.decide()
	}
}

func (l *log) refuse(n int64, err error) {
	l.unreadable++
	if l.problem == nil || errors.As(err, &missingField{}) && !errors.As(l.problem, &missingField{}) && l.calls == 0 {
		l.problem = fmt.Errorf("line %d %w", n, err)
	}
}

// decide finds out whether a call without a status is usual in this log. If not, it is the line that announces a call, or
// a message about one.
func (l *log) decide() {
	without := 0
	for _, c := range l.held {
		if c.status == 0 {
			without++
		}
	}
	l.decided, l.hasStatuses = true, without*10 <= len(l.held)*9
	for _, c := range l.held {
		l.add(c)
	}
	l.held = nil
}

func (l *log) add(c call) {
	switch {
	case c.status == 0 && l.hasStatuses:
		c.leftOut, c.unsent = withoutStatus, true
	case c.writes():
		c.leftOut = noBodies
	case c.status == 0:
		c.remark(noStatus, "")
	}
	c.headers = nil
	l.traffic.add(c)
}

func (l *log) end() error {
	if !l.decided {
		l.decide()
	}
	switch {
	case l.calls == 0 && l.problem == nil:
		return noCallError{errors.New("it is empty")}
	case l.calls == 0 && (l.traffic.pattern != nil || errors.As(l.problem, &missingField{})):
		return noCallError{fmt.Errorf("no call can be read: %w", l.problem)}
	case l.calls == 0:
		return noCallError{fmt.Errorf("no call can be read: %w. Give an access log, a HAR file, an OpenAPI document or curl commands. "+
			"For a log in a format of your own, describe a line, as in --pattern %s", l.problem, patternExample)}
	case l.problem != nil:
		l.traffic.unreadable.total += l.unreadable
		first, _, _ := strings.Cut(l.problem.Error(), ";") // a warning has no room for the list of fields
		l.traffic.unreadable.name(fmt.Sprintf("%s (%s)", filepath.Base(l.traffic.file), first), 1)
	}
	return nil
}
