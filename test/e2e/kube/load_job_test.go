package kube

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func planFor(addresses []string, rate float64, length time.Duration) loadgen.Plan {
	return loadgen.Plan{
		Traffic: scenarios.Traffic{
			Protocol: scenarios.HTTP1, Timeout: 2 * time.Second, MaxInFlight: 1000, Arrivals: scenarios.Uniform,
			Hits: []scenarios.Hit{{Name: "work", Weight: 1, Path: "/work", Headers: []scenarios.Variable{
				{Name: "Authorization", Value: scenarios.NewSecret("Bearer e2e"), Marked: true},
			}}},
		},
		Scenario: scenarios.Scenario{
			Name: "steady", Kind: scenarios.Ramp, Stages: []scenarios.Stage{{From: rate, To: rate, For: length}},
		},
		Addresses: addresses, Grace: 3 * time.Second,
	}
}

func TestLoadJob(t *testing.T) {
	tier.E2E(t)
	p := newPlace(t, map[string]string{"pod-security.kubernetes.io/enforce": "restricted"})
	service := newPlace(t, nil)
	plan := planFor(service.deployDemo(t, "2"), 50, 6*time.Second)
	var seconds []loadgen.Second
	var began time.Time
	plan.OnStart = func(at time.Time) { began = at }
	plan.OnSecond = func(s loadgen.Second) { seconds = append(seconds, s) }
	asked := time.Now()
	r, err := p.load(t.Context(), plan)
	took := time.Since(asked)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s took %v; invalid %q", plan.Scenario.Name, took, r.Invalid)
	if r.Hits != 300 || !r.Complete || r.Outcomes[loadgen.OK]+r.Outcomes[loadgen.Late] < 295 {
		t.Errorf("%d requests, complete %v, outcomes %v, errors %v", r.Hits, r.Complete, r.Outcomes, r.Errors)
	}
	if len(r.ReplicaOK) != 2 || r.ReplicaOK[0] == 0 || r.ReplicaOK[1] == 0 {
		t.Errorf("requests by replica: %v", r.ReplicaOK)
	}
	for i, s := range seconds[:min(len(seconds), 6)] {
		if s.At.Round(time.Second) != time.Duration(i+1)*time.Second {
			t.Errorf("second %d is at %v", i, s.At)
		}
	}
	if len(seconds) < 6 {
		t.Errorf("%d seconds of 6 came", len(seconds))
	}
	// It is one machine, so that its own clock is the Pod's.
	if r.Remote.ClockOffset == nil || r.Remote.ClockOffset.Abs() > *r.Remote.ClockWithin+10*time.Millisecond || *r.Remote.ClockWithin > 500*time.Millisecond {
		t.Errorf("the clock is said to be off by %+v", *r.Remote)
	}
	if began.Before(asked) || r.Started.Before(asked) || r.Started.After(asked.Add(took)) {
		t.Errorf("asked at %v, began %v, started %v", asked, began, r.Started)
	}
	p.left(t)
}

