package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// PileUpHits are the hits that a search may send at once. If there are none, whyNone says why.
func PileUpHits(traffic scenarios.Traffic) (hits []scenarios.Hit, whyNone string) {
	hits = slices.DeleteFunc(slices.Clone(traffic.Hits), func(h scenarios.Hit) bool { return !reads(h) })
	switch {
	case len(traffic.Command) > 0:
		return nil, "another program sends the load"
	case traffic.Protocol == scenarios.GRPCP:
		return nil, "a call of gRPC may write"
	case len(hits) == 0 && traffic.HasVisits():
		return nil, "a step can't be sent without its visit, and any other request may write"
	case len(hits) == 0:
		return nil, "every request may write"
	case writesAround(traffic) && traffic.RepeatRare != scenarios.RepeatAll:
		return nil, "the log-in, setup or teardown writes, and traffic.repeat_rare is not all"
	}
	return hits, ""
}

// observationWithPileUp sends the pile-up after a load that passed. The trial is observed first, so that the pile-up
// can neither fail it nor raise its peak.
func (t *activeTrial) observationWithPileUp(ctx context.Context) (trial.Observation, error) {
	hits, whyNone := PileUpHits(t.File.Traffic)
	if slices.ContainsFunc(t.watch.Series(), func(s observer.Series) bool { return s.Every > time.Second }) {
		whyNone = "the metrics have too few samples"
	}
	if whyNone = cmp.Or(t.NoPileUp, whyNone); whyNone != "" {
		o := t.observation(ctx)
		o.PileUp = &trial.PileUp{Unmeasured: whyNone}
		return o, nil
	}
	watch := t.watch
	t.watch = unstopped{watch}
	o := t.observation(ctx)
	if o.TalksToNobody() || trial.Judge(t.Goal, t.step, o).Judgement != trial.Pass {
		return o, nil
	}

	began, traffic := time.Now(), t.File.Traffic
	traffic.Hits = hits
	sent, err := t.Load(ctx, loadgen.Plan{
		Once: true, PileUp: t.step.PileUp, Traffic: traffic,
		Addresses: addresses(t.Workload.Instances()), Grace: time.Minute,
	})
	if ctx.Err() != nil { // the load has passed, and a resumed search must not take the pile-up for done
		o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.StoppedByUser, Text: trial.Interruption(ctx)})
		return o, nil
	}
	if err != nil {
		return o, fmt.Errorf("pile-up: %w", err)
	}
	series := watch.Stop(ctx)
	o.PileUp = &trial.PileUp{Took: time.Since(began)}
	if kills := observer.Classify(ends(t.Workload.Exits()), series, t.fresh, o.Start); len(kills) > 0 {
		o.PileUp.Unmeasured = fmt.Sprintf("it was killed with up to %d requests at once", t.step.PileUp)
	} else if o.PileUp.Unmeasured = whyUnanswered(sent, t.step.PileUp); o.PileUp.Unmeasured == "" {
		o.PileUp.Share = 1 - (1-sent.PileUp.Share)*weightOf(hits)/weightOf(t.File.Traffic.Hits)
		o.PileUp.Lines = linesOf(series, sent)
	}
	return o, nil
}

func weightOf(hits []scenarios.Hit) (sum float64) {
	for _, h := range hits {
		sum += cmp.Or(h.Weight, 1)
	}
	return sum
}

// whyUnanswered is empty if the service did the work of every step, together or in turns.
// A refusal takes less memory than a page.
func whyUnanswered(sent loadgen.Result, most int) string {
	if sent.PileUp == nil {
		return "the requests could not be sent"
	}
	for _, step := range sent.PileUp.Steps {
		if 4*step.Answered < 3*step.Sent {
			return fmt.Sprintf("%d of %d requests failed, with %d at once", step.Sent-step.Answered, step.Sent, step.AtOnce)
		}
	}
	if steps := sent.PileUp.Steps; len(steps) == 0 || steps[len(steps)-1].AtOnce < most {
		return fmt.Sprintf("%d requests at once took too long", most)
	}
	return ""
}

// unstopped lets a trial close its figures while the watch goes on.
type unstopped struct{ Watching }

// nextSampleWithin is for a container that has ended, and gets no further sample.
const nextSampleWithin = 5 * time.Second

// Stop waits for the next sample of each container.
func (w unstopped) Stop(ctx context.Context) []observer.Series {
	now := time.Now()
	ctx, cancel := context.WithTimeout(ctx, nextSampleWithin)
	defer cancel()
	behind := func(s observer.Series) bool { return len(s.Samples) == 0 || s.Samples[len(s.Samples)-1].At.Before(now) }
	for slices.ContainsFunc(w.Series(), behind) && sleep.For(ctx, samplePoll) {
	}
	return w.Series()
}
