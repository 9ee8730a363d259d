package reports

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/trial"
)

// liveView is the trial that runs now. Its charts are filled by events.
type liveView struct {
	// Page numbers the pages of a run.
	Page         int
	What, Reason string
	Figures      []figure
}

// HTMLLive writes the page of a run that goes on: the report so far, and the running trial. The page follows "events" beside it: an
// event "page" has a newer page, "figures" has the LiveFigures of the running trial.
func HTMLLive(w io.Writer, r Run, now trial.Trial, number int) error {
	p, err := newPage(r)
	if err != nil {
		return fmt.Errorf("render the live page: %w", err)
	}
	p.inlined = inline("live.js")
	p.Policy += "; connect-src 'self'"
	p.Document.Verdict, p.Document.Tone, p.Document.Next, p.Usage = fmt.Sprintf("Trial %d is running", now.Number), document.Doubt, nil, nil
	p.Live = &liveView{Page: number, What: StepText(r.Goal, now.Step), Reason: sentence(now.Step.Reason),
		Figures: []figure{{Kind: "hits", Title: "Requests per second"}, {Kind: "response", Title: "Response time"}}}
	for _, c := range now.Step.Settings {
		name := clean(c.Container)
		p.Live.Figures = append(p.Live.Figures, figure{Kind: "cpu", Key: name, Title: name + ": CPU against its limit"},
			figure{Kind: "memory", Key: name, Title: name + ": memory against its limit"})
	}
	return writePage(w, "report.html", p)
}

// LiveFigures is JSON for the charts of the running trial. It has all of them so far, thinned out, so that a browser keeps nothing.
func LiveFigures(r Run, now trial.Trial) ([]byte, error) {
	r.Trials = append(r.Trials[:len(r.Trials):len(r.Trials)], now)
	return json.Marshal(newTrialData(r, now))
}
