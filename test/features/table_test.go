package features

import (
	"flag"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the table of docs/internals/features.md")

const page = "../../docs/internals/features.md"

func (c Cell) text() string {
	switch {
	case c.refusal != "":
		return "refused"
	case c.testedBy != "":
		return "runs (" + c.testedBy + ")"
	case c.notOffered:
		return "–"
	}
	return "runs"
}

func markdown() string {
	text := "| feature | local process | Docker | copy in a cluster | `--live` | operator |\n|---|---|---|---|---|---|\n"
	for _, f := range table() {
		text += "| " + f.Text
		for _, place := range []Place{Local, Docker, Copy, Live, Operator} {
			text += " | " + f.cells[place].text()
		}
		text += " |\n"
	}
	return text
}

func TestThePageHasTheTable(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	want := regexp.MustCompile(`(?m)^\| feature .*\n(\|.*\n)*`).ReplaceAllLiteralString(string(text), markdown())
	if *update {
		if err := os.WriteFile(page, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !strings.Contains(string(text), markdown()) {
		t.Errorf("%s has another table: run make golden", page)
	}
}

func TestTheOtherTestsExist(t *testing.T) {
	for _, f := range table() {
		for place, cell := range f.cells {
			declaration := "func " + cell.testedBy + "("
			search := exec.CommandContext(t.Context(), "grep", "-rqF", "--include=*_test.go", declaration, "..")
			if cell.testedBy != "" && search.Run() != nil {
				t.Errorf("%s, %s: there is no %s", f.Name, place, cell.testedBy)
			}
		}
	}
}
