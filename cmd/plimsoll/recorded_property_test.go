package main

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/staged"
)

// markedCall is a request of a recording. Its body is JSON, or empty.
type markedCall struct {
	method, target, body string
	headers              map[string]string
}

// marks makes up the personal data and the secrets of a recording, and remembers them.
type marks struct {
	*rand.Rand
	personal, secrets []string
}

// name returns a personal value that looks like a word, as a name does.
func (m *marks) name() (name string) {
	for range 5 {
		name += string("bdfgklmnprtvz"[m.IntN(13)]) + string("aeiou"[m.IntN(5)])
	}
	m.personal = append(m.personal, name)
	return name
}

// number returns a personal value such as a phone number.
func (m *marks) number() string {
	m.personal = append(m.personal, fmt.Sprint(1e11+m.Int64N(1e11)))
	return m.personal[len(m.personal)-1]
}

func (m *marks) secret() string {
	m.secrets = append(m.secrets, fmt.Sprintf("Zq%016x", m.Uint64()))
	return m.secrets[len(m.secrets)-1]
}

// calls returns the requests of one person, with a mark in each part of a request.
func (m *marks) calls() []markedCall {
	headers := map[string]string{"X-Full-Name": m.name(), "Authorization": "Bearer " + m.secret()}
	var calls []markedCall
	for _, target := range []string{
		"/customers/" + m.name() + "/orders",
		"/" + m.name() + "/shop",
		"/api/v1/" + m.name(),
		"/wallets/" + m.name() + "-" + m.name(),
		"/orders/" + m.number() + "/" + m.name(),
		"/invoices/" + m.name() + ".pdf",
		"/avatars/" + m.name() + ".png",
		"/search?phone=" + m.number() + "&who=" + m.name() + "&api_key=" + m.secret(),
		"/feed?" + m.name(),
	} {
		calls = append(calls, markedCall{"GET", target, "", headers})
	}
	return append(calls,
		markedCall{"POST", "/customers", fmt.Sprintf(`{"name": %q, "iban": %q}`, m.name(), m.number()), headers},
		markedCall{"PUT", "/wallets/" + m.name(), fmt.Sprintf(`{"password": %q}`, m.secret()), headers})
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // the value has only maps, lists and strings
	return string(text)
}

func asHAR(calls []markedCall) string {
	type object = map[string]any
	var entries []object
	for _, c := range calls {
		var headers []object
		for name, value := range c.headers {
			headers = append(headers, object{"name": name, "value": value})
		}
		request := object{"method": c.method, "url": "http://shop.test" + c.target, "headers": headers,
			"postData": object{"mimeType": "application/json", "text": c.body}}
		entries = append(entries, object{"request": request, "response": object{"status": 200}})
	}
	return asJSON(object{"log": object{"entries": entries}})
}

func asAccessLog(calls []markedCall) (log string) {
	for i, c := range calls {
		const line = "192.0.2.%d - - [02/Mar/2026:10:00:00 +0000] \"%s %s HTTP/1.1\" 200 5 \"-\" \"Mozilla/5.0\"\n"
		log += fmt.Sprintf(line, i%200, c.method, c.target)
	}
	return log
}

func asCurl(calls []markedCall) (script string) {
	for _, c := range calls {
		script += fmt.Sprintf("curl -X %s 'http://shop.test%s'", c.method, c.target)
		for name, value := range c.headers {
			script += fmt.Sprintf(" -H '%s: %s'", name, value)
		}
		if c.body != "" {
			script += " --json '" + c.body + "'"
		}
		script += "\n"
	}
	return script
}

