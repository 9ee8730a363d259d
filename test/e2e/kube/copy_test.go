package kube

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// withService makes the workload serve live traffic.
const withService = "\n---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}\n"

// onCopy runs a short search of the object on a copy.
func (s site) onCopy(t *testing.T, args ...string) (code int, printed string) {
	t.Helper()
	s.write(t, file{Trials: 1, Start: "current", Replicas: 2})
	return s.run(t, append([]string{"tune", s.object, "-f", "scenarios.yaml", "--yes"}, args...)...)
}

// Every kind of workload is tested on a copy, which fits beside it although a second one like it would not; nothing is left of it.
func TestCopies(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for _, c := range []struct {
		name, object, manifests string
		play                    func(c *kube.Cluster, t *testing.T, namespace string)
	}{
		{"large deployment", "deploy/web", strings.NewReplacer("cpu: 100m", "cpu: 1100m", `cpu: "1"`, `cpu: "2"`, "replicas: 2", "replicas: 1").Replace(workloadOf("Deployment", "")), nil},
		{"stateful set", "sts/web", workloadOf("StatefulSet", ""), nil},
		{"daemon set", "ds/web", workloadOf("DaemonSet", ""), nil},
		{"rollout", "rollout/web", workloadOf("Rollout", ""), (*kube.Cluster).PlayRollouts},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newUnreadySite(t, c.object, c.manifests+withService)
			if c.play != nil {
				c.play(s.Cluster, t, s.ns)
			}
			s.awaitReady(t)
			before := s.snapshot(t)
			code, printed := s.onCopy(t, "--allow", "stateful")
			if r := s.shortSearch(t, 1, code, printed); r.Trials[0].Observation.Load == nil {
				t.Error("the trial had no load")
			}
			if c.name == "large deployment" && !strings.Contains(printed, "no node has room for the CPU request") {
				t.Errorf("two Pods fit: the test tests nothing\n%s", printed)
			}
			s.unchanged(t, before, printed)
			if left := s.Kubectl(t, "-n", s.ns, "get", "deploy", "-l", "plimsoll.dev/copy", "-o", "name") + s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "plimsoll.dev/copy", "-o", "name"); left != "" {
				t.Errorf("left: %s", left)
			}
		})
	}
}

// What is refused is refused before anything is created, with the reason.
func TestRefusedOnCopy(t *testing.T) {
	tier.Integration(t)
	t.Parallel()
	for _, c := range []struct{ name, manifests, says string }{
		{"a consumer", workloadOf("Deployment", ""), "--allow consumer"},
		{"not Ready", workloadOf("Deployment", "-never-ready") + withService, "deploy/web is not Ready: 0 of 2 Pods are"},
		{"a port of the node", strings.Replace(workloadOf("Deployment", ""), "containerPort: 8080", "containerPort: 8080, hostPort: 18080", 1) + withService, "--live"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newUnreadySite(t, "deploy/web", c.manifests)
			if c.name == "a consumer" {
				s.awaitReady(t)
			}
			code, printed := s.onCopy(t)
			if (code != 2 && code != 3) || !strings.Contains(printed, c.says) {
				t.Errorf("code %d, want a refusal with %q:\n%s", code, c.says, printed)
			}
			if left := s.Kubectl(t, "-n", s.ns, "get", "deploy", "-l", "plimsoll.dev/copy", "-o", "name"); left != "" {
				t.Errorf("it made %s", left)
			}
		})
	}
}

// A named object needs no file: one is written, and used the next time. Nothing but a plan is wanted here.
func TestFileIsWrittenOnce(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	path := filepath.Join(s.dir, "web.plimsoll.yaml")
	code, printed := s.run(t, "check", "deploy/web", "-n", s.ns, "--dry-run=server")
	if _, err := os.Stat(path); code != 0 || err == nil || !strings.Contains(printed, "GET /ready, at up to 50/s") {
		t.Errorf("dry run: code %d, and no file is wanted (%v):\n%s", code, err, printed)
	}
	if code, printed := s.run(t, "init", "deploy/web", "-n", s.ns, "-o", path); code != 0 {
		t.Fatalf("init: code %d:\n%s", code, printed)
	}
	code, printed = s.run(t, "check", "deploy/web", "-n", s.ns, "--dry-run=server", "--path", "/eat", "--rate", "8/s")
	replaced := strings.Contains(printed, "--path replaces its requests")
	if code != 0 || !replaced || !strings.Contains(printed, "GET /eat, at up to 4/s") {
		t.Errorf("the second time: code %d:\n%s", code, printed)
	}
}
