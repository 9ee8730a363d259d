package kube

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"
)

// kyvernoSettings keep its webhooks to one namespace.
const kyvernoSettings = `
apiVersion: v1
kind: ConfigMap
metadata: {name: kyverno}
data:
  webhooks: '{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "%s"}}}'
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kyverno-metrics}
`

// wrongPolicy has a rule that does nothing, which only Kyverno notices.
const wrongPolicy = `{apiVersion: kyverno.io/v1, kind: Policy, metadata: {name: wrong},
  spec: {rules: [{name: wrong, match: {any: [{resources: {kinds: [Pod]}}]}}]}}`

// Kyverno runs its admission controller for one namespace, on this machine, until the test ends.
// To build it takes ten minutes the first time.
func (c *Cluster) Kyverno(t *testing.T, namespace string) {
	t.Helper()
	program, home := filepath.Join(c.withKinds(t, "kyverno"), "kyverno"), c.Namespace(t, nil)
	c.Apply(t, home, fmt.Sprintf(kyvernoSettings, namespace))
	for name, value := range map[string]string{
		"KYVERNO_NAMESPACE": home, "KYVERNO_POD_NAME": "kyverno", "KYVERNO_DEPLOYMENT": "kyverno",
		"KYVERNO_SERVICEACCOUNT_NAME": "default", "INIT_CONFIG": "kyverno", "METRICS_CONFIG": "kyverno-metrics",
	} {
		t.Setenv(name, value)
	}
	const webhooks = "validatingwebhookconfigurations,mutatingwebhookconfigurations"
	t.Cleanup(func() { c.Kubectl(t, "delete", webhooks, "-l", "webhook.kyverno.io/managed-by=kyverno") })
	port := freePort(t)
	c.runBeside(t, namespace, program, "--kubeconfig="+c.Kubeconfig,
		"--serverIP="+net.JoinHostPort(c.Machine, port), "--webhookServerPort="+port,
		"--caSecretName=ca", "--tlsSecretName=tls", "-v=0",
		"--admissionReports=false", "--disableMetrics", "--controllerRuntimeMetricsAddress=0", "--enableTuf=false")
	Await(t, "the webhooks of Kyverno", func(ctx context.Context) bool {
		_, err := c.kubectlWith(ctx, wrongPolicy, "-n", namespace, "create", "--dry-run=server", "-f", "-")
		return err != nil && strings.Contains(err.Error(), "denied the request")
	})
}
