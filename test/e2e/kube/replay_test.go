package kube

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// unplaced is a Deployment whose Pods no scheduler takes. The test plays their kubelet, so they cost nothing and start on time.
const unplaced = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec:
  replicas: %[2]d
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec: {schedulerName: none, automountServiceAccountToken: false, containers: [{name: app, image: none, ports: [{containerPort: %[3]d}]}]}
`

// playedPods has such Deployments, and notes what autoscalers do to them.
type playedPods struct {
	*kube.Cluster
	ns string
	// start is the time until a Pod is Ready.
	start time.Duration
	seen  map[string]time.Time // by Pod

	mutex sync.Mutex
	began time.Time // zero before the load
	// wanted and ready are by Deployment.
	wanted, ready map[string][]replicasAt
}

type replicasAt struct {
	at time.Duration
	n  int
}

func (c replicasAt) String() string { return fmt.Sprintf("%d at %.0fs", c.n, c.at.Seconds()) }

func withReplicas(all []replicasAt, at time.Duration, n int) []replicasAt {
	if len(all) > 0 && all[len(all)-1].n == n {
		return all
	}
	return append(all, replicasAt{at, n})
}

func newPlayedPods(t *testing.T, start time.Duration) *playedPods {
	c := shared.Start(t)
	if c.Machine == "" {
		t.Skip("only a cluster of ours reaches the metrics that this test serves")
	}
	return &playedPods{Cluster: c, ns: c.Namespace(t, nil), start: start, seen: map[string]time.Time{}, wanted: map[string][]replicasAt{}, ready: map[string][]replicasAt{}}
}

// elapsed is 0 before the load. The mutex must be held.
func (s *playedPods) elapsed() time.Duration {
	if s.began.IsZero() {
		return 0
	}
	return time.Since(s.began)
}

// serve answers with metrics, and returns the port.
func (s *playedPods) serve(t *testing.T, metrics func(at time.Duration) string) int {
	l, err := net.Listen("tcp", s.Machine+":0")
	if err != nil {
		t.Fatal(err)
	}
	server := http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		fmt.Fprintln(w, metrics(s.elapsed()))
	})}
	go func() { _ = server.Serve(l) }() // until it is closed
	t.Cleanup(func() { _ = server.Close() })
	return l.Addr().(*net.TCPAddr).Port
}

// turn lets Pods run at once, and be Ready after their start. Only a Ready one has an address, and so a metric.
func (s *playedPods) turn(t *testing.T) {
	deployments, err := s.Clients.AppsV1().Deployments(s.ns).List(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	pods, err := s.Clients.CoreV1().Pods(s.ns).List(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	ready, patches := map[string]int{}, map[string]string{}
	for _, p := range pods.Items {
		if s.seen[p.Name].IsZero() {
			s.seen[p.Name] = time.Now()
		}
		switch {
		case p.DeletionTimestamp != nil:
		case p.Status.PodIP != "":
			ready[p.Labels["app"]]++
		case s.began.IsZero() || time.Since(s.seen[p.Name]) >= s.start:
			ready[p.Labels["app"]]++
			patches[p.Name] = fmt.Sprintf(`{"status": {"phase": "Running", "podIP": %q, "conditions": [{"type": "Ready", "status": "True"}]}}`, s.Machine)
		case p.Status.Phase != corev1.PodRunning:
			patches[p.Name] = `{"status": {"phase": "Running"}}`
		}
	}
	var patching sync.WaitGroup
	for name, patch := range patches {
		patching.Go(func() {
			if _, err := s.Clients.CoreV1().Pods(s.ns).Patch(t.Context(), name, types.MergePatchType, []byte(patch), metav1.PatchOptions{}, "status"); err != nil && !apierrors.IsNotFound(err) {
				t.Error(err)
			}
		})
	}
	patching.Wait()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, d := range deployments.Items {
		s.wanted[d.Name], s.ready[d.Name] = withReplicas(s.wanted[d.Name], s.elapsed(), int(*d.Spec.Replicas)), withReplicas(s.ready[d.Name], s.elapsed(), ready[d.Name])
	}
}

// until takes a turn each second.
func (s *playedPods) until(t *testing.T, done func() bool) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for s.turn(t); !done(); s.turn(t) {
		<-tick.C
	}
}

func latestOf(all []replicasAt) int { return all[len(all)-1].n }

// settle waits until all Pods are Ready.
func (s *playedPods) settle(t *testing.T) {
	s.until(t, func() bool {
		return !slices.ContainsFunc(slices.Collect(maps.Keys(s.wanted)), func(name string) bool { return latestOf(s.wanted[name]) != latestOf(s.ready[name]) })
	})
}

// play begins the load.
func (s *playedPods) play(t *testing.T, length time.Duration) {
	s.mutex.Lock()
	s.began = time.Now()
	s.mutex.Unlock()
	s.until(t, func() bool { return time.Since(s.began) > length })
}

func (s *playedPods) snapshot(t *testing.T, name string) autoscaling.Snapshot {
	around, err := snapshot.Read(t.Context(), site{Cluster: s.Cluster}.client(t), s.ns, "deploy/"+name)
	if err != nil {
		t.Fatal(err)
	}
	return around
}

const replayedHPA = `
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: %[1]s}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: %[1]s}
  minReplicas: 1
  maxReplicas: 20
  metrics: [{type: Pods, pods: {metric: {name: hits_per_second}, target: {type: AverageValue, averageValue: "100"}}}]
  behavior: %[2]s
