package trial

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// onCgroupV2 is passing as a kubelet without pressure shows it: no refaults and no limit hits. It holds 94% of its 96Mi.
func onCgroupV2() Observation {
	o := passing()
	c := &o.Containers[0]
	c.Source, c.Refaults, c.LimitHits, c.MajorFaults, c.WorkingSet = "kubelet", nil, nil, new(int64(3)), new(90*scenarios.MiB)
	return o
}

func TestMajorFaultsShowThrashing(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*ContainerUse)
		want   Mode
	}{
		"a few faults":                  {func(*ContainerUse) {}, ""},
		"13 a second":                   {func(c *ContainerUse) { c.MajorFaults = new(int64(156)) }, Thrashing},
		"far from the limit":            {func(c *ContainerUse) { c.MajorFaults, c.WorkingSet = new(int64(2400)), new(40*scenarios.MiB) }, ""},
		"no page is read a second time": {func(c *ContainerUse) { c.MajorFaults, c.Refaults = new(int64(2400)), new(int64(0)) }, ""},
		"a mapped file of 2.5 times the limit, as a real node showed it": {func(c *ContainerUse) {
			c.MajorFaults, c.WorkingSet, c.MemoryPeak, c.MemoryStall = new(int64(16*12)), new(50*scenarios.MiB), new(92*scenarios.MiB), new(0.06)
		}, Thrashing},
		"page cache fills the limit, and the kernel has no peak": {func(c *ContainerUse) {
			c.MajorFaults, c.WorkingSet, c.AnonPeak, c.FilePeak = new(int64(2400)), new(78*scenarios.MiB), new(70*scenarios.MiB), new(24*scenarios.MiB)
		}, Thrashing},
	} {
		goal, step := probeGoal()
		goal.Limits = []Searched{{Limit{"app", Memory}, 8 << 20, 2 << 30}}
		o := onCgroupV2()
		c.change(&o.Containers[0])
		if v := Judge(goal, step, o); v.Mode != c.want || (v.Judgement == Pass) != (c.want == "") {
			t.Errorf("%s: %s %s: %s", name, v.Judgement, v.Mode, v.Why)
		}
	}
}

func TestCaveats(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*ContainerUse, *ContainerSettings)
		want   string
	}{
		"pressure is read":      {func(c *ContainerUse, _ *ContainerSettings) { c.MemoryStall = new(0.0) }, ""},
		"three faults a second": {func(c *ContainerUse, _ *ContainerSettings) { c.MemoryStall, c.MajorFaults = new(0.014), new(int64(36)) }, "kept reading"},
		"only major faults":     {func(*ContainerUse, *ContainerSettings) {}, "only for its code and mapped files"},
		"no sign":               {func(c *ContainerUse, _ *ContainerSettings) { c.MajorFaults = nil }, "could not be seen"},
		"memory to spare":       {func(c *ContainerUse, _ *ContainerSettings) { c.MajorFaults, c.WorkingSet = nil, new(40*scenarios.MiB) }, ""},
		"no count of kills": {func(c *ContainerUse, _ *ContainerSettings) {
			c.MemoryStall, c.OOMKills, c.KillsUncounted = new(0.0), nil, true
		}, "child process"},
		"a rounded quota": {func(c *ContainerUse, s *ContainerSettings) {
			c.MemoryStall, s.CPULimit, c.CPULimit = new(0.0), 125, 130
		},
			"app ran with a CPU limit of 130m: its node rounds 125m up"},
	} {
		_, step := probeGoal()
		one := Trial{Step: step, Observation: onCgroupV2(), Verdict: Verdict{Judgement: Pass}}
		c.change(&one.Observation.Containers[0], &one.Step.Settings[0])
		got := Caveats(one, one)
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestPodStatusStandsInForTheKillCount(t *testing.T) {
	goal, step := probeGoal()
	o := onCgroupV2()
	o.Containers[0].OOMKills, o.Containers[0].KillsUncounted = nil, true
	if v := Judge(goal, step, o); v.Judgement != Pass {
		t.Errorf("without a kill: %s: %s", v.Judgement, v.Why)
	}
	o.Kills = []Kill{{Kind: OOMKill, Container: "app"}}
	if v := Judge(goal, step, o); v.Mode != OOM {
		t.Errorf("with one: %s: %s", v.Judgement, v.Why)
	}
}

// Files that are read again and again fill the limit with page cache, and stay out of the working set.
func TestThrashingOutsideTheWorkingSet(t *testing.T) {
	c := ContainerUse{Container: "app", Source: "kubelet", MemoryLimit: 100 << 20, WorkingSet: new(scenarios.Bytes(50 << 20)),
		MemoryPeak: new(scenarios.Bytes(99 << 20)), MajorFaults: new(int64(0)), LimitHits: new(int64(9000))}
	if text := unseenThrashing(Trial{Observation: Observation{Window: time.Minute}}, c); !strings.Contains(text, "reports no memory pressure") {
		t.Errorf("without pressure it says %q", text)
	}
	c.MemoryStall = new(0.4)
	if text, seen := thrashing(c, time.Minute, fullRefaults); !seen {
		t.Errorf("with 40%% of pressure it sees nothing: %q", text)
	}
}

func TestCaveatOfNewCookies(t *testing.T) {
	for _, c := range []struct {
		cookies *NewCookies
		want    string
	}{
		{nil, ""},
		{&NewCookies{Replies: 50, Cookie: "sid"}, ""},
		{&NewCookies{Replies: 51, Cookie: "sid"}, "51% of the replies set a new cookie sid: the service may keep a session for each request"},
		{&NewCookies{Replies: 100, Cookie: "sid"}, "`users: {count: 200, hits_per_visit: 20}`"},
		{&NewCookies{Replies: 100, Cookie: "sid", SentBack: true}, "although traffic.users send theirs back"},
	} {
		// 100 replies: a hit that timed out has none.
		one := Trial{Observation: Observation{Load: &Load{Hits: 300, Outcomes: map[string]int64{"ok": 90, "unexpected_status": 10, "timeout": 200}, NewCookies: c.cookies}}}
		if got := Caveats(one, one); len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%+v: %q", c.cookies, got)
		}
	}
}

func TestRareKindsShareOneWarning(t *testing.T) {
	kinds := []KindLoad{{Name: "list", Hits: 900, OK: 900},
		{Name: "feed", Hits: 15, OK: 15}, {Name: "page", Hits: 3, OK: 3}}
	got := Warnings(Trial{Verdict: Verdict{Judgement: Pass}, Observation: Observation{Load: &Load{Kinds: kinds}}})
	const list = `(kind "feed" got only 15 requests; kind "page" got only 3 requests)`
	if len(got) != 1 || !strings.HasPrefix(got[0], "2 kinds of request") || !strings.HasSuffix(got[0], list) {
		t.Errorf("%q", got)
	}
}
