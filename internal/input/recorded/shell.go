package recorded

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"runtime"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"github.com/plimsoll/plimsoll/scenarios"
)

// unknown stands in a word for what only a running shell could tell: a variable, or the output of a command.
const unknown = "\x00"

// command is the words of one simple command.
type command struct {
	line  uint
	words []string
}

// readShell returns the commands of a script. It runs nothing, and reads no variable of the environment.
func readShell(script string) ([]command, error) {
	file, err := syntax.NewParser().Parse(shallow{strings.NewReader(asPOSIX(script))}, "")
	if broken, is := errors.AsType[syntax.ParseError](err); is {
		return nil, fmt.Errorf("line %d is not a whole shell command: %s", broken.Pos.Line(), printable(broken.Text))
	} else if err != nil {
		return nil, err
	}
	var commands []command
	assigned, room := map[string]string{}, 4*maxCommands
	word := func(w *syntax.Word) string {
		var b strings.Builder
		if w != nil {
			writeWord(&b, w.Parts, false, assigned, &room)
		}
		return b.String()
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch n := node.(type) {
		case *syntax.Assign:
			if n.Name != nil && !scenarios.SecretName(n.Name.Value) && !strings.HasSuffix(strings.ToLower(n.Name.Value), "key") {
				assigned[n.Name.Value] = word(n.Value)
			}
		case *syntax.CallExpr:
			c := command{line: n.Pos().Line()}
			for _, w := range n.Args {
				c.words = append(c.words, word(w))
			}
			commands = append(commands, c)
		}
		return true
	})
	if room < 0 {
		return nil, errors.New("its variables make it more than 16 MiB long")
	}
	return commands, nil
}

var (
	escapedAnywhere = regexp.MustCompile(`(?s)\\\n|\\(.)`)
	escapedInQuotes = regexp.MustCompile("\\\\\n|\\\\([$`\"\\\\])")
)

// writeWord takes the values of variables from assigned, and their bytes from room.
func writeWord(b *strings.Builder, parts []syntax.WordPart, quoted bool, assigned map[string]string, room *int) {
	for _, part := range parts {
		switch p := part.(type) {
		case *syntax.Lit:
			if quoted {
				b.WriteString(escapedInQuotes.ReplaceAllString(p.Value, "$1"))
			} else {
				b.WriteString(escapedAnywhere.ReplaceAllString(p.Value, "$1"))
			}
		case *syntax.SglQuoted:
			text := p.Value
			if p.Dollar { // $'a\r\n', as browsers write a body
				text, _, _ = expand.Format(nil, text, nil) // without arguments it only reads escapes
			}
			b.WriteString(text)
		case *syntax.DblQuoted:
			writeWord(b, p.Parts, true, assigned, room)
		case *syntax.ParamExp:
			value, known := "", false
			if p.Param != nil && int(p.End().Offset()-p.Pos().Offset()) <= len(p.Param.Value)+3 { // $NAME or ${NAME}
				value, known = assigned[p.Param.Value]
			}
			if *room -= len(value); !known || *room < 0 {
				value = unknown
			}
			b.WriteString(value)
		default:
			b.WriteString(unknown)
		}
	}
}

var (
	prompt       = regexp.MustCompile("(?m)^[ \t]*(?:[$>] +(curl)|```.*)")
	continuation = regexp.MustCompile("(?m) [\\\\`^][ \t]*\n")
	cmdEscape    = regexp.MustCompile(`(?s)\^\n|\^(.)`)
	cmdLiteral   = regexp.MustCompile("\\\\.|[$`]")
)

// asPOSIX undoes what comes along when a command is copied: a prompt, a fence of Markdown, spaces after a backslash, and the
// quoting of cmd.exe and PowerShell.
func asPOSIX(script string) string {
	script = continuation.ReplaceAllLiteralString(prompt.ReplaceAllString(script, "$1"), " \\\n")
	if !strings.Contains(script, ` ^"`) {
		return script
	}
	return cmdLiteral.ReplaceAllStringFunc(cmdEscape.ReplaceAllString(script, "$1"), func(found string) string {
		if len(found) == 1 {
			return `\` + found
		}
		return found
	})
}

// shallow stops the parser, which has no limit of its own, before nesting has used up the memory for its stack.
type shallow struct{ io.Reader }

func (s shallow) Read(p []byte) (int, error) {
	if runtime.Callers(10*maxNesting, make([]uintptr, 1)) > 0 {
		return 0, errors.New("its commands are nested too deeply")
	}
	return s.Reader.Read(p)
}
