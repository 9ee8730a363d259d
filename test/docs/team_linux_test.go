package docs

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/past"
)

// teamApps are of test/oracle/apps. WordPress brings MariaDB.
const teamApps = "wordpress cgit docker-registry"

// teamSizes are round figures, as owners choose them. Workloads without any keep those of their overlay.
var teamSizes = map[string]string{
	"wordpress":       "{requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}",
	"docker-registry": "{requests: {cpu: 500m, memory: 512Mi}, limits: {memory: 1Gi}}",
	"cgit":            "{requests: {cpu: 100m, memory: 128Mi}, limits: {cpu: 200m, memory: 256Mi}}",
}

const sizePatch = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: %[1]s
spec:
  template:
    spec:
      containers:
        - name: %[1]s
          resources: %[2]s
`

// The usage of some minutes stands for the history.
const recordedFor, historyLength = 5 * time.Minute, 14 * past.Day

// team has what the weekly pipeline asks for: visited workloads, their history, and their manifests.
type team struct {
	t       *testing.T
	cluster *kube.Cluster
	forge   *forge.Forge
	// checkout is the one from which it deploys.
	checkout string
	// scraping is the address of the Prometheus that reads the cluster, and history that of the one with 14 days.
	scraping, history string
	// env has the variables that the recipe names.
	env []string
}

func newTeam(t *testing.T) *team {
	m := &team{t: t, cluster: shared.Start(t), checkout: t.TempDir()}
	m.publishManifests()
	m.deploy()
	m.sendVisitors()
	m.history = m.recordHistory()
	kubeconfig := m.cluster.Aged(t, historyLength)
	m.run("kubectl config rename-context aged staging --kubeconfig " + kubeconfig)
	m.env = append(m.env, "KUBECONFIG="+kubeconfig, "PROMETHEUS="+m.history, "NAMESPACE=apps")
	return m
}

// command runs a script at the top of the repository, as the cluster's administrator.
func (m *team) command(script string) *exec.Cmd {
	cmd := exec.CommandContext(m.t.Context(), "bash", "-ec", script)
	cmd.Dir, cmd.Env = repository(m.t), append(m.cluster.Environment(), "CHECKOUT="+m.checkout)
	return cmd
}

func (m *team) run(script string) {
	m.t.Helper()
	if out, err := m.command(script).CombinedOutput(); err != nil {
		m.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func (m *team) publishManifests() {
	m.run(`cp -r test/oracle/apps/kustomize/. "$CHECKOUT"; rm -r "$CHECKOUT/overlays/stall"`)
	for name, size := range teamSizes {
		file := filepath.Join(m.checkout, "overlays", "prod", name+".yaml")
		must(m.t, os.WriteFile(file, fmt.Appendf(nil, sizePatch, name, size), 0o600))
	}
	bare := m.t.TempDir()
	m.run(`cd "$CHECKOUT"; git init -qb main; git add .; git -c user.name=a -c user.email=a@example.com commit -qm apps
		git clone -q --bare . ` + bare + `; git remote add origin ` + bare)
	m.forge = forge.Start(m.t, forge.GitHub, bare)
	m.env = append(m.env, "MANIFESTS="+bare)
	for name, value := range m.forge.Env {
		m.env = append(m.env, name+"="+value)
	}
}

func (m *team) deploy() { m.run(`OVERLAY=$CHECKOUT/overlays/prod test/oracle/apps/up.sh ` + teamApps) }

func (m *team) sendVisitors() {
	visitors := m.command("exec test/oracle/apps/visit.sh -for 1h " + teamApps)
	must(m.t, visitors.Start())
	m.t.Cleanup(func() { _ = visitors.Wait() }) // the end of the test kills them
}

// recordHistory returns the address of a Prometheus that has it.
func (m *team) recordHistory() string {
	t := m.t
	m.run("kubectl create clusterrolebinding apps --clusterrole=system:kubelet-api-admin --serviceaccount=apps:default")
	t.Cleanup(func() { m.cluster.Kubectl(t, "delete", "clusterrolebinding", "apps") })
	m.scraping = "http://" + m.cluster.ScrapeWithState(t, "apps", "default", "")
	began, history := time.Now(), past.StartPrometheus(t)
	time.Sleep(recordedFor)
	metrics := []string{"container_cpu_.*", "container_memory_(working_set_bytes|rss|cache|max_usage_bytes)",
		"kube_pod_container_(status_restarts_total|resource_.*)"}
	series := fmt.Sprintf(`{namespace="apps",container!="",__name__=~%q}`, strings.Join(metrics, "|"))
	past.Repeat(t, m.scraping, history, series, began, historyLength)
	return history
}

// serveRegistry starts a registry, and returns the address that it has both on the node and on this machine.
func serveRegistry(t *testing.T, cluster *kube.Cluster) string {
	onNode := cluster.ListenOnNode(t)
	here, err := net.Listen("tcp", onNode.Addr().String())
	must(t, err)
	images := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := &http.Server{Handler: images, ReadHeaderTimeout: time.Minute}
	t.Cleanup(func() { _ = server.Close() })
	for _, listener := range []net.Listener{onNode, here} {
		go func() { _ = server.Serve(listener) }() // until it is closed
	}
	return fmt.Sprintf("localhost:%d", here.Addr().(*net.TCPAddr).Port)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
