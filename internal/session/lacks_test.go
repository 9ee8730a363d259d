package session

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestOnlyTheLogsShowALogin(t *testing.T) {
	r := &run{session: &session{Reader: &subject.Reader{LogsShowLogin: true}}, bed: &testbed.Testbed{}}
	passed := []trial.Trial{{}}
	if lack := r.lackOf(true, passed); lack != "" {
		t.Errorf("real paths have passed, yet it lacks %q", lack)
	}
	r.bed.File.Traffic.Assumed = []string{scenarios.AssumedPath}
	if lack := r.lackOf(true, passed); lack != trial.LacksLogin {
		t.Errorf("only the probe was tested, and it lacks %q", lack)
	}
}
