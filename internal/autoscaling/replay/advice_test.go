package replay

import "testing"

func TestAdviceLeavesOutWhatStays(t *testing.T) {
	before := Settings{Min: 2, Max: 20, Metrics: []Metric{{Kind: Utilization, Target: 60}}}
	after := Settings{Min: 2, Max: 20, Metrics: []Metric{{Kind: Utilization, Target: 75}}}
	if got := after.changedFrom(before); got != "CPU 75% (today: CPU 60%)" {
		t.Errorf("got %q", got)
	}
}
