package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// AwaitPods waits until the copy's newest Pods are Ready and reachable. If no node has room for their CPU request, it
// lowers the request and waits again. The limits stay, so on a busy node the live Pods get CPU first, and the copy's
// result errs on the safe side.
func (k *Copy) AwaitPods(ctx context.Context) (bool, error) {
	starting, started := context.WithCancel(ctx)
	var hastening sync.WaitGroup
	hastening.Go(func() { k.speedUpProbes(starting) })
	defer hastening.Wait()
	defer started()
	ready, err := k.AwaitRollout(ctx, k.giveUpForCPU)
	if err != nil && ctx.Err() == nil && k.giveUpForCPU(k.Watched().Pods, "", err) != nil {
		k.lacksCPU = true
		k.Say(fmt.Sprintf("no node has room for the CPU request of the copy: it asks for %v from now on; "+
			"its limits are those under test", reducedCPURequest))
		k.AddLastingDoubt(trial.Doubt{Kind: trial.LittleCPU,
			Text: fmt.Sprintf("its node may have had no CPU to spare: the copy asked for only %v, "+
				"because no node has room for its CPU request", reducedCPURequest)})
		if err = k.ReplacePods(ctx, k.AdmittedSettings(ctx, k.FitSettings(k.TrialSettings))); err == nil {
			ready, err = k.AwaitRollout(ctx, k.giveUpForCPU)
		}
	}
	if err := k.checkImages(k.Watched().Pods); err != nil {
		return false, err
	}
	if err == nil && !ready {
		err = k.startError(k.OfNewestChange(k.Watched().Pods))
	}
	if ready {
		if err = k.awaitRoute(ctx); err == nil && !k.started {
			err = k.finishThrowaways(ctx)
		}
		k.started = true
	}
	return ready, err
}

// giveUpForCPU returns inVain, which ends the wait for a node, if a new Pod can't be scheduled for lack of CPU and its
// CPU request has not been lowered yet. Otherwise it returns nil.
func (k *Copy) giveUpForCPU(pods []*core.Pod, _ string, inVain error) error {
	for _, p := range k.OfNewestChange(pods) {
		c := kubernetes.Condition(p, core.PodScheduled, core.ConditionFalse)
		if !k.lacksCPU && c != nil && strings.Contains(c.Message, "Insufficient cpu") {
			return inVain
		}
	}
	return nil
}

// reducedCPURequest is the CPU request that a copy gets if no node has room for the request under test.
const reducedCPURequest = scenarios.MilliCPU(50)

// FitSettings returns settings unchanged, unless no node had room for the copy's CPU request. Then it lowers each CPU
// request to at most reducedCPURequest.
func (k *Copy) FitSettings(settings trial.Settings) trial.Settings {
	if !k.lacksCPU {
		return settings
	}
	settings = slices.Clone(settings)
	for i, c := range settings {
		settings[i].CPURequest = min(cmp.Or(c.CPURequest, reducedCPURequest), reducedCPURequest)
	}
	return settings
}

// ErrCopyUnready is wrapped by the error for a copy that does not become Ready for a reason other than its limits.
var ErrCopyUnready = errors.New("does not become Ready")

// startError returns an error if the copy's Pods are not Ready although their limits are no lower than those of the
// live Pods. The copy then differs from the original, and the trial says nothing about limits. It returns nil if the
// failure is a result of the trial: after an OOM kill, which would keep the live Pods from restarting too, with advised
// settings, or with full heaps if the copy has started before.
func (k *Copy) startError(pods []*core.Pod) error {
	isLowered := func(c scenarios.Container) bool {
		now, _ := k.TrialSettings.Of(c.Name)
		return isLowerLimit(now.CPULimit, c.Resources.CPULimit) ||
			isLowerLimit(now.MemoryLimit, c.Resources.MemoryLimit)
	}
	fillsHeaps := k.started && k.HeapChanges.Any()
	if len(k.advice) > 0 || fillsHeaps || slices.ContainsFunc(k.File().Workload.Containers, isLowered) {
		return nil
	}
	text := ""
	for _, p := range pods {
		if deployed.ReadySince(p).IsZero() {
			if deployed.WasOOMKilled(p) || (k.Next() != nil && hasEnded(p)) { // the trial judges why a new version ends
				return nil
			}
			text += fmt.Sprintf("\n  Pod %s: %s", p.Name, deployed.WhyUnready(p))
		}
	}
	for _, policy := range k.Policies() {
		text += "\n  Likely: " + policy
	}
	if changed := k.changedLabels(); len(changed) > 0 && len(k.Policies()) == 0 {
		text += fmt.Sprintf("\n  If it can't reach a dependency: it lacks the labels %s, "+
			"which a network policy or a SecurityGroupPolicy of EKS may need. "+
			"Let that policy select %s=%s too", changed, deployed.CopyLabel, k.Target().Object)
	}
	if k.Next() != nil {
		return fmt.Errorf("%s %w: it may need longer (workload.startup is %v), "+
			"a dependency, or the data of its volumes%s",
			k.Target(), ErrCopyUnready, k.File().Workload.Startup, text)
	}
	unready := fmt.Errorf("%s %w, although %s is: it may need longer (workload.startup is %v), "+
		"the data of its volumes, or a name of its own",
		k.Target(), ErrCopyUnready, k.Original(), k.File().Workload.Startup)
	remedy := fault.Remedy{Flag: "--live", Text: fmt.Sprintf("; --live tests %s itself", k.Original())}
	cause := fault.WithRemedy(unready, remedy)
	return fmt.Errorf("%w%s", cause, text)
}

// hasEnded reports whether a container that is not Ready has ended with an error.
func hasEnded(p *core.Pod) bool {
	return slices.ContainsFunc(kubernetes.ContainerStatuses(p), func(s core.ContainerStatus) bool {
		ended := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
		return !s.Ready && ended != nil && ended.ExitCode != 0
	})
}

// isLowerLimit reports whether the limit a is lower than the limit b. 0 stands for no limit.
func isLowerLimit[T ~int64](a, b T) bool { return a != 0 && (b == 0 || a < b) }
