// Package event is what a session tells while it runs. The run log, the terminal and the browser are listeners.
//
// A run tells Began; then Progress and TrialEnded for each trial; then TrialsEnded, perhaps Coexisted, and Finished. A Notice or a
// Status may come at any time. A search that starts over after a deploy tells all of that again.
package event

import (
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// Event is one of the types below. A listener ignores those that it does not know.
type Event interface{ event() }

// Listener gets events as they happen, and must not block. A Notice may come from any goroutine; the others come one at a time.
// An error for a Notice, a Status or a Progress is ignored; any other ends the run, which still restores the workload.
type Listener func(Event) error

// All tells each listener in turn, until one fails. It skips those that are nil.
func All(listeners ...Listener) Listener {
	return func(e Event) error {
		for _, listen := range listeners {
			if listen == nil {
				continue
			}
			if err := listen(e); err != nil {
				return err
			}
		}
		return nil
	}
}

// Notice tells a Notice.
func (l Listener) Notice(text string) { _ = l(Notice{Text: text}) }

// Detail tells a Notice that only some users want.
func (l Listener) Detail(text string) { _ = l(Notice{Text: text, Detail: true}) }

// Status tells a Status.
func (l Listener) Status(text string) { _ = l(Status{text}) }

// Progress tells a Progress.
func (l Listener) Progress(p runner.Progress) { _ = l(Progress{p}) }

// Notice is what the user has to know, such as the plan or a warning. It may have several lines, and text that others wrote.
type Notice struct {
	Text string
	// Detail: it asks nothing of the user, so a terminal shows it only on request.
	Detail bool
}

// Status is a line about the run's progress, which a quiet listener may drop.
type Status struct{ Text string }

// Began says that the workload is ready for the first trial.
type Began struct {
	Command runlog.Command
	// Report has no result yet. It has trials if a search is resumed.
	Report reports.Run
	Budget time.Duration
}

// Progress comes once a second during a trial, and when its phase changes. The step of a load without a trial has no purpose.
type Progress struct{ runner.Progress }

// TrialEnded has a judged trial.
type TrialEnded struct {
	Trial trial.Trial
	// Next is what a search does after it; nil outside a search.
	Next *trial.Step
	// Extra: it is no part of the search, but tests its result with other settings of the runtimes.
	Extra bool
}

// TrialsEnded follows the last TrialEnded.
type TrialsEnded struct {
	// Result is the step that ended a search; nil for other commands.
	Result *trial.Step
}

// Coexisted has the verdict of the trial with the workload's autoscalers.
type Coexisted struct{ Verdict autoscaling.Coexistence }

// Finished comes after the attempt to restore the workload.
type Finished struct{ Report reports.Run }

func (Notice) event()      {}
func (Status) event()      {}
func (Began) event()       {}
func (Progress) event()    {}
func (TrialEnded) event()  {}
func (TrialsEnded) event() {}
func (Coexisted) event()   {}
func (Finished) event()    {}
