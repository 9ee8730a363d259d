package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// jobPoll does not limit the precision of a duration, which the sidecar measures.
const jobPoll = time.Second / 2

// errNoCPU is about a Pod that has not started.
var errNoCPU = errors.New("no node has room for its CPU request")

// Start creates the Job, and waits until it has ended or run for longest. The caller adds the samples, and then calls Remove.
func (k *JobCopy) Start(ctx context.Context, settings trial.Settings, longest time.Duration) (run workload.JobRun, err error) {
	if err := k.patiently(ctx, func(ctx context.Context) error { return k.createJob(ctx, settings) }); err != nil {
		return run, err
	}
	if run, err = k.awaitEnd(ctx, longest); !errors.Is(err, errNoCPU) {
		return run, err
	}
	k.cramped = true
	k.say(fmt.Sprintf("%s: %v, so it asks for %v from now on; its limits are those under test", k.target, err, crampedCPU))
	if err := k.Remove(ctx); err != nil {
		return run, err
	}
	return k.Start(ctx, settings, longest)
}

func (k *JobCopy) createJob(ctx context.Context, settings trial.Settings) error {
	k.settings = k.admitted(ctx, k.fitting(settings))
	k.manifest.SetOwnerReferences(k.Owner())
	e := objects.NewEdit(k.manifest.Object)
	err := errors.Join(k.Exposed(ctx), write(&record{}, e, k.Pod().Spec, k.file.Workload.Containers, k.settings), k.writeSidecars(e))
	for key, value := range k.undisturbed {
		err = errors.Join(err, e.Put(objects.Path{"spec", "template", "metadata", "annotations", key}, value, 0))
	}
	if err != nil {
		return err
	}
	k.made = ""
	made, err := k.objects.Create(ctx, objects.Of(e.Object), isCopy)
	if err != nil {
		return fmt.Errorf("create %s: %w", k.target, err)
	}
	k.made = made.GetUID()
	return nil
}

// Remove deletes the Job of the last run and waits for its Pod, so that two runs never overlap.
func (k *JobCopy) Remove(ctx context.Context) error {
	k.pod.Store(nil)
	return k.patiently(ctx, func(ctx context.Context) error {
		_, err := k.deleteCopy(ctx)
		return err
	})
}

func (k *JobCopy) awaitEnd(ctx context.Context, longest time.Duration) (run workload.JobRun, err error) {
	run.Start = time.Now()
	for created, started := run.Start, false; (scene{}).wait(ctx, jobPoll) == nil; {
		pods, err := k.podsOf(ctx, batch.ControllerUidLabel+"="+string(k.made))
		if err != nil {
			return run, err
		}
		if why := k.takenAway(pods); why != "" {
			return workload.JobRun{Start: run.Start, Stopped: true, Doubts: []trial.Doubt{{Kind: trial.NodeDisturbed, Text: why}}}, nil
		}
		if err := k.stuck(ctx, pods, time.Since(created)); err != nil {
			return run, err
		}
		if len(pods) == 0 {
			continue
		}
		k.pod.Store(pods[0])
		if !started && pods[0].Status.Phase != core.PodPending {
			run.Start, started = time.Now(), true
		}
		run.Exits, run.Doubts = failuresOf(pods[0]), k.readBack(pods)
		ended := k.Ended()
		works := func(c scenarios.Container) bool { _, done := ended[c.Name]; return !done && !c.Sidecar }
		switch {
		case len(run.Exits) > 0 || !slices.ContainsFunc(k.file.Workload.Containers, works): // a container of copy_patch may never end
			for _, took := range ended {
				run.Took = max(run.Took, took)
			}
			return run, nil
		case pods[0].Status.Phase == core.PodFailed:
			return run, fmt.Errorf("%s can't run: %s", k.target, kubernetes.Reason(pods[0].Status.Reason, pods[0].Status.Message))
		case started && time.Since(run.Start) > longest+waitToldAfter: // the status lags behind the containers
			run.Took, run.Stopped = longest, true
			return run, nil
		}
	}
	return run, ctx.Err()
}

