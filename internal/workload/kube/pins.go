package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

type scaler struct {
	Name     string
	Resource schema.GroupVersionResource
	// scales: a pinned one sets spec.replicas of the workload.
	scales bool
	// pin stops it from changing anything. If it controls the replicas, they stay at replicas.
	pin func(r *record, e *objects.Edit, replicas int) error
}

func scalers() []scaler {
	return []scaler{
		{"ScaledObject", kubernetes.ScaledObjects, false,
			func(r *record, e *objects.Edit, _ int) error {
				return r.set(e, objects.Path{"metadata", "annotations", "autoscaling.keda.sh/paused"}, "true")
			}},
		{"HorizontalPodAutoscaler", kubernetes.HPAs, true,
			func(r *record, e *objects.Edit, replicas int) error {
				if err := r.set(e, objects.Path{"spec", "minReplicas"}, int64(replicas)); err != nil {
					return err
				}
				return r.set(e, objects.Path{"spec", "maxReplicas"}, int64(replicas))
			}},
		verticalPodAutoscaler(),
	}
}

func verticalPodAutoscaler() scaler {
	return scaler{"VerticalPodAutoscaler", kubernetes.VPAs, false,
		func(r *record, e *objects.Edit, _ int) error {
			return errors.Join(r.set(e, objects.Path{"spec", "updatePolicy", "updateMode"}, "Off"), unboost(r, e))
		}}
}

// unboost keeps a VPA from giving Pods more CPU while they start, which a VPA does even in mode Off. The startup boost
// is set to a neutral value rather than removed: if the feature gate is off, the VPA's webhook would refuse to let the
// boost be added again.
func unboost(r *record, e *objects.Edit) (err error) {
	list := objects.Path{"spec", "resourcePolicy", "containerPolicies"}
	policies, _ := list.At(runtime.DeepCopyJSON(e.Object)).([]any)
	for _, field := range []string{"factor", "quantity"} {
		neutral := map[string]any{"factor": int64(1), "quantity": "0"}[field]
		if at := (objects.Path{"spec", "startupBoost", "cpu", field}); at.At(e.Object) != nil {
			err = errors.Join(err, r.set(e, at, neutral))
		}
		for _, p := range policies {
			p, _ := p.(map[string]any)
			if boost, _ := (objects.Path{"startupBoost", "cpu"}).At(p).(map[string]any); boost[field] != nil {
				boost[field] = neutral
			}
		}
	}
	if policies != nil {
		err = errors.Join(err, r.set(e, list, policies))
	}
	return err
}

// list returns the objects of this kind in the namespace, or nil if the cluster does not have the kind. The API server
// answers Forbidden for a missing kind if no role grants access to the kind, so list then asks the discovery API.
func (s scaler) list(ctx context.Context, c *kubernetes.Client, namespace string) ([]objects.Object, error) {
	found, err := objects.ListAll(ctx, objects.StoreOf(c, s.Resource, namespace).List)
	absent := err
	if apierrors.IsForbidden(err) {
		_, absent = c.Discovery.ServerResourcesForGroupVersion(s.Resource.GroupVersion().String())
	}
	if apierrors.IsNotFound(absent) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list %ss in namespace %s: %w", s.Name, namespace, err)
	}
	return lists.Map(found.Items, func(u unstructured.Unstructured) objects.Object { return objects.Of(u.Object) }), nil
}

// pinned calls the function each for every autoscaler of the workload, except for an HPA that a ScaledObject controls.
// hidden lists the kinds of autoscaler that this user may not list. If the user may not list HPAs, pinned returns an
// error.
func (k *Live) pinned(ctx context.Context, each func(scaler, objects.Object) error) (hidden []string, err error) {
	for _, s := range scalers() {
		all, err := s.list(ctx, k.client, k.target.Namespace)
		if apierrors.IsForbidden(err) && !s.scales {
			hidden = append(hidden, s.Name)
			continue
		}
		if err != nil {
			return hidden, err
		}
		for _, o := range all {
			owner := meta.GetControllerOf(&o)
			if kubernetes.Targets(o.Unstructured, k.target.Group(), k.target.Name, k.target.Object) &&
				(owner == nil || owner.Kind != "ScaledObject") {
				if err := each(s, o); err != nil {
					return hidden, err
				}
			}
		}
	}
	return hidden, nil
}

