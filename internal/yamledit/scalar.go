package yamledit

import (
	"strings"

	"go.yaml.in/yaml/v4"
)

// rewrite gives a scalar another value. Of a long one, only the lines or words that differ change.
func (f *file) rewrite(old, value *yaml.Node) string {
	from, to := f.body(old), f.end(old)
	if _, indent := f.blockScalar(old); old.Style&yaml.LiteralStyle != 0 && indent >= 0 {
		return f.rewriteLines(old, value.Value, indent)
	}
	raw := f.text[from:to]
	if was, is := Difference(old.Value, value.Value); was != "" && was != old.Value && old.ShortTag() == "!!str" && value.ShortTag() == "!!str" {
		for at := range len(raw) {
			if !strings.HasPrefix(raw[at:], was) {
				continue
			}
			if text := f.splice(from+at, from+at+len(was), is); has(text, old, value.Value) {
				return text
			}
		}
	}
	return f.splice(from, to, scalar(value, old.Style))
}

// has tells whether text has a string with this value where old was.
func has(text string, old *yaml.Node, value string) (found bool) {
	roots, _ := parse([]byte(text))
	for _, root := range roots {
		walk(root, func(n *yaml.Node) {
			found = found || n.Line == old.Line && n.Column == old.Column && n.Value == value && n.ShortTag() == "!!str"
		})
	}
	return found
}

// Difference returns the whole words in which two texts differ.
func Difference(a, b string) (was, is string) {
	start, end := 0, 0
	for start < min(len(a), len(b)) && a[start] == b[start] {
		start++
	}
	start = strings.LastIndexAny(a[:start], " \n") + 1
	for end < min(len(a), len(b))-start && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	for end > 0 && a[len(a)-end] != ' ' && a[len(a)-end] != '\n' {
		end--
	}
	return a[start : len(a)-end], b[start : len(b)-end]
}

// rewriteLines changes a scalar that begins with |, whose lines are those of the file.
func (f *file) rewriteLines(old *yaml.Node, value string, indent int) string {
	was, is := strings.Split(strings.TrimSuffix(old.Value, "\n"), "\n"), strings.Split(strings.TrimSuffix(value, "\n"), "\n")
	from := f.lineEnd(f.body(old)) // lines are counted with the break before them
	for len(was) > 0 && len(is) > 0 && was[0] == is[0] {
		was, is, from = was[1:], is[1:], f.lineEnd(f.nextLine(from))
	}
	for len(was) > 0 && len(is) > 0 && was[len(was)-1] == is[len(is)-1] {
		was, is = was[:len(was)-1], is[:len(is)-1]
	}
	to, part := from, ""
	for range was {
		to = f.lineEnd(f.nextLine(to))
	}
	for _, line := range is {
		if part += f.lineBreak(from); line != "" {
			part += strings.Repeat(" ", indent) + line
		}
	}
	return f.splice(from, to, part)
}
