package kube

import (
	"net/http"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The demo service has neither an access log nor metrics.
func TestNothingToLearn(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")).asEditor(t)
	code, printed := s.run(t, "tune", "deploy/web", "-n", s.ns, "--dry-run", "server")
	for _, part := range []string{"--path", "logs: ", "/metrics: no metric", "Prometheus: "} {
		if code != 0 || !strings.Contains(printed, part) {
			t.Errorf("exit code %d, and no %q in\n%s", code, part, printed)
		}
	}
}

func TestAServiceIsReachedThroughAPortForward(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.Apply(t, s.ns, "{apiVersion: v1, kind: Service, metadata: {name: front}, spec: {selector: {app: web}, ports: [{port: 9090, targetPort: 8080}]}}")
	flags := kubernetes.Flags()
	flags.KubeConfig = &s.Kubeconfig
	client := http.Client{Transport: kubernetes.Services(flags)}
	for address, works := range map[string]bool{"front." + s.ns + ":9090": true, "front." + s.ns: true, "front." + s.ns + ":1": false, "back." + s.ns: false} {
		reply, err := client.Get("http://" + address + "/ready")
		if err == nil {
			err = reply.Body.Close()
		}
		if (err == nil && reply.StatusCode == http.StatusOK) != works {
			t.Errorf("%s: %v", address, err)
		}
	}
}
