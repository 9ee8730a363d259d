package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
)

// writePreflight cleans the cluster's texts before they reach a terminal.
func writePreflight(out io.Writer, r preflight.Report) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row := func(cells ...string) {
		for i := range cells {
			cells[i] = printable.Line(cells[i])
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	row("server " + r.Server)
	fmt.Fprintln(w)
	row("MODE", "NEEDED", "ACCESS")
	for _, m := range preflight.Modes() {
		row(string(m), yesNo(slices.Contains(r.Needed, m)), accessText(r, m))
	}
	fmt.Fprintln(w)
	row("METRICS FROM", "ANSWERS", "NEWEST SAMPLE", "WHAT")
	for _, s := range r.Sources {
		row(s.Name, yesNo(s.Answers), sampleText(s), s.Detail)
	}
	if len(r.Nodes) > 0 {
		fmt.Fprintln(w)
		row("NODE", "STATE", "KUBELET", "CGROUP", "KERNEL", "RUNTIME", "CPU", "MEMORY")
	}
	for _, n := range r.Nodes {
		row(n.Name, n.Condition, n.Kubelet, cmp.Or(n.Cgroup, "not known"), n.Kernel, n.Runtime, n.CPU, n.Memory)
	}
	list(row, "BOUNDS OF THE NAMESPACE", r.Bounds)
	list(row, "WHAT ACTS ON IT", r.Acting)
	list(row, "NOT KNOWN", r.Unknown)
	var missing []string
	for _, m := range r.Missing() {
		what := m.What
		if m.Blocks {
			what = "NEEDED: " + what
		}
		missing = append(missing, what)
		for line := range strings.Lines(m.Fix) {
			if strings.TrimSpace(line) != "" {
				missing = append(missing, "    "+strings.TrimRight(line, " \n"))
			}
		}
	}
	if len(missing) == 0 {
		missing = []string{"nothing"}
	}
	list(row, "MISSING FROM THE RESULT", missing)
	if r.Adaptation != nil {
		list(row, "THE CLUSTER ACCEPTS PLIMSOLL'S PODS WITH", adaptationLines(*r.Adaptation))
	}
	return w.Flush()
}

// adaptationLines end with the file, so that it is easy to copy.
func adaptationLines(a preflight.Adaptation) (lines []string) {
	if a.Repository != "" {
		lines = append(lines, "an image from an allowed registry: plimsoll image --push "+shell.Word(a.Repository))
	}
	if a.PodTemplate != "" {
		lines = append(lines, "this file for --pod-template:")
	}
	for line := range strings.Lines(a.PodTemplate) {
		lines = append(lines, "  "+strings.TrimSuffix(line, "\n"))
	}
	return lines
}

func list(row func(...string), title string, entries []string) {
	if len(entries) == 0 {
		return
	}
	row("")
	row(title)
	for _, e := range entries {
		row("  " + e)
	}
}

// accessText sums up the rules of one mode.
func accessText(r preflight.Report, m preflight.Mode) string {
	var denied []string
	unknown := ""
	for _, a := range r.Access {
		if a.Mode == m {
			denied = append(denied, a.Denied...)
			unknown += a.Unknown
		}
	}
	switch {
	case unknown != "":
		return "could not be asked: " + unknown
	case len(denied) == 0:
		return "granted"
	}
	return "not granted: " + strings.Join(denied, ", ")
}

func sampleText(s preflight.Source) string {
	if s.Newest == nil {
		return "none"
	}
	text := s.Newest.Round(time.Second).String() + " old"
	if s.Window != nil {
		text += fmt.Sprintf(" (over %v)", s.Window.Round(time.Second))
	}
	return text
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
