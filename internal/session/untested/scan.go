// Package untested gives values from production alone, without a trial: to scan, and to a search that has found none.
package untested

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

const (
	// listTime limits reading the API server and the kubelets, and surveyTime the histories and the commands in Pods.
	listTime, surveyTime = 2 * time.Minute, 20 * time.Minute
)

// Scan ranks the workloads of a scope, and proposes values for them from production alone. It changes nothing, and
// runs cat in the live Pods only with exec. c keeps the Prometheus and its answers, for the runs that follow.
func Scan(ctx context.Context, c *subject.Config, scope survey.Scope, exec bool, tell event.Listener,
) (ranking.Ranking, error) {
	s := subject.NewReader(*c, tell)
	ranked, err := propose(ctx, s, scope, survey.Sources{Exec: exec})
	c.Prometheus = s.Prometheus
	c.Discovery = s.Discovery
	c.Histories = s.Histories
	return ranked, err
}

// propose reads the workloads of a scope and their usage, and returns their ranking with the proposed values.
func propose(ctx context.Context, s *subject.Reader, scope survey.Scope, from survey.Sources) (ranking.Ranking, error) {
	if err := s.Prometheus.Validate(); err != nil {
		return ranking.Ranking{}, err
	}
	if err := s.Choices.Validate(); err != nil {
		return ranking.Ranking{}, fault.BadInput(err)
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
	s.FindPrometheusOf(ctx, read.Oldest()...)
	if s.Prometheus.URL == "" && s.Discovery.PassedOver() {
		read.Reading.Unread = append(read.Reading.Unread, "history: "+s.Discovery.WhyNone)
	}
	from.Metrics = s.Production().Metrics
	from.Named = !s.Discovery.Found
	from.Choices = s.Choices
	from.Histories = s.Histories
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
