package cluster

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/trial"
)

// Machine is what the figures depend on: the nodes that Pods ran on. Before the first trial these are all that could take them.
func (r *Run) Machine() trial.Machine {
	if len(r.nodes) == 0 && r.Snapshot != nil {
		return machineOfNodes(r.Snapshot.Nodes)
	}
	return machineOfNodes(r.nodes)
}

// addNodes remembers the nodes of a trial, which may be gone at the end of the run. Without the right to read nodes there
// are none.
func (r *Run) addNodes(ctx context.Context) {
	for _, i := range r.workload.Instances() {
		name := i.Pod.Node
		if name == "" || slices.ContainsFunc(r.nodes, func(n autoscaling.Node) bool { return n.Name == name }) {
			continue
		}
		if n, err := r.client.Typed.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{}); err == nil {
			r.nodes = append(r.nodes, snapshot.Node(n))
		}
	}
}

// addCores says how many CPUs the node of each container has: the counters of a kubelet say only how many were in use.
func (r *Run) addCores(o *trial.Observation) {
	instances := r.workload.Instances()
	for i := range min(len(o.Containers), len(instances)) {
		if at := slices.IndexFunc(r.nodes, func(n autoscaling.Node) bool { return n.Name == instances[i].Pod.Node }); at >= 0 && o.Containers[i].MachineCores == 0 {
			o.Containers[i].MachineCores = machineOfNodes(r.nodes[at : at+1]).Cores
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
