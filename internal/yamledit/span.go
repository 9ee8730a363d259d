package yamledit

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

const (
	quoted = yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle
	blocks = yaml.LiteralStyle | yaml.FoldedStyle
)

// file is a text and its nodes. The parser tells where a node starts, in lines and characters; its end is found here.
type file struct {
	text  string
	lines []int // where each starts
	roots []*yaml.Node
}

func open(text string) (*file, error) {
	roots, err := parse([]byte(text))
	f := &file{text: text, lines: []int{0}, roots: roots}
	for i, r := range text {
		if r == '\n' || r == '\r' && !strings.HasPrefix(text[i:], "\r\n") || r == 0x85 || r == 0x2028 || r == 0x2029 {
			f.lines = append(f.lines, i+utf8.RuneLen(r))
		}
	}
	return f, err
}

// start is that of n with its anchor and tag.
func (f *file) start(n *yaml.Node) int {
	if n.Line > len(f.lines) {
		return len(f.text)
	}
	at := f.lines[n.Line-1]
	for range n.Column - 1 {
		_, size := utf8.DecodeRuneInString(f.text[at:])
		at += size
	}
	return at
}

// body is the start of n after its anchor and tag.
func (f *file) body(n *yaml.Node) int {
	at := f.start(n)
	for (n.Kind != yaml.ScalarNode || !absent(n) || n.Anchor != "") && (f.is(at, "&") || f.is(at, "!")) {
		for at < len(f.text) && !f.is(at, " \t\r\n") {
			at++
		}
		if absent(n) {
			break
		}
		at = f.token(at)
	}
	return at
}

// absent is true of the value in "key:".
func absent(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Value == "" && n.Style&(quoted|blocks) == 0
}

// is tells whether the byte at a position is one of some.
func (f *file) is(at int, some string) bool {
	return at >= 0 && at < len(f.text) && strings.IndexByte(some, f.text[at]) >= 0
}

// token skips spaces, line ends and comments.
func (f *file) token(at int) int {
	for f.is(at, " \t\r\n#") {
		if f.is(at, "#") {
			at = f.lineEnd(at)
		} else {
			at++
		}
	}
	return at
}

func (f *file) lineStart(at int) int { return strings.LastIndexAny(f.text[:at], "\r\n") + 1 }

// lineEnd is before the line break.
func (f *file) lineEnd(at int) int {
	if n := strings.IndexAny(f.text[at:], "\r\n"); n >= 0 {
		return at + n
	}
	return len(f.text)
}

func (f *file) nextLine(at int) int {
	at = f.lineEnd(at)
	if strings.HasPrefix(f.text[at:], "\r\n") {
		return at + 2
	}
	return min(at+1, len(f.text))
}

// lineBreak is that of the line at a position, or of the one before the last.
func (f *file) lineBreak(at int) string {
	if end := f.lineEnd(at); end < len(f.text) {
		return f.text[end:f.nextLine(end)]
	}
	if before := f.text[:f.lineStart(at)]; strings.HasSuffix(before, "\r\n") {
		return "\r\n"
	} else if before != "" {
		return before[len(before)-1:]
	}
	return "\n"
}

func (f *file) column(at int) int { return utf8.RuneCountInString(f.text[f.lineStart(at):at]) }

func (f *file) end(n *yaml.Node) int {
	at := f.body(n)
	switch {
	case n.Kind == yaml.AliasNode:
		return at + 1 + len(n.Value)
	case n.Kind != yaml.ScalarNode && n.Style&yaml.FlowStyle == 0:
		return f.end(n.Content[len(n.Content)-1])
	case n.Kind != yaml.ScalarNode:
		if at++; len(n.Content) > 0 {
			at = f.end(n.Content[len(n.Content)-1])
		}
		for at = f.token(at); f.is(at, ",:"); {
			at = f.token(at + 1)
		}
		return min(at+1, len(f.text))
	case n.Style&quoted != 0:
		quote := f.text[at : at+1]
		for at++; at < len(f.text); at++ {
			if quote == `"` && f.is(at, `\`) || quote == "'" && strings.HasPrefix(f.text[at:], "''") {
				at++
			} else if f.is(at, quote) {
				return at + 1
			}
		}
		return len(f.text)
	case n.Style&blocks != 0:
		end, _ := f.blockScalar(n)
		return end
	}
	for _, word := range strings.FieldsFunc(n.Value, unicode.IsSpace) { // a plain scalar may be folded over lines
		at += max(0, strings.Index(f.text[at:], word)) + len(word)
	}
	return min(at, len(f.text))
}

// blockScalar returns the end of the last line of a scalar that begins with | or >, and the indentation of its lines.
func (f *file) blockScalar(n *yaml.Node) (end, indent int) {
	header := f.body(n)
	end, indent = f.lineEnd(header), -1
	if strings.TrimSpace(n.Value) == "" {
		return end, indent
	}
	keeps := f.is(header+1, "+") || f.is(header+2, "+")
	for at := f.nextLine(header); at < len(f.text); at = f.nextLine(at) {
		line := f.text[at:f.lineEnd(at)]
		spaces := leading(line)
		if indent < 0 && spaces < len(line) {
			first := strings.TrimLeft(n.Value, " \n")
			before := n.Value[:len(n.Value)-len(first)]
			indent = spaces - (len(before) - 1 - strings.LastIndexByte(before, '\n'))
		}
		if spaces < len(line) && spaces < indent {
			break
		}
		if keeps || indent >= 0 && len(line) > indent {
			end = at + len(line)
		}
	}
	return end, indent
}

func leading(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }

// splice is the text with another part.
func (f *file) splice(from, to int, part string) string { return f.text[:from] + part + f.text[to:] }

// below is the text with more lines after the line at a position.
func (f *file) below(at int, lines []string) string {
	eol := f.lineBreak(at)
	return f.splice(f.lineEnd(at), f.lineEnd(at), eol+strings.Join(lines, eol))
}
