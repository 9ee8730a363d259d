package observer

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestUnreadHeap(t *testing.T) {
	silent := &Runtime{UnreadHeap: trial.RuntimeSilent}
	signalled := &Runtime{UnreadHeap: trial.SignalIgnored}
	disabled := &Runtime{UnreadHeap: trial.InspectorDisabled}
	ended := &Runtime{UnreadHeap: trial.EndedBySignal}
	lateCrash := trial.Kill{Kind: trial.Crash, At: time.Hour}
	read := &Runtime{LiveData: new(scenarios.MiB)}
	crash := trial.Kill{Kind: trial.Crash, At: 3 * time.Second}
	for name, c := range map[string]struct {
		runtimes []*Runtime
		kill     trial.Kill
		want     trial.UnreadHeap
	}{
		"no sidecar":             {[]*Runtime{nil, nil}, trial.Kill{}, trial.ProcessesUnseen},
		"no heap":                {[]*Runtime{nil, {}}, trial.Kill{}, ""},
		"a crash after readings": {[]*Runtime{signalled, read, silent}, crash, ""},
		"a restart":              {[]*Runtime{silent, signalled, nil, {}, silent}, crash, trial.EndedBySignal},
		"a worker":               {[]*Runtime{read, ended}, trial.Kill{}, trial.EndedBySignal},
		"an OOM kill":            {[]*Runtime{signalled}, trial.Kill{Kind: trial.OOMKill}, trial.SignalIgnored},
		"a late crash":           {[]*Runtime{signalled}, lateCrash, trial.SignalIgnored},
		"no signal":              {[]*Runtime{signalled, disabled}, crash, trial.InspectorDisabled},
	} {
		var series Series
		start := time.Now()
		for i, r := range c.runtimes {
			series.Samples = append(series.Samples, Sample{At: start.Add(time.Duration(i) * time.Second), Runtime: r})
		}
		if got := UnreadHeap(series, []trial.Kill{c.kill}, start); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
