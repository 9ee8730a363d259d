package livepage

import (
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/reports"
)

// Servers let browsers and Prometheus follow a run. Their Listen is an event.Listener.
type Servers struct {
	// Serve asks for the report, and Metrics is the address for the figures; empty: none.
	Serve   bool
	Metrics string

	page    *Page
	metrics *Metrics
}

// Listen serves from the moment that a run begins. The caller calls Close, also after an error.
func (s *Servers) Listen(e event.Event) error {
	switch e := e.(type) {
	case event.Began:
		return s.begin(e.Report)
	case event.Progress:
		if s.page != nil && e.Step.Purpose != "" {
			s.page.Progress(e.Progress)
		}
		if s.metrics != nil {
			s.metrics.Progress(e.Progress)
		}
	case event.TrialEnded:
		if s.page != nil && !e.Extra {
			s.page.Ended(e.Trial)
		}
	}
	return nil
}

func (s *Servers) begin(run reports.Run) (err error) {
	s.Close(nil) // a search may start over
	if s.Metrics != "" {
		if s.metrics, err = NewMetrics(s.Metrics, run.File.Workload.Name); err != nil {
			return fault.BadInput(err)
		}
	}
	if s.Serve {
		s.page, err = NewPage(run)
	}
	return err
}

// URL is that of the report; empty if none is served.
func (s *Servers) URL() string {
	if s.page == nil {
		return ""
	}
	return s.page.URL()
}

// Close gives browsers the saved report, which is nil if there is none.
func (s *Servers) Close(saved []byte) {
	if s.page != nil {
		if saved == nil {
			saved = []byte("The run has ended without a report.")
		}
		s.page.Close(saved)
	}
	if s.metrics != nil {
		s.metrics.Close()
	}
	s.page, s.metrics = nil, nil
}
