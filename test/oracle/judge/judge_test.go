package judge

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestOnlyACollapseOutweighsADoubt(t *testing.T) {
	for name, c := range map[string]struct {
		doubt    trial.DoubtKind
		timeouts int64
		peak     scenarios.Bytes
		known    bool
	}{
		"collapse":       {trial.GeneratorBound, 90, 100, true},
		"few timeouts":   {trial.GeneratorBound, 10, 100, false},
		"ample memory":   {trial.GeneratorBound, 90, 50, false},
		"disturbed node": {trial.NodeDisturbed, 90, 100, false},
	} {
		pass, known, why := Judge(nil, trial.Observation{
			Complete:   true,
			Invalid:    []trial.Doubt{{Kind: c.doubt}},
			Load:       &trial.Load{Hits: 100, Outcomes: map[string]int64{"timeout": c.timeouts}},
			Containers: []trial.ContainerUse{{MemoryLimit: 100, MemoryPeak: &c.peak}},
		})
		if pass || known != c.known {
			t.Errorf("%s: pass %v, known %v (%s); want false, %v", name, pass, known, why, c.known)
		}
	}
}
