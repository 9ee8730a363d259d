package loadgen

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// withTraffic gives the plan the requests and the log-in of these keys of traffic. files are those that the keys name.
func withTraffic(t *testing.T, plan Plan, keys string, files map[string]string) Plan {
	t.Helper()
	text := "workload: {kind: external, name: shop}\nscenarios: [{name: s, kind: soak, rate: 1/s, for: 1s}]\n" +
		"slos: [errors < 1%]\ntraffic:\n  url: http://shop.test" + strings.ReplaceAll(keys, "\t", "  ")
	read := func(name string) ([]byte, error) {
		if content, found := files[name]; found {
			return []byte(content), nil
		}
		return nil, fs.ErrNotExist
	}
	file, err := scenarios.Read("scenarios.yaml", []byte(text), scenarios.Environment{ReadFile: read})
	if err != nil {
		t.Fatal(err)
	}
	plan.Traffic.Hits = file.Traffic.Hits
	plan.Traffic.Login = file.Traffic.Login
	plan.Traffic.FollowRedirects = plan.Traffic.FollowRedirects || file.Traffic.FollowRedirects
	plan.TightestSLO = time.Second // so that a busy machine makes few requests late
	return plan
}

func mustRun(t *testing.T, plan Plan) Result {
	t.Helper()
	r, err := Run(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func textOf(t *testing.T, r Result) string {
	t.Helper()
	var text strings.Builder
	if err := WriteText(&text, r); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func wantText(t *testing.T, r Result, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if text := textOf(t, r); !strings.Contains(text, part) {
			t.Errorf("the summary lacks %q:\n%s", part, text)
		}
	}
}

// answer writes a compressed reply, as a web server would.
func answer(w http.ResponseWriter, format string, args ...any) {
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, _ = fmt.Fprintf(packer, format, args...) // to memory
	_ = packer.Close()
	w.Header().Set("Content-Encoding", "gzip")
	_, _ = w.Write(packed.Bytes()) // the load may have ended
}

// upload is a file with the bytes that a template, a form or a multipart body could mistake.
const upload = "\x89PNG\r\n\x00\xff{{.hit}}{{{\r\n--\n{"

// notebook is a site with a log-in form, sessions and CSRF tokens. It counts what it has done.
type notebook struct {
	mu sync.Mutex
	// users has the name for each session, which is empty before the log-in. notes has the title for each ID.
	users, notes map[string]string
	done         map[string]int64
}

func newNotebook() *notebook {
	return &notebook{users: map[string]string{}, notes: map[string]string{}, done: map[string]int64{}}
}

func (n *notebook) counts() map[string]int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.done)
}

func (n *notebook) serve(w http.ResponseWriter, r *http.Request) {
	_ = r.ParseMultipartForm(1 << 20) // other bodies are no error here
	n.mu.Lock()
	defer n.mu.Unlock()
	session := fmt.Sprint("session", len(n.users))
	if c, err := r.Cookie("sid"); err == nil {
		session = c.Value
	} else {
		n.users[session] = ""
		http.SetCookie(w, &http.Cookie{Name: "sid", Value: session, Path: "/"})
	}
	token := session + "+/&="
	switch {
	case r.Method == http.MethodPost && r.FormValue("csrf") != token:
		w.WriteHeader(http.StatusForbidden)
	case r.URL.Path == "/enter" || r.URL.Path == "/login":
		if r.FormValue("password") == "p&ss word" {
			n.users[session] = r.FormValue("user")
			n.done["log-in"]++
			w.Header().Set("Location", "/")
			w.WriteHeader(http.StatusFound)
			return
		}
		const form = `<p>csrf</p><form><input value='%s+/&amp;=' name=csrf>` +
			`<input type="password" name="password"></form>`
		answer(w, form, session)
	case n.users[session] == "":
		http.Redirect(w, r, "/enter?next="+r.URL.Path, http.StatusFound)
	case r.URL.Path == "/": // after the log-in, if redirects are followed
	case r.URL.Path == "/notes":
		id := fmt.Sprint(len(n.notes) + 1)
		n.notes[id] = r.FormValue("title")
		n.done["create"]++
		w.Header().Set("Content-Location", "https://notes.test/notes/"+id)
		w.WriteHeader(http.StatusCreated)
	case r.Method == http.MethodPost:
		n.takeUpload(w, r)
	default:
		n.done["read"]++
		answer(w, `{"notes": [{"title": %q, "price": 9.50}]}`, n.notes[strings.TrimPrefix(r.URL.Path, "/notes/")])
	}
}

