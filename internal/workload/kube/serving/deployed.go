// Package serving reads a workload that serves users, and changes nothing. It gives package production the workload's
// Pods, their logs and metrics, the logs of its gateway, and the last change of its requests and limits.
package serving

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/nodes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Deployed is a live workload, which is only read.
type Deployed struct {
	production.Live
	present deployed.Present
	client  *kubernetes.Client
	// flags reach its cluster and namespace.
	flags string
	// source is the workload to change. It differs from present only for Flagger's primary.
	source deployed.Target
}

// Read reads a workload, with the kinds of the nodes and whether an autoscaler acts on the workload.
func Read(ctx context.Context, client *kubernetes.Client, t deployed.Target) (d Deployed, err error) {
	if d, err = DeployedAt(ctx, client, t); err != nil {
		return d, err
	}
	d.NodeKinds = nodes.Kinds(ctx, client)
	if s, err := snapshot.Read(ctx, client, t.Namespace, t.String()); err == nil {
		d.Autoscaled = len(s.HPAs) > 0 || len(s.ScaledObjects) > 0
	}
	return d, nil
}

// DeployedAt reads neither the nodes nor the autoscalers, which a verification does without.
func DeployedAt(ctx context.Context, client *kubernetes.Client, t deployed.Target) (d Deployed, err error) {
	if d.present, err = deployed.ReadPresent(ctx, client, t); err != nil {
		return d, err
	}
	d.client, d.flags = client, client.Context.Flags(t.Namespace)
	d.source = t
	d.Workload = production.Workload{Namespace: t.Namespace, Kind: t.Name, Name: t.Object, Services: d.present.Services, PortNames: d.present.PortNames}
	for _, c := range kubernetes.LongRunning(d.present.Template.Spec) {
		d.Images = append(d.Images, c.Image)
	}
	d.Probes = probedPaths(d.present.Template.Annotations, d.present.Template.Spec)
	d.Pods = newestPods(d.present.Pods)
	return d, nil
}

// Serving returns the workload whose Pods serve the users of d: Flagger's copy if there is one, and else d.
func (d Deployed) Serving(ctx context.Context) (Deployed, error) {
	t, found := deployed.PrimaryOf(ctx, d.client, d.source)
	if !found {
		return d, nil
	}
	primary, err := DeployedAt(ctx, d.client, t)
	primary.source = d.source
	primary.NodeKinds = d.NodeKinds
	primary.Autoscaled = d.Autoscaled
	return primary, err
}

// AllPods are those of every image.
func (d Deployed) AllPods() []*core.Pod { return d.present.Pods }

// ClonePatch gives its copy a clone of each PVC.
func (d Deployed) ClonePatch(ctx context.Context) (string, error) { return d.present.ClonePatch(ctx) }

// ReadPods reads what the search of that file would. Only with exec does it run cat in them.
func (d Deployed) ReadPods(ctx context.Context, file scenarios.File, exec bool) deployed.Reading {
	var goal trial.Goal
	for _, c := range d.present.Settings() {
		isLeftOut := func(own scenarios.Container) bool { return own.Name == c.Container && !own.Tune }
		if exec && file.Tuning.Memory && !slices.ContainsFunc(file.Workload.Containers, isLeftOut) {
			memory := trial.Limit{Container: c.Container, Resource: trial.Memory}
			goal.Limits = append(goal.Limits, trial.Searched{Limit: memory})
		}
	}
	return d.present.Read(ctx, goal)
}

