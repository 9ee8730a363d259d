package operator

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/test/support/controlplane"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

var seed = flag.Uint64("seed", 0, "of the instants at which the operator is killed; 0: one by the clock")

var ends = flag.Int("ends", 1000, "how many runs of the benchmark end; the others stay in the queue")

const slots, allSlots = 3, "--max-runs-per-namespace=3"

// standIn plays the Pods of all Jobs, and sees from the order of their events whether a limit is ever exceeded. It knows the claims
// of a run from its name, not from the operator.
type standIn struct {
	sync.Mutex
	// active are the claims of the Jobs that were resumed and still exist, by their UIDs.
	active map[string][]string
	// starts counts the Jobs that each run has had resumed; told is the verdict that it got.
	starts map[string]int
	told   map[string]api.Phase
	// steps counts what operators did: Jobs that were created, resumed or deleted.
	steps int
	most  int
	// ended are the instants of verdicts, freed those at which Jobs were gone, and started those at which Jobs were resumed.
	ended, freed, started []time.Time
}

func (w *world) standIn(claimsOf func(run string) []string, takes func() time.Duration) *standIn {
	s := &standIn{active: map[string][]string{}, starts: map[string]int{}, told: map[string]api.Phase{}}
	ctx, stop := context.WithCancel(context.Background())
	w.Cleanup(stop)
	seen := func(object any) {
		s.Lock()
		defer s.Unlock()
		job := object.(*batchv1.Job)
		if *job.Spec.Suspend || s.active[string(job.UID)] == nil || job.DeletionTimestamp != nil && len(job.Finalizers) > 0 {
			s.steps++
		}
		if *job.Spec.Suspend || s.active[string(job.UID)] != nil {
			return
		}
		run := job.OwnerReferences[0].Name
		for _, claims := range s.active {
			if slices.ContainsFunc(claimsOf(run), func(c string) bool { return slices.Contains(claims, c) }) {
				w.Errorf("run %s with %v starts beside one with %v", run, claimsOf(run), claims)
			}
		}
		s.active[string(job.UID)], s.started = claimsOf(run), append(s.started, time.Now())
		s.starts[run]++
		s.most = max(s.most, len(s.active))
		verdict := []api.Phase{api.Passed, api.Failed}[len(s.starts)%2]
		s.told[run] = verdict
		time.AfterFunc(takes(), func() {
			s.Lock()
			s.ended = append(s.ended, time.Now())
			s.Unlock()
			if err := w.tell(ctx, job.Name, verdict); err != nil && ctx.Err() == nil {
				w.Errorf("the Job of run %s went before its verdict: %v", run, err)
			}
		})
	}
	gone := func(object any) {
		s.Lock()
		defer s.Unlock()
		if missed, ok := object.(cache.DeletedFinalStateUnknown); ok {
			object = missed.Obj
		}
		if uid := string(object.(*batchv1.Job).UID); s.active[uid] != nil {
			delete(s.active, uid)
			s.freed = append(s.freed, time.Now())
		}
	}
	clients := kubernetes.NewForConfigOrDie(w.plane.Config(controlplane.AdminToken))
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{ObjectType: &batchv1.Job{},
		ListerWatcher: cache.NewListWatchFromClient(clients.BatchV1().RESTClient(), "jobs", namespace, fields.Everything()),
		Handler:       cache.ResourceEventHandlerFuncs{AddFunc: seen, UpdateFunc: func(_, now any) { seen(now) }, DeleteFunc: gone}})
	go informer.RunWithContext(ctx)
	return s
}

func (s *standIn) count() (steps, starts int) {
	s.Lock()
	defer s.Unlock()
	return s.steps, len(s.starts)
}

// verify waits until so many runs have ended, each once, with the verdict that it was told.
func (w *world) verify(s *standIn, want int) {
	w.Helper()
	var runs []api.LoadTestRun
	w.await(func() string {
		runs = w.runs()
		if i := slices.IndexFunc(runs, func(r api.LoadTestRun) bool { return !r.Status.Phase.Ended() }); i >= 0 {
			return fmt.Sprintf("run %s has not ended: %+v", runs[i].Name, runs[i].Status)
		} else if len(runs) < want {
			return fmt.Sprintf("%d runs, want %d", len(runs), want)
		}
		return ""
	})
	w.awaitNothing("jobs")
	s.Lock()
	defer s.Unlock()
	for _, r := range runs {
		if s.starts[r.Name] != 1 || r.Status.Phase != s.told[r.Name] {
			w.Errorf("run %s started %d times, was told %s, and is %+v", r.Name, s.starts[r.Name], s.told[r.Name], r.Status.Result)
		}
	}
	if len(runs) != want || len(s.starts) != want || s.most != slots {
		w.Errorf("%d runs, %d started, %d at once; want %d, and %d at once", len(runs), len(s.starts), s.most, want, slots)
	}
}

// numberOf is the N of a run whose name begins with tN-.
func numberOf(run string) int {
	n, _ := strconv.Atoi(run[1:strings.Index(run, "-")])
	return n
}

// yearly is a schedule that no test waits for.
func yearly() string { return fmt.Sprintf("0 0 1 %d *", time.Now().AddDate(0, 6, 0).Month()) }

