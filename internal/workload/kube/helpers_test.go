package kube

import (
	"context"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// fakeCopy is a subject that stands in for a copy, whose package the tests of this one can't import.
type fakeCopy struct {
	Live
	manifest objects.Object
}

func (k *fakeCopy) PlannedObject(context.Context) (objects.Object, error) { return k.manifest, nil }

func (k *fakeCopy) RoomInQuota(free, pod int64) int64 { return free - pod }

// copyIn returns a copy of t that has read nothing yet.
func copyIn(c *kubernetes.Client, t deployed.Target) *fakeCopy {
	made := deployed.Target{Kind: deployed.Deployment, Namespace: t.Namespace, Object: deployed.CopyName(t.Object)}
	k := &fakeCopy{Live: Live{&Kube{held: held{client: c, target: made, run: "R"}, Reader: *deployed.NewReader(c, t)}}}
	k.subject = k
	return k
}

// copyObject returns a Deployment that counts as the copy of t.
func copyObject(t deployed.Target) objects.Object {
	o := objects.Of(map[string]any{"apiVersion": "apps/v1", "kind": "Deployment"})
	o.SetName(deployed.CopyName(t.Object))
	o.SetNamespace(t.Namespace)
	o.SetLabels(map[string]string{deployed.CopyLabel: o.GetName()})
	o.SetAnnotations(map[string]string{deployed.CopyAnnotation: t.String()})
	return o
}

// neverGiveUp lets AwaitRollout wait for a node as long as it will.
func neverGiveUp([]*core.Pod, string, error) error { return nil }