// newestPods run the same images as the newest. Those of the template may differ from all: a webhook can name a mirror or a digest.
func newestPods(pods []*core.Pod) (names []string) {
	if len(pods) == 0 {
		return nil
	}
	newest := slices.MaxFunc(pods, func(a, b *core.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, p := range pods {
		if slices.EqualFunc(p.Spec.Containers, newest.Spec.Containers, func(a, b core.Container) bool { return a.Image == b.Image }) {
			names = append(names, p.Name)
		}
	}
	return names
}

// LastChange is the latest change of its requests or limits. since, unless it is zero, replaces the time that its revisions tell.
// earlier, which may be nil, are the settings before it if no revision has them.
func (d Deployed) LastChange(ctx context.Context, since time.Time, earlier trial.Settings) (c production.Change, err error) {
	resize, err := d.present.LastChange(ctx)
	if err != nil {
		return c, err
	}
	c = production.Change{At: resize.At, Before: resize.Before, After: d.present.Settings()}
	c.OtherRevisions = resize.Other
	for _, r := range resize.Since {
		release := production.Release{Name: r.Name, At: r.Made, Images: r.Images, Runs: r.IsCurrent}
		c.Releases = append(c.Releases, release)
	}
	if !since.IsZero() {
		c.At = since
	}
	if c.Before == nil && !since.IsZero() {
		c.Before = earlier
	}
	if c.Before == nil || slices.Equal(c.Before, c.After) {
		return c, fmt.Errorf("%s has no revision with other requests or limits than it has now, so there is no change to verify; "+
			"if its revisions are gone, name the report of the search and the time of the change, with --since", d.present.Target)
	}
	for _, pod := range d.present.Pods {
		if !pod.CreationTimestamp.Time.Before(c.At) {
			addHarmOf(pod, &c)
		}
	}
	c.Ready, c.Pending = d.present.RolledOut(c.Before)
	c.Undo = d.undoCommand(c.Before)
	c.Heaps, c.Fargate = d.readHeaps(ctx, c), d.present.OnFargate()
	return c, nil
}

// addHarmOf counts the restarts, the OOM kills and the eviction that the status of a Pod shows.
func addHarmOf(pod *core.Pod, c *production.Change) {
	if len(kubernetes.MemoryEvictions(pod)) > 0 {
		c.Evictions++
		return
	}
	if pod.Status.Reason == "Evicted" {
		c.OtherEvictions++
		return
	}
	isKill := func(ended *core.ContainerStateTerminated) bool { return ended != nil && ended.Reason == "OOMKilled" }
	for _, s := range kubernetes.ContainerStatuses(pod) {
		c.Restarts += int(s.RestartCount)
		if isKill(s.State.Terminated) || isKill(s.LastTerminationState.Terminated) {
			c.OOMKills++
			c.Killed = lists.AppendNew(c.Killed, s.Name)
		}
	}
}

// readHeaps can read the logs from before a change only while its rollout has left old Pods.
func (d Deployed) readHeaps(ctx context.Context, c production.Change) runtimes.HeapChange {
	heaps := runtimes.HeapChange{Before: c.Before, After: c.After, Following: d.present.HeapsThatFollow()}
	fresh, old := d.present.Split(c.Before)
	heaps.LogBefore = d.client.HeapErrors(ctx, old, heaps.Containers(), time.Time{})
	heaps.LogAfter = d.client.HeapErrors(ctx, fresh, heaps.Containers(), c.At)
	return heaps
}

// undoCommand patches the amounts alone: "kubectl rollout undo" would also take back an image that was deployed since.
func (d Deployed) undoCommand(before trial.Settings) string {
	var patch []map[string]any
	spec := d.present.Template.Spec
	for list, containers := range [][]core.Container{spec.InitContainers, spec.Containers} {
		for i, c := range containers {
			was, known := before.Of(c.Name)
			if !known || was.Resources == kubernetes.Resources(c.Resources) {
				continue
			}
			at := fmt.Sprintf("/spec/template/spec/%s/%d", []string{"initContainers", "containers"}[list], i)
			resources := c.Resources.DeepCopy()
			resources.Requests = withAmounts(resources.Requests, was.CPURequest, was.MemoryRequest)
			resources.Limits = withAmounts(resources.Limits, was.CPULimit, was.MemoryLimit)
			patch = append(patch, map[string]any{"op": "test", "path": at + "/name", "value": c.Name}, map[string]any{"op": "add", "path": at + "/resources", "value": resources})
		}
	}
	text, _ := json.Marshal(patch) // maps and texts
	return fmt.Sprintf("kubectl patch %s%s --type=json%s", d.source, d.flags, shell.Flag("p", string(text)))
}

// withAmounts leaves other resources as they are. 0 is "not set".
func withAmounts(list core.ResourceList, cpu scenarios.MilliCPU, memory scenarios.Bytes) core.ResourceList {
	if list == nil {
		list = core.ResourceList{}
	}
	list[core.ResourceCPU], list[core.ResourceMemory] = *resource.NewMilliQuantity(int64(cpu), resource.DecimalSI), *resource.NewQuantity(int64(memory), resource.BinarySI)
	maps.DeleteFunc(list, func(_ core.ResourceName, q resource.Quantity) bool { return q.IsZero() })
	return list
}

// Cores is the CPU that all its Pods use now, by the metrics API.
func (d Deployed) Cores(ctx context.Context) (cores float64, err error) {
	list, err := d.client.PodMetrics(ctx, d.Namespace)
	if err != nil {
		return 0, err
	}
	for _, m := range list.Items {
		if !slices.ContainsFunc(d.present.Pods, func(p *core.Pod) bool { return p.Name == m.Name }) {
			continue
		}
		for _, c := range m.Containers {
			cores += kubernetes.CPU(c.Usage).Cores()
		}
	}
	return cores, nil
}
