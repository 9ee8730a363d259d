package watch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// containers are those that run, or should, of the selected workload.
func containers(pods []any, selected selection) []Container {
	var all []Container
	for _, x := range pods {
		p, ok := x.(*corev1.Pod)
		if !ok || p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed {
			continue
		}
		kind, name := kubernetes.Owner(p)
		if selected.name != "" && (kind != selected.kind || name != selected.name) {
			continue
		}
		for _, c := range kubernetes.LongRunning(p.Spec) {
			all = append(all, containerOf(p, c, short(kind)+"/"+name))
		}
	}
	return all
}

// short is the kind as people type it.
func short(kind string) string {
	return cmp.Or(map[string]string{"Deployment": "deploy", "StatefulSet": "sts", "DaemonSet": "ds"}[kind], strings.ToLower(kind))
}

func containerOf(p *corev1.Pod, c corev1.Container, workload string) Container {
	out := Container{Namespace: p.Namespace, Workload: workload, Pod: p.Name, Name: c.Name, Node: p.Spec.NodeName, Resources: kubernetes.Resources(c.Resources)}
	statuses := kubernetes.ContainerStatuses(p)
	i := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == c.Name })
	if i < 0 {
		return out
	}
	s := statuses[i]
	out.Restarts, out.Ended, out.id = new(int(s.RestartCount)), endOf(s), kubernetes.ContainerID(s.ContainerID)
	if w := s.State.Waiting; w != nil && w.Reason != "ContainerCreating" && w.Reason != "PodInitializing" {
		out.State = w.Reason
	}
	return out
}

func endOf(s corev1.ContainerStatus) *End {
	t := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated)
	switch {
	case t == nil || t.FinishedAt.IsZero():
		return nil
	case t.Reason == "OOMKilled":
		return &End{At: t.FinishedAt.Time, OOM: true, Text: "OOM-killed"}
	case t.ExitCode > 128:
		return &End{At: t.FinishedAt.Time, Text: fmt.Sprintf("ended by signal %d", t.ExitCode-128)}
	}
	return &End{At: t.FinishedAt.Time, Text: fmt.Sprintf("exited with code %d", t.ExitCode)}
}
