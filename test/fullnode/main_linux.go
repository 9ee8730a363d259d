// Command fullnode shows whether a CPU quota is a fair stand-in for a full node. It loads the demo service twice at the same rates: alone
// under a quota, and without one beside a neighbour that takes all CPU it can get, where the kernel gives each its request.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

const perHit = 2 * time.Millisecond // CPU time

// weightOf returns about the weight that the kubelet gives a Pod with this CPU request in millicores, on cgroup v2.
// The runtime weighs only the containers within a Pod, so its own formula does not count between neighbours.
func weightOf(request int) int { return max(1, request*39/1000) }

func main() {
	request := flag.Int("request", 500, "CPU request of the service, in millicores")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, *request); err != nil {
		fmt.Fprintln(os.Stderr, "fullnode:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, request int) error {
	full := 1000 / perHit.Seconds() * float64(request) / 1e6 // hits/s that use up the request
	fmt.Printf("%d cores, a request of %dm, %v of CPU a hit: %.0f hits/s use it up\n\n", runtime.NumCPU(), request, perHit, full)
	fmt.Println("| hits/s | share of the request | quota: p50, p99 | full node: p50, p99 |\n|---|---|---|---|")
	for _, share := range []float64{0.5, 0.6, 0.7, 0.8, 0.9, 1.1} {
		var cells []string
		for _, onFullNode := range []bool{false, true} {
			r, err := measure(ctx, request, onFullNode, share*full)
			if err != nil {
				return err
			}
			cells = append(cells, times(r))
		}
		fmt.Printf("| %.0f | %s | %s |\n", share*full, units.Percent(share), strings.Join(cells, " | "))
	}
	return nil
}

func times(r loadgen.Result) string {
	if len(r.Invalid) > 0 {
		return "not measured: " + r.Invalid[0]
	}
	text := ""
	for _, q := range []float64{0.5, 0.99} {
		if x, ok := r.Response.Quantile(q); ok {
			text += ", " + units.Time(x.Time)
		}
	}
	return strings.TrimPrefix(text, ", ")
}

// measure runs the service for one load.
func measure(ctx context.Context, request int, onFullNode bool, rate float64) (r loadgen.Result, err error) {
	address, err := freeAddress()
	if err != nil {
		return r, err
	}
	_, port, _ := net.SplitHostPort(address)
	service, err := newGroup("service", request, onFullNode)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, service.remove()) }()
	if err := service.start(ctx, []string{"PORT=" + port}, "bin/demoservice", "-cpu-per-hit", perHit.String(), "-cache", "1MiB"); err != nil {
		return r, err
	}
	if onFullNode {
		neighbour, err := newGroup("neighbour", 1000*runtime.NumCPU()-request, onFullNode)
		if err != nil {
			return r, err
		}
		defer func() { err = errors.Join(err, neighbour.remove()) }()
		for range 2 * runtime.NumCPU() {
			if err := neighbour.start(ctx, nil, "sh", "-c", "while :; do :; done"); err != nil {
				return r, err
			}
		}
	}
	for end := time.Now().Add(20 * time.Second); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if c, err := net.Dial("tcp", address); err == nil {
			_ = c.Close()
			break
		}
	}
	return loadgen.Run(ctx, loadgen.Plan{
		Addresses: []string{address}, TightestSLO: 200 * time.Millisecond, Grace: 5 * time.Second,
		Traffic: scenarios.Traffic{Protocol: scenarios.HTTP1, Timeout: 5 * time.Second, MaxInFlight: 1000, Arrivals: scenarios.Poisson,
			Hits: []scenarios.Hit{{Name: "work", Method: "GET", Path: "/work", Weight: 1}}},
		Scenario: scenarios.Scenario{Name: "rate", Warmup: 3 * time.Second, Stages: []scenarios.Stage{{From: rate, To: rate, For: 18 * time.Second}}},
	})
}

func freeAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer l.Close() //nolint:errcheck // nothing was sent
	return l.Addr().String(), nil
}

// group is a cgroup with the weight of a request, or with a quota.
type group struct {
	path    string
	started []*exec.Cmd
}

func newGroup(name string, request int, onFullNode bool) (*group, error) {
	root, v2 := "/sys/fs/cgroup", true
	if _, err := os.Stat(filepath.Join(root, "cgroup.controllers")); err != nil {
		root, v2 = filepath.Join(root, "cpu"), false
	}
	files := map[string]string{}
	switch {
	case !onFullNode && v2:
		files["cpu.max"] = fmt.Sprintf("%d 100000", request*100)
	case !onFullNode:
		files["cpu.cfs_quota_us"] = strconv.Itoa(request * 100)
	case v2:
		files["cpu.weight"] = strconv.Itoa(weightOf(request))
	default:
		files["cpu.shares"] = strconv.Itoa(10 * weightOf(request)) // only the ratio counts
	}
	g := &group{path: filepath.Join(root, "plimsoll-fullnode-"+name)}
	if err := os.MkdirAll(g.path, 0o755); err != nil {
		return nil, err
	}
	for file, text := range files {
		if err := os.WriteFile(filepath.Join(g.path, file), []byte(text), 0o644); err != nil {
			return nil, errors.Join(err, g.remove())
		}
	}
	return g, nil
}

func (g *group) start(ctx context.Context, env []string, command ...string) error {
	c := exec.CommandContext(ctx, "sh", append([]string{"-c", `echo $$ > "$0"/cgroup.procs && exec "$@"`, g.path}, command...)...)
	c.Env, c.Stderr = append(os.Environ(), env...), os.Stderr
	g.started = append(g.started, c)
	return c.Start()
}

func (g *group) remove() error {
	for _, c := range g.started {
		if c.Process != nil {
			_ = c.Process.Kill()
			_ = c.Wait()
		}
	}
	var err error
	for range 20 { // the kernel lets go of the last process a little later
		if err = os.Remove(g.path); err == nil {
			return nil
		}
		time.Sleep(50 * time.Millisecond)
	}
	return err
}
