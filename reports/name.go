package reports

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

// Name writes the workload as kubectl -o name does.
func Name(w io.Writer, r Run) error {
	workload := r.File.Workload
	_, err := fmt.Fprintln(w, clean(cmp.Or(workload.Object, fmt.Sprintf("%s/%s", workload.Kind, workload.Name))))
	return err
}

// ScanName writes a line like "shop deployment/web" for each workload, the most wasteful first.
func ScanName(w io.Writer, r ranking.Ranking) error {
	lines := lists.Map(r.BySpare, func(row ranking.Row) string { return workloadName(row) + "\n" })
	return write(w, strings.Join(lines, ""))
}

// FindingsName writes a line like "R3 horizontalpodautoscaler/web" for each finding.
func FindingsName(w io.Writer, all []Compat) error {
	var b strings.Builder
	for _, c := range all {
		for _, f := range c.Findings {
			fmt.Fprintf(&b, "%s %s\n", f.Rule, clean(strings.ToLower(f.Object.Kind)+"/"+f.Object.Name))
		}
	}
	return write(w, b.String())
}
