package production

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestVerifyFailsOnAHeapThatRunsOut(t *testing.T) {
	limit := func(gib scenarios.Bytes) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: gib * scenarios.GiB}}}
	}
	ranOut := runtimes.HeapLog{Pods: 2, Errors: []runtimes.HeapError{
		{Container: "app", Name: "java.lang.OutOfMemoryError", Lines: 84},
	}}
	for name, c := range map[string]struct {
		gib     scenarios.Bytes
		log     runtimes.HeapLog
		verdict Verdict
		says    []string
	}{
		"no error":    {1, runtimes.HeapLog{Pods: 2}, Holds, nil},
		"less memory": {1, ranOut, Undo, []string{"OutOfMemoryError 84 times", "Undo the change, and tune again"}},
		"more memory": {4, ranOut, Undo, []string{"old Pods logged it is not known", "raise the memory limit"}},
		"no log":      {1, runtimes.HeapLog{Pods: 2, Unread: "forbidden"}, Unknown, []string{"forbidden", "pods/log"}},

		"no log, and the same heap": {2, runtimes.HeapLog{Pods: 2, Unread: "forbidden"}, Holds, []string{"forbidden"}},

		"a rotated log": {1, runtimes.HeapLog{Pods: 2, Read: 80, Since: time.Unix(0, 0)}, Holds, []string{"80 lines"}},

		"many Pods": {1, runtimes.HeapLog{Pods: 20, Skipped: 5}, Holds, []string{"20 of 25 Pods"}},
	} {
		var v Verification
		change := runtimes.HeapChange{Before: limit(2), After: limit(c.gib), LogAfter: c.log}
		change.Following = []string{"app"}
		v.addHeapErrors(change)
		v.judge(findings{since: week, pods: Figure{After: new(2.0)}, peak: Figure{After: new(60.0)}})
		text := strings.Join(strings.Fields(v.Document().Text(nil)), " ")
		if v.Verdict != c.verdict {
			t.Errorf("%s: %s", name, text)
		}
		for _, part := range c.says {
			if !strings.Contains(text, part) {
				t.Errorf("%s lacks %q: %s", name, part, text)
			}
		}
	}
}
