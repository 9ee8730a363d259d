package session

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

const (
	// listTime limits reading the API server and the kubelets, and surveyTime the histories and the commands in Pods.
	listTime, surveyTime = 2 * time.Minute, 20 * time.Minute
)

// Survey ranks the workloads of a scope, and proposes values for them from production alone. It changes nothing, and
// runs cat in the live Pods only with exec. c keeps the Prometheus and its answers, for the runs that follow.
func Survey(ctx context.Context, c *Config, scope survey.Scope, exec bool, tell event.Listener,
) (ranking.Ranking, error) {
	s := newSession(*c, nil, tell)
	ranked, err := s.survey(ctx, scope, survey.Sources{Exec: exec})
	c.Prometheus = s.Prometheus
	c.discovery = s.discovery
	c.histories = s.histories
	return ranked, err
}

func (s *session) survey(ctx context.Context, scope survey.Scope, from survey.Sources) (ranking.Ranking, error) {
	if err := s.Prometheus.Validate(); err != nil {
		return ranking.Ranking{}, err
	}
	if err := s.CheckMemoryFlags(); err != nil {
		return ranking.Ranking{}, err
	}
	client, err := s.Cluster.Connect(ctx)
	if err != nil {
		return ranking.Ranking{}, err
	}
	listing, cancel := context.WithTimeout(ctx, listTime)
	defer cancel()
	read, err := survey.Read(listing, client, scope)
	if err != nil {
		return ranking.Ranking{}, err
	}
	s.findPrometheusOf(ctx, read.Oldest()...)
	if s.Prometheus.URL == "" && s.discovery.PassedOver() {
		read.Reading.Unread = append(read.Reading.Unread, "history: "+s.discovery.WhyNone)
	}
	from.Metrics, from.Named, from.MemoryLimit = s.Production().Metrics, !s.discovery.Found, s.MemoryLimit
	from.Histories = s.histories
	ctx, cancel = context.WithTimeout(ctx, surveyTime)
	defer cancel()
	return read.Propose(ctx, from)
}

// ScanFailure is nil unless a scan lacks the history that the user has named, or has met a mistyped annotation.
func ScanFailure(r ranking.Ranking) error {
	if err := r.Failure(); err != nil || len(r.Mistakes) == 0 {
		return err
	}
	return fault.BadInput(errors.New(strings.Join(r.Mistakes, "\n")))
}
