package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// drain is how long hits in flight may outlast their timeout.
const drain = time.Second

// inFlightOfLeakTest limits the hits in flight of each replica at a higher rate. A service that can't keep up then gets
// fewer hits, and no queue builds up that would look like a leak.
const inFlightOfLeakTest = 64

type activeTrial struct {
	*Runner
	// Goal and File are those of the Runner, with the SLOs and the timeout of the step's standard.
	Goal     trial.Goal
	File     scenarios.File
	step     trial.Step
	scenario scenarios.Scenario
	// stretched: the scenario is longer than the step says.
	stretched bool
	watch     Watching
	// fresh: every replica was started for this trial.
	fresh   bool
	applied time.Time
	// startup and readyAt are set if ready is true.
	ready   bool
	startup time.Duration
	readyAt time.Time
	// unread is why a worker is not ready although its replicas are.
	unread string
	// applying is the time from the step until the replicas were Ready or given up.
	applying time.Duration
	// result is nil without a load; notBegun is why the service got none although it was Ready; stopped says why the trial ended early.
	result    *loadgen.Result
	notBegun  string
	rare      []loadgen.KindResult
	peers     []trial.Peer
	seconds   []trial.Second
	stopped   string
	loadBegan time.Time
	// goesOn is why the load has passed the end of the scenario, as seen at looked. enough: it was ended then; settled: because the service had.
	goesOn          string
	looked          time.Duration
	enough, settled bool
	// stall is nil until a stall was asked to begin.
	stall *trial.StallRun
}

// load ends with the scenario or ctx, or when the trial is lost.
func (t *activeTrial) load(ctx context.Context) error {
	if peers := t.Workload.WatchPeers(ctx); peers != nil {
		defer func() {
			from, to := t.loadBegan.Add(t.scenario.Warmup), t.loadBegan.Add(t.planned())
			t.peers = slices.DeleteFunc(peers(from, to), t.isBroker)
		}()
	}
	ctx, end := context.WithCancel(ctx)
	defer end()
	slos := t.Goal.SLOs[t.step.Scenario]
	judgesHits := slices.ContainsFunc(slos, func(s scenarios.SLO) bool { return s.Metric.OfHits() })
	t.loadBegan = time.Now() // until the load gives the exact time
	plan := loadgen.Plan{
		Traffic:     t.File.Traffic,
		Scenario:    t.step.Longest(t.scenario),
		Addresses:   addresses(t.Workload.Instances()),
		Queue:       t.queuePlan(""),
		TightestSLO: lagScale(t.File, slos, t.step.Standard),
		Uncounted:   !judgesHits && t.step.Standard == nil,
		Grace:       t.File.Traffic.Timeout + drain,
		Finish:      t.finish(),
		OnStart:     func(began time.Time) { t.loadBegan = began },
		OnSecond: func(s loadgen.Second) {
			t.second(s)
			if t.stopped == "" && !t.enough {
				if t.stopped = t.whyLost(); t.stopped != "" || t.hasLasted(ctx, s.At) {
					end()
				}
			}
		},
	}
	if t.step.Staggered {
		plan.Stagger = rand.Uint64()
	}
	if t.step.Purpose == trial.Stalled {
		t.letRequestsWait(&plan)
	}
	if t.step.Purpose == trial.LiveData && t.step.Rate > t.Goal.Scenario(t.step.Scenario).PeakRate() {
		plan.Traffic.MaxInFlight = min(plan.Traffic.MaxInFlight, inFlightOfLeakTest*max(len(plan.Addresses), 1))
	}
	if t.step.Purpose == trial.Age {
		plan.Traffic.MaxInFlight = min(plan.Traffic.MaxInFlight, t.step.Ageing.InFlight)
	}
	result, err := t.Load(ctx, plan)
	if err != nil {
		return err
	}
	if len(result.Answers) == 1 && len(result.Invalid) == 1 { // and nothing else was wrong
		switch a := result.Answers[0]; {
		case !a.Replied || a.Failing():
			t.notBegun = result.Invalid[0]
			return nil
		case a.Hit != loadgen.LoginName: // which worked before
			return fmt.Errorf("%w: %s. %s", ErrUnexpected, a, advice(a))
		}
	}
	t.result = &result
	return nil
}

