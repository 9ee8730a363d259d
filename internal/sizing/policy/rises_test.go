package policy

import (
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestRises(t *testing.T) {
	of := func(request, limit scenarios.MilliCPU) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: request, CPULimit: limit}}}
	}
	for name, c := range map[string]struct {
		tested, found, now trial.Settings
		request, limit     bool
	}{
		"both are higher":                {found: of(200, 400), now: of(100, 300), request: true, limit: true},
		"both are lower":                 {found: of(50, 200), now: of(100, 300)},
		"a first limit":                  {found: of(200, 400), now: of(100, 0), request: true},
		"a limit stands for its request": {found: of(200, 400), now: of(0, 300), limit: true},
		"the test never had a limit":     {found: of(200, 0), now: of(100, 300), request: true},
		"the request outgrows the limit": {found: of(400, 0), now: of(100, 300), request: true, limit: true},
		"the search removed the limit":   {tested: of(100, 300), found: of(50, 0), now: of(100, 300), limit: true},
		"the request would vanish too":   {tested: of(0, 300), found: of(50, 0), now: of(0, 300)},
	} {
		l := trial.Limit{Container: "app", Resource: trial.CPU}
		request, limit := Rises(trial.Goal{Before: c.tested}, c.found, c.now, l)
		if request != c.request || limit != c.limit {
			t.Errorf("%s: the request rises: %t, the limit rises: %t", name, request, limit)
		}
	}
}
