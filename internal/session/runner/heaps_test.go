package runner

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestProgramsOfARun(t *testing.T) {
	script := &observer.Runtime{}
	jvm := func(ceiling scenarios.Bytes, options string) *observer.Runtime {
		return &observer.Runtime{Heap: &trial.Heap{Least: ceiling, Most: ceiling}, LastOptions: options}
	}
	series := func(container string, limit scenarios.Bytes, all ...*observer.Runtime) observer.Series {
		s := observer.Series{Target: observer.Target{Container: container}}
		for _, r := range all {
			s.Samples = append(s.Samples, observer.Sample{Runtime: r, MemoryLimit: &limit})
		}
		return s
	}
	earlier, w := runtimes.Readings{}, trial.Workload{Name: "web"}
	read := func(step trial.Step, started bool, all ...observer.Series) []trial.Program {
		return w.Observation(trial.Observation{Programs: programs(step, all, started, earlier)}).Programs
	}
	if got := read(trial.Step{}, false, series("web/app", 1000, nil, script)); got != nil {
		t.Errorf("before the runtime has started: %+v", got)
	}
	got := read(trial.Step{}, true, series("web/app", 1000, script, jvm(500, "-Xms1m"), nil, script), series("web/proxy", 10, script),
		series("web/unread", 10, nil), series("web/app", 1000, jvm(500, "")), series("other/app", 10, script))
	if len(got) != 2 || *got[0].Heap != (trial.Heap{Container: "app", Least: 500, Most: 500}) || got[1] != (trial.Program{Container: "proxy"}) {
		t.Fatalf("the first trial: %+v", got)
	}
	if got := read(trial.Step{}, true, series("web/app", 100, script)); got != nil {
		t.Errorf("a JVM that was killed at its start: %+v", got)
	}
	got = read(trial.Step{FullHeaps: []string{"web/app"}}, true, series("web/app", 600, jvm(300, "-Xms0")))
	if own := earlier["web/app"]; got[0].Heap.Share != 0.5 || own.LastOptions != "-Xms1m" || own.Heap.Container != "web/app" {
		t.Errorf("under another limit: %+v, %+v", got[0].Heap, own)
	}
}
