package sim

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// trialRun computes one trial second by second.
type trialRun struct {
	service  *Service
	goal     trial.Goal
	random   *rand.Rand
	step     trial.Step
	scenario scenarios.Scenario
	draws    Draws
	fresh    bool
	leaked   []float64
	answered []float64
	start    time.Duration
	starting time.Duration // until Ready, or until StartTimeout
	took     time.Duration
	seconds  []trial.Second
	kills    []trial.Kill
	wander   float64
}

// run ends a trial once a container was killed: it is lost anyway.
func (t *trialRun) run() trial.Observation {
	s := t.service
	o := trial.Observation{Start: time.Unix(0, 0).UTC().Add(t.start), Planned: t.scenario.Duration(), Warmup: t.scenario.Warmup,
		Window: t.scenario.Duration() - t.scenario.Warmup, Complete: true, Fresh: t.fresh}
	for _, c := range s.Containers {
		if c.BesideHeap > 0 && !c.NodeJS && slices.Contains(t.step.FullHeaps, c.Name) {
			o.JVMs = append(o.JVMs, c.Name)
		}
		if c.BesideHeap > 0 && !c.Unread {
			o.Programs = append(o.Programs, trial.Program{Container: c.Name, Heap: &trial.Heap{
				Container: c.Name, Source: "a simulated JVM", Share: c.HeapShare, SmallShare: c.SmallHeapShare,
				Fillable: !c.NodeJS, NodeJS: c.NodeJS, OldOnly: c.OldOnly, Lean: c.Garbage == 0,
			}})
		}
	}
	t.starting = t.startup(&o)
	t.took = t.starting
	peak := s.at(t.step.Settings, t.draws, t.peakRate(), t.leaked)
	if o.NeverReady {
		t.neverReady(&o, peak)
		return o
	}
	load := t.step.Longest(t.scenario)
	length := int(load.Duration() / time.Second)
	var worst outcome
	var offered, ok float64
	for n := 1; n <= length; n++ {
		at := time.Duration(n) * time.Second
		rate := load.RateAt(at-time.Second/2) / float64(s.Replicas)
		t.draws.minutes, t.draws.hits = at.Minutes(), t.answered[len(t.answered)-1]
		now := s.at(t.step.Settings, t.draws, rate, t.besideUsual(at))
		t.second(at, rate, now)
		if t.step.Purpose == trial.Stalled && t.stall(&o, at) {
			length = n
		}
		t.answered = append(t.answered, t.draws.hits+rate*now.throughput)
		for i := range t.leaked {
			t.leaked[i] = s.Containers[i].leak(t.leaked[i], rate, t.answered)
		}
		if at > t.scenario.Warmup {
			offered, ok = offered+rate, ok+rate*now.throughput
			worst = worse(worst, now)
		}
		if t.killed(at, now) {
			o.Complete, o.Stopped = n == length, "a container was killed"
			o.Window = max(at-t.scenario.Warmup, time.Second)
			if offered == 0 {
				offered, ok, worst = rate, rate*now.throughput, now
			}
			length = n
		} else if past := at - t.scenario.Duration(); t.step.Settle != nil && past >= 0 && (past%trial.LookEvery < time.Second || n == length) {
			o.Planned, o.Window, o.Seconds = at, at-o.Warmup, t.seconds
			o.Load, o.Containers = t.load(worst, offered, ok, o.Window), t.containers(worst, o.Window)
			why, settled := trial.GoesOn(t.goal, t.step, o)
			if why == "" || past%time.Minute < time.Second && t.lost(o) { // asking more often would double the time of a benchmark
				o.Settled, length = settled, n
			}
		}
	}
	t.took += time.Duration(length) * time.Second
	o.Load = t.load(worst, offered, ok, o.Window)
	o.Containers = t.containers(worst, o.Window)
	o.Seconds, o.Kills = t.seconds, t.kills
	return o
}

func (t *trialRun) lost(soFar trial.Observation) bool {
	why, _ := trial.Lost(t.goal, t.step, soFar)
	return why != ""
}

// worse keeps the outcome with the longer p99, and the higher peaks.
func worse(a, b outcome) outcome {
	if a.containers == nil {
		return b
	}
	if b.p99 < a.p99 {
		a, b = b, a
	}
	for i := range b.containers {
		b.containers[i].anon = max(a.containers[i].anon, b.containers[i].anon)
		b.containers[i].peak = max(a.containers[i].peak, b.containers[i].peak)
		b.containers[i].fate = max(a.containers[i].fate, b.containers[i].fate)
	}
	return b
}

