// Package session takes a run through its five steps: read the subject, plan, run trials, decide, and report. run.go
// has those steps. tune.go, check.go, capacity.go and envelope.go add what differs between the commands. Each command
// takes a config, a way to ask the user and a listener for events, and returns a result, or an error of a kind that
// package fault knows.
package session

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// Config says what to test, for every command.
type Config = subject.Config

// Ask returns nil if the user agrees to what the last notice said. A nil Ask agrees to nothing.
type Ask func(context.Context) error

// Result is what a run found. It comes with an error too, if that ended the trials early.
type Result struct {
	// Judgement is Pass if the answer was confirmed, Fail if the workload can't do what was asked, and else Inconclusive.
	Judgement trial.Judgement
	Report    reports.Run
	// Folder holds the run log; File is the scenario file.
	Folder, File string
}

// session is one call of a command.
type session struct {
	*subject.Reader
	ask Ask
	// saidYes is true once the user has agreed to the plan. opened is true once the workload was ready for trials.
	saidYes, opened bool
	// watched is what the live Pods have used during the last search.
	watched []trial.LiveUse
}

// newSession returns a session that has read nothing yet.
func newSession(c Config, ask Ask, listen event.Listener) *session {
	return &session{Reader: subject.NewReader(c, listen), ask: ask}
}

// confirm returns nil if the user agrees to the plan, and if the files that the plan describes have not changed since.
func (s *session) confirm(ctx context.Context) (err error) {
	switch {
	case s.Yes:
	case s.ask == nil:
		err = allow.ErrNobodyToAsk
	default:
		if err = s.ask(ctx); err == nil {
			err = s.Shown.CheckUnchanged()
		}
	}
	s.saidYes = err == nil
	s.Declined = err != nil
	return err
}
