package load

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Hits that the live Pods did not get are tried on the copy before its first load, once. A load that does
// not start costs one trial; an answer that is not expected ends the run.
func TestTrialLoad(t *testing.T) {
	traffic := scenarios.Traffic{Hits: []scenarios.Hit{{Name: "look", Method: "GET"}, {Name: "buy", Method: "POST"}}}
	var sent []string
	var broken error
	answer := loadgen.Answer{Sent: "POST /buy", Got: "201", Replied: true, Status: 201, Expected: true}
	send := func(_ context.Context, plan loadgen.Plan) (loadgen.Result, error) {
		names := map[bool]string{true: "once", false: "load"}[plan.Once]
		for _, h := range plan.Traffic.Hits {
			names += " " + h.Name
		}
		sent = append(sent, names)
		if plan.Once {
			return loadgen.Result{Answers: []loadgen.Answer{answer}}, broken
		}
		return loadgen.Result{Complete: true}, broken
	}
	trialLoad := func() runner.LoadFunc { return ForTrials(send, traffic.Hits[1:], func(string) {}) }
	load := trialLoad()
	plan := loadgen.Plan{Traffic: traffic}
	broken = errors.New("no node")
	if result, err := load(t.Context(), plan); err != nil || len(result.Invalid) != 1 || result.Invalid[0] != "no node" {
		t.Errorf("a load that does not start: %+v, %v", result, err)
	}
	broken = nil
	for range 2 {
		if result, err := load(t.Context(), plan); err != nil || !result.Complete {
			t.Errorf("%+v, %v", result, err)
		}
	}
	if got, want := strings.Join(sent, ", "), "once buy, once buy, load look buy, load look buy"; got != want {
		t.Errorf("sent %s; want %s", got, want)
	}
	answer.Expected = false
	if _, err := trialLoad()(t.Context(), plan); !errors.Is(err, runner.ErrUnexpected) {
		t.Errorf("after an answer that is not expected: %v", err)
	}
	answer.Replied = false
	unheard := trialLoad()
	sent = nil
	for range 2 { // the trial judges a copy that this hit has killed, and the next copy gets it first again
		if result, err := unheard(t.Context(), plan); err != nil || !result.Complete {
			t.Errorf("without a reply: %+v, %v", result, err)
		}
	}
	if got, want := strings.Join(sent, ", "), "once buy, load look buy, once buy, load look buy"; got != want {
		t.Errorf("without a reply it sent %s; want %s", got, want)
	}
}
