package trial_test

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

func TestBlocked(t *testing.T) {
	const database = "10.0.0.5:5432"
	for name, test := range map[string]struct {
		cores    float64
		peers    []trial.Peer
		inFlight int64
		mode     trial.Mode
		want     trial.Cause
		text     string
	}{
		"nobody looked":                 {0.2, nil, 10, trial.Saturation, trial.Unseen, "a dependency?"},
		"it calls nobody":               {0.2, []trial.Peer{}, 10, trial.Saturation, trial.Inside, "a lock, a pool or a disk"},
		"one busy thread":               {1, []trial.Peer{}, 10, trial.Saturation, trial.Thread, "app uses one core"},
		"it calls nobody, and breaks":   {0.2, []trial.Peer{}, 10, trial.Errors, trial.Unseen, "a dependency?"},
		"only a few requests are slow":  {0.2, []trial.Peer{}, 10, trial.LatencyVariance, trial.Unseen, "a dependency?"},
		"a full pool":                   {0.2, []trial.Peer{{database, 10, 9.5, 0}}, 200, trial.Saturation, trial.Dependency, "10 connections to 10.0.0.5:5432, busy 95% of the time"},
		"a connection for each request": {0.2, []trial.Peer{{database, 40, 18, 0}}, 20, trial.Saturation, trial.Dependency, "it waits for 10.0.0.5:5432: on average, 18 of 40"},
		"a pool with little to do":      {0.2, []trial.Peer{{database, 10, 0.4, 0}}, 200, trial.DroppedHits, trial.Inside, "a lock"},
		"in between":                    {0.2, []trial.Peer{{database, 10, 6, 0}}, 200, trial.Saturation, trial.Unseen, "a dependency?"},
		"many peers, each a little":     {0.2, []trial.Peer{{database, 10, 5, 0}, {"10.0.0.6:5432", 10, 5, 0}}, 30, trial.Saturation, trial.Unseen, "a dependency?"},
		"a queue that sends messages":   {0.2, []trial.Peer{{"10.0.0.7:4222", 0, 0, 1}}, 200, trial.Saturation, trial.Unseen, "a dependency?"},
		"a pool that always seems busy": {0.2, []trial.Peer{{database, 0, 0, 10}}, 200, trial.Saturation, trial.Unseen, "a dependency?"},
	} {
		t.Run(name, func(t *testing.T) {
			one := trial.Trial{Verdict: trial.Verdict{Mode: test.mode}, Observation: trial.Observation{
				Peers: test.peers, Warmup: time.Second, Containers: []trial.ContainerUse{{Container: "app", CPU: &test.cores, CPULimit: 2000}},
				Seconds: []trial.Second{{At: time.Second, InFlight: 1000}, {At: 2 * time.Second, InFlight: test.inFlight}}}}
			if got, text := one.Blocked(); got != test.want || !strings.Contains(text, test.text) {
				t.Errorf("%q: %s", got, text)
			}
		})
	}
}
