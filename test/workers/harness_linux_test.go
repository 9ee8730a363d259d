package workers

import (
	"context"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func need(t *testing.T, program string) {
	t.Helper()
	tier.Integration(t)
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("%s is missing: test/workers/install.sh", program)
	}
}

// start runs a program in apps/ until the test ends.
func start(t *testing.T, env []string, words ...string) {
	t.Helper()
	need(t, words[0])
	var printed strings.Builder
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = "apps", append(append(os.Environ(), "PYTHONDONTWRITEBYTECODE=1"), env...), &printed, &printed
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, time.Second
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		if _ = cmd.Wait(); t.Failed() {
			t.Logf("%s printed: %s", words[0], printed.String()[max(printed.Len()-1000, 0):])
		}
	})
}

// portsTried counts the ports that freePort has tried, so that no two tests get the same port.
var portsTried atomic.Int32

// freePort returns a port that nothing listens on. The port is below the range from which the kernel picks, because the
// kernel could give a port of that range to another test before the broker has started.
func freePort(t *testing.T) string {
	const first, count = 20000, 10000
	for range count {
		port := strconv.Itoa(first + (os.Getpid()*100+int(portsTried.Add(1)))%count)
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			must(t, l.Close())
			return port
		}
	}
	t.Fatalf("no port from %d to %d is free", first, first+count-1)
	return ""
}

// awaitPort waits until a broker listens. RabbitMQ needs minutes while compilers fill empty caches.
func awaitPort(t *testing.T, port string) (address string) {
	t.Helper()
	for began := time.Now(); time.Since(began) < 10*time.Minute; time.Sleep(50 * time.Millisecond) {
		if c, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			must(t, c.Close())
			return "127.0.0.1:" + port
		}
	}
	t.Fatal("the broker does not listen")
	return ""
}

func startRedis(t *testing.T, flags ...string) (address string) {
	port := freePort(t)
	start(t, nil, append([]string{"redis-server", "--bind", "127.0.0.1", "--port", port, "--save", ""}, flags...)...)
	return awaitPort(t, port)
}

const plainMessage = `messages: [{name: m, body: '{"id": "{{.uuid}}"}'}]`

// load is one second of messages to the queue "plimsoll".
type load struct{ loadgen.Plan }

func newLoad(t *testing.T, keys ...string) load {
	t.Helper()
	file, err := scenarios.Read("test", []byte(`
workload: {kind: local, name: w, containers: [{name: w, command: [w, plimsoll]}]}
traffic: {timeout: 1m, arrivals: uniform, queue: {name: plimsoll, `+strings.Join(keys, ", ")+`}}
scenarios: [{name: s, kind: soak, rate: 20/s, for: 1s}]
slos: [errors < 1%]`), scenarios.Environment{})
	must(t, err)
	return load{loadgen.Plan{Traffic: file.Traffic, Scenario: file.Scenarios[0], Grace: time.Minute, TightestSLO: time.Second,
		Queue: loadgen.QueuePlan{Replicas: 1}}}
}

// asInAPod runs a plan that has been encoded.
func asInAPod(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	text, err := wire.EncodePlan(plan, "test")
	if err == nil {
		plan, err = wire.DecodePlan(text, "test", "")
	}
	if err != nil {
		return loadgen.Result{}, err
	}
	return loadgen.Run(ctx, plan)
}

func (l load) claim(t *testing.T) (release func()) {
	t.Helper()
	end, err := runner.ClaimQueue(t.Context(), asInAPod, l.Traffic)
	must(t, err)
	return func() { must(t, end(t.Context())) }
}

func (l load) refused(t *testing.T, because string) {
	t.Helper()
	if _, err := runner.ClaimQueue(t.Context(), asInAPod, l.Traffic); err == nil || !strings.Contains(err.Error(), because) {
		t.Errorf("the claim gave %v, want %q", err, because)
	}
}

func (l load) await(t *testing.T, within time.Duration) loadgen.QueueResult {
	t.Helper()
	l.Once, l.Queue.Step, l.Grace = true, loadgen.AwaitWorker, within
	return *l.send(t).Queue
}

func (l load) send(t *testing.T) loadgen.Result {
	t.Helper()
	r, err := asInAPod(t.Context(), l.Plan)
	must(t, err)
	return r
}

// all checks that every message that was sent ends so. Those that are ok have taken the least time.
func (l load) all(t *testing.T, want loadgen.Outcome, least time.Duration) loadgen.Result {
	t.Helper()
	if r := l.await(t, 2*time.Minute); r.Problem != "" {
		t.Fatal(r.Problem)
	}
	if want == loadgen.Timeout {
		l.Traffic.Timeout = 500 * time.Millisecond
	}
	r := l.send(t)
	if n := r.Outcomes[want]; n == 0 || n+r.Outcomes[loadgen.Late] != 20 {
		t.Fatalf("want all %s, got %v: %v %v", want, r.Outcomes, r.Errors, r.Invalid)
	}
	if fastest, _ := r.Response.Quantile(0.05); fastest.Time < least {
		t.Errorf("a message was done after %v, and the worker needs %v", fastest.Time, least)
	}
	return r
}
