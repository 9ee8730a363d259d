package kube

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type Options struct {
	// Notice gets messages for the user, one line each; may be nil.
	Notice func(text string)
	// OnCopy tests a copy of the object, which serves nobody and is deleted at the end.
	OnCopy bool
	// Paused: the user says that Argo CD or Flux reverts nothing now.
	Paused bool
	// Beside are the limits of the run's other Pods in the namespace, which its quotas count too.
	Beside core.ResourceList
	// Patience limits Begin and Apply, e.g. if the API server does not answer. 0: no limit.
	Patience time.Duration
}

func (o Options) patiently(ctx context.Context) (context.Context, context.CancelFunc) {
	if o.Patience <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, o.Patience)
}

// Kube implements workload.Workload for a workload in a cluster.
type Kube struct {
	client  *kubernetes.Client
	target  Target
	objects store
	file    scenarios.File
	options Options
	run     string
	lease   *kubernetes.Lease
	watch   *watch

	// trials counts the changes of the template; mark identifies the newest one and its Pods.
	trials int
	mark   string
	// changed is the object after the newest change; the watch may not have seen it yet.
	changed  object
	settings trial.Settings
	kept     bool // the Pods are those of the trial before
	// replicas are the Pods of the trial; nil until all are Ready. Atomic because Instances is called while AwaitReady
	// waits.
	replicas atomic.Pointer[[]types.UID]
	doubts   []trial.Doubt
	// unplaced: the last trial's Pods got no node, image or volume.
	unplaced bool
	// original is the user's own object and live its state when Open read it; target may be a copy.
	original Target
	live     object
	// copy is created by Begin; nil if none is tested. cramped: no node had the CPU for its Pod.
	copy    *object
	cramped bool
	// advice is followed by the Pods of a copy.
	advice []trial.RuntimeAdvice
	// watchPeers is nil until SeePeers.
	watchPeers PeerWatch
	// used is the most that any live Pod was seen to use, as requests.
	used trial.Settings
}

var _ workload.Workload = (*Kube)(nil)

// Open checks that the limits can be tuned; it changes nothing.
func Open(ctx context.Context, client *kubernetes.Client, file scenarios.File, options Options) (*Kube, error) {
	namespace := file.Workload.Namespace
	if namespace == "" {
		namespace = client.Namespace
	}
	target, err := ParseTarget(namespace, file.Workload.Object)
	if err != nil {
		return nil, err
	}
	k := &Kube{client: client, target: target, original: target, objects: storeOf(client, target.Resource, namespace), options: options,
		run: newRun()}
	o, err := k.objects.read(ctx, target.Object)
	if err != nil {
		return nil, fmt.Errorf("read %s in namespace %s: %w", target, namespace, err)
	}
	k.live = o
	before, err := original(o)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", target, err)
	}
	if k.file, err = complete(file, before); err != nil {
		return nil, err
	}
	if options.OnCopy {
		err = k.useCopy(ctx, before)
	} else {
		if keeper := client.Keeper(ctx, before.Unstructured); keeper.Reverts && keeper.Name != "" && !options.Paused {
			err = fmt.Errorf("%s: %s", target, keeper)
		}
		for _, why := range kubernetes.Untunable(before.Unstructured) {
			err = errors.Join(err, fmt.Errorf("%s: %s", target, why))
		}
	}
	if err != nil {
		return nil, err
	}
	return k, nil
}

// PodSelectors find the Pods under test, then those of a copy's original.
func (k *Kube) PodSelectors() []*meta.LabelSelector {
	objects := []object{k.live}
	if k.copy != nil {
		objects = []object{*k.copy, k.live}
	}
	var all []*meta.LabelSelector
	for _, o := range objects {
		if s, _ := kubernetes.LabelSelector(o.Unstructured); s != nil {
			all = append(all, s)
		}
	}
	return all
}

func (k *Kube) Run() string { return k.run }

func newRun() string { return rand.Text()[:12] }

// File has the object's containers and current resources.
func (k *Kube) File() scenarios.File { return k.file }

// Target is the object under test.
func (k *Kube) Target() Target { return k.target }

// Original is the user's own object, of which Target may be a copy.
func (k *Kube) Original() Target { return k.original }

// original returns the object without the changes of a run that did not restore it.
func original(o object) (object, error) {
	r, err := recordOf(o.Object)
	if err != nil || r == nil {
		return o, err
	}
	e := newEdit(o.Object)
	_, err = r.restore(e, func(place) bool { return false })
	if err == nil {
		err = e.remove(place{"metadata", "annotations", recordAnnotation}, 0)
	}
	o.Object = e.object
	return o, err
}

