package scan

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// mark merges JSON into the metadata of a Deployment of the shop.
func (s site) mark(name, metadata string) {
	patch := fmt.Appendf(nil, `{"metadata": {%s}}`, metadata)
	_, err := s.clients.AppsV1().Deployments("shop").
		Patch(s.t.Context(), name, types.MergePatchType, patch, meta.PatchOptions{})
	must(s.t, err)
}

func TestOwnersDecide(t *testing.T) {
	tier.Integration(t)
	staging := usual("web")
	staging.namespace = "staging"
	all := []workload{usual("web"), staging, usual("skipped"), usual("least"), usual("owned"), usual("addon")}
	s := newSite(t, past.StartPrometheus(t), time.Minute, all)
	s.mark("skipped", `"annotations": {"plimsoll.dev/skip": "true"}`)
	s.mark("least", `"annotations": {"plimsoll.dev/min-requests": "cpu=500m, app/memory=600Mi"}`)
	s.mark("addon", `"labels": {"addonmanager.kubernetes.io/mode": "Reconcile"}`)
	s.mark("owned", `"ownerReferences": [
		{"apiVersion": "example.com/v1", "kind": "Grafana", "name": "main", "uid": "1", "controller": true}]`)
	patch := []byte(`{"metadata": {"annotations": {"plimsoll.dev/min-requests": "cpu=200m"}}}`)
	_, err := s.clients.CoreV1().Namespaces().
		Patch(t.Context(), "staging", types.MergePatchType, patch, meta.PatchOptions{})
	must(t, err)

	checkDecisions(s)
	checkStagingStaysApart(s)
	checkASchedule(s)

	s.mark("least", `"annotations": {"plimsoll.dev/min-requests": "memory=600"}`)
	s.expect(s.plimsoll(2, "scan", "-A", "--prometheus-url", s.metrics).printed, "No values for shop deployment/least",
		"in namespace shop, plimsoll.dev/min-requests on Deployment least", "Production gives values for 2 workloads")
}

func TestAScanKeepsWhatATestHasConfirmed(t *testing.T) {
	tier.Integration(t)
	s := newSite(t, past.StartPrometheus(t), time.Minute, []workload{usual("web"), usual("lowered")})
	const record = `{"format": 1, "settings": [
		{"container": "app", "cpu_request_millicores": %d, "memory_limit_bytes": 1073741824}]}`
	for name, cpu := range map[string]int{"web": 400, "lowered": 9000} {
		s.mark(name, fmt.Sprintf(`"annotations": {"plimsoll.dev/confirmed": %q}`, fmt.Sprintf(record, cpu)))
	}
	proposals, _ := s.scan("--memory-limit", "lowest")
	for name, want := range map[string][3]int64{"shop/web": {400, 300, 1024}, "shop/lowered": {110, 300, 1024}} {
		if got := requestsOf(proposals[name]); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	s.expect(s.plimsoll(0, "scan", "-A", "--prometheus-url", s.metrics).printed, "a load test confirmed 400m")
}

func checkDecisions(s site) {
	proposals, _ := s.scan()
	for name, want := range map[string][3]int64{
		"shop/web": {110, 300, 1024}, "staging/web": {200, 300, 1024}, "shop/least": {500, 600, 1024},
	} {
		if got := requestsOf(proposals[name]); got != want {
			s.t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	for name, want := range map[string]trial.LeftTo{
		"shop/skipped": trial.LeftByOwners, "shop/owned": trial.LeftToManager, "shop/addon": trial.LeftToManager,
	} {
		if p := proposals[name]; p.Left != want || p.Saving != nil || len(p.Changed()) > 0 {
			s.t.Errorf("%s: %+v", name, p.Values)
		}
	}
	table := s.plimsoll(0, "scan", "-A", "--prometheus-url", s.metrics).printed
	s.t.Log(table)
	s.expect(table, "Grafana main owns it", "plimsoll.dev/skip on Deployment skipped", "min-requests on namespace staging")
	chosen, _ := s.scan("-l", "app in (owned,skipped)", "--include-managed")
	if len(chosen) != 2 || chosen["shop/owned"].Missing != "" || chosen["shop/skipped"].Missing == "" {
		s.t.Errorf("%+v", chosen)
	}
	s.expect(s.plimsoll(3, "tune", "-n", "shop", "--prometheus-url", s.metrics).printed,
		"deployment/skipped: not tested: plimsoll.dev/skip")
}

func (s site) applyLatest(code int, flags ...string) string {
	s.t.Helper()
	line := strings.Fields("apply plimsoll-report/scan/latest --to . --branch new --allow untested,early")
	return s.plimsoll(code, append(line, flags...)...).printed
}

// checkStagingStaysApart has one manifest without a namespace for both.
func checkStagingStaysApart(s site) {
	shared := usual("web").deployment()
	shared.Namespace = ""
	text, err := yaml.Marshal(shared)
	must(s.t, err)
	must(s.t, os.WriteFile(filepath.Join(s.dir, "shop.yaml"), text, 0o600))
	s.commit()
	s.expect(s.applyLatest(3, "-n", "staging"), "names no namespace")
	s.plimsoll(0, "scan", "-n", "staging", "--prometheus-url", s.metrics)
	s.expect(s.applyLatest(2, "-n", "shop", "--allow", "cluster"), "-n shop selects nothing")
	if branches := s.git("branch --list new"); branches != "" {
		s.t.Error("the values of staging were committed")
	}
	s.t.Log(s.applyLatest(0), s.git("log -1 new"))
}

func checkASchedule(s site) {
	s.plimsoll(0, "scan", "-A", "-l", "app=skipped", "--prometheus-url", s.metrics)
	s.expect(s.applyLatest(0), "Nothing to change")
	s.plimsoll(3, "scan", "-A", "--prometheus-url", s.metrics, "--prometheus-selector", `cluster="none"`)
	s.expect(s.applyLatest(2), "the last scan failed")
}
