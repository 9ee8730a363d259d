package fault

import "errors"

type detailed struct {
	error
	details string
}

func (e detailed) Error() string { return e.error.Error() + e.details }

func (e detailed) Unwrap() error { return e.error }

// WithDetails returns err followed by details, such as a list or advice on flags, which begin with their own
// punctuation. Brief leaves the details out.
func WithDetails(err error, details string) error { return detailed{err, details} }

// Brief returns the cause of err in one line, for a reader who has not run the command.
func Brief(err error) string {
	if e, hasDetails := errors.AsType[detailed](err); hasDetails {
		return Brief(e.error)
	}
	return InOneLine(err.Error())
}