// hasLasted is true once a trial that may go on has had its planned time, and need not.
func (t *activeTrial) hasLasted(ctx context.Context, at time.Duration) bool {
	if t.step.Purpose == trial.Stalled {
		return t.followStall(ctx, at)
	}
	if t.EndsAt != nil {
		t.enough = t.EndsAt(at)
		return t.enough
	}
	if t.step.Settle == nil || at < t.scenario.Duration() || t.looked > 0 && at < t.looked+trial.LookEvery {
		return false
	}
	o := t.soFar()
	o.Seconds = t.filled(t.watch.Series()) // the live rows repeat a sample until the next one comes
	o.Programs = programs(t.step, t.watch.Series(), t.ready, maps.Clone(t.Heaps))
	t.goesOn, t.settled = trial.GoesOn(t.Goal, t.step, o)
	t.looked, t.enough = at, t.goesOn == ""
	return t.enough
}

// longestFinish leaves a load Pod the time to send its result.
const longestFinish = 20 * time.Second

// finish keeps a slow service from failing by the hits that are in flight when it has settled.
func (t *activeTrial) finish() time.Duration {
	if t.step.Settle == nil {
		return 0
	}
	return longestFinish
}

// planned is the length of the scenario, or how long the load has gone on past it.
func (t *activeTrial) planned() time.Duration {
	if n := len(t.seconds); n > 0 && t.stall != nil {
		return t.seconds[n-1].At
	} else if n > 0 && t.step.Settle != nil {
		return max(t.scenario.Duration(), t.seconds[n-1].At)
	}
	return t.scenario.Duration()
}

// addresses has each replica's once, in order.
func addresses(instances []workload.Instance) []string {
	var all []string
	replica := -1
	for _, i := range instances {
		if i.Replica != replica && i.Address != "" {
			all = append(all, i.Address)
			replica = i.Replica
		}
	}
	return all
}

// second adds a row. The last second of a load may replace the one before.
func (t *activeTrial) second(s loadgen.Second) {
	if n := len(t.seconds); n > 0 && t.seconds[n-1].At > s.From {
		t.seconds = t.seconds[:n-1]
	}
	row := SecondOf(s)
	if t.step.Purpose == trial.Age { // the service sets the pace, so a hit that was not sent has not failed
		row.Failed = max(row.Failed-(s.Planned-s.Started), 0)
	}
	instances := t.Workload.Instances()
	for i, series := range t.watch.Series() {
		c := observer.Latest(series, t.loadBegan.Add(s.At))
		if i < len(instances) {
			c.Restarts = instances[i].Restarts
		}
		row.Containers = append(row.Containers, c)
	}
	t.seconds = append(t.seconds, row)
	p := Progress{Step: t.step, Phase: Loading, Planned: t.scenario.Duration(), Second: &row, Containers: t.limits(instances), GoesOn: t.goesOn}
	if t.looked > 0 {
		p.Planned = t.step.Longest(t.scenario).Duration()
	}
	if t.step.Purpose == trial.Stalled && s.At <= t.scenario.Stages[0].For { // most need none of the time to recover
		p.Planned = t.scenario.Stages[0].For
	}
	t.tell(p)
}

// limits are for the live line.
func (t *activeTrial) limits(instances []workload.Instance) []trial.ContainerUse {
	var all []trial.ContainerUse
	for _, i := range instances {
		set, _ := t.step.Settings.Of(i.Container)
		all = append(all, trial.ContainerUse{
			Container: i.Container, Replica: i.Replica, CPULimit: set.CPULimit, MemoryLimit: set.MemoryLimit, Restarts: i.Restarts,
		})
	}
	return all
}

// whyLost says why the trial may end early; "" if it goes on. Only the counters tell which limit causes a missed SLO,
// and a kubelet may take half a minute to show them: a trial that ended earlier would say nothing. A kill needs no such
// evidence. The SLOs of a stretched trial allow more than its goal knows.
func (t *activeTrial) whyLost() string {
	o := t.soFar()
	why, killed := trial.Lost(t.Goal, t.step, o)
	unread := func(d trial.Doubt) bool { return d.Kind == trial.CountersMissing }
	if !killed && (t.stretched || slices.ContainsFunc(o.Invalid, unread)) {
		return ""
	}
	return why
}

