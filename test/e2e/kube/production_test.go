package kube

import (
	"context"
	"os/exec"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// A memory limit that kills the new Pods needs no peak to be judged, and the printed command brings the old one back.
func TestVerifySaysHowToUndo(t *testing.T) {
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "-start-mib=60"))
	verify := []string{"verify", "deploy/web", "-n", s.ns, "--prometheus-url", "http://" + s.prometheus(t)}
	if code, printed := s.run(t, verify...); code != 3 || !strings.Contains(printed, "no change to verify") {
		t.Fatalf("before a change: code %d\n%s", code, printed)
	}
	s.Kubectl(t, "-n", s.ns, "set", "resources", "deploy/web", "--limits=memory=32Mi")
	kube.Await(t, "a kill for memory", func(context.Context) bool {
		return strings.Contains(s.Kubectl(t, "-n", s.ns, "get", "pods", "-o", "jsonpath={.items[*].status.containerStatuses[*].lastState.terminated.reason}"), "OOMKilled")
	})
	code, printed := s.run(t, verify...)
	_, command, found := strings.Cut(printed, "To undo it: ")
	if code != 1 || !strings.HasPrefix(printed, "Undo: OOM kills") || !found {
		t.Fatalf("code %d\n%s", code, printed)
	}
	command, _, _ = strings.Cut(command, "\n")
	undo := exec.CommandContext(t.Context(), "sh", "-c", command)
	undo.Env = s.Environment()
	if out, err := undo.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	if limit := s.Kubectl(t, "-n", s.ns, "get", "deploy/web", "-o", "jsonpath={.spec.template.spec.containers[0].resources.limits.memory}"); limit != "128Mi" {
		t.Errorf("the limit is %s after %s", limit, command)
	}
}