// complete adds the current resources, and the containers that the file does not name, which are not tuned.
func complete(file scenarios.File, o object) (scenarios.File, error) {
	t, err := o.template()
	if err != nil {
		return file, err
	}
	live := kubernetes.LongRunning(t.Spec)
	named := slices.Clone(file.Workload.Containers)
	for i, c := range named {
		at := slices.IndexFunc(live, func(l core.Container) bool { return l.Name == c.Name })
		if at < 0 {
			return file, fmt.Errorf("workload.containers: %s has no container %q; it has %s", file.Workload.Object, c.Name, names(live))
		}
		named[i].Resources, named[i].Sidecar = kubernetes.Resources(live[at].Resources), kubernetes.IsSidecar(live[at])
	}
	for _, l := range live {
		if !slices.ContainsFunc(named, func(c scenarios.Container) bool { return c.Name == l.Name }) {
			named = append(named, scenarios.Container{Name: l.Name, Resources: kubernetes.Resources(l.Resources), Sidecar: kubernetes.IsSidecar(l)})
		}
	}
	file.Workload.Containers = named
	return file, nil
}

func names(containers []core.Container) []string {
	var all []string
	for _, c := range containers {
		all = append(all, c.Name)
	}
	return all
}

// Reserve takes the Lease and restores what an earlier run left changed. Call Close even if it fails.
func (k *Kube) Reserve(ctx context.Context) (err error) {
	ctx, cancel := k.options.patiently(ctx)
	defer cancel()
	if err := k.acquire(ctx, kubernetes.Acquire); err != nil {
		return err
	}
	return k.recoverEarlier(ctx)
}

// Begin makes the copy, pins the autoscalers and starts to watch. Call Reserve before.
func (k *Kube) Begin(ctx context.Context) (err error) {
	ctx, cancel := k.options.patiently(ctx)
	defer cancel()
	if err := k.lease.Lost(); err != nil {
		return err
	}
	if k.copy != nil {
		if err := k.makeCopy(ctx); err != nil {
			return err
		}
	}
	o, err := k.objects.read(ctx, k.target.Object)
	if err != nil {
		return err
	}
	if err := k.follow(ctx, o); err != nil {
		return err
	}
	return k.pin(ctx)
}

// acquirer is kubernetes.Acquire or Inherit.
type acquirer func(ctx context.Context, c *kubernetes.Client, namespace, name, run string, waiting func(kubernetes.Holder)) (*kubernetes.Lease, error)

func (k *Kube) acquire(ctx context.Context, by acquirer) (err error) {
	k.lease, err = by(ctx, k.client, k.target.Namespace, k.target.lease(), k.run, func(h kubernetes.Holder) {
		k.say(fmt.Sprintf("%s: %s holds the lease; waiting to see whether it is alive", k.target, h))
	})
	return err
}

func (k *Kube) say(text string) {
	if k.options.Notice != nil {
		k.options.Notice(text)
	}
}

// Apply replaces the Pods, unless they already have these settings and need not be fresh.
func (k *Kube) Apply(ctx context.Context, settings trial.Settings, fresh bool) (restarted bool, err error) {
	if err := k.lease.Lost(); err != nil {
		return false, err
	}
	ctx, cancel := k.options.patiently(ctx)
	defer cancel()
	settings = k.fitting(settings)
	k.kept = !fresh && k.keeps(settings)
	k.doubts = nil
	k.replicas.Store(nil)
	k.watch.forget(func(p *core.Pod) bool { return p.Annotations[trialAnnotation] == k.mark })
	if k.kept {
		return false, nil
	}
	if err := k.replace(ctx, settings); err != nil {
		return false, err
	}
	k.settings = slices.Clone(settings)
	return true, nil
}

// keeps is true if the Pods of the last trial have these settings, are Ready and were never restarted, and nobody has changed anything.
func (k *Kube) keeps(settings trial.Settings) bool {
	now, before := k.watch.now(), k.replicas.Load()
	pods := of(now.pods, k.mark)
	return before != nil && len(pods) == len(*before) && slices.Equal(k.settings, settings) &&
		!slices.ContainsFunc(pods, func(p *core.Pod) bool { return restartsOf(p) > 0 || !slices.Contains(*before, p.UID) }) &&
		progressOf(k.target, now.object, now.pods, k.mark).done() && len(foreign(now.object, now.gone)) == 0 && len(k.readBack(pods)) == 0
}

// Instances orders replicas by the names of their Pods when they became Ready; a Pod that is gone keeps its place.
func (k *Kube) Instances() []workload.Instance {
	var all []workload.Instance
	for i, p := range k.current() {
		for _, c := range k.file.Workload.Containers {
			all = append(all, k.instance(i, p, c.Name))
		}
	}
	return all
}

// current has only the UID of a Pod that is gone.
func (k *Kube) current() []*core.Pod {
	now := k.watch.now()
	replicas := k.replicas.Load()
	if replicas == nil {
		return of(now.pods, k.mark)
	}
	var all []*core.Pod
	for _, uid := range *replicas {
		pod := &core.Pod{}
		pod.UID = uid
		if at := slices.IndexFunc(now.pods, func(p *core.Pod) bool { return p.UID == uid }); at >= 0 {
			pod = now.pods[at]
		}
		all = append(all, pod)
	}
	return all
}

func (k *Kube) instance(replica int, pod *core.Pod, container string) workload.Instance {
	x := k.running(replica, pod, container)
	x.Restarts = k.watch.tracker.Restarts(string(pod.UID), container)
	return x
}

