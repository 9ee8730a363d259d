package policy

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// The soak used 60Mi, and the live Pod 105Mi.
func TestMemoryThatAnOlderPodPaysForMakesNoTestLighter(t *testing.T) {
	size := func(mib scenarios.Bytes) *scenarios.Bytes { return new(mib * scenarios.MiB) }
	for name, c := range map[string]struct {
		use     trial.ContainerUse
		lighter bool
	}{
		"nothing explains it":          {trial.ContainerUse{}, true},
		"workers share 40Mi":           {trial.ContainerUse{Shared: size(40)}, false},
		"workers share 5Mi":            {trial.ContainerUse{Shared: size(5)}, true},
		"the live Pod paid for files":  {trial.ContainerUse{MappedFile: size(0), MappedBeside: size(40)}, false},
		"both have paid for the files": {trial.ContainerUse{MappedFile: size(40), MappedBeside: size(40)}, true},
	} {
		c.use.Container, c.use.WorkingSet = "app", size(60)
		soak := trial.Trial{
			Step:        trial.Step{Purpose: trial.Confirm},
			Verdict:     trial.Verdict{Judgement: trial.Pass},
			Observation: trial.Observation{Containers: []trial.ContainerUse{c.use}},
		}
		f := Evidence{Searched: memory, Production: seen(live(trial.LiveUsage, 105))}
		f.Soak = LightestSoak([]trial.Trial{soak}, memory.Limit)
		if f.Soak.Amount != 60*mi || f.TestIsLighter() != c.lighter {
			t.Errorf("%s: lighter is %t, with %+v", name, f.TestIsLighter(), f.Soak)
		}
	}
}
