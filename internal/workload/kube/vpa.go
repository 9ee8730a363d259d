package kube

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// MakeVPA takes the Lease of t and creates a VerticalPodAutoscaler for t from the manifest. The returned function end
// deletes the VPA and releases the Lease; always call end, even after an error. After a crash, "plimsoll restore" or
// the next run deletes the VPA. The error wraps kubernetes.ErrHeld if another run works on t.
func MakeVPA(
	ctx context.Context, c *kubernetes.Client, t deployed.Target, manifest unstructured.Unstructured, say func(string),
) (end func(context.Context) error, err error) {
	k := new(heldOf(c, t, Options{Notice: say}))
	if err := k.acquire(ctx, kubernetes.Acquire); err != nil {
		return k.Close, err
	}
	if err := k.RecoverEarlier(ctx); err != nil {
		return k.Close, err
	}
	text, err := record{Version: recordVersion, Run: k.run, For: t.String(), Whole: true}.encode()
	if err != nil {
		return k.Close, err
	}
	o := manifest.DeepCopy()
	o.SetName(madeName(t))
	o.SetNamespace(t.Namespace)
	o.SetAnnotations(map[string]string{recordAnnotation: text})
	ours := func(there objects.Object) bool { return there.GetAnnotations()[recordAnnotation] == text }
	if _, err = objects.StoreOf(c, kubernetes.VPAs, t.Namespace).
		Create(ctx, objects.Of(o.Object), ours); apierrors.IsNotFound(err) {
		err = errors.New("the cluster has no VPA")
	}
	if err != nil {
		return k.Close, fmt.Errorf("create VerticalPodAutoscaler %s: %w", o.GetName(), err)
	}
	return k.Close, nil
}

func madeName(t deployed.Target) string { return t.Object + deployed.CopySuffix }

// made reports whether o is the VPA that Plimsoll created for t. It checks the kind and the name as well as the record,
// because a forged annotation must not get another VPA deleted.
func (s scaler) made(o objects.Object, r record, t deployed.Target) bool {
	return r.Whole && s.Name == verticalPodAutoscaler().Name && o.GetName() == madeName(t)
}