func (n *notebook) takeUpload(w http.ResponseWriter, r *http.Request) {
	file, header, err := r.FormFile("photo")
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	content, err := io.ReadAll(file)
	isNamed := header.Filename == "a.png" && r.FormValue("caption") == n.notes[r.FormValue("note")]
	if err != nil || string(content) != upload || !isNamed {
		http.Error(w, "another file", http.StatusBadRequest)
		return
	}
	n.done["upload"]++
}

const visitOfNotebook = `
	hits:
		- name: writer
			data: users.csv
			steps:
				- {path: /login, save: [{name: csrf, form: csrf}]}
				- {name: log-in, path: /login, form: {user: "{{.user}}", password: "{{.password}}", csrf: "{{.csrf}}"}}
				- name: create
					path: /notes
					form: {title: "by {{.user}} & co, {{.hit}}", csrf: "{{.csrf}}"}
					save: [{name: id, header: Content-Location, match: '/notes/(\d+)'}]
				- name: read
					path: /notes/{{.id}}
					expect: {json: {"notes[0].title": "by {{.user}} & co, {{.hit}}", notes.0.price: 9.5, error: null}}
					save: [{name: title, json: notes.0.title}]
				- name: upload
					path: /photos
					multipart: {csrf: "{{.csrf}}", note: "{{.id}}", caption: "{{.title}}", photo: {file: a.png}}`

func notebookFiles(password string) map[string]string {
	users := "user,password\nann," + password + "\nbob," + password + "\n"
	return map[string]string{"a.png": upload, "users.csv": users}
}

func TestAVisitLogsInCreatesReadsAndUploads(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		for _, closed := range []bool{false, true} {
			site := newNotebook()
			plan := withTraffic(t, serve(site.serve), visitOfNotebook, notebookFiles("p&ss word"))
			plan.Closed = closed
			plan.Scenario.Stages = []scenarios.Stage{{From: 50, To: 50, For: 600 * time.Millisecond}}
			r := wantAll(t, plan, OK, "")
			done := site.counts()
			for _, k := range r.Kinds[1:] {
				if k.Outcomes[OK] != done[k.Name] {
					t.Errorf("%s: %v in the result, and %d on the site", k.Name, k.Outcomes, done[k.Name])
				}
			}
			if begun := sumOf(r.Kinds[0].Outcomes); !closed && begun != 6 { // 30 requests, in visits of 5
				t.Errorf("%d visits began", begun)
			}
		}
	})
}

func TestAVisitIsRehearsed(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		site := newNotebook()
		plan := withTraffic(t, serve(site.serve), visitOfNotebook, notebookFiles("p&ss word"))
		plan.Once = true
		if r := mustRun(t, plan); len(r.Answers) != 5 || site.counts()["upload"] != 2 { // what writes is sent twice
			t.Errorf("%v, and the site did %v", r.Answers, site.counts())
		}
		plan.Volley = true
		if r := mustRun(t, plan); r.Kinds[4].Outcomes[OK] != VolleyRounds*VolleyAtOnce {
			t.Errorf("a volley: %+v", r.Kinds)
		}
	})
}

func TestAFailedStepEndsItsVisit(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		plan := withTraffic(t, serve(newNotebook().serve), visitOfNotebook, notebookFiles("wrong-password"))
		plan.Scenario.Stages[0].For = 500 * time.Millisecond
		r := mustRun(t, plan)
		k := r.Kinds[1]
		if k.Outcomes[OK] > 0 || k.ErrorPages[scenarios.LoginPage] == 0 || sumOf(r.Kinds[2].Outcomes) > 0 {
			t.Errorf("%+v", r.Kinds)
		}
		wantText(t, r, "log-in: 200", "the visit writer failed", "200, but it is a log-in page")
	})
}

const loginOfNotebook = `
	login:
		data: users.csv
		steps:
			- {path: /login, save: [{name: csrf, form: csrf}]}
			- {path: /login, form: {user: "{{.user}}", password: "{{.password}}", csrf: "{{.csrf}}"}}
	setup: [{path: /notes, form: {title: first, csrf: "{{.csrf}}"}}]
	hits:
		- {name: read, path: /notes/1}
		- {name: writer, steps: [{path: /notes, form: {title: "{{.user}}", csrf: "{{.csrf}}"}}, {path: /notes/1}]}`

