package policy

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mi = 1 << 20

func figure(mib float64) Figure { return Figure{Amount: mib * mi, Trial: 1} }

func live(kind trial.LiveKind, mib int64) []trial.LiveUse {
	return []trial.LiveUse{{Kind: kind, Amount: mib * mi, Source: "live Pod web-1"}}
}

// today has a request of 512Mi, and a limit of 2Gi.
func today() trial.Goal {
	return trial.Goal{Tuning: scenarios.Tuning{Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}},
		Before: trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryRequest: 512 * mi, MemoryLimit: 2048 * mi}}}}
}

var memory = trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Min: 16 * mi, Max: 4096 * mi}

func TestTheLargestFloorWins(t *testing.T) {
	jvm := func(share float64, lean bool) *trial.Heap {
		return &trial.Heap{Share: share, SmallShare: 0.5, Fillable: true, Lean: lean}
	}
	node := &trial.Heap{Share: 0.5, Least: 259 * mi}
	// The container needs and uses 100Mi, unless a row says otherwise.
	for name, c := range map[string]struct {
		facts          Facts
		request, limit int64
		source         trial.FloorSource
	}{
		"tested":                     {Facts{}, 110, 120, trial.FromTest},
		"files and forks":            {Facts{Files: 25 * mi, Shared: 8 * mi}, 118, 153, trial.FromTest},
		"a soak within the headroom": {Facts{Level: figure(108)}, 110, 120, trial.FromTest},
		"a soak above it":            {Facts{Level: figure(150)}, 110, 180, trial.FromTest},
		"two failures":               {Facts{Failures: []Failure{{Value: 120 * mi}, {Value: 150 * mi}}}, 110, 235, trial.FromFailure}, // 150 × 1.25²
		"the least allowed":          {Facts{Need: figure(5), Used: figure(5)}, 9, 16, trial.FromBounds},
		"the most allowed":           {Facts{Need: figure(4000)}, 110, 4096, trial.FromTest},
		"an earlier result":          {Facts{Earlier: 118 * mi}, 110, 118, trial.FromEarlier},
		"memory has not settled":     {Facts{Keep: "a leak"}, 512, 2048, trial.FromToday},

		"a live Pod holds more":      {Facts{Live: live(trial.LiveHeld, 150)}, 110, 180, trial.FromProduction},
		"the traffic is assumed":     {Facts{Live: live(trial.LiveUsage, 150)}, 150, 180, trial.FromProduction},
		"and the usage is not known": {Facts{Live: live(trial.LiveUnknown, 0)}, 512, 512, trial.FromProduction},
		"today's heap explains it":   {Facts{Heap: node, Live: live(trial.LiveHeld, 1000)}, 110, 379, trial.FromHeap},        // 259 + 120
		"it explains only a part":    {Facts{Heap: node, Live: live(trial.LiveHeld, 1624)}, 110, 1440, trial.FromProduction}, // (1624 − 1024) × 1.2 / 0.5

		"G1":                      {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(125)}, 588, 600, trial.FromHeap}, // 150 / 0.25; 450 + 137.5
		"a lean heap":             {Facts{Heap: jvm(0.75, true), LiveData: figure(20), Rest: figure(125)}, 188, 600, trial.FromHeap},  // 50 + 137.5
		"much live data":          {Facts{Heap: jvm(0.25, false), LiveData: figure(100), Rest: figure(100)}, 360, 1000, trial.FromHeap},
		"a small JVM":             {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(100)}, 230, 240, trial.FromHeap}, // it takes half
		"more may have less room": {Facts{Heap: jvm(0.75, false), LiveData: figure(20), Rest: figure(100), Failures: []Failure{{Value: 240 * mi}}}, 470, 480, trial.FromHeap},
	} {
		t.Run(name, func(t *testing.T) {
			f := c.facts
			if f.Searched = memory; f.Need.Amount == 0 {
				f.Need = figure(100)
			}
			if f.Used.Amount == 0 {
				f.Used = figure(100)
			}
			got := Size(today(), f)
			if got.Request.Amount != c.request*mi || got.Limit.Amount != c.limit*mi || got.Limit.Floors[0].Source != c.source {
				t.Errorf("%dMi and %dMi, want %dMi and %dMi by %s: %+v", got.Request.Amount/mi, got.Limit.Amount/mi, c.request, c.limit, c.source, got)
			}
		})
	}
}

func TestProductionAboveTheBoundsIsUnmet(t *testing.T) {
	for mib, unmet := range map[int64]bool{4000: false, 4200: true} {
		limit := Size(today(), Facts{Searched: memory, Need: figure(100), Live: live(trial.LiveHeld, mib)}).Limit
		if why := Unmet(today(), memory, limit); (why != "") != unmet {
			t.Errorf("%dMi: %q", mib, why)
		}
	}
}
