package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/redact"
)

// printLines prints text that others may have written, e.g. an API server: it shows control characters instead of
// sending them to the terminal. Tabs become spaces. Without a scenario file, secrets are known only by their names.
func printLines(w io.Writer, text string) {
	for line := range strings.Lines(redact.New(nil).Text(text)) {
		line = strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "    ")
		fmt.Fprintln(w, printable.Line(line))
	}
}

// muted protects the streams in GitHub Actions, whose runner takes some lines for commands.
func (s streams) muted(lookupEnv func(string) (string, bool)) streams {
	if in, _ := lookupEnv("GITHUB_ACTIONS"); in == "true" {
		s.Out, s.Err = &mute{to: s.Out, blank: true}, &mute{to: s.Err, blank: true}
	}
	return s
}

// unmuted is the writer for real commands and for what is no text.
func unmuted(w io.Writer) io.Writer {
	if m, ok := w.(*mute); ok {
		return m.to
	}
	return w
}

// mute breaks commands of GitHub's runner by a space: "::" after nothing but white space in its line, and "##["
// anywhere (https://github.com/actions/runner/blob/main/src/Runner.Common/ActionCommand.cs). A line ends at \n or \r.
type mute struct {
	to io.Writer
	// blank: the line has only white space so far; colon: and then one ":".
	blank, colon bool
	// hashes counts the "#" directly before.
	hashes int
}

// Write returns the count of bytes of text, without the spaces it adds.
func (m *mute) Write(text []byte) (int, error) {
	var b strings.Builder
	for _, c := range text {
		if m.colon && c == ':' || m.hashes >= 2 && c == '[' {
			b.WriteByte(' ')
		}
		b.WriteByte(c)
		m.after(c)
	}
	if _, err := io.WriteString(m.to, b.String()); err != nil {
		return 0, err
	}
	return len(text), nil
}

// after moves on by one byte. Bytes above ASCII count as white space, since some of them are.
func (m *mute) after(c byte) {
	m.colon = m.blank && c == ':'
	switch {
	case c == '\n' || c == '\r':
		m.blank = true
	case c > ' ' && c < 0x7f:
		m.blank = false
	}
	if c == '#' {
		m.hashes++
	} else {
		m.hashes = 0
	}
}
