package runtimes

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const mib = scenarios.MiB

func TestHeapOfAJVMWithCounters(t *testing.T) {
	fill := " " + fillOptions(trial.Heap{}, 0) + " " + collectOptions
	// 10 + 80 + 240 + 250 threads × 1 = 580Mi
	const paketo = "-XX:MaxDirectMemorySize=10M -XX:MaxMetaspaceSize=81920K -XX:ReservedCodeCacheSize=240M -Xss1M "
	for _, c := range []struct {
		name, arguments  string
		env              vars
		capacity, double scenarios.Bytes // in MiB: under a limit of 1Gi, and under 2Gi
	}{
		{"a share", "-XX:MaxRAMPercentage=75", nil, 768, 1536},
		{"rounded up", "-XX:MaxRAMPercentage=70", nil, 718, 1433},
		{"filled", "-XX:MaxRAMPercentage=75" + fill, nil, 768, 1536},
		{"an -Xms that was undone", "-Xms600m" + fill, nil, 256, 600},
		{"a share of the node", "-XX:MaxRAMPercentage=75", nil, 6000, 6000},
		{"Paketo", paketo + "-Xmx454656K" + fill, nil, 444, 1468},
		{"its variables", paketo + "-Xmx554598K", vars{"BPL_JVM_THREAD_COUNT": "50", "BPL_JVM_HEAD_ROOM": "10"}, 542, 1463}, // 90% − 380
		{"the user's own size there", "-Xmx300m " + paketo, nil, 300, 300},
	} {
		h := Process{Program: Program{Env: c.env}, Kind: HotSpot, Limit: scenarios.GiB, Arguments: c.arguments, Capacity: c.capacity * mib}.Heap()
		if h == nil || h.Assumed || h.Ceiling(2*scenarios.GiB)/mib != c.double || !h.Fillable {
			t.Errorf("%s: %+v, want %dMi under 2Gi", c.name, h, c.double)
		}
	}
}

func TestOpenJ9IsNotFillable(t *testing.T) {
	if h := (Process{Kind: OpenJ9, Program: Program{Command: []string{"java", "-Xmx1g"}}}).Heap(); h == nil || h.Most != scenarios.GiB || h.Fillable {
		t.Errorf("%+v", h)
	}
}

func TestACeilingThatFollowsTheLimitIsNotFixed(t *testing.T) {
	for _, c := range []struct {
		name     string
		readings [][2]scenarios.Bytes // limit and ceiling, in MiB
		at600    scenarios.Bytes
	}{
		{"fixed", [][2]scenarios.Bytes{{2000, 200}, {1000, 200}}, 200},
		{"half", [][2]scenarios.Bytes{{2000, 1000}, {1000, 500}}, 300},
		{"and again", [][2]scenarios.Bytes{{2000, 1000}, {1001, 500}, {1000, 500}, {1000, 500}}, 300},
		{"all but 400Mi", [][2]scenarios.Bytes{{2000, 1600}, {1000, 600}}, 200},
		{"half, up to 1000Mi", [][2]scenarios.Bytes{{8000, 1000}, {1000, 500}}, 300},
		{"first without a limit", [][2]scenarios.Bytes{{0, 200}, {1000, 200}}, 200},
	} {
		var r Reading
		for _, read := range c.readings {
			r = r.With(trial.Heap{Least: read[1] * mib, Most: read[1] * mib}, read[0]*mib)
		}
		if got := r.Heap.Ceiling(600*mib) / mib; got != c.at600 || (r.Heap.Share == 0) != (c.readings[0][1] == c.readings[1][1]) {
			t.Errorf("%s: %dMi of %+v", c.name, got, r.Heap)
		}
	}
}

func TestFillingKeepsAnXmsThatWasRead(t *testing.T) {
	changes := HeapChanges{Full: []string{"app"}, Read: Readings{"app": {Heap: &trial.Heap{Share: 0.25, Least: 400 * mib}}}}
	if got := changes.Options("app", Program{}, scenarios.GiB); strings.Contains(got, noStart) {
		t.Error(got)
	}
}
