package session

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/external"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// logged is a line of an access log.
type logged struct{ client, request, agent string }

// learner is a session that has learned from a log. A server on loopback stands for the copy.
type learner struct {
	*session
	subject subject.Subject
	dir     string
	// told are the notices so far.
	told *strings.Builder
}

// learnFrom answers the question for the peak with peak.
func learnFrom(t *testing.T, lines []logged, peak string) learner {
	t.Helper()
	l := learner{dir: t.TempDir(), told: &strings.Builder{}}
	config := Config{File: filepath.Join(l.dir, "web.plimsoll.yaml"),
		Reports: reportdir.Dir(filepath.Join(l.dir, "reports")),
		Prompt:  func(context.Context, string) (string, error) { return peak, nil }}
	l.session = newSession(config, func(context.Context) error { return nil }, func(e event.Event) error {
		if notice, is := e.(event.Notice); is {
			l.told.WriteString(notice.Text + "\n")
		}
		return nil
	})
	pod := traffic.Pod{Name: "web-1", Started: time.Now().Add(-time.Hour), Containers: []string{"app"}}
	pod.Log = func(context.Context, string) (io.ReadCloser, error) {
		var log bytes.Buffer
		for i, line := range lines {
			at := time.Now().Add(time.Duration(i-len(lines)) * time.Second).UTC()
			fmt.Fprintf(&log, "%s %s - - [%s] \"%s HTTP/1.1\" 200 5 \"-\" %q\n", at.Format(time.RFC3339Nano),
				line.client,
				at.Format("02/Jan/2006:15:04:05 -0700"), line.request, line.agent)
		}
		return io.NopCloser(&log), nil
	}
	live := traffic.Workload{Live: production.Live{Probes: []string{"/ready"}}, Ready: []traffic.Pod{pod},
		NoHistory: "none"}
	w := scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080,
		Containers: []scenarios.Container{{Name: "app"}}}
	g := scenarios.Guess{Path: "/ready", Rate: 50, SLOs: []string{"errors < 0.1%"},
		Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}}
	observed := learn.Observed{Seen: live.Look(t.Context()), Workload: w, Guess: g}
	text, err := l.AdoptTraffic(t.Context(), config.File, observed)
	if err != nil || text == nil {
		t.Fatalf("%v\n%s", err, l.told)
	}
	if l.subject, err = l.Read(t.Context()); err != nil { // from the disk
		t.Fatal(err)
	}
	return l
}

// plan is all that the user has read before the question. All kinds of plan have the same lines on what is sent.
func (l learner) plan() string {
	return l.told.String() + cluster.EnginePlan("", nil, l.subject.File, true, nil)
}

// loggingCopy remembers the targets that it got. At the end of a trial it has crashed, with the last of them as its
// output.
type loggingCopy struct {
	external.External
	mu      sync.Mutex
	targets []string
	crashes bool
}

func (c *loggingCopy) got() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.targets)
}

func (c *loggingCopy) Exits() []workload.Exit {
	got := c.got()
	if !c.crashes || len(got) < 100 {
		return nil
	}
	var output []string
	for _, target := range got[len(got)-20:] {
		output = append(output, fmt.Sprintf("error in GET %s: no row %s", target,
			target[strings.LastIndexAny(target, "/=")+1:]))
	}
	return []workload.Exit{{Container: "app", At: time.Now(), Code: 1, Output: output}}
}

// test runs a check with short trials on the copy.
func (l learner) test(t *testing.T, c *loggingCopy, answer http.HandlerFunc) *Result {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.mu.Lock()
		c.targets = append(c.targets, r.Method+" "+r.RequestURI)
		c.mu.Unlock()
		answer(w, r)
	}))
	defer server.Close()
	file := l.subject.File
	file.Traffic.URL, file.Scenarios = server.URL, slices.Clone(file.Scenarios)
	for i, s := range file.Scenarios {
		file.Scenarios[i] = scenarios.Scenario{Name: s.Name, Kind: s.Kind,
			Stages: []scenarios.Stage{{From: 200, To: 200, For: time.Second}}}
	}
	command := &check{CheckConfig: CheckConfig{Config: l.Config, MaxTime: time.Hour}}
	command.Object = "deploy/web" // so that it gives a first answer
	if err := command.prepare(l.session, file); err != nil {
		t.Fatal(err)
	}
	unseen := func(observer.Target) (observer.Sample, error) { return observer.Sample{}, nil }
	bed := opener.Opener{Tell: l.Tell}.LoadedFromHere(file, trial.NewGoal(file), c, unseen, opener.SearchPlan(1))
	result, err := l.runOn(t.Context(), bed, &l.subject, command)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// public is all that may reach Git or a CI job: the scenario file, the names of the files, the reports, the
// comment and the run logs.
func (l learner) public(t *testing.T, result *Result) string {
	t.Helper()
	var all bytes.Buffer
	err := filepath.WalkDir(l.dir, func(path string, d fs.DirEntry, err error) error {
		all.WriteString(path + "\n")
		if err != nil || !d.Type().IsRegular() || filepath.Ext(path) == ".csv" {
			return err
		}
		if d.Name() == reportdir.LogName {
			contents, err := runlog.Open(path)
			return errors.Join(err, reports.JSON(&all, reportdir.ReportOf(contents)), appendFile(&all, path))
		}
		return appendFile(&all, path)
	})
	err = errors.Join(err, reports.Verbose(&all, result.Report, nil), reports.JSON(&all, result.Report),
		reports.HTML(&all, result.Report), reports.Comment(&all, result.Report))
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}

