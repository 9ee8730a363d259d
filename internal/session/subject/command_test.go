package subject

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/scenarios"
)

// The search that a first answer suggests reaches the same cluster, and sends the same hits.
func TestTuneCommand(t *testing.T) {
	c := Config{Object: "deploy/web", Paths: []string{"/a?b='c'"}, SLOs: []string{"p99 < 1s"}}
	c.Cluster = cluster.Config{Kubectl: kubernetes.Flags()}
	*c.Cluster.Kubectl.Context = "prod"
	inCluster := Subject{File: scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes}}}
	want := `plimsoll tune deploy/web -n shop --context 'prod' --path '/a?b='\''c'\''' --slo 'p99 < 1s'`
	if got := c.TuneCommand(inCluster, "shop"); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	*c.Cluster.Kubectl.Context, *c.Cluster.Kubectl.KubeConfig, c.File = "test", "~/k", "web.yaml"
	c.Cluster.Image, c.Cluster.KubeletInsecureTLS = "registry.shop/plimsoll:1", true
	c.Cluster.Load.From, c.Cluster.Allow, c.Prometheus.URL = "here", []string{"volumes"}, "http://127.0.0.1:9"
	const anywhere = " --allow 'volumes' --prometheus-url 'http://127.0.0.1:9' --file 'web.yaml'"
	want = "plimsoll tune deploy/web -n shop --context 'test' --kubeconfig '~/k' --image 'registry.shop/plimsoll:1'" +
		" --load-from 'here' --kubelet-insecure-tls" + anywhere
	inCluster.Unsaved = true // its new file has path and SLO
	if got := c.TuneCommand(inCluster, "shop"); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	if got := c.TuneCommand(Subject{Unsaved: true}, ""); got != "plimsoll tune"+anywhere {
		t.Errorf("outside of a cluster: %s", got)
	}
}
