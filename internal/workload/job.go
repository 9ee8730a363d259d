package workload

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Job is a workload that ends by itself.
type Job interface {
	// RunOnce runs it with settings until it ends, has run for longest, or ctx is done. It never starts the work a second time.
	RunOnce(ctx context.Context, settings trial.Settings, longest time.Duration) (JobRun, error)
}

// JobRun is what one run of a Job showed.
type JobRun struct {
	Start time.Time
	Took  time.Duration
	// Overhead is the time of a Job outside its containers.
	Overhead time.Duration
	// Stopped: it did not end by itself. Brief: it ended before it could be measured, and Took is in whole seconds.
	Stopped, Brief bool
	// Series have the order of the containers. The last sample of each is from its end.
	Series []observer.Series
	// Exits leave out exit code 0.
	Exits  []Exit
	Doubts []trial.Doubt
}
