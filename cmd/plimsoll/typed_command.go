package main

import (
	"regexp"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/shell"
)

// unrepeatable arguments may hold a secret, end the flags, or read standard input.
var unrepeatable = regexp.MustCompile(`^--(token|prometheus-header)(=|$)|://.*[@?]|^--?$|^(-f=?|--file=)-$`)

// typedCommand is the command line without --resume, ready to be pasted. It is empty if it may not be printed.
func typedCommand(args []string) string {
	if slices.ContainsFunc(args, unrepeatable.MatchString) {
		return ""
	}
	line := "plimsoll"
	for _, arg := range args {
		if arg != "--resume" {
			line += " " + shell.Word(arg)
		}
	}
	return line
}
