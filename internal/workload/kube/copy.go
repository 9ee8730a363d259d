package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Copy is tested instead of the user's object. It serves nobody, and is deleted at the end.
type Copy struct {
	*Kube
	// manifest is created by Begin.
	manifest objects.Object
	// cramped: no node had the CPU for its Pod.
	cramped bool
	// started: a Pod of it has been Ready.
	started bool
	advice  []trial.RuntimeAdvice
	// service is the name of its Service, and address that as host:port from Begin on; "" if it has none.
	service, address string
	// called: other copies reach it through a Service.
	called bool
	// watchPeers is nil until SeePeers.
	watchPeers PeerWatch
	policies   policies
	sidecars   Sidecars
	// patched is what workload.copy_patch changes, a line each.
	patched []string
	// told are the settings of its Pod, and unpatched those without workload.copy_patch.
	told, unpatched podSettings
	// temporary are the copies of the manifests' ConfigMaps and Secrets, and temporaryNames name their originals.
	temporary      []objects.Object
	temporaryNames []string
	// absentAccount is the ServiceAccount that only the manifests have; it may be empty.
	absentAccount string
}

// OpenCopy plans a Deployment with this name, which CopyName makes. It changes nothing.
func OpenCopy(ctx context.Context, client *kubernetes.Client, file scenarios.File, name string, options Options) (*Copy, error) {
	k, o, err := open(ctx, client, file, options)
	if err != nil {
		return nil, err
	}
	c := &Copy{Kube: k}
	k.subject, k.held = c, heldOf(client, Target{kind: deployment, Namespace: k.original.Namespace, Object: name}, options)
	c.policies = c.readPolicies(ctx)
	c.policies.securityGroups = c.readSecurityGroups(ctx)
	c.manifest = copyOf(k.original, name, o, c.unselected(ctx, o, k.Template()), c.goesFirst(ctx, o))
	endAtOnce(c.manifest)
	if !c.monitored() {
		separateMetrics(c.manifest)
	}
	patch := k.file.Workload.CopyPatch.Reveal()
	sources := k.settingSources(ctx, patch != "")
	if c.told = sources.of(c.Pod().Spec); patch != "" {
		if err := c.patch(patch, sources); err != nil {
			return nil, fault.BadInput(fmt.Errorf("workload.copy_patch: %w", err))
		}
	}
	if err := c.bringSources(ctx); err != nil {
		return nil, err
	}
	if k.options.FromInside && k.file.Workload.Port > 0 {
		c.service = "plimsoll-copy-" + strings.ToLower(k.run)
	}
	return c, nil
}

// Pod is the template of the copy's Pod, before any trial.
func (k *Copy) Pod() core.PodTemplateSpec {
	t, _ := k.manifest.Template() // OpenCopy has checked it
	return t
}

func (k *Copy) planned(context.Context) (objects.Object, error) { return k.manifest, nil }
func (k *Copy) selected() []objects.Object                      { return []objects.Object{k.manifest, k.live} }

// room: the copy has one Pod, and never two at once.
func (k *Copy) room(free, pod int64) int64 { return free - pod }

func (k *Copy) plan(ctx context.Context, p *Plan, _ bool) error {
	p.Copy, p.Stateful = k.target.String(), k.original.Name == statefulSet.Name
	p.Patched, p.Policies, p.Unseen = k.patched, k.Policies(), k.policies.unseen
	p.Version = k.versionPlan()
	p.Monitored, p.SharedNames = k.monitored(), k.sharedNames()
	services, _ := k.servicesOf(ctx, k.Template()) // none if this user may not see them
	p.Worker, p.Conduct = k.file.Traffic.Queue != nil, conductOf(k.live, k.told, services)
	if p.Worker && !k.file.Traffic.Queue.InPod { // its test queue is on that broker
		p.Broker = ""
	}
	for _, c := range k.told.workers() {
		p.Unread = slices.Compact(slices.Sorted(slices.Values(append(p.Unread, c.unread...))))
	}
	if err := k.Exposed(ctx); err != nil {
		return err
	}
	err := k.admit(ctx)
	p.CopyService = k.service
	return err
}

