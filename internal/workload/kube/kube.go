package kube

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type Options struct {
	// Notice gets messages for the user, one line each; may be nil.
	Notice func(text string)
	// FromInside: the load comes from a Pod of the cluster, so a copy gets a Service for it.
	FromInside bool
	// Paused: the user says that Argo CD or Flux reverts nothing now.
	Paused bool
	// OtherPods are the limits of the run's other Pods in the namespace, which its quotas count too.
	OtherPods core.ResourceList
	// Patience limits Begin and Apply, e.g. if the API server does not answer. 0: no limit.
	Patience time.Duration
	// Next is tested in place of the deployed version, unless it is nil.
	Next *deployed.NextVersion
	// Secrets is the run's filter, which gets the Secrets of the Pods. If it is nil, the workload has its own.
	Secrets *redact.Filter
}

// Kube implements workload.Workload for Kubernetes. It runs trials on a Subject, which is either the user's workload or
// a copy of the workload.
type Kube struct {
	held
	deployed.Reader
	subject Subject
	// undisturbed are annotations for the Pods under test.
	undisturbed map[string]string

	// trials counts the changes of the template; mark identifies the newest one and its Pods.
	trials int
	mark   string
	// changed is the object after the newest change; the watch may not have seen it yet.
	changed objects.Object
	// TrialSettings are the requests and limits of the newest change.
	TrialSettings trial.Settings
	kept          bool // the Pods are those of the trial before
	// replicas are the Pods of the trial; nil until all are Ready. Atomic because Instances is called while AwaitReady
	// waits.
	replicas atomic.Pointer[[]types.UID]
	// ScaledTo is the number of Pods that the next trials want. If it is 0, the scenario file decides.
	ScaledTo int
	// NextHeapChanges apply to the next Pods, and HeapChanges to the Pods of the newest change.
	NextHeapChanges, HeapChanges runtimes.HeapChanges
	// doubts are about this trial, lasting about all from now on.
	doubts, lasting []trial.Doubt
	// unplaced: the last trial's Pods got no node, image or volume.
	unplaced bool
	// toldRaised: the user knows that the cluster changes requests.
	toldRaised bool
}

var _ workload.Workload = (*Kube)(nil)

// New returns a Kube for the target, without calling the cluster. The Kube has no subject yet.
func New(client *kubernetes.Client, target deployed.Target, options Options) *Kube {
	options.Secrets = cmp.Or(options.Secrets, redact.New(nil))
	return &Kube{held: heldOf(client, target, options), Reader: *deployed.NewReader(client, target)}
}

// Open reads the workload that the file names, and changes nothing. before is that workload without the changes that a
// dead run has left on it. The caller has to call SetSubject.
func Open(
	ctx context.Context, client *kubernetes.Client, file scenarios.File, options Options,
) (_ *Kube, before objects.Object, err error) {
	target, err := deployed.ParseTarget(cmp.Or(file.Workload.Namespace, client.Namespace), file.Workload.Object)
	if err != nil {
		return nil, before, err
	}
	k := New(client, target, options)
	k.undisturbed = client.Undisturbed(ctx, target.Namespace)
	if err := k.ReadVersion(ctx, options.Next); err != nil {
		return nil, before, err
	}
	if before, err = original(k.Initial); err != nil {
		return nil, before, fault.BadInput(fmt.Errorf("%s: %w", target, err))
	}
	file, err = deployed.CompleteFile(file, before)
	k.SetFile(file)
	return k, before, err
}

// Reserve takes the Lease and restores what an earlier run left changed. Call Close even if Reserve fails.
func (k *Kube) Reserve(ctx context.Context) error {
	return k.Patiently(ctx, func(ctx context.Context) error {
		if err := k.acquire(ctx, k.reserve); err != nil {
			return err
		}
		return k.subject.Reclaim(ctx)
	})
}

// Begin creates the copy or pins the autoscalers, and starts to watch the Pods. Call Reserve first.
func (k *Kube) Begin(ctx context.Context) error { return k.Patiently(ctx, k.subject.Prepare) }

// PodSelectors returns the label selector of the Pods under test. If a copy is tested, the selector of the original
// workload follows.
func (k *Kube) PodSelectors() (all []*meta.LabelSelector) {
	for _, o := range k.subject.SelectedObjects() {
		if s, _ := kubernetes.LabelSelector(o.Unstructured); s != nil {
			all = append(all, s)
		}
	}
	return all
}

func (k *Kube) WatchPeers(ctx context.Context) func(from, to time.Time) []trial.Peer {
	return k.subject.RecordPeers(ctx)
}

