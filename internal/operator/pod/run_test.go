package pod

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/operator/policy"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/workload/local"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/trial"
)

// realRun is a real session of a Pod. Only the API server is a stand-in.
type realRun struct {
	file    string
	mode    api.Mode
	allowed []string
	// gate asked for the run. redeployed: the workload changes after the first trial.
	gate, redeployed bool
	live             []corev1.Pod
	// ends is the error that ends the session as its trials begin. It may be nil.
	ends error
}

func (c realRun) result(t *testing.T) api.Result {
	t.Helper()
	var changed atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		var reply any = struct{}{}
		switch path.Base(r.URL.Path) {
		case "files":
			reply = corev1.ConfigMap{Data: map[string]string{policy.FileName: c.file, "rows.csv": "q\na&b\n"}}
		case "pods":
			reply = corev1.PodList{Items: c.live}
		case "web":
			reply = json.RawMessage(fmt.Sprintf(`{"apiVersion": "apps/v1", "kind": "Deployment", "spec": {
				"selector": {"matchLabels": {"app": "web"}}, "template": {"metadata": {"labels": {"changed": "%v"}}}}}`, changed.Load()))
		}
		_ = json.NewEncoder(w).Encode(reply)
	}))
	defer server.Close()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, os.WriteFile(kubeconfig, []byte("current-context: c\ncontexts: [{name: c, context: {cluster: c}}]\n"+
		"clusters: [{name: c, cluster: {server: '"+server.URL+"'}}]\n"), 0o600))
	t.Setenv("KUBECONFIG", kubeconfig)
	p := Pod{LookupEnv: os.LookupEnv, Order: api.Order{Namespace: "shop", Job: "job", Allowed: append(c.allowed, policy.Local, policy.Files),
		Test: api.TestSpec{Workload: "deploy/web", ConfigMap: "files", Mode: c.mode}}}
	p.Log = func(e event.Event) error {
		if _, began := e.(event.Began); began {
			return c.ends
		}
		if e, ended := e.(event.TrialEnded); ended {
			changed.Store(c.redeployed)
			if e.Trial.OnBusyMachine() { // repeats would take a minute
				return errors.New("the machine is busy")
			}
		}
		return nil
	}
	_, _, err := p.connect(t.Context())
	must(t, err)
	if c.gate {
		deployed, err := p.workload(t.Context())
		must(t, err)
		p.TemplateHash = deployed.TemplateHash
	}
	r, err := p.measure(t.Context(), &metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(time.Now().Add(-time.Minute))})
	must(t, err)
	return r
}

func (c realRun) expect(t *testing.T, phase api.Phase, words string) api.Result {
	t.Helper()
	c.mode = api.Check
	r := c.result(t)
	if r.Phase != phase || !strings.Contains(r.Message, words) {
		t.Errorf("got %+v, want %s with %q", r, phase, words)
	}
	return r
}

func TestGateFailsAVersionThatDoesNotWork(t *testing.T) {
	w, err := local.New(scenarios.File{}, local.Options{})
	if errors.Is(err, local.ErrNoCgroup) {
		t.Skip(err)
	}
	must(t, err)
	must(t, w.Close(t.Context()))
	program := built.Program(t, "test/kube/broken")
	file := func(flags string) string {
		return `workload: {kind: local, name: web, readiness: {http: /healthz},
  containers: [{name: app, command: [` + program + `, ` + flags + `]}]}
traffic: {hits: [{name: work, path: /work}]}
scenarios: [{name: soak, kind: soak, rate: 50/s, warmup: 1s, for: 3s}]
slos: [errors < 10%]`
	}
	versions := map[string]string{"-status=404": "404", "-status=401": "401", "-status=404, -good=10": "", "-good=10": "code 3"}
	for flags, words := range versions {
		t.Run(flags, func(t *testing.T) { realRun{file: file(flags), gate: true}.expect(t, api.Failed, words) })
	}
	realRun{file: file("-status=404")}.expect(t, api.NotMeasured, "404") // without a gate, the file is the likelier cause
}

// simulated is a scenario file, with pairs of old and new text.
func simulated(changes ...string) string {
	return strings.NewReplacer(changes...).Replace(`workload:
  kind: simulated
  name: web
  containers: [{name: app, resources: {limits: {cpu: "2", memory: 512Mi}}}]
  simulated: {cpu_per_hit: 10us, memory_base: 40Mi}
traffic: {hits: [{name: work, path: /work}]}
scenarios: [{name: soak, kind: soak, rate: 100/s, warmup: 4s, for: 60s}]
slos: [p99 < 100ms]`)
}

