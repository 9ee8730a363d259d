package subject

import (
	"context"
	"io"
	"time"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Config says what to test, for every command. Empty fields keep what the scenario file says.
type Config struct {
	// File is the scenario file: by default scenarios.yaml, or NAME.plimsoll.yaml for an Object. Text, if given, is its
	// content.
	File string
	Text []byte
	// Object is a workload in a cluster, such as deploy/web. If it has no scenario file yet, the run writes one.
	Object string
	// Release names a version that is not deployed. Next is that version, once ReadRelease has read it.
	Release release.Config
	Next    *release.Release
	// Selector, if given, chooses the workloads that are tested together with Object, which is their entry.
	Selector string
	// Keep names those of the chosen workloads that are copied, and keep their values.
	Keep []string
	// Docker is an image or a Compose service. If it has no scenario file yet, the run writes one.
	Docker Docker
	// URL is a running service, instead of a file. It holds no password.
	URL string
	// Paths, Rate and SLOs replace those of the file. They are written as in the file.
	Paths []string
	Rate  string
	SLOs  []string
	// Headers go with each request. A new scenario file gets the places of their values, and never the values.
	Headers []HeaderSource
	// Typed has what the user has typed. A new scenario file keeps the flags that a job in CI has to repeat.
	Typed CommandLine
	// PullRequest is the change that a job in CI tests.
	PullRequest PullRequest
	// CloneVolumes gives the copy a clone of each PVC.
	CloneVolumes bool
	// MaxDuration replaces job.max_duration of the file.
	MaxDuration time.Duration
	// Choices are the flags that say how values are sized.
	Choices choices.Given
	// ChangeWorkload changes the workload of the file, unless it is nil. The demo uses it to run elsewhere.
	ChangeWorkload func(*scenarios.Workload)
	// Learn replays the requests of the live Pods to the copy, also with Yes.
	Learn bool
	// AcceptsRate is true if a plan has shown the rate of the learned traffic, and has said that it may be too low.
	AcceptsRate bool

	Cluster    cluster.Config
	Prometheus prometheus.Config
	// FindsPrometheus looks for one among the cluster's Services, if Prometheus has no URL. Discovery is the outcome,
	// and is zero before that search. Histories caches the answers of Prometheus.
	FindsPrometheus bool
	Discovery       evidence.Discovery
	Histories       *survey.Histories
	// RateQuery and Histogram find the hits of the live workload, as in production.Metrics.
	RateQuery, Histogram string
	// Untouched is nil unless the tests of other workloads come first.
	Untouched *evidence.Untouched
	// Uncompared gives the values of the test alone: neither production nor configured sizes are floors.
	Uncompared bool
	// FallsBack gives a search that finds no values those of production.
	FallsBack bool

	// Reports gets a folder for the run, with its log.
	Reports reportdir.Dir
	// Version is that of this program.
	Version string
	// LookupEnv reads the variables that the scenario file names. If it is nil, those of this process are read.
	LookupEnv func(string) (string, bool)
	// Stdin is for the file "-", and Piped has the content of the arguments that are pipes.
	Stdin io.Reader
	Piped input.Piped
	// Yes agrees to the plan without asking.
	Yes bool
	// Prompt returns the user's answer to a question, or ErrNobodyToAsk. It may be nil.
	Prompt func(ctx context.Context, question string) (string, error)
	// OnReply shows the bodies of unexpected replies, which no event and no result has. It is nil without a terminal.
	OnReply loadgen.ReplyFunc
}

// NamesWorkload reports whether the user has named the workload, and not only its file.
func (c Config) NamesWorkload() bool { return c.Object != "" || c.Docker.Given() }

// TestsCopy reports whether w is tested in a copy with one Pod, which gets its share of the load.
func (c Config) TestsCopy(w scenarios.Workload) bool {
	return w.Kind == scenarios.Kubernetes && !c.Cluster.Live
}

// LeastWindow returns the least judged time of a trial on w whose length a command chooses, or 0 if any time will do.
func (c Config) LeastWindow(w scenarios.Workload) time.Duration {
	if w.Kind == scenarios.Kubernetes && !c.Cluster.ShortTrials() {
		return counters.MinWindow
	}
	return 0
}
