package deployed

import (
	"context"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/trial"
)

// Present is a deployed workload with its Pods and Services, as it was when ReadPresent read it.
type Present struct {
	Target
	Template core.PodTemplateSpec
	Pods     []*core.Pod
	// Services names the Services that select the Pods. It is empty if the user may not list Services.
	Services []string
	// PortNames holds the names of the ports of these Services.
	PortNames []string

	client *kubernetes.Client
	live   objects.Object
}

// ReadPresent reads the workload t with its Pods and Services. It fails for a Job or a CronJob.
func ReadPresent(ctx context.Context, c *kubernetes.Client, t Target) (p Present, err error) {
	if t.Ends() {
		return p, kubernetes.NotForJobs(t.String())
	}
	r := &Reader{cluster: c, original: t}
	if r.Initial, err = r.readObject(ctx); err != nil {
		return p, err
	}
	p = Present{Target: t, client: c, live: r.Initial}
	if p.Template, err = r.Initial.Template(); err != nil {
		return p, err
	}
	services, _ := r.ServicesSelecting(ctx, p.Template)
	for _, s := range services {
		p.Services = append(p.Services, s.Name)
		for _, port := range s.Spec.Ports {
			if port.Name != "" {
				p.PortNames = append(p.PortNames, port.Name)
			}
		}
	}
	p.Pods, err = r.LivePods(ctx)
	return p, kubernetes.Classified(err)
}

// Settings returns the requests and limits in the workload's Pod template.
func (p Present) Settings() trial.Settings { return SettingsIn(p.Template.Spec) }

// RolledOut returns the time since which all Pods have been Ready with the requests and limits of the template. before
// holds the values that the template had earlier. If the rollout is not complete, the time is zero and pending says
// what is missing. Both results are zero for a workload that is scaled to zero.
func (p Present) RolledOut(before trial.Settings) (ready time.Time, pending string) {
	running := Running(p.Pods)
	fresh, _ := p.Split(before)
	for _, pod := range fresh {
		if since := ReadySince(pod); since.After(ready) {
			ready = since
		}
	}
	progress := ProgressOf(p.Target, p.live, fresh, "")
	old := len(running) - len(fresh)
	isAsleep := len(running) == 0 && progress.Want == 0
	if isAsleep || (old == 0 && !ready.IsZero() && progress.Ready >= progress.Want) {
		return ready, ""
	}
	pending = fmt.Sprintf("%d of %d Pods have the new values and are Ready; %d have other values",
		progress.Ready, progress.Want, old)
	if at := slices.IndexFunc(fresh, func(pod *core.Pod) bool { return ReadySince(pod).IsZero() }); at >= 0 {
		pending += fmt.Sprintf(". Pod %s: %s", fresh[at].Name, WhyUnready(fresh[at]))
	} else if why := kubernetes.PodsRefused(p.live.Unstructured); why != "" {
		pending += ". " + why
	}
	return time.Time{}, pending
}

// Split divides the running Pods into those that have the values which changed from before to the present template, and
// those that lack them.
func (p Present) Split(before trial.Settings) (fresh, old []*core.Pod) {
	for _, pod := range Running(p.Pods) {
		if hasChangedValues(SettingsIn(pod.Spec), before, p.Settings()) {
			fresh = append(fresh, pod)
		} else {
			old = append(old, pod)
		}
	}
	return fresh, old
}

// hasChangedValues reports whether the settings of a Pod have every value that changed from before to after. For a
// value that was removed, any amount but the old one counts, because the Pod may have got a default.
func hasChangedValues(pod, before, after trial.Settings) bool {
	amounts := func(all trial.Settings, container string) [4]int64 {
		c, _ := all.Of(container)
		return [4]int64{int64(c.CPURequest), int64(c.CPULimit), int64(c.MemoryRequest), int64(c.MemoryLimit)}
	}
	for _, c := range after {
		has := amounts(pod, c.Container)
		was := amounts(before, c.Container)
		for i, want := range amounts(after, c.Container) {
			if want != was[i] && ((want != 0 && has[i] != want) || has[i] == was[i]) {
				return false
			}
		}
	}
	return true
}

// oldestPodTime returns when the oldest Pod with the limits of the present template was created, or the current time if
// there is no such Pod.
func (p Present) oldestPodTime() time.Time {
	oldest := time.Now()
	for _, pod := range p.Pods {
		own := SettingsIn(pod.Spec)
		differs := func(want trial.ContainerSettings) bool {
			has, _ := own.Of(want.Container)
			return (want.CPULimit != 0 && has.CPULimit != want.CPULimit) ||
				(want.MemoryLimit != 0 && has.MemoryLimit != want.MemoryLimit)
		}
		if made := pod.CreationTimestamp.Time; made.Before(oldest) && !slices.ContainsFunc(p.Settings(), differs) {
			oldest = made
		}
	}
	return oldest
}