// Apply replaces the Pods with Pods that have the given settings. It keeps the present Pods if they already have these
// settings and fresh is false. restarted reports whether the Pods were replaced.
func (k *Kube) Apply(ctx context.Context, settings trial.Settings, fresh bool) (restarted bool, err error) {
	err = k.Patiently(ctx, func(ctx context.Context) error {
		settings = k.AdmittedSettings(ctx, k.subject.FitSettings(settings))
		k.kept = !fresh && k.HeapChanges.Equal(k.NextHeapChanges) && k.keeps(settings)
		k.doubts = nil
		k.replicas.Store(nil)
		k.watch.forget(func(p *core.Pod) bool { return p.Annotations[deployed.TrialAnnotation] == k.mark })
		if k.kept {
			return nil
		}
		return k.ReplacePods(ctx, settings)
	})
	return err == nil && !k.kept, err
}

// keeps reports whether the Pods of the last trial can be used again: the Pods have these settings, are Ready and were
// never restarted, and nobody else has changed the Pods or the workload.
func (k *Kube) keeps(settings trial.Settings) bool {
	now := k.watch.now()
	before := k.replicas.Load()
	pods := deployed.PodsWithMark(now.pods, k.mark)
	return before != nil && len(pods) == len(*before) && len(pods) == cmp.Or(k.ScaledTo, len(pods)) &&
		slices.Equal(k.TrialSettings, settings) &&
		!slices.ContainsFunc(pods, func(p *core.Pod) bool {
			return kubernetes.Restarts(p) > 0 || !slices.Contains(*before, p.UID)
		}) &&
		deployed.ProgressOf(k.target, now.object, now.pods, k.mark).Done() && len(foreign(now.object, now.gone)) == 0 &&
		len(k.ReadBack(pods)) == 0
}

// Instances returns an instance for each container of each replica. The replicas are ordered by the names that their
// Pods had on becoming Ready. A Pod that is gone keeps its position.
func (k *Kube) Instances() []workload.Instance {
	var all []workload.Instance
	for i, p := range k.CurrentPods() {
		for _, c := range k.File().Workload.Containers {
			x := k.InstanceOf(i, p, c.Name)
			x.Restarts = k.watch.tracker.Restarts(string(p.UID), c.Name)
			all = append(all, x)
		}
	}
	return all
}

// CurrentPods returns the Pods of this trial, even while they are still starting.
func (k *Kube) CurrentPods() []*core.Pod {
	now := k.watch.now()
	if all := k.replicasIn(now); all != nil {
		return all
	}
	return deployed.PodsWithMark(now.pods, k.mark)
}

// replicasIn returns the Pods of this trial as the snapshot now shows them, or nil until all of the Pods have become
// Ready. A Pod that is gone is returned with only its UID set.
func (k *Kube) replicasIn(now scene) []*core.Pod {
	replicas := k.replicas.Load()
	if replicas == nil {
		return nil
	}
	return lists.Map(*replicas, func(uid types.UID) *core.Pod {
		pod, _ := lists.Find(now.pods, func(p *core.Pod) bool { return p.UID == uid })
		return cmp.Or(pod, &core.Pod{ObjectMeta: meta.ObjectMeta{UID: uid}})
	})
}

// Exits returns the unexpected terminations of containers since the last call of Apply.
func (k *Kube) Exits() []workload.Exit {
	replicas := map[types.UID]int{}
	for i, p := range k.CurrentPods() {
		replicas[p.UID] = i
	}
	var all []workload.Exit
	for _, e := range k.watch.tracker.Ends() {
		replica, ok := replicas[types.UID(e.Pod.UID)]
		if !ok {
			continue // Instances does not show this Pod; Doubts reports it
		}
		x := workload.Exit{
			Container: e.Container, Replica: replica, At: e.At, Reason: e.Reason, BeforeReady: e.BeforeReady,
			Output: k.Quote(e.Text),
		}
		if e.Code != nil {
			x.Code = *e.Code
		}
		all = append(all, x)
	}
	return all
}

// Doubts returns the reasons why the trial says nothing about the settings under test, such as a disturbed node or
// somebody else's change of the workload.
func (k *Kube) Doubts() []trial.Doubt {
	all := slices.Concat(k.doubts, k.lasting)
	for _, text := range k.watch.foreignChanges() {
		all = append(all, trial.Doubt{Kind: trial.SettingsDiffer, Text: text})
	}
	if k.replicas.Load() != nil {
		all = append(all, podDoubts(k.CurrentPods())...)
	}
	all = append(all, k.watch.tracker.Doubts()...)
	if err := k.lease.Lost(); err != nil {
		all = append(all, trial.Doubt{Kind: trial.SettingsDiffer, Text: err.Error()})
	}
	return all
}
