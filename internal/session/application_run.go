package session

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// openApplication returns a testbed whose members know all that is about one workload.
func (s *session) openApplication(ctx context.Context, entry subject, p plan) (*testbed, error) {
	files := slices.Clone(entry.application.files)
	for i := range files {
		t := &files[i].Tuning
		t.Start, t.MaxTrials, t.MaxTime = entry.file.Tuning.Start, entry.file.Tuning.MaxTrials, entry.file.Tuning.MaxTime
		t.PileUp.Requests = trial.NewGoal(entry.file).PileUpRequests() // only the entry gets them
	}
	p.Replicas = 0 // the plan has those of each workload
	a, err := cluster.OpenApplication(ctx, s.request(p), entry.application.Application, files)
	if err != nil {
		return nil, err
	}
	b := &testbed{file: a.Members[0].File(), goal: a.Goal(), clock: stopwatch(), machine: a.Members[0].Nodes.Machine, close: sync.OnceValue(a.Close)}
	b.runner = patientOnNodes(a, b.goal, a.Members[0].Pause, s.tell.Status)
	b.file.Workload.Containers = nil
	for i, c := range a.Members {
		m, w := testbedOf(c), a.Workloads[i]
		b.members, b.warnings, b.notes = append(b.members, m), append(b.warnings, m.warnings...), append(b.notes, m.notes...)
		b.file.Workload.Containers = append(b.file.Workload.Containers,
			trial.QualifiedIn(w, m.file.Workload.Containers, func(c *scenarios.Container) *string { return &c.Name })...)
		if a.Share*float64(w.Goal.Pods) < 0.999*float64(w.Goal.Replicas) && w.Goal.Pods > 0 {
			b.warnings = append(b.warnings, fmt.Sprintf("%s has fewer replicas now, so at the stated load each gets more than was tested: "+
				"correct workload.replicas in its file, unless an autoscaler adds them", w.Name))
		}
	}
	b.warnings, b.notes = slices.Compact(slices.Sorted(slices.Values(b.warnings))), slices.Compact(slices.Sorted(slices.Values(b.notes)))
	b.advise = func(limits trial.Settings) (all []trial.RuntimeAdvice) {
		for i, w := range a.Workloads {
			all = append(all, trial.QualifiedIn(w, adviceFor(a, i, limits), func(a *trial.RuntimeAdvice) *string { return &a.Container })...)
		}
		return all
	}
	b.follow = func(_ context.Context, limits trial.Settings, soak func(*testbed) error) error {
		for i, c := range a.Members {
			c.FollowAdvice(adviceFor(a, i, limits))
		}
		return soak(b)
	}
	return b, nil
}

// adviceFor is none for a member that keeps its values.
func adviceFor(a *cluster.Application, member int, limits trial.Settings) []trial.RuntimeAdvice {
	w := a.Workloads[member]
	if own := w.Settings(limits); !slices.Equal(own, w.Today) {
		return a.Members[member].Advise(own)
	}
	return nil
}

// openMembers gives each workload of an application a run without a log, and completes the header with theirs.
func (r *run) openMembers(ctx context.Context) {
	h := &r.contents.Header
	if h.Goal.Application == nil {
		return
	}
	a := *h.Goal.Application
	a.Workloads = slices.Clone(a.Workloads)
	for i, bed := range r.bed.members {
		if i > 0 {
			bed.nodes = nil // each would start a Pod to ask for the processor
		}
		m := r.newRun(r.subject, bed)
		own := m.newHeader(h.Command)
		m.contents.Header, a.Workloads[i].Goal = own, own.Goal
		if recommends(h.Command) {
			m.history = m.evidence.ReadBeforeTrials(ctx, h.Command)
		}
		r.members, h.Build = append(r.members, m), h.Build+own.Build
		h.Members = append(h.Members, runlog.Member{Workload: redact.Value(r.secrets, bed.file.Workload), Around: own.Around})
	}
	h.Goal = a.Goal()
}

// finishMembers does for each workload with new values what a search of one does at its end.
func (r *run) finishMembers(ctx context.Context, result *trial.Result) {
	a := r.contents.Header.Goal.Application
	if a == nil {
		return
	}
	for i, m := range r.members {
		if part := &result.Parts[i]; part.Outcome != trial.Kept {
			m.contents.Trials = a.Trials(i, r.contents.Trials)
			m.finish(ctx, m.contents.Trials, recommended{part})
			m.fitAutoscalers(part, a.Workloads[i].Goal.Pods)
		}
	}
	*result = a.Result(result.Parts)
	for i := range result.Parts {
		if part := &result.Parts[i]; part.Verified && !result.Verified {
			unconfirm(part, "its trials passed, but the application as a whole is not confirmed")
		}
	}
}
