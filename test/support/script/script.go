// Package script runs tests that are written as text: blocks with prose between them. A block is a command, lines of input, "----"
// and the answer, and ends with an empty line.
package script

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Answer returns the answer to one block.
type Answer func(command string, input []string) (string, error)

// Run runs each file that matches pattern with an Answer of its own. It compares the answers with those in the file, or, if update
// is true, writes them there.
func Run(t *testing.T, pattern string, update bool, begin func() Answer) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts at %s: %v", pattern, err)
	}
	for _, name := range files {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".txt"), func(t *testing.T) {
			data, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			got, err := play(string(data), begin())
			if err != nil {
				t.Fatal(err)
			}
			if update {
				err = os.WriteFile(name, []byte(got), 0o644)
			} else if got != string(data) {
				t.Errorf("the answers are not those of %s; with -update they read:\n%s", name, got)
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}

// play returns the text with new answers.
func play(text string, answer Answer) (string, error) {
	paragraphs := strings.Split(strings.TrimRight(text, "\n"), "\n\n")
	for i, p := range paragraphs {
		question, _, isBlock := strings.Cut(p, "\n----")
		if !isBlock {
			continue
		}
		lines := strings.Split(question, "\n")
		answered, err := answer(lines[0], lines[1:])
		if err != nil {
			return "", fmt.Errorf("%s\n%w", question, err)
		}
		paragraphs[i] = question + "\n----\n" + answered
	}
	return strings.Join(paragraphs, "\n\n") + "\n", nil
}
