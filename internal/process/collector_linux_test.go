package process

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
)

var app = []string{"app"}

func optionsFor(changes runtimes.HeapChanges) []string {
	return []string{runtimes.FillVariable + "=" + changes.Options("app", runtimes.Program{}, scenarios.GiB)}
}

func (r *running) anonymous() scenarios.Bytes {
	kib, _ := strconv.Atoi(regexp.MustCompile(`RssAnon:\s*(\d+)`).FindStringSubmatch(content("/proc/" + r.pid + "/status"))[1])
	return scenarios.Bytes(kib) * scenarios.KiB
}

func TestLiveDataInAFullHeap(t *testing.T) {
	const held, ceiling = 60 * mib, 300 * mib
	const against = "-XX:+DisableExplicitGC -XX:+ExplicitGCInvokesConcurrent -XX:+PerfDisableSharedMem -XX:-UsePerfData -XX:+DisableAttachMechanism -XX:MarkSweepDeadRatio=20"
	classes := holder(t)
	for _, java := range javas(t) {
		for _, collector := range []string{"Serial", "G1", "Parallel", "Z"} {
			t.Run(filepath.Base(filepath.Dir(filepath.Dir(java)))+"/"+collector, func(t *testing.T) {
				r := start(t, optionsFor(runtimes.HeapChanges{Full: app, Collected: app}),
					append([]string{java, "-cp", classes}, strings.Fields(against+" -XX:+IgnoreUnrecognizedVMOptions -Xms16m -Xmx300m -XX:+Use"+collector+"GC Holder 60")...)...)
				first := r.runtime(scenarios.GiB)
				if first == nil || first.Heap == nil || first.Heap.Source != "the JVM's -Xmx300m" || !first.Heap.Fillable || first.LiveData != nil {
					t.Fatalf("before a collection: %+v", first)
				}
				var all []float64
				for range 6 {
					live := r.collect()
					if live == nil {
						t.Fatal("no live data")
					}
					if all = append(all, float64(*live*10/mib)/10); *live < held || *live > held+4*mib { // the JVM has objects of its own
						t.Errorf("%v are live, want %v", *live, held)
					}
				}
				anonymous := r.anonymous()
				t.Logf("live %v Mi, anonymous %dMi", all, anonymous/mib)
				if anonymous < ceiling && collector != "Z" { // whose heap is shared memory
					t.Errorf("the heap has shrunk")
				}
			})
		}
	}
}

func TestASkippedCollectionIsNotLiveData(t *testing.T) {
	r := start(t, optionsFor(runtimes.HeapChanges{Full: app, Collected: app}), "java", "-cp", holder(t), "-Xmx300m", "-XX:+UseSerialGC", "-Dcompress=true", "Holder", "60")
	r.runtime(scenarios.GiB)
	for range 30 {
		if live := r.collect(); live != nil && *live > 63*mib {
			t.Errorf("%v are live, want 61Mi", *live)
		}
	}
}

// Such a JVM shares no counters, and the file of options hides the ceiling of its heap.
func TestLiveDataOfAJVMWhoseUserHasNoName(t *testing.T) {
	const nameless = 54321
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	classes := holder(t)
	options := filepath.Join(classes, "options")
	err := errors.Join(os.Chmod(filepath.Dir(classes), 0o755), os.WriteFile(options, []byte("-Xmx99m"), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "java", "-cp", classes, "@"+options, "Holder", "20")
	cmd.Env = optionsFor(runtimes.HeapChanges{Collected: app})
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nameless, Gid: nameless}}
	r := run(t, cmd, "ready")
	if got := r.runtime(scenarios.GiB); got == nil || got.Heap == nil || !got.Heap.Assumed || !got.Heap.Fillable {
		t.Fatalf("the runtime is %+v", got)
	}
	if live := r.collect(); live == nil || *live < 20*mib || *live > 24*mib {
		t.Errorf("%v are live, want 20Mi", live)
	}
}

// A serial collector that is not recognised gets a memory request for its whole heap, at four times the usage.
func TestTheCollectorOfAJVMWithoutCounters(t *testing.T) {
	classes := holder(t)
	for collector, isLean := range map[string]bool{"Serial": true, "G1": false, "Parallel": false, "Z": false} {
		t.Run(collector, func(t *testing.T) {
			chosen := "-XX:+Use" + collector + "GC"
			r := start(t, nil, "java", "-cp", classes, "-Xmx99m", "-XX:-UsePerfData", chosen, "Holder", "1")
			if got := r.runtime(scenarios.GiB); got == nil || got.Heap == nil || got.Heap.Lean != isLean {
				t.Errorf("the runtime is %+v", got)
			}
		})
	}
}

func TestOnlyAMarkedJVMIsMadeToCollect(t *testing.T) {
	r := start(t, optionsFor(runtimes.HeapChanges{Full: app}), "java", "-cp", holder(t), "-Xmx64m", "-XX:+StartAttachListener", "Holder", "1")
	if r.runtime(0); r.collect() != nil {
		t.Error("it was")
	}
}
