package copies

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// leastThrowawayStart is the time that a throwaway Pod gets to pull its image and become Ready, unless
	// workload.startup is longer.
	leastThrowawayStart = 5 * time.Minute
	// mostCrashes of a throwaway Pod end the wait for it.
	mostCrashes = 3
	// callerStart is how long the copy is held back for a Pod whose settings name the copy.
	callerStart = 2 * time.Minute
	// slowJob is the time after which the user learns that the fence may be what holds a Job up.
	slowJob = 30 * time.Second
	// notReadyYet is the value of throwaway.restarts for a workload that is awaited after the copy.
	notReadyYet = -1
	// throwawayPoll is the pause between two looks at the throwaway Pods.
	throwawayPoll = time.Second / 2
)

// Begin creates the copy, without Pods so far. It then starts the workloads that the test brings along, and runs the
// Jobs. Call Reserve first.
func (k *Copy) Begin(ctx context.Context) error {
	if err := k.Kube.Begin(ctx); err != nil || len(k.throwaways) == 0 {
		return err
	}
	return k.Explained(k.startThrowaways(ctx))
}

// startThrowaways creates the twins first, so that no Pod ever starts with the address of a live Service. Before the
// Jobs it waits only for the workloads that have a Service, because a worker may need the Jobs' work to become Ready.
func (k *Copy) startThrowaways(ctx context.Context) error {
	workloads := slices.DeleteFunc(slices.Clone(k.throwaways), (*throwaway).isJob)
	err := k.Patiently(ctx, func(ctx context.Context) error {
		if err := k.createTwins(ctx); err != nil {
			return err
		}
		if err := k.link(ctx, k.twins, deployed.TheCopy); err != nil {
			return err
		}
		return k.createThrowaways(ctx, workloads)
	})
	if err != nil {
		return err
	}
	served := slices.DeleteFunc(slices.Clone(workloads), func(t *throwaway) bool { return len(k.twinsOf(t)) == 0 })
	if err := k.awaitThrowaways(ctx, served, true); err != nil {
		return err
	}
	for _, job := range slices.DeleteFunc(slices.Clone(k.throwaways[len(workloads):]), k.runsAfterCopy) {
		if err := k.runJob(ctx, job); err != nil {
			return err
		}
	}
	others := slices.DeleteFunc(workloads, func(t *throwaway) bool { return slices.Contains(served, t) })
	return k.awaitThrowaways(ctx, others, true)
}

// admitThrowaways creates all that the test brings along in a dry run, and returns the cluster's refusal if there is
// one.
func (k *Copy) admitThrowaways(ctx context.Context) error {
	if err := k.createTwins(ctx, meta.DryRunAll); err != nil {
		return err
	}
	return k.createThrowaways(ctx, k.throwaways, meta.DryRunAll)
}

func (k *Copy) createTwins(ctx context.Context, dryRun ...string) error {
	for _, t := range k.twins {
		if err := k.createTwin(ctx, t, dryRun...); err != nil {
			return err
		}
	}
	return nil
}

// createThrowaways creates a Pod or a Job for each, with the addresses of the twins. In a dry run the twins have none.
func (k *Copy) createThrowaways(ctx context.Context, all []*throwaway, dryRun ...string) error {
	for _, t := range all {
		linked := objects.NewEdit(t.manifest.Object)
		if len(dryRun) == 0 {
			template, _ := t.manifest.Template() // it was valid before
			if err := writeLinks(linked, template, t.settings, k.twins, t.index); err != nil {
				return err
			}
		}
		resource := core.SchemeGroupVersion.WithResource("pods")
		if t.isJob() {
			resource = deployed.Job.Resource
		}
		store := objects.StoreOf(k.Client(), resource, k.Target().Namespace)
		if _, err := store.Create(ctx, k.throwawayObject(t, objects.Of(linked.Object)), isOurs, dryRun...); err != nil {
			return fmt.Errorf("--with: create a throwaway copy of %s: %w", t.Name, err)
		}
	}
	return nil
}

// awaitThrowaways waits until the Pods of these workloads are Ready, and their twins can be expected to reach them.
// Before the copy, it leaves a Pod to finishThrowaways if the Pod does not start and may need the copy.
func (k *Copy) awaitThrowaways(ctx context.Context, workloads []*throwaway, beforeCopy bool) error {
	began := time.Now()
	patience := max(k.File().Workload.Startup, leastThrowawayStart)
	var routed time.Time
	for _, t := range workloads {
		k.Say("starting a throwaway " + t.Name)
		addressed := false
		var earlier int32 // crashes from the time without the copy do not count
		canBeLeft := beforeCopy && k.mayStartLate(t)
		waitsForCopy := k.hosts.CallOfCopy(t.settings) == deployed.ByClient
		err := poll(ctx, func() (bool, error) {
			pod, err := k.throwawayPod(ctx, t)
			if err != nil {
				return false, err
			}
			if !addressed && pod.Status.PodIP != "" {
				addressed = true
				routed = time.Now().Add(routedWithin)
			}
			if t.restarts == notReadyYet {
				earlier = kubernetes.Restarts(pod)
			}
			t.restarts = kubernetes.Restarts(pod)
			switch {
			case !deployed.ReadySince(pod).IsZero():
				return true, nil
			case canBeLeft && (waitsForCopy || t.restarts >= mostCrashes || time.Since(began) > callerStart):
				t.restarts = notReadyYet
				return true, nil
			case t.restarts-earlier >= mostCrashes || isStuck(pod):
				return false, k.failure(ctx, t, pod, "does not start")
			case time.Since(began) > patience:
				return false, k.failure(ctx, t, pod, fmt.Sprintf("is not Ready after %v; workload.startup can "+
					"allow more", patience))
			}
			return false, nil
		})
		if err != nil {
			return err
		}
		if t.restarts == notReadyYet {
			k.Say(t.Name + " is not Ready yet, and may need the copy, so the copy starts first")
			continue
		}
		k.Say(fmt.Sprintf("✓ %s is Ready after %v", t.Name, time.Since(began).Round(time.Second)))
	}
	sleep.For(ctx, time.Until(routed)) // the next call to the cluster reports an interruption
	return nil
}

