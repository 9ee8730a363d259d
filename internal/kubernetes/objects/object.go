// Package objects reads and changes Kubernetes objects of any kind. Each change tests the old value, so it never overwrites another one.
package objects

import (
	"fmt"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Object is a workload object or an autoscaler.
type Object struct{ unstructured.Unstructured }

func (o Object) Template() (core.PodTemplateSpec, error) {
	t, err := kubernetes.PodTemplate(o.Unstructured)
	if err != nil {
		return t, fault.BadInput(fmt.Errorf("read the Pod template of %s: %w", o.GetName(), err))
	}
	return t, nil
}

func (o Object) Selector() (string, error) {
	selector, err := kubernetes.PodSelector(o.Unstructured)
	if err != nil {
		return "", fmt.Errorf("read the selector of %s: %w", o.GetName(), err)
	}
	return selector.String(), nil
}

// Number returns unset if there is no such integer.
func (o Object) Number(unset int64, path ...string) int64 {
	n, ok, err := unstructured.NestedInt64(o.Object, path...)
	if err != nil || !ok {
		return unset
	}
	return n
}

func (o Object) Text(path ...string) string {
	s, _, _ := unstructured.NestedString(o.Object, path...)
	return s
}

// Of does not copy fields.
func Of(fields map[string]any) Object { return Object{unstructured.Unstructured{Object: fields}} }
