package kube

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// proposal is what scan gives the only workload of the site, whose Pods look two days old.
func (s site) proposal(t *testing.T, flags ...string) trial.Proposal {
	t.Helper()
	s.aged = s.Aged(t, 48*time.Hour)
	code, printed := s.run(t, append([]string{"scan", "-n", s.ns, "-o", "json"}, flags...)...)
	all, err := reports.ReadScan([]byte(printed))
	if code != 0 || err != nil || len(all) != 1 {
		t.Fatalf("exit code %d, %v:\n%s", code, err, printed)
	}
	return all[0]
}

func TestScanRunsCatOnlyIfAsked(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := oracleService(t, "pushgateway", "/-/ready")
	s.Kubectl(t, "-n", s.ns, "exec", s.object, "--", "bash", "-c", `printf -v held '%52428800s' ''`)
	if p := s.proposal(t); !strings.Contains(p.Missing, "--exec") || len(p.Changed()) > 0 {
		t.Errorf("without evidence: %+v", p)
	}
	p := s.proposal(t, "--exec", "--memory-limit", "lowest")
	if c := p.Settings()[0]; c.MemoryLimit < 128<<20 || c.MemoryLimit > 512<<20 || c.CPURequest != 50 {
		t.Errorf("want a limit that follows a peak of over 50Mi, and the CPU of today: %+v", p)
	}
}

func TestScanSaysThatAnImageHasNoCat(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")).asEditor(t)
	if p := s.proposal(t, "--exec"); !strings.Contains(p.Missing, "has no cat") || len(p.Changed()) > 0 {
		t.Errorf("%+v", p)
	}
}
