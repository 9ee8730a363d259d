//go:build !linux

package loadgen

import "context"

func usesLoops(Plan) bool { return false }

func newEngines(ctx context.Context, run *runState, t *traffic, recorders []*recorder) ([]engine, error) {
	return newLibraryEngines(ctx, run, t, recorders[0])
}

func readProcessCounters() processCounters { return processCounters{} }

func newPacer() (pacer, error) { return newTimerPacer(), nil }
