package trial

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
)

// ColdUse is the CPU that a new container takes until it is warm, in cores.
type ColdUse struct {
	Container string `json:"container"`
	Trial     int    `json:"trial"`
	// Starting is the mean until it was Ready, which took Ready.
	Starting float64       `json:"starting_cores"`
	Ready    time.Duration `json:"ready_ns"`
	// Warming is the most in any 15 s under load, and WarmAfter how long it used clearly more than when warm. Both are 0 if it did not.
	Warming   float64       `json:"warming_cores"`
	WarmAfter time.Duration `json:"warm_after_ns"`
	// Boost is nil unless it takes much more than its request.
	Boost *StartBoost `json:"boost,omitempty"`
	// WarmRequest, in millicores, might do with that boost instead of the request that was tested as a limit; 0: the request is already
	// that of the warm service.
	WarmRequest int64 `json:"warm_request_millicores,omitempty"`
}

// StartBoost is what a start needs on a node that has no CPU to spare.
type StartBoost struct {
	// Factor of the CPU request, until the container is warm.
	Factor int `json:"factor"`
	// A startup probe with these waits twice as long as a start takes that gets only its request.
	ProbePeriod   time.Duration `json:"probe_period_ns"`
	ProbeFailures int           `json:"probe_failure_threshold"`
}

const (
	// stillCold times the warm usage is more than an HPA tolerates.
	stillCold = 1.1
	// A boost is worth it from leastBoost times the request, and leastExcess seconds of CPU time beyond the request.
	leastBoost, leastExcess = 2, 1
	probePeriod             = 5 * time.Second
)

// ColdUseOf is that of the replica which took most until Ready; nil if t did not measure a start.
func ColdUseOf(t Trial, container string, warm WarmUse) (most *ColdUse) {
	o := t.Observation
	if at := slices.IndexFunc(o.Seconds, Second.isMerged); at >= 0 {
		o.Seconds = o.Seconds[:at] // merged rows are too coarse for the windows below
	}
	for i, c := range o.Containers {
		if c.Container != container || c.StartupCPU == nil || o.Startup == nil || *o.Startup <= 0 {
			continue
		}
		use := ColdUse{Container: container, Trial: t.Number, Starting: *c.StartupCPU / o.Startup.Seconds(), Ready: *o.Startup}
		if cpu := usageOf(o, i, true); len(cpu.at) >= leastSamples {
			windows := cpu.means(usageWindow)
			// One calm window may be a pause of the compiler.
			cold := 0
			for cold < len(windows) && slices.Max(windows[cold:min(cold+2, len(windows))]) > stillCold*warm.P95 {
				use.Warming, cold = max(use.Warming, windows[cold]), cold+1
			}
			use.WarmAfter = time.Duration(cpu.span() * float64(time.Hour) * float64(cold) / float64(len(windows))).Round(usageWindow)
		}
		if most == nil || use.Starting > most.Starting {
			most = &use
		}
	}
	return most
}

// BoostFor a request in cores; nil if the start does not take much more.
//
// Worked: 1.3 cores for 7 s over a request of 0.2 → factor 7. With the request alone it takes 45.5 s: 19 failures of 5 s.
func (u ColdUse) BoostFor(request float64) *StartBoost {
	most := max(u.Starting, u.Warming)
	excess := max(u.Starting-request, 0)*u.Ready.Seconds() + max(u.Warming-request, 0)*min(u.WarmAfter, usageWindow).Seconds()
	if request <= 0 || most < leastBoost*request || excess < leastExcess {
		return nil
	}
	slowest := u.Ready.Seconds() * max(u.Starting/request, 1)
	return &StartBoost{Factor: int(math.Ceil(most / request)), ProbePeriod: probePeriod, ProbeFailures: max(3, int(math.Ceil(2*slowest/probePeriod.Seconds())))}
}

// String is like "at its start, app takes 1300m for 7 s until it is Ready, and up to 630m for 2 min under load".
func (u ColdUse) String() string {
	text := fmt.Sprintf("at its start, %s takes %s for %s until it is Ready", u.Container, coresText(u.Starting), units.Time(u.Ready))
	if u.WarmAfter > 0 {
		text += fmt.Sprintf(", and up to %s for %s under load", coresText(u.Warming), units.Time(u.WarmAfter))
	}
	return text
}
