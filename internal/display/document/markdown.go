package document

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Markdown draws the document for a pull request or the summary of a pipeline, with the details folded.
func (d Document) Markdown() string {
	heading := d.Verdict
	if d.Subject != "" && heading != "" {
		heading = d.Subject + ": " + strings.ToLower(heading[:1]) + heading[1:]
	}
	parts := []string{"## " + Escape(heading) + "\n"}
	if d.Banner != "" {
		parts = append(parts, "> **"+Escape(d.Banner)+"**\n")
	}
	parts = slices.Concat(parts, paragraph(d.Why), tablesMarkdown(d.Tables), paragraph(d.Pods), paragraph(d.Facts))
	parts = slices.Concat(parts, paragraph(d.Safety), warningsMarkdown(d.Warnings), stepsMarkdown(d.Next))
	if len(d.Details) > 0 {
		parts = append(parts, "<details><summary>"+strings.TrimSuffix("Details · "+Escape(d.Extent), " · ")+"</summary>\n")
		for _, s := range d.Details {
			parts = append(parts, s.markdown()...)
		}
		parts = append(parts, "</details>\n")
	}
	return strings.Join(parts, "\n")
}

func (s Section) markdown() []string {
	parts := []string{"### " + Escape(s.Title) + "\n"}
	if len(s.Lines) > 0 {
		parts = append(parts, "- "+strings.Join(lists.Map(s.Lines, Escape), "\n- ")+"\n")
	}
	parts = slices.Concat(parts, warningsMarkdown(s.Warnings), tablesMarkdown(s.Tables))
	for _, c := range s.Code {
		parts = append(parts, Escape(c.Label)+":\n", fenced("yaml", c.Text))
	}
	return parts
}

// paragraph is empty without sentences.
func paragraph(sentences []string) []string {
	if text := strings.TrimSpace(strings.Join(lists.Map(sentences, Escape), " ")); text != "" {
		return []string{text + "\n"}
	}
	return nil
}

func warningsMarkdown(all []Warning) (parts []string) {
	for _, w := range all {
		word := cmp.Or(map[Level]string{Error: "Error", Info: "Info"}[w.Level], "Warning")
		parts = append(parts, fmt.Sprintf("> **%s:** %s\n", word, strings.Join(lists.Map(append([]string{w.Text}, w.More...), Escape), "<br>")))
	}
	return parts
}

func stepsMarkdown(all []Step) (parts []string) {
	word := "Next"
	for _, s := range all {
		if s.Command == "" {
			parts = append(parts, fmt.Sprintf("**%s:** %s\n", word, Escape(s.Text)))
		} else {
			parts = append(parts, fmt.Sprintf("**%s:** this command %s.\n", word, Escape(s.Text)), fenced("sh", printable.Line(s.Command)))
		}
		word = "Then"
	}
	return parts
}

func tablesMarkdown(all []Table) []string { return lists.Map(withRows(all), Table.Markdown) }

// Markdown draws the table.
func (t Table) Markdown() string {
	row := func(cells []string) string { return "| " + strings.Join(cells, " | ") + " |\n" }
	rule := slices.Repeat([]string{"---"}, len(t.Head))
	for column := range rule {
		if t.isAmount(column) {
			rule[column] = "--:"
		}
	}
	text := row(lists.Map(t.Head, Escape)) + row(rule)
	for _, cells := range t.Rows {
		cells = slices.Clone(cells)
		for i := range cells {
			cells[i] = Escape(strings.ReplaceAll(cells[i], "\n", "; "))
		}
		text += row(cells)
	}
	if t.Title != "" {
		text = "### " + Escape(t.Title) + "\n\n" + text
	}
	return strings.Join(append([]string{text}, paragraph([]string{t.Note})...), "\n")
}

// fenced keeps text from ending its code block.
func fenced(language, text string) string {
	return "```" + language + "\n" + strings.ReplaceAll(lines(strings.Split(text, "\n")), "```", "` ` `") + "```\n"
}

// Verbatim returns text as a code block of Markdown, unchanged, so that a patch can be copied from it. The fence is
// longer than any in the text.
func Verbatim(language, text string) string {
	fence := "````"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + language + "\n" + text + fence + "\n"
}
