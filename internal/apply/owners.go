package apply

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/trial"
)

type leftError struct{ error }

func (e leftError) Unwrap() error { return e.error }

// Left marks the reason for which a workload stays as it is on purpose. That fails no run over many workloads.
func Left(why error) error { return leftError{why} }

// IsLeft is true of an error that Left has marked.
func IsLeft(err error) bool { return errors.As(err, new(leftError)) }

// Respects fails if the result goes against what the owners have decided. now is what the containers have.
func (r Result) Respects(d owners.Decision, now trial.Settings) error {
	if err := d.Refusal(); err != nil {
		return Left(err)
	}
	minimums := d.Minimums(now)
	if r.Untested() != nil && !slices.Contains(r.Allow, AllowBelowTest) { // the test may be newer than the scan
		minimums = append(minimums, d.ConfirmedRequests(now)...)
	}
	for _, m := range minimums {
		request := func(s trial.Settings) int64 { return cmp.Or(s.Request(m.Limit), s.Limit(m.Limit)) }
		if is := request(r.Settings); r.Report.Goal.Derives(m.Limit) && is < min(m.Amount, request(now)) {
			return Left(fmt.Errorf("%s, and the new request of container %s is %s; scan or tune it again",
				m.Why, m.Container, m.Resource.Text(is)))
		}
	}
	return nil
}
