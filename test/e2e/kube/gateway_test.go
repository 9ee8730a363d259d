package kube

import (
	"context"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const testToken = "t0ken-of-a-test-user"

const behindTraefik = `
{apiVersion: v1, kind: Secret, metadata: {name: tester}, stringData: {token: ` + testToken + `}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: strip}, spec: {stripPrefix: {prefixes: [/api]}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: api, annotations: {traefik.ingress.kubernetes.io/router.middlewares: NAMESPACE-strip@kubernetescrd}}
spec:
  rules:
  - host: shop.example
    http: {paths: [{path: /api, pathType: Prefix, backend: {service: {name: api, port: {number: 80}}}}]}
---
apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata: {name: stock}
spec: {routes: [{kind: Rule, match: 'PathPrefix("/items")', services: [{name: stock, port: 80}]}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: traefik}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: traefik}}
  template:
    metadata: {labels: {app.kubernetes.io/name: traefik}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: traefik
        image: localhost/traefik:1
        args: ["--entrypoints.web.address=:8000", --accesslog, --global.checknewversion=false,
          --providers.kubernetesingress.namespaces=NAMESPACE, --providers.kubernetescrd.namespaces=NAMESPACE]
        ports: [{containerPort: 8000}]
`

// Two services want a token, and only the real Traefik logs their requests. The run gets the token for one of them.
// It is not parallel, because it changes the folder.
func TestSilentServicesBehindTraefik(t *testing.T) {
	tier.E2E(t)
	private := func(name string) string {
		const resources = " {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}\n"
		const env = "          env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: tester, key: token}}}]"
		return shopService(name, "shop", resources+env) + "\n---\n"
	}
	s := newUnreadySite(t, "deploy/api", private("api")+private("stock"))
	s.loadPlimsoll(t)
	s.visitWithToken(t, s.startTraefik(t), "/api/items/new", "/items/sold")

	header, err := subject.ParseHeaderSource("api/Authorization=Bearer secret:tester/token")
	if err != nil {
		t.Fatal(err)
	}
	report, said := s.tuneNamespace(t, session.Config{Headers: []subject.HeaderSource{header}})
	for _, part := range []string{"GET /items/new", "GET /items/sold", "the host name shop.example", "it is a gateway",
		"/stock/Authorization=env:"} {
		if !strings.Contains(said, part) {
			t.Errorf("%q is missing", part)
		}
	}
	for _, row := range report.Rows {
		if (row.State == reports.FleetPassed) != (row.Name == "api") ||
			(row.Lacks == "login") != (row.Name == "stock") {
			t.Errorf("%s is %s: %s", row.Name, row.State, row.Why)
		}
	}
	s.writeAll(t, map[string]string{"said.txt": said})
	s.script(t, "! grep -r "+testToken+" . && ! grep -r --include='deployment-api*' /items/sold plimsoll-learned")
	if strings.Contains(s.Kubectl(t, "-n", s.ns, "logs", "deploy/traefik"), "GET /items/new") {
		t.Error("a request of the test has reached the gateway")
	}
}

// tuneNamespace is "tune -n" at a terminal, in the folder of s. It also returns what was said.
func (s site) tuneNamespace(t *testing.T, each session.Config) (reports.Fleet, string) {
	t.Chdir(s.dir)
	each.Reports, each.SLOs = "plimsoll-report", []string{"p90 < 4s"}
	each.Cluster = cluster.Config{Kubectl: kubernetes.Flags(), Image: kube.PlimsollImage}
	each.Cluster.Kubectl.KubeConfig, each.Cluster.Kubectl.Namespace = &s.Kubeconfig, &s.ns
	version := s.inFolder(t, built.Program(t, "cmd/plimsoll"), "version") // the load Pod takes no plan of another
	each.Version = strings.Trim(strings.Fields(version)[1], ",")
	var said strings.Builder
	listen := func(e event.Event) error {
		if notice, is := e.(event.Notice); is {
			said.WriteString(notice.Text + "\n")
		}
		return nil
	}
	yes := func(context.Context) error { return nil }
	all := fleet.Config{WholeNamespace: true, MaxTime: 15 * time.Minute}
	result, err := fleet.Tune(t.Context(), all, session.TuneConfig{Config: each}, yes, listen)
	if err == nil {
		err = reports.FleetText(&said, result.Report, nil)
	}
	if t.Log("\n" + said.String()); err != nil {
		t.Fatal(err)
	}
	return result.Report, said.String()
}

// startTraefik returns its address. The CRDs have no schema.
func (s site) startTraefik(t *testing.T) string {
	layer := filepath.Join(t.TempDir(), "traefik.tar")
	const pack = `"$0/install.sh" && test/oracle/pods/image.sh app-traefik "$1" "$0"`
	install := exec.CommandContext(t.Context(), "sh", "-c", pack, "test/oracle/starters/traefik", layer)
	install.Dir = "../../.."
	if out, err := install.CombinedOutput(); err != nil {
		t.Skipf("no Traefik: %s", out)
	}
	s.LoadFiles(t, "localhost/traefik:1", layer, "1000", "/test/oracle/starters/traefik/start.sh")
	for _, kind := range []string{"IngressRoute", "IngressRouteTCP", "IngressRouteUDP", "Middleware", "MiddlewareTCP",
		"ServersTransport", "ServersTransportTCP", "TLSOption", "TLSStore", "TraefikService"} {
		plural := strings.ToLower(kind) + "s"
		s.Apply(t, s.ns, crd("traefik.io", "v1alpha1", kind, plural))
		t.Cleanup(func() { s.Kubectl(t, "delete", "crd", plural+".traefik.io") })
		s.AwaitEstablished(t, "crd", plural+".traefik.io")
	}
	s.Kubectl(t, "create", "clusterrolebinding", s.ns, "--clusterrole=cluster-admin", "--serviceaccount="+s.ns+":default")
	t.Cleanup(func() { s.Kubectl(t, "delete", "clusterrolebinding", s.ns) })
	s.Apply(t, s.ns, strings.ReplaceAll(behindTraefik, "NAMESPACE", s.ns))
	s.Kubectl(t, "-n", s.ns, "rollout", "status", "deployment", "--timeout=5m")
	return s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app.kubernetes.io/name", "-o", "jsonpath={..podIP}") + ":8000"
}

// visitWithToken sends users until the test ends. It returns when each path has been served often enough to be learned.
func (s site) visitWithToken(t *testing.T, address string, paths ...string) {
	var users sync.WaitGroup
	t.Cleanup(users.Wait)
	served := make([]atomic.Int64, len(paths))
	for i, path := range paths {
		users.Go(func() {
			for sleep.For(t.Context(), 100*time.Millisecond) {
				request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+path, nil)
				request.Host, request.Header["Authorization"] = "shop.example", []string{"Bearer " + testToken}
				if reply, err := http.DefaultClient.Do(request); err == nil && reply.Body.Close() == nil &&
					reply.StatusCode == http.StatusOK {
					served[i].Add(1)
				}
			}
		})
	}
	for i, path := range paths {
		kube.Await(t, "users of "+path, func(context.Context) bool { return served[i].Load() > 300 })
	}
}
