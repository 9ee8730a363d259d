package session

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// learned is the traffic of the live workload, in the run that has learned it. learn_peak.go chooses its rate,
// learn_files.go writes it, and learn_refit.go fits it to the copy.
type learned struct {
	traffic.Seen
	workload scenarios.Workload
	guess    scenarios.Guess
	// path is that of the scenario file, and text what the run last made of it.
	// prefix begins the names of its data files.
	path, prefix string
	text         []byte
	// changes are what the copy has shown of the routes, in so many attempts.
	changes  []string
	attempts int
	// atFirst is the share of production's requests that the test had before these changes.
	atFirst float64
	// stale: the run has to start over with these changes. fitted: a load has shown no more.
	stale, fitted bool
	// saved: an earlier run wrote the file, and the user may have edited it. The changes then hold for this run only.
	saved bool
	// lack is why routes were left out, if a flag can bring them back.
	lack trial.Lack
}

// learns is true if the run looks at the requests of the live Pods. Nobody would see the plan of an unattended run.
func (c Config) learns() bool {
	return c.Object != "" && len(c.Paths) == 0 && !c.Cluster.Live && (c.Learn || !c.Yes)
}

func (s *session) look(ctx context.Context, w scenarios.Workload, secure bool) (traffic.Seen, *production.Reader, error) {
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	d, err := s.Cluster.ReadDeployed(ctx, w)
	if err != nil {
		return traffic.Seen{}, nil, err
	}
	live := d.Traffic(w.Port, secure)
	for i := range live.Ready {
		if !s.learns() { // only the plan of learned traffic says that the live Pods are asked for their metrics
			live.Ready[i].Metrics = nil
		}
	}
	if live.NoHistory = cmp.Or(s.noPrometheus, "not asked"); s.Prometheus.URL != "" {
		if live.History, err = production.Open(ctx, s.metrics(), d.Live, time.Now()); fault.KindOf(err) == fault.Input && !s.foundPrometheus {
			return traffic.Seen{}, nil, err
		} else if err != nil {
			live.History, live.NoHistory = nil, err.Error()
		}
	}
	seen := live.Look(ctx)
	if cores, err := d.Cores(ctx); err == nil { // the usage can only cast doubt on a peak, and is no evidence for one
		seen.CheckUsage(cores)
	}
	return seen, live.History, nil
}

// learn writes the file at path from the live traffic. It returns no text if no source has a request that can be sent.
func (s *session) learn(ctx context.Context, path string, w scenarios.Workload, g scenarios.Guess) ([]byte, error) {
	w.Port = cmp.Or(g.ServedPort, w.Port)
	s.tell.Notice("looking at the requests that " + w.Object + " gets")
	s.findPrometheus(ctx, w)
	seen, history, err := s.look(ctx, w, g.HTTPS)
	if err != nil {
		return nil, err
	}
	if slices.Contains(g.Assumed, scenarios.AssumedRate) && !s.Uncompared {
		past := s.historyOf(ctx, w)
		seen.CheckBusiestHour(past.BusierThan(seen.Over), past.BusiestHour.Ago)
	}
	if slices.Contains(g.Assumed, scenarios.AssumedRate) && seen.NoPeak == "" && seen.Peak != nil {
		w.Replicas = history.Sharing(*seen.Peak, w.Replicas)
	}
	seen.Origin = originText(time.Now(), s.Cluster.Name())
	return s.adopt(ctx, &learned{Seen: seen, workload: w, guess: g, path: path})
}

// adopt tells what was seen, and makes it the traffic of the run unless nothing of it can be sent.
func (s *session) adopt(ctx context.Context, l *learned) ([]byte, error) {
	if len(l.Routes) > 0 {
		s.tell.Notice(l.Text(l.workload.Object))
	}
	for _, doubt := range l.Doubts {
		s.tell.Notice("warning: " + doubt)
	}
	if s.logsShowLogin = l.AsksForLogin; l.AsksForLogin && len(s.Headers) == 0 {
		s.tell.Notice("the logs have replies with 401, so the test may need a token: --header-from gives it one")
	}
	if l.Covered() == 0 {
		const none = "no request was found that a test can send, so give one with --path"
		s.tell.Notice(strings.Join(append([]string{none}, l.Looked...), "\n  "))
	}
	if l.Covered() < production.EnoughCovered { // apply would refuse the result
		switch err := s.askForPaths(ctx, &l.workload, &l.guess); {
		case err == nil && s.gavePaths:
			return scenarios.InitObject(l.workload, s.asUsers(l.guess, l.Public)), nil
		case err != nil, l.Covered() == 0:
			return nil, err
		}
	}
	l.guess.Protocol = scenarios.HTTP1 // even if the probe is gRPC
	l.guess = s.asUsers(l.guess, l.Public)
	if slices.Contains(l.guess.Assumed, scenarios.AssumedRate) {
		if err := s.choosePeak(ctx, l.Seen, &l.guess); err != nil {
			return nil, err
		}
	}
	if err := l.write(s.tell, !s.Yes && !s.Cluster.DryRun); err != nil {
		return nil, err
	}
	s.learned = l
	return l.text, nil
}
