package remote

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/scenarios"
)

// One agent runs one load after the other, ends one when it is told to, and ends itself when no more come.
func TestAgent(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	plans := t.TempDir()
	give := func(number int, version string, length time.Duration) {
		t.Helper()
		plan, err := wire.EncodePlan(loadgen.Plan{
			Traffic:   scenarios.Traffic{Protocol: scenarios.HTTP1, Timeout: time.Second, MaxInFlight: 9, Hits: []scenarios.Hit{{Name: "a", Weight: 1, Path: "/"}}},
			Scenario:  scenarios.Scenario{Name: "s", Kind: scenarios.Ramp, Stages: []scenarios.Stage{{From: 20, To: 20, For: length}}},
			Addresses: []string{strings.TrimPrefix(server.URL, "http://")},
		}, version)
		_ = os.Remove(filepath.Join(plans, PlanName(number-1))) // the first has none before it
		if err == nil {
			err = os.WriteFile(filepath.Join(plans, PlanName(number)), plan, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	in, out := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		err := Agent{Entry: func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(plans, name)) }, Scratch: t.TempDir(), Version: "v1", Out: out, Idle: 2 * time.Second}.Run(context.Background())
		_ = out.Close()
		ended <- err
	}()
	rows := bufio.NewScanner(in)
	rows.Buffer(nil, 1<<20)
	// until reads the messages of a load up to its last one.
	until := func(load int, last func(wire.Message) bool) (result loadgen.Result) {
		t.Helper()
		var parts []wire.Part
		for rows.Scan() {
			r, _, err := wire.ParseRow(rows.Text())
			if err != nil {
				t.Fatal(err)
			}
			m, err := wire.DecodeMessage(r.Content)
			if err != nil {
				t.Fatal(err)
			}
			if m.Hello != nil && m.Hello.Load != load {
				t.Errorf("load %d began, want %d", m.Hello.Load, load)
			}
			if m.Part != nil {
				parts = append(parts, *m.Part)
			}
			if m.End != nil {
				if result, err = wire.Join(parts, *m.End); err != nil {
					t.Fatal(err)
				}
			}
			if last(m) {
				return result
			}
		}
		t.Fatal("the agent ended")
		return result
	}
	whole := func(m wire.Message) bool { return m.End != nil }

	give(1, "v1", 500*time.Millisecond)
	if r := until(1, whole); r.Hits != 10 || !r.Complete {
		t.Errorf("the first load: %d requests, complete %v", r.Hits, r.Complete)
	}
	give(2, "v2", time.Second)
	until(2, func(m wire.Message) bool { return m.Failed != nil })
	give(3, "v1", time.Hour)
	until(3, func(m wire.Message) bool { return m.Second != nil })
	if err := os.WriteFile(filepath.Join(plans, StopName(3)), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	until(3, func(m wire.Message) bool { return m.Ending != nil })
	if r := until(3, whole); r.Hits < 10 || r.Complete {
		t.Errorf("a load that was told to end: %d requests, complete %v", r.Hits, r.Complete)
	}
	for rows.Scan() { // ticks
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