// soFar may have doubts that are gone at the end.
func (t *activeTrial) soFar() trial.Observation {
	o := t.base()
	last := t.seconds[len(t.seconds)-1]
	o.Window = max(last.At-o.Warmup, 0)
	t.addContainers(&o, t.watch.Series(), t.loadBegan.Add(t.scenario.Warmup), t.loadBegan.Add(last.At))
	return o
}

// observation takes a cancelled ctx for a person who stopped the trial.
func (t *activeTrial) observation(ctx context.Context) trial.Observation {
	interrupted := ctx.Err() != nil
	closing := time.Now()
	heaps := t.askForHeaps(ctx)
	series := t.lastSeries(ctx)
	unexplained := t.awaitExits(ctx, series)
	o := t.base()
	if waited := time.Since(closing); waited >= time.Second {
		o.Closing = waited
	}
	o.Seconds, o.JVMs, o.Programs = t.filled(series), t.jvms(ctx), programs(t.step, series, t.ready, t.Heaps)
	if t.result == nil {
		o.NotBegun, o.NeverReady = t.notBegun, !interrupted && t.notBegun == ""
		from, end := t.applied, time.Now()
		if t.notBegun != "" {
			from = t.loadBegan
		}
		o.Window = end.Sub(from)
		for _, i := range t.Workload.Instances() {
			o.Refusal = cmp.Or(o.Refusal, t.unread, i.Refusal)
		}
		t.addContainers(&o, series, from, end)
	} else {
		t.addLoad(&o)
		began := t.result.Started.Add(o.Warmup)
		t.addContainers(&o, series, began, began.Add(o.Window))
		for i, s := range series {
			o.Containers[i].InHeap = peakInHeap(s, heaps[i])
		}
		if !interrupted {
			t.addQueries(ctx, &o, began, began.Add(o.Window))
		}
	}
	o.Invalid = slices.Concat(o.Invalid, t.Workload.Doubts(), unexplained)
	if interrupted {
		o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.StoppedByUser, Text: trial.Interruption(ctx)})
	}
	return o
}

// filled adds what sources showed late.
func (t *activeTrial) filled(series []observer.Series) []trial.Second {
	rows := slices.Clone(t.seconds)
	for i, s := range series {
		if s.Every == 0 && s.Source == "" {
			continue
		}
		for j := range rows {
			if i < len(rows[j].Containers) {
				c := observer.Second(s, t.loadBegan.Add(rows[j].At))
				c.Restarts = rows[j].Containers[i].Restarts
				rows[j].Containers = slices.Clone(rows[j].Containers)
				rows[j].Containers[i] = c
			}
		}
	}
	return rows
}

func (t *activeTrial) base() trial.Observation {
	o := trial.Observation{
		Start: t.applied, Planned: t.planned(), Warmup: t.scenario.Warmup,
		Applying: t.applying, Fresh: t.fresh, Peers: t.peers, Seconds: t.seconds, Stopped: t.stopped, Stall: t.stall,
	}
	if t.fresh && t.ready {
		o.Startup = &t.startup
	}
	if !t.loadBegan.IsZero() {
		o.Start = t.loadBegan
	}
	return o
}

func (t *activeTrial) addLoad(o *trial.Observation) {
	o.Start = t.result.Started
	o.Window = t.result.Window
	o.Complete, o.Settled = t.result.Complete || t.enough, t.settled
	if !t.result.Uncounted {
		o.Load = LoadOf(*t.result, t.Goal.SLOs[t.step.Scenario])
		t.addRare(o.Load)
	}
	o.Notes = append(o.Notes, t.result.Notes...)
	for _, why := range t.result.Invalid {
		o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.GeneratorBound, Text: why})
	}
	if why := t.result.TooLittle; why != "" {
		o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.LittleLoad, Text: why})
	}
}