`

// The replay sets the same replicas as the real controller, one after the other, and each within two of its rounds.
func TestReplayMatchesTheHPA(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	const round, length = autoscaling.DefaultSync, 8 * time.Minute
	// Each rate holds for three rounds, and the last to the end.
	rise, spike, fall := []float64{80, 150, 215, 330, 480, 730, 1120}, []float64{80, 1370, 1370, 80}, []float64{1180, 660, 240}
	cases := []struct {
		name     string
		replicas int
		rates    []float64
		behavior string
	}{
		{"rise", 1, rise, "null"}, {"spike", 1, spike, "null"}, {"fall", 12, fall, "null"},
		{"rise-behavior", 1, rise, `{scaleUp: {stabilizationWindowSeconds: 20, selectPolicy: Min,
      policies: [{type: Pods, value: 2, periodSeconds: 40}, {type: Percent, value: 50, periodSeconds: 20}]}}`},
		{"spike-behavior", 1, spike, "{scaleDown: {stabilizationWindowSeconds: 60}}"},
		// No period is a multiple of the round: the controller's delays would decide on which side of its end a round falls.
		{"fall-behavior", 12, fall, `{scaleDown: {stabilizationWindowSeconds: 30,
      policies: [{type: Percent, value: 20, periodSeconds: 50}, {type: Pods, value: 1, periodSeconds: 40}]}}`},
	}
	rateAt := func(rates []float64, at time.Duration) float64 { return rates[min(int(at/(3*round)), len(rates)-1)] }
	s, hpas := newPlayedPods(t, 20*time.Second), ""
	var deployments []string
	for _, c := range cases {
		port := s.serve(t, func(at time.Duration) string { // the rate changes between two rounds
			return fmt.Sprint("hits_per_second ", rateAt(c.rates, at+round/2)/float64(latestOf(s.ready[c.name])))
		})
		deployments = append(deployments, fmt.Sprintf(unplaced, c.name, c.replicas, port))
		hpas += fmt.Sprintf(replayedHPA, c.name, c.behavior)
	}
	s.Apply(t, s.ns, strings.Join(deployments, "---"))
	s.settle(t)
	s.Apply(t, s.ns, hpas)
	s.play(t, length)

	for _, c := range cases {
		h := replay.History{Rate: replay.Series{Step: round}, Replicas: replay.Series{Step: round, Samples: []replay.Sample{{Value: float64(c.replicas)}}}}
		for at := time.Duration(0); at < length; at += round {
			h.Rate.Samples = append(h.Rate.Samples, replay.Sample{At: int64(at.Seconds()), Value: rateAt(c.rates, at)})
		}
		r, err := replay.Run(replay.Config{History: h, Snapshot: s.snapshot(t, c.name), Stated: replay.Stated{Capacity: 150, Start: &s.start}, Sync: round})
		if err != nil {
			t.Fatal(err)
		}
		var played []replicasAt
		for _, m := range r.Present.Timeline {
			played = withReplicas(played, m.At.Sub(r.History.From), int(*m.Replicas))
		}
		t.Logf("%s\n  real     %v\n  replayed %v", c.name, s.wanted[c.name], played)
		if !slices.EqualFunc(s.wanted[c.name], played, func(a, b replicasAt) bool { return a.n == b.n && (a.at-b.at).Abs() <= 2*round }) {
			t.Errorf("%s: the replay differs from the controller", c.name)
		}
	}
}

const reactiveScaledObject = `
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: %[1]s}
spec:
  scaleTargetRef: {name: %[1]s}
  minReplicaCount: 6
  maxReplicaCount: 20
  triggers: [{type: prometheus, metadata: {serverAddress: "%[2]s", query: "sum(rate(http_requests_total[1m]))", threshold: "80"}}]
