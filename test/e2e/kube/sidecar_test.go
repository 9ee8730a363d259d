package kube

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// The image of the victim holds one static program and nothing else, and names the user 65532.

// sidecarSite has one replica of the victim, and no ServiceAccount for a reader. changes are pairs of old and new text of its manifest.
func sidecarSite(t *testing.T, args string, changes ...string) site {
	t.Helper()
	manifest := strings.NewReplacer(append(changes, "replicas: 2", "replicas: 1")...).Replace(workloadOf("Deployment", args))
	s := newSite(t, "deploy/web", manifest+withService)
	s.loadPlimsoll(t)
	return s
}

// auto runs a command on a copy and lets it choose the counters. pod is the last Pod of the copy that was seen running.
func (s site) auto(t *testing.T, command string, args ...string) (code int, printed string, pod corev1.Pod) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	pods, err := s.Clients.CoreV1().Pods(s.ns).Watch(ctx, metav1.ListOptions{LabelSelector: "plimsoll.dev/copy"})
	if err != nil {
		t.Fatal(err)
	}
	last := make(chan corev1.Pod)
	go func() {
		var running corev1.Pod
		for e := range pods.ResultChan() {
			if p, ok := e.Object.(*corev1.Pod); ok && p.Status.Phase == corev1.PodRunning {
				running = *p
			}
		}
		last <- running
	}()
	code, printed = s.run(t, slices.Concat([]string{command, s.object, "-f", "scenarios.yaml", "--yes", "--load-from", "here",
		"--metrics", "auto", "--image", kube.PlimsollImage}, args)...)
	t.Logf("%s ended with %d and printed:\n%s", command, code, printed)
	pods.Stop()
	return code, printed, <-last
}

// readBySidecar fails unless a sidecar read every container of the trial, second by second.
func readBySidecar(t *testing.T, x trial.Trial, containers int) {
	t.Helper()
	o := x.Observation
	if len(o.Containers) != containers || slices.ContainsFunc(o.Invalid, func(d trial.Doubt) bool { return d.Kind != trial.GeneratorBound && d.Kind != trial.LittleCPU }) {
		t.Fatalf("%d containers, want %d; doubts: %v", len(o.Containers), containers, o.Invalid)
	}
	for i, c := range o.Containers {
		set, _ := x.Step.Settings.Of(c.Container)
		if c.Source != sidecar.Source || c.CPU == nil || c.Refaults == nil || c.PodReceived == nil || c.MemoryLimit != set.MemoryLimit || c.CPULimit != set.CPULimit {
			t.Errorf("under test are %+v, read was %+v", set, c)
		}
		if last := o.Seconds[len(o.Seconds)-1].Containers[i]; last.CPU == nil || last.Memory == nil {
			t.Errorf("the last second of %s has no CPU or memory", c.Container)
		}
	}
}

func TestSidecarReads(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const (
		resources  = `resources: {requests: {cpu: 100m}, limits: {cpu: "1", memory: 128Mi}}`
		guaranteed = "resources: {limits: {cpu: 125m, memory: 64Mi}}"
		restricted = "securityContext: {runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}}"
		second     = "{name: log, image: " + kube.VictimImage + `, args: ["-listen=:9090"], securityContext: {runAsUser: 1234}, ` + guaranteed + "}"
	)
	for _, c := range []struct {
		name, level, containers string
		changes                 []string
		class                   corev1.PodQOSClass
		sidecars                int
	}{
		{name: "restricted and Guaranteed", level: "restricted", changes: []string{resources, guaranteed + ", " + restricted}, class: corev1.PodQOSGuaranteed, sidecars: 1},
		{name: "root and BestEffort", level: "baseline", changes: []string{resources, "securityContext: {runAsUser: 0}"}, class: corev1.PodQOSBestEffort, sidecars: 1},
		{name: "two users", containers: "[{name: app}, {name: log}]", changes: []string{resources + "}", resources + "}, " + second}, class: corev1.PodQOSBurstable, sidecars: 2},
		{name: "limits of the Pod", changes: []string{"containers: [", guaranteed + ", containers: [", resources, "resources: {}"}, class: corev1.PodQOSGuaranteed, sidecars: 1},
		{name: "changes its user", changes: []string{"args: [", "securityContext: {runAsUser: 0}, args: [-user=999"}, class: corev1.PodQOSBurstable, sidecars: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := sidecarSite(t, "", c.changes...)
			if c.level != "" {
				s.Kubectl(t, "label", "namespace", s.ns, "pod-security.kubernetes.io/enforce="+c.level)
			}
			s.write(t, file{Trials: 1, Containers: c.containers, For: 5 * time.Second})
			before := s.snapshot(t)
			_, printed, pod := s.auto(t, "check")
			for _, x := range s.report(t, printed).Trials {
				readBySidecar(t, x, len(pod.Spec.Containers))
			}
			if pod.Status.QOSClass != c.class || len(pod.Spec.InitContainers) != c.sidecars || len(s.report(t, printed).Trials) == 0 {
				t.Errorf("the copy was %s with %d sidecars, want %s with %d", pod.Status.QOSClass, len(pod.Spec.InitContainers), c.class, c.sidecars)
			}
			s.unchanged(t, before, printed)
		})
	}
}

// metrics-server is the cross-check, also with only the role edit. A trial has to last for two of its readings.
func TestSidecarAgreesWithMetricsServer(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := sidecarSite(t, "").asEditor(t)
	s.write(t, file{Trials: 1, Rate: 100, For: time.Minute, Soak: time.Minute})
	_, printed, _ := s.auto(t, "check")
	x := s.report(t, printed).Trials[0]
	readBySidecar(t, x, 1)
	if c := x.Observation.Containers[0]; c.MetricsServer == nil || c.MetricsServer.CPU < *c.CPU/2 || c.MetricsServer.CPU > *c.CPU*2 {
		t.Errorf("the sidecar read %v cores, and metrics-server %+v", *c.CPU, c.MetricsServer)
	}
}

