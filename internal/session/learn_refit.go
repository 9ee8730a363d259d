package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// mostAttempts to fit the expected statuses to the copy: its first answers, its first load, and one to spare.
// A route that has to go is worth another attempt, as there are only so many.
const mostAttempts = 3

// fitting ends the run after its first trial, if that shows routes that don't work in the copy.
type fitting struct {
	trial.Runner
	run *run
}

var errRoutesChanged = errors.New("some routes don't work in the copy")

func (f fitting) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := f.Runner.RunTrial(ctx, step)
	l := f.run.learned
	if err != nil || l.fitted || ctx.Err() != nil {
		return o, err
	}
	after, changes := l.After(o, f.run.contents.Header.Goal.AllAtMax(step.Settings))
	l.atFirst = max(l.atFirst, l.Covered())
	if doubt, refused := after.Refused(l.atFirst, o, f.run.copyIn(o)); refused {
		f.run.bed.notes = append(f.run.bed.notes, changes...)
		o.Invalid = []trial.Doubt{doubt}
		return o, nil
	}
	if after.Covered() == l.Covered() && (len(changes) == 0 || l.attempts >= mostAttempts) {
		l.fitted = o.Load != nil && len(o.Kills) == 0
		return o, nil
	}
	if after.Covered() < min(l.Covered(), production.EnoughCovered) {
		l.lack = cmp.Or(l.lack, f.run.lackIn(o, true))
	}
	l.Seen, l.changes, l.attempts, l.stale = after, append(l.changes, changes...), l.attempts+1, true
	if len(changes) > 1 {
		f.run.tell.Detail(strings.Join(changes, "\n"))
		changes = []string{fmt.Sprintf("%s; and %s", changes[0], units.Count(len(changes)-1, "more route"))}
	}
	f.run.tell.Notice(fmt.Sprintf("%s\nthe test starts over, with the routes of %s of production's requests",
		strings.Join(changes, ""), units.Percent(l.Covered())))
	if l.keepsFile() {
		return o, errRoutesChanged
	}
	if err := l.rewrite(); err != nil {
		f.run.tell.Notice(err.Error())
	}
	return o, errRoutesChanged
}

// keepsFile is true if the changes hold for this run only. A run with a token or with data needs all routes.
func (l *learned) keepsFile() bool { return l.saved || l.lack != "" }

// fitSaved lets a search fit the routes of a file that an earlier run has learned. Other commands don't: they are to
// notice a release that refuses a route.
func (s *session) fitSaved(subject subject, p plan) {
	if s.learned != nil || !p.Search || !subject.file.Traffic.Learned {
		return
	}
	if seen := traffic.Saved(subject.file.Traffic.Hits); len(seen.Routes) > 0 {
		seen.Source = subject.path
		s.learned = &learned{Seen: seen, path: subject.path, saved: true}
	}
}

// warnings has one line, however many routes have changed.
func (l *learned) warnings() []string {
	if len(l.changes) <= 1 {
		return l.changes
	}
	const text = "the copy answers %d routes differently, so the test has %s of production's requests; see the report"
	return []string{fmt.Sprintf(text, len(l.changes), units.Percent(l.Covered()))}
}

// refit gives a subject the routes that are left.
func (s *session) refit(subject *subject) error {
	l := s.learned
	if l == nil || l.attempts == 0 {
		return nil
	}
	if l.stale {
		l.stale, s.again = false, true
	}
	if l.keepsFile() {
		fitted := subject.file.Traffic
		fitted.Hits = l.Fitted(fitted.Hits)
		if l.Covered() < production.EnoughCovered {
			fitted.Assumed = lists.AppendNew(slices.Clone(fitted.Assumed), scenarios.AssumedPath)
		}
		subject.setTraffic(fitted)
		return nil
	}
	subject.text = l.text
	file, err := s.files().parse(subject.path, subject.text)
	was := subject.file.Traffic
	if !slices.Contains(was.Assumed, scenarios.AssumedRate) && !was.RateAccepted { // a flag may have given it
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

func (s *subject) setTraffic(t scenarios.Traffic) {
	s.file.Traffic = t
	if a := s.application; a != nil {
		for i := range a.files {
			a.files[i].Traffic = t
		}
	}
}
