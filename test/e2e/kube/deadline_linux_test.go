package kube

import (
	"context"
	"strings"
	"syscall"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// A run whose machine sleeps loses its copy, and its load in another namespace, as a killed one does. When it wakes up, it says so.
func TestSleepingRun(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	s := newSite(t, "deploy/web", small()+withService).asEditor(t)
	loads := s
	loads.ns = s.Namespace(t, nil)
	loads.asEditor(t)
	s.loadPlimsoll(t)
	s.write(t, file{Trials: 3, Start: "current", Rate: 2, Replicas: 2, SLOs: "[restarts <= 0]"})
	before := s.snapshot(t)
	cmd, out := s.command(t, append([]string{"tune", "deploy/web", "-f", "scenarios.yaml", "--yes", "--load-from", "job", "--load-namespace", loads.ns,
		"--image", kube.PlimsollImage}, s.smallAgents(t)...)...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "the Pod of the copy", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "plimsoll.dev/copy", "-o", "name") != ""
	})
	if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	left := func() string {
		return s.leftOfRuns(t) + loads.leftOfRuns(t) + s.Kubectl(t, "-n", loads.ns, "get", "leases", "-o", "name")
	}
	kube.Await(t, "the end of all that the run made", func(context.Context) bool { return left() == "" })
	if err := cmd.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // its code is looked at
	if code := cmd.ProcessState.ExitCode(); code != 3 || !strings.Contains(out.String(), "the deadline Job of this run expired") {
		t.Errorf("code %d, want 3 and the cause:\n%s", code, out)
	}
	t.Log(out)
	kube.Await(t, "the end of what it made when it woke up", func(context.Context) bool { return left() == "" })
	s.unchanged(t, before, out.String())
}