func TestGateFailsAVersionThatFillsItsMemory(t *testing.T) {
	file := simulated("40Mi", "40Mi, memory_leak_per_hit: 16Ki")
	realRun{file: file, gate: true}.expect(t, api.Failed, "memory")
	realRun{file: file}.expect(t, api.Failed, "leaks")
}

func TestGateGivesNoVerdictAfterADeploy(t *testing.T) {
	realRun{file: simulated(), gate: true}.expect(t, api.Passed, "")
	realRun{file: simulated(), gate: true, redeployed: true}.expect(t, api.Refused, api.Superseded)
}

func TestGateFailsAVersionWhoseLivePodCrashes(t *testing.T) {
	tooFewRequests := simulated("p99", "p99.99")
	for ago, want := range map[time.Duration]api.Phase{0: api.Failed, time.Hour: api.NotMeasured} {
		end := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 3, FinishedAt: metav1.NewTime(time.Now().Add(-ago))}}
		pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Ready: true, LastTerminationState: end}}}}
		realRun{file: tooFewRequests, gate: true, live: []corev1.Pod{pod}}.expect(t, want, "")
		pod.DeletionTimestamp = new(metav1.Now())
		realRun{file: tooFewRequests, gate: true, live: []corev1.Pod{pod}}.expect(t, api.NotMeasured, "")
	}
}

func TestWarningsReachTheStatus(t *testing.T) {
	acceptedLeak := simulated("40Mi", "40Mi, memory_leak_per_hit: 16Ki", "512Mi", "64Gi") +
		"\ncheck: {accepted_growth: 10Gi}"
	for want, file := range map[string]string{
		"assumed the rate": simulated("traffic: {", "traffic: {assumed: [rate], "),
		"look for a leak":  acceptedLeak,
		"scenarios.yaml:6": simulated("/work", "'/work?q={{.q}}', data: rows.csv"),
	} {
		if r := (realRun{file: file}).expect(t, api.Passed, "status.warnings"); !strings.Contains(strings.Join(r.Warnings, " "), want) {
			t.Errorf("%q lack %q", r.Warnings, want)
		}
	}
}

func TestLimitOnRatesHoldsForCapacity(t *testing.T) {
	for _, c := range []struct {
		first   string
		allowed []string
		most    float64
	}{
		{"100/s", nil, 5000}, {"100/s", []string{policy.HighRates}, 5000},
		{"3000/s", nil, 20000}, {"3000/s", []string{policy.HighRates}, 30000},
	} {
		r := realRun{file: simulated("100/s", c.first), mode: api.Capacity, allowed: c.allowed}.result(t)
		if got, _ := strconv.ParseFloat(r.HitsPerSecond, 64); got > c.most || got < 0.85*c.most {
			t.Errorf("%+v: %+v", c, r)
		}
	}
}

// A gate with notMeasured: pass would otherwise pass every revision.
func TestGateRefusesARunThatLacksAWord(t *testing.T) {
	lack := fault.WithRemedy(errors.New("the copy has connected to db"), allow.Remedy("anyway,", []string{"db", "mq"}))
	r := realRun{file: simulated(), gate: true, ends: lack}.expect(t, api.Refused, "spec.allow: host=db, host=mq")
	if strings.Contains(r.Message, "--allow") {
		t.Errorf("the status names a flag: %s", r.Message)
	}
}

func TestARefusalIsWordedForALoadTest(t *testing.T) {
	copied := allow.Decide("it is new", []allow.Dependency{{Name: "db", Where: "DB_HOST"}}, allow.List{}, false)
	r := verdict(api.Result{}, nil, copied.Refusal("deploy/web"))
	isWorded := strings.HasSuffix(r.Message, "spec.allow: host=db") && !strings.Contains(r.Message, "--")
	if r.Phase != api.Refused || !isWorded {
		t.Errorf("got %+v", r)
	}
}

func TestAnErrorThatHasEndedACheckIsSaidOnce(t *testing.T) {
	err := fault.WithRemedy(errors.New("the time is up"), fault.Remedy{Flag: "--max-time", Text: "; add --max-time"})
	found := &session.Result{Judgement: trial.Inconclusive}
	found.Report.Check = &baseline.Check{Why: err.Error()}
	if r := verdict(api.Result{}, found, err); r.Message != "the time is up; raise spec.maxMinutes" {
		t.Errorf("got %+v", r)
	}
}