func (t *trialRun) startup(o *trial.Observation) time.Duration {
	if !t.fresh {
		return time.Second
	}
	timeout := t.service.startTimeout()
	idle := t.service.at(t.step.Settings, t.draws, 0, make([]float64, len(t.leaked)))
	longest := time.Second
	for i := range idle.containers {
		longest = max(longest, time.Second+time.Duration(idle.containers[i].starting*float64(time.Second)))
		if idle.containers[i].fate == killedAtStart {
			t.kills = append(t.kills, t.kill(trial.OOMAtStart, i, -time.Second/2))
			o.NeverReady = true
		}
	}
	if longest > timeout {
		o.NeverReady = true
		longest = timeout
	}
	if !o.NeverReady {
		o.Startup = &longest
	}
	return longest
}

func (t *trialRun) kill(kind trial.KillKind, container int, at time.Duration) trial.Kill {
	return trial.Kill{Kind: kind, Container: t.service.Containers[container].Name, At: at, ExitCode: new(137)}
}

// killed records OOM kills in this second.
func (t *trialRun) killed(at time.Duration, now outcome) bool {
	any := false
	for i := range now.containers {
		if now.containers[i].fate == outOfHeap {
			k := t.kill(trial.Crash, i, at)
			k.ExitCode, k.Output = new(3), []string{"java.lang.OutOfMemoryError: Java heap space"}
			t.kills, any = append(t.kills, k), true
		}
		if now.containers[i].fate == killed {
			t.kills = append(t.kills, t.kill(trial.OOMKill, i, at))
			any = true
		}
	}
	return any
}

func (t *trialRun) neverReady(o *trial.Observation, peak outcome) {
	o.Complete, o.Window, o.Kills = false, 0, t.kills
	o.Stopped = "never Ready"
	o.Containers = t.containers(peak, time.Second)
	for i := range o.Containers {
		c := &o.Containers[i]
		c.Periods, c.ThrottledPeriods, c.CPU, c.CPUP95, c.CPUMax = nil, nil, nil, nil, nil
	}
}

func (t *trialRun) peakRate() float64 { return t.scenario.PeakRate() / float64(t.service.Replicas) }

func (t *trialRun) second(at time.Duration, rate float64, now outcome) {
	all := rate * float64(t.service.Replicas)
	p99 := time.Duration(now.p99 * float64(time.Second))
	row := trial.Second{At: at, Warmup: at <= t.scenario.Warmup, Offered: all, Achieved: all, Throughput: all * now.throughput,
		Failed: int64(all * (1 - now.throughput)), P99: &p99, P50: new(p99 / 3), InFlight: int64(all * now.p99 / 3)}
	for replica := range t.service.Replicas {
		for i := range now.containers {
			p := &now.containers[i]
			cpu, memory := p.usage/1000, p.anon+p.mapped
			if jitter := t.service.Jitter; jitter > 0 {
				t.wander = 0.9*t.wander + 0.436*t.random.NormFloat64() // keeps a standard deviation of 1
				cpu, memory = cpu*(1+10*jitter*t.random.NormFloat64()), memory*(1+jitter*t.wander)
			}
			row.Containers = append(row.Containers, trial.ContainerSecond{CPU: &cpu, Throttled: t.throttled(i, p.throttled),
				Memory: bytesOf(memory), LiveData: t.liveData(i, at, p.live), OOMKills: new(t.oomKills(i, replica))})
		}
	}
	t.seconds = append(t.seconds, row)
}

// liveData is read every ten seconds, if the step asks for it.
func (t *trialRun) liveData(container int, at time.Duration, live float64) *scenarios.Bytes {
	if c := &t.service.Containers[container]; c.Unread || live == 0 || !slices.Contains(t.step.CollectedHeaps, c.Name) || at%(10*time.Second) > 0 {
		return nil
	}
	return bytesOf(live * (1 + t.service.Jitter*t.wander))
}

