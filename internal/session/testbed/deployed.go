package testbed

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/trial"
)

// Deployed is a workload that runs without Plimsoll. Its Pods may show more than a trial does.
type Deployed interface {
	// Build identifies what the workload ran when the run began.
	Build() string
	// Replicas returns the number of Pods that the workload had when the run began.
	Replicas() int
	// LiveUse returns what the Pods use now, and their OOM kills.
	LiveUse(context.Context) ([]trial.LiveUse, error)
	// LivePeaks returns the memory peaks that the kernel has recorded. It runs a command in the Pods.
	LivePeaks(context.Context) ([]trial.LiveUse, error)
	// LiveHeaps returns the heaps of the JVMs in one container. It runs a command in the Pods.
	LiveHeaps(ctx context.Context, container string) ([]live.Heap, error)
}
