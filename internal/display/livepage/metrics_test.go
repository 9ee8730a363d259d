package livepage

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A load with one container of which all is known, and one of which nothing is.
func running() runner.Progress {
	return runner.Progress{Step: trial.Step{Scenario: `a "quoted" name`}, Phase: runner.Loading, Planned: time.Minute,
		Second: &trial.Second{At: time.Second, Offered: 200, Achieved: 200, Throughput: 198, Failed: 2, P50: new(3 * time.Millisecond), P99: new(12 * time.Millisecond), InFlight: 4,
			Containers: []trial.ContainerSecond{{CPU: new(0.2), Throttled: new(0.1), Memory: new(64 * scenarios.MiB)}, {}}},
		Containers: []trial.ContainerUse{{Container: "app", CPULimit: 500, MemoryLimit: 128 * scenarios.MiB}, {Container: "app", Replica: 1}},
	}
}

// Prometheus can read it, what is not known is left out, and the dashboard asks for nothing else.
func TestMetrics(t *testing.T) {
	m, err := NewMetrics("127.0.0.1:0", "web")
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	m.Progress(running())
	var text strings.Builder
	write(&text, m.workload, m.now, m.failed)
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text.String()))
	if err != nil {
		t.Fatalf("%v\n%s", err, text.String())
	}
	if n := len(families["plimsoll_container_cpu_cores"].GetMetric()); n != 1 {
		t.Errorf("%d containers have a CPU use, want the known one", n)
	}
	if got := families["plimsoll_failed_hits_total"].GetMetric()[0].GetCounter().GetValue(); got != 2 {
		t.Errorf("%v failed requests", got)
	}
	board, err := os.ReadFile("../../../deploy/grafana/load.json")
	if err != nil || !json.Valid(board) {
		t.Fatal(err, "or no JSON")
	}
	for _, name := range regexp.MustCompile(`plimsoll_\w+`).FindAllString(string(board), -1) {
		if families[name] == nil {
			t.Errorf("the dashboard asks for %s, which does not exist", name)
		}
	}
}

func get(t *testing.T, url string, header http.Header) (int, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header = header
	if host := header.Get("Host"); host != "" {
		r.Host = host
	}
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(reply.Body)
	if err != nil {
		t.Fatal(err)
	}
	return reply.StatusCode, string(text)
}
