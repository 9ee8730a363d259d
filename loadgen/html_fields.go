package loadgen

import (
	"bytes"
	"iter"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// startTag is a start tag of a page.
type startTag struct {
	html.Token
	// offset is where the tag begins in the page, and rest is the tokenizer that stands behind the tag.
	offset int
	rest   *html.Tokenizer
}

// tagsWith yields the start tags of a page that contain a word, except those in comments.
// To search for the word first is many times faster than to tokenize the whole page.
func tagsWith(page []byte, word string) iter.Seq[startTag] {
	return func(yield func(startTag) bool) {
		for done := 0; word != ""; {
			rest := page[done:]
			at := bytes.Index(rest, []byte(word))
			if at < 0 {
				return
			}
			next := at + len(word)
			if end := endOfComment(rest, at); end > 0 {
				next = end
			} else if start := bytes.LastIndexByte(rest[:at], '<'); start >= 0 {
				tokens := html.NewTokenizer(bytes.NewReader(rest[start:]))
				kind := tokens.Next()
				next = max(next, start+len(tokens.Raw()))
				isStart := kind == html.StartTagToken || kind == html.SelfClosingTagToken
				if isStart && !yield(startTag{tokens.Token(), done + start, tokens}) {
					return
				}
			}
			done += next
		}
	}
}

// endOfComment returns the offset behind the HTML comment that holds the offset at, or 0 if no comment holds it.
func endOfComment(page []byte, at int) int {
	start := bytes.LastIndex(page[:at], []byte("<!--"))
	if start < 0 {
		return 0
	}
	start += len("<!") // <!--> is a whole comment
	length := bytes.Index(page[start:], []byte("-->"))
	if length < 0 || start+length < at { // without an end, the four characters are more likely text in a script
		return 0
	}
	return start + length + len("-->")
}

func (t startTag) attribute(name string) string {
	for _, a := range t.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// formStart returns the offset of the form that is open at the end of a page's beginning, or -1 if none is open.
func formStart(beginning []byte) int {
	for rest := beginning; ; {
		at := bytes.LastIndexByte(rest, '<')
		if at < 0 || beginsWith(rest[at:], "</form>") {
			return -1
		}
		if beginsWith(rest[at:], "<form") && !beginsWith(rest[at:], "<form-") { // a custom element has a hyphen
			return at
		}
		rest = rest[:at]
	}
}

// beginsWith reports whether the text has the prefix, in upper or lower case.
func beginsWith(text []byte, prefix string) bool {
	return len(text) >= len(prefix) && bytes.EqualFold(text[:len(prefix)], []byte(prefix))
}

// formValue returns the value of the input, textarea or meta element with that name. Some frameworks give each form
// its own token, so a field in the target form wins. Otherwise the first element does. target may be nil.
func formValue(page []byte, name string, target *targetForm) (first string, found bool) {
	searched := 0
	for tag := range tagsWith(page, name) {
		value, isField := tag.fieldValue()
		if !isField || tag.attribute("name") != name {
			continue
		}
		if target == nil {
			return value, true
		}
		if start := formStart(page[searched:tag.offset]); start >= 0 {
			tokens := html.NewTokenizer(bytes.NewReader(page[searched+start:]))
			tokens.Next()
			if form := (startTag{Token: tokens.Token()}); target.has(form.attribute("action")) {
				return value, true
			}
		}
		searched = tag.offset
		if !found {
			first, found = value, true
		}
	}
	return first, found
}

// fieldValue returns the value of an input, textarea or meta element.
func (t startTag) fieldValue() (value string, isField bool) {
	switch t.Data {
	case "input":
		return t.attribute("value"), true
	case "meta":
		return t.attribute("content"), true
	case "textarea":
		t.rest.Next()
		return strings.TrimPrefix(string(t.rest.Text()), "\n"), true
	}
	return "", false
}

// asksForPassword reports whether a page has exactly one field for a password, as a log-in form does.
// A form that sets a password has two or three, or marks its field as a new password.
func asksForPassword(page []byte) bool {
	if !bytes.HasPrefix(bytes.TrimLeft(page, "\ufeff \t\r\n"), []byte("<")) {
		return false
	}
	var offsets []int
	for _, spelling := range []string{"password", "Password", "PASSWORD"} {
		for tag := range tagsWith(page, spelling) {
			if tag.Data != "input" || tag.attribute("type") != spelling {
				continue
			}
			if tag.attribute("autocomplete") == "new-password" {
				return false
			}
			offsets = append(offsets, tag.offset)
		}
	}
	return len(offsets) == 1 && !confirmsPassword(page, offsets[0])
}

// nearby is how many bytes before a password field are searched for the words of a dialog.
const nearby = 1 << 10

var confirmation = regexp.MustCompile(`(?i)dialog|modal|confirm`)

// confirmsPassword reports whether the password field at that offset is for a user who is logged in already.
// Such a field follows no field for the user's name. Some log-in forms have none either, so the field also has to be
// in a dialog, or on a page that offers to log out.
func confirmsPassword(page []byte, offset int) bool {
	near := page[max(offset-nearby, 0):offset]
	form := near
	if start := formStart(page[:offset]); start >= 0 {
		form = page[start:offset]
	}
	return !asksForName(form) && (confirmation.Match(near) || offersLogout(page))
}

// asksForName reports whether a part of a page has a field into which users could type their name.
func asksForName(part []byte) bool {
	for tag := range tagsWith(bytes.ToLower(part), "input") {
		isText := slices.Contains([]string{"", "text", "email", "tel"}, tag.attribute("type"))
		isHidden := slices.ContainsFunc(tag.Attr, func(a html.Attribute) bool { return a.Key == "hidden" })
		if tag.Data == "input" && isText && !isHidden {
			return true
		}
	}
	return false
}

// offersLogout reports whether a page has a link or a form that logs the user out.
func offersLogout(page []byte) bool {
	for _, word := range []string{"out", "Out"} {
		for tag := range tagsWith(page, word) {
			path, _, _ := strings.Cut(tag.attribute("href")+tag.attribute("action"), "?")
			if logoutRequest.MatchString(path) {
				return true
			}
		}
	}
	return false
}