// pin stops every autoscaler of the workload from changing anything. An HPA that is pinned at another number of
// replicas may scale the workload before Plimsoll does, so pin records the workload's replicas first.
func (k *Live) pin(ctx context.Context) error {
	_, err := k.pinned(ctx, func(s scaler, o objects.Object) error {
		if s.scales && !k.target.OnEveryNode {
			if err := k.noteReplicas(ctx); err != nil {
				return err
			}
		}
		_, err := objects.StoreOf(k.client, s.Resource, k.target.Namespace).Change(ctx, o.GetName(),
			func(o objects.Object, e *objects.Edit) error {
				return k.still(s, o, e)
			})
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("pin %s %s: %w", s.Name, o.GetName(), err)
		}
		return nil
	})
	return err
}

// noteReplicas saves the present and the wanted number of replicas in the workload's record, without scaling the
// workload.
func (k *Live) noteReplicas(ctx context.Context) error {
	_, err := k.objects.Change(ctx, k.target.Object, func(o objects.Object, e *objects.Edit) error {
		r, err := recordOf(o.Object)
		if err != nil || r != nil {
			return err // this run's own: an earlier one's has been restored
		}
		r = k.newRecord(o)
		if r.note(e, replicasPath, int64(k.File().Workload.Replicas)); len(r.Fields) == 0 {
			return nil
		}
		return r.save(e)
	})
	if err != nil {
		return fmt.Errorf("record the replicas of %s: %w", k.target, err)
	}
	return nil
}

// recordOn returns the record that this run has saved on the autoscaler, or a new record if there is none. It returns
// an error if another run has changed the autoscaler.
func (k *Live) recordOn(autoscaler objects.Object) (*record, error) {
	r, err := recordOf(autoscaler.Object)
	if r != nil && r.Run != k.run {
		err = fmt.Errorf("run %s changed it for %s", r.Run, r.For)
	}
	return cmp.Or(r, &record{Version: recordVersion, Run: k.run, For: k.target.String()}), err
}

func (k *Live) still(s scaler, o objects.Object, e *objects.Edit) error {
	r, err := k.recordOn(o)
	if err != nil || len(r.Fields) > 0 { // pinned already
		return err
	}
	if err := s.pin(r, e, k.File().Workload.Replicas); err != nil || len(r.Fields) == 0 {
		return err
	}
	return r.save(e)
}

// unpin restores the autoscalers that Plimsoll changed for the workload t.
func unpin(ctx context.Context, c *kubernetes.Client, t deployed.Target, say func(string)) error {
	for _, s := range scalers() {
		all, err := s.list(ctx, c, t.Namespace)
		if apierrors.IsForbidden(err) {
			continue // who may not see them has changed none
		}
		if err != nil {
			return err
		}
		for _, o := range all {
			if err := s.release(ctx, c, o, t, say); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s scaler) release(
	ctx context.Context, c *kubernetes.Client, o objects.Object, t deployed.Target, say func(string),
) error {
	r, err := recordOf(o.Object)
	if err != nil || r == nil || r.For != t.String() {
		return err
	}
	in := objects.StoreOf(c, s.Resource, t.Namespace)
	if s.made(o, *r, t) {
		if err := in.Delete(ctx, o, meta.DeletePropagationBackground); err != nil {
			return fmt.Errorf("delete %s %s: %w", s.Name, o.GetName(), err)
		}
		return nil
	}
	_, foreign, err := undo(ctx, in, o.GetName(), func(r record, _ objects.Path) bool { return r.For == t.String() })
	if err == nil {
		_, err = in.Change(ctx, o.GetName(), forget)
	}
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("restore %s %s: %w", s.Name, o.GetName(), err)
	}
	for _, d := range foreign {
		say(fmt.Sprintf("%s %s: left as it is: %s", s.Name, o.GetName(), d))
	}
	return nil
}

// forget removes the record annotation and Plimsoll's field ownership from o. This needs a separate patch after the
// values are restored, because the sender of a patch becomes the owner of the values that the patch changes.
func forget(o objects.Object, e *objects.Edit) error {
	r, err := recordOf(o.Object)
	if err != nil || r == nil {
		return err
	}
	if err := e.Remove(objects.Path{"metadata", "annotations", recordAnnotation}, 0); err != nil {
		return err
	}
	returnOwnership(e, *r)
	disown(e)
	return nil
}

// AutoscalerResource returns the API resource of a kind of autoscaler. The second result is false if the kind is not an
// autoscaler.
func AutoscalerResource(kind string) (schema.GroupVersionResource, bool) {
	found, known := lists.Find(scalers(), func(s scaler) bool { return s.Name == kind })
	return found.Resource, known
}
