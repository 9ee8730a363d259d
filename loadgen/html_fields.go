package loadgen

import (
	"bytes"
	"iter"
	"strings"

	"golang.org/x/net/html"
)

// tagsWith yields the start tags of a page that contain a word, each with the tokenizer that stands behind it.
// To search for the word first is many times faster than to tokenize the whole page.
func tagsWith(page []byte, word string) iter.Seq2[html.Token, *html.Tokenizer] {
	return func(yield func(html.Token, *html.Tokenizer) bool) {
		for rest := page; word != ""; {
			at := bytes.Index(rest, []byte(word))
			if at < 0 {
				return
			}
			next := at + len(word)
			if start := bytes.LastIndexByte(rest[:at], '<'); start >= 0 {
				tokens := html.NewTokenizer(bytes.NewReader(rest[start:]))
				kind := tokens.Next()
				next = max(next, start+len(tokens.Raw()))
				isStart := kind == html.StartTagToken || kind == html.SelfClosingTagToken
				if isStart && !yield(tokens.Token(), tokens) {
					return
				}
			}
			rest = rest[next:]
		}
	}
}

func attributeOf(tag html.Token, name string) string {
	for _, a := range tag.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// formValue returns the value of the first input, textarea or meta element with that name.
func formValue(page []byte, name string) (value string, found bool) {
	for tag, tokens := range tagsWith(page, name) {
		switch {
		case attributeOf(tag, "name") != name:
		case tag.Data == "input":
			return attributeOf(tag, "value"), true
		case tag.Data == "meta":
			return attributeOf(tag, "content"), true
		case tag.Data == "textarea":
			tokens.Next()
			return strings.TrimPrefix(string(tokens.Text()), "\n"), true
		}
	}
	return "", false
}

// asksForPassword reports whether a page has exactly one field for a password, as a log-in form does.
// A form that sets a password has two or three, or marks its field as a new password.
func asksForPassword(page []byte) bool {
	if !bytes.HasPrefix(bytes.TrimLeft(page, "\ufeff \t\r\n"), []byte("<")) {
		return false
	}
	fields := 0
	for _, spelling := range []string{"password", "Password", "PASSWORD"} {
		for tag := range tagsWith(page, spelling) {
			if tag.Data != "input" || attributeOf(tag, "type") != spelling {
				continue
			}
			if attributeOf(tag, "autocomplete") == "new-password" {
				return false
			}
			fields++
		}
	}
	return fields == 1
}
