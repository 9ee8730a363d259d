package nodes

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// kindOf is the instance type of a node. Few clusters on own hardware have one.
func kindOf(n autoscaling.Node) string {
	return cmp.Or(n.Type, fmt.Sprintf("%d-core %s", (n.Allocatable.CPU+999)/1000, n.Arch))
}

// Kinds are by name and by address. There are none without the right to list nodes.
func Kinds(ctx context.Context, client *kubernetes.Client) map[string]string {
	kinds := map[string]string{}
	nodes, err := client.Typed.CoreV1().Nodes().List(ctx, metav1.ListOptions{ResourceVersion: "0"})
	if err != nil {
		return kinds
	}
	for _, n := range nodes.Items {
		kinds[n.Name] = kindOf(snapshot.Node(&n))
		for _, a := range n.Status.Addresses {
			kinds[a.Address] = kinds[n.Name]
		}
	}
	return kinds
}

// TestedKinds are those of the nodes that ran the Pods under test.
func (all *Nodes) TestedKinds() []string {
	kinds := lists.Map(all.seen, kindOf)
	return slices.Compact(slices.Sorted(slices.Values(kinds)))
}

// UntestedKinds is a warning if live Pods run on another kind of node than any trial did; else "".
func (all *Nodes) UntestedKinds(ctx context.Context) string {
	tested := all.TestedKinds()
	if len(tested) == 0 || !all.apart {
		return ""
	}
	present, err := deployed.ReadPresent(ctx, all.client, all.workload.Original())
	if err != nil {
		return ""
	}
	kinds, others, node := Kinds(ctx, all.client), []string{}, ""
	for _, pod := range present.Pods {
		if kind := kinds[pod.Spec.NodeName]; kind != "" && !slices.Contains(tested, kind) && !slices.Contains(others, kind) {
			others, node = append(others, kind), pod.Spec.NodeName
		}
	}
	if len(others) == 0 {
		return ""
	}
	selector := "kubernetes.io/hostname=" + node
	if n, err := all.client.Typed.CoreV1().Nodes().Get(ctx, node, metav1.GetOptions{}); err == nil {
		for _, label := range []string{"kubernetes.io/hostname", "node.kubernetes.io/instance-type"} {
			if n.Labels[label] != "" {
				selector = label + "=" + n.Labels[label]
			}
		}
	}
	return fmt.Sprintf("live Pods run on nodes of kind %s, and only %s was tested: the same requests may need more CPU there; test with --node-selector %s",
		strings.Join(others, " and "), strings.Join(tested, " and "), selector)
}

// mostProcessors limits the nodes that are asked, one of each kind.
const mostProcessors = 3

// Processors are the models of the nodes that run the Pods under test. A Pod of Plimsoll's reads them there, so they are not known to a
// run that makes no such Pods.
func (all *Nodes) Processors(ctx context.Context) string {
	if all.processor == nil {
		return ""
	}
	nodes := slices.Clone(all.seen)
	if len(nodes) == 0 { // no right to read nodes
		for _, i := range all.workload.Instances() {
			nodes = append(nodes, autoscaling.Node{Name: i.Pod.Node})
		}
	}
	var asked, models []string
	for _, n := range nodes {
		if n.Name == "" || slices.Contains(asked, kindOf(n)) || len(asked) == mostProcessors || ctx.Err() != nil {
			continue
		}
		model, err := all.processor.Run(ctx, n.Name)
		if err != nil {
			all.notice(err.Error())
		}
		if asked = append(asked, kindOf(n)); model != "" {
			models = append(models, model)
		}
	}
	return each(models)
}

// IsLabel reports whether a node can have a label with this key and value.
func IsLabel(key, value string) bool {
	return len(content.IsLabelKey(key)) == 0 && len(content.IsLabelValue(value)) == 0
}
