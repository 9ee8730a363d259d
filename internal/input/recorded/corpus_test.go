package recorded

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"
)

// A file in testdata/formats is a template for the lines that some software logs for one request, a visit.
// To add a format, add a file NAME.txt:
//
//   - Its first line begins with "# " and names the software and its logger.
//   - Lines before a line "---" are logged when the request comes, and the others when it ends.
//   - Empty lines are dropped.
//   - A line "# not understood" says that the reader gets it wrong and says so. No file may be wrong in silence.
//
// "go test -run TestFormats -v" prints the outcome of each, and their counts.

// visit is a request, as a template sees it.
type visit struct {
	N                   int
	Method, Path, Query string
	Status              int
	// Client is the user, and Sender the proxy before the Pod, or the kubelet.
	Client, Sender, Agent, Host string
	// ID is a UUID. No other request has the same Thread at the time.
	ID                          string
	Thread, Port, Bytes, Millis int

	at      time.Time
	isProbe bool
}

func (v visit) Target() string            { return strings.TrimSuffix(v.Path+"?"+v.Query, "?") }
func (v visit) Reason() string            { return http.StatusText(v.Status) }
func (v visit) Time(layout string) string { return v.at.Format(layout) }
func (v visit) ISO() string               { return v.Time("2006-01-02T15:04:05.000Z") }
func (v visit) CLF() string               { return v.Time("02/Jan/2006:15:04:05 -0700") }
func (v visit) Unix() int64               { return v.at.Unix() }

func (visit) Colour(code int, text any) string { return fmt.Sprintf("\x1b[%dm%v\x1b[0m", code, text) }

const browser = "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36"

// knownProbes ask for a path of their own, and for a page that users ask for too.
var knownProbes = []Probe{{Path: "/healthz", Period: 10 * time.Second}, {Path: "/", Period: 10 * time.Second}}

// knownVisits last five minutes. Some overlap, and many sizes and times look like a status.
func knownVisits() (all []visit) {
	random := rand.New(rand.NewPCG(1, 2))
	const length = 5 * time.Minute
	for at := time.Duration(0); at < length; at += time.Duration(random.ExpFloat64() * float64(time.Second/2)) {
		v := visit{at: start.Add(at), Method: "GET", Status: 200, Agent: browser, Host: "shop.example",
			Client: fmt.Sprint("203.0.113.", 1+random.IntN(40)), Sender: "10.42.0.7"}
		switch n := random.IntN(100); {
		case n < 30:
			v.Path = "/api/items"
		case n < 55:
			v.Path = fmt.Sprint("/api/items/", 1+random.IntN(500))
		case n < 65:
			v.Path, v.Query = "/search", "q=tea&page=2"
		case n < 75:
			v.Path = "/"
		case n < 80:
			v.Path, v.Status = "/account", 302
		case n < 90:
			v.Method, v.Path, v.Status = "POST", "/api/orders", 201
		default:
			v.Path, v.Status = "/wp-login.php", 404
		}
		all = append(all, v)
	}
	for i, p := range knownProbes {
		for at := time.Duration(1+3*i) * time.Second; at < length; at += p.Period {
			all = append(all, visit{at: start.Add(at), Method: "GET", Path: p.Path, Status: 200, isProbe: true,
				Agent: "kube-probe/1.34", Host: "10.42.0.9:8080", Client: "10.42.0.1", Sender: "10.42.0.1"})
		}
	}
	slices.SortFunc(all, func(a, b visit) int { return a.at.Compare(b.at) })
	for n := range all {
		v := &all[n]
		v.N, v.Thread, v.Port, v.Millis = n+1, 1+n%20, 32768+random.IntN(20000), 1+random.IntN(310)
		v.Bytes = []int{0, 200, 302, 404, 615, 18230}[random.IntN(6)]
		v.ID = fmt.Sprintf("%08x-4d29-4f40-96e6-%012x", random.Uint32(), random.Uint32())
	}
	return all
}

// podLog writes the visits in a format, with the kubelet's times.
func podLog(t testing.TB, format string, visits []visit) string {
	t.Helper()
	lines := slices.DeleteFunc(strings.Split(format, "\n"), func(line string) bool {
		return strings.HasPrefix(line, "# ")
	})
	parted := slices.Index(lines, "---")
	type entry struct {
		at   time.Time
		text string
	}
	var entries []entry
	for half, text := range [][]string{lines[:max(parted, 0)], lines[parted+1:]} {
		form, err := template.New("").Parse(strings.Join(text, "\n"))
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range visits {
			v.at = v.at.Add(time.Duration(half*v.Millis) * time.Millisecond)
			var b strings.Builder
			if err := form.Execute(&b, v); err != nil {
				t.Fatal(err)
			}
			entries = append(entries, entry{v.at, b.String()})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return a.at.Compare(b.at) })
	var log strings.Builder
	for _, e := range entries {
		for line := range strings.FieldsFuncSeq(e.text, func(r rune) bool { return r == '\n' }) {
			fmt.Fprintln(&log, e.at.Format(time.RFC3339Nano), line)
		}
	}
	return log.String()
}

