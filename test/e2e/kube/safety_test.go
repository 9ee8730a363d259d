package kube

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// generation counts the changes of the workload's spec.
func (s site) generation(t *testing.T) string {
	t.Helper()
	return s.Kubectl(t, "-n", s.ns, "get", s.object, "-o", "jsonpath={.metadata.generation}")
}

// grantGuard makes the ServiceAccount of a guard, with its right.
func (s site) grantGuard(t *testing.T) {
	t.Helper()
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: agent.GuardAccount}}
	if _, err := s.Clients.CoreV1().ServiceAccounts(s.ns).Create(t.Context(), account, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	_, err := s.Clients.RbacV1().RoleBindings(s.ns).Create(t.Context(), &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: account.Name}, RoleRef: roleOf(s.ns, "plimsoll-guard"),
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: account.Name, Namespace: s.ns}},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
}

// What no trial could work with ends the run before the live object is touched, with what would fix it.
func TestNothingIsTouched(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for _, c := range []struct {
		name string
		file file
		args []string
		says []string
	}{
		{"image missing", file{}, []string{"--load-from", "job", "--image", "localhost/nothing:1"},
			[]string{"the cluster can't pull the image", "localhost/nothing:1", "--image REGISTRY/NAME:TAG"}},
		{"redirect", file{Hit: "/account"}, nil, []string{"GET /account → 302 to /login", "expect.status"}},
		{"wrong path", file{Hit: "/none"}, nil, []string{"GET /none → 404", "There is no such page"}},
		{"forbidden metrics", file{}, []string{"--metrics", "reader", "--image", kube.PlimsollImage}, []string{"no trial could pass", "403"}},
		{"Prometheus down", file{}, []string{"--prometheus-url", "http://127.0.0.1:9"}, []string{"no trial could pass", "ask Prometheus at http://127.0.0.1:9"}},
		{"no metrics", file{}, []string{"--metrics", "auto"}, []string{"no trial could pass", "--setup", "create serviceaccount plimsoll-reader"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel() // nothing is measured
			s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
			if c.name == "forbidden metrics" {
				s.loadPlimsoll(t)
				grantReader(t, s.Clients, s.ns, false)
			}
			c.file.Trials = 1
			s.write(t, c.file)
			before, generation := s.snapshot(t), s.generation(t)
			code, printed := s.tune(t, c.args...)
			if code != 3 {
				t.Errorf("code %d, want 3", code)
			}
			for _, text := range c.says {
				if !strings.Contains(printed, text) {
					t.Errorf("it does not say %q", text)
				}
			}
			if s.generation(t) != generation || t.Failed() {
				t.Errorf("generation %s before, %s after; it printed:\n%s", generation, s.generation(t), printed)
			}
			s.unchanged(t, before, printed)
		})
	}
}

// leftOfRuns names what runs have made and a snapshot does not show.
func (s site) leftOfRuns(t *testing.T) string {
	t.Helper()
	return s.Kubectl(t, "-n", s.ns, "get", "jobs,pods,secrets", "-l", "app.kubernetes.io/managed-by=plimsoll", "-o", "name") +
		s.Kubectl(t, "-n", s.ns, "get", "pods,services,replicasets", "-l", "plimsoll.dev/copy", "-o", "name")
}

// restoredWithin is how long a cluster may stay changed after its run has died.
const restoredWithin = 90 * time.Second

