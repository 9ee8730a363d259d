package kube

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// containerd reports OOMKilled if any process of the container was killed for the limit, whatever the exit code:
// https://github.com/containerd/containerd/blob/main/internal/cri/server/events.go
const (
	reasonOOMKilled   = "OOMKilled"
	reasonStartError  = "StartError"
	reasonLost        = "ContainerStatusUnknown"
	reasonRestartPod  = "RestartingAllContainers"
	codeKilled        = 137 // SIGKILL; also after a probe, an eviction or a deletion
	eventKilling      = "Killing"
	eventNoSandbox    = "FailedCreatePodSandBox"
	eventSystemOOM    = "SystemOOM"
	startedWithoutRAM = "OOM-killed"                 // runc: "container init was OOM-killed (memory limit too low?)"
	limitBelowUsage   = "unable to set memory limit" // runc on version 1: "… to 1048576 (current usage: 3411968, …)"
)

// killing has the node's time.
type killing struct {
	container    string
	at           time.Time
	probe        bool // its liveness or startup probe failed
	wantsRestart bool // a change of its resources or definition needs a restart
}

// unstarted is a Pod whose memory limit is too small to start.
type unstarted struct {
	at   time.Time
	text string
}

type notice struct{ node, text string }

// Event records a new Event, not one of the initial list. Events may get lost, but only they show that a memory limit
// is too small for the first process.
func (t *Tracker) Event(at time.Time, e *corev1.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if n, known := t.events[e.UID]; known && n >= e.Count {
		return
	}
	t.events[e.UID] = e.Count
	uid := e.InvolvedObject.UID
	switch {
	case e.Reason == eventSystemOOM && e.InvolvedObject.Kind == "Node":
		t.notices = append(t.notices, notice{e.InvolvedObject.Name, e.Message})
	case e.Reason == eventNoSandbox && limitTooSmall(e.Message):
		if _, known := t.unstarted[uid]; !known {
			t.unstarted[uid] = unstarted{at, e.Message}
		}
	case e.Reason == eventKilling && e.InvolvedObject.Kind == "Pod":
		t.killings[uid] = append(t.killings[uid], killing{
			container:    containerIn(e.InvolvedObject.FieldPath),
			at:           kubernetes.EventTime(e),
			probe:        strings.Contains(e.Message, "failed liveness probe") || strings.Contains(e.Message, "failed startup probe"),
			wantsRestart: strings.Contains(e.Message, "resize requires restart") || strings.Contains(e.Message, "definition changed"),
		})
	}
}

// Node records memory pressure, which disturbs the Pods of a node.
func (t *Tracker) Node(n *corev1.Node) {
	t.mu.Lock()
	defer t.mu.Unlock()
	pressed := slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeMemoryPressure && c.Status == corev1.ConditionTrue
	})
	if pressed && !t.pressed[n.Name] {
		t.notices = append(t.notices, notice{n.Name, "it is short of memory (MemoryPressure)"})
	}
	t.pressed[n.Name] = pressed
}

// containerIn returns app for spec.containers{app}.
func containerIn(path string) string {
	_, name, _ := strings.Cut(path, "{")
	return strings.TrimSuffix(name, "}")
}

func (t *Tracker) ends(p *pod) []End {
	var all []End
	for _, name := range p.names() {
		c := p.containers[name]
		for _, e := range c.ends {
			reason, counts := t.reason(p, name, c, e)
			if !counts {
				continue
			}
			end := End{
				Pod: p.identity(e.id), Container: name, At: e.at, Reason: reason, BeforeReady: e.beforeReady,
				Text: strings.TrimSpace(e.state.Message),
			}
			if reason != observer.Unseen {
				end.Code = new(int(e.state.ExitCode))
			}
			all = append(all, end)
		}
	}
	if u, known := t.unstarted[p.last.UID]; known && len(all) == 0 {
		all = append(all, End{
			Pod: p.identity(""), Container: p.smallest(), At: u.at, Reason: observer.OOMKilled, Code: new(codeKilled),
			BeforeReady: true, Text: u.text,
		})
	}
	return all
}

