package choices

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestEachFlagReachesTheTuningAndThePrintedCommand(t *testing.T) {
	given := Given{
		"memory-limit": "lowest", "stall": "5s", "pile-up": "false", "raise-only": "true", "cpu-request": "full-node",
	}
	if err := given.Validate(); err != nil {
		t.Fatal(err)
	}
	tuning := given.Over(scenarios.DefaultTuning())
	const want = " --memory-limit lowest --stall 5s --pile-up=false --raise-only --cpu-request full-node"
	if got := Of(tuning).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Of(scenarios.DefaultTuning()).String(); got != "" {
		t.Errorf("the defaults are printed as %q", got)
	}
	if err := given.CheckResumable(tuning); err != nil {
		t.Errorf("the same flags can't resume: %v", err)
	}
	for name, value := range given {
		err := Given{name: value}.CheckResumable(scenarios.DefaultTuning())
		if mayChange := name == "pile-up"; (err == nil) != mayChange {
			t.Errorf("--%s changes a search that has begun: %v", name, err)
		}
	}
}
