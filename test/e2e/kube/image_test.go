package kube

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// A build that is no release creates nothing until it has packed itself. After that a run needs no flag.
func TestOwnImage(t *testing.T) {
	tier.E2E(t)
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.write(t, file{Trials: 1, Start: "current"})
	args := []string{"tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--load-from", "job"}
	code, printed := s.run(t, args...)
	made := s.Kubectl(t, "-n", s.ns, "get", "jobs,leases", "-o", "name")
	if code != 3 || !strings.Contains(printed, "is not a release") || !strings.Contains(printed, "plimsoll image -o") || strings.TrimSpace(made) != "" {
		t.Fatalf("code %d, and it made %q\n%s", code, made, printed)
	}
	archive := filepath.Join(t.TempDir(), "plimsoll.tar")
	name, err := exec.CommandContext(t.Context(), built.Program(t, "cmd/plimsoll"), "image", "-o", archive).Output()
	if err != nil {
		t.Fatal(err)
	}
	s.LoadArchive(t, archive)
	_, printed = s.run(t, args...)
	if r := s.report(t, printed); !strings.Contains(printed, "image "+strings.TrimSpace(string(name))) ||
		!r.searchedOnce() || r.Trials[0].Observation.Load == nil || r.Trials[0].Observation.Load.From == nil {
		t.Errorf("no load came from a Pod with the image %s\n%s", name, printed)
	}
}

// The reader has its account, and the kubelet refuses it.
func TestAutoFallsBackToPrometheus(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.loadPlimsoll(t)
	grantReader(t, s.Clients, s.ns, false)
	s.write(t, file{Trials: 1, Start: "current"})
	prometheus := s.swiftly(t)
	_, printed := s.tune(t, append(prometheus, "--metrics", "auto", "--image", kube.PlimsollImage)...)
	r := s.report(t, printed)
	if !strings.Contains(printed, "metrics: Prometheus, because") || !r.searchedOnce() ||
		r.Trials[0].Observation.Containers[0].Source != "Prometheus" {
		t.Error(printed)
	}
}
