package watch

import (
	"fmt"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

var start = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

// sampleAt has used cores since start, throttled in a part of its periods.
func sampleAt(after time.Duration, cores, throttled float64, memory scenarios.Bytes) observer.Sample {
	periods := int64(after.Seconds() * 10)
	return observer.Sample{At: start.Add(after), CPU: new(time.Duration(float64(after) * cores)), Periods: &periods,
		ThrottledPeriods: new(int64(float64(periods) * throttled)), WorkingSet: &memory, CPULimit: new(scenarios.MilliCPU(500))}
}

func pod(name string) Container {
	return Container{Namespace: "shop", Workload: "deploy/web", Pod: name, Name: "app",
		Resources: scenarios.Resources{CPULimit: 500, MemoryLimit: 100 * scenarios.MiB}}
}

func TestReadingRanksByDanger(t *testing.T) {
	h := newHistory()
	all := func() []Container { return []Container{pod("calm"), pod("slow"), pod("full"), pod("killed")} }
	h.reading(start, all())
	for _, at := range []time.Duration{10 * time.Second, 20 * time.Second} {
		h.sample("shop/calm/app", sampleAt(at, 0.1, 0, 10*scenarios.MiB))
		h.sample("shop/slow/app", sampleAt(at, 0.2, 0.9, 10*scenarios.MiB))
		h.sample("shop/full/app", sampleAt(at, 0.1, 0, 99*scenarios.MiB))
		h.sample("shop/killed/app", sampleAt(at, 0.1, 0, 10*scenarios.MiB))
	}
	now := all()
	now[3].Ended = &End{At: start.Add(15 * time.Second), OOM: true, Text: "OOM-killed"}
	r := h.reading(start.Add(20*time.Second), now)
	var got string
	for _, c := range r.Containers {
		got += fmt.Sprintf("%s: %s\n", c.Pod, c.Danger.Why)
	}
	want := "killed: OOM-killed 5 s ago\nfull: memory at 99% of its limit\nslow: throttled in 90% of its periods\ncalm: \n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	if len(r.Events) != 1 || r.Events[0].Where != "killed app" {
		t.Errorf("events: %+v", r.Events)
	}
	if cpu := r.Containers[3].Now().CPU; cpu == nil || *cpu < 0.099 || *cpu > 0.101 {
		t.Errorf("CPU of the calm one: %v", cpu)
	}
}

func TestHistoryForgets(t *testing.T) {
	h := newHistory()
	h.reading(start, []Container{pod("a"), pod("b")})
	for i := range 100 {
		h.sample("shop/a/app", sampleAt(time.Duration(i)*15*time.Second, 0.1, 0, 0))
	}
	r := h.reading(start.Add(25*time.Minute), []Container{pod("a")})
	if n := len(r.Containers[0].Points); n < 40 || n > 42 {
		t.Errorf("%d points of ten minutes, want some 41", n)
	}
	if len(h.tracks) != 1 {
		t.Errorf("%d containers are remembered, want 1", len(h.tracks))
	}
}

// A process that dies in a container that lives on shows only in the counter of kills.
func TestKilledChild(t *testing.T) {
	h := newHistory()
	h.reading(start, []Container{pod("a")})
	for i := range 3 {
		s := sampleAt(time.Duration(i)*time.Second, 0.1, 0, 0)
		s.OOMKills = new(int64(i / 2))
		h.sample("shop/a/app", s)
	}
	if r := h.reading(start.Add(3*time.Second), []Container{pod("a")}); r.Containers[0].Danger.Rank != Killed || len(r.Events) != 1 {
		t.Errorf("%+v, events %v", r.Containers[0].Danger, r.Events)
	}
}

func TestRestartIsNoNegativeUse(t *testing.T) {
	before, now := sampleAt(time.Minute, 0.5, 0, 0), sampleAt(61*time.Second, 0.001, 0, 0)
	now.Instance = 1
	if p := pointOf(before, now); p.CPU != nil {
		t.Errorf("CPU after a restart: %v", *p.CPU)
	}
}
