package nodes

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/scenarios"
)

// What figures from a cluster depend on is its nodes, and not the machine that plimsoll runs on.
func TestMachineOfNodes(t *testing.T) {
	node := func(name, kind string, cpu scenarios.MilliCPU) autoscaling.Node {
		return autoscaling.Node{Name: name, OS: "linux", Arch: "amd64", Type: kind, Allocatable: autoscaling.Amounts{CPU: cpu, Memory: 8 << 30}}
	}
	on := func(nodes ...autoscaling.Node) *Nodes { return &Nodes{Candidates: nodes} }
	a := on(node("a", "m5.large", 1930), node("b", "m5.large", 1930))
	if m := a.Machine(); m.CPU != "m5.large" || m.Cores != 2 || m.OS != "linux" || m.Arch != "amd64" || m.Memory != 8<<30 {
		t.Errorf("%+v", m)
	}
	for name, c := range map[string]struct {
		other *Nodes
		same  bool
	}{
		"a node more of the kind": {on(node("a", "m5.large", 1930), node("c", "m5.large", 1930), node("d", "m5.large", 1930)), true},
		"another kind":            {on(node("a", "m6i.large", 1930)), false},
		"one kind more":           {on(node("a", "m5.large", 1930), node("b", "m6i.xlarge", 3930)), true},
		"a small one":             {on(node("a", "m5.large", 1930), node("b", "m5.small", 930)), true},
		"no node could be read":   {on(), false},
	} {
		if how := baseline.OtherMachine(a.Machine(), c.other.Machine()); (how == "") != c.same {
			t.Errorf("%s: %q", name, how)
		}
	}
	unknown := on(node("a", "", 1930))
	if baseline.OtherMachine(unknown.Machine(), unknown.Machine()) == "" {
		t.Error("nodes of a kind that is not known are of the same kind")
	}
	a.seen = []autoscaling.Node{node("c", "m6i.large", 1930)}
	if m := a.Machine(); m.CPU != "m6i.large" {
		t.Errorf("after a trial on another node: %+v", m)
	}
}
