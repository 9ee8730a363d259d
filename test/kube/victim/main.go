// Command victim is a service for tests of what kills containers and what keeps them from becoming ready. Its flags set
// what it does by itself, its endpoints what a hit makes it do:
//
//	/            answers "ok"; with ?cpu=10ms it works for so long first, with ?burn=10ms until it has used so much CPU time,
//	             with ?wait=1s it waits as for a database, with ?hold=1 it takes 1 MiB for the time of the hit
//	/ready       503 until -ready-after has passed; for ever with -never-ready
//	/alive       503 once -die-after has passed: a liveness probe then kills the container
//	/eat?mib=64  takes memory and keeps it
//	/keep?mib=64  takes or gives back memory until it keeps so much
//	/file        sends the file of -map
//	/child?mib=64  a child process takes memory; the child, not process 1, is what the kernel kills
//	/dial?to=10.0.0.1:8080  502 unless it can connect to that Pod within a second
//	/crash       ends the process with exit code 3
//	/java-options  the value of _JAVA_OPTIONS
//	/orders      the same as /
//	/account     302 to /login, as for somebody who has not signed in
//	/metrics     hits_per_second over the last 10 s, hits_total, and what most services have: http_requests_total and
//	             http_request_duration_seconds; by route, as OpenTelemetry names it: http_server_request_duration_seconds
package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"time"
)

func main() {
	var o options
	flag.StringVar(&o.listen, "listen", ":8080", "address to serve on")
	flag.IntVar(&o.startMiB, "start-mib", 0, "memory to take before serving")
	flag.IntVar(&o.leakKiB, "leak-kib", 0, "memory to keep for every hit")
	flag.Float64Var(&o.leakMiBps, "leak-mib-per-second", 0, "memory to take each second, hits or not")
	flag.StringVar(&o.mapped, "map", "", "file to map and read, whole before serving and in places for every hit")
	flag.IntVar(&o.writeMiB, "write-mib", 0, "write the file of -map first, of this size")
	flag.DurationVar(&o.readyAfter, "ready-after", 0, "how long /ready answers 503")
	flag.BoolVar(&o.neverReady, "never-ready", false, "/ready answers 503 for ever")
	flag.DurationVar(&o.dieAfter, "die-after", 0, "after this long /alive answers 503; 0 is never")
	flag.DurationVar(&o.crashAfter, "crash-after", 0, "after this long the process ends with exit code 3; 0 is never")
	flag.IntVar(&o.childMiB, "child-mib", 0, "be a child that takes this much memory and ends")
	firstProcess := flag.Bool("first-process", false, "end with exit code 100 unless it is PID 1, as s6-overlay does")
	user := flag.Int("user", 0, "if it starts as root, go on as this user and group")
	flag.StringVar(&o.calls, "calls", "", "URLs to get for every request, with commas between them")
	needs := flag.String("needs", "", "URL that must answer at the start, or the process ends with exit code 3")
	lastMiB := flag.Int("last-mib", 0, "be a Job that takes this much memory just before it ends")
	takes := flag.Duration("takes", 1200*time.Millisecond, "how long that Job waits before")
	flag.Parse()
	if call(context.Background(), *needs) != nil {
		crash()
	}
	if *firstProcess && os.Getpid() != 1 {
		fmt.Fprintln(os.Stderr, "victim: can only run as PID 1")
		os.Exit(100)
	}
	if *user > 0 && os.Getuid() == 0 {
		fmt.Fprintln(os.Stderr, "victim:", become(*user))
		os.Exit(1)
	}
	if *lastMiB > 0 {
		time.Sleep(*takes)
		take(*lastMiB << 20)
		time.Sleep(100 * time.Millisecond)
		return
	}
	if o.childMiB > 0 {
		take(o.childMiB << 20)
		time.Sleep(time.Second)
		return
	}
	v := &victim{options: o, began: time.Now(), routes: map[string]*times{}}
	v.keep(o.startMiB << 20)
	if o.writeMiB > 0 {
		if err := writeFile(o.mapped, o.writeMiB); err != nil {
			fmt.Fprintln(os.Stderr, "victim: writing a file:", err)
			os.Exit(1)
		}
	}
	v.data = mapFile(o.mapped)
	v.data.read(len(v.data) / pageSize)
	if o.crashAfter > 0 {
		time.AfterFunc(o.crashAfter, crash)
	}
	go v.leak()
	server := http.Server{Addr: o.listen, Handler: v.handler(), ReadHeaderTimeout: 10 * time.Second}
	fmt.Fprintln(os.Stderr, "victim:", server.ListenAndServe())
	os.Exit(1)
}

type options struct {
	listen, mapped, calls            string
	startMiB, leakKiB, childMiB      int
	writeMiB                         int
	leakMiBps                        float64
	readyAfter, dieAfter, crashAfter time.Duration
	neverReady                       bool
}

type victim struct {
	options
	began time.Time
	data  pages

	mu   sync.Mutex
	kept [][]byte
	// hits of each of the last seconds, by the second modulo its length; second says which one an entry is of.
	hits   [16]int
	second [16]int64
	total  int
	times  times
	routes map[string]*times
}

