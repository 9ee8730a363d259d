package session

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/staged"
)

// importFrom returns a session with the scenario file that "init --from" makes of a log.
func importFrom(t *testing.T, lines []logged) learner {
	t.Helper()
	var log strings.Builder
	for _, line := range lines {
		const format = "%s - - [02/Mar/2026:10:00:00 +0000] \"%s HTTP/1.1\" 200 5 \"-\" %q\n"
		fmt.Fprintf(&log, format, line.client, line.request, line.agent)
	}
	traffic, err := recorded.Read([]string{"-"}, strings.NewReader(log.String()), recorded.Options{})
	if err != nil {
		t.Fatal(err)
	}
	l := learner{dir: t.TempDir()}
	config := Config{File: filepath.Join(l.dir, "web.plimsoll.yaml"),
		Reports: reportdir.Dir(filepath.Join(l.dir, "reports"))}
	w := scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080,
		Containers: []scenarios.Container{{Name: "app"}}}
	plain := scenarios.InitObject(w, scenarios.Guess{Path: "/ready", Rate: 50, SLOs: []string{"errors < 0.1%"}})
	_, err = recorded.Save(config.File, func(prefix string) ([]byte, map[string][]byte, error) {
		written, err := traffic.Write(prefix)
		return written.In(plain), written.Files, err
	})
	if err != nil {
		t.Fatal(err)
	}
	l.session = newSession(config, func(context.Context) error { return nil }, func(event.Event) error { return nil })
	if l.subject, err = l.Read(t.Context()); err != nil {
		t.Fatal(err)
	}
	return l
}

// The copy repeats the values in its output as it crashes.
func TestNoValueOfAnImportedLogIsReported(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			log := plant(seed)
			l := importFrom(t, log.lines)
			public := l.public(t, l.test(t, &loggingCopy{crashes: true}, func(http.ResponseWriter, *http.Request) {}))
			if !strings.Contains(public, "no row") {
				t.Fatal("no report has the output of the crash, so the test tests nothing")
			}
			public += fmt.Sprint(staged.Files(t, l.dir))
			for _, value := range log.values {
				if at := strings.Index(public, value); at >= 0 {
					t.Fatalf("%s is public: %q", value, public[max(at-200, 0):at+len(value)])
				}
			}
		})
	}
}
