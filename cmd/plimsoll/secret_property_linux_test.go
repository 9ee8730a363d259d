package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// garden plants secrets. Each has characters that get escaped, between runs of letters that no escape changes.
type garden struct {
	chance *rand.Rand
	dir    string
	// signs are these runs, and the Base64 of each secret, with where it was planted.
	signs map[string]string
}

func (g *garden) plant(where, special string) string {
	secret := ""
	for i := range 3 {
		run := fmt.Sprintf("%08x", g.chance.Uint32()|0xa0000000)
		if g.signs[run], secret = where, secret+run; i < 2 {
			secret += string(special[g.chance.IntN(len(special))])
		}
	}
	g.signs[base64.StdEncoding.EncodeToString([]byte(secret))[4:20]] = where + ", in Base64"
	return secret
}

func (g *garden) write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(g.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// hits has a secret in every input of a hit. The last is in the variable TOKEN.
func (g *garden) hits(t *testing.T) (text string, env []string) {
	const special = "/+=<>"
	g.write(t, "rows.csv", "id,password\n1,"+g.plant("a column", special)+"\n")
	g.write(t, "key", g.plant("a file", special))
	return fmt.Sprintf(`[
    {name: query, path: "/?page=1&api_key=%s"},
    {name: header, path: /, headers: {X-Echo-Token: "%s"}},
    {name: marked, path: /, headers: {X-Echo: {file: key, secret: true}}},
    {name: bearer, path: /, headers: {Authorization: {env: TOKEN}}},
    {name: cookie, path: /, headers: {Cookie: "a=b; id=%s"}},
    {name: json, method: POST, path: /, body: '{"user": "u", "password": "%s"}'},
    {name: field, method: POST, path: /, body: {value: '{"echo": "%s"}', secret: true}},
    {name: form, method: POST, path: /, body: "user=u&password=%s"},
    {name: column, path: /, data: rows.csv, headers: {X-Echo: "{{.password}}"}}]`,
		url.QueryEscape(g.plant("a query", special)), g.plant("a header", special), g.plant("a cookie", "/+"), g.plant("a field of JSON", special),
		g.plant("a marked body", special), url.QueryEscape(g.plant("a field of a form", special))), []string{"TOKEN=Bearer " + g.plant("a variable", special)}
}

// search is find, and also fails if no secret was replaced.
func (g *garden) search(t *testing.T, got ran) {
	t.Helper()
	if !g.find(t, got) {
		t.Errorf("nothing was hidden, so the test tests nothing: %+v", got)
	}
}

// find fails for each secret that was printed, or is in a file of the folder out. It reports whether one was replaced.
func (g *garden) find(t *testing.T, got ran) (hidden bool) {
	t.Helper()
	outputs := map[string]string{"standard output": got.Out, "standard error": got.Err}
	err := filepath.WalkDir(filepath.Join(g.dir, "out"), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var text []byte
			text, err = os.ReadFile(path)
			outputs[path] = string(text)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range outputs {
		hidden = hidden || strings.Contains(text, "(secret)")
		for sign, where := range g.signs {
			if at := strings.Index(text, sign); at >= 0 {
				t.Errorf("the secret in %s reached %s: %q", where, name, text[max(at-80, 0):min(at+40, len(text))])
			}
		}
	}
	return hidden
}

// echo refuses each hit, and quotes the secret in it: decoded, and encoded anew.
func echo(encode func(string) string, place, padding int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var fields struct{ Password, Echo string }
		_ = json.Unmarshal(body, &fields)
		form, _ := url.ParseQuery(string(body))
		_, cookie, _ := strings.Cut(r.Header.Get("Cookie"), "id=")
		text := encode(r.URL.Query().Get("api_key") + r.Header.Get("X-Echo-Token") + r.Header.Get("X-Echo") + r.Header.Get("Authorization") +
			cookie + fields.Password + fields.Echo + form.Get("password"))
		switch place {
		case 0:
			http.Error(w, strings.Repeat(".", padding)+text, http.StatusUnauthorized) // what is kept of it may end within the secret
		case 1:
			w.Header().Set("Location", "/login?next="+text)
			w.WriteHeader(http.StatusFound)
		default:
			if c, _, err := http.NewResponseController(w).Hijack(); err == nil {
				_, _ = io.WriteString(c, text+"\r\n\r\n") // no HTTP
				_ = c.Close()
			}
		}
	}
}

// Secrets in every input reach no output, whatever a service or a load tool makes of them.
func TestPlantedSecrets(t *testing.T) {
	encodings := []func(string) string{strings.Clone, url.QueryEscape, html.EscapeString,
		func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) },
		func(s string) string { text, _ := json.Marshal(s); return strings.ReplaceAll(string(text), "/", `\/`) },
	}
	const rest = "\nscenarios: [{name: s, kind: soak, rate: 100/s, warmup: 0s, for: 1s}]\nslos: [errors < 1%]\n"
	cases := map[string]func(*testing.T, *garden) ran{
		"a load tool": func(t *testing.T, g *garden) ran {
			g.write(t, "tool.sh", `{ echo start,duration,ok,name,error; echo "$(date +%s),0.01,false,$KEY,$1"; echo "$KEY,0,true,a,"; } >"$HITS"; echo "$2 $KEY"; exit 1`)
			file := g.write(t, "f.yaml", fmt.Sprintf("workload: {kind: external, name: x}\ntraffic: {url: 'http://127.0.0.1:1', env: {KEY: {env: KEY}},\n"+
				"  command: [sh, tool.sh, '--password=%s', 'db://u:%s@h']}", g.plant("a flag", "/+"), g.plant("a URL", "-_"))+rest)
			return plimsoll(t, []string{"KEY=" + g.plant("traffic.env", "/+=")}, "load", "-f", file, "-o", g.dir+"/out/load.json")
		},
		"the command line": func(t *testing.T, g *garden) ran {
			server := httptest.NewServer(echo(url.QueryEscape, 0, 0))
			defer server.Close()
			return withTerminal(t, nil, "load", "--rate", "5", "--duration", "1s",
				"-H", "Authorization: Bearer "+g.plant("-H", "/+"),
				server.URL+"/?api_key="+g.plant("the URL", "-_"), "-o", g.dir+"/out/load.json")
		},
		"a mistake": func(t *testing.T, g *garden) ran {
			return plimsoll(t, nil, "validate", g.write(t, "f.yaml", "workload: {kind: external, name: x}\ntraffic: {hits: [{name: a, path: 'a?token="+g.plant("a bad path", "-_")+"'}]}"+rest))
		},
	}
	for command, formats := range map[string][]string{"check": checkFormats(), "tune": formatNames()} {
		cases[command] = func(t *testing.T, g *garden) ran {
			hits, env := g.hits(t)
			model, err := os.ReadFile("testdata/simulated.yaml")
			if err != nil {
				t.Fatal(err)
			}
			args := []string{command, "-f", g.write(t, "f.yaml", strings.Replace(string(model), "[{name: work, path: /work}]", hits, 1)), "--report-dir", g.dir + "/out"}
			for _, name := range slices.DeleteFunc(formats, func(f string) bool { return f == "kubectl" || f == "kustomize" || f == "hpa" }) {
				args = append(args, "-o", name+"="+g.dir+"/out/"+name)
			}
			return plimsoll(t, append(env, "GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY="+g.dir+"/out/summary"), args...)
		}
	}
	for i := range 3 * len(encodings) {
		cases[fmt.Sprint("an echo ", i)] = func(t *testing.T, g *garden) ran {
			server := httptest.NewServer(echo(encodings[i/3], i%3, 150+g.chance.IntN(40)))
			defer server.Close()
			hits, env := g.hits(t)
			text := "workload: {kind: external, name: x}\ntraffic:\n  url: " + server.URL + "\n  hits: " + hits + rest
			return withTerminal(t, env, "load", "-f", g.write(t, "f.yaml", text), "-o", g.dir+"/out/load.json")
		}
	}
	for seed, name := range slices.Sorted(maps.Keys(cases)) {
		t.Run(name, func(t *testing.T) {
			g := &garden{rand.New(rand.NewPCG(43, uint64(seed))), t.TempDir(), map[string]string{}}
			if err := os.Mkdir(g.dir+"/out", 0o755); err != nil {
				t.Fatal(err)
			}
			g.search(t, cases[name](t, g))
		})
	}
}
