package kube

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// A real Prometheus with the relabelings of kube-prometheus-stack, behind a proxy that asks for a token and a tenant, is
// enough to judge a trial. Neither is printed or saved.
func TestRealPrometheus(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	address := s.prometheus(t)
	asked := 0
	upstream := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer hunter2" || r.Header.Get("X-Scope-OrgID") != "shop" {
			http.Error(w, "who are you?", http.StatusUnauthorized)
			return
		}
		asked++
		upstream.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("hunter2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.write(t, file{Trials: 1, Start: "current", For: 70 * time.Second, Warmup: 10 * time.Second, Time: 10 * time.Minute})
	code, printed := s.run(t, "tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--metrics", "prometheus",
		"--prometheus-url", strings.Replace(proxy.URL, "//", "//me:hunter3@", 1), "--prometheus-token-file", token, "--prometheus-header", "X-Scope-OrgID: shop")
	r := s.report(t, printed)
	if len(r.Trials) == 0 || asked == 0 {
		t.Fatalf("code %d, %d trials, asked %d times\n%s", code, len(r.Trials), asked, printed)
	}
	doubts := r.Trials[0].Observation.Invalid
	others := slices.DeleteFunc(slices.Clone(doubts), func(d trial.Doubt) bool { return d.Kind == trial.GeneratorBound })
	if len(others) > 0 || len(doubts) == 0 && r.Trials[0].Verdict.Judgement != trial.Pass {
		t.Errorf("code %d: %+v; doubts %+v\n%s", code, r.Trials[0].Verdict, others, printed)
	} else if len(doubts) > 0 {
		defer tier.SkipBusy(t, doubts[0].Text) // the secrets are still looked for
	}
	if err := filepath.WalkDir(s.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		text, err := os.ReadFile(path)
		if strings.Contains(string(text), "hunter") {
			t.Errorf("%s holds a password", path)
		}
		return err
	}); err != nil || strings.Contains(printed, "hunter") {
		t.Errorf("a password is printed (%v):\n%s", err, printed)
	}
}

// prometheus scrapes the kubelet with the rights of a ServiceAccount, and returns its own address.
func (s site) prometheus(t *testing.T) string {
	t.Helper()
	grantReader(t, s.Clients, s.ns, true)
	return s.ScrapeKubelet(t, s.ns, "plimsoll-reader")
}
