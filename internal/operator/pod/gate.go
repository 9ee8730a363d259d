package pod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/trial"
)

var errSuperseded = errors.New(api.Superseded)

// gateVerdict corrects r for a run that a gate asked for. A gate may pass what was not measured, so a version that itself keeps the
// check from measuring has failed. found and ended are what the session returned.
func (p *Pod) gateVerdict(ctx context.Context, r api.Result, found *session.Result, ended error, began time.Time) (api.Result, error) {
	if r.Phase == api.NotMeasured && broken(found, ended) {
		r.Phase, r.Message = api.Failed, "the new version has failed: "+r.Message
	}
	if r.Phase == api.NotMeasured && needsAcceptance(ended) {
		r.Phase = api.Refused
	}
	now, err := p.workload(ctx)
	switch {
	case errors.Is(err, errSuperseded) || errors.Is(ended, deployed.ErrDeployed):
		return api.Result{Phase: api.Refused, Message: api.Superseded}, nil
	case r.Phase == api.Failed || r.Phase == api.Refused:
		return r, nil
	case err != nil || r.Phase == api.Passed || now.Selector == "":
		return r, err
	}
	// With Flagger, the live Pods already run the new version. A crash there ends the session before the copy can show it.
	err = kubernetes.Retry(ctx, func(ctx context.Context) error {
		pods, err := p.client.Typed.CoreV1().Pods(p.Namespace).List(ctx, metav1.ListOptions{LabelSelector: now.Selector})
		if err != nil {
			return err
		}
		if why := crashed(pods.Items, began); why != "" {
			r.Phase, r.Message = api.Failed, why+"; "+r.Message
		}
		return nil
	})
	return r, err
}

// needsAcceptance reports whether the session has ended for something that spec.allow lacks, such as a fence that is
// not proven. A gate may pass what was not measured, and would then pass every revision untested.
func needsAcceptance(ended error) bool {
	return slices.ContainsFunc(fault.Remedies(ended), func(r fault.Remedy) bool { return r.Flag == "--allow" })
}

// broken is true if the copy did not start, answered wrongly, or was about to fill its memory.
func broken(found *session.Result, ended error) bool {
	return errors.Is(ended, copies.ErrCopyUnready) ||
		found != nil && (found.Report.Check != nil && found.Report.Check.Filling || slices.ContainsFunc(found.Report.Trials, answeredWrongly))
}

// answeredWrongly is true if the trial blames the scenario file for the replies: in a gate, the version has changed and the file has not.
// It is also true if most replies were wrong, even if a busy node has spoilt the response times.
func answeredWrongly(t trial.Trial) bool {
	l := t.Observation.Load
	return t.Verdict.Fix != "" || l != nil && t.Verdict.Judgement != trial.Pass && !t.Observation.Has(trial.NodeDisturbed) &&
		2*(l.Outcomes[string(loadgen.UnexpectedStatus)]+l.Outcomes[string(loadgen.UnexpectedBody)]) > l.Hits
}

// crashed names a container that has crashed since a time, or has not recovered from an earlier crash; "" if there is none.
func crashed(pods []corev1.Pod, since time.Time) string {
	for _, pod := range pods {
		if pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || kubernetes.Disruption(&pod) != "" {
			continue // the cluster has ended it
		}
		for _, s := range kubernetes.ContainerStatuses(&pod) {
			end := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
			if end != nil && end.ExitCode != 0 && (!s.Ready || end.FinishedAt.After(since)) {
				return fmt.Sprintf("the new version crashed: container %s of Pod %s ended with exit code %d", s.Name, pod.Name, end.ExitCode)
			}
		}
	}
	return ""
}
