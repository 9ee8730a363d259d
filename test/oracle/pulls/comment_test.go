package pulls

import (
	"regexp"
	"strings"
	"testing"
	"unicode"
)

var (
	diffBlock = regexp.MustCompile("(?ms)^```+diff\n(.*?)^```+$")
	// unseen matches what a reader of Markdown does not see: HTML comments and tags, and the targets of links.
	unseen = regexp.MustCompile(`(?s)<!--.*?-->|</?[a-z]+>|\]\([^)]*\)`)
)

// comment is the job's comment, as a reviewer reads it.
type comment struct {
	FirstLine string `json:"first_line"`
	// Words counts each word and each figure outside the diff, also in tables.
	Words int    `json:"words"`
	Diff  string `json:"diff"`
}

// readComment takes the Markdown of a comment apart.
func readComment(markdown string) comment {
	var c comment
	for _, block := range diffBlock.FindAllStringSubmatch(markdown, -1) {
		c.Diff += block[1]
	}
	prose := unseen.ReplaceAllString(diffBlock.ReplaceAllString(markdown, ""), "")
	first, _, _ := strings.Cut(strings.TrimSpace(prose), "\n")
	c.FirstLine = strings.TrimLeft(strings.ReplaceAll(first, "**", ""), "# ")
	for word := range strings.FieldsSeq(strings.ReplaceAll(prose, "|", " ")) {
		if strings.ContainsFunc(word, unicode.IsLetter) || strings.ContainsFunc(word, unicode.IsDigit) {
			c.Words++
		}
	}
	return c
}

func TestReadComment(t *testing.T) {
	const markdown = "<!-- plimsoll -->\n## It was **killed**\n\n|before|after|\n|---|---|\n| 5Mi | 700Mi |\n\n" +
		"````diff\n-a b\n+c d\n````\n[The report](https://example.test/a b)\n"
	want := comment{FirstLine: "It was killed", Words: 9, Diff: "-a b\n+c d\n"}
	if got := readComment(markdown); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
