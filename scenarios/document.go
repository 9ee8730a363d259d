package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/plimsoll/plimsoll/internal/input"
)

const maxSize = input.MaxScenarioFile

// maxDepth of nesting; the format needs 8.
const maxDepth = 64

func parseDocument(file string, src []byte) (*yaml.Node, Errors) {
	src, err := input.Decode(src, maxSize)
	if notText, is := errors.AsType[input.NotTextError](err); is {
		return nil, Errors{{File: file, Line: notText.Line, Column: notText.Column, Text: notText.Reason}}
	}
	if err != nil {
		return nil, Errors{{File: file, Line: 1, Column: 1, Text: err.Error()}}
	}
	if p, bad := unreadable(src); bad {
		p.File = file
		return nil, Errors{p}
	}
	loader, err := yaml.NewLoader(bytes.NewReader(src), yaml.WithPlugin(loaderlimits.New(loaderlimits.DepthValue(maxDepth))))
	if err != nil {
		return nil, Errors{{File: file, Text: err.Error()}}
	}
	var document, next yaml.Node
	if err := loader.Load(&document); errors.Is(err, io.EOF) {
		return nil, Errors{{File: file, Line: 1, Column: 1, Text: "the file is empty; `plimsoll init` writes a file to start from"}}
	} else if err != nil {
		return nil, Errors{syntaxProblem(file, src, err)}
	}
	if p, is := manifest(file, document.Content[0]); is {
		return nil, Errors{p}
	}
	switch err := loader.Load(&next); {
	case errors.Is(err, io.EOF):
		return document.Content[0], nil
	case err != nil:
		return nil, Errors{syntaxProblem(file, src, err)}
	default:
		return nil, Errors{{File: file, Line: next.Line, Column: next.Column, Text: "a second YAML document; a scenario file is one document"}}
	}
}

func syntaxProblem(file string, src []byte, err error) Problem {
	p := Problem{File: file, Line: 1, Column: 1, Text: "not YAML: " + err.Error()}
	load, is := errors.AsType[*yaml.LoadError](err)
	if !is {
		return p
	}
	p.Text = "not YAML: " + load.Message
	if load.ContextMsg != "" {
		p.Text = "not YAML: " + load.ContextMsg + ": " + load.Message
	}
	for _, mark := range []yaml.Mark{load.Mark, load.ContextMark} {
		if mark.Line > 0 && mark.Column > 0 {
			p.Line, p.Column = mark.Line, mark.Column
			break
		}
	}
	if column, found := tabIndent(src, p.Line); found {
		p.Column, p.Text = column, "a tab; indent with spaces"
	}
	return p
}

// unreadable finds the first forbidden character. Editors count line breaks other than LF differently, so
// line numbers in messages would be wrong.
func unreadable(src []byte) (Problem, bool) {
	p := Problem{Line: 1}
	for _, r := range string(src) {
		p.Column++
		switch {
		case r == '\n':
			p = Problem{Line: p.Line + 1}
		case !allowedRune(r):
			p.Text = fmt.Sprintf("the character %U, which is not allowed in a scenario file", r)
			return p, true
		}
	}
	return Problem{}, false
}

// allowedRune follows YAML 1.2, section 5.1, but allows no line breaks except LF.
func allowedRune(r rune) bool {
	switch {
	case r == '\t':
		return true
	case r < ' ' || (r >= 0x7f && r < 0xa0), r == '\u2028', r == '\u2029', r == '\ufeff', r >= 0xfffe && r <= 0xffff:
		return false
	}
	return true
}

// Files for another program, or with tabs, get one message that says what to do, not one per key.

func manifest(file string, top *yaml.Node) (Problem, bool) {
	kind, name := entry(top, "kind"), entry(entry(top, "metadata"), "name")
	if entry(top, "apiVersion") == nil || kind == nil {
		return Problem{}, false
	}
	object := "deploy/NAME"
	if name != nil && objectShape.MatchString(strings.ToLower(kind.Value)+"/"+name.Value) {
		object = strings.ToLower(kind.Value) + "/" + name.Value
	}
	return Problem{File: file, Line: top.Line, Column: top.Column,
		Text: fmt.Sprintf("this is a Kubernetes manifest; `plimsoll init %s` writes a scenario file for a workload", object)}, true
}

// entry is nil if n is no mapping or has no such key.
func entry(n *yaml.Node, key string) *yaml.Node {
	if n == nil || n.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return nil
}

// tabIndent finds a tab in the indentation of a line, which YAML forbids. Lines and columns count from 1.
func tabIndent(src []byte, line int) (column int, found bool) {
	lines := bytes.Split(src, []byte("\n"))
	if line < 1 || line > len(lines) {
		return 0, false
	}
	text := lines[line-1]
	indent := text[:len(text)-len(bytes.TrimLeft(text, " \t"))]
	at := bytes.IndexByte(indent, '\t')
	return at + 1, at >= 0
}

// ofK6 recognises stages of k6, which have target and duration instead of to and for.
func ofK6(stages value) value {
	read := stages.read
	stages.read = func(r *reader, n node) bool {
		for _, stage := range n.Content {
			if entry(stage, "target") != nil || entry(stage, "duration") != nil {
				return r.problem(n, "these are stages of k6; for {target: 100, duration: 30s} write {to: 100/s, for: 30s}: `to` is a rate")
			}
		}
		return read(r, n)
	}
	return stages
}
