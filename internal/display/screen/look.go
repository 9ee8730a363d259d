// Package screen draws what happens now on a whole terminal. Its models take events and return frames: they read no clock, file or
// network, so that a test can compare every frame.
package screen

import (
	"fmt"
	"image/color"
	"math"
	"strings"
	"time"

	"charm.land/bubbles/v2/help"
	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/progress"
	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/reports"
)

const (
	// LeastWidth and LeastHeight are the smallest terminal that a screen fits.
	LeastWidth, LeastHeight = 80, 24
	// notKnown stands for a value that is not known, notSet for a limit that is not set.
	notKnown, notSet = "?", "–"
)

// Shares of a limit from which a bar changes its colour.
const (
	warm = 0.75
	hot  = 0.9
)

var (
	strong = lipgloss.NewStyle().Bold(true)
	faint  = lipgloss.NewStyle().Faint(true)
	good   = lipgloss.NewStyle().Foreground(lipgloss.Green)
	doubt  = lipgloss.NewStyle().Foreground(lipgloss.Yellow)
	bad    = lipgloss.NewStyle().Foreground(lipgloss.Red)
)

// Style is that of reports, for text that is drawn there.
func style(role reports.Role, text string) string {
	return map[reports.Role]lipgloss.Style{reports.Good: good, reports.Bad: bad, reports.Doubt: doubt, reports.Strong: strong, reports.Faint: faint}[role].Render(text)
}

func heat(share float64) color.Color {
	switch {
	case share >= hot:
		return lipgloss.Red
	case share >= warm:
		return lipgloss.Yellow
	}
	return lipgloss.Cyan
}

// bar is empty if share is not known.
func bar(share *float64, width int) string {
	if share == nil {
		return strings.Repeat(" ", width)
	}
	b := progress.New(progress.WithWidth(width), progress.WithoutPercentage(), progress.WithFillCharacters('━', '─'), progress.WithColors(heat(*share)))
	b.EmptyColor = lipgloss.BrightBlack
	return b.ViewAs(min(*share, 1))
}

// of returns part over whole; nil if one is not known or not set.
func of(part *float64, whole float64) *float64 {
	if part == nil || whole <= 0 {
		return nil
	}
	return new(*part / whole)
}

// percent has at most four characters.
func percent(share *float64) string {
	return orNotKnown(share, func(x float64) string { return fmt.Sprintf("%.0f%%", min(x*100, 999)) })
}

func orNotKnown[T any](x *T, text func(T) string) string { return units.Or(x, text, notKnown) }

func right(text string, width int) string {
	return strings.Repeat(" ", max(0, width-ansi.StringWidth(text))) + text
}

func left(text string, width int) string {
	text = ansi.Truncate(text, width, "…")
	return text + strings.Repeat(" ", max(0, width-ansi.StringWidth(text)))
}

// apart puts one text at each end of a line.
func apart(a, b string, width int) string {
	return left(a, width-ansi.StringWidth(b)-1) + " " + b
}

func rule(width int) string { return faint.Render(strings.Repeat("─", width)) }

// frame cuts lines to the size of the terminal, and keeps the last line at its bottom.
func frame(lines []string, last string, width, height int) string {
	all := make([]string, height)
	copy(all[:height-1], lines)
	all[height-1] = last
	for i := range all {
		all[i] = ansi.Truncate(all[i], width, "…")
	}
	return strings.Join(all, "\n")
}

func small(width, height int) bool { return width < LeastWidth || height < LeastHeight }

// tooSmall is the frame of a terminal that was made smaller than a screen needs.
func tooSmall(width, height int) string {
	return frame(nil, fmt.Sprintf("needs %d columns and %d lines", LeastWidth, LeastHeight), width, height)
}

func keys(width int, all ...key.Binding) string {
	h := help.New()
	h.SetWidth(width)
	h.ShortSeparator = " · "
	h.Styles.ShortKey, h.Styles.ShortDesc, h.Styles.ShortSeparator = strong, faint, faint
	return h.ShortHelpView(all)
}

func bind(shown, does string, names ...string) key.Binding {
	return key.NewBinding(key.WithKeys(names...), key.WithHelp(shown, does))
}

// value of a chart at one instant; it holds since the one before. nil: not known.
type value struct {
	at time.Time
	of *float64
}

// chart draws the values of the time before end as columns, from 0 to top. What is not known stays empty.
func chart(values []value, end time.Time, span time.Duration, top float64, width, height int, colour lipgloss.Style) []string {
	levels := make([]int, width)
	for i := range levels {
		from := end.Add(-span + span*time.Duration(i)/time.Duration(width))
		if x := largest(values, from, from.Add(span/time.Duration(width))); x != nil && top > 0 {
			levels[i] = min(max(int(math.Round(*x/top*float64(8*height))), 1), 8*height)
		}
	}
	lines := make([]string, height)
	for row := range lines {
		var b strings.Builder
		for _, level := range levels {
			b.WriteRune([]rune(" ▁▂▃▄▅▆▇█")[min(max(level-8*(height-1-row), 0), 8)])
		}
		lines[row] = colour.Render(b.String())
	}
	return lines
}

// largest is that of the values that hold between two instants; nil: none is known.
func largest(values []value, from, to time.Time) *float64 {
	var most *float64
	for i, v := range values {
		if v.of == nil || !v.at.After(from) || i > 0 && !values[i-1].at.Before(to) || i == 0 && v.at.After(to) {
			continue
		}
		if most == nil || *v.of > *most {
			most = v.of
		}
	}
	return most
}
