package policy_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

const (
	mib       = scenarios.MiB
	fortnight = 14 * 24 * time.Hour
)

var (
	appCPU    = trial.Limit{Container: "app", Resource: trial.CPU}
	appMemory = trial.Limit{Container: "app", Resource: trial.Memory}

	burstable  = scenarios.Resources{CPURequest: 500, MemoryRequest: 512 * mib, MemoryLimit: 1024 * mib}
	guaranteed = scenarios.Resources{
		CPURequest: 1000, CPULimit: 1000, MemoryRequest: 1024 * mib, MemoryLimit: 1024 * mib,
	}
)

// example is a workload with two weeks of history. It uses 200m of CPU and 150Mi, unless change says otherwise.
type example struct {
	name   string
	today  scenarios.Resources
	isJob  bool
	change func(*trial.Goal, *sim.Container, *live.Past)
}

var examples = []example{
	{name: "plain", today: burstable},
	{name: "guaranteed", today: guaranteed},
	{name: "jvm", today: burstable, change: func(g *trial.Goal, app *sim.Container, past *live.Past) {
		g.Heaps = []trial.Heap{{Container: "app", Source: "-XX:MaxRAMPercentage=50", Share: 0.5, Fillable: true}}
		app.HeapShare = 0.5
		app.Anon = 60 * mib
		app.BesideHeap = 120 * mib
		*past = pastWith(420 * mib)
		past.Heaps = []live.Heap{{
			Container: "app", Source: "a Pod", Covers: fortnight, Data: int64(70 * mib), Size: int64(320 * mib),
			Recorded: true,
		}}
	}},
	{name: "hpa", today: burstable, change: func(_ *trial.Goal, _ *sim.Container, past *live.Past) {
		past.Aims = map[trial.Limit]int64{appCPU: 350}
		past.Demands[0].Carried = 320
	}},
	{name: "vpa", today: burstable, change: func(_ *trial.Goal, _ *sim.Container, past *live.Past) {
		for _, l := range []trial.Limit{appCPU, appMemory} {
			past.Left = append(past.Left,
				trial.LiveUse{Limit: l, Kind: trial.LiveLeft, Source: "VPA web manages it"},
				trial.LiveUse{Limit: l, Kind: trial.LiveLeftLimit, Source: "VPA web manages it"})
		}
	}},
	{name: "cache", today: burstable, change: func(_ *trial.Goal, _ *sim.Container, past *live.Past) {
		cache := trial.LiveUse{Limit: appMemory, Kind: trial.LiveCache, Amount: int64(800 * mib), Source: "maxmemory"}
		past.Peaks = append(past.Peaks, cache)
	}},
	{name: "job", today: burstable, isJob: true},
}

// pastWith returns the history of a container that usually holds so much memory, and a tenth more at its peak.
func pastWith(memory scenarios.Bytes) live.Past {
	seen := func(l trial.Limit, kind trial.LiveKind, amount int64) trial.LiveUse {
		return trial.LiveUse{Limit: l, Kind: kind, Amount: amount, Source: "a Pod", Covers: fortnight}
	}
	var past live.Past
	past.Demands = []live.Demand{
		{LiveUse: seen(appCPU, trial.LiveUsage, 200), Earlier: 300},
		{LiveUse: seen(appMemory, trial.LiveUsage, int64(memory)), Own: int64(memory)},
	}
	past.Peaks = []trial.LiveUse{seen(appMemory, trial.LivePeak, int64(memory+memory/10))}
	return past
}

// TestResultsAtTheDefaults records what tune and scan answer for the scenario file that "plimsoll init" writes.
func TestResultsAtTheDefaults(t *testing.T) {
	for _, e := range examples {
		t.Run(e.name, func(t *testing.T) {
			goal := e.defaultGoal(t)
			app := sim.Container{
				Name: "app", Usage: 190, Base: 20 * time.Millisecond, Curve: sim.Queue(1), StartCPU: 0.5,
				Anon: 140 * mib, PerRequest: mib / 8,
			}
			past := pastWith(150 * mib)
			if e.change != nil {
				e.change(&goal, &app, &past)
			}
			text := "tune\n" + e.tune(t, goal, app, past)
			if !e.isJob { // scan gives a Job no values
				text += "scan\n" + scan(goal, past)
			}
			golden.Check(t, "testdata/defaults/"+e.name+".txt", text)
		})
	}
}

