// Package shell writes the commands that Plimsoll prints, so that a POSIX shell reads every value as one word.
package shell

import "strings"

// Quote always puts text between quotes.
func Quote(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// Word quotes text if a shell would read it otherwise.
func Word(text string) string {
	if text == "" || strings.Trim(text, plain) != "" {
		return Quote(text)
	}
	return text
}

const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_@%+=:,./-"
