package kube

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// patience is the longest wait of these functions.
const patience = 2 * time.Minute

// Namespace makes one with a default service account, and deletes it after the test. Labels may be nil.
func (c *Cluster) Namespace(t *testing.T, labels map[string]string) string {
	t.Helper()
	made, err := c.Clients.CoreV1().Namespaces().Create(t.Context(),
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-", Labels: labels}}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		now := int64(0) // Pods too: nobody needs their last seconds
		_ = c.Clients.CoreV1().Pods(made.Name).DeleteCollection(context.WithoutCancel(t.Context()),
			metav1.DeleteOptions{GracePeriodSeconds: &now}, metav1.ListOptions{})
		if err := c.Clients.CoreV1().Namespaces().Delete(context.WithoutCancel(t.Context()), made.Name, metav1.DeleteOptions{}); err != nil {
			t.Error(err)
		}
	})
	Await(t, "the default service account of "+made.Name, func(ctx context.Context) bool {
		_, err := c.Clients.CoreV1().ServiceAccounts(made.Name).Get(ctx, "default", metav1.GetOptions{})
		return err == nil
	})
	return made.Name
}

// Kubectl returns what kubectl printed; an error ends the test.
func (c *Cluster) Kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := c.kubectlWith(context.WithoutCancel(t.Context()), "", args...) // clean-ups use it too
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// AwaitEstablished returns when the API server serves the CRDs that the arguments of kubectl name. "kubectl wait" fails
// at once on a CRD that is too new to have conditions, so the command is repeated.
func (c *Cluster) AwaitEstablished(t *testing.T, crds ...string) {
	t.Helper()
	Await(t, fmt.Sprint("the CRDs ", crds), func(ctx context.Context) bool {
		_, err := c.kubectlWith(ctx, "", append([]string{"wait", "--for=condition=Established"}, crds...)...)
		return err == nil
	})
}

// Environment lets a script use the cluster as its administrator: KUBECONFIG, and kubectl in PATH.
func (c *Cluster) Environment() []string {
	return append(os.Environ(), "KUBECONFIG="+c.Kubeconfig, "PATH="+filepath.Dir(c.kubectl)+":"+os.Getenv("PATH"))
}

func (c *Cluster) Apply(t *testing.T, namespace, manifests string) {
	t.Helper()
	if _, err := c.kubectlWith(t.Context(), manifests, "-n", namespace, "apply", "-f", "-"); err != nil {
		t.Fatal(err)
	}
}

func (c *Cluster) kubectlWith(ctx context.Context, in string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, c.kubectl, append([]string{"--kubeconfig", c.Kubeconfig}, args...)...)
	var complaints bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(in), &complaints
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("kubectl %s: %w\n%s%s", strings.Join(args, " "), err, out, complaints.String())
	}
	return string(out), nil
}

// Needs skips the test if a cluster that was not started here does not serve an API group. Ours serves all.
func (c *Cluster) Needs(t *testing.T, group string) {
	t.Helper()
	if c.dir != "" {
		return
	}
	groups, err := c.Clients.Discovery().ServerGroups()
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range groups.Groups {
		if g.Name == group {
			return
		}
	}
	t.Skipf("the cluster of PLIMSOLL_KUBECONFIG does not serve %s", group)
}

// build builds a folder of test/kube/binaries unless that was done before, and returns the folder of its programs.
func build(t *testing.T, set string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "run", "github.com/plimsoll/plimsoll/test/kube/cluster", "build", set)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("building %s: %v", set, err)
	}
	return strings.TrimSpace(string(out))
}

// AwaitVPA starts the VPA's controllers, which stay, and waits until the admission controller works. That one fills in a missing
// update policy, so a VPA made before would differ after any change. To build them takes some minutes the first time.
func (c *Cluster) AwaitVPA(t *testing.T) {
	t.Helper()
	there := func(ctx context.Context) bool {
		_, err := c.Clients.AdmissionregistrationV1().MutatingWebhookConfigurations().Get(ctx, "vpa-webhook-config", metav1.GetOptions{})
		return err == nil
	}
	if c.dir == "" && !there(t.Context()) {
		t.Skip("the cluster of PLIMSOLL_KUBECONFIG has no VPA")
	}
	if !there(t.Context()) {
		build(t, "vpa")
		for _, component := range []string{"vpa-recommender", "vpa-updater", "vpa-admission-controller"} {
			_ = os.Remove(filepath.Join(c.dir, "held", component)) // gone already if another test was first
		}
	}
	Await(t, "the admission controller of the VPA", there)
}

// Await repeats done until it returns true. After two minutes it ends the test, naming what.
func Await(t *testing.T, what string, done func(context.Context) bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for !done(ctx) {
		select {
		case <-ctx.Done():
			t.Fatalf("%s did not come in %s", what, patience)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// Stop stops a component, such as kube-apiserver or metrics-server, until start is called or the test ends. On a cluster that was
// not started here the test skips.
func (c *Cluster) Stop(t *testing.T, component string) (start func()) {
	t.Helper()
	if c.dir == "" {
		t.Skipf("%s can be stopped on a cluster of ours only", component)
	}
	held, stopped := filepath.Join(c.dir, "held", component), filepath.Join(c.dir, "stopped", component)
	if err := errors.Join(os.MkdirAll(filepath.Dir(held), 0o755), os.WriteFile(held, nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	release := func() { _ = os.Remove(held) } // gone already if it was started in the test
	t.Cleanup(release)
	Await(t, "the end of "+component, func(context.Context) bool { return exists(stopped) })
	return func() {
		release()
		Await(t, "the start of "+component, func(context.Context) bool { return !exists(stopped) })
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// AwaitMetrics waits until metrics-server answers for the Pods of a namespace.
func (c *Cluster) AwaitMetrics(t *testing.T, namespace string) {
	t.Helper()
	Await(t, "metrics of the Pods in "+namespace, func(ctx context.Context) bool {
		text, err := c.Clients.Discovery().RESTClient().Get().
			AbsPath("/apis/metrics.k8s.io/v1beta1/namespaces", namespace, "pods").DoRaw(ctx)
		return err == nil && strings.Contains(string(text), `"usage"`)
	})
}

// Binding returns the text of .plimsoll-folders that binds the folder at path to a namespace of the cluster.
func (c *Cluster) Binding(t *testing.T, path, namespace string) string {
	t.Helper()
	uid := c.Kubectl(t, "get", "namespace", namespace, "-o", "jsonpath={.metadata.uid}")
	return fmt.Sprintf("folders: [{path: %s, namespace: %s, uid: %s}]\n", path, namespace, uid)
}
