package process

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Holder keeps 40Mi alive, and makes garbage of it all the time.
func TestTheCountersOfARunningJVMCoverItsLiveData(t *testing.T) {
	classes := holder(t)
	for _, java := range javas(t) {
		for _, collector := range []string{"Serial", "Parallel", "G1"} {
			t.Run(filepath.Base(filepath.Dir(filepath.Dir(java)))+"/"+collector, func(t *testing.T) {
				r := start(t, nil, java, "-XX:+Use"+collector+"GC", "-Xms400m", "-Xmx400m", "-Xmn40m",
					"-cp", classes, "Holder", "40")
				files := CountersFiles(content("/proc/" + r.pid + "/maps"))
				if len(files) != 1 {
					t.Fatalf("files of counters: %q", files)
				}
				h := awaitCollection(t, files[0])
				if h.Data < int64(40*mib) || h.Size < int64(380*mib) || h.Size > int64(401*mib) {
					t.Errorf("%dMi of data in a heap of %dMi", h.Data>>20, h.Size>>20)
				}
				// It has touched its young generation and its data, and little more of the 400Mi.
				smaps, err := os.ReadFile("/proc/" + r.pid + "/smaps")
				touched, _ := HeapIn(content(files[0]), string(smaps), time.Now())
				if err != nil || touched.Size < int64(60*mib) || touched.Size > int64(350*mib) {
					t.Errorf("%dMi of the heap count as touched: %v", touched.Size>>20, err)
				}
			})
		}
	}
}

// awaitCollection returns the heap after the second collection since now, so that one has seen all that Holder made.
func awaitCollection(t *testing.T, path string) Heap {
	const young = "sun.gc.collector.0.invocations"
	before := parseCounters(content(path)).numbers[young]
	for began := time.Now(); time.Since(began) < 2*time.Minute; time.Sleep(20 * time.Millisecond) {
		file := content(path)
		h, known := HeapIn(file, "", time.Now())
		if known && h.Data < h.Size && parseCounters(file).numbers[young] >= before+2 {
			return h
		}
	}
	t.Fatal("the counters never showed less data than the whole heap")
	return Heap{}
}
