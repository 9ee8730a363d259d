package scan

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

const realWorkload = `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec:
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: data, emptyDir: {}}]
      containers:
      - name: app
        image: ` + kube.VictimImage + `
        args: [%[5]s]
        ports: [{name: http, containerPort: 8080}]
        readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 2}
        volumeMounts: [{name: data, mountPath: /data}]
        resources: {requests: {cpu: %[2]dm, memory: %[3]dMi}, limits: {memory: %[4]dMi}}
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s}
spec: {selector: {app: %[1]s}, ports: [{port: 80, targetPort: http}]}
`

const realHPA = `---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: %[1]s}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: %[1]s}
  maxReplicas: 8
  behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
  metrics: [{type: Resource, resource: {name: %[2]s, target: {type: Utilization, averageUtilization: 60}}}]
`

func realObjects() string {
	return fmt.Sprintf(realWorkload, "on-cpu", 300, 64, 256, "") + fmt.Sprintf(realHPA, "on-cpu", "cpu") +
		fmt.Sprintf(realWorkload, "on-memory", 20, 256, 512, "") + fmt.Sprintf(realHPA, "on-memory", "memory") +
		fmt.Sprintf(realWorkload, "killed", 20, 64, 128, "") +
		fmt.Sprintf(realWorkload, "files", 20, 64, 512, "-map=/data/file, -write-mib=200") +
		fmt.Sprintf(realWorkload, "slow", 100, 64, 256, "") +
		fmt.Sprintf(realWorkload, "blog", 50, 64, 256, "")
}

// realSite is a namespace of a real cluster.
type realSite struct {
	site
	cluster   *kube.Cluster
	namespace string
}

// TestRealHistory records a quiet phase, a peak and a quiet phase, and repeats the series until they fill three days.
// Then the HPAs live through the same phases with the values of scan.
func TestRealHistory(t *testing.T) {
	tier.Proof(t, "make history")
	var shared kube.Shared
	t.Cleanup(shared.Close)
	c := shared.Start(t)
	s := realSite{site{t: t, clients: c.Clients, dir: t.TempDir(), kubeconfig: c.Kubeconfig}, c, c.Namespace(t, nil)}
	s.program, s.metrics = built.Program(t, "cmd/plimsoll"), past.StartPrometheus(t)
	c.Victim(t)
	c.Plimsoll(t, s.program)
	s.kubectl("create", "clusterrolebinding", s.namespace, "--clusterrole=system:kubelet-api-admin",
		"--serviceaccount="+s.namespace+":default")
	scraping := c.ScrapeWithState(t, s.namespace, "default", "")
	s.rollOut(realObjects())

	began := time.Now()
	before := s.phases(s.accidents)
	series := fmt.Sprintf(`{namespace=%q,__name__=~"container_(cpu|memory)_.*|kube_pod_container_.*"}`, s.namespace)
	past.Repeat(t, "http://"+scraping, s.metrics, series, began, past.Length)
	t.Log(s.plimsoll(0, "scan", "-n", s.namespace, "--prometheus-url", s.metrics).printed)
	proposals, _ := s.scan()
	s.checkRealValues(proposals)
	s.checkQuietTune(proposals[s.namespace+"/blog"])

	s.rollOut(s.edited())
	after := s.phases(func(time.Duration) {})
	t.Logf("the most Pods, and those at the end: %v before, %v after; load of the machine: %s",
		before, after, machineLoad())
	for name, was := range before {
		if now := after[name]; was.most < 2 || now.most > was.most || now.last != 1 {
			t.Errorf("%s: %+v before, %+v after", name, was, now)
		}
	}
}

func (s realSite) kubectl(args ...string) string {
	return s.cluster.Kubectl(s.t, append([]string{"-n", s.namespace}, args...)...)
}

func (s realSite) rollOut(objects string) {
	s.cluster.Apply(s.t, s.namespace, objects)
	s.kubectl("rollout", "status", "deployment", "--timeout=5m")
	s.cluster.AwaitMetrics(s.t, s.namespace)
}

// edited are the manifests as the branch of a scan has them.
func (s realSite) edited() string {
	must(s.t, os.WriteFile(filepath.Join(s.dir, "shop.yaml"), []byte(realObjects()), 0o600))
	s.commit()
	s.plimsoll(0, "apply", "plimsoll-report/scan/latest", "--to", ".", "--branch", "new", "--allow", "untested,early",
		"--min-saving", "0")
	return s.git("show new:shop.yaml")
}

