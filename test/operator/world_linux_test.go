package operator

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/controlplane"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const namespace = "shop"

// world has the kinds and roles of the operator, and the namespace shop. Its Client is the administrator.
type world struct {
	testing.TB
	client.WithWatch
	plane                            *controlplane.Plane
	program, kubectl, admin, limited string
}

func newWorld(t testing.TB) *world {
	tier.Integration(t)
	log.SetLogger(logr.Discard())
	w := &world{TB: t, plane: controlplane.Start(t), program: built.Program(t, "cmd/plimsoll"), kubectl: controlplane.Built(t, "kubernetes", "kubectl")}
	w.admin, w.limited = w.plane.Kubeconfig(t, controlplane.AdminToken), w.plane.Kubeconfig(t, controlplane.UserToken)
	w.run("apply", "-f", "../../deploy/operator.yaml")
	w.awaitKinds()
	for _, line := range []string{"create namespace " + namespace,
		"create serviceaccount " + api.Account, "create clusterrolebinding user --clusterrole=plimsoll-operator --user=user",
		"create clusterrolebinding controllers --clusterrole=cluster-admin --user=controllers",
		"create rolebinding run --clusterrole=plimsoll-run --user=pod"} {
		w.run(strings.Fields(line)...)
	}
	w.plane.StartControllers(t, "garbage-collector-controller")
	kinds := runtime.NewScheme()
	api.AddTo(kinds)
	w.must(scheme.AddToScheme(kinds))
	var err error
	w.WithWatch, err = client.NewWithWatch(w.plane.Config(controlplane.AdminToken), client.Options{Scheme: kinds})
	w.must(err)
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// try runs kubectl as the administrator.
func (w *world) try(in string, args ...string) (string, error) {
	cmd := exec.Command(w.kubectl, append([]string{"--kubeconfig", w.admin, "--cache-dir", filepath.Dir(w.admin), "--context=c"}, args...)...)
	if !strings.HasSuffix(args[len(args)-1], "operator.yaml") {
		cmd.Args = append(cmd.Args, "-n", namespace)
	}
	cmd.Stdin = strings.NewReader(in)
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("kubectl %v: %w\n%s", args, err, out)
	}
	return string(out), err
}

func (w *world) run(args ...string) string {
	w.Helper()
	out, err := w.try("", args...)
	w.must(err)
	return out
}

// awaitKinds returns when the API server serves every CRD. "kubectl wait" fails at once on a CRD that is too new to
// have conditions, so the command is repeated.
func (w *world) awaitKinds() {
	w.Helper()
	w.await(func() string {
		if _, err := w.try("", "wait", "crd", "--all", "--for=condition=Established"); err != nil {
			return err.Error()
		}
		return ""
	})
}

// process is an operator with the role plimsoll-operator.
type process struct {
	pid  int
	url  string
	kill func()
}

func (w *world) startOperator(flags ...string) process {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	w.must(err)
	w.must(l.Close())
	cmd := exec.Command(w.program, append([]string{"operator", "--kubeconfig", w.limited, "--cache-dir", filepath.Dir(w.admin), "--image=plimsoll", "--listen", l.Addr().String()}, flags...)...)
	var said strings.Builder
	cmd.Stderr, cmd.SysProcAttr = &said, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	w.must(cmd.Start())
	kill := sync.OnceFunc(func() {
		_, _ = cmd.Process.Kill(), cmd.Wait()
		if text := said.String(); w.Failed() || strings.Contains(text, "panic") || cmd.ProcessState.Exited() {
			w.Errorf("the operator (%v) said:\n%s", cmd.ProcessState, text[max(0, len(text)-3000):])
		}
	})
	w.Cleanup(kill)
	return process{cmd.Process.Pid, "http://" + l.Addr().String(), kill}
}

// await repeats done until that returns "", and ends the test if its words stay the same for five minutes.
func (w *world) await(done func() string) {
	w.Helper()
	for began, last := time.Now(), ""; ; time.Sleep(200 * time.Millisecond) {
		if lacks := done(); lacks == "" {
			return
		} else if lacks != last {
			began, last = time.Now(), lacks
		} else if time.Since(began) > 5*time.Minute {
			w.Fatal(lacks)
		}
	}
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }

func key(name string) client.ObjectKey { return client.ObjectKey{Namespace: namespace, Name: name} }

// file is a scenario file for deploy/NAME.
func file(workload string) string {
	return `workload: {kind: kubernetes, object: deploy/` + workload + `, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: work, path: /work}]}
scenarios: [{name: soak, kind: soak, rate: 20/s, for: 45s}]
slos: [p99 < 500ms]
`
}

