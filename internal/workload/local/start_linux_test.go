package local

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// startWith runs a trial of a role that reads a file three times as large as its memory limit before it listens.
func startWith(t *testing.T, role string) (o trial.Observation, v trial.Verdict, took time.Duration) {
	t.Helper()
	const limit = 64 * scenarios.MiB // room for the test binary, with the race detector too
	file := as(role)
	path := filepath.Join(t.TempDir(), "data")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var where unix.Statfs_t
	if err := unix.Statfs(path, &where); err != nil || where.Type == unix.TMPFS_MAGIC {
		t.Skipf("files live in memory here (%v): set TMPDIR to a folder on a disk", err)
	}
	if err := os.Truncate(path, int64(3*limit)); err != nil {
		t.Fatal(err)
	}
	c := &file.Workload.Containers[0]
	c.Env = append(c.Env, scenarios.Variable{Name: "FILE", Value: scenarios.NewSecret(path)})
	file.Traffic = scenarios.Traffic{Protocol: scenarios.HTTP1, Timeout: time.Second, MaxInFlight: 10, Hits: []scenarios.Hit{{Name: "any", Method: "GET", Path: "/", Weight: 1}}}
	file.Scenarios = []scenarios.Scenario{{Name: "short", Stages: []scenarios.Stage{{From: 10, To: 10, For: time.Second}}}}
	l := open(t, file)
	r := runner.Runner{
		Workload: l, File: file, Goal: trial.NewGoal(file), Load: loadgen.Run,
		Watch: func(targets func() []observer.Target) runner.Watching {
			read := func(t observer.Target) (observer.Sample, error) { return cgroup.Read(t.Cgroup) }
			return observer.Start(targets(), read)
		},
	}
	step := trial.Step{Purpose: trial.Probe, Settings: limits(500, limit), Scenario: "short", Fresh: true}
	began := time.Now()
	o, err := r.RunTrial(t.Context(), step)
	if err != nil {
		t.Fatal(err)
	}
	took = time.Since(began)
	v = trial.Judge(r.Goal, step, o)
	t.Logf("%s: after %v %s: %s; %d pages read back", role, took, v.Judgement, v.Why, *sample(t, l).Refaults)
	if peak := *o.Containers[0].MemoryPeak; peak < limit*98/100 {
		t.Errorf("it held %d bytes at most: its limit was not in the way", peak)
	}
	return o, v, took
}

func TestStarvedStartEndsEarly(t *testing.T) {
	o, v, took := startWith(t, "reread")
	if !o.NeverReady || o.Stopped == "" || took < trial.StartSpan || took > trial.StartSpan+5*time.Second {
		t.Errorf("never Ready %v, stopped %q after %v", o.NeverReady, o.Stopped, took)
	}
	if o.Window > took || o.Window < took-time.Second {
		t.Errorf("a window of %v in a trial of %v", o.Window, took)
	}
	if v.Judgement != trial.Fail || v.Mode != trial.Thrashing || v.Culprit == nil || *v.Culprit != (trial.Limit{Container: "app", Resource: trial.Memory}) {
		t.Errorf("verdict %+v", v)
	}
}

// Files that are read once fill the memory limit as well, and the kernel takes their pages away, but nobody misses them.
func TestSlowStartThatReadsOnceIsLeftAlone(t *testing.T) {
	o, _, _ := startWith(t, "readonce")
	if o.NeverReady || o.Stopped != "" || o.Startup == nil || *o.Startup < trial.StartSpan {
		t.Errorf("never Ready %v, stopped %q, Ready after %v", o.NeverReady, o.Stopped, o.Startup)
	}
}