// takenAway says why the Pod was evicted or deleted; "" if it was not.
func (k *JobCopy) takenAway(pods []*core.Pod) string {
	switch {
	case len(pods) > 0 && kubernetes.Disruption(pods[0]) != "":
		return "its Pod was evicted: " + kubernetes.Disruption(pods[0])
	case len(pods) > 0 && pods[0].DeletionTimestamp != nil, len(pods) == 0 && k.pod.Load() != nil:
		return "somebody deleted its Pod"
	}
	return ""
}

// stuck says why the Job will not start; nil if it runs, or still may.
func (k *JobCopy) stuck(ctx context.Context, pods []*core.Pod, waited time.Duration) error {
	why, hard := refused(pods)
	switch {
	case len(pods) == 0 && waited > refusalCountsAfter:
		why = "the cluster has made no Pod for it"
		only := meta.ListOptions{FieldSelector: "reason=FailedCreate,involvedObject.uid=" + string(k.made)}
		if events, err := k.client.Typed.CoreV1().Events(k.target.Namespace).List(ctx, only); err == nil && len(events.Items) > 0 {
			why, hard = events.Items[0].Message, true
		}
	case len(pods) == 0, pods[0].Status.Phase != core.PodPending, waited < waitToldAfter:
		return nil
	case k.giveUp(pods, why, errNoCPU) != nil:
		return errNoCPU
	case sidecarTrouble(pods) != "":
		return fmt.Errorf("plimsoll's sidecar in %s fails; check --image and --pod-template: %s", k.target, sidecarTrouble(pods))
	case why == "" && waited < k.file.Tuning.MaxTime && initializes(pods[0]):
		return nil
	}
	if hard && waited > refusalCountsAfter || waited > scheduledWithin {
		return fmt.Errorf("%s does not start: %s", k.target, cmp.Or(why, "it waits for an image, a volume or an init container"))
	}
	return nil
}

// initializes is true once an init container of the Job itself has started.
func initializes(p *core.Pod) bool {
	return slices.ContainsFunc(kubernetes.ContainerStatuses(p), func(s core.ContainerStatus) bool { return s.State.Waiting == nil })
}

// failuresOf leaves out how the kubelet ends the Job's own sidecars after the work.
func failuresOf(p *core.Pod) (all []workload.Exit) {
	for _, s := range kubernetes.ContainerStatuses(p) {
		end := cmp.Or(s.LastTerminationState.Terminated, s.State.Terminated)
		c, _ := containerOf(p.Spec, s.Name)
		switch {
		case end == nil:
		case end.Reason == string(workload.OOMKilled):
			all = append(all, workload.Exit{Container: s.Name, Reason: workload.OOMKilled, Code: int(end.ExitCode)})
		case end.ExitCode != 0 && (!kubernetes.IsSidecar(c) || s.RestartCount > 0):
			lines := strings.Split(strings.TrimSpace(end.Message), "\n")
			all = append(all, workload.Exit{Container: s.Name, Reason: workload.ExitedError, Code: int(end.ExitCode),
				Output: lines[max(len(lines)-20, 0):]})
		}
	}
	return all
}

// Ended has the whole seconds that each container ran for, if it has ended and is no sidecar.
func (k *JobCopy) Ended() map[string]time.Duration {
	all, p := map[string]time.Duration{}, cmp.Or(k.pod.Load(), &core.Pod{})
	for _, c := range k.file.Workload.Containers {
		if end := statusOf(p, c.Name).State.Terminated; end != nil && !c.Sidecar {
			if all[c.Name] = 0; end.StartedAt.Unix() > 0 { // else it could not start
				all[c.Name] = end.FinishedAt.Sub(end.StartedAt.Time)
			}
		}
	}
	return all
}

// Targets are the containers of the running Pod. Any goroutine may ask.
func (k *JobCopy) Targets() (all []observer.Target) {
	if p := k.pod.Load(); p != nil {
		for _, c := range k.file.Workload.Containers {
			all = append(all, k.running(0, p, c.Name).Target)
		}
	}
	return all
}
