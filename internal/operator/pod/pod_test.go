package pod

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/trial"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestJobOwnsWhatHasNoOwner(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", r.Header.Get("Content-Type"))
		_, _ = io.Copy(w, r.Body)
	}))
	defer server.Close()
	clients := kubernetes.NewForConfigOrDie(ownedBy(&metav1.ObjectMeta{Namespace: "shop", Name: "job"})(&rest.Config{Host: server.URL}))
	for want, owners := range map[string][]metav1.OwnerReference{"job": nil, "other": {{Name: "other"}}} {
		got, err := clients.CoordinationV1().Leases("shop").Create(t.Context(), &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{OwnerReferences: owners}}, metav1.CreateOptions{})
		if err != nil || len(got.OwnerReferences) != 1 || got.OwnerReferences[0].Name != want {
			t.Errorf("%v: %v, want %s", err, got.OwnerReferences, want)
		}
	}
}

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers:
      - {name: app, image: web, resources: {requests: {memory: 1000Mi}, limits: {memory: 1000Mi}}}
`

func TestTuneEndsAsPullRequest(t *testing.T) {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	root, work := t.TempDir(), t.TempDir()
	bare := filepath.Join(root, "shop", "deploy.git")
	git := func(line string) string {
		out, err := exec.Command("git", append([]string{"-C", work, "-c", "user.name=a", "-c", "user.email=a@example.com"}, strings.Fields(line)...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("git %s: %v\n%s", line, err, out)
		}
		return string(out)
	}
	must(t, os.WriteFile(filepath.Join(work, "web.yaml"), []byte(manifest), 0o600))
	for _, line := range []string{"init -q --bare -b main " + bare, "init -q -b main", "add .", "commit -qm first", "push -q " + bare + " main"} {
		git(line)
	}
	host := forge.Start(t, forge.GitHub, bare)
	for name, value := range host.Env {
		t.Setenv(name, value)
	}

	settings := func(n scenarios.Bytes) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryRequest: n * scenarios.MiB, MemoryLimit: n * scenarios.MiB}}}
	}
	r := reports.Run{RunID: "run", Started: time.Now(), Result: &trial.Step{Result: &trial.Result{Verified: true, Settings: settings(200)}},
		Goal: trial.Goal{Replicas: 1, Before: settings(1000), Limits: []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.Memory}}}}}
	r.File.Workload = scenarios.Workload{Kind: scenarios.Kubernetes, Namespace: "shop", Object: "deploy/web", Replicas: 1}
	r.Origin = &trial.Origin{Server: "https://10.96.0.1:443", NamespaceUID: "1"}
	var report strings.Builder
	must(t, reports.JSON(&report, r))
	p := Pod{Shared: t.TempDir(), LookupEnv: os.LookupEnv, Log: event.All()}
	must(t, os.WriteFile(filepath.Join(p.Shared, reportdir.ReportName), []byte(report.String()), 0o600))
	outcome := func(repository string) string {
		p.Test.PullRequest = api.PullRequest{Repository: host.URL() + repository}
		must(t, p.Propose(t.Context()))
		text, err := os.ReadFile(filepath.Join(p.Shared, proposalName))
		must(t, err)
		return string(text)
	}
	if got := outcome("/shop/none.git"); !strings.HasPrefix(got, "not opened: git clone") {
		t.Error(got)
	}
	if got := outcome(forge.Repository); !strings.HasSuffix(got, "--to . --bind") || len(host.Pulls()) > 0 {
		t.Fatal("a folder that is not bound:", got)
	}
	const bound = "folders: [{path: ., server: 'https://production', namespace: shop, uid: '1'}]"
	must(t, os.WriteFile(filepath.Join(work, ".plimsoll-folders"), []byte(bound), 0o600))
	for _, line := range []string{"add .", "commit -qm bound", "push -q " + bare + " main"} {
		git(line)
	}
	if got := outcome(forge.Repository); !strings.HasPrefix(got, "http") || len(host.Pulls()) != 1 {
		t.Fatal(got, host.Pulls())
	}
	if got := git("--git-dir " + bare + " show " + host.Pulls()[0].Branch + ":web.yaml"); got != strings.ReplaceAll(manifest, "1000Mi", "200Mi") {
		t.Error(got)
	}
}

func TestFinishFollowsNoLink(t *testing.T) {
	p, private := Pod{Shared: t.TempDir()}, filepath.Join(t.TempDir(), "private")
	t.Setenv("KUBECONFIG", os.DevNull)
	must(t, os.WriteFile(private, []byte("text"), 0o600))
	if err := os.Symlink(private, filepath.Join(p.Shared, proposalName)); err != nil {
		t.Skip(err)
	}
	if err := p.Finish(t.Context()); err == nil || !strings.Contains(err.Error(), "escapes") {
		t.Error(err)
	}
}