// readLive returns the requests that count, as they are before they are grouped.
func readLive(t testing.TB, log string, probes []Probe) (calls []call, l *Live) {
	t.Helper()
	l = NewLive(nil, []string{"web"})
	l.Expect(probes)
	l.traffic.takes = func(c *call, line string) bool {
		calls = append(calls, *c)
		return l.takes(c, line)
	}
	if err := l.Read(strings.NewReader(log)); err != nil {
		t.Fatal(err)
	}
	return calls, l
}

// differences are empty if 99% of the users' requests were read once, with their path and status, and little else.
func differences(visits []visit, calls []call) (wrong []string) {
	key := func(method, target string, status int) string {
		if status >= 400 || status == noReply {
			status = 404
		}
		target = strings.TrimSuffix(target, "?q=tea&page=2") // not every log has queries
		return fmt.Sprint(method, " ", target, " ", status)
	}
	surplus, users := map[string]int{}, 0
	for _, v := range visits {
		if !v.isProbe {
			surplus[key(v.Method, v.Target(), v.Status)]--
			users++
		}
	}
	for _, c := range calls {
		surplus[key(c.method, c.target, c.status)]++
	}
	size := func(request string) int { return max(surplus[request], -surplus[request]) }
	sum := 0
	largestFirst := func(a, b string) int { return cmp.Compare(size(b), size(a)) }
	for _, request := range slices.SortedFunc(maps.Keys(surplus), largestFirst) {
		sum += size(request)
		if size(request) > 0 && len(wrong) < 6 {
			wrong = append(wrong, fmt.Sprintf("%+d of %s", surplus[request], request))
		}
	}
	if 100*sum <= users {
		return nil
	}
	return wrong
}

const (
	right         = "right"
	notUnderstood = "not understood"
	silentlyWrong = "wrong in silence"
)

func outcomeOf(t *testing.T, format string) (outcome string, wrong, doubts []string) {
	visits := knownVisits()
	calls, l := readLive(t, podLog(t, format, visits), knownProbes)
	switch wrong, doubts = differences(visits, calls), l.Doubts(); {
	case wrong == nil:
		return right, nil, doubts
	case doubts != nil:
		return notUnderstood, wrong, doubts
	}
	return silentlyWrong, wrong, nil
}

func formatFiles(t testing.TB) map[string]string {
	t.Helper()
	names, err := filepath.Glob("testdata/formats/*.txt")
	if err != nil || len(names) < 40 {
		t.Fatal(names, err)
	}
	files := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil || !strings.HasPrefix(string(text), "# ") {
			t.Fatalf("%s does not begin with the name of its software: %v", name, err)
		}
		files[strings.TrimSuffix(filepath.Base(name), ".txt")] = string(text)
	}
	return files
}

func TestFormats(t *testing.T) {
	files, counts := formatFiles(t), map[string]int{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		t.Run(name, func(t *testing.T) {
			want := right
			if strings.Contains(files[name], "\n# "+notUnderstood) {
				want = notUnderstood
			}
			outcome, wrong, doubts := outcomeOf(t, files[name])
			counts[outcome]++
			t.Log(outcome, wrong, strings.Join(doubts, "\n"))
			if outcome != want {
				t.Errorf("it is %s, want %s", outcome, want)
			}
		})
	}
	t.Log(counts)
}

