package document

import (
	"slices"
	"strings"

	"charm.land/lipgloss/v2"
	"charm.land/lipgloss/v2/table"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Style colours text and must not change its width. nil: no colours.
type Style func(role Role, text string) string

// Apply returns the text in the colour of its role. It also makes the text harmless.
func (s Style) Apply(role Role, text string) string {
	if text = printable.Line(text); s == nil || text == "" {
		return text
	}
	return s(role, text)
}

// columns is the width that a result keeps to, unless it has trouble to tell.
const columns = 100

// Text draws all but the details for a terminal. It wraps only warnings: other lines may hold a command.
func (d Document) Text(style Style) string {
	d.Details = nil
	return d.Verbose(style)
}

// Verbose draws the details too. The next command stays at the end, where the eye is.
func (d Document) Verbose(style Style) string {
	verdict := style.Apply(Strong, d.Verdict)
	if d.Extent != "" && lipgloss.Width(d.Verdict+" · "+d.Extent) <= columns {
		verdict += style.Apply(Faint, " · "+d.Extent)
	}
	parts := []string{line(style.Apply(Doubt, d.Banner)), line(verdict) + lines(d.Why) + tablesText(d.Tables, style)}
	end := wrapped(d.Pods) + lines(d.Facts) + wrapped(d.Safety) + warningsText(d.Warnings, style)
	if len(d.Details) > 0 {
		parts, end = append(parts, end), ""
	}
	for _, s := range d.Details {
		parts = append(parts, s.text(style))
	}
	end += stepsText(d.Next, style, columns)
	if len(parts) == 2 && len(withRows(d.Tables)) == 0 { // a few sentences need no gap
		parts[1], end = parts[1]+end, ""
	}
	return strings.Join(slices.DeleteFunc(append(parts, end), func(part string) bool { return part == "" }), "\n")
}

func (s Section) text(style Style) string {
	text := line(style.Apply(Strong, s.Title)) + lines(s.Lines) + warningsText(s.Warnings, style)
	tables := tablesText(s.Tables, style)
	if len(s.Lines)+len(s.Warnings) == 0 {
		tables = strings.TrimPrefix(tables, "\n")
	}
	text += tables
	for _, c := range s.Code {
		text += line(style.Apply(Faint, "# "+c.Label)) + lines(strings.Split(strings.TrimSuffix(c.Text, "\n"), "\n"))
	}
	return text
}

// line is empty if the text is.
func line(text string) string {
	if text == "" {
		return ""
	}
	return text + "\n"
}

func lines(all []string) (text string) {
	for _, l := range all {
		text += line(printable.Line(l))
	}
	return text
}

func warningsText(all []Warning, style Style) (text string) {
	for _, w := range all {
		text += w.Wrapped(style)
	}
	return text
}

// Wrapped draws the warning for a terminal.
func (w Warning) Wrapped(style Style) string { return w.wrapped(style, columns) }

func (w Warning) wrapped(style Style, width int) string {
	word := string(w.Level) + ": "
	var all []string
	for _, text := range append([]string{w.Text}, w.More...) {
		all = append(all, wrap(printable.Line(text), width-len(word))...)
	}
	return style.Apply(w.Level.role(), word) + strings.Join(all, "\n"+strings.Repeat(" ", len(word))) + "\n"
}

// wrap breaks only at spaces. Lip Gloss also breaks at hyphens, which splits flags and the names of Pods.
func wrap(text string, width int) (all []string) {
	for word := range strings.SplitSeq(text, " ") {
		if last := len(all) - 1; last >= 0 && lipgloss.Width(all[last]+" "+word) <= width {
			all[last] += " " + word
		} else if word != "" {
			all = append(all, word)
		}
	}
	for i := range all {
		all[i] = strings.TrimRight(all[i], " ")
	}
	return all
}

// NextText is the end of a document alone.
func NextText(all []Step) string { return stepsText(all, nil, widest) }

func stepsText(all []Step, style Style, width int) (text string) {
	word := "Next: "
	for _, s := range all {
		gap := "   "
		if lipgloss.Width(word+s.Command+gap+"# "+s.Text) > width {
			gap = "\n" + strings.Repeat(" ", len(word))
		}
		if text += word; s.Command != "" {
			text += style.Apply(Strong, s.Command) + gap + "# " // a comment, so that all of it can be pasted
		}
		text, word = text+printable.Line(s.Text)+"\n", "Then: "
	}
	return text
}

// tablesText has an empty line before each table.
func tablesText(all []Table, style Style) (text string) {
	for _, t := range withRows(all) {
		text += "\n" + t.Text(style)
	}
	return text
}

// Text draws the table for a terminal. The lines of a cell become rows.
func (t Table) Text(style Style) string {
	drawn := table.New().Border(lipgloss.HiddenBorder()).BorderTop(false).BorderBottom(false).BorderLeft(false).
		BorderRight(false).BorderHeader(false).Wrap(false).StyleFunc(func(_, column int) lipgloss.Style {
		cell := lipgloss.NewStyle().PaddingRight(1)
		if t.isAmount(column) {
			cell = cell.Align(lipgloss.Right)
		}
		return cell
	})
	head := lists.Map(t.Head, func(h string) string { return style.Apply(Faint, strings.ToUpper(h)) })
	for i := range t.Rows {
		drawn.Rows(t.linesOf(i, style)...)
	}
	text := line(style.Apply(Strong, t.Title))
	for row := range strings.SplitSeq(drawn.Headers(head...).Render(), "\n") {
		text += strings.TrimRight(row, " ") + "\n"
	}
	return text + line(style.Apply(Faint, t.Note))
}

func (t Table) linesOf(row int, style Style) (rows [][]string) {
	for column, text := range t.Rows[row] {
		for i, part := range strings.Split(text, "\n") {
			if i == len(rows) {
				rows = append(rows, make([]string, len(t.Rows[row])))
			}
			rows[i][column] = printable.Line(part)
			if role, marked := t.roles[cell{row, column}]; marked {
				rows[i][column] = style.Apply(role, part)
			}
		}
	}
	return rows
}
