package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// jobPoll is how often the Job's Pod is read. It does not limit the precision of durations, which the sidecar measures.
const jobPoll = time.Second / 2

// errNoCPU means that the Job's Pod has not started because no node has room for its CPU request.
var errNoCPU = errors.New("no node has room for its CPU request")

// Start creates the Job with these settings, and waits until it has ended or has run for longest. If no node has room
// for the CPU request, it starts again with a lower one. The caller adds the samples to the result, and then calls
// Remove.
func (k *JobCopy) Start(
	ctx context.Context, settings trial.Settings, longest time.Duration,
) (run workload.JobRun, err error) {
	if err := k.Patiently(ctx, func(ctx context.Context) error { return k.createJob(ctx, settings) }); err != nil {
		return run, err
	}
	if run, err = k.awaitEnd(ctx, longest); !errors.Is(err, errNoCPU) {
		return run, err
	}
	k.lacksCPU = true
	k.Say(fmt.Sprintf("%s: %v, so it asks for %v from now on; its limits are those under test",
		k.Target(), err, reducedCPURequest))
	if err := k.Remove(ctx); err != nil {
		return run, err
	}
	return k.Start(ctx, settings, longest)
}

// createJob creates the Job of one trial, with these settings and Plimsoll's sidecars. It fails if a live Service would
// select the Job's Pod.
func (k *JobCopy) createJob(ctx context.Context, settings trial.Settings) error {
	k.TrialSettings = k.AdmittedSettings(ctx, k.FitSettings(settings))
	k.manifest.SetOwnerReferences(k.Owner())
	e := objects.NewEdit(k.manifest.Object)
	err := errors.Join(
		k.Exposed(ctx),
		kube.WriteTrialSettings(e, k.Pod().Spec, k.File().Workload.Containers, k.TrialSettings),
		k.writeSidecars(e),
		k.writePins(e),
	)
	for key, value := range k.UndisturbedAnnotations() {
		err = errors.Join(err, e.Put(objects.Path{"spec", "template", "metadata", "annotations", key}, value, 0))
	}
	if err != nil {
		return err
	}
	k.CopyUID = ""
	made, err := k.Store().Create(ctx, objects.Of(e.Object), deployed.IsCopy)
	if err != nil {
		return fmt.Errorf("create %s: %w", k.Target(), err)
	}
	k.CopyUID = made.GetUID()
	return nil
}

// Remove deletes the Job of the last trial and waits until its Pod is gone, so that two trials never overlap.
func (k *JobCopy) Remove(ctx context.Context) error {
	k.pod.Store(nil)
	return k.Patiently(ctx, func(ctx context.Context) error {
		_, err := k.DeleteCopy(ctx)
		return err
	})
}

// awaitEnd polls the Job's Pod until its work has ended, a container has failed, the Pod was evicted or deleted, or it
// has run for longest. It returns how the run went.
func (k *JobCopy) awaitEnd(ctx context.Context, longest time.Duration) (run workload.JobRun, err error) {
	run.Start = time.Now()
	created := run.Start
	started := false
	for sleep.For(ctx, jobPoll) {
		pods, err := k.ListPods(ctx, batch.ControllerUidLabel+"="+string(k.CopyUID))
		if err != nil {
			return run, err
		}
		if why := k.whyPodIsGone(pods); why != "" {
			doubts := []trial.Doubt{{Kind: trial.NodeDisturbed, Text: why}}
			return workload.JobRun{Start: run.Start, Stopped: true, Doubts: doubts}, nil
		}
		if err := cmp.Or(k.checkImages(pods), k.checkStart(ctx, pods, time.Since(created))); err != nil {
			return run, err
		}
		if len(pods) == 0 {
			continue
		}
		k.pod.Store(pods[0])
		if !started && pods[0].Status.Phase != core.PodPending {
			run.Start = time.Now()
			started = true
		}
		run.Exits = k.failuresOf(pods[0])
		run.Doubts = k.ReadBack(pods)
		ended := k.Ended()
		works := func(c scenarios.Container) bool { _, done := ended[c.Name]; return !done && !c.Sidecar }
		switch {
		// A container of copy_patch may never end.
		case len(run.Exits) > 0 || !slices.ContainsFunc(k.File().Workload.Containers, works):
			for _, took := range ended {
				run.Took = max(run.Took, took)
			}
			return run, nil
		case pods[0].Status.Phase == core.PodFailed:
			reason := kubernetes.Reason(pods[0].Status.Reason, pods[0].Status.Message)
			return run, fmt.Errorf("%s can't run: %s", k.Target(), reason)
		case started && time.Since(run.Start) > longest+kube.WaitToldAfter: // the status lags behind the containers
			run.Took = longest
			run.Stopped = true
			return run, nil
		}
	}
	return run, ctx.Err()
}

