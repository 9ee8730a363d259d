package local

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// heapServer is Ready only if its own options have arrived, and its ceiling is near the argument, in MiB.
const heapServer = `public class Heap {
    public static void main(String[] args) throws Exception {
        double ratio = (Runtime.getRuntime().maxMemory() >> 20) / Double.parseDouble(args[0]);
        if (ratio < 0.9 || ratio > 1.02 || System.getProperty("own") == null) throw new Error("ratio " + ratio);
        com.sun.net.httpserver.HttpServer s = com.sun.net.httpserver.HttpServer.create(
            new java.net.InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 8);
        s.createContext("/", e -> { e.sendResponseHeaders(200, -1); e.close(); });
        s.start();
    }
}`

// heapOf waits until the running process has been read.
func heapOf(t *testing.T, l *Local) trial.Heap {
	for read, end := TrialReader(), time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if s, _ := read(l.Instances()[0].Target); s.Runtime != nil && s.Runtime.Heap != nil {
			return *s.Runtime.Heap
		}
	}
	t.Fatal("no heap was read")
	return trial.Heap{}
}

func TestAJVMStartsWithAFullHeap(t *testing.T) {
	tier.Integration(t)
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("needs java and javac")
	}
	dir := t.TempDir()
	source := filepath.Join(dir, "Heap.java")
	if err := os.WriteFile(source, []byte(heapServer), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "javac", source).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	const limit, ceiling = 800 * scenarios.MiB, 200 * scenarios.MiB
	for _, flags := range []string{"", "-Xms16m -Xmx200m -XX:+UseG1GC", "-XX:MaxRAMPercentage=25.0 -XX:+UseSerialGC"} {
		t.Run(flags, func(t *testing.T) {
			file := demo()
			c := &file.Workload.Containers[0]
			c.Command, c.Directory = strings.Fields("java "+flags+" Heap 200"), dir
			c.Env = []scenarios.Variable{{Name: "_JAVA_OPTIONS", Value: scenarios.NewSecret("-Down=1")}}
			l := open(t, file)
			if heaps := l.Heaps(); len(heaps) != 1 || heaps[0].Ceiling(limit) != ceiling {
				t.Errorf("heaps %+v", heaps)
			}
			for _, full := range [][]string{{"app"}, nil} {
				if err := l.ChangeHeaps(runtimes.HeapChanges{Full: full}); err != nil {
					t.Fatal(err)
				}
				if restarted, err := l.Apply(t.Context(), limits(0, limit), false); err != nil || !restarted {
					t.Fatalf("full heaps %v: restarted %v, %v", full, restarted, err)
				}
				if _, ready, err := l.AwaitReady(t.Context()); err != nil || !ready {
					t.Fatalf("full heaps %v: not Ready: %v, %+v", full, err, l.Exits())
				}
				if h := heapOf(t, l); h.Ceiling(limit) != ceiling || !h.Fillable || (h.Share == 0) != strings.Contains(flags, "-Xmx") {
					t.Errorf("full heaps %v: the process has %+v", full, h)
				}
				anon := *sample(t, l).Anon
				t.Logf("full heaps %v: %dMi", full, anon/scenarios.MiB)
				if anon > ceiling != (full != nil) {
					t.Errorf("that does not fit a heap of %dMi", ceiling/scenarios.MiB)
				}
			}
		})
	}
}
