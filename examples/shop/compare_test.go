//go:build linux

package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/scenariofile"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// "make loadtest-compare" gives it, and prints the tables of docs/load.md.
var compared = flag.Duration("compare", time.Minute, "how long each load of a comparison takes")

func steady(rate float64) scenarios.Scenario {
	warmup := 5 * time.Second
	return scenarios.Scenario{Name: "steady", Warmup: warmup, Stages: []scenarios.Stage{{From: rate, To: rate, For: warmup + *compared}}}
}

// The same page at the same rate, by each program.
func TestSameLoad(t *testing.T) {
	tier.Proof(t, "make loadtest-compare")
	const rate = 100
	s := &shop{key: []byte("only an example")}
	token := scenarios.NewSecret(s.sign("token", "ann", time.Now().Add(time.Hour)))
	address, _ := open(t)
	t.Log("| program | hits/s | p50 | p99 | its CPU |")
	t.Log("|---|---|---|---|---|")
	var ours loadgen.Result
	for _, program := range []string{"plimsoll", "jmeter", "locust", "artillery"} {
		t.Run(program, func(t *testing.T) {
			traffic := scenarios.Traffic{Protocol: scenarios.HTTP1, MaxInFlight: 100, Connections: 20, Arrivals: scenarios.Uniform,
				Hits: []scenarios.Hit{{Name: "products", Weight: 1, Path: "/products?page=1", Headers: []scenarios.Variable{
					{Name: "Host", Value: scenarios.NewSecret("shop.example")}, {Name: "X-Client", Value: scenarios.NewSecret("plimsoll")},
					{Name: "Authorization", Value: scenarios.NewSecret("Bearer " + token.Reveal())}}}}}
			if program != "plimsoll" {
				if _, err := exec.LookPath(program); err != nil {
					t.Skip(err)
				}
				file, err := scenariofile.Read("../loadtests/" + program + ".yaml")
				if err != nil {
					t.Fatal(err)
				}
				traffic = file.Traffic
				if traffic.Directory, err = filepath.Abs("testdata"); err != nil {
					t.Fatal(err)
				}
				traffic.Env = []scenarios.Variable{{Name: "TOKEN", Value: token}}
			}
			traffic.URL, traffic.Timeout = "http://"+address, 5*time.Second
			r, err := loadgen.Run(t.Context(), loadgen.Plan{Traffic: traffic, Scenario: steady(rate), Grace: 5 * time.Second})
			if err != nil || len(r.Invalid) > 0 || r.Outcomes[loadgen.OK] != r.Hits {
				t.Fatalf("%v; invalid: %q; %v of %d hits; %v", err, r.Invalid, r.Outcomes, r.Hits, r.Errors)
			}
			p50, _ := r.Response.Quantile(0.5)
			p99, _ := r.Response.Quantile(0.99)
			t.Logf("| %s | %.2f | %.2f ms | %.2f ms | %.2f |", program, r.Throughput, ms(p50), ms(p99), r.Generator.Cores)
			if program == "plimsoll" {
				ours = r
			}
			if math.Abs(r.Throughput/ours.Throughput-1) > 0.01 {
				t.Errorf("%.2f hits/s, and Plimsoll %.2f", r.Throughput, ours.Throughput)
			}
		})
	}
}

func ms(q loadgen.Quantile) float64 { return float64(q.Time) / 1e6 }

