package reports

import (
	"fmt"
	"io"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// markdownTrials keeps a summary short: a step summary may have 1 MiB, a comment 64 KiB.
const markdownTrials = 40

// Markdown writes a summary for a pipeline step or a comment, with details folded.
func Markdown(w io.Writer, r Run) error {
	var b strings.Builder
	switch {
	case r.Check != nil:
		checkMarkdown(&b, r)
	case r.Envelope != nil:
		envelopeMarkdown(&b, r)
	case r.Capacity != nil:
		capacityMarkdown(&b, r)
	default:
		searchMarkdown(&b, r)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func simulatedMarkdown(b *strings.Builder, r Run) {
	if r.Simulated {
		fmt.Fprintf(b, "> **%s**\n\n", simulatedText)
	}
}

func circumstances(b *strings.Builder, r Run) {
	for _, text := range replies(r) {
		fmt.Fprintf(b, "\nReplies to %s\n", markdown(text))
	}
	for _, line := range surroundings(r) {
		fmt.Fprintf(b, "\n%s\n", markdown(line))
	}
	if text := measuredFrom(r); text != "" {
		fmt.Fprintf(b, "\n%s\n", markdown(text))
	}
}

func warningsMarkdown(b *strings.Builder, r Run) {
	for _, warning := range warnings(r) {
		fmt.Fprintf(b, "\n> **Warning:** %s\n", markdown(warning))
	}
}

func searchMarkdown(b *strings.Builder, r Run) {
	fmt.Fprintf(b, "## %s\n\n", markdown(headline(r)))
	simulatedMarkdown(b, r)
	result, _ := r.ended()
	if result.Why != "" {
		fmt.Fprintf(b, "%s\n", markdown(sentence(result.Why)))
	}
	if result.Covered != "" {
		fmt.Fprintf(b, "\nTested with: %s. Not tested: %s.\n", markdown(result.Covered), markdown(result.NotCovered))
	}
	if g := answerGrid(r); len(g.Rows) > 0 {
		b.WriteString("\n" + g.markdown())
	}
	if text := manifest(r); text != "" {
		fmt.Fprintf(b, "\n```yaml\n%s```\n", fenced(text))
	}
	for _, text := range conflicts(r) {
		fmt.Fprintf(b, "\n> **Error:** %s\n", markdown(text))
	}
	for _, text := range setLines(r) {
		fmt.Fprintf(b, "\n%s\n", markdown(text))
	}
	if text := saved(r); text != "" {
		fmt.Fprintf(b, "\n%s\n", markdown(text))
	}
	if all := advices(r); len(all) > 0 {
		b.WriteString("\n")
		for _, text := range all {
			fmt.Fprintf(b, "- %s\n", markdown(text))
		}
	}
	compatMarkdown(b, r)
	circumstances(b, r)
	warningsMarkdown(b, r)
	if len(r.Trials) > 0 {
		fmt.Fprintf(b, "\n<details><summary>%s in %s</summary>\n\n%s\n</details>\n", units.Count(len(r.Trials), "trial"), units.Time(r.elapsed()), trialGrid(r).markdown())
	}
}

// trialGrid lists the last trials of a long search.
func trialGrid(r Run) grid {
	g := grid{Head: []string{"#", "What changed", "Verdict", "Why"}}
	shown := r.Trials[max(0, len(r.Trials)-markdownTrials):]
	if hidden := len(r.Trials) - len(shown); hidden > 0 {
		g.Rows = append(g.Rows, []string{"…", units.Count(hidden, "trial") + " before these", "", "see report.html"})
	}
	for _, t := range shown {
		g.Rows = append(g.Rows, []string{fmt.Sprint(t.Number), what(r.Goal, t.Step), judgement(t.Verdict.Judgement), t.Verdict.Why})
	}
	return g
}

// markdown escapes text from outside, so that it can't act as markup, HTML, a mention or a workflow command.
func markdown(text string) string { return markdownEscapes.Replace(Clean(text)) }

var markdownEscapes = strings.NewReplacer("&", "&amp;", "::", "&#58;&#58;", "<", "&lt;", ">", "&gt;", "|", "&#124;", "`", "&#96;",
	"*", "&#42;", "_", "&#95;", "[", "&#91;", "]", "&#93;", "\\", "&#92;", "~", "&#126;", "@", "&#64;", "#", "&#35;", "$", "&#36;")

// fenced keeps text from ending its code block.
func fenced(text string) string { return strings.ReplaceAll(text, "```", "` ` `") }
