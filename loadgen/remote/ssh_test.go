package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// fakeSSH runs this very program as the agent of a host, with the fault that a file of the host's name holds, and in its
// network namespace if it has one.
const fakeSSH = `#!/bin/sh
host=$5
folder=$(dirname "$0")
echo $$ >"$folder/$host.pid"
PLIMSOLL_TEST_FAULT=$(cat "$folder/$host" 2>/dev/null)
export PLIMSOLL_TEST_FAULT
exec $(cat "$folder/$host.within" 2>/dev/null) "$folder/agent"
`

func TestMain(m *testing.M) {
	if fault, isAgent := os.LookupEnv("PLIMSOLL_TEST_FAULT"); isAgent {
		if err := faultyAgent(fault); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// spent keeps a loop that uses up CPU from being empty.
var spent atomic.Bool

// faultyAgent is an agent whose clock is ahead, whose link is slow, that is told late when to begin, that has another
// plan than the others, or whose CPU is used up.
func faultyAgent(fault string) error {
	fmt.Println("Welcome!") // as a login shell may
	kind, text, _ := strings.Cut(fault, " ")
	by, _ := time.ParseDuration(text) // no fault: 0
	var ahead, slow, late time.Duration
	begun := func() {}
	switch kind {
	case "", "disagrees", "far":
	case "throttled":
		if err := os.WriteFile(filepath.Join(text, "cgroup.procs"), []byte(strconv.Itoa(os.Getpid())), 0o600); err != nil {
			return err
		}
		begun = func() {
			go func() {
				for n := uint(0); ; n++ { // what else runs in its container
					spent.Store(n&1 == 0)
				}
			}()
		}
	case "ahead":
		ahead = by
	case "slow":
		slow = by
	case "late":
		late = by
	case "missing":
		return errors.New("plimsoll: command not found")
	}
	toAgent, entries := io.Pipe()
	fromAgent, rows := io.Pipe()
	go func() {
		relay(os.Stdin, entries, slow, func(content []byte) []byte {
			var e entry
			err := packed.Decode(content, &e)
			if err == nil && e.Name == PlanName(1) && kind == "disagrees" {
				plan, _ := wire.DecodePlan(e.Bytes, "v1", os.TempDir())
				plan.Of = 2
				e.Bytes, _ = wire.EncodePlan(plan, "v1")
				content, _ = packed.Encode(e)
			}
			if err != nil || e.Name != BeginName(1) {
				return content
			}
			begun()
			time.Sleep(late)
			var at time.Time
			_ = at.UnmarshalText(e.Bytes)
			e.Bytes, _ = at.Add(-ahead).MarshalText()
			content, _ = packed.Encode(e)
			return content
		})
		_ = entries.Close()
	}()
	var relaying sync.WaitGroup
	relaying.Go(func() {
		relay(fromAgent, os.Stdout, slow, func(content []byte) []byte {
			m, _ := wire.DecodeMessage(content)
			m.At = m.At.Add(ahead)
			if m.Began != nil {
				*m.Began = m.Began.Add(ahead)
			}
			content, _ = m.Encode()
			return content
		})
	})
	err := Agent{Version: "v1", Out: rows, Idle: time.Minute}.Serve(context.Background(), toAgent)
	_ = rows.Close()
	relaying.Wait()
	return err
}

// relay passes rows on, each so much later.
func relay(from io.Reader, to io.Writer, later time.Duration, change func([]byte) []byte) {
	type row struct {
		due     time.Time
		content []byte
	}
	queue := make(chan row, 1000)
	go func() {
		_ = readRows(from, func(content []byte) (bool, error) {
			queue <- row{time.Now().Add(later), content}
			return false, nil
		})
		close(queue)
	}()
	rows := wire.NewRowWriter(to)
	for r := range queue {
		time.Sleep(time.Until(r.due))
		_ = rows.Write(change(r.content)) // nobody reads after the result
	}
}

// hosts have the faults given by name; each is reached by ssh.
type hosts struct {
	folder string
	all    []loadgen.Generator
}

func newHosts(t *testing.T, faults map[string]string, names ...string) hosts {
	t.Helper()
	h := hosts{folder: t.TempDir()}
	own, err := os.Executable()
	if err == nil {
		err = errors.Join(os.Symlink(own, filepath.Join(h.folder, "agent")), os.WriteFile(filepath.Join(h.folder, "ssh"), []byte(fakeSSH), 0o755))
	}
	for name, fault := range faults {
		err = errors.Join(err, os.WriteFile(filepath.Join(h.folder, name), []byte(fault), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", h.folder+":"+os.Getenv("PATH"))
	for _, name := range names {
		h.all = append(h.all, Host{Name: name, Version: "v1"}.Run)
	}
	return h
}

// smallGroup is a cgroup with a fifth of a CPU.
func smallGroup(t *testing.T) string {
	t.Helper()
	for parent, quota := range map[string][2]string{
		"/sys/fs/cgroup/cpu": {"cpu.cfs_quota_us", "20000"},
		"/sys/fs/cgroup":     {"cpu.max", "20000 100000"},
	} {
		group, err := os.MkdirTemp(parent, "plimsoll-test-")
		if err != nil {
			continue
		}
		t.Cleanup(func() {
			for range 500 {
				if os.Remove(group) == nil {
					return
				}
				time.Sleep(10 * time.Millisecond) // until its last process has ended
			}
			t.Errorf("%s can't be removed", group)
		})
		// Without cgroup v2 this may be an ordinary folder, which takes any file.
		control := filepath.Join(group, quota[0])
		if _, err := os.Stat(control); err == nil && os.WriteFile(control, []byte(quota[1]), 0o600) == nil {
			return group
		}
	}
	t.Skip("no cgroup with the cpu controller can be made here")
	return ""
}

func (h hosts) signal(t *testing.T, name string, s syscall.Signal) {
	text, err := os.ReadFile(filepath.Join(h.folder, name+".pid"))
	pid := 0
	if err == nil {
		pid, err = strconv.Atoi(strings.TrimSpace(string(text)))
	}
	if err == nil {
		err = syscall.Kill(pid, s)
	}
	if err != nil {
		t.Error(err)
	}
}

// arrivals are when a server got each hit, by its number.
type arrivals struct {
	sync.Mutex
	at    map[int]time.Time
	reply []byte
}

func (a *arrivals) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	now := time.Now()
	_, _ = w.Write(a.reply)
	k, err := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/"))
	a.Lock()
	defer a.Unlock()
	if _, twice := a.at[k]; twice || err != nil {
		k = -1 // is no hit
	}
	a.at[k] = now
}

const (
	rate   = 90
	length = 5 * time.Second
)

func planFor(url string) loadgen.Plan {
	return loadgen.Plan{
		Traffic: scenarios.Traffic{URL: url, Protocol: scenarios.HTTP1, Timeout: time.Second, MaxInFlight: 99,
			Hits: []scenarios.Hit{{Name: "hit", Weight: 1, Path: "/{{.hit}}"}}},
		Scenario:    scenarios.Scenario{Name: "steady", Kind: scenarios.Soak, Stages: []scenarios.Stage{{From: rate, To: rate, For: length}}},
		TightestSLO: 10 * time.Second, // whatever else this machine does is no matter
		Grace:       time.Second,
	}
}

// Three processes send one load. What happens to one of them either changes nothing, or makes the load invalid and is
// told of by name.
func TestFaultsOfHosts(t *testing.T) {
	tier.E2E(t)
	network := newNetwork(t, "a", "b", "c")
	for name, c := range map[string]struct {
		fault  string                      // of host b
		during func(t *testing.T, h hosts) // after 2 s of load
		says   string                      // "": the load is valid and whole
	}{
		"none":             {},
		"clock 3 s ahead":  {fault: "ahead 3s"},
		"clock 3 s behind": {fault: "ahead -3s"},
		"slow ssh":         {fault: "slow 200ms"},
		"slow link":        {fault: "far", says: "load generator 2 of 3 (b): replies reach it "},
		"late start":       {fault: "late 5s", says: "load generator 2 of 3 (b): it began "},
		"another plan":     {fault: "disagrees", says: "load generator 2 of 3 (b): it planned 225 requests, and others 150"},
		"throttled":        {fault: "throttled", says: "load generator 2 of 3 (b): the generator was throttled by its own CPU quota in "},
		"killed": {during: func(t *testing.T, h hosts) { h.signal(t, "b", syscall.SIGKILL) },
			says: "load generator 2 of 3 (b): it was lost: ssh ended with signal: killed"},
		"paused for 2 s": {during: func(t *testing.T, h hosts) {
			h.signal(t, "b", syscall.SIGSTOP)
			time.Sleep(2 * time.Second)
			h.signal(t, "b", syscall.SIGCONT)
		}, says: "load generator 2 of 3 (b): "},
	} {
		t.Run(name, func(t *testing.T) {
			got := &arrivals{at: map[int]time.Time{}}
			server := httptest.NewUnstartedServer(got)
			var err error
			if server.Listener, err = net.Listen("tcp", network.address+":0"); err != nil {
				t.Fatal(err)
			}
			server.Start()
			defer server.Close()
			plan := planFor(server.URL)
			switch c.fault {
			case "throttled":
				c.fault += " " + smallGroup(t)
			case "far":
				network.slowDown(t, "b")
				got.reply = make([]byte, 15_000) // takes 24 ms
				plan.TightestSLO = 100 * time.Millisecond
			}
			h := newHosts(t, map[string]string{"b": c.fault}, "a", "b", "c")
			network.place(t, h)
			var began time.Time
			plan.OnStart = func(at time.Time) { began = at }
			var disturbing sync.WaitGroup
			plan.OnSecond = func(s loadgen.Second) {
				if s.At == 2*time.Second && c.during != nil {
					disturbing.Go(func() { c.during(t, h) })
				}
			}
			r, err := loadgen.RunTogether(t.Context(), plan, h.all, BeginAhead)
			disturbing.Wait()
			if err != nil {
				t.Fatal(err)
			}
			if took := time.Since(began); took > length+4*time.Second {
				t.Errorf("ended %v after its beginning", took)
			}
			busy := func(why string) bool { // this machine, for which a hit or two are late
				return (strings.Contains(why, "too late for them") || strings.Contains(why, "requests were sent late") || strings.Contains(why, " ms later than planned")) &&
					!(c.says != "" && strings.Contains(why, "(b)"))
			}
			why := strings.Join(slices.DeleteFunc(r.Invalid, busy), "\n")
			if c.says != "" {
				if !strings.Contains(why, c.says) || strings.Contains(why, "(a)") || strings.Contains(why, "(c)") {
					t.Errorf("invalid for %q, want only %q", why, c.says)
				}
				return
			}
			if why != "" || !r.Complete || r.Hits != rate*5 || r.Remote.Place != "a, b, c" {
				t.Errorf("invalid %q, complete %v, %d requests from %s", why, r.Complete, r.Hits, r.Remote.Place)
			}
			if late := r.Outcomes[loadgen.Late]; late > r.Hits/5 {
				t.Errorf("%d of %d requests were late", late, r.Hits)
			}
			if int64(len(got.at)) != r.Outcomes[loadgen.OK] || r.Outcomes[loadgen.OK]+r.Outcomes[loadgen.Late] != r.Hits {
				t.Errorf("the server got %d requests; outcomes %v", len(got.at), r.Outcomes)
			}
			var off []time.Duration // of the hits of b
			for k, at := range got.at {
				if k%3 == 1 {
					off = append(off, at.Sub(began)-time.Duration(k)*time.Second/rate)
				}
			}
			slices.Sort(off)
			if median := off[len(off)/2]; median.Abs() > 100*time.Millisecond {
				t.Errorf("requests of b came %v from their planned instants", median)
			}
		})
	}
}

func TestHostWithoutPlimsoll(t *testing.T) {
	h := newHosts(t, map[string]string{"b": "missing"}, "a", "b")
	_, err := loadgen.RunTogether(t.Context(), planFor("http://127.0.0.1:1"), h.all, BeginAhead)
	if err == nil || !strings.Contains(err.Error(), "load generator 2 of 2: no load from b") || !strings.Contains(err.Error(), "plimsoll: command not found") {
		t.Errorf("error %v", err)
	}
	_, err = Host{Name: "a", Version: "v2"}.Run(t.Context(), planFor("http://127.0.0.1:1"))
	if err == nil || !strings.Contains(err.Error(), `"v2"`) || !strings.Contains(err.Error(), "install the same version") {
		t.Errorf("another version: %v", err)
	}
}

// A single host needs nobody to tell it when to begin. An interrupt ends its load, and the result still comes.
func TestHostIsInterrupted(t *testing.T) {
	got := &arrivals{at: map[int]time.Time{}}
	server := httptest.NewServer(got)
	defer server.Close()
	h := newHosts(t, nil, "a")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	plan := planFor(server.URL)
	plan.Scenario.Stages[0].For = time.Hour
	plan.OnSecond = func(loadgen.Second) { cancel() }
	r, err := loadgen.RunTogether(ctx, plan, h.all, BeginAhead)
	if err != nil || r.Complete || r.Hits < rate/2 || r.Hits != int64(len(got.at))+r.Outcomes[loadgen.Late] {
		t.Errorf("%d requests of %d that the server got, complete %v, invalid %q (%v)", r.Hits, len(got.at), r.Complete, r.Invalid, err)
	}
}
