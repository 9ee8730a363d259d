package session

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/executable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
)

// makeGoal reads production, and makes the header of the run log. That header has the goal, from which later steps
// take the scenario file and the flags.
func (r *run) makeGoal(ctx context.Context) error {
	switch err := r.bed.Goal.CheckEnoughHits(); { // a copy may get only a share of the file's load
	case err != nil && r.plan.Command == runlog.Tune:
		return fault.BadInput(err)
	case err != nil && r.plan.Command == runlog.Check: // a check can still fail, as by a kill
		r.Tell.Notice("This check can't pass: " + err.Error())
	}
	if r.Learned == nil { // learned traffic is saved before the plan
		r.subject.Save(r.Tell)
		r.SaveHosts(r.subject, r.bed.AcceptedHosts)
	}
	r.SaveRisks(r.subject.Path, r.bed.Agreement.Risks)
	if err := r.readProduction(ctx); err != nil {
		return err
	}
	if r.Next != nil {
		r.bed.Goal.Release = r.DescribeRelease(ctx, r.bed.File.Workload, r.bed.Version, r.history)
		r.evidence.Live.Goal.Release = r.bed.Goal.Release // the review has to see the limits as the tuner does
	}
	r.bed.Goal.Launch = r.plan.Launch
	r.contents.Header = r.newHeader()
	r.addMembers(ctx)
	return nil
}

// newHeader returns the header for the log of r, with the goal and the objects that act on the workload.
func (r *run) newHeader() runlog.Header {
	if around := r.bed.Around; around != nil {
		r.bed.Goal = autoscaling.WithPod(r.bed.Goal, *around)
	}
	program, _ := executable.SHA256() // only --resume needs the hash, and reports the error
	h := runlog.Header{
		Command:       r.plan.Command,
		Plimsoll:      r.Version,
		ProgramSHA256: program,
		RunID:         rand.Text()[:12],
		Started:       time.Now().UTC(),
		Simulated:     r.bed.Simulated,
		Machine:       r.bed.Machine(),
		File:          redact.Value(r.Secrets, r.bed.File),
		FileSHA256:    r.subject.Hash(),
		Build:         r.bed.Build,
		Goal:          r.bed.Goal,
	}
	if d := r.bed.Deployed; d != nil {
		h.Goal.Pods = d.Replicas()
	}
	if around := r.bed.Around; around != nil {
		if r.plan.Search {
			h.Goal = autoscaling.WithDefaults(h.Goal, *around)
		}
		// If this fails, the report says that the autoscalers are not known.
		h.Around, _ = json.Marshal(redact.Value(r.Secrets, around))
	}
	return h
}

// addMembers gives each workload of an application a run without a log, and completes the header with their goals.
func (r *run) addMembers(ctx context.Context) {
	h := &r.contents.Header
	if h.Goal.Application == nil {
		return
	}
	a := *h.Goal.Application
	a.Workloads = slices.Clone(a.Workloads)
	for i, bed := range r.bed.Members {
		if i > 0 {
			bed.Nodes = nil // each would start a Pod to ask for the processor
		}
		m := r.newRun(r.subject, r.plan, bed)
		own := m.newHeader()
		m.contents.Header = own
		if r.plan.Recommends() {
			m.history = m.evidence.ReadBeforeTrials(ctx, h.Command)
		}
		r.members = append(r.members, m)
		a.Workloads[i].Goal = own.Goal
		h.Build += own.Build
		h.Members = append(h.Members, runlog.Member{Workload: own.File.Workload, Around: own.Around})
	}
	h.Goal = a.Goal()
}

// setLoad gives the testbed and the goal the traffic and the scenarios of file. A run calls it if the copy refuses a
// learned route, and if a launch needs another number of Pods.
func (r *run) setLoad(file scenarios.File) {
	r.bed.SetLoad(file)
	r.evidence.SetLoad(file, r.subject.Pods)
	h := &r.contents.Header
	h.File.Traffic = redact.Value(r.Secrets, file.Traffic)
	h.File.Scenarios = file.Scenarios
	h.FileSHA256 = r.subject.Hash()
	h.Goal.Traffic = r.bed.Goal.Traffic
	h.Goal.Scenarios = file.Scenarios
	for i, m := range r.members {
		m.setLoad(file)
		h.Goal.Application.Workloads[i].Goal.Traffic = h.Goal.Traffic
	}
}
