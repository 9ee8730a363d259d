// Package scan reads the Pods of a cluster once for package ranking.
package scan

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/pager"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Read reads the Pods of a namespace, or of all if it is empty, with usage from metrics-server, throttling from the kubelets, and
// the VPAs. If only the Pods can be read, Unread says so. It does not set Reading.At.
func Read(ctx context.Context, c *kubernetes.Client, namespace string) (ranking.Reading, []corev1.Pod, error) {
	reading, pods, err := read(ctx, c, namespace, nodesOf)
	if err == nil {
		readNodeMemory(ctx, c.Typed.CoreV1().Nodes().List, &reading)
	}
	return reading, pods, err
}

// ReadWaste is Read without throttling and the nodes' memory: it asks no kubelet.
func ReadWaste(ctx context.Context, c *kubernetes.Client, namespace string) (ranking.Reading, error) {
	reading, _, err := read(ctx, c, namespace, func([]corev1.Pod) []string { return nil })
	return reading, err
}

// read asks the kubelets of the nodes that asked returns.
func read(ctx context.Context, c *kubernetes.Client, namespace string, asked func([]corev1.Pod) []string,
) (ranking.Reading, []corev1.Pod, error) {
	reading := ranking.Reading{Namespace: namespace, Context: c.Context.Name, Unread: []string{}}
	pods, err := allPods(ctx, c.Typed.CoreV1().Pods(namespace).List)
	if err != nil {
		return reading, nil, fmt.Errorf("list the Pods: %w", err)
	}
	used := map[containerKey]usage{}
	metrics, err := c.PodMetrics(ctx, namespace)
	if err != nil {
		reading.Unread = append(reading.Unread, fmt.Sprintf("usage: metrics-server could not be read: %v", err))
	} else {
		for _, p := range metrics.Items {
			for _, c := range p.Containers {
				used[containerKey{p.Namespace, p.Name, c.Name}] = usage{kubernetes.CPU(c.Usage), kubernetes.Memory(c.Usage)}
			}
		}
	}
	throttled, unread := readNodes(ctx, asked(pods), func(ctx context.Context, node string) ([]byte, error) {
		return c.Typed.CoreV1().RESTClient().Get().Resource("nodes").Name(node).SubResource("proxy").Suffix("metrics/cadvisor").DoRaw(ctx)
	})
	reading.UnreadThrottling = unread
	reading.Workloads = gather(pods, used, throttled)
	readJobs(ctx, c, &reading, pods)
	readVPAs(ctx, c, &reading)
	return reading, pods, nil
}

// allPods lists in pages: one list of all Pods of a large cluster can take longer than the API server allows.
func allPods(ctx context.Context, list func(context.Context, metav1.ListOptions) (*corev1.PodList, error)) ([]corev1.Pod, error) {
	var all []corev1.Pod
	pages := pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) { return list(ctx, o) })
	err := pages.EachListItem(ctx, metav1.ListOptions{}, func(pod runtime.Object) error {
		pod.(*corev1.Pod).ManagedFields = nil // they are half of its size
		all = append(all, *pod.(*corev1.Pod))
		return nil
	})
	return all, err
}

type containerKey struct{ namespace, pod, container string }

type usage struct {
	cpu    scenarios.MilliCPU
	memory scenarios.Bytes
}

func nodesOf(pods []corev1.Pod) []string {
	nodes := map[string]bool{}
	for _, p := range pods {
		if p.Spec.NodeName != "" && p.Status.Phase == corev1.PodRunning {
			nodes[p.Spec.NodeName] = true
		}
	}
	return slices.Sorted(maps.Keys(nodes))
}

const (
	// nodesAtOnce kubelets are read at the same time.
	nodesAtOnce = 8
	// namedNodes of those that fail get a line each.
	namedNodes = 3
	// A kubelet with 500 Pods answers in a second or two.
	nodeTime = 8 * time.Second
	// allNodesTime leaves a scan the time to list its workloads, however many kubelets are away.
	allNodesTime = 40 * time.Second
)

// readNodes returns the throttled ratio of all containers with a CPU limit. read gets the metrics of one node; unread says which
// nodes failed.
func readNodes(ctx context.Context, nodes []string, read func(ctx context.Context, node string) ([]byte, error)) (throttled map[containerKey]float64, unread []string) {
	rows := make([][]kube.Row, len(nodes))
	ctx, cancel := context.WithTimeout(ctx, allNodesTime)
	defer cancel()
	failed := lists.Each(nodes, nodesAtOnce, func(i int, node string) (err error) {
		rows[i], err = readNode(ctx, node, read)
		return err
	})
	throttled = map[containerKey]float64{}
	forbidden := 0
	for i, node := range nodes {
		if apierrors.IsForbidden(failed[i]) {
			forbidden++
		} else if failed[i] != nil {
			unread = append(unread, fmt.Sprintf("throttling on node %s: %v", node, failed[i]))
		}
		for _, r := range rows[i] {
			if ratio := r.ThrottledRatio(); ratio != nil && r.Container != "" {
				throttled[containerKey{r.Namespace, r.Pod, r.Container}] = *ratio
			}
		}
	}
	if more := len(unread) - namedNodes; more > 1 {
		unread = append(unread[:namedNodes], fmt.Sprintf("throttling on %d more nodes", more))
	}
	if forbidden > 0 {
		why := fmt.Sprintf("%d of %d nodes: that takes nodes/proxy, which is not granted", forbidden, len(nodes))
		unread = append(unread, "throttling on "+why)
	}
	return throttled, unread
}

func readNode(ctx context.Context, node string, read func(ctx context.Context, node string) ([]byte, error)) ([]kube.Row, error) {
	limited, cancel := context.WithTimeout(ctx, nodeTime)
	defer cancel()
	text, err := read(limited, node)
	switch {
	case err == nil:
		return kube.DecodeCadvisor(bytes.NewReader(text), kube.Filter{Series: []string{"container_cpu_cfs_periods_total", "container_cpu_cfs_throttled_periods_total"}})
	case limited.Err() != nil && ctx.Err() == nil:
		return nil, fmt.Errorf("no answer within %v", nodeTime)
	}
	return nil, err
}