// A team's own load test runs from its image, which has nothing of Plimsoll.
func TestLoadJobRunsACommand(t *testing.T) {
	tier.E2E(t)
	p := newPlace(t, map[string]string{"pod-security.kubernetes.io/enforce": "restricted"})
	p.cluster.Hitter(t)
	service := newPlace(t, nil)
	plan := planFor(service.deployDemo(t, "1"), 50, 6*time.Second)
	plan.Traffic.Hits, plan.Traffic.Command = nil, []string{"/hitter"}
	seconds := 0
	plan.OnSecond = func(loadgen.Second) { seconds++ }
	job := p.loadJob()
	job.CommandImage = kube.HitterImage
	r, err := job.Run(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	if r.Command != "hitter" || !r.Complete || len(r.Invalid) > 0 || r.Hits < 250 || r.Outcomes[loadgen.OK] != r.Hits || seconds < 5 {
		t.Errorf("%s: %d requests, %v in %d seconds, complete %v, invalid %q", r.Command, r.Hits, r.Outcomes, seconds, r.Complete, r.Invalid)
	}
	if err := job.Close(); err != nil {
		t.Error(err)
	}
	p.left(t)
}

func TestLoadJobIsInterrupted(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	p := newPlace(t, nil)
	plan := planFor(p.deployDemo(t, "1"), 20, time.Minute)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var stopped time.Time
	plan.OnSecond = func(s loadgen.Second) {
		if s.At > 2*time.Second && stopped.IsZero() {
			stopped = time.Now()
			cancel()
		}
	}
	r, err := p.load(ctx, plan)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("ended %v after it was cancelled", time.Since(stopped))
	if r.Complete || r.Hits < 40 || r.Response.Count() == 0 {
		t.Errorf("an interrupted load gives %d requests, complete %v, invalid %q", r.Hits, r.Complete, r.Invalid)
	}
	if ended := time.Since(stopped); ended > 15*time.Second {
		t.Errorf("it took %v to end", ended)
	}
	p.left(t)
}

func TestLoadJobIsRefused(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	for name, c := range map[string]struct {
		prepare func(t *testing.T, p place, job *agent.LoadJob)
		says    string
	}{
		"quota": {func(t *testing.T, p place, _ *agent.LoadJob) {
			_, err := p.Typed.CoreV1().ResourceQuotas(p.Namespace).Create(t.Context(), &corev1.ResourceQuota{
				ObjectMeta: metav1.ObjectMeta{Name: "tight"},
				Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourceRequestsCPU: resource.MustParse("10m")}},
			}, metav1.CreateOptions{})
			if err != nil {
				t.Fatal(err)
			}
		}, "exceeded quota: tight"},
		"image":   {func(_ *testing.T, _ place, job *agent.LoadJob) { job.Image = "localhost/nothing:1" }, "localhost/nothing:1"},
		"version": {func(_ *testing.T, _ place, job *agent.LoadJob) { job.Version = "v0.0.1" }, "same version"},
		"node": {func(_ *testing.T, _ place, job *agent.LoadJob) {
			job.Template, job.StartWithin = agent.PodTemplate(`{"spec":{"containers":[{"name":"plimsoll","resources":{"requests":{"cpu":"1000"},"limits":{"cpu":"1000"}}}]}}`), 5*time.Second
		}, "Insufficient cpu"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlace(t, nil)
			job := p.loadJob()
			c.prepare(t, p, job)
			began := time.Now()
			_, err := job.Run(t.Context(), planFor([]string{"10.0.0.1:1"}, 1, time.Second))
			if err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("error %v says nothing of %q", err, c.says)
			}
			if took := time.Since(began); took > agent.StartWithin/2 { // it must not wait for a Pod that can never start
				t.Errorf("it took %v to say so", took)
			}
			p.left(t)
		})
	}
}

// loadPod is the one Pod of a load.
func (p place) loadPod(t *testing.T) corev1.Pod {
	t.Helper()
	pods, err := p.Typed.CoreV1().Pods(p.Namespace).List(t.Context(), metav1.ListOptions{LabelSelector: agentSelector})
	if err != nil || len(pods.Items) != 1 {
		t.Fatalf("%d load Pods: %v", len(pods.Items), err)
	}
	return pods.Items[0]
}

// loadPods are the names of those that run.
func (p place) loadPods(t *testing.T) []string {
	t.Helper()
	pods, err := p.Typed.CoreV1().Pods(p.Namespace).List(t.Context(), metav1.ListOptions{LabelSelector: agentSelector})
	if err != nil {
		t.Error(err)
	}
	var names []string
	for _, pod := range pods.Items {
		if pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil {
			names = append(names, pod.Name)
		}
	}
	return names
}

// Whatever becomes of the load's Pod while it runs makes the load invalid, and no error: the next trial may go well.
func TestLoadPodIsLost(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	for name, c := range map[string]struct {
		end  func(t *testing.T, p place)
		says string
	}{
		"deleted": {func(t *testing.T, p place) {
			if err := p.Typed.CoreV1().Pods(p.Namespace).Delete(t.Context(), p.loadPod(t).Name, metav1.DeleteOptions{}); err != nil {
				t.Error(err)
			}
		}, "stopped early"},
		"killed": {func(t *testing.T, p place) { killAgent(t, p.loadPod(t).Name) }, "exit code 137"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPlace(t, nil)
			plan := planFor(p.deployDemo(t, "1"), 20, time.Minute)
			ended := false
			plan.OnSecond = func(s loadgen.Second) {
				if !ended && s.At > 2*time.Second {
					ended = true
					c.end(t, p)
				}
			}
			r, err := p.load(t.Context(), plan)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(strings.Join(r.Invalid, "; "), c.says) {
				t.Errorf("invalid for %q, which says nothing of %q", r.Invalid, c.says)
			}
			p.left(t)
		})
	}
}

