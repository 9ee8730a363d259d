// Command record runs the commands of a tutorial, and writes what they print into it, so that nobody edits an output by hand.
//
// Indented lines are commands, which share one shell. A fenced block gets the standard output of the command before it. With the word
// "log" after its fence, it gets the standard error too. With "failed", the command has to exit with 1.
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	part = regexp.MustCompile("(?m)^    (\\S.*)$|^```(.*)\n((?s:.*?))^```$")
	// ticker is a line that a terminal overwrites.
	ticker = regexp.MustCompile(`(?m)^ *\d+  \S+  [\dms]+ \(.*\n`)
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: record PAGE.md[#HEADING]")
	}
	page, heading, _ := strings.Cut(os.Args[1], "#")
	if err := record(page, heading); err != nil {
		log.Fatal(err)
	}
}

// record follows the section of the page that has this "##" heading, or the whole page if the heading is empty.
func record(page, heading string) error {
	whole, err := os.ReadFile(page)
	if err != nil {
		return err
	}
	text := string(whole)
	if heading != "" {
		_, rest, found := strings.Cut(text, "\n## "+heading+"\n")
		if !found {
			return fmt.Errorf("%s has no section %q", page, heading)
		}
		text, _, _ = strings.Cut(rest, "\n## ")
	}
	outputs, err := os.MkdirTemp("", "tutorial")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(outputs) }()
	script, parts := "", part.FindAllStringSubmatch(text, -1)
	for i, p := range parts {
		switch {
		case p[1] != "":
			script += "\n" + p[1]
		case p[2] == "log":
			script += fmt.Sprintf(` 2>&1 | tee "$0/%d"`, i)
		case p[2] == "failed":
			script += fmt.Sprintf(` | tee "$0/%d" && exit 1 || [ $? = 1 ]`, i)
		default:
			script += fmt.Sprintf(` | tee "$0/%d"`, i)
		}
	}
	shell := exec.Command("bash", "-e", "-o", "pipefail", "-c", script, outputs)
	shell.Stdout, shell.Stderr = os.Stdout, os.Stderr
	if err := shell.Run(); err != nil {
		return err
	}
	i := -1
	filled := part.ReplaceAllStringFunc(text, func(was string) string {
		if i++; parts[i][1] != "" || err != nil {
			return was
		}
		var out []byte
		out, err = os.ReadFile(filepath.Join(outputs, fmt.Sprint(i)))
		return "```" + parts[i][2] + "\n" + strings.Trim(ticker.ReplaceAllString(string(out), ""), "\n") + "\n```"
	})
	if err != nil {
		return err
	}
	return os.WriteFile(page, []byte(strings.Replace(string(whole), text, filled, 1)), 0o644)
}
