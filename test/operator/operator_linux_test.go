package operator

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/test/support/controlplane"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The parts share one API server, and each has an operator of its own.
func TestOperator(t *testing.T) {
	shared := newWorld(t)
	for _, part := range []struct {
		name string
		test func(*world)
	}{{"schema", schema}, {"mistakes", mistakes}, {"queue", queue}, {"images", images}, {"history", history},
		{"gates", gates}, {"callers", callers}, {"fairness", fairness}, {"sessions", sessions}, {"removal", removal}} {
		t.Run(part.name, func(t *testing.T) {
			if !slices.Contains([]string{"queue", "gates", "callers", "fairness"}, part.name) {
				tier.E2E(t)
			}
			w := *shared
			w.TB = t
			if part.name != "removal" {
				defer w.awaitNothing("jobs")
				defer w.run("delete", "loadtests,loadtestruns", "--all")
			}
			part.test(&w)
		})
	}
}

func (w *world) awaitCondition(test, kind, status, words string) {
	w.Helper()
	w.await(func() string {
		var o api.LoadTest
		w.must(w.Get(w.Context(), key(test), &o))
		if c := meta.FindStatusCondition(o.Status.Conditions, kind); c == nil || string(c.Status) != status || !strings.Contains(c.Message, words) {
			return fmt.Sprintf("%s is not %s with %q: %+v", kind, status, words, c)
		}
		return ""
	})
}

func schema(w *world) {
	for spec, want := range map[string]string{
		"mode: envelope":            "Unsupported value",
		"serviceAccountName: other": "unknown field",
		"mode: tune, gate: {tokenSHA256: " + strings.Repeat("a", 64) + "}": "needs mode: check",
		"timeZone: UTC":     "timeZone needs a schedule",
		"allow: [system]":   "should match",
		"allow: ['host=*']": "should match",
		"groups: ['a,b']":   "should match",
		"pullRequest: {image: a, repository: 'https://git.example/a'}":        "needs mode: tune",
		"mode: tune, pullRequest: {image: a, repository: 'ext::some helper'}": "should match",
	} {
		text := "{apiVersion: plimsoll.dev/v1alpha1, kind: LoadTest, metadata: {name: a}, spec: {workload: deploy/a, configMap: a, " + spec + "}}"
		if _, err := w.try("# YAML\n"+text, "create", "-f", "-"); err == nil || !strings.Contains(err.Error(), want) {
			w.Errorf("%s: %v, want %q", spec, err, want)
		}
	}
	w.ask("a", "a")
	if _, err := w.try("", "patch", "loadtestrun/a", "--type=merge", "-p", `{"spec":{"loadTest":"b"}}`); err == nil || !strings.Contains(err.Error(), "can't be changed") {
		w.Errorf("a run was changed: %v", err)
	}
}

