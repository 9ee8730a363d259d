package subject

import (
	"errors"

	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// lackingError is an error that has ended a run before its first trial, and that a flag could have avoided.
type lackingError struct {
	error
	lack trial.Lack
}

func (e lackingError) Unwrap() error { return e.error }

// WithLack returns err with what a flag could give to the run, for LackOf.
func WithLack(err error, lack trial.Lack) error {
	if lack == "" {
		return err
	}
	return lackingError{err, lack}
}

// LackOf returns what a flag could give to a run that has ended with err, or "" if no flag would help.
func LackOf(err error) trial.Lack {
	e, _ := errors.AsType[lackingError](err)
	return e.lack
}

// LoggedLack returns trial.LacksLogin if the logs of the live Pods show refusals for lack of a log-in, and t has no
// credentials. Otherwise it returns "".
func (r *Reader) LoggedLack(t scenarios.Traffic) trial.Lack {
	if r.LogsShowLogin && !learn.HasCredentials(t) {
		return trial.LacksLogin
	}
	return ""
}
