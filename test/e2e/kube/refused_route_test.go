package kube

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The copy answers 404 to a route that was learned, so the run repeats one trial, and does not start over.
func TestARefusedRouteCostsOneTrial(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.write(t, file{Trials: 2, Rate: 40, Start: "ample", For: 5 * time.Second})
	s.script(t, `sed -i 's|^traffic: .*|traffic: {learned: true, hits: [{name: orders, path: /orders, weight: 85}, `+
		`{name: gone, path: /gone, weight: 15}]}|' scenarios.yaml`)
	_, printed := s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--yes")
	t.Log(printed)
	r := s.report(t, printed)
	if load := r.Trials[0].Observation.Load; load == nil || load.Hits == 0 || load.Outcomes["ok"] != load.Hits {
		t.Errorf("the first trial has the load %+v", load)
	}
	for _, once := range []string{"tuning web", "the trial is repeated"} {
		if strings.Count(printed, once) != 1 {
			t.Errorf("%q is not printed once", once)
		}
	}
}
