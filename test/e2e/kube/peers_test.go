package kube

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const callerOf = `
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec: {replicas: 1, selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}}, spec: {terminationGracePeriodSeconds: 1, containers: [{
  name: app, image: ` + kube.PlimsollImage + `, args: [agent, demo, -host, 0.0.0.0, -start-cpu, "0", -cpu-per-hit, 1ms, -cache, 8MiB, %[2]s],
  env: [{name: PORT, value: "8080"}], ports: [{containerPort: 8080}], readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1},
  resources: {requests: {cpu: 100m}, limits: {cpu: "1", memory: 256Mi}}}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s}
spec: {selector: {app: %[1]s}, ports: [{port: 80, targetPort: 8080}]}
`

// A copy that waits for another service says so: its sidecar sees the connections, or else an ephemeral container. Either is gone with the copy.
// The test runs alone: on a full node the copy gets a small CPU request, and a missed SLO then proves nothing.
func TestCopyNamesItsDependency(t *testing.T) {
	tier.E2E(t)
	t.Run("sidecar", func(t *testing.T) { namesItsDependency(t, "sidecar", 15*time.Second) })
	t.Run("reader", func(t *testing.T) { namesItsDependency(t, "reader", 45*time.Second) })
}

func namesItsDependency(t *testing.T, source string, judged time.Duration) {
	s := newUnreadySite(t, "deploy/web", fmt.Sprintf(callerOf, "db", "-lock, 50ms")+fmt.Sprintf(callerOf, "web", "-calls, http://$(DB_SERVICE_HOST)/work"))
	s.loadPlimsoll(t)
	s.awaitReady(t)
	s.Kubectl(t, "-n", s.ns, "rollout", "status", "deploy/db", "--timeout=90s")
	s.awaitAnswer(t, "web", "/work")
	s.write(t, file{Trials: 4, Hit: "/work", Rate: 40, Warmup: 3 * time.Second, For: judged, Start: "ample",
		Tuning: "bounds: {cpu: {min: 50m, max: 1}, memory: {min: 64Mi, max: 256Mi}}"})
	grantReader(t, s.Clients, s.ns, true)
	before := s.snapshot(t)
	code, printed := s.run(t, "tune", "deploy/web", "-f", "scenarios.yaml", "--yes", "--load-from", "here", "--metrics", source, "--image", kube.PlimsollImage)
	if !strings.Contains(printed, "it waits for db:80") {
		t.Errorf("code %d, and the dependency is not named:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
}

// awaitAnswer waits until a request to the Service succeeds. kube-proxy routes to its dependencies only a moment after they are Ready.
func (s site) awaitAnswer(t *testing.T, service, path string) {
	t.Helper()
	kube.Await(t, "an answer from "+service, func(ctx context.Context) bool {
		_, err := s.Clients.CoreV1().Services(s.ns).ProxyGet("", service, "80", path, nil).DoRaw(ctx)
		return err == nil
	})
}
