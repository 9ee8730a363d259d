package kube

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The real Argo CD deploys the workload from Git, with self-heal and pruning. It is not parallel, because TestGitOps has the same CRD.
func TestArgoCD(t *testing.T) {
	tier.E2E(t)
	s := newUnreadySite(t, "deploy/web", "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}")
	argo := s.startArgoCD(t)
	s.writeAll(t, map[string]string{"deploy/web.yaml": shopService("web", "shop", " {requests: {cpu: 10m, memory: 128Mi}, limits: {cpu: 500m, memory: 128Mi}}")})
	const push = "git add . && git -c user.name=test -c user.email=test@example.com commit -m values && git push ../remote.git HEAD:refs/heads/main"
	s.script(t, "git init --bare remote.git && cd deploy && git init && "+push)
	s.deployByArgoCD(t, argo)
	synced := func(limit string) {
		t.Helper()
		kube.Await(t, "a synced Pod with "+limit, func(context.Context) bool {
			return s.Kubectl(t, "-n", argo, "get", "applications/shop", "-o", "jsonpath={.status.sync.status} {.status.health.status}") == "Synced Healthy" &&
				s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[*].spec.containers[0].resources.limits.memory}") == limit
		})
	}
	synced("128Mi")
	s.Kubectl(t, "-n", s.ns, "set", "resources", s.object, "--limits=memory=200Mi")
	kube.Await(t, "self-heal", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", "jsonpath={.spec..limits.memory}") == "128Mi"
	})
	synced("128Mi")

	states := s.watchApplication(t, argo)
	limit := s.confirmed(t, s.tuneCopy(t)...).Result.Settings[0].MemoryLimit
	live := []string{"tune", "-f", "web.plimsoll.yaml", "--yes", "--max-trials", "1", "--report-dir", "live"}
	if code, printed := s.run(t, live...); code != 2 {
		t.Errorf("--live: exit code %d\n%s", code, printed)
	}
	if code, printed := s.run(t, "apply", "--yes"); code != 3 || !strings.Contains(printed, "--to") {
		t.Errorf("apply: exit code %d\n%s", code, printed)
	}
	if seen := states(); len(seen) != 1 || !seen["Synced Healthy"] {
		t.Errorf("the Application was %v", seen)
	}

	s.script(t, built.Program(t, "cmd/plimsoll")+" apply --to deploy --bind && cd deploy && "+push)
	s.Kubectl(t, "-n", argo, "annotate", "applications/shop", "argocd.argoproj.io/refresh=normal")
	synced(limit.String())

	s.Kubectl(t, "-n", argo, "patch", "applications/shop", "--type=merge", "-p", `{"spec":{"syncPolicy":{"automated":{"selfHeal":false}}}}`)
	code, printed := s.run(t, append(live[:len(live)-2], s.swiftly(t)...)...)
	s.shortSearch(t, 1, code, printed)
	synced(limit.String())
}

// deployByArgoCD makes the Application shop for the branch main of remote.git.
func (s site) deployByArgoCD(t *testing.T, argo string) {
	t.Helper()
	s.Apply(t, argo, fmt.Sprintf(`{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop}, spec: {
  project: default, source: {repoURL: "file://%s/remote.git", targetRevision: main, path: .},
  destination: {server: "https://kubernetes.default.svc", namespace: %s},
  syncPolicy: {automated: {selfHeal: true, prune: true}}}}`, s.dir, s.ns))
}

func (s site) script(t *testing.T, script string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Dir, cmd.Env = s.dir, s.Environment()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// watchApplication collects each state of the namespace's Application, such as "Synced Healthy", until stop is called.
func (s site) watchApplication(t *testing.T, namespace string) (stop func() map[string]bool) {
	t.Helper()
	applications := schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "applications"}
	watch, err := s.Dynamic.Resource(applications).Namespace(namespace).Watch(t.Context(), metav1.ListOptions{ResourceVersion: "0"})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan map[string]bool, 1)
	go func() {
		seen := map[string]bool{}
		for event := range watch.ResultChan() {
			if o, ok := event.Object.(*unstructured.Unstructured); ok && o.GetKind() == "Application" {
				sync, _, _ := unstructured.NestedString(o.Object, "status", "sync", "status")
				health, _, _ := unstructured.NestedString(o.Object, "status", "health", "status")
				seen[sync+" "+health] = true
			}
		}
		done <- seen
	}()
	return func() map[string]bool { watch.Stop(); return <-done }
}

// startArgoCD runs its controller, its repository server and a Redis on this machine, and returns its namespace. The CRDs have no schema.
func (s site) startArgoCD(t *testing.T) (namespace string) {
	t.Helper()
	install := exec.CommandContext(t.Context(), "sh", "-c",
		"test/oracle/services/conda-install.sh .cache/argocd argocd-cli=3.4.3 && test/oracle/services/quiet-install.sh redis-server redis-server")
	install.Dir = "../../.."
	if out, err := install.CombinedOutput(); err != nil {
		t.Skipf("no Argo CD: %s", out)
	}
	namespace = s.Namespace(t, nil)
	s.Apply(t, namespace, crd("argoproj.io", "v1alpha1", "Application", "applications")+crd("argoproj.io", "v1alpha1", "AppProject", "appprojects"))
	t.Cleanup(func() { s.Kubectl(t, "delete", "crd", "applications.argoproj.io", "appprojects.argoproj.io") })
	s.AwaitEstablished(t, "crd", "applications.argoproj.io", "appprojects.argoproj.io")
	s.Apply(t, namespace, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd}}, stringData: {server.secretkey: test}}
---
{apiVersion: argoproj.io/v1alpha1, kind: AppProject, metadata: {name: default}, spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}]}}`)

	home, program := t.TempDir(), filepath.Join(install.Dir, ".cache/argocd/bin/argocd")
	start := func(part string, command ...string) {
		var log strings.Builder
		cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
		cmd.Env = append(s.Environment(), "ARGOCD_BINARY_NAME=argocd-"+part, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false", "HOME="+home, "TMPDIR="+home)
		cmd.Stdout, cmd.Stderr = &log, &log
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if _ = cmd.Wait(); t.Failed() { // the test's end has killed it
				t.Logf("%s:\n%s", part, log.String())
			}
		})
	}
	redis, repositories := kube.FreeAddress(t), kube.FreeAddress(t)
	port := func(address string) string { _, number, _ := net.SplitHostPort(address); return number }
	start("redis", "redis-server", "--bind", "127.0.0.1", "--port", port(redis), "--save", "")
	start("repo-server", program, "--redis", redis, "--address", "127.0.0.1", "--port", port(repositories), "--disable-tls", "--metrics-address", "127.0.0.1", "--metrics-port", "0",
		"--loglevel", "warn")
	start("application-controller", program, "--redis", redis, "--repo-server", repositories, "--repo-server-plaintext", "--metrics-port", "0",
		"--kubeconfig", s.Kubeconfig, "-n", namespace, "--app-resync", "10", "--app-resync-jitter", "0", "--loglevel", "warn")
	return namespace
}
