package session

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/cli-runtime/pkg/genericclioptions"
	clients "k8s.io/client-go/kubernetes"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/session/untested"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/controlplane"
	history "github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var histories = flag.Uint64("histories", 12, "how many histories TestATestDoesNotOverruleTheHistory generates")

// generated is quiet now, and busy for some hours of each day. It has no metric of its requests.
func generated(seed uint64) (w history.Workload, quiet history.Use) {
	r := rand.New(rand.NewPCG(seed, 1))
	quiet = history.Use{CPU: float64(5 + r.IntN(200)), Memory: float64(30 + r.IntN(300))}
	busy := history.Use{CPU: quiet.CPU * (1 + 5*r.Float64()), Memory: quiet.Memory * (1 + r.Float64())}
	busy.Cache, busy.Throttled = float64(r.IntN(2)*r.IntN(1000)), float64(r.IntN(2))
	w = history.Workload{Namespace: "shop", Name: fmt.Sprint("web-a", seed)}
	w.Today.CPURequest, w.Today.CPULimit = scenarios.MilliCPU(50+10*r.IntN(150)), scenarios.MilliCPU(2000*r.IntN(2))
	w.Today.MemoryRequest, w.Today.MemoryLimit = scenarios.Bytes(64+r.IntN(1000))*mib, 2048*mib
	for range 1 + r.IntN(3) {
		use := history.Daily(quiet, busy, time.Duration(20+r.IntN(500))*time.Minute, time.Duration(2+r.IntN(9))*time.Hour)
		rollout := time.Duration(1+r.IntN(60)) * time.Hour
		w.Pods = append(w.Pods, history.Pod{Until: rollout, Use: use}, history.Pod{From: rollout, Use: use})
	}
	switch r.IntN(6) {
	case 0, 1:
		w.Targets = map[string]int{"cpu": 50 + r.IntN(40)}
	case 2:
		w.Targets = map[string]int{"memory": 80}
	case 3:
		w.VPA = []string{"4", "1m"}[r.IntN(2)]
	}
	if r.IntN(4) == 0 {
		w.Today.CPULimit, w.Today.CPURequest, w.Today.MemoryRequest = 2000, 2000, w.Today.MemoryLimit
	}
	if r.IntN(4) == 0 {
		w.Relabel = func(s *history.Series) bool {
			return strings.Contains(s.Name, "cpu") || strings.Contains(s.Name, "set")
		}
	}
	return w, quiet
}

// quietPods show their usage of now, and have no cat.
type quietPods struct {
	testbed.Deployed
	use history.Use
}

func (quietPods) Replicas() int { return 1 }

func (quietPods) LivePeaks(context.Context) ([]trial.LiveUse, error) {
	return nil, errors.New("no cat")
}

func (p quietPods) LiveUse(context.Context) ([]trial.LiveUse, error) {
	cpu := trial.LiveUse{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Kind: trial.LiveUsage}
	cpu.Amount = int64(p.use.CPU)
	return append(memoryUse(trial.LiveUsage, int64(p.use.Memory)), cpu), nil
}

// tuneWhileQuiet is a whole search, but its copy is simulated.
func tuneWhileQuiet(t *testing.T, c Config, w history.Workload, quiet history.Use) trial.Result {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c.Object, c.Paths, c.Rate, c.Yes = "deploy/"+w.Name, []string{"/"}, "100/s", true
	c.File, c.Reports = filepath.Join(t.TempDir(), "web.yaml"), reportdir.Dir(t.TempDir())
	s := newSession(c, nil, func(event.Event) error { return nil })
	tested, err := s.Read(t.Context())
	check(err)
	tested.ForSearch(c.Choices)
	file := tested.File
	file.Workload.Containers[0].Resources = w.Today
	file.Workload.Simulated = &scenarios.SimulatedService{MemoryBase: scenarios.Bytes(quiet.Memory) * mib,
		CPUPerHit: time.Duration(quiet.CPU / file.PeakRate() * float64(time.Millisecond)), BaseService: 20 * time.Millisecond}
	client, err := c.Cluster.Connect(t.Context())
	check(err)
	around, err := snapshot.Read(t.Context(), client, w.Namespace, c.Object)
	check(err)
	bed := opener.Simulate(file)
	bed.Simulated, bed.Deployed, bed.Around, bed.HasPast = false, quietPods{use: quiet}, &around, true
	bed.Version.Deployed = true
	result, err := s.runOn(t.Context(), bed, &tested, &search{pods: tested.Pods})
	check(err)
	return *result.Report.Result.Result
}