func mistakes(w *world) {
	w.startOperator("--max-runs=1")
	w.declare("busy", "busy", api.TestSpec{})
	w.ask("busy", "busy")
	w.awaitRun("busy", api.Running, "")
	w.must(w.Create(w.Context(), &api.LoadTest{ObjectMeta: named("new"), Spec: api.TestSpec{Workload: "deploy/new", ConfigMap: "new"}}))
	w.awaitCondition("new", "Valid", "False", `configmaps "new" not found`)
	w.setFile("new", file("new"))
	w.awaitCondition("new", "Valid", "False", `deployments.apps "new" not found`)
	w.deploy("new", "web:1")
	w.awaitCondition("new", "Valid", "True", "")
	w.ask("waits", "new")
	w.awaitRun("waits", api.Queued, "free slot")
	w.setFile("new", strings.Replace(file("new"), "20/s", "fast", 1))
	w.awaitRun("waits", api.Refused, "scenarios.yaml:3:")
	w.setFile("new", strings.Replace(file("new"), "path: /", "path: orders?token=planted-in-a-mistake&to=/", 1))
	w.awaitCondition("new", "Valid", "False", "orders?token=")
	if text := w.run("describe", "loadtest/new"); strings.Contains(text, "planted") {
		w.Errorf("a secret shows:\n%s", text)
	}
	w.setFile("new", strings.Replace(file("new"), "name: app", "name: main", 1))
	w.awaitCondition("new", "Valid", "False", `has no container "main"; it has app`)
	w.ask("stray", "none")
	w.awaitRun("stray", api.Refused, `"none" not found`)
	w.run("delete", "serviceaccount", api.Account)
	w.awaitCondition("busy", "Valid", "False", "takes part once it has this account")
	w.run("create", "serviceaccount", api.Account)
	w.awaitCondition("busy", "Valid", "True", "")
	w.must(w.Create(w.Context(), &api.LoadTest{ObjectMeta: named("rollout"), Spec: api.TestSpec{Workload: "rollout/web", ConfigMap: "rollout"}}))
	w.setFile("rollout", strings.Replace(file("web"), "deploy/", "rollout/", 1))
	w.awaitCondition("rollout", "Valid", "False", "read rollout/web")
	if text := w.run("describe", "loadtestrun/waits"); !strings.Contains(text, "Warning  Refused") {
		w.Errorf("no event:\n%s", text)
	}
}

