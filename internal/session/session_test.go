package session_test

import (
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/trial"
)

// A whole check needs no command line.
func TestWholeCheck(t *testing.T) {
	config := session.CheckConfig{Config: session.Config{File: "testdata/simulated.yaml", Reports: reportdir.Dir(t.TempDir())}}
	var heard []string
	result, err := session.Check(t.Context(), config, nil, func(e event.Event) error {
		heard = append(heard, reflect.TypeOf(e).Name())
		return nil
	})
	if err != nil || result.Judgement != trial.Pass {
		t.Fatalf("%v: %+v", err, result)
	}
	want := "Began " + strings.Repeat("TrialEnded ", len(result.Report.Trials)) + "TrialsEnded Finished"
	if got := strings.Join(heard, " "); got != want || len(result.Report.Trials) < 2 {
		t.Errorf("heard %s, want %s", got, want)
	}
	saved, err := reportdir.ReadReport(filepath.Join(result.Folder, reportdir.LogName))
	if err != nil || len(saved.Trials) != len(result.Report.Trials) || saved.Check.Judgement != trial.Pass {
		t.Errorf("the run log: %v: %+v", err, saved.Check)
	}
}
