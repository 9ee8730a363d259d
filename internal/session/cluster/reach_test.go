package cluster

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestNoSignOfLoad(t *testing.T) {
	steady := slices.Repeat([]trial.Second{{Throughput: 100}}, 60)
	spike := slices.Concat(slices.Repeat([]trial.Second{{Throughput: 1}}, 50), slices.Repeat([]trial.Second{{Throughput: 5000}}, 10))
	for name, c := range map[string]struct {
		seconds         []trial.Second
		protocol        scenarios.Protocol
		received, cores *float64
		kills           []trial.Kill
		says            string
	}{
		"loaded":                                {seconds: steady, received: new(20000.0), cores: new(0.01)},
		"a JVM that only its probe calls":       {seconds: steady, received: new(500.0), cores: new(0.003), says: "received only 500 bytes/s"},
		"small frames":                          {seconds: steady, protocol: scenarios.GRPCP, received: new(3000.0), cores: new(0.01)},
		"idle, by a source without the network": {seconds: steady, cores: new(0.00005), says: "no CPU"},
		"nothing is known":                      {seconds: steady},
		"the samples miss a spike":              {seconds: spike, received: new(700.0), cores: new(0.001)},
		"killed":                                {seconds: steady, received: new(0.0), cores: new(0.0), kills: []trial.Kill{{}}},
		"no load":                               {received: new(0.0), cores: new(0.0)},
	} {
		o := trial.Observation{Seconds: c.seconds, Kills: c.kills, Containers: []trial.ContainerUse{{PodReceived: c.received, CPU: c.cores}}}
		if got := noSignOfLoad(o, cmp.Or(c.protocol, scenarios.HTTP1)); !strings.Contains(got, c.says) || c.says == "" && got != "" {
			t.Errorf("%s: %q, want %q", name, got, c.says)
		}
	}
}

func TestNoLoadEntersAMeshWithoutAServiceForTheCopy(t *testing.T) {
	for _, inMesh := range []bool{false, true} {
		trials := &copyTrials{copy: &copies.Copy{}, inMesh: inMesh}
		trials.route.FromPods = true
		isSent := false
		load := trials.throughService(func(context.Context, loadgen.Plan) (loadgen.Result, error) {
			isSent = true
			return loadgen.Result{}, nil
		})
		_, err := load(t.Context(), loadgen.Plan{Addresses: []string{"127.0.0.1:1"}})
		if isSent == inMesh || (err != nil) != inMesh {
			t.Errorf("in a mesh: %t; the load is sent: %t; %v", inMesh, isSent, err)
		}
	}
}
