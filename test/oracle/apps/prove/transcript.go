package main

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
)

// transcript writes each line with the seconds since the start, and answers the questions in it.
type transcript struct {
	to, keys io.Writer
	began    time.Time
	line     []byte
	app      catalog.App
	// failed is the first error. Write hides it, because plimsoll would block if nobody read on.
	failed error
}

func (t *transcript) Write(text []byte) (int, error) {
	for _, b := range text {
		switch b {
		case '\r':
		case '\n':
			t.endLine()
		default:
			t.line = append(t.line, b)
			if keys := t.answer(t.line); keys != "" {
				fmt.Fprint(t.keys, keys)
			}
		}
	}
	return len(text), nil
}

func (t *transcript) endLine() {
	if _, err := fmt.Fprintf(t.to, "%7.1f  %s\n", time.Since(t.began).Seconds(), t.line); t.failed == nil {
		t.failed = err
	}
	t.line = t.line[:0]
}

func (t *transcript) flush() error {
	if len(t.line) > 0 {
		t.endLine()
	}
	return t.failed
}

// answer is empty unless the line ends as one of the questions that the user answers.
func (t *transcript) answer(line []byte) string {
	switch {
	case bytes.HasSuffix(line, []byte("[y/N] ")), bytes.HasSuffix(line, []byte("[Y/n] ")):
		return "y\n"
	case bytes.HasSuffix(line, []byte("together? [not known] ")):
		return fmt.Sprintln(2 * t.app.Rate)
	case bytes.HasSuffix(line, []byte("] ")) && bytes.Contains(line, []byte("What is the peak rate")):
		return "\n"
	case bytes.HasSuffix(line, []byte("] ")) && bytes.Contains(line, []byte("Which paths")):
		return strings.Join(t.app.UsualPaths(), " ") + "\n"
	}
	return ""
}
