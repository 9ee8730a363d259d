package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
)

// gossip tells personal data in each part of a reply. The first reply to /flaky is ok, so that a rehearsal passes.
func gossip(personal string) http.HandlerFunc {
	var flaky atomic.Int64
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/flaky":
			if flaky.Add(1) > 1 {
				http.Error(w, "no account of "+personal, http.StatusInternalServerError)
			}
		case "/json":
			fmt.Fprintf(w, `{"name": %q, %[1]q: 1, "errors": [{"message": %[1]q}]}`, personal)
		case "/moved":
			http.Redirect(w, r, "/users/"+personal, http.StatusFound)
		case "/private":
			http.Redirect(w, r, "/"+personal+"/login?next="+personal, http.StatusFound)
		case "/garbled":
			if c, _, err := http.NewResponseController(w).Hijack(); err == nil {
				_, _ = io.WriteString(c, personal+"\r\n\r\n")
				_ = c.Close()
			}
		default:
			http.Error(w, "no row for "+personal, http.StatusNotFound)
		}
	}
}

// Personal data in a reply reaches no file and no output that is not a terminal, wherever the reply has it.
func TestPlantedPersonalData(t *testing.T) {
	const wrongHits = `hits: [{name: a, path: /none}, {name: b, path: /moved}, {name: c, path: /private},
    {name: d, path: /garbled}, {name: e, path: /json, expect: {json: {absent: 1}}},
    {name: f, path: /json, method: POST, body: '{"query": "query Q { a }"}'},
    {name: g, steps: [{path: /json, save: [{name: who, json: name}]}, {path: "/users/{{.who}}"}]},
    {name: h, steps: [{path: /json, save: [{name: who, json: name}]},
      {path: /json, expect: {json: {name: "not {{.who}}"}}}]}]`
	const rest = "\nscenarios: [{name: s, kind: soak, rate: 100/s, warmup: 0s, for: 1s}]\nslos: [errors < 10%]\n"
	const okHit = "hits: [{name: a, path: /json}]\n  "
	for seed, c := range []struct{ command, traffic, says string }{
		{"load", wrongHits, "first unexpected reply: 404"},
		{"load", "follow_redirects: true\n  " + wrongHits, "redirected"},
		{"load", okHit + "login: {path: /none}", "traffic.login failed"},
		{"load", okHit + "setup: [{path: /none}]", "failed: GET /none → 404"},
		{"load", okHit + "teardown: [{path: /none}]", "failed: GET /none → 404"},
		{"capacity", wrongHits, "GET /users/{who} → 404"},
		{"capacity", "hits: [{name: a, path: /flaky}]", `"first_unexpected_reply": "500"`},
	} {
		t.Run(fmt.Sprint(c.command, seed), func(t *testing.T) {
			t.Parallel()
			g := &garden{rand.New(rand.NewPCG(44, uint64(seed))), t.TempDir(), map[string]string{}}
			server := httptest.NewServer(gossip(g.plant("a reply", "-_")))
			defer server.Close()
			out := g.dir + "/out"
			if err := os.Mkdir(out, 0o755); err != nil {
				t.Fatal(err)
			}
			file := g.write(t, "f.yaml", "workload: {kind: external, name: x}\ntraffic:\n  url: "+server.URL+"\n  "+
				c.traffic+rest)
			args := []string{"load", "-f", file, "-o", out + "/load.json"}
			if c.command == "capacity" {
				args = []string{"capacity", "-f", file, "--yes", "--max-time", "3s", "--report-dir", out,
					"-o", "json", "-o", "markdown=" + out + "/report.md"}
			}
			got := plimsoll(t, nil, args...)
			if g.find(t, got); !strings.Contains(got.Out+got.Err, c.says) {
				t.Errorf("the output lacks %q: %+v", c.says, got)
			}
		})
	}
}

// withTerminal is plimsoll with a terminal as standard error.
func withTerminal(t *testing.T, env []string, args ...string) ran {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer screen.Close()
	if err := unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	shown := make(chan string)
	go func() {
		text, _ := io.ReadAll(screen) // reading ends with an error once the terminal is closed
		shown <- string(text)
	}()
	var out strings.Builder
	code := run(t.Context(), args, streams{In: strings.NewReader(""), Out: &out, Err: terminal}, lookupIn(env))
	_ = terminal.Close() // all is written
	return ran{code, out.String(), <-shown}
}

func TestATerminalShowsTheBodyOnceUnlessItIsThatOfAPipeline(t *testing.T) {
	server := httptest.NewServer(gossip("anna"))
	defer server.Close()
	for _, args := range [][]string{
		{"load", server.URL, "--rate", "5", "--duration", "1s"},
		{"capacity", server.URL, "--yes", "--max-time", "3s", "--report-dir", t.TempDir()},
	} {
		if got := withTerminal(t, nil, args...).Err; strings.Count(got, "(not saved): 404 no row for anna") != 1 {
			t.Errorf("%s shows:\n%s", args[0], got)
		}
		if got := withTerminal(t, []string{"CI=true"}, args...).Err; strings.Contains(got, "anna") {
			t.Errorf("in a pipeline, %s shows:\n%s", args[0], got)
		}
	}
}
