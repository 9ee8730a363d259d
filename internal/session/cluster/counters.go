package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/image"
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
	fromSidecar       = "sidecar"
	fromReader        = "reader"
	fromProxy         = "proxy"
	fromPrometheus    = "prometheus"
	fromMetricsServer = "metrics-server"
)

// chooseCounters takes the source that the user names, or the best that may work. addSidecars may still change that.
func (r *Run) chooseCounters(ctx context.Context, namespace string) error {
	if r.counters = cmp.Or(r.Counters, Auto); r.counters != Auto {
		return nil
	}
	switch {
	case r.Live:
		return r.withoutSidecar(ctx, namespace, "--live adds no container to your Pods")
	case image.Choose(r.Image, r.Version).Missing != nil && r.Prometheus.URL != "": // which may need no image at all
		return r.withoutSidecar(ctx, namespace, `it needs plimsoll's image, which "plimsoll image" makes`)
	}
	r.counters = fromSidecar
	return nil
}

// withoutSidecar takes the best other source that the namespace is set up for.
func (r *Run) withoutSidecar(ctx context.Context, namespace, why string) error {
	if r.Counters == fromSidecar {
		return errors.New("--metrics sidecar can't read the counters: " + why)
	}
	r.countersWhy = "; no sidecar: " + why
	switch missing := r.whyNoAccount(ctx, namespace, agent.ReaderAccount); {
	case missing == "":
		r.counters = fromReader
	case r.Prometheus.URL != "":
		r.counters, r.countersWhy = fromPrometheus, "; no reader: "+missing+r.countersWhy
	case r.DryRun:
		r.counters = fromMetricsServer
	case r.runner != nil: // the run has begun, and its report has one line for this
		return fmt.Errorf("no further trial could pass, because the counters can't be read; no sidecar: %s; no reader: %s. Or give --prometheus-url", why, missing)
	default:
		return fmt.Errorf("no trial could pass, so nothing was started: CPU throttling and kills can't be read: %s\n  No sidecar reads them either: %s\n"+
			"  Or give --prometheus-url. To create the ServiceAccount by hand, as an administrator of the cluster:\n%s", missing, why, readerCommands(r.client.Context, namespace))
	}
	return nil
}

func (r *Run) countersNeedImage() bool { return r.counters == fromSidecar || r.counters == fromReader }

// openCounters opens their source for the Pods of the workload, and says which it is.
func (r *Run) openCounters() (err error) {
	if r.counters == fromSidecar {
		r.Tell.Notice("counters: a sidecar in the copy's Pod, every second")
		r.watch, r.endCounters = r.watchSidecars, r.sidecars.logs.Close
		return nil
	}
	t := r.workload.Target()
	wanted := kubelets.Filter{Namespace: t.Namespace, Prefixes: []string{r.workload.Original().PodPrefix(), t.PodPrefix()}}
	var source kubelets.Source
	r.endCounters = func() {}
	switch r.counters {
	case fromReader:
		reader := agent.NewReader(agent.ReadJob{Client: r.client, Image: r.image(), AtMost: r.agentDeadline(), Labels: agentLabels(t),
			Template: r.template, Notice: r.Tell.Notice}, wanted, r.KubeletInsecureTLS)
		source, r.endCounters = reader, reader.Close
	case fromProxy:
		if source, err = agent.ProxiedKubelets(r.client, wanted); err != nil {
			return err
		}
	case fromPrometheus:
		source = r.Prometheus.Client(prometheus.Timeout)
	}
	name := "the metrics API alone"
	if source != nil {
		name = source.Name()
	}
	r.Tell.Notice("counters: " + name + r.countersWhy)
	r.watchSlowly(source)
	if r.Trials.Stretch {
		r.runner.LeastWindow = MinWindow
	} else if text := tooShort(r.File().Scenarios); text != "" {
		r.Tell.Notice(text)
	}
	return nil
}

// watchSlowly reads a source that samples as a kubelet does; nil: only the metrics API.
func (r *Run) watchSlowly(source kubelets.Source) {
	reading := kubelets.Reading{Source: source, Metrics: askMetrics(r.client, r.workload.Target().Namespace)}
	r.watch = func(targets func() []observer.Target) runner.Watching { return kubelets.Start(reading, targets) }
}

// watchCounters reads the source that is in use now.
func (r *Run) watchCounters(targets func() []observer.Target) runner.Watching {
	return r.watch(targets)
}

// countersFallBack changes from the reader to Prometheus; false if auto does not allow that.
func (r *Run) countersFallBack(why error) bool {
	if cmp.Or(r.Counters, Auto) != Auto || r.counters != fromReader || r.Prometheus.URL == "" {
		return false
	}
	r.endCounters()
	r.counters = fromPrometheus
	r.watchSlowly(r.Prometheus.Client(prometheus.Timeout))
	r.Tell.Notice(fmt.Sprintf("counters: Prometheus, because with the reader %v", why))
	return true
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

// sidecarWindow holds enough samples of a sidecar for every figure.
const sidecarWindow = 5 * time.Second

// LeastWindow is the least judged time for the source of the counters. It grows if the sidecar fails during the run.
func (r *Run) LeastWindow() time.Duration {
	if r.counters == fromSidecar {
		return sidecarWindow
	}
	return MinWindow
}

// ShortTrials is true if a run first tries the sidecar, with which trials may be as short as on this machine.
func (c Config) ShortTrials() bool {
	source := cmp.Or(c.Counters, Auto)
	return !c.Live && (source == Auto || source == fromSidecar)
}

// tooShort names the scenarios whose judged time has too few samples from a kubelet.
func tooShort(all []scenarios.Scenario) string {
	var names []string
	for _, s := range all {
		if s.Duration()-s.Warmup < MinWindow && !s.AutoLength {
			names = append(names, s.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "scenario " + strings.Join(names, ", ") + ": judged for less than 1m; a kubelet samples every 10 to 20 s, so that its trials may stay " +
		"inconclusive: let it hold its rate for longer"
}