// whyPodIsGone returns a message if the Job's Pod was evicted or deleted, and else "".
func (k *JobCopy) whyPodIsGone(pods []*core.Pod) string {
	switch {
	case len(pods) > 0 && kubernetes.Disruption(pods[0]) != "":
		return "its Pod was evicted: " + kubernetes.Disruption(pods[0])
	case len(pods) > 0 && pods[0].DeletionTimestamp != nil, len(pods) == 0 && k.pod.Load() != nil:
		return "somebody deleted its Pod"
	}
	return ""
}

// checkStart returns an error that says why the Job will not start, given that the caller has already waited for the
// duration waited. It returns nil if the Job runs, or may still start.
func (k *JobCopy) checkStart(ctx context.Context, pods []*core.Pod, waited time.Duration) error {
	why, hard := kube.WhyPodsCannotRun(pods)
	switch {
	case len(pods) == 0 && waited > kube.RefusalCountsAfter:
		why = "the cluster has made no Pod for it"
		only := meta.ListOptions{FieldSelector: "reason=FailedCreate,involvedObject.uid=" + string(k.CopyUID)}
		events, err := k.Client().Typed.CoreV1().Events(k.Target().Namespace).List(ctx, only)
		if err == nil && len(events.Items) > 0 {
			why = events.Items[0].Message
			hard = true
		}
	case len(pods) == 0, pods[0].Status.Phase != core.PodPending, waited < kube.WaitToldAfter:
		return nil
	case k.giveUpForCPU(pods, why, errNoCPU) != nil:
		return errNoCPU
	case sidecarTrouble(pods) != "":
		return fmt.Errorf("plimsoll's sidecar in %s fails; check --image and --pod-template: %s",
			k.Target(), sidecarTrouble(pods))
	case why == "" && waited < k.File().Tuning.MaxTime && isInitializing(pods[0]):
		return nil
	}
	if (hard && waited > kube.RefusalCountsAfter) || waited > kube.ScheduledWithin {
		return fmt.Errorf("%s does not start: %s",
			k.Target(), cmp.Or(why, "it waits for an image, a volume or an init container"))
	}
	return nil
}

// isInitializing reports whether a container of the Pod has started. In a pending Pod, that means that the Job's init
// containers are at work.
func isInitializing(p *core.Pod) bool {
	return slices.ContainsFunc(kubernetes.ContainerStatuses(p), func(s core.ContainerStatus) bool {
		return s.State.Waiting == nil
	})
}

// failuresOf returns the containers of the Pod that were OOM-killed or ended with an error. The exit code of a native
// sidecar counts only if the sidecar was restarted, because the kubelet itself ends sidecars after the work.
func (k *JobCopy) failuresOf(p *core.Pod) (all []workload.Exit) {
	for _, s := range kubernetes.ContainerStatuses(p) {
		end := cmp.Or(s.LastTerminationState.Terminated, s.State.Terminated)
		c, _ := deployed.FindContainer(p.Spec, s.Name)
		switch {
		case end == nil:
		case end.Reason == string(workload.OOMKilled):
			all = append(all, workload.Exit{Container: s.Name, Reason: workload.OOMKilled, Code: int(end.ExitCode)})
		case end.ExitCode != 0 && (!kubernetes.IsSidecar(c) || s.RestartCount > 0):
			lines := k.Quote(end.Message)
			all = append(all, workload.Exit{Container: s.Name, Reason: workload.ExitedError, Code: int(end.ExitCode),
				Output: lines[max(len(lines)-20, 0):]})
		}
	}
	return all
}

// Ended returns how long each container ran that has ended and is no sidecar, in whole seconds. The time is 0 for a
// container that could not start.
func (k *JobCopy) Ended() map[string]time.Duration {
	all := map[string]time.Duration{}
	p := cmp.Or(k.pod.Load(), &core.Pod{})
	for _, c := range k.File().Workload.Containers {
		if end := deployed.ContainerStatus(p, c.Name).State.Terminated; end != nil && !c.Sidecar {
			if all[c.Name] = 0; end.StartedAt.Unix() > 0 { // else it could not start
				all[c.Name] = end.FinishedAt.Sub(end.StartedAt.Time)
			}
		}
	}
	return all
}

// Targets returns the containers of the running Pod, or none between trials. It is safe to call from any goroutine.
func (k *JobCopy) Targets() (all []observer.Target) {
	if p := k.pod.Load(); p != nil {
		for _, c := range k.File().Workload.Containers {
			all = append(all, k.InstanceOf(0, p, c.Name).Target)
		}
	}
	return all
}
