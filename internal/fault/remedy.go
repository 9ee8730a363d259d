package fault

import "strings"

// Remedy is what a user of the command line can do about an error. It is no part of the error's text, because the operator's
// users have no flags.
type Remedy struct {
	// Flag is the one that helps, and Value what it gets; Value may be empty.
	Flag, Value string
	// Text follows that of the error, and begins with its own punctuation.
	Text string
	// Lead is the part of Text before "add --allow". It is empty for other flags.
	Lead string
}

// Allow is the remedy for a refusal. anyway is like "to test it anyway,".
func Allow(anyway, words string) Remedy {
	lead := "; " + anyway + " "
	return Remedy{Flag: "--allow", Value: words, Lead: lead, Text: lead + "add --allow " + words}
}

type remedied struct {
	error
	remedy Remedy
}

func (e remedied) Unwrap() error { return e.error }

// WithRemedy leaves the text and the kind of err as they are. nil stays nil.
func WithRemedy(err error, r Remedy) error {
	if err == nil {
		return nil
	}
	return remedied{err, r}
}

// Message is the text of err for the command line, with each remedy after its cause.
func Message(err error) string { return MessageWith(err, func(r Remedy) string { return r.Text }) }

// MessageWith lets word write each remedy, or leave it out.
func MessageWith(err error, word func(Remedy) string) string {
	rest, text := err.Error(), ""
	for _, e := range remediesOf(err) {
		end := len(rest) // if a secret was cut from the cause
		if at := strings.Index(rest, e.Error()); at >= 0 {
			end = at + len(e.Error())
		}
		text, rest = text+rest[:end]+word(e.remedy), rest[end:]
	}
	return text + rest
}

// Remedies returns the remedies of err, and of all that it wraps or joins.
func Remedies(err error) (all []Remedy) {
	for _, e := range remediesOf(err) {
		all = append(all, e.remedy)
	}
	return all
}

// remediesOf are in the order in which their causes end.
func remediesOf(err error) (all []remedied) {
	switch e := err.(type) { //nolint:errorlint // this is the walk through the wrapped errors
	case remedied:
		return append(remediesOf(e.error), e)
	case interface{ Unwrap() error }:
		return remediesOf(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range e.Unwrap() {
			all = append(all, remediesOf(one)...)
		}
	}
	return all
}

// Cause returns the first line of an error, and the first item if that line opens a list.
func Cause(err error) string {
	cause, rest, _ := strings.Cut(err.Error(), "\n")
	if item, _, _ := strings.Cut(rest, "\n"); strings.HasSuffix(cause, ":") {
		return cause + " " + strings.TrimSpace(item)
	}
	return cause
}