func (k *Copy) reclaim(ctx context.Context) error {
	switch o, err := k.objects.Read(ctx, k.target.Object); {
	case apierrors.IsNotFound(err):
		return nil
	case err == nil && !isCopy(o):
		return fmt.Errorf("%s exists, and plimsoll did not make it", k.target)
	}
	return k.recoverEarlier(ctx)
}

// Expire makes the cluster delete the copy, and all else that has its Owner, if this run dies. It is called before Reserve.
func (k *Copy) Expire(d kubernetes.Deadline) { k.reserve = d.Acquire }

// Owner is the Lease. It is known after Reserve.
func (k *Copy) Owner() []meta.OwnerReference { return []meta.OwnerReference{k.lease.Owner()} }

func (k *Copy) begin(ctx context.Context) error {
	k.manifest.SetOwnerReferences(k.Owner())
	o, err := k.create(ctx)
	k.made = o.GetUID()
	if err != nil {
		return err
	}
	return k.follow(ctx, o)
}

func (k *Copy) create(ctx context.Context, dryRun ...string) (objects.Object, error) {
	o, err := k.objects.Create(ctx, k.manifest, isCopy, dryRun...)
	if err != nil {
		return o, fmt.Errorf("create %s: %w", k.target, err)
	}
	k.createService(ctx, o, dryRun...)
	return o, k.createTemporary(ctx, o, dryRun...)
}

// await lowers the CPU request if no node has room for it. The limits stay: on a busy node the live Pods go first, and
// the copy's result is on the safe side.
func (k *Copy) await(ctx context.Context) (bool, error) {
	starting, started := context.WithCancel(ctx)
	var hastening sync.WaitGroup
	hastening.Go(func() { k.hasten(starting) })
	defer hastening.Wait()
	defer started()
	ready, err := k.awaitRollout(ctx, k.giveUp)
	if err != nil && ctx.Err() == nil && k.giveUp(k.watch.now().pods, "", err) != nil {
		k.cramped = true
		k.say(fmt.Sprintf("no node has room for the CPU request of the copy: it asks for %v from now on; its limits are those under test", crampedCPU))
		k.lasting = append(k.lasting, trial.Doubt{Kind: trial.LittleCPU,
			Text: fmt.Sprintf("its node may have had no CPU to spare: the copy asked for only %v, because no node has room for its CPU request", crampedCPU)})
		if err = k.replace(ctx, k.admitted(ctx, k.fitting(k.settings))); err == nil {
			ready, err = k.awaitRollout(ctx, k.giveUp)
		}
	}
	if err == nil && !ready {
		err = k.fails()
	}
	if ready {
		k.started = true
		err = k.awaitRoute(ctx)
	}
	return ready, err
}

// giveUp waits for no node if the CPU request can still be lowered.
func (k *Copy) giveUp(pods []*core.Pod, _ string, inVain error) error {
	for _, p := range of(pods, k.mark) {
		if c := kubernetes.Condition(p, core.PodScheduled, core.ConditionFalse); !k.cramped && c != nil && strings.Contains(c.Message, "Insufficient cpu") {
			return inVain
		}
	}
	return nil
}

// crampedCPU is the CPU request of a copy if no node has room for its own.
const crampedCPU = scenarios.MilliCPU(50)

// fitting returns settings with the CPU requests of a cramped copy.
func (k *Copy) fitting(settings trial.Settings) trial.Settings {
	if !k.cramped {
		return settings
	}
	settings = slices.Clone(settings)
	for i, c := range settings {
		settings[i].CPURequest = min(cmp.Or(c.CPURequest, crampedCPU), crampedCPU)
	}
	return settings
}

// ErrCopyUnready is part of the error of fails.
var ErrCopyUnready = errors.New("does not become Ready")

