package docs

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pagePart matches a command, with the lines that continue it, or a block of output.
var pagePart = regexp.MustCompile("(?m)^    (?:.*\\\\\n)*.+$|^```(?s:.*?)^```$")

// section is the part of a page of the manual from a "##" heading to the next one.
type section struct{ page, heading string }

func (s section) path() string { return filepath.Join(manual, s.page) }

// split returns the text of the section, and the text of the page before it and after it.
func (s section) split(t *testing.T) (before, text, after string) {
	t.Helper()
	whole, err := os.ReadFile(s.path())
	must(t, err)
	title := "\n## " + s.heading + "\n"
	before, rest, found := strings.Cut(string(whole), title)
	if !found {
		t.Fatalf("%s has no section %q", s.page, s.heading)
	}
	text, _, _ = strings.Cut(rest, "\n## ")
	return before + title, text, rest[len(text):]
}

// text returns the section without its heading.
func (s section) text(t *testing.T) string {
	t.Helper()
	_, text, _ := s.split(t)
	return text
}

// typist types one command of a page, and returns the text that the page shows as the command's output.
type typist func(line string) string

// record saves the files of a section in the reader's folder, and types each of its commands. It writes each command's
// output into the "text" block that follows the command, so that nobody has to edit an output by hand.
func (r *reader) record(t *testing.T, page section, typeLine typist) {
	text := page.text(t)
	for _, file := range saved.FindAllStringSubmatch(text, -1) {
		must(t, os.WriteFile(filepath.Join(r.dir, file[1]), []byte(file[2]), 0o644))
	}
	var outputs []string
	var last string
	for _, part := range pagePart.FindAllString(text, -1) {
		if line, isCommand := strings.CutPrefix(part, "    "); isCommand {
			last = typeLine(line)
		} else if strings.HasPrefix(part, outputFence) {
			outputs = append(outputs, last)
		}
	}
	writeOutputs(t, page, outputs)
}

const outputFence = "```text\n"

// writeOutputs puts the outputs into the "text" blocks of the section, in order. It reads the page again, because
// somebody may have edited the page's sentences while the commands ran.
func writeOutputs(t *testing.T, page section, outputs []string) {
	before, text, after := page.split(t)
	filled := pagePart.ReplaceAllStringFunc(text, func(part string) string {
		if !strings.HasPrefix(part, outputFence) {
			return part
		}
		if len(outputs) == 0 || strings.TrimSpace(outputs[0]) == "" {
			t.Fatalf("%s has a block of output, but the command before that block printed nothing", page)
		}
		output := strings.Trim(outputs[0], "\n")
		outputs = outputs[1:]
		return outputFence + output + "\n```"
	})
	must(t, os.WriteFile(page.path(), []byte(before+filled+after), 0o644))
}

var (
	// quotedComment matches the quotation of a pull request's comment, which begins with its verdict in bold.
	quotedComment = regexp.MustCompile(`(?m)^> \*\*.*\n(?:>.*\n)*`)
	heading       = regexp.MustCompile(`\A## (.*)`)
)

// writeComment replaces the quoted comment of the section. The heading becomes bold text, to add no section.
func writeComment(t *testing.T, page section, comment string) {
	before, text, after := page.split(t)
	if !quotedComment.MatchString(text) {
		t.Fatalf("%s quotes no comment", page)
	}
	var quoted strings.Builder
	for line := range strings.Lines(heading.ReplaceAllString(strings.TrimSpace(comment), "**$1**")) {
		quoted.WriteString(strings.TrimRight("> "+line, " \n") + "\n")
	}
	filled := quotedComment.ReplaceAllLiteralString(text, quoted.String())
	must(t, os.WriteFile(page.path(), []byte(before+filled+after), 0o644))
}

// typeAtTerminal runs a command at a terminal, and agrees to any plan. It returns the command's standard output.
func (r *reader) typeAtTerminal(t *testing.T, line string, env []string) (code int, result string) {
	// script gives all three streams the terminal, so the standard output leaves by its standard error, kept as 3.
	const onTerminal = `exec script -qefc "stty cols 120; { $0; } >&3" /dev/null 3>&2`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", onTerminal, line)
	cmd.Dir = r.dir
	cmd.Env = slices.Concat(r.env, env, []string{"TERM=dumb", "SHELL=/bin/sh"})
	keys, err := cmd.StdinPipe()
	must(t, err)
	var out strings.Builder
	cmd.Stdout = io.MultiWriter(t.Output(), &agreeing{keys: keys})
	cmd.Stderr = &out
	t.Log(line)
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	t.Log("\n" + out.String())
	return cmd.ProcessState.ExitCode(), out.String()
}

// mustType runs a command at a terminal, and ends the test unless the command's exit code is the wanted one.
func (r *reader) mustType(t *testing.T, line string, env []string, want int) string {
	code, result := r.typeAtTerminal(t, line, env)
	if code != want {
		t.Fatalf("%s: exit code %d, want %d", line, code, want)
	}
	return result
}

// agreeing reads a terminal, and answers yes.
type agreeing struct {
	keys io.Writer
	seen []byte
}

func (a *agreeing) Write(text []byte) (_ int, err error) {
	a.seen = append(a.seen, text...)
	if bytes.HasSuffix(a.seen, []byte("[y/N] ")) {
		_, err = io.WriteString(a.keys, "y\n")
	}
	return len(text), err
}
