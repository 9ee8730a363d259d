package runner

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestALoadMayBeLateIfNobodyGaveAnSLOOnResponseTimes(t *testing.T) {
	for _, c := range []struct {
		slo  string
		auto bool
		want time.Duration
	}{
		{"errors < 1%", true, time.Second},
		{"p99 < 200ms", true, 200 * time.Millisecond},
		{"p99 < 50ms", false, 50 * time.Millisecond},
	} {
		slo, err := scenarios.ParseSLO(c.slo)
		if err != nil {
			t.Fatal(err)
		}
		if got := lagScale(scenarios.File{AutoSLOs: c.auto}, []scenarios.SLO{slo}, nil); got != c.want {
			t.Errorf("%s, auto %t: %v, want %v", c.slo, c.auto, got, c.want)
		}
	}
}
