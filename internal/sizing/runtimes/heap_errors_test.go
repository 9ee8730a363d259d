package runtimes

import (
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestHeapErrorIn(t *testing.T) {
	for want, lines := range map[string][]string{
		"java.lang.OutOfMemoryError": {
			`Exception in thread "http-nio-8080-exec-3" java.lang.OutOfMemoryError: Java heap space`,
			"\tjava.lang.OutOfMemoryError: GC overhead limit exceeded",
			"Caused by: java.lang.OutOfMemoryError\r",
			`Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "main"`,
			`{"level":"ERROR","error.type":"java.lang.OutOfMemoryError"}`,
			`{"stack":"java.lang.OutOfMemoryError\n\tat shop.Cart.add(Cart.java:7)"}`,
		},
		"JavaScript heap out of memory": {
			"FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory",
		},
		"ERR_WORKER_OUT_OF_MEMORY": {
			"Error [ERR_WORKER_OUT_OF_MEMORY]: Worker terminated due to reaching memory limit",
		},
		"System.OutOfMemoryException": {
			"      System.OutOfMemoryException: Exception of type 'System.OutOfMemoryException' was thrown.",
			"Out of memory.",
		},
		"": {
			"Picked up _JAVA_OPTIONS: -XX:+ExitOnOutOfMemoryError -XX:AbortVMOnException=java.lang.OutOfMemoryError",
			"[0.011s][info][class,load] java.lang.OutOfMemoryError source: shared objects file",
			`10.0.0.7 "GET /search?q=java.lang.OutOfMemoryError:+heap HTTP/1.1" 200`,
			`{"path":"/wiki/java.lang.OutOfMemoryError","status":200}`,
			"the upstream said: Out of memory.",
		},
	} {
		for _, line := range lines {
			if got := HeapErrorIn(line); got != want {
				t.Errorf("%s: got %q, want %q", line, got, want)
			}
		}
	}
}

func FuzzHeapErrorIn(f *testing.F) {
	f.Add("secret java.lang.OutOfMemoryError: secret")
	f.Fuzz(func(t *testing.T, line string) {
		if name := HeapErrorIn(line); name != "" && !slices.Contains(heapErrors, name) {
			t.Errorf("%q is text of the log", name)
		}
	})
}

func TestWhoIsToBlameForAHeapError(t *testing.T) {
	limit := func(mib scenarios.Bytes) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: mib * scenarios.MiB}}}
	}
	logged := HeapLog{Pods: 2, Errors: []HeapError{{"app", heapErrors[0], 3}}}
	for name, c := range map[string]struct {
		mibBefore scenarios.Bytes
		before    HeapLog
		blamed    bool
		says      string
	}{
		"a new error":               {256, HeapLog{Pods: 1}, true, "3 times (the old Pods did not log it)"},
		"an old one, less memory":   {1024, logged, true, "logged it too, 3 times"},
		"an old one, a first limit": {0, logged, true, "logged it too"},
		"an old one, more memory":   {256, logged, false, "logged it too"},
		"the old Pods are gone":     {1024, HeapLog{}, true, "is not known"},
		"their logs can't be read":  {1024, HeapLog{Pods: 1, Unread: "forbidden"}, true, "is not known"},
	} {
		change := HeapChange{Before: limit(c.mibBefore), After: limit(512), LogBefore: c.before, LogAfter: logged}
		if change.Blamed() != c.blamed || !strings.Contains(change.Text(), c.says) {
			t.Errorf("%s: blamed %v: %s", name, change.Blamed(), change.Text())
		}
	}
}