func (t *activeTrial) addQueries(ctx context.Context, o *trial.Observation, from, to time.Time) {
	for _, slo := range t.Goal.SLOs[t.step.Scenario] {
		if slo.Query == "" || t.QueryExtreme == nil {
			continue
		}
		result := trial.QueryResult{Text: slo.Text}
		if value, err := t.QueryExtreme(ctx, slo.Query, slo.AtLeast, from, to); err != nil {
			result.Unknown = err.Error()
		} else {
			result.Value = &value
		}
		o.Queries = append(o.Queries, result)
	}
}

func (t *activeTrial) addContainers(o *trial.Observation, series []observer.Series, from, to time.Time) {
	instances := t.Workload.Instances()
	for i, s := range series {
		use, problems := observer.Use(s, from, to, t.fresh)
		if i < len(instances) {
			use.Restarts = instances[i].Restarts
		}
		if t.fresh && t.ready {
			use.StartupCPU, use.StartupThrottled = observer.StartUp(s, t.readyAt)
		} else if t.fresh {
			use.StartupCPU, use.StartupThrottled = observer.StartUp(s, to)
		}
		o.Containers = append(o.Containers, use)
		o.Reader = cmp.Or(o.Reader, s.Reader)
		for _, p := range problems {
			o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.CountersMissing, Text: p})
		}
		o.Invalid = lists.AppendNew(o.Invalid, s.Doubts...)
		o.Notes = lists.AppendNew(o.Notes, s.Notes...)
		if text := otherLimits(t.Goal, t.step, s); text != "" {
			o.Invalid = append(o.Invalid, trial.Doubt{Kind: trial.SettingsDiffer, Text: text})
		}
	}
	o.Kills = observer.Classify(ends(t.Workload.Exits()), series, t.fresh, o.Start)
	hideLearned(o.Kills, t.File.Traffic)
	for i, s := range series {
		if slices.Contains(t.step.CollectedHeaps, s.Container) {
			o.Containers[i].UnreadHeap = observer.UnreadHeap(s, o.Kills, o.Start)
		}
	}
}

// otherLimits compares the limits in force with those under test; "" if they agree. A limit that could not be read is a
// missing counter instead. Every sample of a sidecar must have them; the first ones of a kubelet may be from before the trial.
func otherLimits(goal trial.Goal, step trial.Step, s observer.Series) string {
	samples := s.Samples
	if s.Every > 0 || s.Source == "" {
		samples = samples[max(len(samples)-1, 0):]
	}
	want, _ := step.Settings.Of(s.Container)
	open := func(r trial.Resource) bool {
		return goal.Open(step.Settings, trial.Limit{Container: s.Container, Resource: r})
	}
	for _, sample := range samples {
		var cpu, memory string
		if in := sample.CPULimit; in != nil && !open(trial.CPU) {
			cpu = trial.OtherCPULimit(want.CPULimit, *in)
		}
		if in := sample.MemoryLimit; in != nil && !open(trial.Memory) {
			memory = observer.OtherMemoryLimit(want.MemoryLimit, *in)
		}
		if text := strings.Trim(cpu+", "+memory, ", "); text != "" {
			return fmt.Sprintf("container %s of replica %d: %s", s.Container, s.Replica, text)
		}
	}
	return ""
}

func ends(exits []workload.Exit) []observer.End {
	var all []observer.End
	for _, e := range exits {
		end := observer.End{Container: e.Container, Replica: e.Replica, At: e.At, Reason: e.Reason, BeforeReady: e.BeforeReady, Output: e.Output}
		if e.Reason != observer.Unseen {
			end.Code = new(e.Code)
		}
		all = append(all, end)
	}
	return all
}

func interrupted(ctx context.Context) trial.Observation {
	return trial.Observation{Start: time.Now(), Invalid: []trial.Doubt{{Kind: trial.StoppedByUser, Text: trial.Interruption(ctx)}}}
}

// lagScale returns the response time by which the delays of the load generator are judged. The check of a release
// judges no response time unless the user has given an SLO, so a few milliseconds of delay do not spoil that check.
func lagScale(file scenarios.File, slos []scenarios.SLO, standard *trial.Standard) time.Duration {
	tightest := scenarios.TightestSLO(slos)
	if file.AutoSLOs && tightest == 0 && standard == nil {
		standard = trial.OpenStandard()
	}
	return max(tightest, standard.LagScale())
}
