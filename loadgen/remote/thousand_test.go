package remote

import (
	"bytes"
	"context"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

// recorded is what a real agent wrote about a load at 1,000 hits a second: one of its seconds, and its result.
func recorded(b *testing.B) (loadgen.Second, []wire.Message) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		time.Sleep(time.Duration(rand.ExpFloat64() * 1e7)) // 10 ms, and a long tail
	}))
	defer server.Close()
	plan := planFor(server.URL)
	plan.Scenario.Stages[0].From, plan.Scenario.Stages[0].To, plan.Scenario.Stages[0].For = 2000, 2000, 3*time.Second
	plan.Of = 2
	var seconds []loadgen.Second
	plan.OnSecond = func(s loadgen.Second) { seconds = append(seconds, s) }
	r, err := loadgen.Run(b.Context(), plan)
	if err != nil || len(seconds) < 3 {
		b.Fatalf("%d seconds: %v", len(seconds), err)
	}
	r.Invalid = nil // of this busy machine
	messages, err := wire.Split(r)
	if err != nil {
		b.Fatal(err)
	}
	return seconds[1], messages
}

// BenchmarkThousandAgents reads the rows of 1,000 agents for an hour in fast time, and merges them as they would come:
// 1 million hits a second. For `make bench-load`.
func BenchmarkThousandAgents(b *testing.B) {
	const agents, length = 1000, time.Hour
	second, result := recorded(b)
	plan := planFor("http://h")
	plan.Scenario.Stages[0].For, plan.Grace = length, time.Second
	passed := 0
	plan.OnSecond = func(s loadgen.Second) {
		if passed++; s.Started != agents*second.Started {
			b.Errorf("%d requests of %d agents that sent %d each", s.Started, agents, second.Started)
		}
	}
	var mu sync.Mutex
	var listening []func(loadgen.Second)
	ended := make(chan struct{})
	agent := func(ctx context.Context, p loadgen.Plan) (loadgen.Result, error) {
		mu.Lock()
		listening = append(listening, p.OnSecond)
		if len(listening) == agents {
			go func() { hour(b, second, length, listening); close(ended) }()
		}
		mu.Unlock()
		<-ended
		var parts []wire.Part
		for _, m := range result[:len(result)-1] {
			parts = append(parts, *m.Part)
		}
		return wire.Join(parts, *result[len(result)-1].End)
	}
	for b.Loop() {
		before := cpuTime(b)
		r, err := loadgen.RunTogether(b.Context(), plan, slices.Repeat([]loadgen.Generator{agent}, agents), 0)
		if err != nil || len(r.Invalid) > 0 || passed < 3600 || r.Response.Count() < 2e6 {
			b.Fatalf("%d seconds, %d requests, invalid %.100q: %v", passed, r.Response.Count(), r.Invalid, err)
		}
		b.ReportMetric(100*(cpuTime(b)-before).Seconds()/length.Seconds(), "%core")
		b.ReportMetric(residentMiB(b), "MiB-peak")
	}
}

// hour has every agent tell of the same second again and again.
func hour(b *testing.B, s loadgen.Second, length time.Duration, agents []func(loadgen.Second)) {
	for s.At = time.Second; s.At <= length; s.At += time.Second {
		s.From = s.At - time.Second
		var line bytes.Buffer
		content, err := wire.Message{At: time.Now(), Second: &s}.Encode()
		if err == nil {
			err = wire.NewRowWriter(&line).Write(content)
		}
		if err != nil {
			b.Error(err)
			return
		}
		text := strings.TrimSpace(line.String())
		for _, tell := range agents {
			r, _, err := wire.ParseRow(text)
			if err != nil {
				b.Error(err)
			}
			m, err := wire.DecodeMessage(r.Content)
			if err != nil {
				b.Error(err)
			}
			tell(*m.Second)
		}
	}
}

func cpuTime(b *testing.B) time.Duration {
	var use syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &use); err != nil {
		b.Fatal(err)
	}
	return time.Duration(use.Utime.Nano() + use.Stime.Nano())
}

func residentMiB(b *testing.B) float64 {
	text, err := os.ReadFile("/proc/self/status")
	if err != nil {
		b.Skip(err)
	}
	_, rest, _ := bytes.Cut(text, []byte("VmHWM:"))
	kib, err := strconv.ParseFloat(string(bytes.Fields(rest)[0]), 64)
	if err != nil {
		b.Fatal(err)
	}
	return kib / 1024
}
