package kube

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// evict does what a drain does, to one running Pod with these labels.
func (s site) evict(t *testing.T, selector string) {
	t.Helper()
	pod, found := s.runningPod(t.Context(), selector)
	if !found {
		t.Fatalf("no Pod with %s runs", selector)
	}
	eviction := &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: pod.Name, Namespace: s.ns}}
	if err := s.Clients.PolicyV1().Evictions(s.ns).Evict(t.Context(), eviction); err != nil {
		t.Fatal(err)
	}
}

func (s site) runningPod(ctx context.Context, selector string) (corev1.Pod, bool) {
	if list, err := s.Clients.CoreV1().Pods(s.ns).List(ctx, metav1.ListOptions{LabelSelector: selector, FieldSelector: "status.phase=Running"}); err == nil {
		for _, pod := range list.Items {
			if pod.DeletionTimestamp == nil {
				return pod, true
			}
		}
	}
	return corev1.Pod{}, false
}

// With --live too, an eviction does not use up the only trial.
func TestEvictedPod(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	before := s.snapshot(t)
	code, printed := s.during(t, 8*time.Second, func(corev1.Pod) { s.evict(t, "app=web") })
	if o := s.shortSearch(t, 1, code, printed).Trials[0].Observation; o.LostToEvictions == 0 || !o.Complete {
		t.Error("the trial was not repeated")
	}
	if n := strings.Count(printed, "shares its load among 1 replica"); n != 1 {
		t.Errorf("the warning on the replicas stands %d times:\n%s", n, printed)
	}
	s.unchanged(t, before, printed)
}

// One search, with the role edit, ends confirmed although five things go wrong under load.
func TestADayOfEvictions(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "-ready-after=5s")+withService).asEditor(t)
	s.loadPlimsoll(t)
	s.write(t, file{Trials: 10, Rate: 30, Start: "ample", For: 15 * time.Second, SLOs: "[p90 < 4s, errors < 1%]", Startup: time.Minute, Time: 20 * time.Minute,
		Tuning: "limits: [memory], bounds: {cpu: {min: 50m, max: 500m}, memory: {min: 60Mi, max: 64Mi}}"})
	before := s.snapshot(t)
	cmd, out := s.command(t, "tune", s.object, "-f", "scenarios.yaml", "--yes", "--load-from", "job", "--metrics", "auto", "--image", kube.PlimsollImage)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { t.Log(out) })
	loaded := ""
	awaitNextTry := func() {
		kube.Await(t, "load on a new Pod of the copy", func(ctx context.Context) bool {
			pod, found := s.runningPod(ctx, "plimsoll.dev/copy")
			if found = found && pod.Name != loaded && hits(ctx, pod.Status.PodIP); found {
				loaded = pod.Name
			}
			return found
		})
	}
	for _, selector := range []string{"app=web", "plimsoll.dev/copy", "app.kubernetes.io/component=load", "app=web"} {
		awaitNextTry()
		s.evict(t, selector)
	}
	awaitNextTry()
	start := s.Stop(t, "kube-apiserver")
	time.Sleep(20 * time.Second)
	start()
	err := cmd.Wait()
	printed := out.String()
	if r := s.report(t, printed); err != nil || !r.Result.Verified {
		t.Errorf("%v, want a confirmed result: %s", err, brief(r))
	}
	for text, times := range map[string]int{"because live Pod": 2, "the load pauses": 2, "because a Pod of deploy/web-plimsoll": 1,
		"because the load Pod": 1, "waiting for the API server": 1} {
		if n := strings.Count(printed, text); n < times {
			t.Errorf("it says %q %d times, want %d", text, n, times)
		}
	}
	s.unchanged(t, before, "")
	kube.Await(t, "the end of all that the run made", func(context.Context) bool { return s.leftOfRuns(t) == "" })
}
