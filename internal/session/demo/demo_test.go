package demo

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/trial"
)

func TestTheDemoAsksForLessOnABusyMachine(t *testing.T) {
	config := session.TuneConfig{}
	config.File = "../testdata/open_lengths.yaml"
	config.Reports = reportdir.Dir(t.TempDir())
	for busy, rate := range map[bool]float64{false: 200, true: 100} {
		result, err := tuneGently(t.Context(), config, nil, event.All(), func(trial.Trial) bool { return busy })
		if err != nil || result.Judgement != trial.Pass || result.Report.File.PeakRate() != rate {
			t.Errorf("busy %v: %v, %+v", busy, err, result)
		}
	}
}