// Connections of the load against as many clients as people would use.
func TestConnectionsReachAllWorkers(t *testing.T) {
	tier.Proof(t, "make loadtest-compare")
	const clients = 200 // a hit a second each
	file, err := scenariofile.Read("scenarios.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Log("| load of 200 hits/s | CPU time of the workers | memory |")
	t.Log("|---|---|---|")
	byLoad := func(connections int) func(context.Context, string) error {
		return func(ctx context.Context, address string) error {
			traffic := file.Traffic
			traffic.URL, traffic.Connections = "http://"+address, connections
			r, err := loadgen.Run(ctx, loadgen.Plan{Traffic: traffic, Scenario: steady(clients)})
			if err == nil && r.Outcomes[loadgen.OK] < r.Hits*99/100 {
				err = fmt.Errorf("%v of %d hits, %v", r.Outcomes, r.Hits, r.Errors)
			}
			return err
		}
	}
	memory := map[string]float64{}
	for _, load := range []struct {
		name string
		run  func(context.Context, string) error
	}{
		{"200 clients", func(ctx context.Context, address string) error { return shopping(ctx, address, clients) }},
		{"connections: 32", byLoad(32)},
		{"without connections", byLoad(0)},
	} {
		address, pid := open(t)
		watching, end := context.WithCancel(t.Context())
		var most int64
		var watch sync.WaitGroup
		watch.Go(func() {
			for watching.Err() == nil {
				sum := int64(0)
				for _, p := range append(children(t, pid), pid) {
					sum += anonymous(t, p)
				}
				most = max(most, sum)
				time.Sleep(100 * time.Millisecond)
			}
		})
		err := load.run(t.Context(), address)
		end()
		watch.Wait()
		if err != nil {
			t.Fatalf("%s: %v", load.name, err)
		}
		var shares []string
		least, sum := math.Inf(1), 0.0
		for _, worker := range children(t, pid) {
			used := cpuTime(t, worker)
			least, sum = min(least, used), sum+used
			shares = append(shares, fmt.Sprintf("%.1f s", used))
		}
		memory[load.name] = float64(most) / (1 << 20)
		t.Logf("| %s | %s | %.1f MiB |", load.name, strings.Join(shares, ", "), memory[load.name])
		if load.name != "without connections" && least < 0.1*sum {
			t.Errorf("%s: a worker was hardly reached", load.name)
		}
	}
	if off := memory["connections: 32"]/memory["200 clients"] - 1; math.Abs(off) >= 0.1 {
		t.Errorf("the memory differs by %.0f%%, allowed: less than 10%%", 100*off)
	}
}

// shopping has each client hit the shop once a second by connections of its own, with the mix of scenarios.yaml.
func shopping(ctx context.Context, address string, clients int) error {
	ctx, end := context.WithTimeout(ctx, steady(1).Duration())
	defer end()
	var all sync.WaitGroup
	errs := make(chan error, clients)
	for range clients {
		all.Go(func() {
			if err := shopper(ctx, "http://"+address); ctx.Err() == nil {
				errs <- cmp.Or(err, io.ErrUnexpectedEOF)
			}
		})
	}
	all.Wait()
	close(errs)
	return <-errs
}

func shopper(ctx context.Context, home string) error {
	jar, _ := cookiejar.New(nil)
	client := &http.Client{Jar: jar, Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	send := func(method, path, token, body string, want int) (string, error) {
		request, err := http.NewRequestWithContext(ctx, method, home+path, strings.NewReader(body))
		if err != nil {
			return "", err
		}
		request.Host = "shop.example"
		request.Header.Set("Authorization", "Bearer "+token)
		request.Header.Set("X-Client", "a person")
		request.Header.Set("Content-Type", "application/json")
		reply, err := client.Do(request)
		if err != nil {
			return "", err
		}
		defer reply.Body.Close()
		text, err := io.ReadAll(reply.Body)
		if err == nil && reply.StatusCode != want {
			err = fmt.Errorf("%s %s: %s %s", method, path, reply.Status, text)
		}
		return string(text), err
	}
	time.Sleep(rand.N(time.Second))
	next := time.NewTicker(time.Second)
	defer next.Stop()
	token := ""
	for n := 0; ; n++ {
		if n%(int(lifetime.Seconds())/2) == 0 {
			reply, err := send("POST", "/login", "", `{"user": "ann", "password": "correct-horse"}`, http.StatusOK)
			if err != nil {
				return err
			}
			token = strings.Split(reply, `"`)[3]
		}
		var err error
		switch kind := rand.N(10); {
		case kind < 6:
			_, err = send("GET", "/products?page="+strconv.Itoa(1+rand.N(100)), token, "", http.StatusOK)
		case kind < 7:
			_, err = send("POST", "/products", token, fmt.Sprintf(`{"name": "cup %d", "size": "M"}`, rand.Uint64()), http.StatusCreated)
		default:
			_, err = send("GET", "/account", token, "", http.StatusOK)
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-next.C:
		}
	}
}

func children(t *testing.T, pid int) []int {
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	if err != nil {
		t.Fatal(err)
	}
	var all []int
	for _, file := range files {
		text, _ := os.ReadFile(file) // a thread may have ended
		for field := range strings.FieldsSeq(string(text)) {
			child, err := strconv.Atoi(field)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, child)
		}
	}
	return all
}

// anonymous memory of a process in bytes: what it needs, without the files of its program.
func anonymous(t *testing.T, pid int) int64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Error(err)
		return 0
	}
	_, after, _ := strings.Cut(string(text), "RssAnon:")
	kib, err := strconv.ParseInt(strings.Fields(after)[0], 10, 64)
	if err != nil {
		t.Error(err)
	}
	return kib << 10
}

// cpuTime in seconds, from fields 14 and 15 of proc_pid_stat(5), in hundredths.
func cpuTime(t *testing.T, pid int) float64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(text), ") ")
	fields := strings.Fields(after)
	user, _ := strconv.ParseFloat(fields[11], 64)
	system, err := strconv.ParseFloat(fields[12], 64)
	if err != nil {
		t.Fatal(err)
	}
	return (user + system) / 100
}
