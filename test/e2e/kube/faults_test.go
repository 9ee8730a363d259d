package kube

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// withSidecar is the workload with a native sidecar that takes 8 MiB a second, of 64. Without a CPU request of its own, its
// rollout would need most of a node that other tests share.
func withSidecar() string {
	return strings.Replace(workloadOf("Deployment", ""), "containers: [", `initContainers: [{name: proxy, image: `+kube.VictimImage+
		`, args: [-listen=:8081, -leak-mib-per-second=8], restartPolicy: Always, resources: {requests: {cpu: 20m}, limits: {cpu: 500m, memory: 64Mi}}}], containers: [`, 1)
}

// killed says how a kill of the newest run is told; "" where there is none of that kind in the container.
func killed(r saved, container string, kind trial.KillKind) bool {
	return len(r.Trials) > 0 && slices.ContainsFunc(r.Trials[0].Observation.Kills, func(k trial.Kill) bool { return k.Container == container && k.Kind == kind })
}

// killsWholeContainer is true on cgroup v2, where no process survives an OOM kill in its container.
func killsWholeContainer() bool {
	_, err := os.Stat("/sys/fs/cgroup/cgroup.controllers")
	return err == nil
}

// Whatever of a Pod runs out of memory is named, and fails the trial.
func TestOutOfMemory(t *testing.T) {
	tier.Integration(t)
	t.Parallel()
	// A kubelet may sample only every 20 s.
	child, children := trial.OOMChild, file{Hit: "/child?mib=160", Rate: 1, For: 40 * time.Second}
	if killsWholeContainer() { // one child has to fit, or the first hit before the run would end the container
		child, children.Hit, children.Rate = trial.OOMKill, "/child?mib=60", 3
	}
	for _, c := range []struct {
		name, manifests string
		file            file
		args            []string
		container       string
		kind            trial.KillKind
	}{
		{"main process", workloadOf("Deployment", ""), file{Hit: "/eat?mib=20", For: 30 * time.Second}, nil, "app", trial.OOMKill},
		{"sidecar", withSidecar(), file{Containers: "[{name: app}, {name: proxy}]", For: 10 * time.Second}, nil, "proxy", trial.OOMKill},
		{"child process", workloadOf("Deployment", ""), children,
			[]string{"--metrics", "reader", "--image", kube.PlimsollImage}, "app", child},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name == "sidecar" {
				tier.E2E(t)
			}
			t.Parallel() // a kill is a kill on a busy machine too
			s := newSite(t, "deploy/web", c.manifests)
			if c.args != nil {
				s.loadPlimsoll(t)
				grantReader(t, s.Clients, s.ns, true)
			}
			c.file.Trials, c.file.Start = 1, "current"
			s.write(t, c.file)
			before := s.snapshot(t)
			code, printed := s.tune(t, c.args...)
			r := s.report(t, printed)
			if code != 3 || !killed(r, c.container, c.kind) || r.Trials[0].Verdict.Judgement != trial.Fail {
				t.Errorf("code %d, want 3, as one trial finds no limits, and a kill of kind %s in %s; trials %+v\n%s", code, c.kind, c.container, brief(r), printed)
			}
			s.unchanged(t, before, printed)
		})
	}
}

// brief is what matters of a run where a test has failed.
func brief(r saved) string {
	var b strings.Builder
	for _, x := range r.Trials {
		fmt.Fprintf(&b, "\n  trial %d: %s (%s); kills %+v; doubts %+v; notes %q", x.Number, x.Verdict.Judgement, x.Verdict.Why, x.Observation.Kills,
			x.Observation.Invalid, x.Observation.Notes)
	}
	return b.String() + "\n  " + string(r.Result.Outcome) + ": " + r.Result.Why
}

// A workload that is not Ready is refused, with the reason of its Pods, and nothing is changed.
func TestNeverReady(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const image = "localhost/nothing:1"
	for _, c := range []struct{ name, manifests, says string }{
		{"crash loop", workloadOf("Deployment", "-crash-after=100ms"), "deploy/web is not Ready: 0 of 2 Pods are"},
		{"never ready", workloadOf("Deployment", "-never-ready"), "deploy/web is not Ready: 0 of 2 Pods are"},
		{"no image", strings.Replace(workloadOf("Deployment", ""), kube.VictimImage, image, 1), image},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newUnreadySite(t, "deploy/web", c.manifests)
			kube.Await(t, "Pods that are not Ready", func(ctx context.Context) bool { return len(s.pods(t)) == 2 })
			s.write(t, file{Trials: 1, Start: "current", Startup: 8 * time.Second})
			before := s.snapshot(t)
			began := time.Now()
			code, printed := s.tune(t)
			if took := time.Since(began); code != 3 || !strings.Contains(printed, c.says) || took > 90*time.Second {
				t.Errorf("code %d after %v, want 3 and %q:\n%s", code, took, c.says, printed)
			}
			s.unchanged(t, before, printed)
		})
	}
}

