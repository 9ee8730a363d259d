package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"

	"github.com/plimsoll/plimsoll/reports"
)

// terminal shows progress: one live line that is redrawn, and lines that stay. Without a terminal there is a heartbeat
// instead of the live line.
type terminal struct {
	out   io.Writer
	color bool
	// width in columns; 0: no terminal.
	width int
	quiet bool
	// drawn: a live line is on the screen; beat: the last heartbeat.
	drawn bool
	beat  time.Time
}

// eraseLine takes the live line off the screen.
const eraseLine = "\r\x1b[2K"

// heartbeat is the time between lines during a long trial without a terminal.
const heartbeat = 30 * time.Second

// newTerminal expects NO_COLOR and --color in s.Color.
func newTerminal(out io.Writer, s settings, lookupEnv func(string) (string, bool)) *terminal {
	t := &terminal{out: out, quiet: s.Quiet}
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		if kind, _ := lookupEnv("TERM"); kind != "dumb" {
			t.width, _, _ = term.GetSize(int(f.Fd()))
			t.color = s.Color != "never"
		}
	}
	t.color = t.color || s.Color == "always"
	return t
}

// live redraws the live line. Without a terminal, now decides if a heartbeat is due.
func (t *terminal) live(now time.Time, line string) {
	switch {
	case t.quiet:
	case t.width > 0:
		fmt.Fprint(t.out, eraseLine+ansi.Truncate(line, t.width-1, "…"))
		t.drawn = true
	case t.beat.IsZero():
		t.beat = now
	case now.Sub(t.beat) >= heartbeat:
		fmt.Fprintln(t.out, folded(line))
		t.beat = now
	}
}

// logColumns is the width of a progress line in a log.
const logColumns = 120

// folded breaks a progress line between its parts.
func folded(line string) string {
	if ansi.StringWidth(line) <= logColumns {
		return line
	}
	const indent = "     "
	at := strings.LastIndex(line[:logColumns], "  ")
	if at <= len(indent) {
		return ansi.Wordwrap(line, logColumns, "")
	}
	return line[:at] + "\n" + folded(indent+strings.TrimLeft(line[at:], " "))
}

// keep writes lines that stay.
func (t *terminal) keep(lines ...string) {
	if t.quiet {
		return
	}
	t.erase()
	fmt.Fprintln(t.out, t.wrap(strings.Join(lines, "\n")))
	t.beat = time.Time{}
}

// hanging indents the rest of a broken line.
const hanging = "     "

// wrap breaks lines between words at the width of the terminal. Without a terminal they stay whole.
func (t *terminal) wrap(text string) string {
	if t.width <= 4*len(hanging) {
		return text
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if ansi.StringWidth(line) > t.width {
			lines[i] = strings.ReplaceAll(ansi.Wordwrap(line, t.width-len(hanging), ""), "\n", "\n"+hanging)
		}
	}
	return strings.Join(lines, "\n")
}

func (t *terminal) erase() {
	if t.drawn {
		fmt.Fprint(t.out, eraseLine)
		t.drawn = false
	}
}

// style colours text by its role. The words alone carry the meaning.
func (t *terminal) style(role reports.Role, text string) string {
	if !t.color {
		return text
	}
	style := lipgloss.NewStyle()
	switch role {
	case reports.Good:
		style = style.Foreground(lipgloss.Green)
	case reports.Bad:
		style = style.Foreground(lipgloss.Red)
	case reports.Doubt:
		style = style.Foreground(lipgloss.Yellow)
	case reports.Strong:
		style = style.Bold(true)
	case reports.Faint:
		style = style.Faint(true)
	}
	return style.Render(text)
}

// notice prints what the user has to know, also with --quiet.
func (a *app) notice(text string) {
	if a.stage != nil {
		printLines(a.stage, text)
		return
	}
	printLines(a.Err, text)
}
