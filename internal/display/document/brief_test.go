package document

import (
	"strings"
	"testing"
)

func TestBrief(t *testing.T) {
	long := strings.Repeat("word ", 40)
	table := Table{Head: []string{"Setting", "Why"}}
	table.Add("CPU request", long)
	table.Add("memory limit", "short")
	for warnings := range 25 {
		d := Document{Verdict: "Confirmed", Why: []string{long, "", "second"}, Tables: []Table{table}}
		d.Facts, d.Next = []string{"money", "basis", "start"}, []Step{{Command: "plimsoll apply", Text: "rolls out"}}
		d.Warnings = []Warning{{Level: Error, Text: long + "end of the error"}}
		for range warnings {
			d.Warn(long)
		}
		text := d.Brief(nil, 14)
		if lines := strings.Count(text, "\n"); lines > 14 || widthOf(text) > widest {
			t.Errorf("%d lines of %d columns:\n%s", lines, widthOf(text), text)
		}
		for _, kept := range []string{"Confirmed", "memory limit", "end of the error", "plimsoll apply"} {
			if !strings.Contains(text, kept) {
				t.Errorf("%q is missing:\n%s", kept, text)
			}
		}
		if shown := strings.Count(text, "warning: word"); shown < warnings != strings.Contains(text, "the report has") {
			t.Errorf("%d of %d warnings are shown:\n%s", shown, warnings, text)
		}
	}
}

func TestAShortTextStaysAsItIs(t *testing.T) {
	d := Document{Verdict: "Confirmed", Why: []string{"why"}, Facts: []string{"money"}}
	if got := d.Brief(nil, 14); got != d.Text(nil) {
		t.Errorf("%q", got)
	}
}
