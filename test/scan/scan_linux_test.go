package scan

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	scaling "k8s.io/api/autoscaling/v2"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var generous = scenarios.Resources{CPURequest: 1000, CPULimit: 2000, MemoryRequest: 512 * mib, MemoryLimit: 1024 * mib}

// usual uses 100m and 200Mi for three days. For half an hour of each, which is above the p95, it uses 900m and 300Mi.
func usual(name string) workload {
	w := workload{namespace: "shop", name: name, replicas: 1, today: generous}
	for step := range 3 * stepsOfADay {
		cores, bytes := 0.1, 200.0*mib
		if step%stepsOfADay/6 == 20 {
			cores, bytes = 0.9, 300*mib
		}
		w.cores, w.bytes = append(w.cores, cores), append(w.bytes, bytes)
	}
	return w
}

func shop() []workload {
	web, other := usual("web"), usual("web")
	web.replicas, web.injected = 2, "istio-proxy"
	other.namespace, other.bytes = "other", slices.Repeat([]float64{100 * mib}, len(other.bytes))
	jvm, fixed, killed, slow, young := usual("jvm"), usual("fixed"), usual("killed"), usual("slow"), usual("young")
	jvm.image, killed.killed, slow.throttled = "tomcat:10", true, 0.3
	fixed.today = scenarios.Resources{CPURequest: 1000, CPULimit: 1000, MemoryRequest: 1024 * mib, MemoryLimit: 1024 * mib}
	young.cores, young.bytes = young.cores[:stepsOfADay/2], young.bytes[:stepsOfADay/2]
	full, open := usual("full"), usual("open")
	full.today.MemoryLimit, full.bytes = 600*mib, slices.Repeat([]float64{580 * mib}, len(full.bytes))
	open.today.MemoryLimit = 0
	return []workload{web, other, usual("web-api"), jvm, fixed, killed, slow, young, full, open}
}

func scalerOfWeb() *scaling.HorizontalPodAutoscaler {
	h := &scaling.HorizontalPodAutoscaler{ObjectMeta: meta.ObjectMeta{Namespace: "shop", Name: "web"}}
	h.APIVersion, h.Kind, h.Spec.MaxReplicas = "autoscaling/v2", "HorizontalPodAutoscaler", 6
	h.Spec.ScaleTargetRef = scaling.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "web"}
	target := scaling.MetricTarget{Type: scaling.UtilizationMetricType, AverageUtilization: new(int32(60))}
	h.Spec.Metrics = []scaling.MetricSpec{
		{Type: scaling.ResourceMetricSourceType, Resource: &scaling.ResourceMetricSource{Name: "cpu", Target: target}},
	}
	return h
}

func TestProductionGivesValues(t *testing.T) {
	tier.Integration(t)
	s := newSite(t, past.StartPrometheus(t), time.Minute, shop())
	scalers := s.clients.AutoscalingV2().HorizontalPodAutoscalers("shop")
	_, err := scalers.Create(t.Context(), scalerOfWeb(), meta.CreateOptions{})
	must(t, err)
	for name, step := range map[string]func(site){
		"scan":                 checkValues,
		"scan without history": checkNoEvidence,
		"apply of a scan":      checkOneBranch,
		"tune without a test":  checkTuneFallsBack,
		"tune of a namespace":  checkFleet,
	} {
		t.Run(name, func(t *testing.T) {
			own := s
			own.t, own.dir = t, t.TempDir()
			step(own)
		})
	}
}

func (s site) expect(printed string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(printed), " "), part) {
			s.t.Errorf("%q is missing from:\n%s", part, printed)
		}
	}
}