func killAgent(t *testing.T, pod string) {
	if err := syscall.Kill(agentIn(t, pod), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
}

// agentIn is the process of the agent in a Pod, which must run on this very machine.
func agentIn(t *testing.T, pod string) (pid int) {
	environs, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range environs {
		text, err := os.ReadFile(path)
		if err != nil || !strings.Contains("\x00"+string(text), "\x00HOSTNAME="+pod+"\x00") {
			continue
		}
		if pid, err = strconv.Atoi(filepath.Base(filepath.Dir(path))); err != nil {
			t.Fatal(err)
		}
		return pid
	}
	t.Skip("the Pod runs on another machine")
	return 0
}

// One Pod runs one load after the other, also after one that was told to end. If it is lost in between, another takes over.
func TestOneLoadPod(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	p := newPlace(t, nil)
	addresses := p.deployDemo(t, "1")
	job := p.as(t, preflight.Load).loadJob()
	run := func(ctx context.Context, length time.Duration, second func()) loadgen.Result {
		t.Helper()
		plan := planFor(addresses, 20, length)
		began := time.Now()
		plan.OnStart = func(time.Time) { t.Logf("began %v after it was asked for", time.Since(began).Round(time.Millisecond)) }
		plan.OnSecond = func(loadgen.Second) { second() }
		r, err := job.Run(ctx, plan)
		if err != nil || r.Remote == nil {
			t.Fatalf("%v: %+v", err, r.Invalid)
		}
		return r
	}
	first := run(t.Context(), 2*time.Second, func() {})
	ctx, cancel := context.WithCancel(t.Context())
	var stopped time.Time
	ended := run(ctx, time.Minute, func() {
		if stopped.IsZero() {
			stopped = time.Now()
			cancel()
		}
	})
	t.Logf("ended %v after it was cancelled", time.Since(stopped).Round(time.Millisecond))
	third := run(t.Context(), 2*time.Second, func() {})
	if first.Hits != 40 || ended.Complete || ended.Hits < 20 || third.Hits != 40 || ended.Remote.Place != first.Remote.Place || third.Remote.Place != first.Remote.Place {
		t.Errorf("%d requests from %s, then %d from %s (complete %v), then %d from %s", first.Hits, first.Remote.Place,
			ended.Hits, ended.Remote.Place, ended.Complete, third.Hits, third.Remote.Place)
	}
	if err := p.Typed.CoreV1().Pods(p.Namespace).Delete(t.Context(), p.loadPod(t).Name, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	if fourth := run(t.Context(), 2*time.Second, func() {}); fourth.Hits != 40 || !fourth.Complete || fourth.Remote.Place == first.Remote.Place {
		t.Errorf("after its Pod was lost: %d requests from %s, invalid %q", fourth.Hits, fourth.Remote.Place, fourth.Invalid)
	}
	if err := job.Close(); err != nil {
		t.Error(err)
	}
	p.left(t)
}

// Three Pods share each load. One that fails its part makes the load invalid, which names it, and is replaced for the next.
func TestThreeLoadPods(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	p := newPlace(t, nil)
	plan := planFor(p.deployDemo(t, "1"), 60, 6*time.Second)
	plan.TightestSLO = 10 * time.Second // a busy machine is no matter
	job := p.as(t, preflight.Load).loadJob()
	job.Size.Pods = 3
	ready := func() {} // is called when all Pods are
	run := func(name string) loadgen.Result {
		t.Helper()
		asked := time.Now()
		plan.OnStart = func(at time.Time) {
			t.Logf("%s: begins %v after it was asked for", name, at.Sub(asked).Round(time.Millisecond))
			ready()
		}
		r, err := job.Run(t.Context(), plan)
		if err != nil || r.Remote == nil {
			t.Fatalf("%s: %v: %q", name, err, r.Invalid)
		}
		t.Logf("%s: %d requests, %v, invalid %q", name, r.Hits, r.Outcomes, r.Invalid)
		return r
	}
	whole := func(name string) loadgen.Result {
		t.Helper()
		plan.OnSecond = func(s loadgen.Second) {
			if s.Planned != 60 && s.At < 6*time.Second {
				t.Errorf("%s: %d requests were planned in the second to %v", name, s.Planned, s.At)
			}
		}
		r := run(name)
		if why := strings.Join(r.Invalid, "; "); r.Hits != 360 || !r.Complete || len(podsOf(r)) != 3 || strings.Contains(why, "began") || strings.Contains(why, "clock") {
			t.Errorf("%s: %d requests from %q, complete %v, invalid %q", name, r.Hits, podsOf(r), r.Complete, why)
		}
		return r
	}
	// failing runs a load in which fault befalls one Pod, which the result has to name, and returns all its Pods, that one first.
	failing := func(name string, fault func(pod string), says string) []string {
		t.Helper()
		var pods []string
		var disturbing sync.WaitGroup
		plan.OnSecond = func(loadgen.Second) {
			if pods == nil {
				pods = p.loadPods(t)
				disturbing.Go(func() { fault(pods[0]) })
			}
		}
		r := run(name)
		disturbing.Wait()
		if len(pods) != 3 || !slices.ContainsFunc(r.Invalid, func(why string) bool { return strings.Contains(why, pods[0]) && strings.Contains(why, says) }) {
			t.Fatalf("%s: invalid %q, which does not say %q of the first of %q", name, r.Invalid, says, pods)
		}
		return pods
	}

	whole("first")
	lost := failing("killed", func(pod string) { killAgent(t, pod) }, "the load Pod was lost: Error, exit code 137")

	p.cluster.Ahead(t)
	job.Image = kube.AheadImage
	job.Template = fmt.Appendf(nil, `{"spec":{"containers":[{"name":"plimsoll","env":[{"name":"PLIMSOLL_VERSION","value":%q}]}]}}`, p.version)
	ahead := whole("with a clock that is 3 s ahead, in a Pod that starts later than the others")
	if pods := podsOf(ahead); slices.Contains(pods, lost[0]) || !slices.Contains(pods, lost[1]) || !slices.Contains(pods, lost[2]) {
		t.Errorf("the next load came from %q; want %q and another one", pods, lost[1:])
	}
	if off := *ahead.Remote.ClockOffset; (off - 3*time.Second).Abs() > 100*time.Millisecond {
		t.Errorf("the clock is said to be off by %v", off)
	}

	paused := failing("paused for 2 s", func(pod string) {
		pid := agentIn(t, pod)
		err := syscall.Kill(pid, syscall.SIGSTOP)
		time.Sleep(2 * time.Second)
		if err = errors.Join(err, syscall.Kill(pid, syscall.SIGCONT)); err != nil {
			t.Error(err)
		}
	}, "requests were not sent because the generator was too late for them")

	plan.TightestSLO = 200 * time.Millisecond
	padding := scenarios.Variable{Name: "Padding", Value: scenarios.NewSecret(strings.Repeat("x", 16_000))}
	plan.Traffic.Hits[0].Headers = append(plan.Traffic.Hits[0].Headers, padding)
	slow := ""
	ready = func() {
		slow = p.loadPods(t)[0]
		// A hit takes 40 ms.
		out, err := exec.Command("nsenter", "-t", strconv.Itoa(agentIn(t, slow)), "-n", "tc", "qdisc", "add", "dev", "eth0", "root",
			"tbf", "rate", "3200kbit", "burst", "1600", "latency", "1s").CombinedOutput()
		if err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}
	r := run("behind a slow link")
	if !slices.ContainsFunc(r.Invalid, func(why string) bool {
		return strings.Contains(why, slow) && strings.Contains(why, "its network is probably slow")
	}) {
		t.Errorf("invalid %q, which does not say that the link of %s is slow", r.Invalid, slow)
	}
	if slices.Contains(podsOf(r), paused[0]) {
		t.Errorf("the Pod that was paused, %s, is one of %q", paused[0], podsOf(r))
	}
	if err := job.Close(); err != nil {
		t.Error(err)
	}
	p.left(t)
}

// A whole run has three load Pods.
func TestTuneByThreeLoadPods(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	s.loadPlimsoll(t)
	s.write(t, file{Trials: 2, Start: "current", Rate: 30})
	_, printed := s.run(t, "tune", "deploy/web", "--yes", "-n", s.ns, "-f", "scenarios.yaml", "--allow", "consumer", "--load-from", "job", "--agents", "3", "--image", kube.PlimsollImage)
	trials := s.report(t, printed).Trials
	for _, trial := range trials {
		load := trial.Observation.Load
		if load == nil || load.From == nil || load.Hits != 60 || strings.Count(load.From.Where, "/plimsoll-load-") != 3 {
			t.Errorf("load %+v, want 60 requests from 3 Pods", load)
		}
	}
	if len(trials) == 0 || !strings.Contains(printed, "load: from 3 Pods") || t.Failed() {
		t.Errorf("%d trials\n%s", len(trials), printed)
	}
}

// podsOf are the names of the load's Pods.
func podsOf(r loadgen.Result) []string {
	var names []string
	for place := range strings.SplitSeq(r.Remote.Place, ", ") {
		name, _, _ := strings.Cut(place, " on node ")
		names = append(names, path.Base(name))
	}
	return names
}
