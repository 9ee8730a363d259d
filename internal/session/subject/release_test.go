package subject

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/scenarios"
)

// serveEmptyNamespaces is an API server without workloads, whose namespace "closed" the user may not read.
func serveEmptyNamespaces(w http.ResponseWriter, r *http.Request) {
	body, found := map[string]string{
		"/version": `{"gitVersion":"v1.33.0"}`,
		"/api":     `{"versions":[]}`,
		"/apis":    `{"groups":[{"name":"apps","versions":[{"groupVersion":"apps/v1","version":"v1"}]}]}`,
		"/apis/apps/v1": `{"groupVersion":"apps/v1","resources":` +
			`[{"name":"deployments","kind":"Deployment","namespaced":true,"shortNames":["deploy"]}]}`,
	}[r.URL.Path]
	w.Header().Set("Content-Type", "application/json")
	if r.URL.Path == "/apis/apps/v1/namespaces/closed/deployments/web" {
		w.WriteHeader(http.StatusForbidden)
	} else if !found {
		w.WriteHeader(http.StatusNotFound)
	}
	_, _ = io.WriteString(w, body)
}

func TestAServiceIsNewOnlyWithoutAGuess(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(serveEmptyNamespaces))
	defer server.Close()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	text := "current-context: c\ncontexts: [{name: c, context: {cluster: c}}]\n" +
		"clusters: [{name: c, cluster: {server: '" + server.URL + "'}}]\n"
	if err := os.WriteFile(kubeconfig, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	guess := release.Chart{NameIsGuess: true}
	for name, c := range map[string]struct {
		next       release.Release
		prometheus string
		want       bool
	}{
		"nothing runs":                 {want: true},
		"nothing runs under any name":  {next: release.Release{Chart: guess}, want: true},
		"a similar workload runs":      {next: release.Release{Chart: release.Chart{Doubt: "deploy/old"}}},
		"no history has its name":      {prometheus: server.URL, want: true},
		"no history has the guess":     {next: release.Release{Chart: guess}, prometheus: server.URL},
		"production lacks its name":    {next: release.Release{Namespace: "prod"}, want: true},
		"production lacks the guess":   {next: release.Release{Namespace: "prod", Chart: guess}},
		"production may not be opened": {next: release.Release{Namespace: "closed"}},
	} {
		r := Config{Next: &c.next}
		r.Prometheus.URL = c.prometheus
		r.Cluster.Kubectl = kubernetes.Flags()
		*r.Cluster.Kubectl.KubeConfig = kubeconfig
		*r.Cluster.Kubectl.CacheDir = t.TempDir()
		tested := scenarios.Workload{Kind: scenarios.Kubernetes, Namespace: "shop", Object: "deploy/web"}
		if got := r.isNewService(t.Context(), tested, live.History{}); got != c.want {
			t.Errorf("%s: new is %v", name, got)
		}
	}
}