func checkValues(s site) {
	proposals, _ := s.scan()
	lowest, _ := s.scan("--memory-limit", "lowest")
	for name, want := range map[string]struct {
		// The CPU request and limit in millicores, and the memory request and limit in Mi.
		values [4]int64
		// lowest are the memory request and limit with --memory-limit lowest.
		lowest [2]int64
		reason trial.TestReasonKind
	}{
		"shop/web":     {[4]int64{630, 2000, 300, 1024}, [2]int64{300, 600}, ""}, // its HPA aims at 600m
		"shop/web-api": {[4]int64{110, 2000, 300, 1024}, [2]int64{300, 600}, ""}, // 100m plus 5%; twice 300Mi
		"other/web":    {[4]int64{110, 2000, 100, 1024}, [2]int64{100, 200}, ""},
		"shop/full":    {[4]int64{110, 2000, 580, 870}, [2]int64{580, 870}, ""}, // 580Mi plus 50%
		"shop/open":    {[4]int64{110, 2000, 300, 0}, [2]int64{300, 600}, ""},
		"shop/jvm":     {[4]int64{110, 2000, 512, 1024}, [2]int64{512, 1024}, trial.ForHeap},
		"shop/fixed":   {[4]int64{1000, 1000, 1024, 1024}, [2]int64{450, 450}, trial.ForGuaranteed},
		"shop/killed":  {[4]int64{110, 2000, 300, 2048}, [2]int64{300, 2048}, trial.ForKills}, // twice 1024Mi
		"shop/slow":    {[4]int64{1000, 2000, 300, 1024}, [2]int64{300, 600}, trial.ForThrottling},
		"shop/young":   {[4]int64{1000, 2000, 512, 1024}, [2]int64{512, 1024}, trial.ForEvidence},
	} {
		p := proposals[name]
		c, _ := p.Settings().Of("app")
		got := [4]int64{int64(c.CPURequest), int64(c.CPULimit), int64(c.MemoryRequest / mib), int64(c.MemoryLimit / mib)}
		reason, _ := lists.Find(p.WorthATest, func(trial.TestReason) bool { return true })
		if got != want.values || reason.Kind != want.reason || p.Confirmed || (p.Missing != "") != (name == "shop/young") {
			s.t.Errorf("%s: got %v and %v, want %v; missing: %q", name, got, p.WorthATest, want, p.Missing)
		}
		c, _ = lowest[name].Settings().Of("app")
		if got := [2]int64{int64(c.MemoryRequest / mib), int64(c.MemoryLimit / mib)}; got != want.lowest {
			s.t.Errorf("%s, at the lowest limit: got %v, want %v", name, got, want.lowest)
		}
	}
	s.expect(s.plimsoll(0, "scan", "-n", "shop", "--prometheus-url", s.metrics, "--memory-limit", "lowest").printed,
		"--memory-limit lowest # load-tests copies")
	table := s.plimsoll(0, "scan", "-n", "shop", "--prometheus-url", s.metrics).printed
	s.expect(table, "1000m 110m at the p95 of 3 days, a Pod used 100m, plus 5%",
		// The HPA keeps its point, which counts the proxy: 60% of 1100m is 660m.
		"HPA CPU target 60% 660m",
		"600Mi 870Mi nearly full", "Load tests could save up to", "of their requests today",
		"without values: istio-proxy", "No values for shop deployment/young", "Next: plimsoll tune -n shop")
}

func checkNoEvidence(s site) {
	s.expect(s.plimsoll(0, "scan", "-A").printed, "and 9 more: no day of its usage is known. Name a Prometheus")
	if saved, _ := os.ReadDir(s.dir); len(saved) > 0 {
		s.t.Errorf("a scan without values has saved %v", saved)
	}
}

// commitShop makes a checkout with one file for all workloads of the namespace but slow.
func (s site) commitShop() {
	objects := []any{scalerOfWeb()}
	for _, w := range shop() {
		if w.namespace == "shop" && w.name != "slow" {
			objects = append(objects, w.deployment())
		}
	}
	var text []byte
	for _, o := range objects {
		document, err := yaml.Marshal(o)
		must(s.t, err)
		text = fmt.Appendf(text, "---\n%s", document)
	}
	must(s.t, os.WriteFile(filepath.Join(s.dir, "shop.yaml"), text, 0o600))
	s.commit()
}