// runJob runs the Job to its end. The error of a failed Job has its log.
func (k *Copy) runJob(ctx context.Context, t *throwaway) error {
	k.Say("running " + t.Name)
	began := time.Now()
	create := func(ctx context.Context) error { return k.createThrowaways(ctx, []*throwaway{t}) }
	if err := k.Patiently(ctx, create); err != nil {
		return err
	}
	var newest *core.Pod // the Job's controller deletes a running Pod at the deadline
	mayBeBlocked := k.fence != nil
	err := poll(ctx, func() (bool, error) {
		if mayBeBlocked && time.Since(began) > slowJob {
			mayBeBlocked = false
			k.Say(t.Name + " is still running. If it waits for something outside the test, the fence keeps it " +
				"from that, and --allow shared lifts the fence")
		}
		job, err := kubernetes.Get(ctx, k.Client().Typed.BatchV1().Jobs(k.Target().Namespace).Get, t.manifest.GetName())
		if err != nil {
			return false, err
		}
		pods, err := k.ListPods(ctx, deployed.CopyLabel+"="+job.Name)
		if err != nil {
			return false, err
		}
		if len(pods) > 0 {
			byAge := func(a, b *core.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) }
			newest = slices.MaxFunc(pods, byAge)
		}
		for _, c := range job.Status.Conditions {
			switch {
			case c.Status != core.ConditionTrue:
			case c.Type == batch.JobComplete || c.Type == batch.JobSuccessCriteriaMet:
				return true, nil
			case c.Type == batch.JobFailed || c.Type == batch.JobFailureTarget:
				return false, k.failure(ctx, t, newest, "failed ("+c.Reason+")")
			}
		}
		if (newest != nil && isStuck(newest)) || (newest == nil && time.Since(began) > time.Minute) {
			return false, k.failure(ctx, t, newest, "does not start")
		}
		return false, nil
	})
	if err == nil {
		k.Say(fmt.Sprintf("✓ %s is complete after %v", t.Name, time.Since(began).Round(time.Second)))
	}
	return err
}

// CheckThrowaways returns an error if a throwaway Pod has gone or has restarted since the copy was allowed to start.
// The copy's errors are then not its own, and the work of the Jobs may be lost.
func (k *Copy) CheckThrowaways(ctx context.Context) error {
	for _, t := range slices.DeleteFunc(slices.Clone(k.throwaways), (*throwaway).isJob) {
		pod, err := k.throwawayPod(ctx, t)
		if err != nil {
			return err
		}
		if (t.restarts != notReadyYet && kubernetes.Restarts(pod) > t.restarts) || pod.Status.Phase == core.PodFailed {
			return k.failure(ctx, t, pod, "ended during the test, so the trial says nothing about the copy")
		}
	}
	return nil
}

// Close deletes the copy with all that it owns, and waits until the throwaway Pods are gone too.
func (k *Copy) Close(ctx context.Context) error {
	if err := k.Kube.Close(ctx); err != nil || len(k.throwaways) == 0 || k.CopyUID == "" {
		return err
	}
	err := poll(ctx, func() (bool, error) {
		pods, err := k.ListPods(ctx, throwawayLabel+"="+k.Target().Object)
		return len(pods) == 0, err
	})
	if err != nil {
		return fmt.Errorf("the cluster has not yet ended the throwaway Pods, and goes on with that by itself: %w", err)
	}
	return nil
}

// poll calls look until look is done or fails.
func poll(ctx context.Context, look func() (done bool, err error)) error {
	for {
		done, err := look()
		if ctx.Err() == nil && (done || err != nil) {
			return err
		}
		if !sleep.For(ctx, throwawayPoll) {
			return errors.New(trial.Interruption(ctx))
		}
	}
}

// throwawayPod reads the Pod of a workload.
func (k *Copy) throwawayPod(ctx context.Context, t *throwaway) (*core.Pod, error) {
	pod, err := kubernetes.Get(ctx, k.Client().Typed.CoreV1().Pods(k.Target().Namespace).Get, t.manifest.GetName())
	if apierrors.IsNotFound(err) || (err == nil && pod.DeletionTimestamp != nil) {
		return nil, fmt.Errorf("the throwaway Pod of %s was deleted, and its data with it; run the test again", t.Name)
	}
	return pod, err
}

// isStuck reports whether the Pod has a container that will not start, however long one waits.
func isStuck(pod *core.Pod) bool {
	final := []string{"ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "CreateContainerConfigError"}
	return slices.ContainsFunc(kubernetes.ContainerStatuses(pod), func(s core.ContainerStatus) bool {
		return s.State.Waiting != nil && slices.Contains(final, s.State.Waiting.Reason)
	})
}
