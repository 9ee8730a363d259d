package sidecar

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer/connections"
)

// mostConnections of a row keep the log small.
const mostConnections = 1000

// lingeringEvery is how many rows pass between two looks at the closed connections, of which there may be thousands.
const lingeringEvery = 10

// Options say what a sidecar does besides reading cgroups.
type Options struct {
	// Connections adds the connections that the Pod has opened to the rows.
	Connections bool
	// LookUp are host names whose addresses the rows get.
	LookUp []string
	// Relay has no routes unless the sidecar is to make a stall.
	Relay Relay
}

// Run emits a row about these containers every second, until ctx is done.
func Run(ctx context.Context, containers []string, options Options, emit func(row []byte) error) error {
	return newPod("/proc", containers).run(ctx, options, emit)
}

// RunInEngine is Run in the namespaces of a single container, whose first process leads to its cgroup.
func RunInEngine(ctx context.Context, container string, emit func(row []byte) error) error {
	p := newPod("/proc", []string{container})
	p.processes = func() map[string][]string { return map[string][]string{container: {"1"}} }
	return p.run(ctx, Options{Connections: true}, emit)
}

func (p *pod) run(ctx context.Context, options Options, emit func(row []byte) error) error {
	defer p.close()
	began := time.Now()
	var running *relay
	if len(options.Relay.Routes) > 0 {
		running = options.Relay.start(ctx, began)
		if err := announce(); err != nil {
			return err
		}
	}
	var hosts atomic.Pointer[Hosts]
	go lookUp(ctx, options.LookUp, &hosts)
	var sockets connections.Sockets
	for n := range sleep.Ticks(ctx, time.Second) {
		r := row{Readings: p.read(began), Received: p.proc.received(), Hosts: hosts.Swap(nil)}
		switch {
		case running != nil: // a backlog has too many connections for a row
			now := time.Since(began)
			opened, direct := lookForBypass(&sockets)
			r.Relay = new(running.report(now, opened, direct))
		case options.Connections:
			r.addConnections(&sockets, n%lingeringEvery == 0)
		}
		r.Written = time.Since(began)
		text, err := json.Marshal(r)
		if err == nil {
			err = emit(text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addConnections adds what the kernel tells of the Pod's connections.
func (r *row) addConnections(sockets *connections.Sockets, withLingering bool) {
	if all, err := sockets.Opened(); err == nil {
		r.Connections = append([]connections.Connection{}, all[:min(len(all), mostConnections)]...)
	}
	if all, err := connections.Closed(); err == nil {
		r.Closed = all[:min(len(all), mostConnections)]
	}
	if withLingering {
		all, _ := sockets.Lingering() // they only add to the others
		r.Lingering = all[:min(len(all), mostConnections)]
	}
}
