package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/sidecar"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/observer"
	kubelets "github.com/plimsoll/plimsoll/observer/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// sidecars read the counters from inside the copy's Pods. Only a running Pod proves that they can, so each trial checks it before its load.
type sidecars struct {
	agent agent.Sidecars
	logs  sidecar.Logs
	// live is a Pod of the original, or nil. users are those of the containers.
	live  *core.Pod
	users map[string]sidecar.User
	inPod kube.Sidecars
	// stale: the Pods that run have other sidecars, or broken ones.
	stale bool
	// harmless: the service has started beside them, or failed without them too.
	harmless bool
	// worked: they have read a Pod.
	worked bool
	// learned is how often the users were corrected; failed, how many trials in a row they spoiled.
	learned, failed int
}

// addSidecars gives the copy its sidecars, or chooses another source of counters. It changes nothing in the cluster.
func (r *Run) addSidecars(ctx context.Context) error {
	if r.counters != fromSidecar {
		return nil
	}
	s, spec, namespace := &r.sidecars, r.copy.Pod().Spec, r.workload.Target().Namespace
	s.agent = agent.Sidecars{Client: r.client, Namespace: namespace, Image: r.image(), Template: r.template}
	s.logs.Follow, s.live, s.users = s.agent.Follow, r.copy.LivePod(ctx), map[string]sidecar.User{}
	for _, name := range r.containerNames() {
		uid, gid := kubernetes.UserOf(spec, s.live, name)
		s.users[name] = sidecar.User{UID: uid, GID: gid}
	}
	why := kubernetes.Unwatchable(spec, r.containerNames())
	switch {
	case why != "":
	case r.copy.SharesPodLimit(r.Trials.Search || r.Trials.Stretch): // capacity and envelope raise limits too
		why = "the containers share a limit of the whole Pod (spec.resources), whose cgroup it can't see"
	case !s.agent.MayFollow(ctx):
		why = "you may not read the logs of Pods (get pods/log)"
	default:
		why = r.placeSidecars(ctx)
	}
	if why != "" {
		r.copy.SetSidecars(kube.Sidecars{})
		return r.withoutSidecar(ctx, namespace, why)
	}
	r.copy.ReserveForSidecars(agent.ReaderLimits())
	return nil
}

func (r *Run) containerNames() (names []string) {
	for _, c := range r.File().Workload.Containers {
		names = append(names, c.Name)
	}
	return names
}

// placeSidecars gives the next Pods sidecars for the users as they are known now, or says why it can't.
func (r *Run) placeSidecars(ctx context.Context) (why string) {
	s, spec := &r.sidecars, r.copy.Pod().Spec
	set, err := s.agent.For(ctx, spec, r.containerNames(), s.users)
	if err != nil {
		return err.Error()
	}
	s.inPod, s.logs.SidecarOf = kube.Sidecars{Containers: set.Containers}, func(container string) string { return set.Of[container] }
	if len(set.PullSecrets) > 0 {
		own := spec.ImagePullSecrets
		if len(own) == 0 && s.live != nil { // only a Pod without any gets those of its ServiceAccount
			own = s.live.Spec.ImagePullSecrets
		}
		more := slices.DeleteFunc(set.PullSecrets, func(secret core.LocalObjectReference) bool { return slices.Contains(own, secret) })
		s.inPod.PullSecrets = slices.Concat(own, more)
	}
	r.copy.SetSidecars(s.inPod)
	return r.copy.SidecarsRefused(ctx)
}

// sidecarWatch adds the metrics API, as a cross-check.
type sidecarWatch struct {
	*sidecar.Watch
	metrics *kubelets.Watch
}

func (r *Run) watchSidecars(targets func() []observer.Target) runner.Watching {
	metrics := kubelets.Reading{Metrics: askMetrics(r.client, r.workload.Target().Namespace)}
	return sidecarWatch{r.sidecars.logs.Watch(targets), kubelets.Start(metrics, targets)}
}

func (w sidecarWatch) Stop(ctx context.Context) []observer.Series {
	all := slices.Clone(w.Watch.Stop(ctx))
	now, cancel := context.WithCancel(ctx)
	cancel() // a cross-check is not waited for
	for i, m := range w.metrics.Stop(now) {
		if i < len(all) && all[i].Pod.UID == m.Pod.UID {
			all[i].Metrics, all[i].Notes = m.Metrics, m.Notes
		}
	}
	return all
}

// underTest is the workload as the runner sees it: with sidecars, it is Ready only once they read it.
type underTest struct {
	*kube.Kube
	run *Run
}

func (u underTest) Apply(ctx context.Context, settings trial.Settings, fresh bool) (bool, error) {
	s := &u.run.sidecars
	fresh, s.stale = fresh || s.stale, false
	return u.Kube.Apply(ctx, settings, fresh)
}