// oomKills counts the OOM kills of a container; only the first replica is ever killed.
func (t *trialRun) oomKills(container, replica int) int64 {
	n := int64(0)
	for _, k := range t.kills {
		if k.Container == t.service.Containers[container].Name && replica == 0 && k.Kind != trial.Crash {
			n++
		}
	}
	return n
}

// throttled is nil without a CPU limit.
func (t *trialRun) throttled(container int, ratio float64) *float64 {
	if c, _ := t.step.Settings.Of(t.service.Containers[container].Name); c.CPULimit == 0 {
		return nil
	}
	return &ratio
}

// quantileShape of the response time: each quantile as a percentage of p99.
var quantileShape = [...]trial.Quantile{{Q: 0.5, Time: 33}, {Q: 0.75, Time: 45}, {Q: 0.9, Time: 63}, {Q: 0.95, Time: 77}, {Q: 0.99, Time: 100}, {Q: 0.999, Time: 140}, {Q: 1, Time: 180}}

func (t *trialRun) load(worst outcome, offered, ok float64, window time.Duration) *trial.Load {
	replicas := float64(t.service.Replicas)
	seconds := max(1, window.Seconds())
	hits := int64(offered * replicas)
	good := min(hits, int64(math.Round(ok*replicas)))
	l := &trial.Load{Offered: offered * replicas / seconds, Achieved: offered * replicas / seconds, Throughput: ok * replicas / seconds,
		Hits: hits, Outcomes: map[string]int64{"ok": good, "timeout": hits - good}, MaxInFlight: int64(offered * replicas / seconds * worst.p99)}
	for _, q := range quantileShape {
		x := trial.Quantile{Q: q.Q, Time: time.Duration(worst.p99 * float64(q.Time) / 100 * float64(time.Second)), AtLeast: worst.censored}
		l.Response = append(l.Response, x)
		l.Service = append(l.Service, x)
		l.Lag = append(l.Lag, trial.Quantile{Q: q.Q, Time: 50 * time.Microsecond})
	}
	for range t.service.Replicas {
		l.Replicas = append(l.Replicas, good/int64(replicas))
	}
	return l
}

func (t *trialRun) containers(worst outcome, window time.Duration) []trial.ContainerUse {
	var all []trial.ContainerUse
	for replica := range t.service.Replicas {
		for i := range worst.containers {
			all = append(all, t.container(i, replica, &worst.containers[i], window))
		}
	}
	return all
}

func (t *trialRun) container(i, replica int, p *containerRun, window time.Duration) trial.ContainerUse {
	c := &t.service.Containers[i]
	set, _ := t.step.Settings.Of(c.Name)
	u := trial.ContainerUse{Container: c.Name, Replica: replica, CPULimit: set.CPULimit, MemoryLimit: set.MemoryLimit,
		CPU: new(p.usage / 1000), CPUP95: new(p.usage / 1000 * 1.03), CPUMax: new(p.usage / 1000 * 1.06),
		WorkingSet: bytesOf(p.anon + p.mapped), MemoryPeak: bytesOf(p.peak), AnonPeak: bytesOf(p.anon), FilePeak: bytesOf(p.file),
		MappedFile: bytesOf(p.mapped), Refaults: new(int64(0)), LimitHits: new(int64(0)), MemoryStall: new(0.0), CPUStall: new(p.throttled * 0.5),
		OOMKills: new(t.oomKills(i, replica)), Restarts: int(t.oomKills(i, replica))}
	if c.NodeJS && !c.Unread {
		u.InHeap = c.Anon + c.Anon/2
	}
	if p.fate == outOfHeap {
		u.Restarts++
	}
	if t.fresh {
		u.StartupCPU = &c.StartCPU
	}
	if set.CPULimit > 0 {
		periods := int64(window / (100 * time.Millisecond))
		u.Periods, u.ThrottledPeriods = &periods, new(int64(math.Round(p.throttled*float64(periods))))
		u.ThrottledTime = new(time.Duration(p.throttled * 0.3 * float64(window)))
		u.StartupThrottled = new(0.0)
		if t.fresh && set.CPULimit < 1000 && c.StartCPU > 0 {
			u.StartupThrottled = new(0.9 * min(1, p.starting/t.starting.Seconds()))
		}
	}
	if p.fate == thrashing {
		u.Refaults, u.LimitHits, u.MemoryStall = new(int64(5000)), new(int64(20000)), new(0.6)
	}
	return u
}
