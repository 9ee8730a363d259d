package learn

import (
	"context"
	"strings"

	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Prompt asks the user a question, and returns the answer. asked is false if there is nobody to ask.
type Prompt func(ctx context.Context, question string) (answer string, asked bool, err error)

// Learner makes a scenario file from observed traffic, and asks the user for what the traffic does not show.
type Learner struct {
	// Name is what the questions call the workload, such as "shop deploy/web".
	Name string
	// Prompt asks the questions, and Tell gets the notices. Neither may be nil.
	Prompt Prompt
	Tell   event.Listener
	// HasHeaders is true if the user has given headers for the requests, such as a token.
	HasHeaders bool
	// ConfirmsPlan is true if the user will be asked to agree to a plan before any request is sent.
	ConfirmsPlan bool
}

// Outcome is what Adopt has made of the observed traffic.
type Outcome struct {
	// Text is the scenario file. It is nil if no request was found that a test can send, and the user has given none.
	Text []byte
	// Traffic is nil unless Text has the learned routes. Only then has the file been written.
	Traffic *Traffic
	// GavePaths is true if the user has typed the paths at a question.
	GavePaths bool
}

// Adopt tells the user what was observed, and writes it as a scenario file at path. If a test could send too few of
// production's requests, Adopt asks for paths first, and an answer replaces the observed routes.
func (l Learner) Adopt(ctx context.Context, path string, o Observed) (Outcome, error) {
	l.describe(o)
	if o.Seen.Covered() < production.EnoughCovered { // "plimsoll apply" would refuse the result
		gavePaths, err := l.AskForPaths(ctx, &o.Workload, &o.Guess)
		switch {
		case err != nil:
			return Outcome{GavePaths: gavePaths}, err
		case gavePaths:
			guess := WithPublicAddress(o.Guess, o.Seen.Public, l.Tell)
			return Outcome{Text: scenarios.InitObject(o.Workload, guess), GavePaths: true}, nil
		case o.Seen.Covered() == 0:
			return Outcome{}, nil
		}
	}
	o.Guess.Protocol = scenarios.HTTP1 // even if the probe is gRPC
	o.Guess = WithPublicAddress(o.Guess, o.Seen.Public, l.Tell)
	if isRateAssumed(o.Guess) {
		if err := l.choosePeak(ctx, o.Seen, &o.Guess); err != nil {
			return Outcome{}, err
		}
	}
	learned := &Traffic{Seen: o.Seen, workload: o.Workload, guess: o.Guess, path: path}
	if err := learned.writeFiles(l.Tell, l.ConfirmsPlan); err != nil {
		return Outcome{}, err
	}
	return Outcome{Text: learned.Text, Traffic: learned}, nil
}

// describe tells the user which routes were seen, what is doubtful about them, and what a test may lack.
func (l Learner) describe(o Observed) {
	seen := o.Seen
	if len(seen.Routes) > 0 {
		l.Tell.Notice(seen.Text(o.Workload.Object))
	}
	for _, doubt := range seen.Doubts {
		l.Tell.Notice("warning: " + doubt)
	}
	if seen.AsksForLogin && !l.HasHeaders {
		l.Tell.Notice("the logs have replies with 401, so the test may need a token: --header-from gives it one")
	}
	if seen.Covered() == 0 {
		const none = "no request was found that a test can send, so give one with --path"
		l.Tell.Notice(strings.Join(append([]string{none}, seen.Looked...), "\n  "))
	}
}
