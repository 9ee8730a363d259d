package document

import (
	"fmt"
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
		if lines := strings.Count(text, "\n"); lines > 14 || widthOf(text) > widest || strings.Contains(text, "…") {
			t.Errorf("%d lines of %d columns:\n%s", lines, widthOf(text), text)
		}
		for _, kept := range []string{"Confirmed", "memory limit", "end of the error", "plimsoll apply"} {
			if !strings.Contains(text, kept) {
				t.Errorf("%q is missing:\n%s", kept, text)
			}
		}
		if shown := strings.Count(text, "warning: word"); shown < warnings != strings.Contains(text, "there is no room") {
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

func TestALongTableLosesItsMinorRowsFirst(t *testing.T) {
	const changes = 9 // all of three containers
	for _, containers := range []int{3, 6} {
		table := Table{Head: []string{"Setting"}}
		for range containers {
			table.Add("changes")
			table.Add("stays")
			table.Minor()
			table.Add("changes")
			table.Add("changes")
		}
		table.Add("set it yourself")
		table.Essential()
		d := Document{Verdict: "Confirmed", Tables: []Table{table}}
		d.Next = []Step{{Command: "plimsoll apply"}}
		text := d.Brief(nil, 14)
		if strings.Count(text, "\n") != 14 || strings.Count(text, "changes") != changes {
			t.Errorf("%d containers: want 14 lines with %d changes:\n%s", containers, changes, text)
		}
		for _, want := range []string{fmt.Sprintf("all %d rows", 4*containers+1), "set it yourself"} {
			if !strings.Contains(text, want) {
				t.Errorf("%q is missing:\n%s", want, text)
			}
		}
	}
}