// Nobody has to be awake: after a run that is killed, the guard restores a live object, and a deadline removes a copy.
func TestGuardRestores(t *testing.T) {
	tier.Integration(t)
	t.Parallel() // nothing is measured
	onCopy := []string{"tune", "deploy/web", "-f", "scenarios.yaml", "--allow", "consumer"}
	trialBegun := []string{"deploy", "-o", `jsonpath={.items[*].spec.template.metadata.annotations.plimsoll\.dev/trial}`}
	for _, c := range []struct {
		name, manifests string
		args            []string
		// once is what "kubectl get" has to find before the run is killed.
		once []string
	}{
		{"live", workloadOf("Deployment", "") + autoscalers, []string{"tune", "--live"}, trialBegun},
		{"copy, with the roles of rbac.yaml", workloadOf("Deployment", ""), onCopy, trialBegun},
		{"copy, with the role edit", workloadOf("Deployment", ""), onCopy, trialBegun},
		{"before it has its Lease", workloadOf("Deployment", ""), onCopy, []string{"jobs", "-o", "name"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "live" {
				tier.E2E(t)
			}
			t.Parallel() // nothing is measured
			s := newSite(t, "deploy/web", c.manifests)
			s.loadPlimsoll(t)
			if c.name == "live" {
				s.grantGuard(t)
			} else if strings.HasSuffix(c.name, "edit") {
				s = s.asEditor(t)
			}
			s.write(t, file{Trials: 3, For: time.Minute, Time: 10 * time.Minute})
			before := s.snapshot(t)
			cmd, out := s.command(t, append(c.args, "-n", s.ns, "--yes", "--load-from", "job", "--image", kube.PlimsollImage)...)
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if t.Failed() {
					t.Log(out)
				}
			})
			kube.Await(t, "the instant to kill it", func(context.Context) bool {
				return s.Kubectl(t, append([]string{"-n", s.ns, "get"}, c.once...)...) != ""
			})
			if err := cmd.Process.Kill(); err != nil {
				t.Fatal(err)
			}
			killed := time.Now()
			_ = cmd.Wait() // killed: an error
			diff := "not looked at"
			for diff != "" && time.Since(killed) < restoredWithin {
				time.Sleep(time.Second)
				diff = cmp.Diff(before, s.snapshot(t)) + s.leftOfRuns(t)
			}
			if diff != "" {
				t.Errorf("not restored %v after the kill (-before +after):\n%s\nplimsoll printed:\n%s\nthe Pods:\n%s", restoredWithin, diff, out,
					s.Kubectl(t, "-n", s.ns, "get", "pods,jobs,events"))
			}
			t.Logf("restored %v after the kill", time.Since(killed).Round(time.Second))
		})
	}
}

// The load stops within 5 seconds if a Pod suffers that serves users, or if the user's own condition is true, and the run says so.
func TestProductionSuffers(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	t.Run("a live Pod crashes", func(t *testing.T) {
		s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
		s.stopsLoad(t, "the run was stopped, because live Pod", func() {
			if reply, err := http.Get("http://" + s.pods(t)[0].Status.PodIP + ":8080/crash"); err == nil { // it ends before it answers
				_ = reply.Body.Close()
			}
			kube.Await(t, "the kubelet's report of the crash", func(context.Context) bool {
				status := s.pods(t)[0].Status.ContainerStatuses[0]
				return !status.Ready || status.RestartCount > 0
			})
		})
	})
	t.Run("abort-when", func(t *testing.T) {
		var failed atomic.Int64
		shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "orders_failed", failed.Load()) }))
		defer shop.Close()
		address := kube.StartPrometheus(t, "scrape_configs: [{job_name: shop, scrape_interval: 1s, static_configs: [{targets: ["+shop.Listener.Addr().String()+"]}]}]")
		s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
		s.stopsLoad(t, "--abort-when is true: orders_failed > 0", func() { failed.Add(1) },
			"--metrics", "metrics-server", "--prometheus-url", "http://"+address, "--abort-when", "orders_failed > 0")
	})
}

