package kube

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Live is the Subject for trials on the user's own workload. The workload's autoscalers are pinned during the trials,
// and the workload is restored at the end.
type Live struct{ *Kube }

var _ Subject = (*Live)(nil)

// OpenLive reads the workload that the file names, and checks that the limits can be tuned on the workload itself
// rather than on a copy. It changes nothing.
func OpenLive(ctx context.Context, client *kubernetes.Client, file scenarios.File, options Options) (*Live, error) {
	k, o, err := Open(ctx, client, file, options)
	if err != nil {
		return nil, err
	}
	if keeper := k.client.Keeper(ctx, o.Unstructured); keeper.Reverts && keeper.Name != "" && !k.options.Paused {
		err = fmt.Errorf("%s: %s", k.target, keeper)
	}
	for _, why := range kubernetes.Untunable(o.Unstructured) {
		err = errors.Join(err, fmt.Errorf("%s: %s", k.target, why))
	}
	k.ReadSecrets(ctx, k.Template().Spec)
	live := &Live{k}
	k.subject = live
	return live, fault.BadInput(err)
}

func (k *Live) PlannedObject(ctx context.Context) (objects.Object, error) {
	return k.objects.Read(ctx, k.target.Object)
}

func (k *Live) Reclaim(ctx context.Context) error { return k.RecoverEarlier(ctx) }

func (k *Live) SelectedObjects() []objects.Object { return []objects.Object{k.Initial} }

func (k *Live) FitSettings(settings trial.Settings) trial.Settings { return settings }

// AdaptTemplate does nothing: neither the environment nor the containers of Pods that serve users are ever changed.
func (k *Live) AdaptTemplate(*objects.Edit) error { return nil }

func (k *Live) RecordPeers(context.Context) func(from, to time.Time) []trial.Peer { return nil }

func (k *Live) ReadProduction(ctx context.Context) (*Production, error) {
	return k.othersOf(ctx, &Production{})
}

func (k *Live) AddToPlan(ctx context.Context, p *Plan, check bool) error {
	hidden, err := k.pinned(ctx, func(s scaler, scaled objects.Object) error {
		scaled, err := original(scaled)
		if err != nil {
			return err
		}
		e := objects.NewEdit(scaled.Object)
		if err := k.still(s, scaled, e); err != nil {
			return err
		}
		return p.add(ctx, s.Name+" "+scaled.GetName(), objects.StoreOf(k.client, s.Resource, k.target.Namespace),
			scaled, e, check)
	})
	for _, name := range hidden {
		k.Say(fmt.Sprintf("this user may not see a %s: if %s has one, it may change the Pods during a trial", name,
			k.target))
	}
	return err
}

// RoomInQuota returns by how much the limit of each Pod may grow, if a Pod now has the limit pod and a ResourceQuota
// has the amount free left. The new Pods replace the old Pods, so they may also use the old Pods' share of the quota. A
// rollout needs room for one more Pod.
//
// Example: 1 core is free beside 2 replicas of 1 core. A Pod may have (1 + 2)/3 = 1000m, so it can't grow.
func (k *Live) RoomInQuota(free, pod int64) int64 {
	replicas := int64(max(k.File().Workload.Replicas, 1))
	return max((free+replicas*pod)/(replicas+1)-pod, 0)
}

func (k *Live) Prepare(ctx context.Context) error {
	o, err := k.PlannedObject(ctx)
	if err == nil {
		err = k.StartWatch(ctx, o)
	}
	if err != nil {
		return err
	}
	return k.pin(ctx)
}

func (k *Live) AwaitPods(ctx context.Context) (bool, error) {
	return k.AwaitRollout(ctx, func(pods []*core.Pod, why string, _ error) error {
		if why == "" || slices.ContainsFunc(pods, func(p *core.Pod) bool { return !deployed.ReadySince(p).IsZero() }) {
			return nil
		}
		return fmt.Errorf("%s serves no traffic, because its new Pods can't run: %s", k.target, why)
	})
}