// bind writes the file that binds the checkout to all namespaces of the cluster.
func (s site) bind() {
	namespaces, err := s.clients.CoreV1().Namespaces().List(s.t.Context(), meta.ListOptions{})
	must(s.t, err)
	text := []byte("folders:\n")
	for _, n := range namespaces.Items {
		text = fmt.Appendf(text, "- {path: ., namespace: %s, uid: %s}\n", n.Name, n.UID)
	}
	must(s.t, os.WriteFile(filepath.Join(s.dir, ".plimsoll-folders"), text, 0o600))
}

func (s site) commit() {
	s.bind()
	for _, line := range []string{"init -q -b main", "config user.name Test", "config user.email test@example.com",
		"add shop.yaml .plimsoll-folders", "commit -qm first"} {
		s.git(line)
	}
}

func (s site) git(line string) string {
	s.t.Helper()
	r := s.run("git", strings.Fields(line)...)
	if r.code != 0 {
		s.t.Fatalf("git %s: %s", line, r.printed)
	}
	return r.out
}

// checkBranch expects a commit for each workload with values that the checkout has.
func (s site) checkBranch(applied ran) {
	s.t.Helper()
	s.expect(applied.out, "New requests and limits for 6 workloads", "In total, the new CPU and memory requests save",
		"Left as they were - shop deployment/slow: it could not be edited")
	s.expect(s.git("rev-list --count main..new"), "6")
	s.expect(s.git("diff main new"), "+ averageValue: 660m", "+ memory: 300Mi", "+ memory: 870Mi", `+ cpu: "110m"`)
	s.git("diff --exit-code HEAD")
}

func checkOneBranch(s site) {
	s.commitShop()
	s.plimsoll(0, "scan", "-n", "shop", "--prometheus-url", s.metrics)
	apply := []string{"apply", "plimsoll-report/scan/latest", "--to", ".", "--branch", "new", "--allow", "early",
		"--min-saving", "0"}
	s.expect(s.plimsoll(3, apply...).printed, "not tested", "--allow untested")
	s.expect(s.git("branch --list"), "* main")
	s.checkBranch(s.plimsoll(3, append(apply, "--allow", "untested")...))
}

// No workload of the shop has a port, so none can be tested.
func checkTuneFallsBack(s site) {
	s.commitShop()
	tuned := s.plimsoll(3, "tune", "deploy/web-api", "-n", "shop", "--prometheus-url", s.metrics).printed
	s.expect(tuned, "has no port", "from production, and not tested", "CPU request 1000m 110m production",
		"plimsoll apply --allow untested")
	s.expect(s.run(s.program, "report").printed, "CPU request 1000m 110m production")
	s.expect(s.plimsoll(3, "apply", "--to", ".").printed, "--allow untested")
	s.plimsoll(0, "apply", "--to", ".", "--allow", "untested")
	s.expect(s.git("diff"), `+ cpu: "110m"`)
	lowest := s.plimsoll(3, "tune", "deploy/web-api", "-n", "shop", "--prometheus-url", s.metrics,
		"--memory-limit", "lowest")
	s.expect(lowest.printed, "memory limit 1024Mi 600Mi production")
	young := s.plimsoll(2, "tune", "deploy/young", "-n", "shop", "--prometheus-url", s.metrics).printed
	s.expect(young, "has no port", "Production gives no values either")
}

func checkFleet(s site) {
	s.commitShop()
	tuned := s.plimsoll(3, "tune", "-n", "shop", "--prometheus-url", s.metrics).printed
	s.expect(tuned, "one after the other: shop deployment/killed: left out: it has no port",
		"Production gives values for 8 workloads", "--branch new-sizes --allow untested")
	s.checkBranch(s.plimsoll(3, "apply", "--to", ".", "--branch", "new", "--allow", "untested,early", "--min-saving=0"))
	s.expect(s.plimsoll(3, "tune", "-A", "-l", "app=web", "--prometheus-url", s.metrics).printed,
		"2 workloads", "other deployment/web")
}
