package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	metricsAuto       = "auto"
	metricsReader     = "reader"
	metricsProxy      = "proxy"
	metricsPrometheus = "prometheus"
	metricsServer     = "metrics-server"
)

// metricsOptions say where the counters of a workload in a cluster come from.
type metricsOptions struct {
	From               string
	KubeletInsecureTLS bool
	prometheusOptions
}

// readerJob is what a reader in the cluster runs, and for how long at most.
type readerJob struct {
	image  string
	atMost time.Duration
	labels map[string]string
	adapt  agent.PodTemplate
	notice func(string)
}

func (o *metricsOptions) register(f *pflag.FlagSet) {
	f.StringVar(&o.From, "metrics", metricsAuto, "kubernetes: `source` of the counters: reader, prometheus, proxy, metrics-server, or auto: the best there is (docs/kubernetes.md)")
	o.prometheusOptions.register(f)
	f.BoolVar(&o.KubeletInsecureTLS, "kubelet-insecure-tls", false, "kubernetes: do not check the certificates of the kubelets")
}

func (o metricsOptions) validate() error {
	sources := []string{metricsAuto, metricsReader, metricsProxy, metricsPrometheus, metricsServer}
	if !slices.Contains(sources, o.From) {
		return usage(fmt.Errorf("--metrics: %q given; allowed: %v", o.From, sources))
	}
	if o.From == metricsPrometheus && o.PrometheusURL == "" {
		return usage(errors.New("--metrics prometheus needs --prometheus-url"))
	}
	return o.prometheusOptions.validate()
}

// worst answers the SLOs on queries; nil without any.
func (o metricsOptions) worst(file scenarios.File) (runner.QueryExtreme, error) {
	slos := slices.Clone(file.SLOs)
	for _, s := range file.Scenarios {
		slos = append(slos, s.SLOs...)
	}
	at := slices.IndexFunc(slos, func(s scenarios.SLO) bool { return s.Query != "" })
	switch {
	case at < 0:
		return nil, nil
	case file.Workload.Kind == scenarios.Simulated:
		return nil, usage(fmt.Errorf("no Prometheus knows a simulated workload; remove the SLO %q", slos[at].Text))
	case o.PrometheusURL == "":
		return nil, usage(fmt.Errorf("the SLO %q needs --prometheus-url", slos[at].Text))
	}
	return o.client(kubeletTimeout).Worst, nil
}

// watchers opens the source of counters for the Pods of the workload. close ends what it started.
func (r *clusterRun) watchers(job readerJob, wanted kube.Filter) (
	watch func(func() []observer.Target) runner.Watching, close func(), err error,
) {
	source, close, err := r.metrics.source(r.counters, r.client, job, wanted)
	if err != nil {
		return nil, nil, err
	}
	name := "the metrics API alone"
	if source != nil {
		name = source.Name()
	}
	r.app.notice("counters: " + name + r.countersWhy)
	return func(targets func() []observer.Target) runner.Watching {
		return kube.Start(kube.Reading{Source: source, Metrics: askMetrics(r.client, wanted.Namespace)}, targets)
	}, close, nil
}

// shortest is the least judged time that surely holds two samples of a kubelet, near both ends.
const shortest = time.Minute

