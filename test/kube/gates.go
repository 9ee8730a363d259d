package kube

import (
	"path/filepath"
	"testing"
)

// ArgoRollouts runs its real controller for one namespace, on this machine, until the test ends. To build it takes ten minutes the
// first time.
func (c *Cluster) ArgoRollouts(t *testing.T, namespace string) {
	t.Helper()
	c.runBeside(t, namespace, filepath.Join(c.withKinds(t, "argo-rollouts"), "rollouts-controller"), "--kubeconfig="+c.Kubeconfig, "--namespaced",
		"--namespace="+namespace, "--leader-elect=false", "--metricsPort="+freePort(t), "--healthzPort="+freePort(t))
}

// Flagger runs its real controller likewise. It shifts traffic by the annotations of an Ingress, which nothing serves.
func (c *Cluster) Flagger(t *testing.T, namespace string) {
	t.Helper()
	c.runBeside(t, namespace, filepath.Join(c.withKinds(t, "flagger"), "flagger"), "-kubeconfig="+c.Kubeconfig, "-namespace="+namespace,
		"-mesh-provider=nginx", "-metrics-server=http://127.0.0.1:"+freePort(t), "-port="+freePort(t), "-control-loop-interval=2s", "-log-level=info")
}

// withKinds builds a set, installs its CRDs, and returns its folder.
func (c *Cluster) withKinds(t *testing.T, set string) string {
	t.Helper()
	if c.Machine == "" {
		t.Skipf("this test brings its own %s, to a cluster of ours only", set)
	}
	programs := build(t, set)
	c.Kubectl(t, "apply", "--server-side", "--force-conflicts", "-f", programs)
	c.AwaitEstablished(t, "-f", programs)
	return programs
}