func queue(w *world) {
	w.declare("orders", "orders", api.TestSpec{Groups: []string{"db"}})
	w.declare("both", "both", api.TestSpec{Groups: []string{"db", "cache"}})
	w.declare("cache", "cache", api.TestSpec{Groups: []string{"cache"}})
	w.declare("alone", "alone", api.TestSpec{})
	w.declare("last", "last", api.TestSpec{})
	w.startOperator("--max-runs=2", "--namespaces="+namespace)
	w.run("wait", "loadtests", "--all", "--for=condition=Valid", "--timeout=5m")
	for i, test := range []string{"orders", "both", "cache", "alone", "alone", "last"} {
		w.ask(fmt.Sprint("r", i+1), test)
	}
	w.awaitRun("r2", api.Queued, "waits for group db")
	w.awaitRun("r3", api.Queued, "waits for group cache") // free, but r2 is older
	w.awaitRun("r5", api.Queued, "waits for workload shop/alone")
	w.awaitRun("r6", api.Queued, "waits for a free slot")
	w.Log("\n" + w.run("get", "plimsoll"))
	w.end("r1", api.Failed)
	w.awaitRun("r2", api.Running, "")
	w.awaitRun("r4", api.Running, "")
	w.run("patch", "loadtestrun/r4", "--type=merge", "-p", `{"metadata":{"finalizers":["example.com/other"]}}`)
	w.run("delete", "loadtestrun/r4", "--wait=false")
	first := w.awaitRun("r5", api.Running, "")
	w.run("patch", "loadtestrun/r4", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`)
	w.run("delete", "job/"+first.Status.Job)
	w.await(func() string {
		if w.awaitRun("r5", api.Running, "").Status.JobUID == first.Status.JobUID {
			return "a run whose Job was deleted gets no other"
		}
		return ""
	})
	w.awaitRun("r6", api.Queued, "waits for a free slot")
	w.run("create", "quota", "none", "--hard=count/jobs.batch=0")
	w.run("patch", "quota/none", "--subresource=status", "-p", `{"status":{"hard":{"count/jobs.batch":"0"},"used":{"count/jobs.batch":"0"}}}`) // as its controller would
	w.end("r5", api.Passed)
	w.awaitRun("r6", api.NotMeasured, "the cluster refuses its Job")
	w.run("delete", "quota/none")
}

func fairness(w *world) {
	for _, name := range []string{"a", "b", "nightly", "release"} {
		w.declare(name, name, api.TestSpec{})
	}
	w.startOperator("--allow=local")
	w.run("wait", "loadtests", "--all", "--for=condition=Valid", "--timeout=5m")
	for _, name := range []string{"a", "b", "nightly"} {
		w.ask(name, name)
	}
	w.awaitRun("nightly", api.Queued, "in this namespace")
	w.must(w.Create(w.Context(), &api.LoadTestRun{ObjectMeta: named("release"), Spec: api.RunSpec{LoadTest: "release", Trigger: "Gate"}}))
	w.awaitRun("release", api.Queued, "in this namespace")

	text, err := os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml")
	w.must(err)
	other := metav1.ObjectMeta{Namespace: "default", Name: api.Account}
	run := &api.LoadTestRun{ObjectMeta: other, Spec: api.RunSpec{LoadTest: other.Name}}
	for _, o := range []client.Object{&corev1.ServiceAccount{ObjectMeta: other},
		&corev1.ConfigMap{ObjectMeta: other, Data: map[string]string{"scenarios.yaml": string(text)}},
		&api.LoadTest{ObjectMeta: other, Spec: api.TestSpec{Workload: "deploy/model", ConfigMap: other.Name}}, run} {
		w.must(w.Create(w.Context(), o))
		defer func() { w.must(w.Delete(w.Context(), o)) }()
	}
	w.await(func() string {
		if w.must(w.Get(w.Context(), client.ObjectKeyFromObject(run), run)); run.Status.Phase != api.Running {
			return "another namespace does not get the third slot: " + run.Status.Message
		}
		return ""
	})

	w.end("a", api.Passed)
	w.awaitRun("release", api.Running, "")
	w.awaitRun("nightly", api.Queued, "")
}

// rollOut stands in for the controller of Deployments.
func (w *world) rollOut(name string) {
	var d appsv1.Deployment
	w.must(w.Get(w.Context(), key(name), &d))
	d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1}
	w.must(w.Status().Update(w.Context(), &d))
}

// awaitOpen returns the one run that has not ended, once there are so many in all.
func (w *world) awaitOpen(all int) (name string) {
	w.Helper()
	w.await(func() string {
		runs := w.runs()
		for _, r := range runs {
			if name = r.Name; !r.Status.Phase.Ended() && len(runs) == all {
				return ""
			}
		}
		return fmt.Sprintf("%d runs, want %d and an open one", len(runs), all)
	})
	return name
}

func images(w *world) {
	operator := w.startOperator()
	w.declare("shop", "shop", api.TestSpec{OnNewImage: true})
	w.awaitCondition("shop", "Valid", "True", "")
	if n := len(w.runs()); n > 0 {
		w.Errorf("%d runs before the rollout has ended", n)
	}
	for i, c := range []struct {
		image   string
		verdict api.Phase
		passed  string
	}{{"web:1", api.Passed, "1"}, {"web:2", api.Failed, "0"}, {"web:1", api.NotMeasured, "0"}} {
		// Timestamps count whole seconds, and no two real runs end within one.
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
		w.deploy("shop", c.image)
		w.rollOut("shop")
		run := w.awaitOpen(i + 1)
		job := w.awaitRun(run, api.Running, "").Status.Job
		order := w.run("get", "job/"+job, "-o", "jsonpath={.spec.template.spec.containers[0].args[2]}")
		if !strings.Contains(order, `"Unapproved":true`) {
			w.Errorf("the copy of a new image does not count as changed: %s", order)
		}
		w.end(run, c.verdict)
		w.run("wait", "loadtest/shop", "--for=jsonpath={.status.lastVerdict}="+string(c.verdict), "--timeout=5m")
		w.await(func() string {
			if _, text := w.call(operator.url+"/metrics", ""); !strings.Contains(text, `plimsoll_loadtest_passed{loadtest="shop",loadtest_namespace="shop",workload="deploy/shop"} `+c.passed) {
				return text
			}
			return ""
		})
	}
}

func history(w *world) {
	w.startOperator()
	w.declare("kept", "kept", api.TestSpec{History: 2})
	for i, verdict := range []api.Phase{api.Passed, api.Passed, api.Failed, api.Failed, api.Failed} {
		name := fmt.Sprint("r", i+1)
		w.ask(name, "kept")
		if got, want := w.end(name, verdict).Status.Baseline, []string{"", "r1", "r2", "r2", "r2"}[i]; got != want {
			w.Errorf("%s is compared with %q, want %q", name, got, want)
		}
	}
	w.await(func() string {
		if left := w.run("get", "loadtestruns", "-o", "jsonpath={..name}"); strings.Join(strings.Fields(strings.ReplaceAll(left, "kept", "")), " ") != "r2 r4 r5" {
			return "left: " + left
		}
		return ""
	})
	w.run("delete", "loadtest/kept")
	w.awaitNothing("loadtestruns")
}

// call sends body by POST, or else a GET.
func (w *world) call(url, body string) (status int, text string) {
	reply, err := http.Get(url)
	if body != "" && err == nil {
		_ = reply.Body.Close()
		reply, err = http.Post(url, "application/json", strings.NewReader(body))
	}
	if err != nil {
		return 0, err.Error()
	}
	defer reply.Body.Close()
	all, _ := io.ReadAll(reply.Body)
	return reply.StatusCode, string(all)
}

func gates(w *world) {
	url := w.startOperator().url
	gate := api.Gate{TokenSHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("right"))), AnyCaller: true} // both controllers ask about it
	w.declare("gated", "gated", api.TestSpec{Gate: gate})
	w.declare("plain", "plain", api.TestSpec{})
	w.run("wait", "loadtests", "--all", "--for=condition=Valid", "--timeout=5m")
	body := func(test, token, revision string) string {
		return fmt.Sprintf(`{"name":"web","namespace":"shop","phase":"Progressing","checksum":%q,"metadata":{"test":%q,"token":%q}}`, revision, test, token)
	}
	for text, want := range map[string]int{body("gated", "wrong", "a"): 403, body("gated", "", "a"): 403, body("gated", gate.TokenSHA256, "a"): 403,
		body("plain", "", "a"): 403, body("plain", "right", "a"): 403, body("none", "right", "a"): 403, "text": 400, body("gated", "right", strings.Repeat("a", 20000)): 400} {
		if got, reply := w.call(url+"/argo", text); got != want {
			w.Errorf("%.150s: %d %s, want %d", text, got, reply, want)
		}
	}
	if got, _ := w.call(url+"/flagger/rollback", body("gated", "right", "a")); got != http.StatusConflict || len(w.runs()) > 0 {
		w.Fatalf("%d, and %d runs that nobody may start", got, len(w.runs()))
	}
	expect := func(revision, want string) (run string) {
		w.Helper()
		w.await(func() string {
			var a struct{ Answer, Run string }
			_, text := w.call(url+"/argo", body("gated", "right", revision))
			confirm, _ := w.call(url+"/flagger/confirm", body("gated", "right", revision))
			rollback, _ := w.call(url+"/flagger/rollback", body("gated", "right", revision))
			if json.Unmarshal([]byte(text), &a) != nil || a.Answer != want || a.Run == "" || (confirm == 200) != (want == "pass") || (rollback == 200) != (want == "fail") {
				return fmt.Sprintf("%s, confirm %d, rollback %d; want %s", text, confirm, rollback, want)
			}
			run = a.Run
			return ""
		})
		return run
	}
	w.end(expect("a", "wait"), api.Passed)
	expect("a", "pass")
	w.deploy("gated", "web:2") // the same checksum, and another template
	w.end(expect("a", "wait"), api.Failed)
	expect("a", "fail")
	w.end(expect("b", "wait"), api.NotMeasured)
	expect("b", "fail")
	for _, choice := range []string{"pass", "wait"} {
		w.run("patch", "loadtest/gated", "--type=merge", "-p", `{"spec":{"gate":{"notMeasured":"`+choice+`"}}}`)
		expect("b", choice)
	}
	old := w.awaitRun(expect("c", "wait"), api.Running, "")
	w.deploy("gated", "web:3")
	w.pod(old.Status.Job)
	w.awaitRun(old.Name, api.Refused, "another Pod template")
	if n := len(w.runs()); n != 4 {
		w.Errorf("%d runs for 4 revisions", n)
	}
	w.deploy("gated", "web:2") // back again, and still untested
	w.end(expect("c", "wait"), api.Passed)
	expect("c", "pass")
}

func callers(w *world) {
	w.run("apply", "--server-side", "-f", controlplane.Built(w, "crds", "rollout-crd.yaml"))
	defer w.run("delete", "crd/rollouts.argoproj.io")
	w.awaitKinds()
	spec := api.TestSpec{Gate: api.Gate{TokenSHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("right"))), NotMeasured: "pass"}}
	for _, name := range []string{"cart", "cart-primary", "restored", "restored-primary"} {
		w.declare(name, name, spec)
	}
	w.run("patch", "deploy/cart-primary", "-p",
		`{"metadata":{"ownerReferences":[{"apiVersion":"flagger.app/v1beta1","kind":"Canary","name":"carts","uid":"1","controller":true}]}}`)
	w.apply(map[string]any{"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout", "metadata": named("web"),
		"spec": map[string]any{"workloadRef": map[string]string{"apiVersion": "apps/v1", "kind": "Deployment", "name": "cart"}}})
	w.setFile("web", strings.Replace(file("web"), "deploy/", "rollout/", 1))
	spec.Workload, spec.ConfigMap = "rollout/web", "web"
	w.must(w.Create(w.Context(), &api.LoadTest{ObjectMeta: named("web"), Spec: spec}))
	url := w.startOperator().url
	w.run("wait", "loadtests", "--all", "--for=condition=Valid", "--timeout=5m")
	expect := func(route, canary, revision, test string, status int, words string) {
		w.Helper()
		body := fmt.Sprintf(`{"name":%q,"namespace":"shop","checksum":%q,"metadata":{"test":%q,"token":"right"}}`, canary, revision, test)
		if got, reply := w.call(url+route, body); got != status || !strings.Contains(reply, words) {
			w.Errorf("%s %s: %d %s, want %d with %q", route, body, got, reply, status, words)
		}
	}
	expect("/argo", "", "new", "web", 200, "has not yet seen")
	w.run("patch", "rollout/web", "--subresource=status", "--type=merge", "-p", `{"status":{"observedGeneration":"1","currentPodHash":"new"}}`)
	expect("/argo", "", "other", "web", 422, "another revision")
	expect("/argo", "", "new", "cart", 200, `"fail"`)
	for _, c := range [][2]string{{"billing", "cart"}, {"cart", "cart"}, {"carts", "cart-primary"}, {"carts", "restored"}, {"web", "web"}} {
		expect("/flagger/confirm", c[0], "a", c[1], 409, "not the targetRef")
		expect("/flagger/rollback", c[0], "a", c[1], 200, "spec.gate.anyCaller")
	}
	if n := len(w.runs()); n > 0 {
		w.Errorf("wrong callers have started %d runs", n)
	}
	expect("/argo", "", "new", "web", 200, "just been created")
	expect("/flagger/confirm", "carts", "a", "cart", 409, "just been created")
	expect("/flagger/confirm", "restored", "a", "restored", 409, "just been created")
}

// sessions runs the real command of the Pod, on a simulated service.
func sessions(w *world) {
	text, err := os.ReadFile("../../cmd/plimsoll/testdata/simulated.yaml")
	w.must(err)
	// With room for a stall, its memory limit would not fall.
	model := strings.Replace(string(text), "tuning:\n", "tuning:\n  pile_up: {stall: 0s}\n", 1)
	operator := w.startOperator("--allow=local")
	w.setFile("model", model)
	for _, mode := range []api.Mode{api.Check, api.Tune, api.Capacity} {
		w.must(w.Create(w.Context(), &api.LoadTest{ObjectMeta: named(string(mode)), Spec: api.TestSpec{Workload: "deploy/model", ConfigMap: "model", Mode: mode}}))
	}
	start := func(name string, mode api.Mode) (job string) {
		w.ask(name, string(mode))
		return w.awaitRun(name, api.Running, "").Status.Job
	}
	w.pod(start("first", api.Check))
	w.awaitRun("first", api.Passed, "no baseline")
	w.pod(start("second", api.Check))
	w.awaitRun("second", api.Passed, "nothing got worse than the baseline")
	w.pod(start("tuned", api.Tune))
	if s := w.awaitRun("tuned", api.Passed, "").Status; len(s.Values) != 1 || s.Values[0].MemoryLimit == "512Mi" || s.Values[0].CPULimit == "" || s.Trials < 3 {
		w.Errorf("%+v", s)
	}
	w.pod(start("climbed", api.Capacity))
	if s := w.awaitRun("climbed", api.Passed, "one Pod handles").Status; s.HitsPerSecond == "" {
		w.Errorf("%+v", s)
	}

	// A verdict stands, although the Pod is lost before the operator sees it, and the service is well again.
	job := start("slower", api.Check)
	operator.kill()
	w.setFile("model", strings.Replace(model, "1.3ms", "2ms", 1))
	w.pod(job)
	w.setFile("model", model)
	w.pod(job)
	w.startOperator("--allow=local")
	w.awaitRun("slower", api.Failed, "CPU per request")

	w.setFile("model", strings.ReplaceAll(model, "200/s", "150/s"))
	w.pod(start("other-load", api.Check))
	w.awaitRun("other-load", api.Passed, "no baseline")

	w.setFile("model", strings.NewReplacer("traffic:", "traffic:\n  assumed: [rate]",
		"slos:", "  - {name: peak, kind: spike, base: 20/s, peak: 50/s, at: 1m, for: 1m, total: 20m}\nslos:").Replace(model))
	w.pod(start("long", api.Check))
	if s := w.awaitRun("long", api.Passed, "1 warning").Status; len(s.Warnings) != 1 {
		w.Errorf("%+v", s)
	}

	job = start("changed", api.Check)
	w.setFile("model", strings.Replace(model, "path: /work", "path: /work, headers: {A: {env: HOME}}", 1))
	w.pod(job)
	w.awaitRun("changed", api.Refused, "--allow environment")

	w.awaitNothing("jobs")
	dir := w.TempDir()
	out, err := exec.Command(w.program, "report", "run/slower", "-n", namespace, "--kubeconfig", w.admin, "--cache-dir", dir, "--report-dir", dir).CombinedOutput()
	if page, _ := os.ReadFile(filepath.Join(dir, "latest", "report.html")); err != nil || !strings.Contains(string(page), "<html") {
		w.Errorf("%v\n%s", err, out)
	}
	w.Log("\n" + w.run("get", "loadtestruns"))
	w.run("delete", "loadtests", "--all")
	w.await(func() string {
		return strings.TrimSpace(w.run("get", "configmaps", "-o", "jsonpath={.items[*].metadata.ownerReferences[*].name}"))
	})
}

func removal(w *world) {
	operator := w.startOperator()
	w.declare("left", "left", api.TestSpec{})
	w.ask("runs", "left")
	w.ask("waits", "left")
	w.awaitRun("waits", api.Queued, "")
	operator.kill()
	w.run("delete", "--wait=false", "-f", "../../deploy/operator.yaml") // no controller empties its namespace
	w.awaitNothing("jobs,crds")
}
