package kube

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestTuneHonoursTheOwners(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := oracleService(t, "pushgateway", "/-/ready")
	tune := s.tuneCopy(t, "/orders", "/-/healthy", "64Mi", "1Gi")
	s.Kubectl(t, "annotate", "namespace", s.ns, "plimsoll.dev/skip=true")
	if code, printed := s.run(t, tune...); code != 2 || !strings.Contains(printed, "plimsoll.dev/skip on namespace") {
		t.Fatalf("exit code %d:\n%s", code, printed)
	}
	s.Kubectl(t, "-n", s.ns, "annotate", s.object, "plimsoll.dev/skip=false", "plimsoll.dev/min-requests=memory=200Mi")
	if got := s.confirmed(t, tune...).Result.Settings[0]; got.MemoryRequest != 200*scenarios.MiB {
		t.Errorf("%+v", got)
	}
}

func TestApplyHonoursTheOwners(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.found(t, 90, func(*reports.Run) {})
	s.Kubectl(t, "annotate", "namespace", s.ns, "plimsoll.dev/min-requests=cpu=80m")
	s.apply(t, 3, "asks for 80m", "--yes")
	s.Kubectl(t, "-n", s.ns, "annotate", s.object, "plimsoll.dev/skip=maybe")
	s.apply(t, 2, "plimsoll.dev/skip on Deployment web", "--yes")
}
