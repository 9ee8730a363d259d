package kube

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// compliantWeb passes testdata/kyverno.yaml.
const compliantWeb = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {cost-center: "42"}}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: web}}
  template:
    metadata: {labels: {app.kubernetes.io/name: web, team: shop}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: app
        image: ` + kube.DemoImage + `
        args: [-host=0.0.0.0, -cache=8MiB]
        env: [{name: PORT, value: "8080"}]
        ports: [{containerPort: 8080}]
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
        livenessProbe: {httpGet: {path: /healthz, port: 8080}, timeoutSeconds: 5}
        resources: {requests: {cpu: 300m, memory: 256Mi}, limits: {cpu: "1", memory: 512Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app.kubernetes.io/name: web}, ports: [{port: 80, targetPort: 8080}]}
`

// underKyverno is a namespace in which Kyverno enforces its policies, for a user with the role edit.
func underKyverno(t *testing.T) site {
	t.Helper()
	s := newUnreadySite(t, "deploy/web", "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}").asEditor(t)
	s.Demo(t)
	s.Hitter(t)
	s.loadPlimsoll(t)
	s.Kyverno(t, s.ns)
	policies, err := os.ReadFile("testdata/kyverno.yaml")
	must(t, err)
	s.Apply(t, s.ns, string(policies))
	kube.Await(t, "the policies", func(context.Context) bool {
		_, printed := s.run(t, "preflight", "-n", s.ns, "--image", kube.PlimsollImage)
		return strings.Contains(printed, "denied the request")
	})
	s.Apply(t, s.ns, compliantWeb)
	s.awaitReady(t)
	return s
}

func TestLongTuneUnderKyverno(t *testing.T) {
	whole(t)
	s := underKyverno(t)
	code, printed := s.run(t, "preflight", s.object, "-n", s.ns, "--image", "registry.example/plimsoll:latest")
	t.Log(printed)
	for _, part := range []string{
		"a liveness and a readiness probe", "a name and a team", "must come from localhost", "other than latest",
		"a sidecar in the copy; without it", "plimsoll image --push localhost/plimsoll",
	} {
		if code != 1 || !strings.Contains(printed, part) {
			t.Errorf("preflight ended with exit code %d; want 1, and %q", code, part)
		}
	}
	_, template, _ := strings.Cut(printed, "--pod-template:\n")
	command := s.withTraffic("{command: [/hitter], image: " + kube.HitterImage + "}")
	s.writeAll(t, map[string]string{"template.yaml": template, "command.yaml": command})

	for _, args := range [][]string{
		{"preflight", s.object},
		{"check", "-f", "command.yaml", "--yes"},
		{"tune", s.object, "--path", "/work", "--rate", "30/s", "--yes", "--load-from", "job", "--metrics", "auto"},
		{"apply", "--yes"},
	} {
		if args = append(args, "-n", s.ns); args[0] != "apply" {
			args = append(args, "--image", kube.PlimsollImage, "--pod-template", "template.yaml")
		}
		code, printed := s.run(t, args...)
		t.Logf("plimsoll %s\n%s", strings.Join(args, " "), printed)
		if code != 0 || strings.Contains(printed, "denied the request") {
			t.Fatalf("exit code %d, want 0 and no refusal", code)
		}
	}
	s.awaitNoCopies(t)
}
