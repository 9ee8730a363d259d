package kube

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

// Present is the user's object as it runs now.
type Present struct {
	Target
	Template core.PodTemplateSpec
	Pods     []*core.Pod
	// Services send to its Pods; none if this user may not see them.
	Services []string
	// PortNames are those of the ports of these Services.
	PortNames []string

	client *kubernetes.Client
	live   objects.Object
}

// ReadPresent changes nothing.
func ReadPresent(ctx context.Context, c *kubernetes.Client, t Target) (p Present, err error) {
	if t.Ends() {
		return p, kubernetes.NotForJobs(t.String())
	}
	k := &deployed{cluster: c, original: t}
	if k.live, err = k.read(ctx); err != nil {
		return p, err
	}
	p = Present{Target: t, client: c, live: k.live}
	if p.Template, err = k.live.Template(); err != nil {
		return p, err
	}
	services, _ := k.servicesOf(ctx, p.Template)
	for _, s := range services {
		p.Services = append(p.Services, s.Name)
		for _, port := range s.Spec.Ports {
			if port.Name != "" {
				p.PortNames = append(p.PortNames, port.Name)
			}
		}
	}
	p.Pods, err = k.livePods(ctx)
	return p, kubernetes.Classified(err)
}

// Settings are the requests and limits of its Pod template.
func (p Present) Settings() trial.Settings { return SettingsIn(p.Template.Spec) }

// RolledOut is since when its present Pods have all been Ready. pending is not empty if they are not, or if some lack the requests and limits
// of the template, which had those of before. Both are zero for a workload that is scaled to zero.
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
	pending = fmt.Sprintf("%d of %d Pods have the new values and are Ready; %d have other values", progress.Ready, progress.Want, old)
	if at := slices.IndexFunc(fresh, func(pod *core.Pod) bool { return ReadySince(pod).IsZero() }); at >= 0 {
		pending += fmt.Sprintf(". Pod %s: %s", fresh[at].Name, whyUnready(fresh[at]))
	} else if why := kubernetes.PodsRefused(p.live.Unstructured); why != "" {
		pending += ". " + why
	}
	return time.Time{}, pending
}

// Split parts its running Pods into those that have the change from before to its template, and the others.
func (p Present) Split(before trial.Settings) (fresh, old []*core.Pod) {
	for _, pod := range Running(p.Pods) {
		if changedAlike(SettingsIn(pod.Spec), before, p.Settings()) {
			fresh = append(fresh, pod)
		} else {
			old = append(old, pod)
		}
	}
	return fresh, old
}

// changedAlike is true if a Pod has each value that changed. One that was removed may have a default by now, but not its old amount.
func changedAlike(pod, before, after trial.Settings) bool {
	amounts := func(all trial.Settings, container string) [4]int64 {
		c, _ := all.Of(container)
		return [4]int64{int64(c.CPURequest), int64(c.CPULimit), int64(c.MemoryRequest), int64(c.MemoryLimit)}
	}
	for _, c := range after {
		has, was := amounts(pod, c.Container), amounts(before, c.Container)
		for i, want := range amounts(after, c.Container) {
			if want != was[i] && (want != 0 && has[i] != want || has[i] == was[i]) {
				return false
			}
		}
	}
	return true
}

// oldestPod is when the first Pod with the present requests and limits was made; now if there is none.
func (p Present) oldestPod() time.Time {
	oldest := time.Now()
	for _, pod := range p.Pods {
		own := SettingsIn(pod.Spec)
		differs := func(want trial.ContainerSettings) bool {
			has, _ := own.Of(want.Container)
			return want.CPULimit != 0 && has.CPULimit != want.CPULimit || want.MemoryLimit != 0 && has.MemoryLimit != want.MemoryLimit
		}
		if made := pod.CreationTimestamp.Time; made.Before(oldest) && !slices.ContainsFunc(p.Settings(), differs) {
			oldest = made
		}
	}
	return oldest
}
