package cluster

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/units"
)

// allowScaleDown lets a Live run have fewer Pods than the workload has.
const allowScaleDown = "scale-down"

// Replicas that the workload had when the run began.
func (r *Run) Replicas() int { return r.workload.OriginalReplicas() }

// StaleReplicas is a warning if the scenario file shares its load among another number of Pods than the workload has; empty if not.
func (r *Run) StaleReplicas() string {
	stated, now := r.Trials.Replicas, r.Replicas()
	if r.Live {
		stated = r.workload.File().Workload.Replicas
	}
	if stated == 0 || now == 0 || stated == now {
		return ""
	}
	text := fmt.Sprintf("the scenario file shares its load among %s, and %s has %d", units.Count(stated, "replica"), r.workload.Original(), now)
	if now < stated {
		text += fmt.Sprintf(": at that load each has %s times what is tested", units.Number(float64(stated)/float64(now)))
	}
	return text + ". Correct workload.replicas, unless that is the number at the file's load"
}

// checkReplicas refuses to take Pods from a live workload.
func (r *Run) checkReplicas() error {
	stated, now := r.workload.File().Workload.Replicas, r.Replicas()
	if t := r.workload.Original(); r.Live && !t.OnEveryNode && stated < now && !slices.Contains(r.Allow, allowScaleDown) {
		return fmt.Errorf("--live would scale %s from %d replicas down to the %d of the scenario file; correct workload.replicas, or add --allow %s",
			t, now, stated, allowScaleDown)
	}
	if text := r.StaleReplicas(); text != "" {
		r.Tell.Notice("warning: " + text)
	}
	return nil
}
