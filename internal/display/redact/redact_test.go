package redact

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

func TestForeign(t *testing.T) {
	f := New([]string{"abcdefghij", "abcd", "secret", "-----KEY-----\nMIIEpAIB\n}\n"}).With([]string{"open/sesame"})
	for text, want := range map[string]string{
		"a=abcdefghij b=abcd":                 "a=(secret) b=(secret)",
		"token abcdefg":                       "token (secret)", // cut off by the end of what is kept
		"token open%2Fse%7":                   "token (secret)",
		`got "open/sesa" at once`:             `got "(secret)" at once`,
		"token abc":                           "token abc",
		"read MIIEpAIB, end }":                "read (secret), end }",
		"a secret, and (secret).":             "a (secret), and (secret).",
		"/p?page=2&api_key=xyz&auth=false#a":  "/p?page=2&api_key=(secret)&auth=false#a",
		"/p?user%5Bpassword%5D=x&pin={{.p}}":  "/p?user%5Bpassword%5D=(secret)&pin={{.p}}",
		"--db-password=x postgres://u:p@db/x": "--db-password=(secret) postgres://u:(secret)@db/x",
	} {
		if got := f.Foreign(text); got != want || f.Foreign(got) != got {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
	if got := New([]string{"1000"}).Text("a limit of 1000m"); got != "a limit of 1000m" {
		t.Errorf("a PIN spoils a sentence: %q", got)
	}
}

// Whatever characters a secret has, and however often it is escaped, exactly it is hidden.
func TestEncodedEchoes(t *testing.T) {
	encodings := []func(string) string{url.QueryEscape, url.PathEscape, html.EscapeString,
		func(s string) string { s = strconv.QuoteToASCII(s); return s[1 : len(s)-1] },
		func(s string) string {
			text, _ := json.Marshal(s)
			return strings.ReplaceAll(string(text[1:len(text)-1]), "/", `\/`)
		},
	}
	chance, letters := rand.New(rand.NewPCG(1, 2)), []rune(`abcXYZ019+/= "'<>&%\é`)
	for range 2000 {
		secret := "Q"
		for range 8 + chance.IntN(20) {
			secret += string(letters[chance.IntN(len(letters))])
		}
		secret += "Q"
		f, echo := New([]string{secret}), secret
		for range chance.IntN(3) {
			echo = encodings[chance.IntN(len(encodings))](echo)
		}
		if got := f.Text("got " + echo + "."); got != "got (secret)." {
			t.Fatalf("%q, echoed as %q, becomes %q", secret, echo, got)
		}
		echo = base64.URLEncoding.EncodeToString([]byte("user:"[chance.IntN(3):] + secret))
		if got := f.Text(echo); !strings.Contains(got, Hidden) || len(got) > len(Hidden)+10 {
			t.Fatalf("%q, echoed as %q, becomes %q", secret, echo, got)
		}
	}
}

func TestValue(t *testing.T) {
	type kind string
	type record struct {
		Container, Text string
		Kind            kind
		Lines           []string
		By              map[string]string
		Next            *record
		Any             any
	}
	of := func(text string) record {
		return record{"postgres", text, "postgres", []string{"a", text}, map[string]string{"a": "a", "b": text}, &record{Text: text}, record{Text: text}}
	}
	f, given := New([]string{"postgres"}), of("postgres")
	if got := Value[any](f, given); !reflect.DeepEqual(got, of(Hidden)) || !reflect.DeepEqual(given, of("postgres")) {
		t.Errorf("got %+v, and the original is %+v", got, given)
	}
	if err := f.Error(fmt.Errorf("postgres: %w", io.EOF)); err.Error() != "(secret): EOF" || !errors.Is(err, io.EOF) {
		t.Error(err)
	}
}

func FuzzForeign(f *testing.F) {
	f.Add(`a%2Fb\u00e9&amp;?token=x`, "a/bé&")
	f.Fuzz(func(t *testing.T, text, secret string) {
		if got := New([]string{secret}).Foreign(text + secret); len(secret) > 2*len(Hidden) && !strings.Contains(secret, "(secret") && strings.HasSuffix(got, secret) {
			t.Errorf("%q holds %q", got, secret)
		}
	})
}
