package scenarios

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// The standard library gets back every value that a function has escaped.
func FuzzFunctions(f *testing.F) {
	for _, seed := range []string{"", `R&D "2" C#+/?%41 é\`, "a\r\n\x00\x7f\xff", strings.Repeat("\x01 ", 100), "{{{{{.a}}{"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		apply := func(f Function, value string) string {
			got := string(f.Append(nil, value))
			if f.Length(value) != len(got) {
				t.Errorf("%s gives %q, and the length %d", f, got, f.Length(value))
			}
			return got
		}
		u, err := url.Parse("http://h/" + apply(urlPathFunction, value) + "?q=" + apply(urlQueryFunction, value) + "&f=" + apply(formFunction, value))
		if err != nil || u.Path != "/"+value || strings.Count(u.EscapedPath(), "/") != 1 || u.Query().Get("q") != value || u.Query().Get("f") != value {
			t.Errorf("%v, %v", u, err)
		}
		var back string
		if err := json.Unmarshal([]byte(`"`+apply(jsonFunction, value)+`"`), &back); err != nil || utf8.ValidString(value) && back != value {
			t.Errorf("JSON: %q, %v", back, err)
		}
		if got := apply(Base64Decode, base64.StdEncoding.EncodeToString([]byte(value))); got != value {
			t.Errorf("base64: %q", got)
		}
		if got := apply(escapeSpace, value); strings.ContainsAny(got, " \r\n\t\x00\x7f") {
			t.Errorf("in a path: %q", got)
		}
		pieces, err := ParseTemplate(Literal(value))
		var literal strings.Builder
		for _, p := range pieces {
			literal.WriteString(p.Text)
		}
		if err != nil || literal.String() != value {
			t.Errorf("as it is: %q, %v", literal.String(), err)
		}
	})
}

func TestValuesThatNeedEscaping(t *testing.T) {
	data := "plain,amp,hash,quote,percent,escaped,query,number,whole\n" +
		`a b,x,C#,"24"" screen",5%,a%20b,a=1&b=2,1.5,"{""a"": 1}"` + "\n" +
		`c,R&D,x,x,x,x,c=3,"1,5",[]` + "\n"
	for hit, want := range map[string]string{
		`path: '/s?q={{.amp}}&n=1'`:                               `s.yaml:4:39: traffic.hits[0].path: {{.amp}} needs escaping for a query in 1 of 2 rows of d.csv, first in row 2, which holds '&'; write {{urlquery .amp}}`,
		`path: '/{{.hash}}'`:                                      "{{urlpath .hash}}",
		`path: '/?q={{.percent}}'`:                                "{{urlquery .percent}}",
		`body: 'a=1&b={{.amp}}'`:                                  "{{form .amp}}",
		`body: '{"a\"": "b", "name": "{{.quote}}"}'`:              "{{json .quote}}",
		`body: '{"n": {{.number}} }'`:                             "{{.number}} has no quotes in the JSON",
		`path: '/{{.amp}}?q={{.plain}}&e={{.escaped}}'`:           "",
		`path: '/s?{{.query}}'`:                                   "",
		`path: '/s?q={{.amp | urlquery}}&r={{raw .amp}}'`:         "",
		`body: '{{.whole}}'`:                                      "",
		`body: '{"a": {{.whole}}, "b": "{{.amp}}"}'`:              "",
		`body: 'a={{.amp}}', headers: {Content-Type: text/plain}`: "",
	} {
		_, got, err := readTraffic("hits: [{name: a, data: d.csv, "+hit+"}]", map[string]string{"d.csv": data})
		if err != nil || !strings.Contains(got, want) || (got == "") != (want == "") || strings.Count(got, "\n") > 1 {
			t.Errorf("%s: %q, %v; want %q", hit, got, err, want)
		}
	}
}

func TestEscapedSecretsAreSecrets(t *testing.T) {
	traffic, _, err := readTraffic("hits: [{name: a, path: '/?p={{urlquery .password}}', data: d.csv}]", map[string]string{"d.csv": "password\nopen&shut\n"})
	if got := traffic.Secrets(); err != nil || !slices.Equal(got, []string{"open%26shut", "open&shut"}) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestPathOf(t *testing.T) {
	for address, want := range map[string]string{
		"h:80":                             "/",
		"http://h/a b?c=d#e":               "/a%20b?c=d",
		"http://h/u/{{.hit}}?x={{.hit}}#e": "/u/{{.hit}}?x={{.hit}}",
		"h?n={{random 1 9}}":               "/?n={{random 1 9}}",
		"http://h/{{x}}":                   "/%7B%7Bx%7D%7D",
	} {
		if got := PathOf(address); got != want {
			t.Errorf("%s: %s, want %s", address, got, want)
		}
	}
}