func (v *victim) handler() http.Handler {
	if token := os.Getenv("TOKEN"); token != "" {
		return privateAPI(token)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", v.hit)
	mux.HandleFunc("/ready", v.probe(func() bool { return !v.neverReady && time.Since(v.began) >= v.readyAfter }))
	mux.HandleFunc("/alive", v.probe(func() bool { return v.dieAfter == 0 || time.Since(v.began) < v.dieAfter }))
	mux.HandleFunc("/eat", func(w http.ResponseWriter, r *http.Request) {
		v.keep(number(r, "mib") << 20)
		fmt.Fprintln(w, "eaten")
	})
	mux.HandleFunc("/keep", v.keepOnly)
	mux.HandleFunc("/file", func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, v.mapped) })
	mux.HandleFunc("/child", child)
	mux.HandleFunc("/dial", dial)
	mux.HandleFunc("/java-options", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, os.Getenv("_JAVA_OPTIONS")) })
	mux.HandleFunc("/orders", v.hit)
	mux.HandleFunc("/work", v.hit)
	mux.Handle("/account", http.RedirectHandler("/login", http.StatusFound))
	mux.HandleFunc("/crash", func(http.ResponseWriter, *http.Request) { crash() })
	mux.HandleFunc("/metrics", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "# TYPE hits_per_second gauge\nhits_per_second %g\n", v.rate(time.Now().Unix()))
		v.mu.Lock()
		defer v.mu.Unlock()
		fmt.Fprintf(w, "# TYPE hits_total counter\nhits_total %d\n", v.total)
		fmt.Fprintf(w, "# TYPE http_requests_total counter\nhttp_requests_total %d\n", v.times.count())
		fmt.Fprintln(w, "# TYPE http_request_duration_seconds histogram")
		v.times.write(w, "http_request_duration_seconds", "")
		fmt.Fprintln(w, "# TYPE http_server_request_duration_seconds histogram")
		for labels, t := range v.routes {
			t.write(w, "http_server_request_duration_seconds", labels)
		}
	})
	return mux
}

func (v *victim) hit(w http.ResponseWriter, r *http.Request) {
	began := time.Now()
	v.count(began.Unix())
	if err := call(r.Context(), v.calls); err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	if cpu, err := time.ParseDuration(r.URL.Query().Get("cpu")); err == nil {
		for end := time.Now().Add(cpu); time.Now().Before(end); {
		}
	}
	if cpu, err := time.ParseDuration(r.URL.Query().Get("burn")); err == nil {
		burn(cpu)
	}
	if wait, err := time.ParseDuration(r.URL.Query().Get("wait")); err == nil {
		time.Sleep(wait)
	}
	v.data.read(pagesPerHit)
	held := take(number(r, "hold") << 20)
	v.keep(v.leakKiB << 10)
	fmt.Fprintln(w, "ok")
	runtime.KeepAlive(held)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.times.add(time.Since(began))
	labels := fmt.Sprintf(`http_request_method=%q,http_route=%q,http_response_status_code="200",`, r.Method, r.URL.Path)
	if v.routes[labels] == nil {
		v.routes[labels] = &times{}
	}
	v.routes[labels].add(time.Since(began))
}

func (v *victim) probe(good func() bool) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if !good() {
			http.Error(w, "no", http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	}
}

func child(w http.ResponseWriter, r *http.Request) {
	self, err := os.Executable()
	if err == nil {
		err = exec.CommandContext(r.Context(), self, "-child-mib", strconv.Itoa(number(r, "mib"))).Run()
	}
	fmt.Fprintln(w, "child:", err)
}

// leak takes memory each tenth of a second.
func (v *victim) leak() {
	if v.leakMiBps <= 0 {
		return
	}
	for range time.Tick(100 * time.Millisecond) {
		v.keep(int(v.leakMiBps * (1 << 20) / 10))
	}
}

func (v *victim) keep(bytes int) {
	if bytes <= 0 {
		return
	}
	taken := take(bytes)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.kept = append(v.kept, taken)
}

// keepOnly takes or gives back memory, as a store of sessions does when its users come and go.
func (v *victim) keepOnly(_ http.ResponseWriter, r *http.Request) {
	v.mu.Lock()
	defer v.mu.Unlock()
	mib := max(number(r, "mib"), 0)
	for len(v.kept) < mib {
		v.kept = append(v.kept, take(1<<20))
	}
	v.kept = slices.Delete(v.kept, mib, len(v.kept))
	debug.FreeOSMemory()
}

func (v *victim) count(second int64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	i := second % int64(len(v.hits))
	if v.second[i] != second {
		v.second[i], v.hits[i] = second, 0
	}
	v.hits[i]++
	v.total++
}

// rate is over the 10 whole seconds before now.
func (v *victim) rate(now int64) float64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	sum := 0
	for i, second := range v.second {
		if second >= now-10 && second < now {
			sum += v.hits[i]
		}
	}
	return float64(sum) / 10
}

// take touches every page, so that the kernel counts it.
func take(bytes int) []byte {
	taken := make([]byte, max(0, bytes))
	for i := 0; i < len(taken); i += 4096 {
		taken[i] = 1
	}
	return taken
}

// number is 0 for a missing parameter.
func number(r *http.Request, name string) int {
	n, err := strconv.Atoi(r.URL.Query().Get(name))
	if err != nil {
		return 0
	}
	return n
}

func crash() { os.Exit(3) }

func dial(w http.ResponseWriter, r *http.Request) {
	to, err := netip.ParseAddrPort(r.URL.Query().Get("to"))
	if err != nil || !to.Addr().IsPrivate() && !netip.MustParsePrefix("198.18.0.0/15").Contains(to.Addr()) {
		http.Error(w, "to: the address of a Pod, and a port", http.StatusBadRequest)
		return
	}
	c, err := net.DialTimeout("tcp", to.String(), time.Second)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	_ = c.Close() // nothing was written
}
