package e2e

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The service of check.yaml has 600m and needs 2.6 ms for each hit, so it breaks below 231 hits/s.
func TestCapacity(t *testing.T) {
	tier.E2E(t)
	f := newFolder(t, "check.yaml")
	code, printed := finish(t, f.plimsoll(t.Context(), "reports", "capacity", "--yes", "--rate", "100/s", "--max-rate", "1000/s", "--peak", "1000/s"))
	if code == 3 && tier.Busy(printed) {
		tier.SkipBusy(t, printed)
	}
	if code != 0 {
		t.Errorf("exit code %d\n%s", code, printed)
	}
	contains(t, printed, "One Pod handles ", "it runs out of CPU", "A peak of 1000/s needs ")
	if strings.Contains(printed, "at least") {
		t.Errorf("it did not break:\n%s", printed)
	}
}