// fails returns an error if the copy is not Ready with limits at which the live Pods are: it differs, and the trial
// says nothing about limits. A kill for memory does: the live Pods would not start again either. So does a start with advised settings,
// or with full heaps if the copy has started before.
func (k *Copy) fails() error {
	if len(k.advice) > 0 || k.started && k.heaps.Any() || slices.ContainsFunc(k.file.Workload.Containers, func(c scenarios.Container) bool {
		now, _ := k.settings.Of(c.Name)
		return below(now.CPULimit, c.Resources.CPULimit) || below(now.MemoryLimit, c.Resources.MemoryLimit)
	}) {
		return nil
	}
	text := ""
	for _, p := range of(k.watch.now().pods, k.mark) {
		if ReadySince(p).IsZero() {
			if wasOOMKilled(p) || (k.next != nil && hasEnded(p)) { // the trial judges why a new version ends
				return nil
			}
			text += fmt.Sprintf("\n  Pod %s: %s", p.Name, whyUnready(p))
		}
	}
	for _, policy := range k.Policies() {
		text += "\n  Likely: " + policy
	}
	if changed := k.changedLabels(); len(changed) > 0 && len(k.Policies()) == 0 {
		text += fmt.Sprintf("\n  If it can't reach a dependency: it lacks the labels %s, which a network policy or a SecurityGroupPolicy of EKS may need. "+
			"Let that policy select %s=%s too", changed, copyLabel, k.target.Object)
	}
	if k.next != nil {
		return fmt.Errorf("%s %w: it may need longer (workload.startup is %v), a dependency, or the data of its volumes%s",
			k.target, ErrCopyUnready, k.file.Workload.Startup, text)
	}
	cause := fault.WithRemedy(fmt.Errorf("%s %w, although %s is: it may need longer (workload.startup is %v), the data of its volumes, or a name of its own",
		k.target, ErrCopyUnready, k.original, k.file.Workload.Startup), fault.Remedy{Flag: "--live", Text: fmt.Sprintf("; --live tests %s itself", k.original)})
	return fmt.Errorf("%w%s", cause, text)
}

// wasOOMKilled is true if a container that is not Ready last ended so.
func wasOOMKilled(p *core.Pod) bool {
	return slices.ContainsFunc(kubernetes.ContainerStatuses(p), func(s core.ContainerStatus) bool {
		ended := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
		return !s.Ready && ended != nil && ended.Reason == "OOMKilled"
	})
}

// hasEnded reports whether a container that is not Ready has ended with an error.
func hasEnded(p *core.Pod) bool {
	return slices.ContainsFunc(kubernetes.ContainerStatuses(p), func(s core.ContainerStatus) bool {
		ended := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
		return !s.Ready && ended != nil && ended.ExitCode != 0
	})
}

// below compares limits; 0 is no limit.
func below[T ~int64](a, b T) bool { return a != 0 && (b == 0 || a < b) }

// deleteCopy also waits until the Pods are gone; done is false if the object is no copy.
func (k *held) deleteCopy(ctx context.Context) (done bool, err error) {
	if k.deleted {
		return true, nil
	}
	o, err := k.objects.Read(ctx, k.target.Object)
	if apierrors.IsNotFound(err) || err == nil && !isCopy(o) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if k.made != "" && o.GetUID() != k.made {
		return true, nil // this run was taken for dead, and the next one has a copy of the same name
	}
	if err := k.objects.Delete(ctx, o, meta.DeletePropagationForeground); err != nil {
		return true, fmt.Errorf("delete %s: %w", k.target, err)
	}
	began := time.Now()
	for err == nil {
		if err = (scene{}).wait(ctx, time.Second/4); err == nil {
			_, err = k.objects.Read(ctx, k.target.Object)
		}
	}
	switch deadline, limited := ctx.Deadline(); {
	case apierrors.IsNotFound(err):
		return true, nil
	case ctx.Err() != nil, limited && time.Until(deadline) < time.Second: // client-go then blames its rate limiter
		return true, fault.WithRemedy(fmt.Errorf("%s is deleted, but after %v the cluster has not yet ended %s; it goes on with that by itself",
			k.target, time.Since(began).Round(time.Second), k.lingering()), fault.Remedy{Flag: "--restore-timeout", Text: ". --restore-timeout waits longer"})
	}
	return true, fmt.Errorf("%s is deleted, but whether its Pods have ended can't be read: %w", k.target, err)
}

// lingering names the Pods that are still there, as far as they are known.
func (k *held) lingering() string {
	var names []string
	if k.watch != nil {
		for _, p := range k.watch.now().pods {
			names = append(names, fmt.Sprintf("Pod %s on node %s", p.Name, p.Spec.NodeName))
		}
	}
	return cmp.Or(strings.Join(names, ", "), "all that belongs to it")
}
