package cluster

import (
	"errors"
	"testing"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
)

func TestValidate(t *testing.T) {
	for _, c := range []struct {
		Config
		prometheus prometheus.Config
		want       string
	}{
		{},
		{Config{Counters: "prometheus"}, prometheus.Config{URL: "http://prometheus:9090"}, ""},
		{Config: Config{Counters: "cadvisor"}, want: `--metrics: "cadvisor" given; allowed: auto, sidecar, reader, proxy, prometheus, metrics-server`},
		{Config: Config{Counters: "prometheus"}, want: "--metrics prometheus needs --prometheus-url"},
		{Config: Config{AbortWhen: "up == 0"}, want: "--abort-when needs --prometheus-url"},
		{Config: Config{Load: load.Config{From: "there"}}, want: `--load-from: "there" given; allowed: auto, here, job`},
		{Config: Config{Allow: []string{"all"}}, want: `--allow: "all" given; allowed in a cluster: host=NAME, unfenced, shared, consumer, broker, scheduler, registry, stateful, volumes, repeat, system, gitops, scale-down`},
		{prometheus: prometheus.Config{URL: "prometheus:9090"}, want: `--prometheus-url: "prometheus:9090" given; allowed: an http or https address, or a Service such as svc/prometheus.monitoring:9090`},
		{prometheus: prometheus.Config{URL: "ftp://a:secret@p%zz"}, want: `--prometheus-url: "ftp://xxxxx@p%zz" given; allowed: an http or https address, or a Service such as svc/prometheus.monitoring:9090`},
		{prometheus: prometheus.Config{URL: "http://p", Headers: []string{"secret"}}, want: `--prometheus-header: allowed: 'NAME: VALUE'`},
	} {
		got := ""
		if err := errors.Join(c.validate(c.prometheus), c.prometheus.Validate()); err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
