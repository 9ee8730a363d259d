package survey

import (
	"cmp"
	"context"
	"sync"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// PastOf is what "scan" and "tune" both know of a workload's past.
func PastOf(h live.History, s autoscaling.Snapshot) live.Past {
	return live.Past{History: h, VPAs: lists.Map(s.VPAs, vpaOf),
		Aims: autoscaling.Aims(s), Left: autoscaling.LeftAlone(s)}
}

// vpaOf is what a VPA recommends, before its own bounds.
func vpaOf(vpa autoscaling.VPA) live.VPA {
	seen := live.VPA{Name: vpa.Name, Targets: map[string]int64{}, CPUTargets: map[string]int64{}}
	if !vpa.Since.IsZero() {
		seen.Age = time.Since(vpa.Since)
	}
	for _, c := range vpa.Recommendations {
		seen.Targets[c.Container] = int64(cmp.Or(c.Uncapped.Memory, c.Target.Memory))
		seen.CPUTargets[c.Container] = int64(cmp.Or(c.Uncapped.CPU, c.Target.CPU))
	}
	return seen
}

// RunningOf is a workload as the reader of histories takes it.
func RunningOf(t deployed.Target, pods []*core.Pod, autoscaled bool) production.Running {
	w := production.Running{Workload: inMetrics(t), Autoscaled: autoscaled}
	for _, pod := range pods {
		if pod.Status.Phase == core.PodFailed || pod.Status.Phase == core.PodSucceeded {
			continue
		}
		seen := production.Pod{Name: pod.Name, UID: string(pod.UID), Node: pod.Spec.NodeName}
		seen.Made = time.Since(pod.CreationTimestamp.Time)
		for _, c := range pod.Status.ContainerStatuses {
			if running := c.State.Running; running != nil {
				seen.Age = max(seen.Age, time.Since(running.StartedAt.Time))
			}
		}
		w.Pods = append(w.Pods, seen)
	}
	return w
}

func inMetrics(t deployed.Target) production.Workload {
	return production.Workload{Namespace: t.Namespace, Kind: t.Name, Name: t.Object}
}

// Histories reads that of each workload once, so that all steps of a run go by the same past. Its own tests are then
// no part of it.
type Histories struct{ read sync.Map }

// Of asks Prometheus only for the workloads that it has not answered for.
func (h *Histories) Of(ctx context.Context, m production.Metrics, now time.Time, all ...production.Running,
) ([]live.History, error) {
	histories := make([]live.History, len(all))
	if m.Prometheus.URL == "" {
		return histories, nil
	}
	key := func(i int) name { return name{all[i].Namespace, all[i].Kind, all[i].Name} }
	var unread []int
	for i := range all {
		if known, isKnown := h.read.Load(key(i)); isKnown {
			histories[i] = known.(live.History)
		} else {
			unread = append(unread, i)
		}
	}
	read, err := m.Histories(ctx, lists.Map(unread, func(i int) production.Running { return all[i] }), now)
	for at, i := range unread {
		if histories[i] = read[at]; err == nil && len(read[at].Failed) == 0 {
			h.read.Store(key(i), read[at])
		}
	}
	return histories, err
}

// Replay plays the history through the workload's HPA, with today's values and with new ones. It is zero without an
// HPA or a history.
func Replay(h live.History, s autoscaling.Snapshot, values *autoscaling.Measured) replay.Compared {
	hpa, moves := autoscaling.Moves(s, values)
	if len(moves) == 0 {
		return replay.Compared{}
	}
	return replay.Compare(hpa, moves, replay.Usage(h.Load))
}
