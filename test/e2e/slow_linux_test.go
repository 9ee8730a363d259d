package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// If no limit explains a failure, the result says whether the service waits for another one or for itself.
func TestWhatASlowServiceWaitsFor(t *testing.T) {
	tier.E2E(t)
	for what, want := range map[string]string{
		"-lock, 20ms": "no limit explains it (a lock, a pool or a disk",
		`-calls, "http://127.0.0.2:${PORT}/work"`: "no limit explains it (it waits for 127.0.0.2:",
	} {
		t.Run(strings.Fields(what)[0], func(t *testing.T) {
			f := newFolder(t, "slow.yaml")
			file := filepath.Join(string(f), "scenarios.yaml")
			text, err := os.ReadFile(file)
			if err == nil {
				err = os.WriteFile(file, []byte(strings.Replace(string(text), "WHAT", what, 1)), 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
			code, printed := finish(t, f.plimsoll(t.Context(), "reports", "tune"))
			if code == 3 && tier.Busy(printed) {
				tier.SkipBusy(t, printed)
			}
			contains(t, printed, want)
		})
	}
}
