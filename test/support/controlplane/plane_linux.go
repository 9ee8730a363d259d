package controlplane

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
)

// The users that the API server knows, each by a token of the same name.
const (
	AdminToken       = "admin-token"       // the test
	controllersToken = "controllers-token" // the controllers
	UserToken        = "user-token"        // the user "user": plimsoll
)

// Plane is a control plane of a test's own on loopback: etcd, kube-apiserver and kube-controller-manager.
type Plane struct {
	dir, programs      string
	port, store, peers int
	// StopServer kills the API server.
	StopServer func()
}

// Start starts etcd and the API server. They end with the test.
func Start(t testing.TB) *Plane {
	t.Helper()
	c := &Plane{dir: t.TempDir(), programs: filepath.Dir(Built(t, "kubernetes", "kube-apiserver"))}
	ports, err := freePorts(3)
	if err != nil {
		t.Fatal(err)
	}
	c.store, c.peers, c.port = ports[0], ports[1], ports[2]
	if err := c.write(); err != nil {
		t.Fatal(err)
	}
	store := fmt.Sprintf("http://127.0.0.1:%d", c.store)
	c.start(t, "etcd", "--data-dir", c.file("etcd"), "--unsafe-no-fsync", "--listen-client-urls", store, "--advertise-client-urls", store,
		"--listen-peer-urls", fmt.Sprintf("http://127.0.0.1:%d", c.peers))
	c.StartServer(t)
	return c
}

// StartControllers starts these controllers, as the user "controllers"; without the others the control plane is quiet and quick.
func (c *Plane) StartControllers(t testing.TB, controllers string) {
	t.Helper()
	ports, err := freePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	c.start(t, "kube-controller-manager", "--kubeconfig", c.Kubeconfig(t, controllersToken), "--controllers", controllers, "--leader-elect=false",
		"--secure-port", fmt.Sprint(ports[0]), "--cert-dir", c.file("controllers"), "--bind-address", "127.0.0.1",
		"--kube-api-qps", "2000", "--kube-api-burst", "4000", "--v", "0")
}

func (c *Plane) file(name string) string { return filepath.Join(c.dir, name) }

// Config is how a user reaches the API server directly. Its certificate is its own, made at its start.
func (c *Plane) Config(token string) *rest.Config {
	return &rest.Config{Host: fmt.Sprintf("https://127.0.0.1:%d", c.port), BearerToken: token, QPS: -1,
		TLSClientConfig: rest.TLSClientConfig{Insecure: true}}
}

// write makes the files that the programs need.
func (c *Plane) write() error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return err
	}
	return errors.Join(
		os.WriteFile(c.file("tokens.csv"), []byte(AdminToken+",admin,1,system:masters\n"+UserToken+",user,2,users\n"+controllersToken+",controllers,3,users\n"), 0o600),
		os.WriteFile(c.file("sa.key"), pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}), 0o600))
}

// StartServer starts the API server and waits until it is ready.
func (c *Plane) StartServer(t testing.TB) {
	t.Helper()
	c.StopServer = c.start(t, "kube-apiserver", "--etcd-servers", fmt.Sprintf("http://127.0.0.1:%d", c.store),
		"--secure-port", fmt.Sprint(c.port), "--bind-address", "127.0.0.1", "--advertise-address", "127.0.0.1", "--cert-dir", c.file("apiserver"),
		"--token-auth-file", c.file("tokens.csv"), "--authorization-mode", "RBAC", "--service-cluster-ip-range", "10.96.0.0/24",
		"--service-account-issuer", "https://kubernetes.default.svc", "--service-account-key-file", c.file("sa.key"),
		"--service-account-signing-key-file", c.file("sa.key"), "--disable-admission-plugins", "ServiceAccount",
		"--max-requests-inflight", "0", "--max-mutating-requests-inflight", "0", "--enable-priority-and-fairness=false",
		"--endpoint-reconciler-type", "none", "--v", "0")
	client, err := rest.HTTPClientFor(c.Config(AdminToken))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	err = wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(context.Context) (bool, error) {
		reply, err := client.Get(fmt.Sprintf("https://127.0.0.1:%d/readyz", c.port))
		if err != nil {
			return false, nil // not listening yet
		}
		defer func() { _ = reply.Body.Close() }()
		return reply.StatusCode == 200, nil
	})
	if err != nil {
		t.Fatalf("the API server did not become ready: %v\n%s", err, c.log("kube-apiserver"))
	}
}

// start runs a program until the test ends.
func (c *Plane) start(t testing.TB, name string, args ...string) (kill func()) {
	t.Helper()
	log, err := os.OpenFile(c.file(name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(filepath.Join(c.programs, name), args...)
	cmd.Stdout, cmd.Stderr, cmd.Dir = log, log, c.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := errors.Join(cmd.Start(), log.Close()); err != nil {
		t.Fatal(err)
	}
	kill = sync.OnceFunc(func() { _, _ = cmd.Process.Kill(), cmd.Wait() }) // killed
	t.Cleanup(kill)
	return kill
}

// log is the end of what a program wrote.
func (c *Plane) log(name string) string {
	text, err := os.ReadFile(c.file(name + ".log"))
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return strings.Join(lines[max(0, len(lines)-20):], "\n")
}

// freePorts are n ports of loopback that nobody listens on now.
func freePorts(n int) (ports []int, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer func() { _ = l.Close() }()
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}

// Kubeconfig is a file with which a program reaches the API server.
func (c *Plane) Kubeconfig(t testing.TB, token string) string {
	t.Helper()
	kubeconfig := fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: c, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
users: [{name: u, user: {token: %s}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
current-context: c
`, c.port, token)
	path := c.file(token + ".conf")
	if err := os.WriteFile(path, []byte(kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Built is the newest such file in a set of programs of the test cluster. The test is skipped without one.
func Built(t testing.TB, set, file string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	found, err := filepath.Glob(filepath.Join(cache, "plimsoll/cluster", set+"-*", file))
	if err != nil || len(found) == 0 {
		t.Skipf("no %s in %s: `make cluster-needs` builds it", file, cache)
	}
	modified := func(path string) time.Time {
		info, err := os.Stat(path)
		if err != nil {
			return time.Time{}
		}
		return info.ModTime()
	}
	return slices.MaxFunc(found, func(a, b string) int { return modified(a).Compare(modified(b)) })
}