func TestChaos(t *testing.T) {
	tier.E2E(t)
	const kills, rounds = 50, 70
	if *seed == 0 {
		*seed = uint64(time.Now().UnixNano())
	}
	t.Log("-seed", *seed)
	random, w := rand.New(rand.NewPCG(*seed, 0)), newWorld(t)
	groupsOf := func(n int) []string { return [][]string{{"a"}, {"b"}, {"a", "b"}, nil, nil}[n%5] }
	s := w.standIn(func(run string) []string { return append(groupsOf(numberOf(run)), fmt.Sprint("w", numberOf(run)%7)) },
		func() time.Duration { return rand.N(time.Second) })
	for n := range rounds {
		w.declare(fmt.Sprint("t", n), fmt.Sprint("w", n%7), api.TestSpec{Groups: groupsOf(n), Schedule: yearly()})
	}
	operator := w.startOperator(allSlots)
	w.run("wait", "loadtests", "--all", "--for=condition=Valid", "--timeout=5m")
	round := 0
	work := func() { // a run by the schedule, and one by a person
		w.makeDue(fmt.Sprint("t", round))
		w.ask(fmt.Sprintf("t%d-asked", round), fmt.Sprint("t", round))
		round++
	}
	acts := func() { // a kill while it starts or rests would prove little
		work()
		before, _ := s.count()
		for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(time.Millisecond) {
			if steps, _ := s.count(); steps > before+random.IntN(2) {
				break
			}
		}
		time.Sleep(time.Duration(random.Float64() * random.Float64() * float64(300*time.Millisecond)))
	}
	cut := 0
	for range kills {
		acts()
		operator.kill()
		var jobs batchv1.JobList
		if w.must(w.List(t.Context(), &jobs)); slices.ContainsFunc(jobs.Items, func(j batchv1.Job) bool { return *j.Spec.Suspend }) {
			cut++
		}
		operator = w.startOperator(allSlots)
	}
	_, killed := s.count()
	t.Logf("%d runs started between the kills; %d kills came between the creation of a Job and its start", killed, cut)
	acts()
	w.plane.StopServer()
	time.Sleep(time.Minute)
	w.plane.StartServer(t)
	_, away := s.count()
	for _, starts := s.count(); starts == away && round < rounds; _, starts = s.count() { // the same operator goes on
		acts()
	}
	_, before := s.count()
	w.startOperator(allSlots)
	for round < rounds {
		work()
	}
	if before == away {
		t.Error("no run started after the outage")
	}
	w.verify(s, 2*rounds)
	t.Logf("%d runs; %d of them started with two operators", 2*rounds, 2*rounds-before)
	w.run("delete", "loadtests", "--all", "--wait=false")
	w.awaitNothing("loadtests,loadtestruns,jobs")
}

// Each test has a workload and a ConfigMap of its own, and the same minute in its schedule.
func BenchmarkThousandTests(b *testing.B) {
	const tests, idleFor = 1000, 30 * time.Second
	w := newWorld(b)
	left := *ends
	s := w.standIn(func(run string) []string { return []string{run} }, func() time.Duration {
		if left--; left < 0 {
			return 24 * time.Hour
		}
		return rand.N(200 * time.Millisecond)
	})
	each := func(do func(name string)) {
		var all sync.WaitGroup
		for first := range 10 {
			all.Go(func() {
				for n := first; n < tests; n += 10 {
					do(fmt.Sprint("t", n))
				}
			})
		}
		all.Wait()
	}
	began := time.Now()
	each(func(name string) { w.deploy(name, "web:1"); w.setFile(name, file(name)) })
	due := time.Now().UTC().Add(time.Since(began) + time.Minute).Truncate(time.Minute)
	each(func(name string) {
		w.must(w.Create(b.Context(), &api.LoadTest{ObjectMeta: named(name), Spec: api.TestSpec{Workload: "deploy/" + name, ConfigMap: name, Schedule: due.Format("4 15 2 1 *")}}))
	})
	if time.Now().After(due) {
		b.Fatal("the tests were not all there when they were due")
	}
	operator := w.startOperator(allSlots)
	w.await(func() string {
		time.Sleep(5 * time.Second) // a list of all runs is no small call
		_, starts := s.count()
		if shown := slices.DeleteFunc(w.runs(), func(r api.LoadTestRun) bool { return r.Status.Phase == "" }); len(shown) < tests || starts < min(tests, *ends+slots) {
			return fmt.Sprintf("%d runs have a status, and %d have started", len(shown), starts)
		}
		return ""
	})
	if *ends >= tests {
		w.verify(s, tests)
	}
	b.ReportMetric(time.Since(due).Seconds(), "s/all")
	time.Sleep(5 * time.Second)
	cpu := w.cpuOf(operator)
	time.Sleep(idleFor)
	b.ReportMetric(100*float64(w.cpuOf(operator)-cpu)/float64(idleFor), "%core-idle")
	b.ReportMetric(w.memoryOf(operator, "VmRSS:"), "MiB-idle")
	b.ReportMetric(w.memoryOf(operator, "VmHWM:"), "MiB-peak")
	for name, since := range map[string][]time.Time{"free": s.freed, "verdict": s.ended} { // the slot that the nth end frees goes to start n+slots
		var waits []float64
		for n, started := range s.started[slots:] {
			waits = append(waits, started.Sub(since[n]).Seconds())
		}
		slices.Sort(waits)
		b.ReportMetric(waits[len(waits)/2], "s/median-after-"+name)
		b.ReportMetric(waits[len(waits)*99/100], "s/p99-after-"+name)
		b.ReportMetric(waits[len(waits)-1], "s/most-after-"+name)
	}
}

func (w *world) proc(p process, name string) []string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", p.pid, name))
	w.must(err)
	return strings.Fields(string(text))
}

func (w *world) cpuOf(p process) time.Duration {
	fields := w.proc(p, "stat")
	user, _ := strconv.Atoi(fields[13])
	system, _ := strconv.Atoi(fields[14])
	return time.Duration(user+system) * 10 * time.Millisecond
}

// memoryOf is in MiB, with the pages of the program's file.
func (w *world) memoryOf(p process, line string) float64 {
	fields := w.proc(p, "status")
	kib, _ := strconv.ParseFloat(fields[slices.Index(fields, line)+1], 64)
	return kib / 1024
}
