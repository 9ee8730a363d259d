package cluster

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/observer"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

// The values of Config.Counters.
const (
	fromReader        = "reader"
	fromProxy         = "proxy"
	fromPrometheus    = "prometheus"
	fromMetricsServer = "metrics-server"
)

// chooseCounters takes the source that the user names, or the best that the namespace is set up for.
func (r *Run) chooseCounters(ctx context.Context, namespace string) error {
	if r.counters = cmp.Or(r.Counters, Auto); r.counters != Auto {
		return nil
	}
	switch missing := r.whyNoAccount(ctx, namespace, agent.ReaderAccount); {
	case missing == "":
		r.counters = fromReader
	case r.Prometheus.URL != "":
		r.counters, r.countersWhy = fromPrometheus, "; no reader: "+missing
	case r.DryRun:
		r.counters = fromMetricsServer
	default:
		return fmt.Errorf("no trial could pass, so nothing was started: CPU throttling and kills can't be read: %s\n"+
			"  Or give --prometheus-url. To create it by hand, as an administrator of the cluster:\n%s", missing, readerCommands(namespace))
	}
	return nil
}

// openCounters opens their source for the Pods of the workload. end ends what it started.
func (r *Run) openCounters() (watch func(func() []observer.Target) runner.Watching, end func(), err error) {
	t := r.workload.Target()
	wanted := kubelets.Filter{Namespace: t.Namespace, Prefixes: []string{r.workload.Original().PodPrefix(), t.PodPrefix()}}
	reading, end := kubelets.Reading{Metrics: askMetrics(r.client, t.Namespace)}, func() {}
	switch r.counters {
	case fromReader:
		reader := agent.NewReader(agent.ReadJob{Client: r.client, Image: r.image(), AtMost: r.agentDeadline(), Labels: agentLabels(t),
			Template: r.template, Notice: r.Tell.Notice}, wanted, r.KubeletInsecureTLS)
		reading.Source, end = reader, reader.Close
	case fromProxy:
		if reading.Source, err = agent.ProxiedKubelets(r.client, wanted); err != nil {
			return nil, nil, err
		}
	case fromPrometheus:
		reading.Source = r.Prometheus.Client(prometheus.Timeout)
	}
	name := "the metrics API alone"
	if reading.Source != nil {
		name = reading.Source.Name()
	}
	r.Tell.Notice("counters: " + name + r.countersWhy)
	r.countersFallBack = func(why error) bool {
		if cmp.Or(r.Counters, Auto) != Auto || r.counters != fromReader || r.Prometheus.URL == "" {
			return false
		}
		end()
		r.counters, reading.Source = fromPrometheus, r.Prometheus.Client(prometheus.Timeout)
		r.Tell.Notice(fmt.Sprintf("counters: Prometheus, because with the reader %v", why))
		return true
	}
	return func(targets func() []observer.Target) runner.Watching { return kubelets.Start(reading, targets) }, end, nil
}

func askMetrics(client *kubernetes.Client, namespace string) func(context.Context, []observer.Target) ([]kubelets.PodMetrics, error) {
	return func(ctx context.Context, targets []observer.Target) ([]kubelets.PodMetrics, error) {
		list, err := client.Metrics.MetricsV1beta1().PodMetricses(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return nil, err
		}
		return kubelets.DecodeMetrics(list, targets), nil
	}
}

// MinWindow is the least judged time that surely holds two samples of a kubelet, near both ends.
const MinWindow = time.Minute

// tooShort names the scenarios whose judged time has too few samples from a cluster.
func tooShort(all []scenarios.Scenario) string {
	var names []string
	for _, s := range all {
		if s.Duration()-s.Warmup < MinWindow {
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "scenario " + strings.Join(names, ", ") + ": judged for less than 1m; a kubelet samples every 10 to 20 s, so that its trials may stay " +
		"inconclusive: let it hold its rate for longer"
}
