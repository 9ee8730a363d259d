package kube

import (
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/support/forge"
)

const gitImage = "localhost/git-helm:1"

const tuneThatProposes = `
apiVersion: v1
kind: ConfigMap
metadata: {name: web-scenarios}
data:
  scenarios.yaml: |
    workload: {kind: kubernetes, object: deploy/web, port: 8080, containers: [{name: app}]}
    traffic: {hits: [{name: work, path: /work}], timeout: 3s}
    scenarios:
      - {name: short, kind: ramp, warmup: 2s, stages: [{to: 20/s, for: 2s}, {to: 20/s, for: 8s}]}
      - {name: soak, kind: soak, rate: 20/s, warmup: 2s, for: 20s}
    slos: [p95 < 1s, errors < 5%]
    tuning: {bounds: {cpu: {min: 100m, max: 200m}, memory: {min: 64Mi, max: 128Mi}}, ` + lowestLimit + `}
---
apiVersion: plimsoll.dev/v1alpha1
kind: LoadTest
metadata: {name: web}
`

// The chart installs the operator for one namespace, as the manual says. A tune of a workload that comes from a chart ends as a pull
// request, which a container with git and helm opens. The namespace enforces the Pod Security level "restricted".
func TestLongTuneEndsAsPullRequest(t *testing.T) {
	whole(t)
	chart.NeedHelm(t)
	m := newManual(t)
	files := filepath.Join(t.TempDir(), "files.tar")
	m.shell(t, "test/kube/git.sh "+files)
	m.LoadFiles(t, gitImage, files, "65532:65532")

	work, bare := t.TempDir(), t.TempDir()
	resources := regexp.MustCompile(`resources: .*`)
	for name, text := range map[string]string{
		"Chart.yaml":         "{apiVersion: v2, name: web, version: 1.0.0}\n",
		"values.yaml":        "# as the team guessed them\n" + resources.FindString(webDeployment) + "\n",
		"templates/web.yaml": resources.ReplaceAllString(webDeployment, "resources: {{ toJson .Values.resources }}") + webService,
	} {
		must(t, os.MkdirAll(filepath.Join(work, "apps/web/templates"), 0o755))
		must(t, os.WriteFile(filepath.Join(work, "apps/web", name), []byte(text), 0o644))
	}
	binding := m.Binding(t, "apps/web", m.namespace)
	must(t, os.WriteFile(filepath.Join(work, ".plimsoll-folders"), []byte(binding), 0o644))
	m.shell(t, "cd "+work+" && git init -q --bare -b main "+bare+" && git init -q -b main && git add . && "+
		"git -c user.name=a -c user.email=a@example.com commit -qm first && git push -q "+bare+" main && helm install web apps/web -n shop --wait")
	host := forge.Start(t, forge.GitHub, bare)
	address := m.offerToPods(t, host.URL())

	const uninstall = "helm uninstall plimsoll -n plimsoll --wait --ignore-not-found && " +
		"kubectl delete --ignore-not-found namespace/plimsoll crd/loadtests.plimsoll.dev crd/loadtestruns.plimsoll.dev"
	t.Cleanup(func() { m.shell(t, uninstall) })
	m.shell(t, regexp.MustCompile("helm install [^`\n]*").FindString(section(t, "operator.md", "Install"))+" --set 'operator.allow={pull-requests}' --take-ownership --wait")
	m.kubectl(t, "create", "secret", "generic", "plimsoll-git", "--from-literal=GITHUB_API_URL="+address, "--from-literal=GITHUB_TOKEN="+host.Env["GITHUB_TOKEN"])
	m.Apply(t, m.namespace, tuneThatProposes+strings.NewReplacer("spec:\n", "spec:\n  workload: deploy/web\n  configMap: web-scenarios\n  onNewImage: true\n"+
		"  allow: [unfenced]\n",
		"registry.example.com/tools/git-helm:1", gitImage, "https://github.com", address).Replace(yamlOf(t, "operator.md", "A tune as a pull request")))
	m.kubectl(t, "wait", "loadtest/web", "--for=jsonpath={.status.lastVerdict}", "--timeout=20m")
	t.Log(m.kubectl(t, "describe", "loadtestruns"))

	status := func(field string) string {
		return m.kubectl(t, "get", "loadtestruns", "-o", "jsonpath={.items[0].status."+field+"}")
	}
	if status("phase") != "Passed" || len(host.Pulls()) != 1 || !strings.Contains(status("pullRequest"), "/shop/deploy/pull/") {
		t.Fatalf("the run has %s, and the forge has %v", status("phase"), host.Pulls())
	}
	proposed := m.shell(t, "git --git-dir "+bare+" diff main "+host.Pulls()[0].Branch)
	if !regexp.MustCompile(`(?m)^\+resources: .*limits: .*memory: ` + status("values[0].memoryLimit")).MatchString(proposed) {
		t.Error("values.yaml lacks the memory limit that the run found")
	}
	m.shell(t, uninstall)
	m.awaitOnly(t, "configmap/web-scenarios deployment.apps/web secret/plimsoll-git secret/sh.helm.release.v1.web.v1 service/web")
}

// offerToPods serves a server of loopback on this machine's end of the link to the cluster.
func (m manual) offerToPods(t *testing.T, server string) (address string) {
	t.Helper()
	node := m.Kubectl(t, "get", "nodes", "-o", "jsonpath={.items[0].status.addresses[0].address}")
	route, err := net.Dial("udp", net.JoinHostPort(node, "1")) // sends nothing
	must(t, err)
	defer route.Close()
	to, err := url.Parse(server)
	must(t, err)
	proxy := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(to))
	must(t, proxy.Listener.Close())
	proxy.Listener, err = net.ListenTCP("tcp", &net.TCPAddr{IP: route.LocalAddr().(*net.UDPAddr).IP})
	must(t, err)
	proxy.Start()
	t.Cleanup(proxy.Close)
	return proxy.URL
}
