// Package nodes tells which nodes the Pods under test ran on, because the figures of a run depend on those nodes.
package nodes

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// Nodes are those that the Pods under test ran on.
type Nodes struct {
	client   *kubernetes.Client
	workload *kube.Kube
	seen     []autoscaling.Node
	// Candidates could take the Pods.
	Candidates []autoscaling.Node
	// apart: live Pods may run on other nodes.
	apart bool
	// processor is nil if the run makes no Pods of its own.
	processor *agent.ProcessorJob
	notice    func(string)
}

// New returns the nodes of a workload before its first trial. apart is true if live Pods may run on other nodes.
// processor is nil if the run makes no Pods of its own.
func New(client *kubernetes.Client, w *kube.Kube, apart bool, processor *agent.ProcessorJob, say func(string)) *Nodes {
	return &Nodes{client: client, workload: w, apart: apart, processor: processor, notice: say}
}

// Machine is what the figures depend on: the nodes that Pods ran on. Before the first trial these are all that could take them.
func (all *Nodes) Machine() trial.Machine {
	if len(all.seen) == 0 {
		return machineOfNodes(all.Candidates)
	}
	return machineOfNodes(all.seen)
}

// Add remembers the nodes of a trial, which may be gone at the end of the run. Without the right to read nodes there
// are none.
func (all *Nodes) Add(ctx context.Context, o *trial.Observation) {
	for _, i := range all.workload.Instances() {
		name := i.Pod.Node
		if name == "" || slices.ContainsFunc(all.seen, func(n autoscaling.Node) bool { return n.Name == name }) {
			continue
		}
		if n, err := all.client.Typed.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{}); err == nil {
			all.seen = append(all.seen, snapshot.Node(n))
		}
	}
	all.addCores(o)
}

// addCores says how many CPUs the node of each container has: the counters of a kubelet say only how many were in use.
func (all *Nodes) addCores(o *trial.Observation) {
	instances := all.workload.Instances()
	for i := range min(len(o.Containers), len(instances)) {
		if at := slices.IndexFunc(all.seen, func(n autoscaling.Node) bool { return n.Name == instances[i].Pod.Node }); at >= 0 && o.Containers[i].MachineCores == 0 {
			o.Containers[i].MachineCores = machineOfNodes(all.seen[at : at+1]).Cores
		}
	}
}

// machineOfNodes combines nodes: all instance types as the processor, and the smallest
// node's cores and memory. If one node has no known type, the processor is unknown.
func machineOfNodes(nodes []autoscaling.Node) trial.Machine {
	var m trial.Machine
	var systems, archs, types []string
	for i, n := range nodes {
		systems, archs, types = append(systems, n.OS), append(archs, n.Arch), append(types, n.Type)
		cores := int((n.Allocatable.CPU + 999) / 1000) // a kubelet keeps a part of a core for itself
		if i == 0 {
			m.Cores, m.Memory = cores, n.Allocatable.Memory
		}
		m.Cores, m.Memory = min(m.Cores, cores), min(m.Memory, n.Allocatable.Memory)
	}
	m.OS, m.Arch, m.CPU = each(systems), each(archs), each(types)
	return m
}

// each joins the texts, each once; "" if one is unknown.
func each(texts []string) string {
	slices.Sort(texts)
	if len(texts) == 0 || texts[0] == "" {
		return ""
	}
	return strings.Join(slices.Compact(texts), ", ")
}

// Busy is the largest share of a node's CPU that the Pods of the last trial used; nil if no node of theirs is known. The requests of
// the Pods protect them from the others there.
func (all *Nodes) Busy(o trial.Observation) (most *float64) {
	used := map[string]float64{}
	for i, instance := range all.workload.Instances() {
		if i < len(o.Containers) && o.Containers[i].CPU != nil {
			used[instance.Pod.Node] += *o.Containers[i].CPU
		}
	}
	for _, n := range all.seen {
		if cores, ok := used[n.Name]; ok && n.Allocatable.CPU > 0 && (most == nil || cores/n.Allocatable.CPU.Cores() > *most) {
			most = new(cores / n.Allocatable.CPU.Cores())
		}
	}
	return most
}