// A search begins at the most that the cluster allows, and the sidecar still fits.
func TestSidecarLeavesRoom(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const (
		quota = `{apiVersion: v1, kind: ResourceQuota, metadata: {name: all}, spec: {hard: {limits.cpu: "4", limits.memory: 2Gi}}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: least}, spec: {limits: [{type: Container, min: {cpu: 50m, memory: 96Mi}}]}}`
		proxy = "initContainers: [{name: proxy, restartPolicy: Always, image: " + kube.VictimImage + `, args: ["-listen=:9090"], resources: {limits: {cpu: 100m, memory: 96Mi}}}], containers: [`
	)
	for name, c := range map[string]struct{ pod, containers, beside string }{
		"a quota and a native sidecar": {proxy, "[{name: proxy}, {name: app}]", "---\n" + quota},
		"requests of the Pod":          {`resources: {requests: {cpu: 200m, memory: 200Mi}, limits: {cpu: "1", memory: 256Mi}}, containers: [`, "[{name: app}]", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := sidecarSite(t, "", "containers: [", c.pod)
			if c.beside != "" {
				s.Apply(t, s.ns, c.beside)
				kube.Await(t, "the usage of the quota", func(context.Context) bool {
					return s.Kubectl(t, "-n", s.ns, "get", "quota", "-o", "jsonpath={.items[0].status.used}") != ""
				})
			}
			s.write(t, file{Trials: 2, Start: "ample", Containers: c.containers, For: 5 * time.Second, Startup: time.Minute, Time: 20 * time.Minute,
				SLOs: "[p50 < 900ms]", Tuning: "bounds: {cpu: {min: 50m, max: 4}, memory: {min: 96Mi, max: 4Gi}}"})
			_, printed, _ := s.auto(t, "tune")
			r := s.report(t, printed)
			if len(r.Trials) < 2 {
				t.Fatalf("want two trials: %s", brief(r))
			}
			for _, x := range r.Trials {
				readBySidecar(t, x, strings.Count(c.containers, "name"))
			}
		})
	}
}

// The whole container dies, and its cgroup with it. The trial ends long before its load would.
func TestSidecarSeesAnOOMKill(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := sidecarSite(t, "-leak-kib=4096")
	s.write(t, file{Trials: 1, Start: "current", For: 3 * time.Minute, Time: 20 * time.Minute})
	_, printed, _ := s.auto(t, "tune")
	r := s.report(t, printed)
	if !killed(r, "app", trial.OOMKill) || r.Trials[0].Verdict.Mode != trial.OOM || r.Trials[0].Observation.Complete {
		t.Errorf("want an early end for an OOM kill of app: %s", brief(r))
	}
}

// Without a probe it may be Ready for a moment, and is killed before the sidecar has seen it. That is a verdict, and no fault of the sidecar.
func TestSidecarAndAKillAtTheStart(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := sidecarSite(t, "-start-mib=80", "readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1},", "")
	s.write(t, file{Trials: 1, Start: "ample", Startup: time.Minute, Tuning: "bounds: {cpu: {min: 50m, max: 1}, memory: {min: 24Mi, max: 48Mi}}"})
	_, printed, _ := s.auto(t, "tune")
	if r := s.report(t, printed); len(r.Trials) != 1 || !slices.Contains([]trial.Mode{trial.OOM, trial.OOMStart}, r.Trials[0].Verdict.Mode) {
		t.Errorf("want an OOM kill: %s", brief(r))
	}
}

// Without a sidecar the run says why in one line, and reads the kubelet.
func TestSidecarFallsBack(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for name, c := range map[string]struct {
		args, why string
		changes   []string
	}{
		"PID 1":      {"-first-process", "its image may need to be PID 1", nil},
		"privileged": {"", "container app is privileged", []string{"name: app,", "name: app, securityContext: {privileged: true},"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := sidecarSite(t, c.args, c.changes...)
			s.write(t, file{Trials: 1, Start: "current", Time: 20 * time.Minute})
			if code, printed, _ := s.auto(t, "tune"); code != 3 || !strings.Contains(printed, c.why) || !strings.Contains(printed, "--setup") {
				t.Errorf("without another source: code %d, want 3, the reason and the remedy", code)
			}
			grantReader(t, s.Clients, s.ns, true)
			_, printed, pod := s.auto(t, "tune")
			r := s.report(t, printed)
			told := slices.ContainsFunc(strings.Split(printed, "\n"), func(line string) bool {
				return strings.Contains(line, "metrics: kubelet") && strings.Contains(line, "no sidecar: ")
			})
			if !told || !r.searchedOnce() || r.Trials[0].Observation.Load == nil ||
				!strings.HasPrefix(r.Trials[0].Observation.Containers[0].Source, "kubelet") ||
				len(pod.Spec.InitContainers) > 0 {
				t.Errorf("want a trial without a sidecar, read from the kubelet: %s", brief(r))
			}
		})
	}
}

// The sidecar's image can't be pulled, and nothing else needs it.
func TestSidecarDoesNotStart(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := sidecarSite(t, "")
	s.write(t, file{Trials: 1, Start: "current"})
	_, printed, _ := s.auto(t, "tune", append(s.swiftly(t)[2:], "--image", "localhost/nothing:1")...)
	r := s.report(t, printed)
	if !strings.Contains(printed, "no sidecar: it does not start") || !r.searchedOnce() ||
		r.Trials[0].Observation.Containers[0].Source != "Prometheus" {
		t.Errorf("want a trial that Prometheus read: %s", brief(r))
	}
}
