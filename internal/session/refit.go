package session

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// fitting is a runner that ends the run after its first trial, if that trial shows learned routes that don't work in
// the copy.
type fitting struct {
	trial.Runner
	run *run
}

// RunTrial runs the trial, and fits the learned routes to the copy's replies. It returns learn.ErrRoutesChanged if the
// run has to start over.
func (f fitting) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := f.Runner.RunTrial(ctx, step)
	r := f.run
	endedEarly := err != nil || ctx.Err() != nil
	if endedEarly || r.learned.Fitted {
		return o, err
	}
	shown := learn.Trial{
		Observation: o,
		AtMaxLimits: r.contents.Header.Goal.AllAtMax(step.Settings),
		Copy:        r.copyIn(o),
		Lack:        r.lackIn(o, true),
	}
	refusal, err := r.learned.Fit(shown, r.tell)
	if refusal != nil {
		r.bed.notes = append(r.bed.notes, refusal.Changes...)
		o.Invalid = []trial.Doubt{refusal.Doubt}
	}
	return o, err
}

// fitSaved lets a search fit the routes of a file that an earlier run has learned. Other commands leave the routes
// alone, because they have to notice a release that refuses a route.
func (s *session) fitSaved(subject subject, p plan) {
	isSavedFile := s.learned == nil && subject.file.Traffic.Learned
	if isSavedFile && p.Search {
		s.learned = learn.FromSavedFile(subject.path, subject.file.Traffic.Hits)
	}
}

// refit gives the subject the learned routes that are left after the trials so far. It does nothing if no route has
// changed.
func (s *session) refit(subject *subject) error {
	learned := s.learned
	if learned == nil || !learned.HasChanged() {
		return nil
	}
	if learned.NeedsRestart {
		learned.NeedsRestart = false
		s.again = true
	}
	if learned.KeepsFile() {
		subject.setTraffic(learned.ApplyChanges(subject.file.Traffic))
		return nil
	}
	subject.text = learned.Text
	file, err := s.files().parse(subject.path, subject.text)
	was := subject.file.Traffic
	if !slices.Contains(was.Assumed, scenarios.AssumedRate) && !was.RateAccepted { // a flag may have given the rate
		confirmRate(&file.Traffic)
	}
	for i, h := range file.Traffic.Hits { // the rows that the user has agreed to, whatever the files have by now
		if at := slices.IndexFunc(was.Hits, func(w scenarios.Hit) bool { return w.Name == h.Name }); at >= 0 {
			file.Traffic.Hits[i].Data = was.Hits[at].Data
		}
	}
	setHeaders(&file.Traffic, subject.headers)
	subject.setTraffic(file.Traffic)
	return err
}

// setTraffic replaces the traffic in the subject's scenario file, and in the file of each workload of an application.
func (s *subject) setTraffic(t scenarios.Traffic) {
	s.file.Traffic = t
	if a := s.application; a != nil {
		for i := range a.files {
			a.files[i].Traffic = t
		}
	}
}
