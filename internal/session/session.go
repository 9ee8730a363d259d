// Package session runs the trials of a command: Tune, Check, Capacity or Envelope. Each takes a config, a way to ask
// the user and a listener for events, and returns a result, or an error of a kind that package fault knows.
//
// All go through run.go: open the workload, begin a run log, run trials, restore. To add a command that runs trials, add a file like
// check.go.
//
// Package learn makes the traffic of a run from the live Pods; learn.go and refit.go call it. Package evidence reads
// what production has used; production.go and live_facts.go call it.
package session

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Config says what to test, for every command. Empty fields keep what the scenario file says.
type Config struct {
	// File is the scenario file: by default scenarios.yaml, or NAME.plimsoll.yaml for an Object. Text, if given, is its content.
	File string
	Text []byte
	// Object is a workload in a cluster, such as deploy/web. If it has no scenario file yet, the run writes one.
	Object string
	// Release names a version of it that is not deployed. next is that version, once it has been read.
	Release release.Config
	next    *release.Release
	// RaiseOnly keeps a search from lowering any request or limit.
	RaiseOnly bool
	// Selector, if given, chooses the workloads that are tested together with Object, which is their entry.
	Selector string
	// Keep names those of them that are copied, and keep their values.
	Keep []string
	// Docker is an image or a Compose service. If it has no scenario file yet, the run writes one.
	Docker Docker
	// URL is a running service, instead of a file. It holds no password.
	URL string
	// Paths, Rate and SLOs replace those of the file. They are written as in the file.
	Paths []string
	Rate  string
	SLOs  []string
	// Headers go with each request, and into no file.
	Headers []HeaderSource
	// CloneVolumes gives the copy a clone of each PVC.
	CloneVolumes bool
	// Untouched is nil unless the tests of other workloads come first.
	Untouched *evidence.Untouched
	// RateQuery and Histogram find the hits of the live workload, as in production.Metrics.
	RateQuery, Histogram string
	// Stall replaces tuning.pile_up.stall, and PileUp says whether a search sends a pile-up. nil: the file decides.
	Stall  *time.Duration
	PileUp *bool
	// MaxDuration replaces job.max_duration of the file.
	MaxDuration time.Duration
	// MemoryLimit replaces tuning.memory_limit, unless it is empty.
	MemoryLimit scenarios.MemoryLimit
	// Uncompared gives the values of the test alone: neither production nor configured sizes are floors, and a Prometheus is not asked.
	Uncompared bool
	// Model is tested instead of the workload, if it is set.
	Model *scenarios.SimulatedService
	// demoInEngine runs the demo service of the file in a container.
	demoInEngine bool

	// Reports gets a folder for the run, with its log.
	Reports reportdir.Dir
	// Version is that of this program.
	Version string
	// LookupEnv reads the variables that the scenario file names; nil: those of this process. Stdin is for the file "-".
	LookupEnv func(string) (string, bool)
	Stdin     io.Reader
	// Piped has the content of the arguments that are pipes.
	Piped input.Piped
	// Yes agrees to the plan without asking.
	Yes bool
	// Learn replays the requests of the live Pods to the copy, also with Yes.
	Learn bool
	// Prompt returns the user's answer to a question, or ErrNobodyToAsk. It may be nil.
	Prompt     func(ctx context.Context, question string) (string, error)
	Prometheus prometheus.Config
	// FindsPrometheus looks for one among the cluster's Services, if Prometheus has no URL.
	FindsPrometheus bool
	// discovery is the outcome of that search. It is zero if no search was made.
	discovery evidence.Discovery
	// histories caches the answers of Prometheus.
	histories *survey.Histories
	Cluster   cluster.Config
	// FallsBack gives a search that finds no values those of production.
	FallsBack bool
	// AcceptsRate: the user has seen the rate of the learned traffic in a plan, which said that it may be too low.
	AcceptsRate bool
}

// Ask returns nil if the user agrees to what the last notice said. A nil Ask agrees to nothing.
type Ask func(context.Context) error

// ErrNobodyToAsk is the answer if a plan needs agreement, and nobody can give it.
var ErrNobodyToAsk = fault.BadInput(errors.New("this has to be confirmed, and there is no terminal to ask: add --yes"))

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
	Config
	ask  Ask
	tell event.Listener
	// secrets filters all that leaves the session: events, the log, the result and the error. It is set before anything runs.
	secrets *redact.Filter
	// again: the run starts over, and the user has agreed already.
	again bool
	// learned is nil unless the traffic comes from the live Pods.
	learned *learn.Traffic
	// shown are the files of learned traffic, as the plan describes them.
	shown learn.Digests
	// agreed: the user has agreed to the plan. declined: the user has ended the run at a question.
	agreed, declined bool
	// gavePaths: the user has typed them at a question.
	gavePaths bool
	// logsShowLogin: the live Pods have refused requests for lack of one.
	logsShowLogin bool
	// saidYes comes before agreed: it is also true if the copy then failed to start or to answer.
	saidYes bool
	// watched is what the live Pods have used during the last search.
	watched []trial.LiveUse
}

func newSession(c Config, ask Ask, listen event.Listener) *session {
	if c.LookupEnv == nil {
		c.LookupEnv = os.LookupEnv
	}
	c.histories = cmp.Or(c.histories, &survey.Histories{})
	s := &session{Config: c, ask: ask}
	s.tell = s.filtered(event.All(listen))
	return s
}

func (s *session) filtered(listen event.Listener) event.Listener {
	return func(e event.Event) error { return listen(redact.Value(s.secrets, e)) }
}

func (s *session) confirm(ctx context.Context) (err error) {
	defer func() { s.saidYes, s.declined = err == nil, err != nil }()
	switch {
	case s.Yes:
		return nil
	case s.ask == nil:
		return ErrNobodyToAsk
	}
	if err := s.ask(ctx); err != nil {
		return err
	}
	return s.shown.CheckUnchanged()
}

func (s *session) prompt(ctx context.Context, question string) (string, error) {
	if s.Yes || s.Prompt == nil {
		return "", ErrNobodyToAsk
	}
	answer, err := s.Prompt(ctx, question)
	s.declined = err != nil && !errors.Is(err, ErrNobodyToAsk)
	return answer, err
}
