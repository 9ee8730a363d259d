package main

import (
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/screen"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// view is the listener for the terminal. It shows the trial in progress, on the whole terminal or in a live line, and keeps a line for
// every finished one.
type view struct {
	// toldAt is when in its load the running trial last said why it goes on.
	toldAt time.Duration
	*terminal
	app     *app
	servers *livepage.Servers
	// send is nil without a full screen.
	send func(tea.Msg)
	goal trial.Goal
	// ended counts the trials; began is when the last one ended.
	ended int
	began time.Time
}

func (a *app) newView(servers *livepage.Servers) *view {
	return &view{terminal: newTerminal(a.Err, a.settings, a.lookupEnv), app: a, servers: servers,
		began: time.Now()}
}

func (v *view) listen(e event.Event) error {
	switch e := e.(type) {
	case event.Notice:
		if !e.Detail || v.app.settings.Verbose {
			v.app.notice(e.Text)
		}
	case event.Status:
		v.keep(e.Text)
	case event.Began:
		v.begin(e)
	case event.Progress:
		v.progress(e.Progress)
	case event.TrialEnded:
		if v.began = time.Now(); !e.Extra { // a Status sums those up
			v.add(e.Trial, e.Next)
		}
	case event.TrialsEnded:
		v.end()
	case event.Coexisted:
		v.keep(reports.TogetherLine(e.Verdict, v.style))
	}
	return nil
}

// begin also shows the trials that a resumed search has already.
func (v *view) begin(e event.Began) {
	r, name := e.Report, printable.Line(e.Report.File.Workload.Name)
	v.goal, v.ended = r.Goal, 0
	if address := v.servers.URL(); address != "" {
		v.app.notice("live report: " + address)
	}
	if r.Simulated {
		v.keep(v.style(reports.Doubt, "SIMULATED: a model is measured, not a real service"))
	}
	model := screen.Trials{Budget: e.Budget, Ended: r.Trials}
	switch e.Command {
	case runlog.Tune:
		v.keep(fmt.Sprintf("tuning %s: at most %s%s in %s", name, units.Count(r.Goal.Tuning.MaxTrials, "trial"), tuner.OnTopText(r.Goal), units.Time(e.Budget)))
		model.Title, model.Searches = "tuning "+name, true
	case runlog.Check:
		v.keep(fmt.Sprintf("checking %s at its current limits", name))
		model.Title = "checking " + name
	case runlog.Capacity:
		v.keep(fmt.Sprintf("raising the rate on %s until an SLO fails twice", name))
		model.Title = "capacity of " + name
	case runlog.Envelope:
		v.keep(fmt.Sprintf("measuring the envelope of %s, in %s at most", name, units.Time(e.Budget)))
		model.Title = "envelope of " + name
	default:
		model.Title = fmt.Sprintf("%s on %s", e.Command, name)
	}
	for i, t := range r.Trials {
		var next *trial.Step
		if model.Searches {
			next = new(tuner.Decide(r.Goal, r.Trials[:i+1]))
		}
		v.add(t, next)
	}
	v.show(model)
}

// show puts up a full screen if it fits. From then on the lines are kept for its end.
func (v *view) show(model screen.Trials) {
	model.Goal, model.Address = v.goal, v.servers.URL()
	v.began, v.send = time.Now(), v.app.showTrials(model)
	if v.send != nil {
		v.out = shown{v.app.stage}
	}
}

// end takes the full screen down, or erases the live line.
func (v *view) end() {
	if v.send != nil {
		v.app.stage.end()
		v.send, v.out = nil, v.app.Err
	}
	v.erase()
}

func (v *view) add(t trial.Trial, next *trial.Step) {
	v.ended++
	if v.app.settings.Verbose {
		v.keep(reports.TrialLine(v.goal, t, next, v.style))
	} else {
		v.keep(reports.TrialSummary(v.goal, t, v.style))
		for _, note := range reports.SoakNotes(v.goal, t, next) {
			v.keep(v.style(reports.Faint, "     "+note))
		}
	}
	if v.send != nil {
		v.send(t)
	}
}

func (v *view) progress(p runner.Progress) {
	now := time.Now()
	v.tellGoingOn(p)
	if v.send != nil {
		v.send(screen.Progress{At: now, Progress: p})
		return
	}
	name := printable.Line(p.Step.Scenario)
	if p.Step.Rate > 0 {
		name = reports.StepText(v.goal, p.Step)
	}
	line := fmt.Sprintf("%3d  %s  %s", v.ended+1, name, now.Sub(v.began).Truncate(time.Second))
	switch {
	case p.Step.Purpose == "": // a load alone
		line = fmt.Sprintf("%s  %s of %s  %s", printable.Line(p.Step.Scenario), p.Second.At.Truncate(time.Second), p.Planned, reports.LoadLine(*p.Second))
	case p.Second == nil:
		line += "  " + string(p.Phase)
	default:
		line += fmt.Sprintf(" (load %s of %s)  this second: %s",
			p.Second.At.Truncate(time.Second), p.Planned, reports.LoadLine(*p.Second))
		line += useLine(p)
	}
	v.live(now, line)
}

// tellGoingOn says why a trial has passed its planned end: at once, and then every five minutes.
func (v *view) tellGoingOn(p runner.Progress) {
	switch {
	case p.GoesOn == "" || p.Second == nil || p.Second.At >= p.Planned:
		v.toldAt = 0
	case v.toldAt == 0 || p.Second.At >= v.toldAt+5*time.Minute:
		v.toldAt = p.Second.At
		v.keep(v.style(reports.Faint, fmt.Sprintf("     trial %d goes on until usage settles, for at most %s more. So far,\n     %s", v.ended+1,
			units.Time((p.Planned-p.Second.At).Round(time.Second)), printable.Line(p.GoesOn))))
	}
}

func useLine(p runner.Progress) string {
	var b strings.Builder
	for i, use := range p.Second.Containers {
		if i < len(p.Containers) {
			b.WriteString("  " + reports.UseLine(p.Containers[i], use))
		}
	}
	return b.String()
}
