package document

import (
	"regexp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
)

var (
	escapes = strings.NewReplacer("&", "&amp;", "::", "&#58;&#58;", "<", "&lt;", ">", "&gt;", "|", "&#124;",
		"`", "&#96;", "*", "&#42;", "_", "&#95;", "[", "&#91;", "]", "&#93;", "\\", "&#92;", "~", "&#126;",
		"@", "&#64;", "#", "&#35;", "$", "&#36;")

	// plainWord matches a word without the punctuation after it. The word has nothing that could end a code span or a
	// cell of a table, or begin a workflow command.
	plainWord = regexp.MustCompile(`[\pL\pN_@#!/.+=?%~-](?::?[\pL\pN_@#!/.+=?%~-])*`)
	// linked matches what GitHub or GitLab turn into a link: a mention, an address, or the number of an issue.
	linked = regexp.MustCompile(`(?i)@|://|\bwww\.|[#!]\d|\bGH-\d`)
)

// Escape returns text in a form that does not act as markup, HTML, a mention, a link or a workflow command. Git hosts
// look for mentions and links after they have decoded entities, so only a code span stops those.
func Escape(text string) string {
	text = printable.Line(text)
	var b strings.Builder
	done := 0
	for _, at := range plainWord.FindAllStringIndex(text, -1) {
		word := strings.TrimRight(text[at[0]:at[1]], ".?!")
		if linked.MatchString(word) {
			b.WriteString(escapes.Replace(text[done:at[0]]) + "`" + word + "`")
			done = at[0] + len(word)
		}
	}
	return b.String() + escapes.Replace(text[done:])
}
