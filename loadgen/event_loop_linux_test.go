package loadgen

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// TestLoopAllocatesNothing compares a long closed loop with a short one: the difference is what hits cost.
func TestLoopAllocatesNothing(t *testing.T) {
	url := rawServer(t, func(conn net.Conn) {
		buffer := make([]byte, 4<<10)
		reply := []byte(okReply)
		for {
			if _, err := conn.Read(buffer); err != nil {
				return
			}
			if _, err := conn.Write(reply); err != nil {
				return
			}
		}
	})
	measure := func(length time.Duration) (mallocs uint64, hits int64) {
		plan := planFor(url, 1, length)
		plan.Closed, plan.Connections = true, 8
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		result, err := Run(t.Context(), plan)
		runtime.ReadMemStats(&after)
		if err != nil || result.Outcomes[OK] != result.Hits {
			t.Fatal(result.Outcomes, err)
		}
		return after.Mallocs - before.Mallocs, result.Hits
	}
	measure(50 * time.Millisecond)
	short, few := measure(50 * time.Millisecond)
	long, many := measure(500 * time.Millisecond)
	if many < few+1000 {
		tier.SkipBusy(t, fmt.Sprintf("%d requests", many))
	}
	// 200: for the runtime and the figures of each second, which take more in a longer time.
	if more := float64(long) - float64(short); more > 200+0.01*float64(many-few) {
		t.Errorf("%v more allocations for %d more requests, want none", more, many-few)
	}
}

// TestIdleConnectionIsSmall bounds what an idle connection holds of the generator's own memory.
func TestIdleConnectionIsSmall(t *testing.T) {
	if size := unsafe.Sizeof(conn{}); size > 1<<10 {
		t.Errorf("a connection takes %d bytes", size)
	}
}

// TestDescriptorsExhausted leaves the process so few descriptors that most connections can't be opened.
func TestDescriptorsExhausted(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		listener, err := net.Listen("tcp", "127.0.0.1:0") // nobody accepts: the kernel holds the connections
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		plan := planFor("http://"+listener.Addr().String(), 100, 200*time.Millisecond)
		plan.Traffic.Timeout = 5 * time.Second
		plan.Grace = 20 * time.Millisecond
		choose(&plan)
		var before unix.Rlimit
		if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &before); err != nil {
			t.Fatal(err)
		}
		few := before
		few.Cur = uint64(countDescriptors(t) + 10)
		if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &few); err != nil {
			t.Fatal(err)
		}
		defer unix.Setrlimit(unix.RLIMIT_NOFILE, &before)
		result, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		if result.Outcomes[generatorExhausted] == 0 || result.Outcomes[unfinishedAtEnd] == 0 || !strings.Contains(result.Errors[generatorExhausted], "too many open files") {
			t.Errorf("outcomes %v, errors %v", result.Outcomes, result.Errors)
		}
	})
}

