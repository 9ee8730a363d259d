package manifest

import (
	"bytes"
	"regexp"
)

// document is the text between two "---", or one JSON value.
type document struct {
	file string
	// number counts the documents of the file, line its lines; both from 1.
	number, line int
	text         []byte
	// printed says what the text is, if it is not meant to be an object.
	printed string
	// rest is set by decode if more text follows a JSON value.
	rest *document
}

var (
	// separator is that of YAML. kubectl also allows a comment right after it.
	separator = regexp.MustCompile(`^(---([ \t#]|\n|$)|\.\.\.[ \t]*(#|\n|$))`)
	// helmLine is printed by "helm template" for a chart from a registry, or by "helm install --dry-run" and "helm get all".
	helmLine   = regexp.MustCompile(`^((Pulled|Digest): \S+|HOOKS:|MANIFEST:|NOTES:)[ \t]*\n?$`)
	objectLine = regexp.MustCompile(`(?m)^(["']?(apiVersion|kind|metadata|spec)["']? *:|[ \t]*\{|# Source: )`)
)

// split cuts a file into documents, and leaves out those that hold only comments and space.
func split(file string, text []byte) []*document {
	var all []*document
	fromHelm := bytes.Contains(text, []byte("---\n# Source: "))
	current, start, offset, number, empty := &document{file: file, line: 1}, 0, 0, 0, true
	end := func(line, nextStart int) {
		if current.text = text[start:offset]; !empty {
			if current.printed == "" && fromHelm && !objectLine.Match(current.text) {
				current.printed = "text that Helm has printed between the objects"
			}
			all = append(all, current)
		}
		current, start, empty = &document{file: file, line: line}, nextStart, true
	}
	for line := range bytes.Lines(text) {
		number++
		content := bytes.TrimSpace(line)
		switch first := line[0]; {
		case (first == '-' || first == '.') && separator.Match(line):
			if content = bytes.TrimSpace(line[3:]); len(content) == 0 || content[0] == '#' {
				end(number+1, offset+len(line))
			} else {
				end(number, offset+3)
			}
		case first == '%' && empty: // a directive such as %YAML 1.1
			content = nil
			end(number+1, offset+len(line))
		case current.printed == helmNotes: // free text, up to the next separator
		case first == 'N' && empty && bytes.HasPrefix(line, []byte("NAME: ")) && fromHelm:
			current.printed = "what Helm prints about the release"
		case 'A' <= first && first <= 'Z' && helmLine.Match(line):
			content = nil
			switch {
			case first == 'N':
				end(number, offset)
				current.printed, empty = helmNotes, false
			case first == 'D' && len(all) > 0 && all[len(all)-1].printed == helmPulled && empty:
				end(number+1, offset+len(line))
			case first == 'P' || first == 'D':
				end(number, offset)
				current.printed, empty = helmPulled, false
				end(number+1, offset+len(line))
			default:
				end(number+1, offset+len(line))
			}
		}
		empty = empty && (len(content) == 0 || content[0] == '#')
		offset += len(line)
	}
	end(0, 0)
	return all
}

const (
	helmNotes  = "the notes of a Helm chart"
	helmPulled = "the lines Pulled: and Digest: that Helm prints"
)

// lineAt counts from 1.
func lineAt(text []byte, offset int) int { return 1 + bytes.Count(text[:offset], []byte("\n")) }
