package scan

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestNodeMemoryIsKnownOnlyForAWholeCluster(t *testing.T) {
	read := func(namespace string, err error) ranking.Reading {
		var node corev1.Node
		node.Status.Allocatable = corev1.ResourceList{"memory": resource.MustParse("4Gi")}
		reading := ranking.Reading{Namespace: namespace}
		readNodeMemory(t.Context(), func(context.Context, metav1.ListOptions) (*corev1.NodeList, error) {
			return &corev1.NodeList{Items: []corev1.Node{node, node}}, err
		}, &reading)
		return reading
	}
	if r := read("", nil); r.NodeMemory == nil || *r.NodeMemory != 8*scenarios.GiB {
		t.Errorf("all namespaces: %+v", r)
	}
	if r := read("shop", nil); r.NodeMemory != nil || len(r.Unread) > 0 {
		t.Errorf("one namespace: %+v", r)
	}
	if r := read("", errors.New("forbidden")); r.NodeMemory != nil || len(r.Unread) != 1 {
		t.Errorf("forbidden: %+v", r)
	}
}
