package kube

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// kedaMetrics lets the API server ask KEDA's metrics server, which runs outside of the cluster.
const kedaMetrics = `
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.external.metrics.k8s.io}
spec: {group: external.metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true, service: {name: keda, namespace: kube-system, port: 443}}
---
apiVersion: v1
kind: Service
metadata: {name: keda, namespace: kube-system}
spec: {ports: [{port: 443, targetPort: %[2]s}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: keda-1, namespace: kube-system, labels: {kubernetes.io/service-name: keda}}
addressType: IPv4
endpoints: [{addresses: [%[1]s]}]
ports: [{port: %[2]s}]
`

// KEDA runs its operator and its metrics server for one namespace, on this machine, until the test ends. To build them takes ten
// minutes the first time.
func (c *Cluster) KEDA(t *testing.T, namespace string) {
	t.Helper()
	if c.Machine == "" {
		t.Skip("this test brings its own KEDA, to a cluster of ours only")
	}
	programs := build(t, "keda")
	crds, err := filepath.Glob(filepath.Join(programs, "*.yaml"))
	if err != nil || len(crds) == 0 {
		t.Fatalf("%s has no CRDs: %v", programs, err)
	}
	for _, file := range crds {
		c.Kubectl(t, "apply", "--server-side", "--force-conflicts", "-f", file)
	}
	certificates := c.certificates(t)
	operator, metrics, unused := freePort(t), freePort(t), freePort(t)
	c.runBeside(t, namespace, filepath.Join(programs, "operator"), "--kubeconfig="+c.Kubeconfig, "--enable-prometheus-metrics=false",
		"--health-probe-bind-address=0", "--metrics-service-bind-address=127.0.0.1:"+operator, "--cert-dir="+certificates)
	c.runBeside(t, namespace, filepath.Join(programs, "adapter"), "--port="+unused, "--secure-port="+metrics, "--cert-dir="+certificates,
		"--metrics-service-address=127.0.0.1:"+operator, "--lister-kubeconfig="+c.Kubeconfig, "--authentication-kubeconfig="+c.Kubeconfig,
		"--authorization-kubeconfig="+c.Kubeconfig)
	c.Apply(t, "kube-system", fmt.Sprintf(kedaMetrics, c.Machine, metrics))
	t.Cleanup(func() {
		c.Kubectl(t, "delete", "apiservice/v1beta1.external.metrics.k8s.io") // or no namespace could be deleted
		// Only the operator removes their finalizers, and it ends before the namespace does.
		c.Kubectl(t, "-n", namespace, "delete", "scaledobjects", "--all", "--timeout=2m")
	})
	Await(t, "KEDA's metrics", func(ctx context.Context) bool {
		_, err := c.Clients.Discovery().RESTClient().Get().AbsPath("/apis/external.metrics.k8s.io/v1beta1").DoRaw(ctx)
		return err == nil
	})
}

// certificates are those of the API server, under the names that KEDA looks for.
func (c *Cluster) certificates(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for from, to := range map[string]string{"ca.crt": "ca.crt", "apiserver.crt": "tls.crt", "apiserver.key": "tls.key"} {
		text, err := os.ReadFile(filepath.Join(c.dir, "pki", from))
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, to), text, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// runBeside runs a controller of one namespace until the test ends.
func (c *Cluster) runBeside(t *testing.T, namespace, program string, args ...string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+c.Kubeconfig, "WATCH_NAMESPACE="+namespace, "POD_NAMESPACE=kube-system", "KEDA_CLUSTER_OBJECT_NAMESPACE=kube-system")
	var log strings.Builder
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // killed
		if t.Failed() {
			t.Logf("%s:\n%s", filepath.Base(program), log.String())
		}
	})
}

func freePort(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", ":0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	_, port, err := net.SplitHostPort(l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	return port
}
