// Package launch adds to a search what a multiple of production's peak needs: Sizing finds the number of Pods before
// the search, and TryWholeLoad gives several Pods their load together after it.
package launch

import (
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Run is what a launch needs of the run of tune.
type Run struct {
	Subject *subject.Subject
	Bed     *testbed.Testbed
	// Log has the goal, and the trials so far.
	Log  *runlog.Contents
	Tell event.Listener
	// Runner runs a trial of the search.
	Runner trial.Runner
	// SetLoad gives the testbed and the goal the load of a scenario file.
	SetLoad func(scenarios.File)
	// RunExtra runs and records a trial that is no part of the search.
	RunExtra func(context.Context, *testbed.Testbed, trial.Goal, trial.Step) (trial.Trial, error)
}

// recovery is the pause after a trial whose load was too high.
const recovery = 30 * time.Second

// letDependenciesRecover pauses after a trial whose load was too high. A database goes on with the requests that have
// queued up, and the next trial would fail because of them.
func (r Run) letDependenciesRecover(ctx context.Context) {
	r.Tell.Status(fmt.Sprintf("     waiting %s for the dependencies to recover", units.Time(recovery)))
	select {
	case <-ctx.Done():
	case <-time.After(recovery):
	}
}