// The forms are made up, each for one rule. None may raise a doubt.
func TestAnyOrderOfMethodPathAndStatus(t *testing.T) {
	const combined = `[{{.CLF}}] "{{.Method}} {{.Target}} HTTP/1.1" {{.Status}} {{.Bytes}} "-" "{{.Agent}}"`
	for name, format := range map[string]string{
		"the path first": `{{.Target}} {{.Method}} {{.Status}}`,
		"the status first": `[I 260302 10:00:00 web:2348] {{.Status}} {{.Method}} {{.Target}} ` +
			`({{.Sender}}) {{.Millis}}.52ms`,
		"the size first":         `{{.Method}} {{.Target}} {{.Bytes}} {{.Status}} {{.Millis}}`,
		"a size in its place":    `{{.Sender}} [{{.CLF}}] {{.Method}} "{{.Target}}" {{.Millis}} {{.Status}}`,
		"a process like a 302":   `[302] {{.Method}} {{.Target}} -> {{.Status}}`,
		"a size that is 200":     `{{.Method}} {{.Target}} {{.Status}} 200`,
		"bars":                   `10:00:00 | {{.Status}} | {{.Millis}}ms | {{.Sender}} | {{.Method}} | {{.Path}} | -`,
		"bars without spaces":    `{{.Sender}}|{{.Method}}|{{.Target}}|{{.Status}}|{{.Bytes}}`,
		"commas":                 `{{.Sender}},{{.Method}},{{.Target}},{{.Status}},{{.Bytes}}`,
		"brackets":               `[{{.Method}}][{{.Target}}][{{.Status}}][{{.Millis}}]`,
		"a sentence":             `Handled {{.Method}} request for {{.Path}}, and replied with {{.Status}}.`,
		"small letters":          `{{if eq .Method "GET"}}get{{else}}post{{end}} {{.Target}} {{.Status}} {{.Millis}}ms`,
		"a host between":         `{{.Sender}} {{.Method}} {{.Host}} {{.Target}} {{.Status}}`,
		"a URL without a scheme": `{{.Method}} {{.Host}}{{.Target}} {{.Status}}`,
		"a server's whole URLs":  `{{.Method}} http://{{.Host}}{{.Target}} {{.Status}}`,
		"a referrer first": `referer=https://shop.example/a verb: {{.Method}} where: {{.Target}} got: ` +
			`{{.Status}}`,
		"Python's repr": `{'method': '{{.Method}}', 'size': {{.Bytes}}, 'path': '{{.Target}}', ` +
			`'status_code': {{.Status}}}`,
		"pairs in braces": `request{id={{.N}} method={{.Method}} uri={{.Target}}}: done with ` +
			`{{.Status}} {{.Reason}}`,
		"JSON with odd names": `{"n":{{.N}},"call":{"how":"{{.Method}}","where":"{{.Target}}"},` +
			`"out":{{.Bytes}},"rc":{{.Status}}}`,
		"JSON with a message": `{"level":"info","message":"{{.Method}} {{.Target}} ` +
			`{{.Millis}}ms","res":{"statusCode":{{.Status}}}}`,
		"a status in a message": `{"method":"{{.Method}}","path":"{{.Target}}","msg":"{{.Status}} {{.Reason}}"}`,
		"arrows": "<-- {{.Method}} {{.Target}}\n---\n" +
			`--> {{.Method}} {{.Target}} {{.Colour 32 .Status}} {{.Millis}}ms {{.Bytes}}b`,
		"joined by order": "Started {{.Method}} {{.Target}}\nCompleted {{.Status}} in {{.Millis}}ms",
		"joined by the time taken": "Started {{.Method}} {{.Target}}\n---\nCompleted {{.Status}} {{.Reason}} " +
			"in {{.Millis}}ms",
		"a message without an id": "{{.Method}} {{.Target}}\nmatched {{.Method}} {{.Path}}\n---\nSent " +
			"{{.Status}} in {{.Millis}} ms",
		"a host after two slashes": `"{{.Method}} //{{.Host}}{{.Target}} HTTP/1.1" {{.Status}}`,
		"a host in the request line": `{{.Sender}} - - [{{.CLF}}] "{{.Method}} {{.Host}}{{.Target}} HTTP/2.0" ` +
			`{{.Status}}`,
		"a host in a field's request": `{"request":"{{.Method}} {{.Host}}{{.Target}} HTTP/2.0","status":{{.Status}}}`,
		"a route before the path":     `{{.Method}} / "{{.Target}}" HTTP/1.1 {{.Status}}`,
		"the verdict of a cache": `{{.Sender}} TCP_MISS/{{.Status}} {{.Bytes}} {{.Method}} ` +
			`http://{{.Host}}{{.Target}}`,
		"nginx before gunicorn": "127.0.0.1 - - " + combined + "\n{{.Sender}} - - " + combined,
		"one logger, twice":     "{{.Sender}} - - " + combined + "\n{{.Sender}} - - " + combined,
		"errors are logged anew": "{{.Sender}} - - " + combined +
			"\n{{if eq .Status 404}}WARN {{.Method}} {{.Path}} 404{{end}}",
		"outgoing, by its words": "{{.Sender}} - - " + combined + "\n" +
			`msg="outbound call" method=GET path=/v1/stock status=200`,
		"outgoing, by its host": "{{.Sender}} - - " + combined + "\n" +
			`method=GET host=api.pay.example path=/v1/rates status=200`,
		"a list of routes": "{{if eq .N 1}}GET /api/items/:id\nGET /admin\n{{end}}{{.Method}} " +
			"{{.Target}} {{.Status}}",
	} {
		if outcome, wrong, doubts := outcomeOf(t, format); outcome != right || doubts != nil {
			t.Errorf("%s: %s: %q\n%s", name, outcome, wrong, strings.Join(doubts, "\n"))
		}
	}
}

