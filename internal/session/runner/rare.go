package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// RareHits are the kinds of a mix that come less than once a second, so that a short trial says little about them.
func RareHits(file scenarios.File) []scenarios.Hit {
	if len(file.Traffic.Hits) < 2 || file.Traffic.Queue != nil {
		return nil
	}
	all := 0.0
	for _, h := range file.Traffic.Hits {
		all += h.Weight
	}
	return slices.DeleteFunc(slices.Clone(file.Traffic.Hits), func(h scenarios.Hit) bool { return h.Weight/all*file.PeakRate() >= 1 })
}

// sendRare follows a whole load. So the kernel's peak and the kills of the trial count these hits, and its usage and response times do not.
func (t *activeTrial) sendRare(ctx context.Context) error {
	traffic := t.File.Traffic
	traffic.Hits = RareHits(t.File)
	if !t.SendsRare || len(traffic.Hits) == 0 || t.result == nil || t.stopped != "" || ctx.Err() != nil ||
		t.step.Purpose == trial.Burst || t.step.Purpose == trial.Scaling {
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