func TestALoginHasSeveralSteps(t *testing.T) {
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		site := newNotebook()
		wantAll(t, withTraffic(t, serve(site.serve), loginOfNotebook, notebookFiles("p&ss word")), OK, "")
		if done := site.counts(); done["log-in"] != 2 {
			t.Errorf("the site did %v", done)
		}
		r := mustRun(t, withTraffic(t, serve(site.serve), loginOfNotebook, notebookFiles("wrong-password")))
		wantText(t, r, "the load did not begin", "POST /login → 200, but it is a log-in page")
	})
}

func TestAUserPausesBetweenSteps(t *testing.T) {
	const pause = 150 * time.Millisecond
	forHTTPClients(t, func(t *testing.T, serve func(http.HandlerFunc) Plan) {
		var began sync.Map
		plan := withTraffic(t, serve(func(w http.ResponseWriter, r *http.Request) {
			at, isLater := began.LoadOrStore(r.URL.RawQuery, time.Now())
			if isLater && time.Since(at.(time.Time)) < pause {
				w.WriteHeader(http.StatusTooEarly)
			}
		}), `
	hits: [{name: reader, steps: [{path: "/a?{{.hit}}", pause: 150ms}, {path: "/b?{{.hit}}"}]}]`, nil)
		plan.Closed = false
		plan.Scenario.Stages = []scenarios.Stage{{From: 40, To: 40, For: 600 * time.Millisecond}}
		if r := wantAll(t, plan, OK, ""); sumOf(r.Kinds[1].Outcomes) == 0 {
			t.Errorf("no second step was planned: %+v", r.Kinds)
		}
	})
}

func TestALoadThatIsShorterThanItsVisitsCannotPass(t *testing.T) {
	plan := withTraffic(t, planFor("http://shop.test", 200, 200*time.Millisecond), `
	hits: [{name: reader, steps: [{path: /a, pause: 1m}, {path: /b}]}]`, nil)
	r := Result{Complete: true, Hits: 20, Kinds: []KindResult{{Outcomes: map[Outcome]int64{OK: 20}}, {}}}
	if judgeVisits(plan, &r); !strings.Contains(r.TooLittle, "only 50% of the planned requests") {
		t.Errorf("too little: %q", r.TooLittle)
	}
	r = Result{Complete: true, Hits: 20, Kinds: []KindResult{{Outcomes: map[Outcome]int64{Timeout: 20}}, {}}}
	if judgeVisits(plan, &r); r.TooLittle != "" { // the service has failed
		t.Errorf("too little: %q", r.TooLittle)
	}
}

func TestTheRateCountsTheRequestsOfVisits(t *testing.T) {
	plan := withTraffic(t, planFor("http://shop.test", 100, 10*time.Second), `
	hits:
		- {name: home, weight: 3}
		- {name: long, data: codes.csv, steps: [{}, {}, {}, {}, {}, {}, {}, {}, {}, {}]}`,
		map[string]string{"codes.csv": "code\n" + strings.Repeat("x\n", 100)})
	compiled, err := newTraffic(plan.Traffic)
	if err != nil {
		t.Fatal(err)
	}
	requests := 0
	rows := map[int]bool{}
	visits := newSchedule(scheduleOfVisits(plan.Scenario, plan.Traffic), scenarios.Uniform, 1)
	for _, _, more := visits.next(); more; _, _, more = visits.next() {
		kind, row := compiled.pick(visits.hit())
		if requests += 1 + compiled.kinds[kind].stepsLeft; kind == 1 {
			rows[row] = true
		}
	}
	// 1,000 requests are 1,000 / 13 = 77 times three single requests and one visit.
	if requests < 980 || requests > 1020 || len(rows) < 75 || len(rows) > 79 {
		t.Errorf("%d requests, and %d visits with a row of their own", requests, len(rows))
	}
}

func TestASavedValueCannotBreakARequestOrBeShown(t *testing.T) {
	url := testServer(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/" {
			http.Error(w, "unknown "+r.Header.Get("X-Key"), http.StatusBadRequest)
			return
		}
		answer(w, `{"lines": "a\r\nX-Admin: 1", "token": "planted-secret"}`)
	})
	for field, want := range map[string]string{
		"lines": "a line break", "token": "400 unknown (secret)", "id": "its keys: lines",
	} {
		plan := withTraffic(t, planFor(url, 1, time.Second), `
	hits: [{name: v, steps: [{save: [{name: v, json: `+field+`}]}, {path: /b, headers: {X-Key: "{{.v}}"}}]}]`, nil)
		plan.Once = true
		quoted := quotesOf(&plan)
		if r := mustRun(t, plan); !quoted.say(fmt.Sprint(r.Answers), want) {
			t.Errorf("%s: %v, want %q", field, r.Answers, want)
		}
	}
}
