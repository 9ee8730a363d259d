package policy

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestRoomForASaveIsOnlyInTheLimit(t *testing.T) {
	g, _, memory := bursting(scenarios.Keep)
	memory.Production = seen([]trial.LiveUse{{Kind: trial.LiveCache, Amount: 500 * mi}})
	without := Size(g, memory)
	memory.Production.Saving = Reading{Amount: 500 * mi}
	with := Size(g, memory)
	// (500 + 500 + 150) × 1.2
	if with.Limit.Amount != 1380*mi || with.Request.Amount != without.Request.Amount {
		t.Errorf("with a save: %+v\nwithout: %+v", with, without)
	}
}
