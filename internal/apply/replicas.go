package apply

import (
	"cmp"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// keepingReplicas returns r without the replicas of its plan if the workload of s has more replicas already.
func (r Result) keepingReplicas(s autoscaling.Snapshot) Result {
	found, now := *r.Report.Result.Result, s.Workload.Replicas
	if found.Peak == nil || found.Peak.ScaledBy != "" || now == nil || *now <= found.Peak.Pods {
		return r
	}
	found.Peak = new(*found.Peak)
	found.Peak.Replicas = *now
	r.Report.Result = &trial.Step{Result: &found}
	return r
}

// checkReplicas is for a result whose Pods carry the peak only if there are enough of them.
func (f *Fit) checkReplicas(report reports.Run, s autoscaling.Snapshot) {
	needed := cmp.Or(report.Result.Result.Replicas, report.Replicas())
	by := autoscaling.ScaledBy(s)
	switch {
	case needed == 0:
	case by == "" && report.Replicas() > 0:
		if report.Envelope != nil && report.Envelope.NoSparePod() {
			f.Warn("if one Pod fails or is drained, the others can't carry the peak: add a replica")
		}
	case by == "":
		f.Refuse(AllowAutoscalers, "the peak needs %d of these Pods, and the autoscaler that the run saw is gone or can't be read; set the replicas yourself", needed)
	case report.Replicas() > 0:
		f.Refuse(AllowAutoscalers, "the replicas are up to %s, and apply would set them to %d", by, needed)
	case len(s.HPAs)+len(s.ScaledObjects) == 0:
		if now := s.Workload.Replicas; now == nil || *now < needed {
			f.Refuse(AllowResources, "the peak needs %d of these Pods, and apply leaves the replicas to %s", needed, by)
		}
	case len(s.HPAs) > 0 && s.HPAs[0].Max < needed:
		f.Refuse(AllowAutoscalers, "the peak needs %d of these Pods, and HPA %s allows %d; first apply what \"plimsoll report -o hpa\" writes", needed, s.HPAs[0].Name, s.HPAs[0].Max)
	case len(f.Autoscalers) == 0: // else apply sets the target
		f.Warn("the peak needs %d of these Pods, and the replicas are up to %s; set the target that \"plimsoll report -o hpa\" writes", needed, by)
	}
}
