package kube

import (
	"context"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// Subject is the object on which the trials run: a copy of the user's workload, or the workload itself (Live). Its
// methods do what differs between the two, and Kube calls them.
type Subject interface {
	// PlannedObject returns the object as the first trial will find it.
	PlannedObject(ctx context.Context) (objects.Object, error)
	// AddToPlan adds to p what Prepare will do. If check is true, the cluster validates the changes.
	AddToPlan(ctx context.Context, p *Plan, check bool) error
	// RoomInQuota returns by how much a Pod of this size may grow if a quota has this much free.
	RoomInQuota(free, pod int64) int64
	// Reclaim removes what an earlier run left.
	Reclaim(ctx context.Context) error
	// Prepare creates the copy or pins the autoscalers, and starts to watch the Pods.
	Prepare(ctx context.Context) error
	// FitSettings returns the settings that the Pods get if a trial asks for the given ones.
	FitSettings(trial.Settings) trial.Settings
	// AdaptTemplate adds to the Pod template what the Pods get besides their settings.
	AdaptTemplate(*objects.Edit) error
	// AwaitPods waits for the Pods of the newest change.
	AwaitPods(ctx context.Context) (ready bool, err error)
	// SelectedObjects returns the objects whose Pods are under test or serve users.
	SelectedObjects() []objects.Object
	// ReadProduction returns the Pods that serve users and are not under test.
	ReadProduction(ctx context.Context) (*Production, error)
	// RecordPeers starts to record the connections of the tested Pod. It returns a function that lists the peers of a
	// period, or nil if the connections can't be watched.
	RecordPeers(ctx context.Context) func(from, to time.Time) []trial.Peer
}

// SetSubject sets what the trials run on, which is either the live workload or a copy of it.
func (k *Kube) SetSubject(s Subject) { k.subject = s }

// SetTarget makes the run change and restore t, which is a copy, in place of the user's workload. It also gives the
// run a new ID, so it must be called before Reserve.
func (k *Kube) SetTarget(t deployed.Target) { k.held = heldOf(k.client, t, k.options) }

// Client returns the client of the cluster.
func (k *Kube) Client() *kubernetes.Client { return k.client }

// Store returns the objects that have the kind and the namespace of the target.
func (k *Kube) Store() objects.Store { return k.objects }

// Expire gives the run's Lease a deadline, so that if this run dies, the cluster deletes the copy and every other
// object that the Lease owns. Call it before Reserve.
func (k *Kube) Expire(d kubernetes.Deadline) { k.reserve = d.Acquire }

// Owner returns the owner references that make the run's Lease the owner of an object. Call Reserve first.
func (k *Kube) Owner() []meta.OwnerReference { return []meta.OwnerReference{k.lease.Owner()} }

// OtherPods returns the limits of the run's other Pods in the namespace, as in Options.OtherPods.
func (k *Kube) OtherPods() core.ResourceList { return k.options.OtherPods }

// SetOtherPods replaces Options.OtherPods.
func (k *Kube) SetOtherPods(limits core.ResourceList) { k.options.OtherPods = limits }

// UndisturbedAnnotations returns the annotations that keep node autoscalers from evicting the Pods under test.
func (k *Kube) UndisturbedAnnotations() map[string]string { return k.undisturbed }

// AddLastingDoubt attaches a doubt to this trial and to all later ones.
func (k *Kube) AddLastingDoubt(d trial.Doubt) { k.lasting = append(k.lasting, d) }

// OfNewestChange returns those of the Pods that the newest change of the template has made, and that have not ended.
func (k *Kube) OfNewestChange(pods []*core.Pod) []*core.Pod {
	return deployed.PodsWithMark(pods, k.mark)
}

// Watched is what the watch knows about the Pods of the target at one instant.
type Watched struct {
	// Pods are ordered by name.
	Pods []*core.Pod
	// Started holds, for each Pod, when the Pod was first seen with its containers, by the local clock.
	Started map[types.UID]time.Time
	// Addressed is when a Pod was last seen with a new address.
	Addressed time.Time
}

// Watched returns the present state of the Pods of the target. Call StartWatch first.
func (k *Kube) Watched() Watched {
	now := k.watch.now()
	return Watched{Pods: now.pods, Started: now.started, Addressed: now.addressed}
}