// reason says why an instance ended; counts is false for an expected end.
//
// Exit code 137 alone does not prove an OOM kill. Without OOMKilled or an Event the kernel's count of kills decides.
func (t *Tracker) reason(p *pod, name string, c *container, e *ended) (why observer.EndReason, counts bool) {
	killed := e.killing(name, t.killings[p.last.UID])
	code := e.state.ExitCode
	switch {
	case e.state.Reason == reasonLost, e.state.Reason == reasonRestartPod:
		return observer.Unseen, true
	case e.outOfMemory() && t.nodeOOM(p.last.Spec.NodeName):
		return observer.NodeOOM, true
	case e.outOfMemory() && (code == codeKilled || e.state.Reason == reasonStartError || c.once):
		return observer.OOMKilled, true
	case e.outOfMemory():
		return observer.ChildOOM, true
	case killed.wantsRestart:
		return "", false
	case e.evicted:
		return observer.Evicted, true
	case e.deleting:
		return observer.Deleted, true
	case killed.probe:
		return observer.LivenessKill, true
	case code == 0:
		return observer.Completed, !c.once
	}
	return observer.ExitedError, true
}

func (e *ended) outOfMemory() bool {
	return e.state.Reason == reasonOOMKilled ||
		e.state.Reason == reasonStartError && limitTooSmall(e.state.Message)
}

func limitTooSmall(message string) bool {
	return strings.Contains(message, startedWithoutRAM) || strings.Contains(message, limitBelowUsage)
}

// killing returns the latest Event of the instance, or zero.
func (e *ended) killing(name string, all []killing) killing {
	var found killing
	for _, k := range all {
		if k.container == name && !k.at.Before(e.state.StartedAt.Time) && !k.at.After(e.state.FinishedAt.Add(time.Second)) &&
			!k.at.Before(found.at) {
			found = k
		}
	}
	return found
}

func (t *Tracker) nodeOOM(node string) bool {
	return slices.ContainsFunc(t.notices, func(n notice) bool { return n.node == node })
}

func (t *Tracker) doubts(p *pod) []trial.Doubt {
	var all []trial.Doubt
	doubt := func(kind trial.DoubtKind, format string, args ...any) {
		all = append(all, trial.Doubt{Kind: kind, Text: "Pod " + p.last.Name + " " + fmt.Sprintf(format, args...)})
	}
	switch {
	case p.evicted:
		doubt(trial.NodeDisturbed, "was evicted: %s", p.evictedFor)
	case p.deleting:
		doubt(trial.NodeDisturbed, "was deleted during the trial, not by Plimsoll")
	}
	if p.unseen {
		doubt(trial.RestartUnseen, "disappeared between two readings: how its containers ended is unknown")
	}
	for _, name := range p.names() {
		c := p.containers[name]
		n := c.unseen()
		for _, e := range c.ends {
			if reason, _ := t.reason(p, name, c, e); reason == observer.Unseen {
				n++
			}
		}
		if n > 0 {
			doubt(trial.RestartUnseen, "has container %s that ended %d times for an unknown reason", name, n)
		}
	}
	return all
}

// smallest returns the container to raise first if the Pod can't start.
func (p *pod) smallest() string {
	name, least := "", int64(0)
	for _, c := range slices.Concat(p.last.Spec.InitContainers, p.last.Spec.Containers) {
		if n := c.Resources.Limits.Memory().Value(); n > 0 && (name == "" || n < least) {
			name, least = c.Name, n
		}
	}
	return name
}

func (p *pod) names() []string { return slices.Sorted(maps.Keys(p.containers)) }

func (t *Tracker) disturbed() []trial.Doubt {
	hosts := map[string]bool{}
	for _, p := range t.trialPods() {
		hosts[p.last.Spec.NodeName] = true
	}
	notices := t.notices
	for node, pressed := range t.pressed {
		if pressed {
			notices = append(slices.Clip(notices), notice{node, "it is short of memory (MemoryPressure)"})
		}
	}
	var all []trial.Doubt
	for _, n := range notices {
		d := trial.Doubt{Kind: trial.NodeDisturbed, Text: "node " + n.node + " was disturbed: " + n.text}
		if hosts[n.node] && !slices.Contains(all, d) {
			all = append(all, d)
		}
	}
	return all
}
