package cluster

import (
	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/reports"
)

// ScaledBy is who decides how many Pods the workload of s has; empty: its manifest.
func ScaledBy(s autoscaling.Snapshot) string {
	switch {
	case s.Workload.Kind == "DaemonSet":
		return "the number of nodes"
	case s.Workload.Kind == "StatefulSet": // a copy says nothing of quorums and shards
		return "whoever keeps the data of the StatefulSet"
	case len(s.ScaledObjects) > 0:
		return "ScaledObject " + s.ScaledObjects[0].Name
	case len(s.HPAs) > 0:
		return "HPA " + s.HPAs[0].Name
	}
	return ""
}

// checkReplicas is for a result whose Pods carry the peak only if there are enough of them.
func (f *fit) checkReplicas(report reports.Run, s autoscaling.Snapshot) {
	needed, by := report.Result.Result.Replicas, ScaledBy(s)
	switch {
	case needed == 0 || by == "" && report.Replicas() > 0:
	case by == "":
		f.refuse(allowAutoscalers, "its autoscaler is gone since the run, and the peak needs %d of these Pods; set the replicas yourself", needed)
	case report.Replicas() > 0:
		f.refuse(allowAutoscalers, "the replicas are up to %s, and apply would set them to %d", by, needed)
	case len(s.HPAs)+len(s.ScaledObjects) == 0:
		if now := s.Workload.Replicas; now == nil || *now < needed {
			f.refuse(allowResources, "the peak needs %d of these Pods, and apply leaves the replicas to %s", needed, by)
		}
	case len(s.HPAs) > 0 && s.HPAs[0].Max < needed:
		f.refuse(allowAutoscalers, "the peak needs %d of these Pods, and HPA %s allows %d; first apply what \"plimsoll report -o hpa\" writes", needed, s.HPAs[0].Name, s.HPAs[0].Max)
	default:
		f.warn("the peak needs %d of these Pods, and the replicas are up to %s; \"plimsoll report -o hpa\" writes a target for Pods of this size", needed, by)
	}
}