func TestWhatIsNotUnderstoodIsSaid(t *testing.T) {
	for says, format := range map[string]string{
		"the first is: GET xxxxx#xxxx 200":     `{{.Method}} items#show {{.Status}}`,
		"the first is: 200 /":                  `{{.Status}} {{.Path}} {{.Millis}}ms`,
		"the first is: method=GET path=/xxxxx": `method={{.Method}} path=/items/:id status={{.Status}}`,
		"no method and path were found in":     `served in {{.Millis}}ms`,
		"for 584 of 584 requests":              `{{.Method}} {{.Target}} {{.Bytes}}`,
		"no status was found for":              `{{.Method}} {{.Target}} {{.Millis}}`,
		"if the log has only those":            `{{if ne .Status 200}}{{.Method}} {{.Target}} {{.Status}}{{end}}`,
		"have the same path":                   `{{.Method}} /dispatch {{.Status}}`,
		"in the log of PHP-FPM":                `127.0.0.1 -  {{.CLF}} "{{.Method}} /index.php" {{.Status}}`,
		"another host's URL":                   `{{.Method}} https://api.pay.example/v1/rates {{.Status}}`,
		"requests overlap": "Started {{.Method}} {{.Target}}\n---\nCompleted {{.Status}} " +
			"{{.Reason}}",
		"a second logger wrote": "{{.Method}} {{.Target}} {{.Status}}\napi: GET /v1/stock 200",
		"but no status did not count": "{{.Method}} {{.Target}} " +
			"{{if ne .Path \"/api/items\"}}{{.Status}}{{end}}",
	} {
		outcome, _, doubts := outcomeOf(t, format)
		text := strings.Join(doubts, "\n")
		if outcome == silentlyWrong || !strings.Contains(text, says) || !strings.Contains(text, "--pattern") {
			t.Errorf("%s: %s, and it says %q; want %q", format, outcome, text, says)
		}
	}
}

func TestSampleOfALineHasNoValues(t *testing.T) {
	line := `user=anna@example.org {"bob": "Bearer hunter2", "method": "GET", "status": 200} c2VjcmV0= ` +
		`/reset/SeCrEt?id=4711 Müller` + "\x1b]0;"
	want := `user=xxxx@xxxxxxx.xxx {"xxx": "xxxxxx xxxxxx0", "method": "GET", "status": 200} x0xxxxx0= ` +
		`/xxxxx/xxxxxx?xx=0000 xxxxxxxx]0;`
	if got := masked(line); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// The log is longer than what is held at a time.
func TestLongLogsLoseFewRequestsBetweenBatches(t *testing.T) {
	var visits []visit
	for round := range 12 {
		for _, v := range knownVisits() {
			v.at = v.at.Add(time.Duration(round) * 5 * time.Minute)
			visits = append(visits, v)
		}
	}
	log := podLog(t, formatFiles(t)["rails-thruster"], visits)
	calls, l := readLive(t, log, knownProbes)
	wrong := differences(visits, calls)
	if wrong != nil || l.Doubts() != nil || strings.Count(log, "\n") < 3*batchLines {
		t.Errorf("%q, %q in %d lines", wrong, l.Doubts(), strings.Count(log, "\n"))
	}
}

// FuzzLive checks that any log gives paths that can be sent, and doubts that can be printed.
func FuzzLive(f *testing.F) {
	for _, format := range formatFiles(f) {
		f.Add(podLog(f, format, knownVisits()[:6]))
	}
	f.Fuzz(func(t *testing.T, log string) {
		calls, l := readLive(t, log, knownProbes)
		if len(calls) > strings.Count(log, "\n")+1 {
			t.Errorf("%d requests in fewer lines", len(calls))
		}
		for _, c := range calls {
			if !strings.HasPrefix(c.target, "/") || c.target != printable(c.target) || strings.Contains(c.target, " ") {
				t.Errorf("the target is %q", c.target)
			}
		}
		for _, doubt := range l.Doubts() {
			if doubt != printable(doubt) {
				t.Errorf("the doubt is %q", doubt)
			}
		}
	})
}