// Production and staging both have deploy/web, and only staging has a label.
func TestARunReadsOneCluster(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	both := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for _, cluster := range []string{"", "staging"} {
			fmt.Fprintf(w, "orders_failed{cluster=%q} 0\n", cluster)
			fmt.Fprintf(w, "container_memory_working_set_bytes{cluster=%q,namespace=%q,pod=\"web-bbbbb-ccccc\",container=\"app\"} 1\n", cluster, s.ns)
		}
	}))
	defer both.Close()
	url := "http://" + kube.StartPrometheus(t,
		"scrape_configs: [{job_name: both, scrape_interval: 1s, static_configs: [{targets: ["+both.Listener.Addr().String()+"]}]}]")
	kube.Await(t, "a scrape", func(ctx context.Context) bool {
		is, _ := prometheus.Config{URL: url}.Client(time.Second).True(ctx, "orders_failed offset 2s")
		return is
	})
	for flag, slos := range map[string]string{
		"--abort-when=orders_failed > 0": "", "--ignore-production": "", "--yes": `[{query: "sum(orders_failed)", below: 1}]`,
	} {
		s.write(t, file{Trials: 1, SLOs: slos})
		args := []string{"tune", "--yes", "--dry-run=server", "--metrics", "metrics-server", "--prometheus-url", url, flag}
		if code, printed := s.run(t, args...); code != 2 || !strings.Contains(printed, `cluster=NAME, or 'cluster=""'`) {
			t.Errorf("%s %s: code %d\n%s", flag, slos, code, printed)
		}
		if code, printed := s.run(t, append(args, "--prometheus-selector", `cluster=""`)...); code != 0 {
			t.Errorf("%s %s with a selector: code %d\n%s", flag, slos, code, printed)
		}
	}
	if code, printed := s.run(t, "watch", "-n", s.ns, "--prometheus-url", url); code != 2 || !strings.Contains(printed, "cluster=NAME") {
		t.Errorf("watch: code %d\n%s", code, printed)
	}
}

// stopsLoad fails the test unless suffer ends the load of a run on a copy within 5 seconds, and the run says why.
func (s site) stopsLoad(t *testing.T, why string, suffer func(), args ...string) {
	t.Helper()
	s.loadPlimsoll(t)
	s.write(t, file{Trials: 1, Start: "current", For: time.Minute, Time: 10 * time.Minute})
	before := s.snapshot(t)
	cmd, out := s.command(t, append([]string{"tune", "deploy/web", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--yes", "--load-from", "job", "--image", kube.PlimsollImage}, args...)...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	copied := corev1.Pod{}
	kube.Await(t, "requests on the copy", func(ctx context.Context) bool {
		list, err := s.Clients.CoreV1().Pods(s.ns).List(ctx, metav1.ListOptions{LabelSelector: "plimsoll.dev/copy"})
		if err != nil || len(list.Items) == 0 {
			return false
		}
		copied = list.Items[0]
		return hits(ctx, copied.Status.PodIP)
	})
	suffer()
	began := time.Now()
	last, total := began, ""
	for over := false; !over; {
		if now, known := victimMetric(t.Context(), copied.Status.PodIP, "hits_total"); known && now != total {
			last, total = time.Now(), now
		}
		select {
		case <-ended: // its code is looked at
			over = true
		case <-time.After(50 * time.Millisecond):
		}
	}
	t.Logf("the last request came after %v", last.Sub(began).Round(100*time.Millisecond))
	if code := cmd.ProcessState.ExitCode(); code != 3 || last.Sub(began) > 5*time.Second || !strings.Contains(out.String(), why) {
		t.Errorf("code %d, want 3 and %q; the last request came after %v:\n%s", code, why, last.Sub(began), out)
	}
	kube.Await(t, "the live Pods again", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", "deploy/web", "-o", "jsonpath={.status.readyReplicas}") == "2"
	})
	s.unchanged(t, before, out.String())
}

// --setup makes what is missing, from the binary alone, and then a run works.
func TestSetup(t *testing.T) {
	tier.Integration(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.loadPlimsoll(t)
	s.user = "" // only the administrator may, whose kubeconfig it is
	s.write(t, file{Trials: 1, Start: "current"})
	t.Cleanup(func() { // the rest goes with the namespace
		_ = s.Clients.RbacV1().ClusterRoleBindings().Delete(context.Background(), "plimsoll-kubelets-"+s.ns, metav1.DeleteOptions{})
	})
	code, printed := s.tune(t, "--setup", "--metrics", "auto", "--load-from", "job", "--image", kube.PlimsollImage)
	for _, text := range []string{"creates  ServiceAccount plimsoll-guard", "✓ GET / → 200", "✓ metrics of every container are read"} {
		if !strings.Contains(printed, text) {
			t.Errorf("it does not say %q", text)
		}
	}
	if strings.Contains(printed, "no guard") {
		t.Error("it ran without a guard")
	}
	s.shortSearch(t, 1, code, printed)
}