func (w *world) setFile(name, text string) {
	w.Helper()
	w.apply(map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": named(name), "data": map[string]string{"scenarios.yaml": text}})
}

// deploy makes deploy/NAME with this image. No controller acts on it.
func (w *world) deploy(name, image string) {
	w.Helper()
	labels := map[string]string{"app": name}
	w.apply(map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": named(name), "spec": map[string]any{
		"selector": map[string]any{"matchLabels": labels},
		"template": map[string]any{"metadata": map[string]any{"labels": labels}, "spec": map[string]any{"containers": []any{map[string]string{"name": "app", "image": image}}}}}})
}

func (w *world) apply(object map[string]any) {
	w.Helper()
	text, err := json.Marshal(object)
	w.must(err)
	o := &unstructured.Unstructured{}
	w.must(o.UnmarshalJSON(text))
	w.must(w.Apply(w.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner("test")))
}

// declare makes a test of a workload, with the Deployment and the ConfigMap of that name.
func (w *world) declare(name, workload string, spec api.TestSpec) {
	w.Helper()
	w.deploy(workload, "web:1")
	w.setFile(workload, file(workload))
	spec.Workload, spec.ConfigMap = "deploy/"+workload, workload
	w.must(w.Create(w.Context(), &api.LoadTest{ObjectMeta: named(name), Spec: spec}))
}

func (w *world) ask(name, test string) {
	w.Helper()
	w.must(w.Create(w.Context(), &api.LoadTestRun{ObjectMeta: named(name), Spec: api.RunSpec{LoadTest: test}}))
}

// makeDue moves the next time of a test's schedule to the past.
func (w *world) makeDue(name string) {
	w.Helper()
	w.must(w.Status().Patch(w.Context(), &api.LoadTest{ObjectMeta: named(name)}, client.RawPatch(types.MergePatchType, []byte(`{"status":{"nextRun":"2020-01-01T00:00:00Z"}}`))))
}

func (w *world) runs() []api.LoadTestRun {
	w.Helper()
	var list api.LoadTestRunList
	w.must(w.List(w.Context(), &list))
	return list.Items
}

// awaitRun waits for a phase, and a message with these words.
func (w *world) awaitRun(name string, phase api.Phase, words string) (run api.LoadTestRun) {
	w.Helper()
	w.await(func() string {
		run = api.LoadTestRun{}
		if err := w.Get(w.Context(), key(name), &run); err != nil || run.Status.Phase != phase || !strings.Contains(run.Status.Message, words) {
			lacks := fmt.Sprintf("run %s is not %s with %q: %v, %+v", name, phase, words, err, run.Status.Result)
			if run.Status.Phase.Ended() {
				w.Fatal(lacks)
			}
			return lacks
		}
		return ""
	})
	return run
}

// tell stands in for the Pod of a Job.
func (w *world) tell(ctx context.Context, job string, phase api.Phase) error {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, api.ToldAnnotation, `{"phase":"`+phase+`","message":"stand-in","report":"`+api.Phase(job)+`"}`)
	return kubernetes.Retry(ctx, func(ctx context.Context) error {
		return w.Patch(ctx, &batchv1.Job{ObjectMeta: named(job)}, client.RawPatch(types.MergePatchType, patch))
	})
}

// end gives a run its verdict once it has started.
func (w *world) end(name string, phase api.Phase) api.LoadTestRun {
	w.Helper()
	w.must(w.tell(w.Context(), w.awaitRun(name, api.Running, "").Status.Job, phase))
	return w.awaitRun(name, phase, "stand-in")
}

// pod runs the command of a Job's Pod on this machine, with the role plimsoll-run.
func (w *world) pod(name string) {
	w.Helper()
	var job batchv1.Job
	w.must(w.Get(w.Context(), key(name), &job))
	text, err := os.ReadFile(w.admin)
	w.must(err)
	kubeconfig := filepath.Join(w.TempDir(), "kubeconfig")
	w.must(os.WriteFile(kubeconfig, []byte(strings.Replace(string(text), "{token:", "{as: pod, token:", 1)), 0o600))
	cmd := exec.Command(w.program, job.Spec.Template.Spec.Containers[0].Args...)
	cmd.Env = []string{"KUBECONFIG=" + kubeconfig, "HOME=" + w.TempDir()}
	if out, err := cmd.CombinedOutput(); err != nil {
		w.Fatalf("%v\n%s", err, out)
	}
}

// awaitNothing waits until no object of these kinds is left in the namespace.
func (w *world) awaitNothing(kinds string) {
	w.Helper()
	w.await(func() string { return w.run("get", kinds, "-o", "name") })
}
