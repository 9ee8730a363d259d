package cluster

import (
	"github.com/plimsoll/plimsoll/trial"
)

// Busy is the largest share of a node's CPU that the Pods of the last trial used; nil if no node of theirs is known. The requests of
// the Pods protect them from the others there.
func (r *Run) Busy(o trial.Observation) (most *float64) {
	used := map[string]float64{}
	for i, instance := range r.workload.Instances() {
		if i < len(o.Containers) && o.Containers[i].CPU != nil {
			used[instance.Pod.Node] += *o.Containers[i].CPU
		}
	}
	for _, n := range r.nodes {
		if cores, ok := used[n.Name]; ok && n.Allocatable.CPU > 0 && (most == nil || cores/n.Allocatable.CPU.Cores() > *most) {
			most = new(cores / n.Allocatable.CPU.Cores())
		}
	}
	return most
}
