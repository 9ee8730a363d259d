package sidecar

import (
	"context"
	"encoding/json"
	"time"

	"github.com/plimsoll/plimsoll/observer/connections"
)

// mostConnections of a row keep the log small.
const mostConnections = 1000

// Run emits a row about these containers every second, until ctx is done. With opened, the rows also have the connections that the Pod
// has opened.
func Run(ctx context.Context, containers []string, opened bool, emit func(row []byte) error) error {
	return newPod("/proc", containers).run(ctx, opened, emit)
}

// RunInEngine is Run in the namespaces of a single container, whose first process leads to its cgroup.
func RunInEngine(ctx context.Context, container string, emit func(row []byte) error) error {
	p := newPod("/proc", []string{container})
	p.processes = func() map[string][]string { return map[string][]string{container: {"1"}} }
	return p.run(ctx, true, emit)
}

func (p *pod) run(ctx context.Context, opened bool, emit func(row []byte) error) error {
	defer p.close()
	began, tick := time.Now(), time.Tick(time.Second)
	for {
		r := row{Readings: p.read(began), Received: p.proc.received()}
		if opened {
			if all, err := connections.Opened(); err == nil {
				r.Connections = append([]connections.Connection{}, all[:min(len(all), mostConnections)]...)
			}
			if all, err := connections.Closed(); err == nil {
				r.Closed = all[:min(len(all), mostConnections)]
			}
		}
		r.Written = time.Since(began)
		text, err := json.Marshal(r)
		if err == nil {
			err = emit(text)
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick:
		}
	}
}
