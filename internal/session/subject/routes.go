package subject

import (
	"slices"

	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/scenarios"
)

// FitSavedRoutes lets the run fit the routes of a file that an earlier run has learned. Only a search does so, because
// other commands have to notice a release that refuses a route.
func (r *Reader) FitSavedRoutes(s Subject) {
	if r.Learned == nil && s.File.Traffic.Learned {
		r.Learned = learn.FromSavedFile(s.Path, s.File.Traffic.Hits)
	}
}

// TakeFittedRoutes gives s the learned routes that are left after the copy has refused some.
func (r *Reader) TakeFittedRoutes(s *Subject) error {
	traffic, err := r.fittedTraffic(s)
	if err != nil {
		return err
	}
	for _, file := range s.Files() {
		file.Traffic = traffic
	}
	return nil
}

// fittedTraffic returns the traffic of s with the routes that are left. If the scenario file was written again, s gets
// its new text.
func (r *Reader) fittedTraffic(s *Subject) (scenarios.Traffic, error) {
	was := s.File.Traffic
	if r.Learned.KeepsFile() {
		return r.Learned.ApplyChanges(was), nil
	}
	s.Text = r.Learned.Text
	file, err := r.Files().Parse(s.Path, s.Text)
	if !slices.Contains(was.Assumed, scenarios.AssumedRate) && !was.RateAccepted { // a flag may have given the rate
		ConfirmRate(&file.Traffic)
	}
	for i, h := range file.Traffic.Hits { // the rows that the user has agreed to, whatever the files have by now
		if at := slices.IndexFunc(was.Hits, func(w scenarios.Hit) bool { return w.Name == h.Name }); at >= 0 {
			file.Traffic.Hits[i].Data = was.Hits[at].Data
		}
	}
	setHeaders(&file.Traffic, s.headers)
	return file.Traffic, err
}
