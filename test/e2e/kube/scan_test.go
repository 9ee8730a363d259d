package kube

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

func TestScanRunsCatOnlyIfAsked(t *testing.T) {
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "-start-mib=30")).asEditor(t)
	s.aged = s.Aged(t, 48*time.Hour)
	proposal := func(flags ...string) trial.Proposal {
		code, printed := s.run(t, append([]string{"scan", "-n", s.ns, "-o", "json"}, flags...)...)
		all, err := reports.ReadScan([]byte(printed))
		if code != 0 || err != nil || len(all) != 1 {
			t.Fatalf("exit code %d, %v:\n%s", code, err, printed)
		}
		return all[0]
	}
	if p := proposal(); !strings.Contains(p.Missing, "--exec") || len(p.Changed()) > 0 {
		t.Errorf("without evidence: %+v", p)
	}
	p := proposal("--exec")
	if c := p.Settings()[0]; c.MemoryLimit < 36<<20 || c.MemoryLimit > 100<<20 || c.CPURequest != 100 {
		t.Errorf("a peak of 30Mi, and no history of CPU: %+v", p)
	}
}
