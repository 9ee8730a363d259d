package main

import (
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/plimsoll/plimsoll/internal/runlog"
	"github.com/plimsoll/plimsoll/internal/screen"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// view shows the trial in progress, on the whole terminal or in a live line, and keeps a line for every finished one.
type view struct {
	*terminal
	app *app
	// send is nil without a full screen.
	send   func(tea.Msg)
	goal   trial.Goal
	trials []trial.Trial
	began  time.Time
}

func newView(a *app, goal trial.Goal) *view {
	return &view{terminal: newTerminal(a.Err, a.settings, a.lookupEnv), app: a, goal: goal, began: time.Now()}
}

// show puts up a full screen if it fits. From then on the lines are kept for its end.
func (v *view) show(title string, budget time.Duration, searches bool) {
	model := screen.Trials{Title: title, Goal: v.goal, Budget: budget, Searches: searches, Ended: v.trials}
	if page := v.app.followers.page; page != nil {
		model.Address = page.URL()
	}
	v.send = v.app.showTrials(model)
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

// begin also shows the trials that a resumed search has already.
func (v *view) begin(c runlog.Contents) {
	v.trials = c.Trials
	if c.Header.Simulated {
		v.keep(v.style(reports.Doubt, "SIMULATED: a model is measured, not a real service"))
	}
	w := c.Header.File.Workload
	v.keep(fmt.Sprintf("tuning %s: at most %s in %s",
		reports.Clean(w.Name), units.Count(v.goal.Tuning.MaxTrials, "trial"), units.Time(v.goal.Tuning.MaxTime)))
	for i, t := range c.Trials {
		next := tuner.Decide(v.goal, c.Trials[:i+1])
		v.keep(reports.TrialLine(v.goal, t, &next, v.style))
	}
	v.show("tuning "+w.Name, v.goal.Tuning.MaxTime, true)
}

// record saves a finished trial and keeps its line. The next step is decided here and in the search: that takes less
// than a millisecond and gives the same result.
func (v *view) record(log *runlog.Log, t trial.Trial) error {
	if err := log.Append(t); err != nil {
		return err
	}
	v.trials = append(v.trials[:len(v.trials):len(v.trials)], t)
	next := tuner.Decide(v.goal, v.trials)
	v.keep(reports.TrialLine(v.goal, t, &next, v.style))
	v.ended(t)
	return nil
}

func (v *view) ended(t trial.Trial) {
	v.began = time.Now()
	if page := v.app.followers.page; page != nil {
		page.Ended(t)
	}
	if v.send != nil {
		v.send(t)
	}
}

func (v *view) progress(p runner.Progress) {
	now := time.Now()
	if page := v.app.followers.page; page != nil {
		page.Progress(p)
	}
	if metrics := v.app.followers.metrics; metrics != nil {
		metrics.Progress(p)
	}
	if v.send != nil {
		v.send(screen.Progress{At: now, Progress: p})
		return
	}
	line := fmt.Sprintf("%3d  %s  %s", len(v.trials)+1, reports.Clean(p.Step.Scenario), now.Sub(v.began).Truncate(time.Second))
	switch {
	case p.Step.Purpose == "": // a load alone
		line = fmt.Sprintf("%s  %s of %s  %s", reports.Clean(p.Step.Scenario), p.Second.At.Truncate(time.Second), p.Planned, reports.LoadLine(*p.Second))
	case p.Second == nil:
		line += "  " + string(p.Phase)
	default:
		line += fmt.Sprintf(" (load %s of %s)  %s", p.Second.At.Truncate(time.Second), p.Planned, reports.LoadLine(*p.Second))
		line += useLine(p)
	}
	v.live(now, line)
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

func (v *view) beginCheck(h runlog.Header, budget time.Duration) {
	if h.Simulated {
		v.keep(v.style(reports.Doubt, "SIMULATED: a model is measured, not a real service"))
	}
	w := h.File.Workload
	v.keep(fmt.Sprintf("checking %s at its current limits", reports.Clean(w.Name)))
	v.show("checking "+w.Name, budget, false)
}

func (v *view) beginCapacity(h runlog.Header, budget time.Duration) {
	if h.Simulated {
		v.keep(v.style(reports.Doubt, "SIMULATED: a model is measured, not a real service"))
	}
	w := h.File.Workload
	v.keep(fmt.Sprintf("raising the rate on %s until an SLO fails twice", reports.Clean(w.Name)))
	v.show("capacity of "+w.Name, budget, false)
}

// recordCheck is for runs that change no limit.
func (v *view) recordCheck(t trial.Trial) error {
	v.trials = append(v.trials[:len(v.trials):len(v.trials)], t)
	v.keep(reports.TrialLine(v.goal, t, nil, v.style))
	v.ended(t)
	return nil
}
