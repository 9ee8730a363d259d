package sidecar

import (
	"context"
	"os"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sleep"
)

// The kubelet starts the next container as soon as the process of a sidecar exists. Where the sidecar has to be at work
// by then, an init container stands between the two as a gate.

// readyName is the process name by which a sidecar shows the gate that it is ready.
const readyName = "plimsoll-ready"

// announce shows Await that this sidecar is ready.
func announce() error { return os.WriteFile("/proc/self/comm", []byte(readyName), 0) }

// Await returns once so many sidecars of this Pod are ready. Without that wait, a short Job could end before it is
// watched, and a service could connect to a dependency before the relay listens.
func Await(ctx context.Context, sidecars int) error {
	for sleep.For(ctx, jobLook) {
		processes, _ := procfs.AllProcs() // the next look may succeed
		if lists.Count(processes, isReady) >= sidecars {
			return nil
		}
	}
	return ctx.Err()
}

// isReady reports whether the process is a sidecar that has announced itself.
func isReady(p procfs.Proc) bool {
	name, _ := p.Comm() // the process may have ended
	return name == readyName
}