// tooShort names the scenarios whose judged time has too few samples from a cluster.
func tooShort(all []scenarios.Scenario) string {
	var names []string
	for _, s := range all {
		if s.Duration()-s.Warmup < shortest {
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "scenario " + strings.Join(names, ", ") + ": judged for less than 1m; a kubelet samples every 10 to 20 s, so that its trials may stay " +
		"inconclusive: let it hold its rate for longer"
}

// source is nil if only the metrics API is used.
func (o metricsOptions) source(from string, client *kubernetes.Client, job readerJob, wanted kube.Filter) (source kube.Source, close func(), err error) {
	close = func() {}
	switch from {
	case metricsReader:
		r := newReader(client, job, o.KubeletInsecureTLS, wanted)
		return r, r.close, nil
	case metricsProxy:
		k, err := proxied(client, wanted)
		return k, close, err
	case metricsPrometheus:
		return o.client(kubeletTimeout), close, nil
	}
	return nil, close, nil
}

// choose returns the source of the flags, or the best one that deploy/rbac.yaml allows; why says what it passed over.
func (o metricsOptions) choose(ctx context.Context, client *kubernetes.Client, namespace string) (from, why string) {
	if o.From != metricsAuto {
		return o.From, ""
	}
	_, err := client.Typed.CoreV1().ServiceAccounts(namespace).Get(ctx, agent.ReaderAccount, metav1.GetOptions{})
	if err == nil {
		return metricsReader, ""
	}
	missing := err.Error()
	if apierrors.IsNotFound(err) {
		missing = fmt.Sprintf("namespace %s has no ServiceAccount %s (deploy/rbac.yaml)", namespace, agent.ReaderAccount)
	}
	if o.PrometheusURL != "" {
		return metricsPrometheus, "; no reader: " + missing
	}
	return metricsServer, ": " + missing + ", and there is no --prometheus-url"
}

// proxied reads the kubelets through the API server.
func proxied(client *kubernetes.Client, wanted kube.Filter) (*kube.Kubelets, error) {
	caller, err := rest.HTTPClientFor(client.Config)
	if err != nil {
		return nil, fmt.Errorf("make a client of the API server: %w", err)
	}
	return &kube.Kubelets{
		Title: "kubelet, through the API server", Client: caller, Wanted: wanted,
		URL: func(node string) (string, error) {
			request := client.Typed.CoreV1().RESTClient().Get().Resource("nodes").Name(node).SubResource("proxy").Suffix("metrics/cadvisor")
			return request.URL().String(), nil
		},
	}, nil
}

func askMetrics(client *kubernetes.Client, namespace string) func(context.Context, []observer.Target) ([]kube.PodMetrics, error) {
	return func(ctx context.Context, targets []observer.Target) ([]kube.PodMetrics, error) {
		list, err := client.Metrics.MetricsV1beta1().PodMetricses(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, err
		}
		return kube.DecodeMetrics(list, targets), nil
	}
}

// reader gets counters from a Job in the cluster. The Job starts when the nodes of the Pods are known, and again if
// they change or it ends.
type reader struct {
	kube.Inbox
	job agent.ReadJob

	mu    sync.Mutex
	args  []string
	nodes map[string]string
	began time.Time
	done  chan struct{} // closed when the Job has ended; nil: no Job
	stop  func()
}

// readerPause is the least time between two starts.
const readerPause = 10 * time.Second

func newReader(client *kubernetes.Client, job readerJob, insecure bool, wanted kube.Filter) *reader {
	r := &reader{nodes: map[string]string{}, stop: func() {}}
	r.job = agent.ReadJob{Client: client, Namespace: wanted.Namespace, Image: job.image, AtMost: job.atMost, Labels: job.labels, Template: job.adapt,
		Started: r.Started, Notice: job.notice, Each: r.Line}
	r.args = []string{"--namespace", wanted.Namespace}
	for _, p := range wanted.Prefixes {
		r.args = append(r.args, "--pods", p)
	}
	if insecure {
		r.args = append(r.args, "--kubelet-insecure-tls")
	}
	return r
}

// Read returns what has arrived, and has the nodes of the targets read.
func (r *reader) Read(ctx context.Context, targets []observer.Target) ([]kube.Row, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fresh := r.ended()
	for _, t := range targets {
		if t.Pod.Node != "" && t.Pod.NodeIP != "" && r.nodes[t.Pod.Node] != t.Pod.NodeIP {
			fresh = true
		}
	}
	if fresh {
		// Pods may come back to a node, unless it is gone.
		maps.DeleteFunc(r.nodes, func(node, _ string) bool { return !r.Answers(node) })
		for _, t := range targets {
			if t.Pod.Node != "" && t.Pod.NodeIP != "" {
				r.nodes[t.Pod.Node] = t.Pod.NodeIP
			}
		}
	}
	if fresh && len(r.nodes) > 0 {
		r.restart()
	}
	return r.Inbox.Read(ctx, targets)
}

// ended is true if the Job ended by itself and may be started again.
func (r *reader) ended() bool {
	select {
	case <-r.done:
		return time.Since(r.began) > readerPause
	default:
		return false
	}
}

func (r *reader) restart() {
	r.stop()
	job := r.job
	job.Args = slices.Clone(r.args)
	for _, n := range slices.Sorted(maps.Keys(r.nodes)) {
		job.Args = append(job.Args, "--node", n+"="+r.nodes[n])
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	r.began, r.done = time.Now(), done
	go func() {
		defer close(done)
		if err := job.Run(ctx); err != nil {
			r.Fail(err)
		}
	}()
	r.stop = func() {
		cancel()
		select {
		case <-done:
		case <-time.After(30 * time.Second):
		}
	}
}

func (r *reader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stop()
}
