package pod

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// progress is the listener that tells the Job. It never holds up a trial: only the newest state is sent.
type progress struct {
	result api.Result
	newest chan api.Result
	stop   context.CancelFunc
	ended  chan struct{}
}

func (p *Pod) newProgress(ctx context.Context) *progress {
	ctx, stop := context.WithCancel(ctx)
	g := &progress{result: api.Result{Phase: api.Running}, newest: make(chan api.Result, 1), stop: stop, ended: make(chan struct{})}
	go func() {
		defer close(g.ended)
		for result := range g.newest {
			_ = p.tell(ctx, api.Told{Result: result}) // the verdict follows
		}
	}()
	g.say("it prepares the copy")
	return g
}

func (g *progress) listen(e event.Event) error {
	switch e := e.(type) {
	case event.Progress:
		g.say(fmt.Sprintf("trial %d: %s", g.result.Trials+1, e.Step.Reason))
	case event.TrialEnded:
		g.result.Trials++
	case event.TrialsEnded:
		g.say("it removes the copy")
	}
	return nil
}

func (g *progress) say(text string) {
	if text == g.result.Message {
		return
	}
	g.result.Message = text
	select {
	case <-g.newest:
	default:
	}
	g.newest <- g.result
}

// end waits for the last call, which would otherwise overwrite the verdict.
func (g *progress) end() api.Result {
	close(g.newest)
	<-g.ended
	g.stop()
	return g.result
}

// verdict completes r with what the session returned.
func verdict(r api.Result, found *session.Result, err error) api.Result {
	r.Phase, r.Message = api.NotMeasured, ""
	switch {
	case found == nil && fault.KindOf(err) == fault.Input:
		r.Phase = api.Refused
	case found == nil:
	case found.Judgement == trial.Fail:
		r.Phase = api.Failed
	case found.Judgement == trial.Pass && (err == nil || fault.KindOf(err) == fault.Restore): // the copy goes with the Job
		r.Phase = api.Passed
	}
	if found != nil {
		describe(&r, found.Report)
		r.Warnings = forStatus(slices.Concat(warningsOf(found.Report), r.Warnings))
	}
	if err != nil {
		if r.Phase == api.NotMeasured && fault.KindOf(err) != fault.Restore { // the report gives the error as its reason
			r.Message = ""
		}
		r.Message = strings.TrimSpace(r.Message + "\n" + fault.MessageWith(err, inSpec))
	}
	if r.Phase == api.Passed && len(r.Warnings) > 0 {
		r.Message += "; see " + units.Count(len(r.Warnings), "warning") + " in status.warnings"
	}
	return r
}

// inSpec words a remedy for the owner of a LoadTest. It is empty if a LoadTest has nothing like the flag.
func inSpec(r fault.Remedy) string {
	switch r.Flag {
	case "--allow":
		return r.Lead + "add to spec.allow: " + strings.ReplaceAll(r.Value, ",", ", ")
	case "--max-time":
		return "; raise spec.maxMinutes"
	case "--image", "--pod-template":
		return "; the operator's own " + r.Flag + " sets this for all tests"
	}
	return ""
}

func describe(r *api.Result, report reports.Run) {
	settings := report.Goal.Before
	switch {
	case report.Check != nil:
		r.Message = report.Check.Why
		for i, f := range report.Check.Findings {
			if f.Error && i > 0 { // Why has the first
				r.Message += "; " + f.Text
			}
		}
	case report.Capacity != nil:
		r.Message = report.Capacity.Why
		if hits := report.Capacity.Hits; hits != nil {
			r.HitsPerSecond = strconv.FormatFloat(*hits, 'f', -1, 64)
			r.Message = fmt.Sprintf("one Pod handles %s/s; beyond that: %s", units.Number(*hits), r.Message)
			if report.Capacity.FailedIn > 0 {
				r.Message += "; that rate also failed once"
			}
		}
	case report.Result != nil && report.Result.Result != nil:
		found := report.Result.Result
		r.Message, settings = cmp.Or(found.Why, string(found.Outcome)), found.Settings
		if found.Breaks() {
			r.Message += "; the values conflict with an autoscaler, as the report shows"
		}
	}
	for _, s := range settings {
		r.Values = append(r.Values, api.Values{Container: s.Container, CPURequest: amount(s.CPURequest), CPULimit: amount(s.CPULimit),
			MemoryRequest: amount(s.MemoryRequest), MemoryLimit: amount(s.MemoryLimit)})
	}
}

// amount is empty for one that is not set.
func amount[T interface {
	~int64
	fmt.Stringer
}](a T) string {
	if a == 0 {
		return ""
	}
	return a.String()
}
