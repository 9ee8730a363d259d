package counters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/trial"
)

// Job measures the runs of a Job's copy. Only sidecars see the end of a run, so it has no other source. It is a workload.Job.
type Job struct {
	*sidecars
	copy *copies.JobCopy
}

// ForJob adds sidecars to the copy. With raised, trials may raise its limits. The caller calls Close.
func ForJob(ctx context.Context, c Config, copied *copies.JobCopy, raised bool) (Job, error) {
	s, why := newSidecars(ctx, c, copied, raised)
	if why != "" {
		return Job{}, fmt.Errorf("%s can't be measured, because no sidecar can read its copy: %s", copied.Original(), why)
	}
	return Job{s, copied}, nil
}

// AllContacts returns what the sidecar has seen of the connections of the last run.
func (j Job) AllContacts() sidecar.Contacts { return j.logs.AllContacts() }

// RunOnce takes the duration from the samples: a Pod's status has only whole seconds.
func (j Job) RunOnce(ctx context.Context, settings trial.Settings, longest time.Duration) (workload.JobRun, error) {
	j.copy.SetSidecars(copies.Sidecars{Containers: agent.ForJob(j.inPod.Containers), PullSecrets: j.inPod.PullSecrets})
	watch := j.logs.Watch(j.copy.Targets)
	created := time.Now()
	run, err := j.copy.Start(ctx, settings, longest)
	run.Overhead = max(time.Since(created)-run.Took, 0)
	ended := j.copy.Ended()
	run.Series = watch.StopAfterJob(ctx, slices.Collect(maps.Keys(ended)))
	var measured time.Duration
	for _, s := range run.Series {
		took, hasEnded := ended[s.Container]
		n, user := len(s.Samples), j.logs.RunsAs(s.Target)
		why := ""
		switch {
		case n < 2 && user != nil:
			j.users[s.Container] = *user
			why = cmp.Or(j.addToPods(ctx), "the sidecar needs its user, "+user.String())
		case n < 2 && (took > time.Second || !hasEnded && run.Took > time.Second):
			why = cmp.Or(strings.Join(s.Problems, ", "), "the sidecar wrote no samples")
		case n < 2 || !hasEnded:
		case s.Ended == 0:
			why = "its last sample did not arrive"
		case s.Samples[n-1].At.Sub(s.Samples[0].At) > measured:
			run.Start, measured = s.Samples[0].At, s.Samples[n-1].At.Sub(s.Samples[0].At)
		}
		if why != "" {
			run.Doubts = append(run.Doubts, trial.Doubt{Kind: trial.CountersMissing, Text: s.Container + " was not measured: " + why})
		}
	}
	if !run.Stopped { // the status knows better if the sidecar has missed a part
		run.Took, run.Brief = max(cmp.Or(measured, run.Took), run.Took-time.Second), measured == 0 && len(run.Doubts) == 0
	}
	for i := range run.Exits {
		run.Exits[i].At = run.Start.Add(run.Took)
	}
	return run, errors.Join(err, j.copy.Remove(ctx))
}
