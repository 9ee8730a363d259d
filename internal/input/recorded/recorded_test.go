package recorded

import (
	"bytes"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// result is what init makes of a recording, read back as a run would.
type result struct {
	Written
	file scenarios.File
	text []byte
}

// tryInit reads the first text from standard input, and the others from files.
func tryInit(t testing.TB, o Options, texts ...string) (result, error) {
	t.Helper()
	names := []string{"-"}
	for i, text := range texts[1:] {
		names = append(names, filepath.Join(t.TempDir(), fmt.Sprint("file", i+2)))
		writeFile(t, names[i+1], text)
	}
	traffic, err := Read(names, strings.NewReader(texts[0]), o)
	if err != nil {
		return result{}, err
	}
	return readBack(t, traffic)
}

func readBack(t testing.TB, traffic *Traffic) (r result, err error) {
	t.Helper()
	if r.Written, err = traffic.Write("web"); err != nil {
		return r, err
	}
	r.text = r.In(scenarios.InitURL("http://127.0.0.1:8080"))
	r.file, err = scenarios.Read("init.yaml", r.text, scenarios.Environment{
		Unset: func(scenarios.Problem) {},
		ReadFile: func(path string) ([]byte, error) {
			if text, is := r.Files[filepath.ToSlash(path)]; is {
				return text, nil
			}
			return nil, errors.New("no such file")
		},
	})
	if err != nil {
		t.Fatalf("the file is not valid: %v\n%s", err, r.text)
	}
	return r, nil
}

func initFrom(t testing.TB, o Options, texts ...string) result {
	t.Helper()
	r, err := tryInit(t, o, texts...)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func writeFile(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// sent is one hit with its templates filled in, and its share of the load in percent.
type sent struct {
	request, body string
	headers       map[string]string
	share         float64
}

func (r result) sent(t testing.TB) (all []sent) {
	for _, h := range r.file.Traffic.Hits {
		data := h.Data
		if data == nil {
			data = &scenarios.Data{Rows: [][]string{nil}}
		}
		for _, row := range data.Rows {
			fill := func(template string) (text string) {
				pieces, err := scenarios.ParseTemplate(template)
				if err != nil {
					t.Fatal(err)
				}
				for _, p := range pieces {
					switch {
					case p.Random():
						text += fmt.Sprintf("[%d..%d]", p.Low, p.High)
					case p.Name != "":
						text += row[slices.Index(data.Columns, p.Name)]
					default:
						text += p.Text
					}
				}
				if strings.HasPrefix(template, "{{base64decode") {
					plain, _ := base64.StdEncoding.DecodeString(text)
					return string(plain)
				}
				return text
			}
			s := sent{h.Method + " " + fill(h.Path), fill(h.Body.Reveal()), map[string]string{}, h.Weight / float64(len(data.Rows))}
			for _, v := range h.Headers {
				s.headers[strings.ToLower(v.Name)] = fill(v.Value.Reveal())
			}
			all = append(all, s)
		}
	}
	return all
}

// wantRequests compares without regard to order and number.
func (r result) wantRequests(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, s := range r.sent(t) {
		got = append(got, s.request)
	}
	slices.Sort(got)
	if got = slices.Compact(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("requests %q, want %q\n%s", got, want, strings.Join(r.Notes, "\n"))
	}
}

func (r result) wantNotes(t *testing.T, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, part) {
			t.Errorf("no note says %q:\n%s", part, notes)
		}
	}
}

func (r result) soak() float64 { return r.file.Scenarios[1].PeakRate() }

func (r result) wantRate(t *testing.T, want float64) {
	t.Helper()
	if r.soak() != want || r.file.Scenarios[0].PeakRate() != want || len(r.file.Traffic.Assumed) > 0 {
		t.Errorf("the soak has %v/s and the ramp %v/s, want %v/s; assumed: %v", r.soak(), r.file.Scenarios[0].PeakRate(), want, r.file.Traffic.Assumed)
	}
}

// everything that init writes or prints.
func (r result) everything() string {
	return string(r.text) + string(bytes.Join(slices.Collect(maps.Values(r.Files)), nil)) + strings.Join(r.Notes, "\n")
}

// Every recording in testdata becomes the file beside it.
func TestWritten(t *testing.T) {
	for _, name := range []string{"nginx.log", "apache.log", "json.log", "browser.har", "openapi.yaml", "commands.txt"} {
		t.Run(name, func(t *testing.T) {
			in, err := os.ReadFile(filepath.Join("testdata", name))
			if err != nil {
				t.Fatal(err)
			}
			r := initFrom(t, Options{Writes: true}, string(in))
			got := new(bytes.Buffer)
			fmt.Fprintf(got, "variables: %v\nassumed: %v\n%s\n", r.Variables, r.file.Traffic.Assumed,
				strings.Join(r.Notes, "\n"))
			fmt.Fprintf(got, "\nhits:\n%s\nscenarios:\n%s", r.Hits, r.Load)
			for _, file := range slices.Sorted(maps.Keys(r.Files)) {
				lines := strings.SplitAfter(string(r.Files[file]), "\n")
				fmt.Fprintf(got, "\n%s, %d lines:\n%s", file, len(lines)-1, strings.Join(lines[:min(len(lines), 5)], ""))
			}
			if strings.Contains(r.everything(), "hunter2") {
				t.Error("a secret is in the file")
			}
			golden := filepath.Join("testdata", name+".golden")
			if *update {
				writeFile(t, golden, got.String())
			}
			if want, err := os.ReadFile(golden); err != nil || !bytes.Equal(got.Bytes(), want) {
				t.Errorf("%v; got\n%s\nwant\n%s", err, got, want)
			}
		})
	}
}

func TestErrorsNameTheCause(t *testing.T) {
	line := common(0, "GET /", 200)
	for _, c := range []struct {
		says, in string
		options  Options
	}{
		{says: "standard input: it is empty", in: "\n\n"},
		{says: "line 2 is in no known format. Give an access log, a HAR file, an OpenAPI document or curl commands. For a log in a format of your own, describe a line, as in --pattern", in: "\nhello\n"},
		{says: "line 1 has a path that does not begin with /", in: common(0, "GET x", 200)},
		{says: "1 of 1 calls are left out: they change something, and a log has no bodies: POST /", in: common(0, "POST /", 200)},
		{says: "line 2 has no field that holds a path such as /items; its fields are verb, where.to, or. " +
			"Name it with --field path=NAME", in: "starting\n" + `{"verb":"GET","where":{"to":"/a"},"or":"/b"}`},
		{says: "has no field that holds a method", in: `{"how":"write","path":"/a"}`},
		{says: "has no field there; its fields are method, path", in: `{"method":"GET","path":"/a"}`, options: Options{Fields: []string{"path=there"}}},
		{says: "line 1 is not a whole JSON object", in: `{"a": `},
		{says: "line 2 has 1 values, but 2 columns are named", in: "#Fields: cs-method cs-uri-stem\nGET\n"},
		{says: "the HAR file is cut off at entry 1", in: `{"log": {"entries": [{"request`},
		{says: "the HAR file is damaged", in: har(get("http://a.test/")) + "and more"},
		{says: "it has no call", in: har()},
		{says: "Postman", in: `{"info": {"_postman_id": "1"}, "item": []}`},
		{says: "line 1 is not text, as it has a NUL byte", in: "PK\x03\x04\x14\x00"},
		{says: "line 1 is ended by CR alone", in: strings.Repeat(strings.TrimSpace(common(0, "GET /a", 200))+"\r", 2)},
		{says: "line 1 is not UTF-8 text; save the file as UTF-8", in: common(0, "GET /caf\xe9", 200)},
		{says: "line 2 is not UTF-8 text", in: "curl http://a.test/ \\\n -d caf\xe9\n"},
		{says: "line 3 is not UTF-8 text", in: "openapi: 3.0.0\npaths:\n  /caf\xe9: {get: {}}\n"},
		{says: "is not UTF-8 text", in: strings.Replace(har(get("http://a.test/cafe")), "cafe", "caf\xe9", 1)},
		{says: "line 1 does not match --pattern", in: line, options: Options{Pattern: `^(?P<path>/x)`}},
		{says: "--pattern needs a group that is called path or request", in: line, options: Options{Pattern: `(?P<time>.*)`}},
		{says: `a group is called "url"`, in: line, options: Options{Pattern: `(?P<url>.*)`}},
		{says: "--field url=u: write PART=NAME", in: line, options: Options{Fields: []string{"url=u"}}},
		{says: "no call names its host", in: line, options: Options{Host: "a.test"}},
		{says: "--host b.test: no call went there; the hosts are a.test", in: har(get("http://a.test/")), options: Options{Host: "b.test"}},
		{says: "they may change something: DELETE /a. --writes takes them too", in: "curl -X DELETE http://a.test/a"},
		{says: "line 2: the option frobnicate of curl is not read", in: "\ncurl --frobnicate=hunter2 http://a.test/"},
		{says: "line 1 is not a whole shell command", in: "curl 'http://a.test/"},
		{says: "typographic quotes", in: "curl “http://a.test/”"},
		{says: "nothing is fetched", in: "openapi: 3.0.0\npaths:\n  /a: {$ref: 'http://127.0.0.1:1/a.yaml'}\n"},
		{says: "more than one YAML document", in: "openapi: 3.0.0\n---\nopenapi: 3.0.0\n"},
	} {
		if _, err := tryInit(t, c.options, c.in); err == nil || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: error %v, want %q", c.in, err, c.says)
		}
	}
	if _, err := tryInit(t, Options{}, line, "curl http://a.test/"); err == nil || !strings.Contains(err.Error(), "can't be joined") {
		t.Errorf("a log and curl: %v", err)
	}
}

// FuzzRead checks that whatever can be read becomes a valid scenario file.
func FuzzRead(f *testing.F) {
	files, err := filepath.Glob("testdata/*.golden")
	if err != nil || len(files) < 6 {
		f.Fatal(files, err)
	}
	for _, file := range files {
		in, err := os.ReadFile(strings.TrimSuffix(file, ".golden"))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(in[:min(len(in), 8<<10)])
	}
	for _, format := range logFormats {
		f.Add([]byte(format.write([]known{{start, "GET", "/items/1", "q=tea", 200}, {start, "GET", "/items/2", "", 301}})))
	}
	for _, format := range formatFiles(f) {
		f.Add([]byte(podLog(f, format, knownVisits()[:6])))
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		// curl and OpenAPI can name files, and the fuzzer has no business with those of the machine.
		if curlStart.Match(in) && bytes.ContainsAny(in, "@<T") || bytes.Contains(in, []byte("upload-file")) ||
			bytes.Count(in, []byte("$ref")) != bytes.Count(in, []byte(`$ref: "#`)) {
			t.Skip("the input may name a file")
		}
		_, _ = tryInit(t, Options{Writes: true}, string(in)) // tryInit fails the test if the file is not valid
	})
}
