package session

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/scenarios"
)

// learns reports whether the run learns its traffic from the requests of the live Pods. An unattended run does so only
// with --learn, because nobody would see its plan.
func (c Config) learns() bool {
	canLearn := c.Object != "" && len(c.Paths) == 0 && !c.Cluster.Live
	isWanted := c.Learn || !c.Yes
	return canLearn && isWanted
}

// learner returns a learner that talks to the user of this session.
func (s *session) learner() learn.Learner {
	return learn.Learner{
		Name:         strings.TrimSpace(s.Cluster.InNamespace + " " + s.Object),
		Prompt:       s.promptIfPossible,
		Tell:         s.tell,
		HasHeaders:   len(s.Headers) > 0,
		ConfirmsPlan: !s.Yes && !s.Cluster.DryRun,
	}
}

// promptIfPossible asks the user a question. If there is nobody to ask, asked is false, which is not an error.
func (s *session) promptIfPossible(ctx context.Context, question string) (answer string, asked bool, err error) {
	answer, err = s.prompt(ctx, question)
	if errors.Is(err, ErrNobodyToAsk) {
		return "", false, nil
	}
	return answer, true, err
}

// learnTraffic makes the scenario file at path from the requests of the live Pods, and returns its text. The text is
// nil if no source has a request that can be sent.
func (s *session) learnTraffic(ctx context.Context, path string, w scenarios.Workload, g scenarios.Guess,
) ([]byte, error) {
	s.tell.Notice("looking at the requests that " + w.Object + " gets")
	s.findPrometheus(ctx, w)
	observed, err := learn.Observe(ctx, s.Production(), w, g)
	if err != nil {
		return nil, err
	}
	return s.adoptTraffic(ctx, path, observed)
}

// adoptTraffic makes the observed requests the traffic of the session, and returns the text of the scenario file. The
// text is nil if none of the requests can be sent.
func (s *session) adoptTraffic(ctx context.Context, path string, observed learn.Observed) ([]byte, error) {
	s.logsShowLogin = observed.Seen.AsksForLogin
	outcome, err := s.learner().Adopt(ctx, path, observed)
	s.learned = outcome.Traffic
	s.gavePaths = outcome.GavePaths
	return outcome.Text, err
}

// readLoggedAddress returns the public address that the logs of the live Pods name. It reads the logs only if the user
// has given a path, and otherwise returns the zero address.
func (s *session) readLoggedAddress(ctx context.Context, w scenarios.Workload, g scenarios.Guess,
) scenarios.PublicAddress {
	if len(s.Paths) == 0 {
		return scenarios.PublicAddress{}
	}
	seen, _, _ := s.Production().ReadTraffic(ctx, w, g.HTTPS) // without logs, the other sources decide
	return seen.Public
}

// AskForPaths asks the user for the paths and the peak rate of a workload that Prepare has left out, and puts them
// into c. answered is true if the user has given both.
func AskForPaths(ctx context.Context, c *Config, tell event.Listener) (answered bool, _ error) {
	s := newSession(*c, nil, tell)
	s.Yes = false // only the plan is agreed to elsewhere
	g := scenarios.Guess{Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}}
	_, err := s.learner().AskForPaths(ctx, &scenarios.Workload{}, &g)
	c.Paths = append([]string{g.Path}, g.MorePaths...)
	c.Rate = strconv.FormatFloat(g.Rate, 'f', -1, 64) + "/s"
	if err == nil && len(g.Assumed) == 1 {
		s.tell.Notice("without a peak rate, these paths are not tested")
	}
	return len(g.Assumed) == 0, err
}

// askForTraffic asks the user which requests a new service will get, because no live Pod can show them. It asks
// nothing if the user has given paths.
func (s *session) askForTraffic(ctx context.Context, w *scenarios.Workload, g *scenarios.Guess) (err error) {
	if len(s.Paths) > 0 {
		return nil
	}
	s.tell.Notice(w.Object + " is not deployed, so its traffic can't be learned. Give --path and --rate, " +
		"or write a scenario file from OpenAPI or HAR: plimsoll init" + s.Release.Arguments() + " --from FILE -o " +
		s.defaultFile())
	s.gavePaths, err = s.learner().AskForPaths(ctx, w, g)
	return err
}
