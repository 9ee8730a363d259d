package reports

import (
	"fmt"
	"strings"
)

func capacityText(b *strings.Builder, r Run, style Style) {
	for _, line := range capacityWhy(r) {
		b.WriteString(line + "\n")
	}
	if g := capacityGrid(r); len(g.Rows) > 0 {
		for i, row := range g.Rows {
			row[5] = style.apply(roleOf(r.Capacity.Points[i].Judgement), row[5])
		}
		b.WriteString("\n" + g.terminal(style))
	}
	if k := r.Capacity.Autoscalers; k != nil && k.OnCPU != nil {
		fmt.Fprintf(b, "\n# an HPA for that; -o hpa-hits and -o keda write others\n%s", WithCommand(*k.OnCPU))
	}
	for _, note := range capacityNotes(r) {
		b.WriteString("\n" + style.apply(Faint, "note: ") + Clean(note) + "\n")
	}
	if r.Compat != nil {
		compatText(b, *r.Compat, style)
	}
	repliesText(b, r, style)
	warningsText(b, r, style)
}