func (e example) defaultGoal(t *testing.T) trial.Goal {
	w := scenarios.Workload{
		Kind: scenarios.Kubernetes, Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080,
		Containers: []scenarios.Container{{Name: "app"}},
	}
	if e.isJob {
		w.Object = "cronjob/report"
	}
	text := scenarios.InitObject(w, scenarios.Guess{Path: "/", Rate: 50})
	file, err := scenarios.Read("web.plimsoll.yaml", text, scenarios.Environment{})
	if err != nil {
		t.Fatal(err)
	}
	file.Workload.Containers[0].Resources = e.today
	goal := trial.NewGoal(file)
	goal.FillsHeaps = true
	goal.MakesStalls = true
	return goal
}

// tune returns the outcome and the four values of a search.
func (e example) tune(t *testing.T, goal trial.Goal, app sim.Container, past live.Past) string {
	evidence := live.New(live.Workload{Goal: goal, Deployed: !e.isJob, HasPast: true})
	runner := besideProduction{evidence: evidence}
	if e.isJob {
		evidence.AddPeaks(past)
		runner.Runner = tenSecondJob{}
	} else {
		evidence.AddPast(past)
		service := sim.Service{Replicas: 1, Rate: 50, Timeout: 5 * time.Second, Containers: []sim.Container{app}}
		simulated := sim.NewRunner(service, goal.Scenarios, 1)
		simulated.Goal = goal
		runner.Runner = simulated
	}
	noTime := func() time.Duration { return 0 }
	_, last, err := tuner.Search(t.Context(), goal, nil, runner, noTime, func(trial.Trial) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	fmt.Fprintf(&text, "  %s\n", last.Result.Outcome)
	for _, v := range last.Result.Evidence {
		request := valueLine(v.Resource, "request", goal.Before.Request(v.Limit), v.Request, v.RequestFloors[0].Why)
		limit := valueLine(v.Resource, "limit", goal.Before.Limit(v.Limit), v.Recommended, v.LimitReason)
		text.WriteString(request + limit)
	}
	return text.String()
}

// scan returns the four values that the history gives without a test.
func scan(goal trial.Goal, past live.Past) string {
	evidence := live.New(live.Workload{Goal: goal, Deployed: true, HasPast: true})
	evidence.AddPast(past)
	var text strings.Builder
	for _, v := range evidence.Untested().Values {
		text.WriteString(valueLine(v.Resource, v.Setting, v.Now, v.New, v.Why))
	}
	return text.String()
}

func valueLine(r trial.Resource, setting string, now, next int64, why string) string {
	return fmt.Sprintf("  %-14s %6s -> %-6s %s\n", r.Name()+" "+setting, r.Text(now), r.Text(next), why)
}

// besideProduction adds what production has shown to each observation, as a run in a cluster does.
type besideProduction struct {
	trial.Runner
	evidence *live.Evidence
}

func (r besideProduction) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := r.Runner.RunTrial(ctx, step)
	r.evidence.AddTrial(o)
	o.Live = r.evidence.Facts()
	return o, err
}

// tenSecondJob computes on one thread for ten seconds, and needs 140Mi.
type tenSecondJob struct{}

func (tenSecondJob) RunTrial(_ context.Context, step trial.Step) (trial.Observation, error) {
	const need = 140 * mib
	c := step.Settings[0]
	cores := min(cmp.Or(c.CPULimit.Cores(), 1), 1)
	o := trial.Observation{Job: &trial.JobRun{}, Complete: true, Window: time.Duration(float64(10*time.Second) / cores)}
	o.Containers = []trial.ContainerUse{{
		Container: c.Container, CPULimit: c.CPULimit, MemoryLimit: c.MemoryLimit, CPU: &cores,
		WorkingSet: new(min(need, c.MemoryLimit)), OOMKills: new(int64),
	}}
	if need > c.MemoryLimit {
		o.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: c.Container}}
	}
	return o, nil
}
