package production

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// groupOf has 500 samples at rates from 100 to 100 + spread, with 10m when idle and a scatter of 5%.
func groupOf(kind string, perHit, spread float64) Group {
	random := rand.New(rand.NewPCG(1, 2))
	g := Group{Container: "app", NodeKind: kind}
	for range 500 {
		rate := 100 + spread*random.Float64()
		g.samples = append(g.samples, sample{rate, (0.01 + perHit*rate) * (1 + 0.05*random.NormFloat64()), 100 << 20})
	}
	g.Fit, _ = fitOf(g.samples, 1)
	return g
}

// searchOf has a soak on a fast node, and recommends half as much again as that used.
func searchOf(rate, cores float64) Test {
	cpu := trial.Limit{Container: "app", Resource: trial.CPU}
	soak := trial.Trial{Number: 3, Step: trial.Step{Purpose: trial.Confirm}, Verdict: trial.Verdict{Judgement: trial.Pass}, Observation: trial.Observation{
		Load: &trial.Load{Achieved: rate, Throughput: rate}, Containers: []trial.ContainerUse{{Container: "app", CPU: &cores, WorkingSet: new(100 * scenarios.MiB)}}}}
	return Test{Trials: []trial.Trial{soak}, NodeKinds: []string{"fast"},
		Goal: trial.Goal{Limits: []trial.Searched{{Limit: cpu, Min: 50}, {Limit: trial.Limit{Container: "app", Resource: trial.Memory}}},
			Tuning: scenarios.Tuning{Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}}},
		Result: &trial.Result{Evidence: []trial.Evidence{{Limit: cpu, Need: max(50, int64(1250*cores))}}, Settings: trial.Settings{{Container: "app",
			Resources: scenarios.Resources{CPULimit: scenarios.MilliCPU(max(60, 1500*cores)), MemoryLimit: 128 * scenarios.MiB}}}}}
}

func TestCompare(t *testing.T) {
	for name, c := range map[string]struct {
		groups []Group
		test   Test
		cause  trial.Difference
		// limit is 1.5 × (10m + rate × CPU per hit).
		limit float64
	}{
		"the same":                    {[]Group{groupOf("fast", 0.004, 100)}, searchOf(200, 0.81), "", 0},
		"a heavier test":              {[]Group{groupOf("fast", 0.002, 100)}, searchOf(200, 0.81), "", 0},
		"a light mix":                 {[]Group{groupOf("fast", 0.006, 100)}, searchOf(200, 0.81), trial.ByTraffic, 1815},
		"slower nodes beside":         {[]Group{groupOf("fast", 0.004, 100), groupOf("slow", 0.008, 100)}, searchOf(200, 0.81), trial.ByNode, 2415},
		"only slower nodes":           {[]Group{groupOf("slow", 0.008, 100)}, searchOf(200, 0.81), trial.ByNode, 2415},
		"a steady rate, light mix":    {[]Group{groupOf("fast", 0.006, 1)}, searchOf(100, 0.41), trial.ByTraffic, 915},
		"a steady rate far below":     {[]Group{groupOf("fast", 0.001, 1)}, searchOf(1000, 0.2), "", 0},
		"a health check at its least": {[]Group{groupOf("fast", 0.004, 100)}, searchOf(200, 0.005), trial.ByTraffic, 1215},
	} {
		t.Run(name, func(t *testing.T) {
			p := Usage{Groups: c.groups}.Compare(c.test)
			text := strings.Join(p.Lines, "\n")
			if p.Cause != c.cause || (p.Computed != nil) != (c.limit > 0) || strings.Contains(text, "computed, not tested") != (c.limit > 0) {
				t.Fatalf("cause %q\n%s", p.Cause, text)
			}
			if c.limit > 0 {
				near(t, "limit", float64(p.Computed[0].CPULimit), c.limit, 0.03)
			}
		})
	}
}

func TestContainerThatIsNotTunedDecidesNothing(t *testing.T) {
	test := searchOf(200, 0.81)
	test.Goal.Limits = nil
	if p := (Usage{Groups: []Group{groupOf("fast", 0.008, 100)}}).Compare(test); p.Cause != "" || len(p.Lines) != 1 {
		t.Errorf("%+v", p)
	}
}

func TestARequestThatProductionRaisedCoversItsCost(t *testing.T) {
	for request, cause := range map[int64]trial.Difference{1300: "", 1000: trial.ByTraffic} {
		test := searchOf(200, 0.81)
		e := &test.Result.Evidence[0]
		e.Request, e.RequestFloors = request, []trial.Floor{{Source: trial.FromProduction, Amount: request}}
		if p := (Usage{Groups: []Group{groupOf("fast", 0.006, 100)}}).Compare(test); p.Cause != cause {
			t.Errorf("%dm for 1210m: %+v", request, p)
		}
	}
}

func TestMoreMemoryGetsItsHeadroom(t *testing.T) {
	g := groupOf("fast", 0.004, 100)
	g.samples[0].memory = 200 << 20
	p := Usage{Groups: []Group{g}}.Compare(searchOf(200, 0.81))
	if p.Cause == "" || p.Computed[0].MemoryLimit != 240*scenarios.MiB || p.Computed[0].CPULimit != 1215 {
		t.Errorf("%+v", p)
	}
}

func TestPodPattern(t *testing.T) {
	long := strings.Repeat("a", 50)
	for _, c := range []struct {
		kind, name, pod string
		own             bool
	}{
		{"Deployment", "web", "web-7ff5f9cd4d-9b49l", true},
		{"Deployment", "web", "web-api-7ff5f9cd4d-9b49l", false},
		{"Deployment", "web", "web-plimsoll-7ff5f9cd4d-9b49l", false},
		{"Deployment", "web", "web-db-9b49l", false},
		{"Deployment", long, long + "-7ff5f9c9b49l", true},
		{"Deployment", long + long, long + "aaaaaaaa9b49l", true},
		{"StatefulSet", "db", "db-12", true},
		{"DaemonSet", "agent", "agent-9b49l", true},
		{"CronJob", "report", "report-29100200-9b49l", true},
		{"Job", "report", "report-plimsoll-9b49l", false},
	} {
		if got := regexp.MustCompile("^(?:" + Workload{Kind: c.kind, Name: c.name}.podPattern() + ")$").MatchString(c.pod); got != c.own {
			t.Errorf("%s of %s: %v", c.pod, c.name, got)
		}
	}
}

func TestLikePeriod(t *testing.T) {
	change := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	for history, back := range map[time.Duration]time.Duration{lookBack: week, 3 * day: day, 5 * time.Hour: 3 * time.Hour} {
		from, to := likePeriod(change, change, change.Add(3*time.Hour), change.Add(-history))
		if change.Sub(from) != back || to.Sub(from) != 3*time.Hour {
			t.Errorf("with %v of history: %v to %v", history, from, to)
		}
	}
}