// AwaitReady returns a *sidecar.Unreadable if the sidecars fail.
func (u underTest) AwaitReady(ctx context.Context) (time.Duration, bool, error) {
	r := u.run
	if r.counters != fromSidecar {
		return u.Kube.AwaitReady(ctx)
	}
	waiting, end := context.WithCancelCause(ctx)
	var looking sync.WaitGroup
	looking.Go(func() {
		for next := time.Tick(time.Second); waiting.Err() == nil; {
			select {
			case <-waiting.Done():
			case <-next:
				if why := r.copy.SidecarTrouble(); why != "" {
					end(&sidecar.Unreadable{Why: why})
				}
			}
		}
	})
	startup, ready, err := u.Kube.AwaitReady(waiting)
	if ready && err == nil {
		err = r.sidecars.logs.AwaitReadable(waiting, r.neverEnded)
		r.sidecars.harmless = r.sidecars.harmless || r.crashed() == "" // without a probe, it may have been Ready for a moment
		r.sidecars.worked = r.sidecars.worked || err == nil && len(r.workload.Exits()) == 0
	} else if err == nil { // only counters tell why it is not Ready
		err = r.sidecars.logs.Denied(r.targets())
	}
	end(nil)
	looking.Wait()
	if broken, ok := errors.AsType[*sidecar.Unreadable](context.Cause(waiting)); ok {
		err = broken
	}
	return startup, ready && err == nil, err
}

func (r *Run) targets() (all []observer.Target) {
	for _, i := range r.workload.Instances() {
		all = append(all, i.Target)
	}
	return all
}

// neverEnded are the targets whose containers have not ended in this trial.
func (r *Run) neverEnded() []observer.Target {
	all := r.targets()
	for _, e := range r.workload.Exits() {
		all = slices.DeleteFunc(all, func(t observer.Target) bool { return t.Container == e.Container && t.Replica == e.Replica })
	}
	return all
}

const (
	// mostLearned corrections of the users: a container may start as one user and go on as another.
	mostLearned = 2
	// mostFailed trials in a row end the use of sidecars that have worked before.
	mostFailed = 2
)

// runWithSidecars runs the step again if the sidecars were in its way: with others, or with another source of counters.
func (r *Run) runWithSidecars(ctx context.Context, step trial.Step) (trial.Observation, error) {
	s := &r.sidecars
	for r.counters == fromSidecar {
		o, err := r.runUnderAlarms(ctx, step)
		unreadable, _ := errors.AsType[*sidecar.Unreadable](err)
		why := ""
		switch {
		case ctx.Err() != nil:
			return o, err
		case unreadable != nil:
			why = r.mendSidecars(ctx, unreadable)
		case !s.harmless && r.crashed() != "":
			if why = r.startsOnlyAlone(ctx, step); why == "" {
				return o, err
			}
		case err == nil && r.copy.SidecarTrouble() != "":
			why = r.mendSidecars(ctx, &sidecar.Unreadable{Why: r.copy.SidecarTrouble()})
		default:
			s.failed, s.stale = 0, o.Has(trial.CountersMissing) // new Pods show whether the sidecars still work
			return o, err
		}
		if s.stale = true; why != "" {
			if err := r.dropSidecars(ctx, why); err != nil {
				return trial.Observation{}, err
			}
		}
		if err := r.copy.Exposed(ctx); err != nil { // as before each trial
			return trial.Observation{}, err
		}
	}
	return r.runUnderAlarms(ctx, step)
}

// mendSidecars prepares another try, or says why there is none.
func (r *Run) mendSidecars(ctx context.Context, u *sidecar.Unreadable) (why string) {
	s := &r.sidecars
	if len(u.Users) > 0 && s.learned < mostLearned {
		s.learned++
		maps.Copy(s.users, u.Users)
		r.Tell.Notice(fmt.Sprintf("the copy starts again, with a sidecar of the right user (%s)", u.Why))
		return r.placeSidecars(ctx)
	}
	if s.failed++; s.worked && s.failed < mostFailed {
		r.Tell.Notice("the trial begins again, because the sidecar failed: " + u.Why)
		return ""
	}
	return u.Why
}

// codeKilled is SIGKILL, which may be an OOM kill.
const codeKilled = 137

// crashed says how a container ended by itself; "" if none did.
func (r *Run) crashed() string {
	for _, e := range r.workload.Exits() {
		if (e.Reason == observer.ExitedError || e.Reason == observer.Completed) && e.Code != codeKilled {
			return fmt.Sprintf("container %s ends with exit code %d", e.Container, e.Code)
		}
	}
	return ""
}

// startsOnlyAlone tries the settings of a failed start without sidecars: beside them, no container is PID 1. It says why they have to go;
// "" if they were not the cause.
func (r *Run) startsOnlyAlone(ctx context.Context, step trial.Step) (why string) {
	s, crashed := &r.sidecars, r.crashed()
	r.Tell.Notice(crashed + "; the copy starts once without the sidecar, to see whether that is the cause")
	r.copy.SetSidecars(kube.Sidecars{})
	defer r.copy.SetSidecars(s.inPod)
	s.harmless, s.stale = true, true
	if _, err := r.workload.Apply(ctx, step.Settings, true); err != nil {
		return ""
	}
	if _, ready, _ := r.workload.AwaitReady(ctx); !ready || r.crashed() != "" {
		return ""
	}
	return crashed + " beside it, and starts without it: its image may need to be PID 1"
}

// dropSidecars changes to another source of counters in the middle of a run, and tries it on the live Pods.
func (r *Run) dropSidecars(ctx context.Context, why string) error {
	r.copy.SetSidecars(kube.Sidecars{})
	r.sidecars.logs.Close()
	if err := r.withoutSidecar(ctx, r.workload.Target().Namespace, why); err != nil {
		return err
	}
	if err := r.openCounters(); err != nil {
		return err
	}
	live, err := r.workload.Live(ctx)
	if err != nil {
		return err
	}
	return runner.Rehearsal{Instances: live, Watch: r.watchCounters, FallBack: r.countersFallBack, Say: func(string) {}}.Run(ctx)
}