// TestLoopGrowsWithTheSchedule opens as many connections as hits at once need, and uses them again.
func TestLoopGrowsWithTheSchedule(t *testing.T) {
	checkLeaks(t)
	release := make(chan struct{})
	url, connections := countingServer(t, func(conn net.Conn) {
		for hits := bufio.NewReader(conn); readHead(hits) == nil; {
			<-release
			io.WriteString(conn, okReply)
		}
	})
	plan := planFor(url, 100, time.Second)
	plan.OnStart = func(began time.Time) {
		time.AfterFunc(time.Until(began.Add(500*time.Millisecond)), func() { close(release) })
	}
	result, err := Run(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	late := result.Outcomes[Late]
	if n := connections.Load(); n > 90 || n+late < 45 || result.Outcomes[OK]+late != result.Hits {
		t.Errorf("%d connections, outcomes %v", n, result.Outcomes)
	}
}

// TestConnectionsAreOpenedFirst asks for more connections than hits come at first, and than the server has workers.
func TestConnectionsAreOpenedFirst(t *testing.T) {
	workers := make(chan struct{}, 8)
	answer := answering(okReply)
	url, connections := countingServer(t, func(conn net.Conn) {
		workers <- struct{}{}
		defer func() { <-workers }()
		answer(conn)
	})
	plan := planFor(url, 100, time.Second)
	plan.Traffic.Connections = 16
	var first int64
	plan.OnSecond = func(Second) { first = max(first, connections.Load()) }
	wantAll(t, plan, OK, "")
	if first < 16 {
		t.Errorf("%d connections in the first second, want 16", first)
	}

	plan = planFor(url, 10, 200*time.Millisecond)
	plan.Traffic.Connections = 30
	before := connections.Load()
	wantAll(t, plan, OK, "")
	if n := connections.Load() - before; n < 30 {
		t.Errorf("%d connections for 2 requests, want 30", n)
	}
}

// TestLoopsOnEveryCore: several loops share one schedule, and no hit is lost or sent twice.
func TestLoopsOnEveryCore(t *testing.T) {
	if runtime.GOMAXPROCS(0) < 2 {
		t.Skip("one core")
	}
	var seen [5000]atomic.Int32
	url := testServer(t, func(w http.ResponseWriter, r *http.Request) {
		if n, err := strconv.Atoi(r.URL.Query().Get("n")); err == nil && n < len(seen) {
			seen[n].Add(1)
		}
	})
	plan := planFor(url, 2.5*hitsPerLoop, 200*time.Millisecond)
	plan.Traffic.Hits[0].Path = "/?n={{.hit}}"
	plan.Traffic.Connections, plan.Addresses = 7, []string{strings.TrimPrefix(url, "http://")}
	if n := loopsFor(plan); n != min(3, runtime.GOMAXPROCS(0)) {
		t.Fatalf("%d loops", n)
	}
	result, err := Run(t.Context(), plan)
	if err != nil || result.Hits != 5000 || sumOf(result.Outcomes) != 5000 {
		t.Fatalf("%d requests, %v: %v", result.Hits, result.Outcomes, err)
	}
	sent := int64(0)
	for n := range seen {
		times := int64(seen[n].Load())
		if sent += times; times > 1 {
			t.Errorf("request %d was sent %d times", n, times)
		}
	}
	if unsent := result.Outcomes[Late] + result.Outcomes[droppedAtCap]; sent < 5000-unsent-result.Outcomes[unfinishedAtEnd]-result.Outcomes[Timeout] {
		t.Errorf("%d requests arrived; outcomes %v", sent, result.Outcomes)
	}
}

func TestLoopsFor(t *testing.T) {
	cores := runtime.GOMAXPROCS(0)
	for _, test := range []struct {
		rate                float64
		inFlight, addresses int
		closed              int
		want                int
	}{
		{200, 1000, 1, 0, 1},
		{1e6, 1000, 1, 0, cores},
		{1e6, 3, 3, 0, 1}, // a hit to each replica at a time
		{0, 0, 1, 32, 1},
		{0, 0, 1, 1 << 20, max(cores-1, 1)},
	} {
		plan := planFor("http://127.0.0.1", test.rate, time.Second)
		plan.Traffic.MaxInFlight, plan.Addresses = test.inFlight, make([]string, test.addresses)
		plan.Closed, plan.Connections = test.closed > 0, test.closed
		if got := loopsFor(plan); got != test.want {
			t.Errorf("%+v: %d loops, want %d", test, got, test.want)
		}
	}
	secure := planFor("https://127.0.0.1", hitsPerLoop, time.Second)
	secure.Addresses = make([]string, 1)
	if got := loopsFor(secure); got != min(2, cores) {
		t.Errorf("%d loops for %d requests/s over TLS", got, hitsPerLoop)
	}
	decoded := planFor("http://127.0.0.1", 2*decodedHitsPerLoop, time.Second)
	decoded.Addresses, decoded.Traffic.Protocol, decoded.Traffic.Hits[0].BodyContains = make([]string, 1), scenarios.HTTP2, "ok"
	if got := loopsFor(decoded); got != min(2, cores) {
		t.Errorf("%d loops for replies that are decoded", got)
	}
}

// TestGeneratorIsTheLimit: a closed loop against a server that answers at once says that it found its own limit.
func TestGeneratorIsTheLimit(t *testing.T) {
	const note = "the generator sent as fast as it could"
	slow := testServer(t, func(http.ResponseWriter, *http.Request) { time.Sleep(20 * time.Millisecond) })
	plan := planFor(slow, 1, 300*time.Millisecond)
	plan.Closed, plan.Connections = true, 4
	for engine, choose := range engines {
		plan := plan
		choose(&plan)
		result, err := Run(t.Context(), plan)
		if err != nil || strings.Contains(strings.Join(result.Notes, " "), note) {
			t.Errorf("a slow server, %s: %v, %v", engine, result.Notes, err)
		}
	}
	busy := summarize(plan, newRecorders(plan, 1), runStats{started: time.Now(), ended: time.Second, busy: 990 * time.Millisecond})
	if !strings.Contains(strings.Join(busy.Notes, " "), note) {
		t.Errorf("a loop without pauses: %v", busy.Notes)
	}
}

func testServer(t *testing.T, handler http.HandlerFunc) (url string) {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}
