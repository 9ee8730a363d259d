package reports

import (
	"fmt"
	"strings"
)

func capacityMarkdown(b *strings.Builder, r Run) {
	fmt.Fprintf(b, "## %s: %s\n\n", markdown(title(r)), markdown(headline(r)))
	simulatedMarkdown(b, r)
	for _, line := range capacityWhy(r) {
		b.WriteString(markdown(line) + "\n")
	}
	b.WriteString("\n" + capacityGrid(r).markdown())
	for _, f := range autoscalers(r) {
		fmt.Fprintf(b, "\n<details><summary>%s</summary>\n\n```yaml\n%s```\n</details>\n", markdown(f.Label), fenced(f.Value))
	}
	b.WriteString("\n")
	for _, note := range capacityNotes(r) {
		fmt.Fprintf(b, "- %s\n", markdown(note))
	}
	compatMarkdown(b, r)
	circumstances(b, r)
	warningsMarkdown(b, r)
}
