package runner

import (
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestARareRequestThatStopsWorking(t *testing.T) {
	with := func(ok int64) trial.Trial {
		return trial.Trial{Verdict: trial.Verdict{Judgement: trial.Pass},
			Observation: trial.Observation{Load: &trial.Load{Kinds: []trial.KindLoad{{Name: "usual"}, {Name: "export", ExtraHits: 21, ExtraOK: ok}}}}}
	}
	for _, c := range []struct {
		first, last int64
		fails       bool
	}{{21, 21, false}, {21, 19, false}, {21, 7, true}, {0, 0, false}} {
		if why := RareFailure(with(c.first), []trial.Trial{with(c.last)}); (why != "") != c.fails {
			t.Errorf("%+v: %q", c, why)
		}
	}
}
