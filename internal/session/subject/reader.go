// Package subject reads what a run is to test: the scenario file, with the flags over it. If there is no such file
// yet, it makes one. It changes no workload. Start with Reader.Read.
package subject

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/survey"
)

// Reader reads the subject of one call of a command, and keeps what it has found out on the way.
type Reader struct {
	Config
	// Tell passes an event on to the listeners, without secrets.
	Tell event.Listener
	// Secrets filters all that leaves the session: events, the log, the result and the error. Read sets it.
	Secrets *redact.Filter
	// Learned is nil unless the traffic comes from the live Pods.
	Learned *learn.Traffic
	// Shown identifies the files of learned traffic as the plan describes them.
	Shown learn.Digests
	// Declined is true if the user has ended the run at a question.
	Declined bool
	// LogsShowLogin is true if the live Pods have refused requests for lack of a log-in.
	LogsShowLogin bool
	// gavePaths is true if the user has typed paths at a question.
	gavePaths bool
}

// NewReader returns a Reader that tells listen what it does. listen may be nil.
func NewReader(c Config, listen event.Listener) *Reader {
	if c.LookupEnv == nil {
		c.LookupEnv = os.LookupEnv
	}
	c.Histories = cmp.Or(c.Histories, &survey.Histories{})
	r := &Reader{Config: c}
	r.Tell = r.WithoutSecrets(event.All(listen))
	return r
}

// WithoutSecrets returns a listener that removes the secrets from each event before listen gets the event.
func (r *Reader) WithoutSecrets(listen event.Listener) event.Listener {
	return func(e event.Event) error { return listen(redact.Value(r.Secrets, e)) }
}

// prompt returns the user's answer to a question, or ErrNobodyToAsk in an unattended run.
func (r *Reader) prompt(ctx context.Context, question string) (string, error) {
	if r.Yes || r.Prompt == nil {
		return "", allow.ErrNobodyToAsk
	}
	answer, err := r.Prompt(ctx, question)
	r.Declined = err != nil && !errors.Is(err, allow.ErrNobodyToAsk)
	return answer, err
}

// Read returns what the run is to test. It reads the version that is not deployed, finds or makes the scenario file,
// puts the flags over that file, and gives a copy its share of the load.
func (r *Reader) Read(ctx context.Context) (Subject, error) {
	rate, slos, err := r.parseLoadFlags()
	if err := cmp.Or(err, r.Choices.Validate()); err != nil {
		return Subject{}, fault.BadInput(err)
	}
	if err := r.readRelease(ctx); err != nil {
		return Subject{}, err
	}
	s, err := r.readOrMakeFile(ctx, rate)
	if err != nil {
		return Subject{}, err
	}
	if s.File.Workload.Hosts, err = r.PullRequest.acceptedHosts(s); err != nil {
		return Subject{}, err
	}
	if r.Next != nil && !s.InCluster() {
		return Subject{}, fault.BadInput(errOneWorkload)
	}
	if s.File.Traffic.Learned && r.Text == nil {
		r.Shown = learn.DigestFiles(s.Path, s.File.Traffic.Hits)
		if !s.Unsaved && !r.Cluster.Planned {
			r.Tell.Notice("its traffic was learned " + learn.DescribeOrigin(s.Path, s.Text, r.Cluster.Name()))
		}
	}
	if err := r.overrideWorkload(ctx, &s); err != nil {
		return Subject{}, err
	}
	if err := r.overrideLoad(ctx, &s, rate, slos); err != nil {
		return Subject{}, err
	}
	if err := r.addHeaders(ctx, &s); err != nil {
		return Subject{}, err
	}
	r.Secrets = redact.New(s.File.Secrets())
	s.flags = r.identifyingFlags(s)
	s.Pods = 1
	if r.Selector != "" {
		err = r.readApplication(ctx, &s)
	} else if r.TestsCopy(s.File.Workload) {
		s.Pods = max(s.File.Workload.Replicas, 1)
		s.File = s.File.OnePod()
	}
	return s, err
}

// ReadService is Read for a command that needs a load, and so refuses a Job.
func (r *Reader) ReadService(ctx context.Context) (Subject, error) {
	s, err := r.Read(ctx)
	if err == nil && s.File.Job != nil {
		err = kubernetes.NotForJobs(s.File.Workload.Name)
	}
	return s, err
}

// identifyingFlags returns the flags that change the test but not the text of its file, for the hash of s.
func (c Config) identifyingFlags(s Subject) string {
	flags := c.GivenFlags().ForHash()
	if c.Next != nil {
		flags += " " + c.Next.ID
	}
	if s.Launch != nil {
		flags += fmt.Sprintf(" --rate %vx", s.Launch.Factor)
	}
	return flags
}