func (k *Kube) running(replica int, pod *core.Pod, container string) workload.Instance {
	x := workload.Instance{Target: observer.Target{Container: container, Replica: replica, Pod: observer.Pod{
		Namespace: k.target.Namespace, Name: pod.Name, UID: string(pod.UID), Node: pod.Spec.NodeName, NodeIP: pod.Status.HostIP}}}
	if k.file.Workload.Port > 0 && pod.Status.PodIP != "" {
		x.Address = hostPort(pod.Status.PodIP, k.file.Workload.Port)
	}
	for _, c := range kubernetes.LongRunning(pod.Spec) {
		if c.Name == container {
			limits := kubernetes.Resources(c.Resources)
			x.Pod.CPULimit, x.Pod.MemoryLimit = &limits.CPULimit, &limits.MemoryLimit
		}
	}
	for _, s := range kubernetes.ContainerStatuses(pod) {
		if s.Name != container {
			continue
		}
		if s.Resources != nil {
			limits := kubernetes.Resources(*s.Resources)
			x.Pod.CPULimit, x.Pod.MemoryLimit = &limits.CPULimit, &limits.MemoryLimit
		}
		x.Pod.ContainerID = kubernetes.ContainerID(s.ContainerID)
		if s.State.Running != nil {
			x.Started = s.State.Running.StartedAt.Time
		}
	}
	return x
}

// Exits are the unexpected ends of containers since the last Apply.
func (k *Kube) Exits() []workload.Exit {
	replicas := map[types.UID]int{}
	for i, p := range k.current() {
		replicas[p.UID] = i
	}
	var all []workload.Exit
	for _, e := range k.watch.tracker.Ends() {
		replica, ok := replicas[types.UID(e.Pod.UID)]
		if !ok {
			continue // Instances does not show this Pod; Doubts reports it
		}
		x := workload.Exit{Container: e.Container, Replica: replica, At: e.At, Reason: e.Reason, BeforeReady: e.BeforeReady}
		if e.Code != nil {
			x.Code = *e.Code
		}
		if e.Text != "" {
			x.Output = strings.Split(strings.TrimSpace(e.Text), "\n")
		}
		all = append(all, x)
	}
	return all
}

// PeerWatch is agent.Peers.Watch.
type PeerWatch func(ctx context.Context, namespace, pod string) func(from, to time.Time) []trial.Peer

// SeePeers lets later trials watch the connections of a copy's Pod. That changes the Pod, so others are left alone.
func (k *Kube) SeePeers(watch PeerWatch) { k.watchPeers = watch }

func (k *Kube) WatchPeers(ctx context.Context) func(from, to time.Time) []trial.Peer {
	pods := k.current()
	if k.copy == nil || k.watchPeers == nil || len(pods) == 0 || pods[0].Name == "" {
		return nil
	}
	peers := k.watchPeers(ctx, k.target.Namespace, pods[0].Name)
	if peers == nil {
		return nil
	}
	return func(from, to time.Time) []trial.Peer {
		return k.named(ctx, slices.DeleteFunc(peers(from, to), func(p trial.Peer) bool { return isInside(pods[0], p) }))
	}
}

// isInside is true for a container of the same Pod, which a proxy calls.
func isInside(pod *core.Pod, p trial.Peer) bool {
	host, _, _ := net.SplitHostPort(p.Address)
	return net.ParseIP(host).IsLoopback() || host == pod.Status.PodIP
}

// named gives peers the names of their Services, as far as these are known.
func (k *Kube) named(ctx context.Context, all []trial.Peer) []trial.Peer {
	if len(all) == 0 {
		return all
	}
	services, err := listOfAll(ctx, k.client.Typed.CoreV1().Services(k.target.Namespace).List)
	if err != nil {
		return all
	}
	for i := range all {
		host, port, _ := net.SplitHostPort(all[i].Address)
		for _, s := range services.Items {
			if slices.Contains(s.Spec.ClusterIPs, host) {
				all[i].Address = net.JoinHostPort(s.Name, port)
			}
		}
	}
	return all
}

// Doubts are reasons why the trial says nothing about its settings.
func (k *Kube) Doubts() []trial.Doubt {
	all := slices.Clone(k.doubts)
	for _, text := range k.watch.foreignChanges() {
		all = append(all, trial.Doubt{Kind: trial.SettingsDiffer, Text: text})
	}
	if k.replicas.Load() != nil {
		all = append(all, podDoubts(k.current())...)
	}
	all = append(all, k.watch.tracker.Doubts()...)
	if k.cramped {
		all = append(all, trial.Doubt{Kind: trial.LittleCPU,
			Text: fmt.Sprintf("its node may have had no CPU to spare: the copy asked for only %v, because no node has room for its CPU request", crampedCPU)})
	}
	if err := k.lease.Lost(); err != nil {
		all = append(all, trial.Doubt{Kind: trial.SettingsDiffer, Text: err.Error()})
	}
	return all
}
