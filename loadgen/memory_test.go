package loadgen

import (
	"bytes"
	"net"
	"os"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// serveFixed answers every HTTP/1.1 hit on l with the same bytes and allocates nothing per hit, until l is closed.
func serveFixed(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer c.Close()
			buffer, end := make([]byte, 4096), []byte("\r\n\r\n")
			reply := []byte("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok\n")
			filled := 0
			for {
				n, err := c.Read(buffer[filled:])
				if err != nil {
					return
				}
				filled += n
				if !bytes.HasSuffix(buffer[:filled], end) {
					continue
				}
				filled = 0
				if _, err := c.Write(reply); err != nil {
					return
				}
			}
		}()
	}
}

// mallocsOf runs plan and returns how many hits it made and how often the whole process allocated meanwhile.
func mallocsOf(t testing.TB, plan Plan) (hits int64, mallocs uint64) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	result, err := Run(t.Context(), plan)
	runtime.ReadMemStats(&after)
	if err != nil {
		t.Fatal(err)
	}
	if result.Outcomes[OK] == 0 || len(result.Outcomes) > 1 {
		t.Fatalf("outcomes %v, %v", result.Outcomes, result.Errors)
	}
	return result.Hits, after.Mallocs - before.Mallocs
}

// mallocsPerHit is what each further hit allocates: of two runs the second makes more hits with the same set-up.
func mallocsPerHit(t testing.TB, serve func(net.Listener), change func(*Plan)) float64 {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go serve(l) // ends when l is closed and the runs have closed their connections
	plan := planFor("http://"+l.Addr().String(), 0, 0)
	plan.Closed, plan.Connections = true, 8
	change(&plan)
	last := struct {
		hits    int64
		mallocs uint64
	}{}
	perHit := 0.0
	for _, length := range []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, 900 * time.Millisecond} { // the first run also sets up packages
		plan.Scenario.Stages = []scenarios.Stage{{For: length}}
		hits, mallocs := mallocsOf(t, plan)
		perHit = (float64(mallocs) - float64(last.mallocs)) / float64(hits-last.hits)
		last.hits, last.mallocs = hits, mallocs
	}
	return perHit
}

// BenchmarkHTTP1Hit counts over the whole path (traffic, connection, parser, recorder, seconds), for `make bench-load`.
func BenchmarkHTTP1Hit(b *testing.B) {
	for b.Loop() {
		b.ReportMetric(mallocsPerHit(b, serveFixed, func(*Plan) {}), "allocs/hit")
	}
}

// replay runs a plan of 1,000 hits a second through schedule, traffic, recorder and seconds, without sending or
// waiting. It calls halfway in the middle and ended after the last hit.
func replay(t testing.TB, length time.Duration, halfway, ended func()) Result {
	plan := planOf(ramp(500, 1500, length/2), constant(1000, length/2))
	r, made := newRecorder(plan), mustTraffic(t, plan.Traffic)
	forwarded := make(chan int64)
	go func() { forwarded <- forwardSeconds([]*recorder{r}, func(Second) {}) }()
	c := newSchedule(plan.Scenario, scenarios.Uniform, 1)
	for {
		at, stage, ok := c.next()
		if !ok {
			break
		}
		k := c.hit()
		h := answered(at, time.Duration(splitMix64(uint64(k))%uint64(20*time.Millisecond)))
		h.kind, _ = made.pick(k)
		h.stage = stage
		if k%100 == 7 {
			h.outcome = outcomeIndex(k / 100 % int64(outcomeExhausted)) // all but the generator's own failure
		}
		r.offer(h)
		if k == c.hits/2 {
			halfway()
		}
	}
	ended()
	r.finish(length)
	return summarize(plan, []*recorder{r}, runStats{ended: length, complete: true, maxInFlight: <-forwarded})
}

func TestMemoryIsFlatHoweverLongTheRun(t *testing.T) {
	tier.E2E(t)
	var before, after runtime.MemStats
	result := replay(t, time.Hour, func() { runtime.ReadMemStats(&before) }, func() { runtime.ReadMemStats(&after) })
	if result.Hits != 3_600_000 || len(result.Invalid) > 0 {
		t.Fatalf("%d requests, invalid %v", result.Hits, result.Invalid)
	}
	// Half an hour, 1.8 million hits: two quantiles for each of 1,800 seconds, and what the runtime needs.
	if grown := after.TotalAlloc - before.TotalAlloc; grown > 1<<20 {
		t.Errorf("allocated %d KiB in half an hour", grown>>10)
	}
}

// BenchmarkReplayDay is a day at 1,000/s: what it takes in memory is what a soak takes.
func BenchmarkReplayDay(b *testing.B) {
	for b.Loop() {
		var half, last int64
		result := replay(b, 24*time.Hour, func() { half = liveBytes() }, func() { last = liveBytes() })
		b.ReportMetric(float64(last-half)/1024, "KiB-grown")
		b.ReportMetric(float64(residentKiB(b))/1024, "MiB-peak")
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(result.Hits), "ns/hit")
	}
}

// liveBytes is what is in use after a collection.
func liveBytes() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// residentKiB is the most resident memory this process ever had.
func residentKiB(t testing.TB) int64 {
	text, err := os.ReadFile("/proc/self/status")
	if err != nil {
		t.Skip(err)
	}
	_, rest, _ := bytes.Cut(text, []byte("VmHWM:"))
	kib, err := strconv.ParseInt(string(bytes.Fields(rest)[0]), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return kib
}
