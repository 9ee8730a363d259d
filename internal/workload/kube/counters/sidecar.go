package counters

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/observer"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Copy is what sidecars need of the copy that they join.
type Copy interface {
	workload.Workload
	File() scenarios.File
	Pod() core.PodTemplateSpec
	LivePod(context.Context) *core.Pod
	Exposed(context.Context) error
	SharesPodLimit(raised bool) bool
	SetSidecars(copies.Sidecars)
	ReserveForSidecars(unused core.ResourceList)
	SidecarsRefused(context.Context) string
	SidecarTrouble() string
}

// sidecars read the counters from inside the copy's Pods. Only a running Pod proves that they can, so each trial checks it before its load.
type sidecars struct {
	pods   Copy
	agent  agent.Sidecars
	logs   sidecar.Logs
	notice func(string)
	// live is a Pod of the original, or nil. users are those of the containers.
	live  *core.Pod
	users map[string]sidecar.User
	inPod copies.Sidecars
	// relayed is empty except in a trial with a stall.
	relayed []copies.Dependency
	// harmless: the service has started beside them, or failed without them too.
	harmless bool
	// worked: they have read a Pod.
	worked bool
	// learned is how often the users were corrected; failed, how many trials in a row they spoiled.
	learned, failed int
}

// newSidecars gives them to the next Pods, or says why it can't.
func newSidecars(ctx context.Context, c Config, pods Copy, raised bool) (_ *sidecars, why string) {
	s := &sidecars{pods: pods, notice: c.Notice, live: pods.LivePod(ctx), users: map[string]sidecar.User{},
		agent: agent.Sidecars{Client: c.Client, Namespace: c.Namespace, Image: c.Image, Template: c.Template}}
	s.agent.LookUp = c.LookUp
	s.logs.Follow = s.agent.Follow
	spec := pods.Pod().Spec
	for _, name := range s.containerNames() {
		uid, gid := kubernetes.UserOf(spec, s.live, name)
		s.users[name] = sidecar.User{UID: uid, GID: gid}
	}
	switch why := kubernetes.Unwatchable(spec, s.containerNames()); {
	case why != "":
		return nil, why
	case pods.SharesPodLimit(raised):
		return nil, "the containers share a limit of the whole Pod (spec.resources), whose cgroup it can't see"
	case !s.agent.MayFollow(ctx):
		return nil, "you may not read the logs of Pods (get pods/log)"
	}
	return s, s.addToPods(ctx)
}

// WhyNoSidecar is empty if the copy may get its sidecars. It changes nothing in the cluster.
func WhyNoSidecar(ctx context.Context, c Config, pods Copy) string {
	_, why := newSidecars(ctx, c, pods, true)
	return why
}

func (s *sidecars) Name() string { return "a sidecar in the copy's Pod, every second" }
func (s *sidecars) Close()       { s.logs.Close() }

func (s *sidecars) containerNames() []string {
	return lists.Map(s.pods.File().Workload.Containers, func(c scenarios.Container) string { return c.Name })
}

// addToPods gives the next Pods sidecars for the users as they are known now, or says why it can't.
func (s *sidecars) addToPods(ctx context.Context) (why string) {
	spec := s.pods.Pod().Spec
	set, err := s.agent.For(ctx, spec, s.containerNames(), s.users)
	if err != nil {
		return err.Error()
	}
	s.inPod = copies.Sidecars{Containers: set.Containers, Relayed: s.relayed}
	s.logs.SetSidecars(set.Of)
	if len(set.PullSecrets) > 0 {
		own := spec.ImagePullSecrets
		if len(own) == 0 && s.live != nil { // only a Pod without any gets those of its ServiceAccount
			own = s.live.Spec.ImagePullSecrets
		}
		more := slices.DeleteFunc(set.PullSecrets, func(secret core.LocalObjectReference) bool { return slices.Contains(own, secret) })
		s.inPod.PullSecrets = slices.Concat(own, more)
	}
	s.pods.SetSidecars(s.inPod)
	return s.pods.SidecarsRefused(ctx)
}

// sidecarWatch adds the metrics API, as a cross-check.
type sidecarWatch struct {
	*sidecar.Watch
	metrics *kubelets.Watch
}

func (s *sidecars) Watch(targets func() []observer.Target) runner.Watching {
	metrics := kubelets.Reading{Metrics: askMetrics(s.agent.Client, s.agent.Namespace)}
	return sidecarWatch{s.logs.Watch(targets), kubelets.Start(metrics, targets)}
}

func (w sidecarWatch) Series() []observer.Series {
	return withMetrics(w.Watch.Series(), w.metrics.Series())
}

func (w sidecarWatch) Stop(ctx context.Context) []observer.Series {
	all := w.Watch.Stop(ctx)
	now, cancel := context.WithCancel(ctx)
	cancel() // a cross-check is not waited for
	return withMetrics(all, w.metrics.Stop(now))
}

func withMetrics(all, metrics []observer.Series) []observer.Series {
	all = slices.Clone(all)
	for i, m := range metrics {
		if i < len(all) && all[i].Pod.UID == m.Pod.UID {
			all[i].Metrics, all[i].Notes = m.Metrics, m.Notes
		}
	}
	return all
}

func (s *sidecars) awaitReady(ctx context.Context) (time.Duration, bool, error) {
	waiting, end := context.WithCancelCause(ctx)
	var looking sync.WaitGroup
	looking.Go(func() {
		for sleep.For(waiting, time.Second) {
			if why := s.pods.SidecarTrouble(); why != "" {
				end(&sidecar.Unreadable{Why: why})
			}
		}
	})
	startup, ready, err := s.pods.AwaitReady(waiting)
	if ready && err == nil {
		err = s.logs.AwaitReadable(waiting, s.neverEnded)
		s.harmless = s.harmless || s.crashed() == "" // without a probe, it may have been Ready for a moment
		s.worked = s.worked || err == nil && len(s.pods.Exits()) == 0
	} else if err == nil { // only counters tell why it is not Ready
		err = s.logs.Denied(s.targets())
	}
	end(nil)
	looking.Wait()
	if broken, ok := errors.AsType[*sidecar.Unreadable](context.Cause(waiting)); ok {
		err = broken
	}
	return startup, ready && err == nil, err
}

func (s *sidecars) targets() []observer.Target { return workload.Targets(s.pods.Instances()) }

// neverEnded are the targets whose containers have not ended in this trial.
func (s *sidecars) neverEnded() []observer.Target {
	all := s.targets()
	for _, e := range s.pods.Exits() {
		all = slices.DeleteFunc(all, func(t observer.Target) bool { return t.Container == e.Container && t.Replica == e.Replica })
	}
	return all
}

func (s *sidecars) watchPeers(context.Context, string, string) func(from, to time.Time) []trial.Peer {
	targets, ready := s.targets(), time.Now()
	if len(targets) == 0 {
		return nil
	}
	return func(from, to time.Time) []trial.Peer { return s.logs.Peers(targets[0], ready, from, to) }
}
