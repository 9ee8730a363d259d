package main

import (
	"os"
	"strings"
	"testing"
)

// A script that follows the manual of the last release has to keep working. The file lists each command and flag of
// that manual. Remove a line only together with an upgrade step in the changelog.
func TestTheFlagsOfTheLastReleaseAreTaken(t *testing.T) {
	flags, err := os.ReadFile("testdata/released-flags.txt")
	if err != nil {
		t.Fatal(err)
	}
	root := (&app{}).rootCommand()
	for line := range strings.Lines(string(flags)) {
		command, flag, _ := strings.Cut(strings.TrimSpace(line), " --")
		if c, rest, err := root.Find(strings.Fields(command)); err != nil || len(rest) > 0 || c.Flag(flag) == nil {
			t.Errorf("%s --%s is gone", command, flag)
		}
	}
}
