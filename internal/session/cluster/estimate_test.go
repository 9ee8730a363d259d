package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestTooShort(t *testing.T) {
	hold := func(name string, warmup, d time.Duration) scenarios.Scenario {
		return scenarios.Scenario{Name: name, Warmup: warmup, Stages: []scenarios.Stage{{For: d}}}
	}
	if text := tooShort([]scenarios.Scenario{hold("ramp", 10*time.Second, time.Minute), hold("soak", 10*time.Second, 70*time.Second)}); !strings.HasPrefix(text, "scenario ramp: ") {
		t.Errorf("%q", text)
	}
	if text := tooShort([]scenarios.Scenario{hold("soak", 0, time.Minute)}); text != "" {
		t.Errorf("%q", text)
	}
}
