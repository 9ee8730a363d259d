package kube

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

const canaryOfWeb = `---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  ingressRef: {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web}
  service: {port: 80, targetPort: 8080}
  skipAnalysis: true
  analysis: {interval: 10s, threshold: 2, maxWeight: 50, stepWeight: 50}
`

// TestLongCanary sizes a workload from the copy that the real Flagger has made of it. Flagger then promotes the new
// values, and verify judges them by the Pods of that copy. The history before the scan is made up.
func TestLongCanary(t *testing.T) {
	tier.Proof(t, "make e2e-long")
	const generous = " {requests: {cpu: 350m, memory: 64Mi}, limits: {memory: 128Mi}}"
	web, _, _ := strings.Cut(shopService("web", "shop", generous), "---") // Flagger makes the Services
	m := team{site: newUnreadySite(t, "deploy/web", web), t: t}
	await := func(phase string) {
		m.Kubectl(t, "-n", m.ns, "wait", "canary/web", "--for=jsonpath={.status.phase}="+phase, "--timeout=10m")
	}
	run := func(wantCode int, says string, args ...string) {
		t.Helper()
		code, printed := m.run(t, append(args, "-n", m.ns)...)
		if t.Log(printed); code != wantCode || !strings.Contains(printed, says) {
			t.Fatalf("exit code %d; want %d, and %q", code, wantCode, says)
		}
	}
	m.Kubectl(t, "create", "clusterrolebinding", m.ns, "--clusterrole=system:kubelet-api-admin",
		"--serviceaccount="+m.ns+":default")
	history := eightDays(m.ns, []string{"web-primary"})
	metrics := "--prometheus-url=http://" + m.ScrapeWithState(t, m.ns, "default", history)
	m.Flagger(t, m.ns)
	m.Apply(t, m.ns, canaryOfWeb)
	await("Initialized")

	run(0, "at its peak in 8 days, a Pod used 40Mi", "scan", "-l", "team=shop", metrics)
	m.writeAll(t, map[string]string{"deploy/web.yaml": web})
	run(0, "350m → 30m", "apply", "plimsoll-report/scan/latest", "--to", "deploy", "--allow", "untested",
		"--bind")
	m.Kubectl(t, "-n", m.ns, "patch", "deploy/web", "--patch-file", filepath.Join(m.dir, "deploy/web.yaml"))
	await("Succeeded")
	if got := m.Kubectl(t, "-n", m.ns, "get", "deploy/web-primary", "-o", "jsonpath={..requests.cpu}"); got != "30m" {
		t.Fatalf("the primary requests %s", got)
	}

	m.restart("web-primary", "/crash", 1)
	m.restart("web-primary", "/crash", 2)
	run(1, "kubectl patch deploy/web -n", "verify", "--all", metrics)
}
