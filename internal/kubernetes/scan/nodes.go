package scan

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/pager"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

type listNodes func(context.Context, metav1.ListOptions) (*corev1.NodeList, error)

// readNodeMemory asks only in a scan of all namespaces: the Pods of one share their nodes with others.
func readNodeMemory(ctx context.Context, list listNodes, reading *ranking.Reading) {
	if reading.Namespace != "" {
		return
	}
	var sum scenarios.Bytes
	pages := pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) { return list(ctx, o) })
	err := pages.EachListItem(ctx, metav1.ListOptions{}, func(node runtime.Object) error {
		sum += kubernetes.Memory(node.(*corev1.Node).Status.Allocatable)
		return nil
	})
	if err != nil {
		reading.Unread = append(reading.Unread, fmt.Sprintf("the nodes' memory: %v", err))
	} else if sum > 0 {
		reading.NodeMemory = &sum
	}
}
