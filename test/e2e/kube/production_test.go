package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// A memory limit that kills the new Pods needs no peak to be judged, and the printed command brings the old one back.
func TestVerifySaysHowToUndo(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "-start-mib=60"))
	verify := []string{"verify", "deploy/web", "-n", s.ns, "--prometheus-url", "http://" + s.prometheus(t)}
	if code, printed := s.run(t, verify...); code != 3 || !strings.Contains(printed, "no change to verify") {
		t.Fatalf("before a change: code %d\n%s", code, printed)
	}
	if code, printed := s.run(t, verify[:4]...); code != 2 || !strings.Contains(printed, "none is among the Services") {
		t.Errorf("without --prometheus-url: code %d\n%s", code, printed)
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

// Kubernetes keeps no revision from before the change, so only the commit tells of it.
func TestVerifyFindsAChangeInGit(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "-start-mib=60"))
	s.script(t, "git init -q && git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty "+
		"-m 'Plimsoll-Workload: "+s.ns+"/Deployment/web in web.yaml' "+
		"-m 'Plimsoll-Value: app memory limit 134217728 33554432 production'")
	old := s.Kubectl(t, "-n", s.ns, "get", "replicasets", "-o", "name")
	s.Kubectl(t, "-n", s.ns, "set", "resources", "deploy/web", "--limits=memory=32Mi")
	s.Kubectl(t, "-n", s.ns, "delete", strings.TrimSpace(old))
	kube.Await(t, "a kill for memory", func(context.Context) bool {
		return strings.Contains(s.Kubectl(t, "-n", s.ns, "get", "pods", "-o", "jsonpath={..lastState}"), "OOMKilled")
	})
	code, printed := s.run(t, "verify", "--all", "-n", s.ns, "--prometheus-url", "http://"+s.prometheus(t))
	if code != 1 || !strings.Contains(printed, "git revert") || !strings.Contains(printed, "is judged only from") {
		t.Errorf("code %d\n%s", code, printed)
	}
}

// The new Pod finds no node, so the old ones serve on.
func TestVerifyKnowsNothingOfAStuckRollout(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.Kubectl(t, "-n", s.ns, "set", "resources", "deploy/web", "--requests=cpu=900", "--limits=cpu=900")
	kube.Await(t, "a Pod without a node", func(context.Context) bool {
		return strings.Contains(s.Kubectl(t, "-n", s.ns, "get", "pods", "-o", "jsonpath={.items[*].status.conditions[*].reason}"), "Unschedulable")
	})
	code, printed := s.run(t, "verify", "deploy/web", "-n", s.ns, "--prometheus-url", "http://"+s.prometheus(t), "--since", "1s")
	if code != 3 || !strings.HasPrefix(printed, "Not known: the rollout has not ended") || !strings.Contains(printed, "Unschedulable") || strings.Contains(printed, "a month") {
		t.Errorf("code %d\n%s", code, printed)
	}
}

const throughTraefik = `
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{name: www, port: 80, targetPort: 8080}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: front}
spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: www}}}}]}}]}
`

// installTraefik returns the path of Traefik, which it installs from conda-forge if the PATH has none.
func installTraefik(t *testing.T) string {
	t.Helper()
	if program, err := exec.LookPath("traefik"); err == nil {
		return program
	}
	install := exec.CommandContext(t.Context(), "test/oracle/starters/traefik/install.sh")
	install.Dir = "../../.."
	if out, err := install.CombinedOutput(); err != nil {
		t.Skipf("no Traefik: %s", out)
	}
	return "../../../.cache/oracle/app-traefik/bin/traefik"
}

// The real Traefik serves an Ingress. Only its metrics count the requests of the workload.
func TestVerifyWithTraefik(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	program := installTraefik(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+throughTraefik)
	if s.Machine == "" {
		t.Skip("Pods can be reached only on a cluster of ours")
	}
	front, metrics := kube.FreeAddress(t), kube.FreeAddress(t)
	traefik := exec.CommandContext(t.Context(), program, "--providers.kubernetesingress.namespaces="+s.ns, "--entrypoints.web.address="+front,
		"--entrypoints.metrics.address="+metrics, "--metrics.prometheus.entrypoint=metrics", "--global.checknewversion=false")
	traefik.Env = s.Environment()
	if err := traefik.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = traefik.Wait() }) // the end of the test kills it
	address := kube.StartPrometheus(t, fmt.Sprintf("scrape_configs: [{job_name: traefik, scrape_interval: 1s, static_configs: [{targets: [%q]}]}]", metrics))
	s.Kubectl(t, "-n", s.ns, "set", "resources", "deploy/web", "--limits=memory=100Mi")
	s.awaitReady(t)
	if code, printed := s.run(t, "init", "deploy/web", "-n", s.ns, "-o", "web.plimsoll.yaml"); code != 0 {
		t.Fatalf("code %d\n%s", code, printed)
	}
	var v production.Verification
	judged := func(name string) bool {
		return slices.ContainsFunc(v.Figures, func(f production.Figure) bool {
			return strings.HasPrefix(f.Name, name) && f.After != nil && f.Needs == ""
		})
	}
	for deadline := time.Now().Add(5 * time.Minute); !judged("p99") || !judged("errors"); {
		// The decoder would keep the "needs" of an earlier answer.
		v = production.Verification{}
		_ = exec.CommandContext(t.Context(), built.Program(t, "cmd/plimsoll"), "load", "http://"+front+"/", "--rate", "20/s", "--report-dir", t.TempDir()).Run() // Traefik may still be starting
		_, printed := s.run(t, "verify", "deploy/web", "-n", s.ns, "--prometheus-url", "http://"+address, "-o", "json")
		if err := json.NewDecoder(strings.NewReader(printed)).Decode(&v); err != nil || time.Now().After(deadline) {
			t.Fatalf("%v\n%s", err, printed)
		}
	}
	if v.Source != "Traefik" || v.SchemaVersion != 1 {
		t.Errorf("%+v", v)
	}
}
