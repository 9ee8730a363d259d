// Package inside is what Plimsoll's own container does in an engine, whose network and cgroups may be out of the user's reach.
package inside

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
	"github.com/plimsoll/plimsoll/trial"
)

// Greeting is what the container sees of the engine's machine, and of its own limits.
type Greeting struct {
	Machine trial.Machine
	Cgroup  observer.Sample
	NoSwap  bool
}

// Keep writes a Greeting, and returns when in ends. The engine ends in when the run dies, so the container lives as long as its run.
func Keep(ctx context.Context, in io.Reader, out io.Writer) error {
	const root = "/sys/fs/cgroup"
	swap, _ := os.ReadFile(root + "/memory.swap.max") // only cgroup v2 has it
	g := Greeting{Machine: runlog.ThisMachine(), NoSwap: string(swap) == "0\n"}
	// Without a cgroup the limits stay unknown, and the run refuses the engine.
	g.Cgroup, _ = cgroup.Read(observer.Cgroup{Version: g.Machine.Cgroup, Unified: root, CPU: root + "/cpu", CPUAcct: root + "/cpuacct", Memory: root + "/memory"})
	if err := json.NewEncoder(out).Encode(g); err != nil {
		return err
	}
	ctx, end := context.WithCancel(ctx)
	go func() {
		defer end()
		_, _ = io.Copy(io.Discard, in) // a broken stream has ended too
	}()
	<-ctx.Done()
	return nil
}

// Probe asks whether a service is Ready.
type Probe struct {
	// Addresses are host:port; one of them has to answer.
	Addresses []string
	// Path is asked for by GET; empty: a TCP connection is enough.
	Path                   string
	Interval, Timeout, For time.Duration
}

// Await repeats the probe for p.For. The error is the last refusal.
func (p Probe) Await(ctx context.Context) error {
	err := errors.New("there is no address to probe")
	for end, next := time.Now().Add(p.For), time.Tick(p.Interval); ; <-next {
		for _, address := range p.Addresses {
			if err = p.ask(address); err == nil {
				return nil
			}
		}
		if time.Now().After(end) || ctx.Err() != nil {
			return err
		}
	}
}

func (p Probe) ask(address string) error {
	if p.Path == "" {
		connection, err := net.DialTimeout("tcp", address, p.Timeout)
		if err != nil {
			return err
		}
		return connection.Close()
	}
	client := http.Client{Timeout: p.Timeout, Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	reply, err := client.Get("http://" + address + p.Path)
	if err != nil {
		return err
	}
	if reply.StatusCode >= http.StatusBadRequest {
		err = fmt.Errorf("GET %s: %s", p.Path, reply.Status)
	}
	return errors.Join(err, reply.Body.Close())
}
