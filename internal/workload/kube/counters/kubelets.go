package counters

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/observer"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
)

// sampled is a source that samples as seldom as a kubelet. The metrics API is its cross-check.
type sampled struct {
	kubelets.Reading
	// end may be nil.
	end func()
}

func (c *Counters) sampled(from kubelets.Source, end func()) source {
	return sampled{kubelets.Reading{Source: from, Metrics: askMetrics(c.Client, c.Namespace)}, end}
}

func (c *Counters) filter() kubelets.Filter {
	return kubelets.Filter{Namespace: c.Namespace, Prefixes: c.pods.Prefixes}
}

func openReader(c *Counters) (source, error) {
	reader := agent.NewReader(agent.ReadJob{Client: c.Client, Image: c.Image, AtMost: c.pods.AtMost, Labels: c.pods.Labels,
		Template: c.Template, Notice: c.Notice}, c.filter(), c.InsecureTLS)
	return c.sampled(reader, reader.Close), nil
}

func openProxy(c *Counters) (source, error) {
	proxied, err := agent.ProxiedKubelets(c.Client, c.filter())
	return c.sampled(proxied, nil), fault.BadInput(err)
}

func openPrometheus(c *Counters) (source, error) {
	return c.sampled(c.Prometheus.Client(prometheus.Timeout), nil), nil
}

func openMetricsServer(c *Counters) (source, error) { return c.sampled(nil, nil), nil }

func (s sampled) Name() string {
	if s.Source == nil {
		return "the metrics API alone"
	}
	return s.Source.Name()
}

func (s sampled) Watch(targets func() []observer.Target) runner.Watching {
	return kubelets.Start(s.Reading, targets)
}

func (s sampled) Close() {
	if s.end != nil {
		s.end()
	}
}

func askMetrics(client *kubernetes.Client, namespace string) func(context.Context, []observer.Target) ([]kubelets.PodMetrics, error) {
	return func(ctx context.Context, targets []observer.Target) ([]kubelets.PodMetrics, error) {
		list, err := client.PodMetrics(ctx, namespace)
		if err != nil {
			return nil, err
		}
		return kubelets.DecodeMetrics(list, targets), nil
	}
}