func (s realSite) checkRealValues(proposals map[string]trial.Proposal) {
	of := func(name string) [3]int64 { return requestsOf(proposals[s.namespace+"/"+name]) }
	if got := of("killed"); got[2] != 256 {
		s.t.Errorf("after a kill at 128Mi: %v", got)
	}
	files := proposals[s.namespace+"/files"]
	if got := of("files"); got[1] != 64 || files.Usage[1].Amount < 100*mib {
		s.t.Errorf("a file server that requests 64Mi: %v, for a working set of %d", got, files.Usage[1].Amount)
	}
	if got := of("slow"); got[0] < 20 || got[0] > 35 {
		s.t.Errorf("20m when warm, and 400m at the start: %v", got)
	}
	for _, name := range []string{"on-cpu", "on-memory"} {
		if p := proposals[s.namespace+"/"+name]; len(p.Autoscalers) == 0 {
			s.t.Errorf("%s keeps its request, so its HPA would prove nothing: %+v", name, p.Values)
		}
	}
}

func (s realSite) checkQuietTune(scanned trial.Proposal) {
	tuned := s.plimsoll(0, "tune", "deploy/blog", "-n", s.namespace, "--prometheus-url", s.metrics, "--yes",
		"--path", "/work?burn=1ms", "--rate", "20/s", "--image", kube.PlimsollImage, "--load-from", "here")
	s.t.Log(tuned.printed)
	var report struct{ Result trial.Result }
	must(s.t, json.Unmarshal([]byte(s.plimsoll(0, "report", "-o", "json").out), &report))
	if got, least := report.Result.Settings[0].CPURequest, scanned.Settings()[0].CPURequest; got < least || least < 150 {
		s.t.Errorf("tune requests %v, and scan %v", got, least)
	}
}

type replicas struct{ most, last int }

const peakBegins, peakEnds, phasesEnd = 3 * time.Minute, 10 * time.Minute, 16 * time.Minute

// phases calls each once a second. It returns the Pods of each workload with an HPA.
func (s realSite) phases(each func(passed time.Duration)) map[string]replicas {
	seen, began := map[string]replicas{}, time.Now()
	var requests sync.WaitGroup
	defer requests.Wait()
	for passed := time.Duration(0); passed < phasesEnd; passed += time.Second {
		time.Sleep(time.Until(began.Add(passed)))
		each(passed)
		for name, pods := range s.readyPods() {
			if strings.HasPrefix(name, "on-") {
				seen[name] = replicas{max(seen[name].most, len(pods)), len(pods)}
			}
			for _, pod := range pods {
				starts := pod.CreationTimestamp.After(began) && time.Since(pod.CreationTimestamp.Time) < 3*time.Minute
				path := pathOf(name, passed >= peakBegins && passed < peakEnds, starts, len(pods))
				requests.Go(func() { s.get(pod, path) })
			}
		}
	}
	return seen
}

// pathOf is one second's work for one of so many Pods.
func pathOf(workload string, peak, starts bool, pods int) string {
	switch {
	case workload == "on-cpu" && peak:
		return fmt.Sprintf("/work?burn=%dms", 290/pods)
	case workload == "on-memory" && peak:
		return fmt.Sprintf("/keep?mib=%d", 190/pods)
	case workload == "on-memory":
		return fmt.Sprintf("/keep?mib=%d", 40/pods)
	case workload == "blog" && peak:
		return "/work?burn=200ms"
	case workload == "slow" && starts:
		return "/work?burn=400ms"
	}
	return "/work?burn=20ms"
}

// accidents are a popular file, an OOM kill in a Pod that is then replaced, and a second Pod that starts slowly.
func (s realSite) accidents(passed time.Duration) {
	switch passed {
	case 10 * time.Second, 15 * time.Second, 20 * time.Second: // a file that is read again joins the working set
		s.get(s.readyPods()["files"][0], "/file")
	case time.Minute:
		s.get(s.readyPods()["killed"][0], "/eat?mib=300")
	case 4 * time.Minute:
		s.kubectl("delete", "pod", "-l", "app=killed", "--wait=false")
	case peakEnds:
		s.kubectl("scale", "deploy/slow", "--replicas=2")
	}
}

func (s realSite) readyPods() map[string][]core.Pod {
	list, err := s.clients.CoreV1().Pods(s.namespace).List(s.t.Context(), meta.ListOptions{})
	must(s.t, err)
	ready := map[string][]core.Pod{}
	for _, pod := range list.Items {
		if c := pod.Status.ContainerStatuses; len(c) > 0 && c[0].Ready && pod.DeletionTimestamp == nil {
			ready[pod.Labels["app"]] = append(ready[pod.Labels["app"]], pod)
		}
	}
	return ready
}

func (s realSite) get(pod core.Pod, path string) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Second)
	defer cancel()
	_, _ = past.Call(ctx, http.MethodGet, "http://"+pod.Status.PodIP+":8080"+path, nil) // it may be killed or removed
}