func appendFile(to *bytes.Buffer, path string) error {
	content, err := os.ReadFile(path)
	to.Write(content)
	return err
}

// shopLog has 30 visits of two routes.
func shopLog() (lines []logged) {
	for i := range 30 {
		client := fmt.Sprint("203.0.113.", i)
		lines = append(lines, logged{client, "GET /items", "Firefox"},
			logged{client, fmt.Sprint("GET /orders/", 100+i), "Firefox"})
	}
	return lines
}

func TestLearnedFilesAreWrittenBeforeThePlan(t *testing.T) {
	l := learnFrom(t, shopLog(), "20")
	data := filepath.Join(l.dir, scenarios.RecordedFolder, "web.plimsoll-orders-id.csv")
	info, err := os.Stat(data)
	if err != nil || info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
		t.Fatalf("%v, %v", info, err)
	}
	for _, want := range []string{"wrote " + l.File, "answer no", "50%  GET /items\n",
		"50%  GET /orders/{id} (30 rows in " + data + ")"} {
		if !strings.Contains(l.plan(), want) {
			t.Errorf("no %q in\n%s", want, l.plan())
		}
	}
	if err := l.confirm(t.Context()); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(data, []byte("id\n100\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := l.confirm(t.Context()); err == nil || !strings.Contains(err.Error(), "nothing was sent, because "+data) {
		t.Errorf("a yes after an edit: %v", err)
	}
	if l.subject, err = l.Read(t.Context()); err != nil || l.confirm(t.Context()) != nil ||
		!strings.Contains(l.plan(), "(1 row in") {
		t.Errorf("the next run: %v\n%s", err, l.plan())
	}
}

func TestARateThatWasOnlyAcceptedIsNamed(t *testing.T) {
	for answer, accepted := range map[string]bool{"": true, "20": false} {
		l := learnFrom(t, shopLog(), answer)
		var report bytes.Buffer
		if err := reports.JSON(&report, reports.Run{File: l.subject.File}); err != nil {
			t.Fatal(err)
		}
		assumed := l.subject.File.Traffic.Assumed // which apply refuses
		if strings.Contains(report.String(), "accepted with Enter") != accepted || len(assumed) > 0 {
			t.Errorf("%q: assumed %q\n%s", answer, assumed, &report)
		}
		l.Rate = "30/s"
		if again, err := l.Read(t.Context()); err != nil || again.File.Traffic.RateAccepted {
			t.Errorf("--rate does not replace it: %v", err)
		}
	}
}

func TestAServiceThatNeedsALogInIsToldSo(t *testing.T) {
	for _, status := range []int{http.StatusUnauthorized, http.StatusFound} {
		l := learnFrom(t, shopLog(), "20")
		result := l.test(t, &loggingCopy{}, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/login")
			w.WriteHeader(status)
		})
		var text bytes.Buffer
		if err := reports.Text(&text, result.Report, nil); err != nil {
			t.Fatal(err)
		}
		printed := strings.Join(strings.Fields(text.String()), " ")
		for part, want := range map[string]bool{"needs a log-in": true, "traffic.login": true,
			"web.plimsoll.yaml": true,
			"nterrupted":        false, "--resume": false, `\x0a`: false} {
			if strings.Contains(printed, part) != want {
				t.Errorf("%d: %q in\n%s", status, part, &text)
			}
		}
		if kept, _, err := l.Files().Read(l.File); err != nil || len(kept.Traffic.Hits) != 2 ||
			len(result.Report.Trials) != 1 {
			t.Errorf("%d: %v; it keeps %+v after %d trials", status, err, kept.Traffic.Hits, len(result.Report.Trials))
		}
	}
}

// The run that learned has ended at its question.
func TestASearchFitsAFileThatWasSaved(t *testing.T) {
	l := learnFrom(t, shopLog(), "20")
	saved := l.subject.Text
	l.Learned = nil
	l.FitSavedRoutes(l.subject)
	result := l.test(t, &loggingCopy{}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/items" {
			w.WriteHeader(http.StatusForbidden)
		}
	})
	if hits := result.Report.File.Traffic.Hits; len(hits) != 1 || hits[0].Path != "/items" {
		t.Errorf("it tested %+v", hits)
	}
	if text, err := os.ReadFile(l.File); err != nil || !bytes.Equal(text, saved) {
		t.Errorf("the user's file has changed: %v\n%s", err, text)
	}
}

func TestARefusedRouteLeavesTheFile(t *testing.T) {
	l := learnFrom(t, shopLog(), "20")
	result := l.test(t, &loggingCopy{}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/items" {
			w.WriteHeader(http.StatusForbidden)
		}
	})
	log, err := runlog.Open(filepath.Join(result.Folder, reportdir.LogName))
	if err != nil || len(log.Header.File.Traffic.Hits) != 1 || len(log.Trials) != len(result.Report.Trials) {
		t.Errorf("the log does not say what was tested: %v, %+v", err, log.Header.File.Traffic.Hits)
	}
	kept, text, err := l.Files().Read(l.File)
	if err != nil || len(kept.Traffic.Hits) != 1 || !bytes.Contains(text, []byte("# - name: orders-id")) {
		t.Errorf("%v\n%s", err, text)
	}
}