// pods are those of the workload.
func (s site) pods(t *testing.T) []corev1.Pod {
	t.Helper()
	list, err := s.Clients.CoreV1().Pods(s.ns).List(t.Context(), metav1.ListOptions{LabelSelector: "app=web"})
	if err != nil {
		t.Fatal(err)
	}
	return list.Items
}

// loaded waits until a Pod of a trial gets hits, and returns it.
func (s site) loaded(t *testing.T) corev1.Pod {
	t.Helper()
	var found corev1.Pod
	kube.Await(t, "hits", func(ctx context.Context) bool {
		for _, pod := range s.pods(t) {
			if pod.Annotations["plimsoll.dev/trial"] != "" && pod.DeletionTimestamp == nil && hits(ctx, pod.Status.PodIP) {
				found = pod
				return true
			}
		}
		return false
	})
	return found
}

// hits tells whether the victim at an address was hit in the last seconds.
func hits(ctx context.Context, ip string) bool {
	rate, known := victimMetric(ctx, ip, "hits_per_second")
	return known && rate != "0"
}

// victimMetric is read from the victim at an address; known is false if it does not answer.
func victimMetric(ctx context.Context, ip, name string) (value string, known bool) {
	if ip == "" {
		return "", false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+ip+":8080/metrics", nil)
	if err != nil {
		return "", false
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", false
	}
	defer reply.Body.Close()
	text, _ := io.ReadAll(reply.Body) // half of it has no such line
	for line := range strings.Lines(string(text)) {
		if value, is := strings.CutPrefix(line, name+" "); is {
			return strings.TrimSpace(value), true
		}
	}
	return "", false
}

// during starts a search of one trial of so long, does something while it gets hits, and returns how it ended.
func (s site) during(t *testing.T, load time.Duration, something func(corev1.Pod), args ...string) (code int, printed string) {
	t.Helper()
	s.write(t, file{Trials: 1, Start: "current", For: load})
	cmd, out := s.command(t, append([]string{"tune", "--yes"}, args...)...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	something(s.loaded(t))
	_ = cmd.Wait() // its code is looked at
	return cmd.ProcessState.ExitCode(), out.String()
}

// An API server that goes away in the middle of a trial and comes back costs the trial, at most.
func TestAPIServerAway(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+autoscalers)
	before := s.snapshot(t)
	code, printed := s.during(t, 10*time.Second, func(corev1.Pod) {
		start := s.Stop(t, "kube-apiserver")
		time.Sleep(20 * time.Second)
		start()
	})
	s.shortSearch(t, 1, code, printed)
	kube.Await(t, "the API server", func(ctx context.Context) bool {
		_, err := s.Clients.Discovery().ServerVersion()
		return err == nil
	})
	s.unchanged(t, before, printed)
}

// With the metrics API alone, which has to be asked for, nothing passes. What is missing is said in the plan and in the result.
func TestNoCounters(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.write(t, file{Trials: 1, Start: "current"})
	s.Stop(t, "metrics-server")
	before := s.snapshot(t)
	code, printed := s.tune(t, "--metrics", "metrics-server")
	for _, part := range []string{"missing  usage as in kubectl top and for the HPA", "metrics: the metrics API alone"} {
		if !strings.Contains(printed, part) {
			t.Errorf("it does not say %q", part)
		}
	}
	r := s.report(t, printed)
	if code != 3 || len(r.Trials) != 1 || r.Trials[0].Verdict.Judgement != trial.Inconclusive || !strings.Contains(brief(r), "only the metrics API answers") {
		t.Errorf("code %d, want 3, as there was one trial, and that doubted: %s\n%s", code, brief(r), printed)
	}
	if !strings.Contains(strings.Join(r.Warnings, "\n"), "this result lacks usage as in kubectl top") {
		t.Errorf("the result's warnings say nothing of it: %q", r.Warnings)
	}
	s.unchanged(t, before, printed)
}

// What makes a run impossible stops it before anything is touched, with what would fix it.
func TestPreflightStopsARun(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.write(t, file{Trials: 1})
	before := s.snapshot(t)
	code, printed := s.tune(t, "--metrics", "reader")
	if code != 2 || !strings.Contains(printed, "ServiceAccount plimsoll-reader") || strings.Contains(printed, "Plan for") {
		t.Errorf("without a reader's account: code %d, want 2:\n%s", code, printed)
	}
	s.Kubectl(t, "-n", s.ns, "delete", "rolebinding", "perf-load")
	code, printed = s.tune(t, "--load-from", "job")
	if code != 3 || !strings.Contains(printed, `- {apiGroups: [""], resources: [secrets], verbs: [create]}`) || strings.Contains(printed, "Plan for") {
		t.Errorf("without the right to make Secrets: code %d, want 3:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
}
