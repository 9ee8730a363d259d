package runner

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// A kind of hit is rare if the busiest is so many times as frequent, and a trial sends it less often than a volley.
const rareRatio, volleyHits = 10, loadgen.VolleyRounds * loadgen.VolleyAtOnce

// RareHits are the kinds of a mix that a short trial says little about. The file allows a search to send the
// repeated ones again after each load, and not the spared ones.
func RareHits(file scenarios.File) (repeated, spared []scenarios.Hit) {
	traffic := file.Traffic
	if traffic.Queue != nil || traffic.RepeatRare == scenarios.RepeatNone {
		return nil, nil
	}
	var all, busiest float64
	for _, h := range traffic.Hits {
		all, busiest = all+h.Weight, max(busiest, h.Weight)
	}
	for _, h := range traffic.Hits {
		inTrial := h.Weight / all * leastHits(file.Scenarios)
		switch {
		case h.Weight*rareRatio >= busiest, inTrial >= volleyHits:
		case traffic.RepeatRare == scenarios.RepeatAll, reads(h) && !writesAround(traffic):
			repeated = append(repeated, h)
		default:
			spared = append(spared, h)
		}
	}
	return repeated, spared
}

// leastHits is how many hits the smallest of the scenarios sends.
func leastHits(all []scenarios.Scenario) float64 {
	least := math.Inf(1)
	for _, s := range all {
		hits := 0.0
		for _, stage := range s.Stages {
			hits += (stage.From + stage.To) / 2 * stage.For.Seconds()
		}
		least = min(least, hits)
	}
	return least
}

// reads is false for a call of gRPC, which may write. It is false for each step of a visit, because a step can't be
// sent without the others.
func reads(h scenarios.Hit) bool {
	return h.Visit == "" && slices.Contains([]string{"", http.MethodGet, http.MethodHead, http.MethodOptions}, h.Method)
}

// writesAround is true if the log-in, the setup or the teardown writes. Each volley sends them once more.
func writesAround(t scenarios.Traffic) bool {
	t.Hits = nil
	return slices.ContainsFunc(t.AllHits(), func(h *scenarios.Hit) bool { return !reads(*h) })
}

// sendRare follows a whole load. So the kernel's peak and the kills of the trial count these hits, and its usage and response times do not.
func (t *activeTrial) sendRare(ctx context.Context) error {
	traffic := t.File.Traffic
	traffic.Hits, _ = RareHits(t.File)
	if !t.SendsRare || len(traffic.Hits) == 0 || t.result == nil || t.stopped != "" || ctx.Err() != nil ||
		slices.Contains([]trial.Purpose{trial.Burst, trial.Stalled, trial.Scaling}, t.step.Purpose) {
		return nil
	}
	if !sleep.For(ctx, time.Second) { // the window's last sample may be taken just after its end
		return nil
	}
	result, err := t.Load(ctx, loadgen.Plan{Once: true, Volley: true, Traffic: traffic, Addresses: addresses(t.Workload.Instances()), Grace: time.Minute})
	if ctx.Err() != nil {
		return nil
	}
	t.rare, t.result.Invalid = result.Kinds, append(t.result.Invalid, result.Invalid...)
	for _, a := range result.Answers {
		t.result.Notes = append(t.result.Notes, "around the rare requests: "+a.String())
	}
	return err
}

func (t *activeTrial) addRare(load *trial.Load) {
	for _, sent := range t.rare {
		if at := slices.IndexFunc(load.Kinds, func(k trial.KindLoad) bool { return k.Name == sent.Name }); at >= 0 {
			load.Kinds[at].ExtraOK = sent.Outcomes[loadgen.OK]
			load.Kinds[at].ExtraHits = sent.Outcomes[loadgen.OK] + sent.Outcomes[loadgen.UnexpectedStatus]
		}
	}
}

// RareFailure names a rare kind of hit that mostly failed in one of the last trials, although it had worked in the first; "" if none did.
// A service that catches the lack of memory is not killed, and answers with an error.
func RareFailure(first trial.Trial, last []trial.Trial) string {
	for _, t := range last {
		if t.Verdict.Judgement != trial.Pass || t.Observation.Load == nil || first.Observation.Load == nil {
			continue
		}
		for _, k := range t.Observation.Load.Kinds {
			if 2*k.ExtraOK < k.ExtraHits && slices.ContainsFunc(first.Observation.Load.Kinds, func(was trial.KindLoad) bool { return was.Name == k.Name && 2*was.ExtraOK > was.ExtraHits }) {
				return fmt.Sprintf("%d of %d rare requests of kind %q failed at these limits in trial %d, and most had worked in trial %d: "+
					"raise its weight, so that the search has to meet the SLOs with it", k.ExtraHits-k.ExtraOK, k.ExtraHits, k.Name, t.Number, first.Number)
			}
		}
	}
	return ""
}