`

// A surge rises from 100 hits/s by 3 each second, for five minutes.
const surgeFrom, surgeRise, surgeTime = 100.0, 3.0, 5 * time.Minute

// suggestedForSurges replays four days with surges at times that no clock tells, and Pods that start slowly.
func (s *playedPods) suggestedForSurges(t *testing.T, name string) *autoscaling.Patch {
	random, rate := rand.New(rand.NewPCG(1, 1)), replay.Series{Step: 15 * time.Second}
	for len(rate.Samples) < 4*24*240 {
		quiet := time.Duration(30+random.IntN(90)) * time.Minute
		for at := -quiet; at < 4*surgeTime; at += rate.Step {
			rate.Samples = append(rate.Samples, replay.Sample{At: int64(15 * len(rate.Samples)), Value: surgeFrom + surgeRise*min(max(at, 0), surgeTime).Seconds()})
		}
	}
	r, err := replay.Run(replay.Config{History: replay.History{Rate: rate}, Snapshot: s.snapshot(t, name), Sync: autoscaling.DefaultSync, Bound: 2 * time.Minute, Min: 6,
		Stated: replay.Stated{Capacity: 100, Start: &s.start, MetricDelay: autoscaling.DefaultMetricDelay}, Query: "sum(rate(http_requests_total[1m]))"})
	if err != nil || r.Suggested == nil || r.Suggested.Settings.Forecast() == nil {
		t.Fatalf("no forecast is suggested (%v): %s", err, r.Advice)
	}
	t.Log(r.Advice)
	return r.Manifest
}

// KEDA's CRD takes a forecast, both in a ScaledObject that is there and in a new one for an HPA.
func TestForecastFitsTheCRD(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newPlayedPods(t, time.Minute)
	s.Needs(t, "keda.sh")
	s.Apply(t, s.ns, fmt.Sprintf(unplaced, "keda", 0, 80)+fmt.Sprintf(reactiveScaledObject, "keda", "http://prometheus:9090")+
		"---"+fmt.Sprintf(unplaced, "hpa", 0, 80)+fmt.Sprintf(replayedHPA, "hpa", "{scaleUp: {selectPolicy: Max}}"))
	s.Kubectl(t, "-n", s.ns, "patch", "scaledobject/keda", "--type=merge", "--warnings-as-errors", "--patch", s.suggestedForSurges(t, "keda").YAML)
	s.Apply(t, s.ns, s.suggestedForSurges(t, "hpa").YAML)
	for _, name := range []string{"keda", "hpa"} {
		if triggers := s.Kubectl(t, "-n", s.ns, "get", "scaledobject/"+name, "-o", "jsonpath={.spec.triggers[*].metadata.query}"); !strings.Contains(triggers, "[1m])) (predict_linear(") {
			t.Errorf("%s has the queries %s", name, triggers)
		}
	}
}

// Under the real KEDA and Prometheus, the suggested forecast has Pods Ready earlier in a surge than the reactive trigger alone.
func TestLongForecastIsEarlier(t *testing.T) {
	whole(t)
	t.Parallel()
	const quiet, needed = 4 * time.Minute, 10
	s := newPlayedPods(t, time.Minute)
	s.KEDA(t, s.ns)
	port := s.serve(t, func(at time.Duration) string {
		rising, held := min(max(at-quiet, 0), surgeTime).Seconds(), max(at-quiet-surgeTime, 0).Seconds()
		return fmt.Sprintf("http_requests_total %.0f", surgeFrom*at.Seconds()+surgeRise*rising*(rising/2+held))
	})
	prometheus := "http://" + kube.StartPrometheus(t, fmt.Sprintf(`{global: {scrape_interval: 15s}, scrape_configs: [{job_name: web, static_configs: [{targets: ["%s:%d"]}]}]}`, s.Machine, port))
	for _, name := range []string{"reactive", "ahead"} {
		s.Apply(t, s.ns, fmt.Sprintf(unplaced, name, 6, port)+fmt.Sprintf(reactiveScaledObject, name, prometheus))
	}
	s.Kubectl(t, "-n", s.ns, "patch", "scaledobject/ahead", "--type=merge", "--patch", s.suggestedForSurges(t, "ahead").YAML)
	s.settle(t)
	s.play(t, quiet+surgeTime+time.Minute)
	readyAt := func(name string) time.Duration {
		t.Logf("%s is Ready with %v", name, s.ready[name])
		i := slices.IndexFunc(s.ready[name], func(c replicasAt) bool { return c.n >= needed })
		if i < 0 || s.ready[name][i].at < quiet {
			t.Fatalf("%s did not come to %d Pods in the surge", name, needed)
		}
		return s.ready[name][i].at - quiet
	}
	if reactive, ahead := readyAt("reactive"), readyAt("ahead"); ahead+autoscaling.DefaultSync > reactive {
		t.Errorf("%d Pods are Ready after %s with the forecast, and after %s without", needed, ahead, reactive)
	}
}