// Each command sends its own queries to a real Prometheus.
func TestATestDoesNotOverruleTheHistory(t *testing.T) {
	tier.Integration(t)
	plane := controlplane.Start(t)
	admin := plane.Config(controlplane.AdminToken)
	admin.QPS = -1
	var c Config
	c.Prometheus.URL, c.Cluster.Kubectl = history.StartPrometheus(t), genericclioptions.NewConfigFlags(false)
	c.Cluster.Kubectl.KubeConfig = new(plane.Kubeconfig(t, controlplane.AdminToken))
	c.Cluster.Kubectl.Namespace, c.Cluster.Kubectl.CacheDir = new("shop"), new(t.TempDir())
	for seed := range *histories {
		w, quiet := generated(seed)
		w.Create(t, clients.NewForConfigOrDie(admin))
		w.Record(t, c.Prometheus.URL, time.Now())
		target, _ := deployed.ParseTarget(w.Namespace, "deploy/"+w.Name)
		scope := survey.Scope{Namespace: w.Namespace, Only: target}
		ranked, err := untested.Scan(t.Context(), new(c), scope, false, func(event.Event) error { return nil })
		if err != nil || !ranked.HasValues() {
			t.Fatalf("seed %d: %v: %+v", seed, err, ranked.Proposals)
		}
		for _, v := range raisedWithoutATest(t, c, w) {
			if v.New < v.Now {
				t.Errorf("seed %d: with --raise-only, the fallback lowers %+v", seed, v)
			}
		}
		tuned := tuneWhileQuiet(t, c, w, quiet)
		if !tuned.Verified || tuned.Breaks() {
			t.Fatalf("seed %d: %s; %+v", seed, tuned.Why, tuned.Conflicts)
		}
		for _, problem := range append(belowScan(ranked.Proposals[0], tuned), changedAutoscalers(w, tuned)...) {
			t.Errorf("seed %d: %s", seed, problem)
		}
	}
}

// raisedWithoutATest returns the values that tune --raise-only falls back to if it can't test w.
func raisedWithoutATest(t *testing.T, c Config, w history.Workload) []trial.ProposedValue {
	c.Object = "deploy/" + w.Name
	c.FallsBack = true
	c.Choices = choices.Given{"raise-only": "true"}
	c.Reports = reportdir.Dir(t.TempDir())
	result, err := newSession(c, nil, nil).fallBack(t.Context(), nil, nil, fault.Untestable(errors.New("no port")))
	if result == nil {
		t.Fatal(err)
	}
	return result.Report.Result.Result.Untested.Values
}

// belowScan excuses a request only if scan says that it takes a test, and then not below its usage.
func belowScan(p trial.Proposal, tuned trial.Result) (problems []string) {
	for i, v := range p.Values {
		if v.Setting != trial.RequestSetting {
			continue
		}
		least := v.New
		if limit := p.Values[i+1]; v.New == limit.New && strings.Contains(limit.Why, "only a test") {
			used, _ := lists.Find(p.Usage, func(use trial.LiveUse) bool { return use.Limit == v.Limit })
			least = used.Amount
		}
		if got := tuned.Settings.Request(v.Limit); got < least {
			problems = append(problems, fmt.Sprintf("tune requests %d for %s, and scan %d: %s", got, v.Limit, least, v.Why))
		}
	}
	return problems
}

func changedAutoscalers(w history.Workload, tuned trial.Result) (problems []string) {
	today := trial.Settings{{Container: "app", Resources: w.Today}}
	widened := len(tuned.Autoscalers) > 0
	if w.VPA != "" && (tuned.Settings[0] != today[0] || widened != (w.VPA == "1m")) {
		problems = append(problems, fmt.Sprintf("under a VPA: %+v, %+v", tuned.Settings, tuned.Autoscalers))
	}
	for resource, before := range w.Targets {
		l, after := trial.Limit{Container: "app", Resource: trial.Resource(resource)}, before
		for _, change := range tuned.Autoscalers {
			if v := change.Values[0]; strings.Contains(v.Name, "target") {
				after, _ = strconv.Atoi(v.To)
			}
		}
		earlier := int64(after)*tuned.Settings.Request(l) < int64(before)*today.Request(l)
		if earlier && tuned.Settings.Limit(l) == today.Limit(l) && w.Today.CPURequest != w.Today.CPULimit {
			problems = append(problems, fmt.Sprintf("%d%% of %+v become %d%% of %+v: %q",
				before, today, after, tuned.Settings, tuned.Warnings))
		}
	}
	return problems
}