// asOpenAPI gives each value as an example.
func asOpenAPI(calls []markedCall) string {
	type object = map[string]any
	paths := object{}
	for i, c := range calls {
		var parameters []object
		add := func(in, name, value string) {
			parameters = append(parameters, object{"in": in, "name": name, "required": true, "example": value})
		}
		path, query, _ := strings.Cut(c.target, "?")
		route := fmt.Sprint("/v", i)
		for j, segment := range strings.Split(path[1:], "/") {
			route += fmt.Sprintf("/{p%d}", j)
			add("path", fmt.Sprint("p", j), segment)
		}
		for pair := range strings.FieldsFuncSeq(query, func(r rune) bool { return r == '&' }) {
			name, value, _ := strings.Cut(pair, "=")
			add("query", name, value)
		}
		for name, value := range c.headers {
			add("header", name, value)
		}
		operation := object{"parameters": parameters}
		if c.body != "" {
			operation["requestBody"] = object{"content": object{"application/json": object{"example": c.body}}}
		}
		paths[route] = object{strings.ToLower(c.method): operation}
	}
	return asJSON(object{"openapi": "3.0.0", "paths": paths})
}

// filesBelow returns the content of each regular file below the folder, by its path.
func filesBelow(t *testing.T, folder string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		files[path] = string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func wantNoMark(t *testing.T, where string, files map[string]string, marks []string) {
	t.Helper()
	for path, content := range files {
		for _, mark := range marks {
			if strings.Contains(path+"\n"+content, mark) {
				t.Errorf("%s is in %s: %s", mark, where, path)
			}
		}
	}
}

var writtenLoad = regexp.MustCompile(`(?s)\nscenarios:\n.*?\n# What must hold`)

// loadBriefly sends the traffic of the scenario file in dir for one second, and saves the result in dir.
func loadBriefly(t *testing.T, dir string) ran {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "shop.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	const load = "\nscenarios: [{name: s, kind: soak, rate: 200/s, warmup: 0s, for: 1s}]\n# What must hold"
	file := saveFile(t, filepath.Join(dir, "shop.yaml"), writtenLoad.ReplaceAllLiteralString(string(text), load))
	var env []string
	for _, variable := range regexp.MustCompile(`\{env: (\w+)`).FindAllSubmatch(text, -1) {
		env = append(env, string(variable[1])+"=of a test user")
	}
	return plimsoll(t, env, "load", "-f", file, "-o", filepath.Join(dir, "load.json"))
}

func TestNoMarkOfARecordingIsStagedOrReported(t *testing.T) {
	formats := map[string]func([]markedCall) string{
		"HAR": asHAR, "log": asAccessLog, "curl": asCurl, "OpenAPI": asOpenAPI,
	}
	for name, format := range formats {
		for people := 1; people <= 2; people++ { // the values of one person are the same in all rows
			t.Run(fmt.Sprint(name, " of ", people), func(t *testing.T) {
				t.Parallel()
				m := &marks{Rand: rand.New(rand.NewPCG(uint64(people), uint64(len(name))))}
				var calls []markedCall
				for range people {
					calls = append(calls, m.calls()...)
				}
				var got sync.Map
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					body, _ := io.ReadAll(r.Body)
					got.Store(r.URL.Path[strings.LastIndexByte(r.URL.Path, '/')+1:], true)
					if strings.Contains(r.URL.Path, "/orders") || len(body) > 0 {
						http.Error(w, fmt.Sprint(r.RequestURI, r.Header, string(body)), http.StatusInternalServerError)
					}
				}))
				defer server.Close()
				dir := t.TempDir()
				recording := saveFile(t, filepath.Join(t.TempDir(), "recording"), format(calls))
				r := plimsoll(t, nil, "init", "--from", recording, "--writes", server.URL, "-o", dir+"/shop.yaml")
				if r.Code != 0 {
					t.Fatalf("%+v", r)
				}
				r = loadBriefly(t, dir)
				if _, sent := got.Load(m.personal[3]); !sent {
					t.Fatalf("the service did not get %s: %+v", m.personal[3], r)
				}

				wantNoMark(t, "a file", filesBelow(t, dir), m.secrets)
				files := staged.Files(t, dir)
				wantNoMark(t, "Git", files, m.personal)
				if len(files) != 2 {
					t.Errorf("Git stages %d files, want the scenario file and the result", len(files))
				}
			})
		}
	}
}
