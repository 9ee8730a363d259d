package subject

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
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
func (r *Reader) learner() learn.Learner {
	return learn.Learner{
		Name:         strings.TrimSpace(r.Cluster.InNamespace + " " + r.Object),
		Prompt:       r.promptIfPossible,
		Tell:         r.Tell,
		HasHeaders:   len(r.Headers) > 0,
		ConfirmsPlan: !r.Yes && !r.Cluster.DryRun,
	}
}

// promptIfPossible asks the user a question. If there is nobody to ask, asked is false, which is not an error.
func (r *Reader) promptIfPossible(ctx context.Context, question string) (answer string, asked bool, err error) {
	answer, err = r.prompt(ctx, question)
	if errors.Is(err, allow.ErrNobodyToAsk) {
		return "", false, nil
	}
	return answer, true, err
}

// learnTraffic makes the scenario file at path from the requests of the live Pods, and returns its text. The text is
// nil if no source has a request that can be sent.
func (r *Reader) learnTraffic(ctx context.Context, path string, w scenarios.Workload, g scenarios.Guess,
) ([]byte, error) {
	r.Tell.Notice("looking at the requests that " + w.Object + " gets")
	r.FindPrometheus(ctx, w)
	observed, err := learn.Observe(ctx, r.Production(), w, g)
	if err != nil {
		return nil, err
	}
	return r.AdoptTraffic(ctx, path, observed)
}

// AdoptTraffic makes the observed requests the traffic of the session, and returns the text of the scenario file. The
// text is nil if none of the requests can be sent.
func (r *Reader) AdoptTraffic(ctx context.Context, path string, observed learn.Observed) ([]byte, error) {
	r.LogsShowLogin = observed.Seen.AsksForLogin
	outcome, err := r.learner().Adopt(ctx, path, observed)
	r.Learned = outcome.Traffic
	r.gavePaths = outcome.GavePaths
	return outcome.Text, err
}

// readLoggedAddress returns the public address that the logs of the live Pods name. It reads the logs only if the user
// has given a path, and otherwise returns the zero address.
func (r *Reader) readLoggedAddress(ctx context.Context, w scenarios.Workload, g scenarios.Guess,
) scenarios.PublicAddress {
	if len(r.Paths) == 0 {
		return scenarios.PublicAddress{}
	}
	seen, _, _ := r.Production().ReadTraffic(ctx, w, g.HTTPS) // without logs, the other sources decide
	return seen.Public
}

// AskForPaths asks the user for the paths and the peak rate of a workload that Prepare has left out, and puts them
// into c. answered is true if the user has given both.
func AskForPaths(ctx context.Context, c *Config, tell event.Listener) (answered bool, _ error) {
	r := NewReader(*c, tell)
	r.Yes = false // only the plan is agreed to elsewhere
	g := scenarios.Guess{Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}}
	_, err := r.learner().AskForPaths(ctx, &scenarios.Workload{}, &g)
	c.Paths = append([]string{g.Path}, g.MorePaths...)
	c.Rate = strconv.FormatFloat(g.Rate, 'f', -1, 64) + "/s"
	if err == nil && len(g.Assumed) == 1 {
		r.Tell.Notice("without a peak rate, these paths are not tested")
	}
	return len(g.Assumed) == 0, err
}

// askForTraffic asks the user which requests a new service will get, because no live Pod can show them. It asks
// nothing if the user has given paths.
func (r *Reader) askForTraffic(ctx context.Context, w *scenarios.Workload, g *scenarios.Guess) (err error) {
	if len(r.Paths) > 0 {
		return nil
	}
	r.Tell.Notice(w.Object + " is not deployed, so its traffic can't be learned. Give --path and --rate, " +
		"or write a scenario file from OpenAPI or HAR: plimsoll init" + r.Release.Arguments() + " --from FILE -o " +
		r.ScenarioFile())
	r.gavePaths, err = r.learner().AskForPaths(ctx, w, g)
	return err
}
