package reports

import (
	"io"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

func TestEveryFormatSaysWhatWasNotSetBefore(t *testing.T) {
	r := fixtureRun()
	r.Goal.Before[0].CPURequest, r.Goal.Before[0].CPULimit = 0, 0
	const want = "Not compared: CPU of app, because no request or limit was set."
	for name, format := range map[string]func(io.Writer, Run) error{"text": screen, "html": HTML, "json": JSON, "markdown": Markdown} {
		if !strings.Contains(string(render(t, format, r)), want) {
			t.Errorf("%s does not say that %s", name, want)
		}
	}
}

func TestSkew(t *testing.T) {
	trial := fixtureRun().Trials[7]
	trial.Observation.Load.Replicas = []int64{2422, 2327}
	for _, row := range skew(trial).Rows {
		if row[0] == "requests answered" && (row[1] != "2327 (replica 1)" || row[3] != "2422 (replica 0)" || row[4] != "+2%") {
			t.Errorf("hits: %q", row)
		}
	}
	uses := trial.Observation.Containers
	uses[0].CPU = nil
	if row := skew(trial).Rows[1]; row[0] != "app CPU" || row[1] != unknown || row[4] != unknown {
		t.Errorf("CPU not known for one replica: %q", row)
	}
	trial.Observation.Containers, trial.Observation.Load.Replicas = uses[:2], trial.Observation.Load.Replicas[:1]
	if rows := skew(trial).Rows; len(rows) != 0 {
		t.Errorf("skew of one replica: %q", rows)
	}
}

func TestSoakSaysHowMemoryGrew(t *testing.T) {
	r := fixtureRun()
	soak, _ := deciding(r)
	if text := growthSentence(soak.Verdict, metric.MemoryUse, "app"); text != " Too short to rule out a memory leak of app: soak for 5 minutes or more." {
		t.Errorf("%q", text)
	}
	if text := growthSentence(r.Trials[0].Verdict, metric.MemoryUse, "app"); text != "" {
		t.Errorf("a probe says %q", text)
	}
	d := newTrialData(r, soak)
	if len(d.Slopes) != 2 || d.Slopes[0].Container != "app" || d.Slopes[0].At < 50 || d.Slopes[0].Level < 80 || d.Slopes[0].Level > 99 {
		t.Errorf("slopes: %+v", d.Slopes)
	}
	soak.Verdict.Growth[0].PerHour = nil
	if d := newTrialData(r, soak); len(d.Slopes) != 1 {
		t.Errorf("a slope that is not known is drawn: %+v", d.Slopes)
	}
}

// pod is a guaranteed container.
func pod(cpu scenarios.MilliCPU, memory scenarios.Bytes) trial.Settings {
	return trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: cpu, CPULimit: cpu, MemoryRequest: memory, MemoryLimit: memory}}}
}

// The worked values of save.
func TestSave(t *testing.T) {
	p := scenarios.DefaultPrices()
	s := save(pod(1000, scenarios.GiB), pod(500, 512*scenarios.MiB), trial.KeptPods{Before: 40, After: 40}, p)
	if *s.Before.CPU != 40000 || *s.After.CPU != 20000 || *s.Before.Memory != 40*scenarios.GiB || *s.After.Memory != 20*scenarios.GiB {
		t.Errorf("%+v", s)
	}
	if *s.Before.Nodes != 14 || *s.After.Nodes != 6 {
		t.Errorf("%d and %d nodes", *s.Before.Nodes, *s.After.Nodes)
	}
	if *s.Before.Month != 40*17+40*2.5 || *s.After.Month != 20*17+20*2.5 {
		t.Errorf("%g and %g a month", *s.Before.Month, *s.After.Month)
	}
}

func TestSaveText(t *testing.T) {
	const gib, mib = scenarios.GiB, scenarios.MiB
	usual := scenarios.DefaultPrices()
	euro := scenarios.Prices{Core: 10, GiB: 1, Currency: "EUR"}
	limitOnly := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 1000, MemoryLimit: gib}}}
	noCPU := trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: gib}}}
	sidecar := trial.ContainerSettings{Container: "proxy"}
	for _, c := range []struct {
		name          string
		before, after trial.Settings
		replicas      int
		prices        scenarios.Prices
		want          string
	}{
		{"less of both", pod(1000, gib), pod(500, 512*mib), 40, usual,
			"In requests, this saves 20000m of 40000m and 20Gi of 40Gi over 40 replicas: $390 of $780 a month; 6 whole nodes instead of 14."},
		{"more of both, no nodes", pod(500, 512*mib), pod(1000, gib), 2, euro,
			"In requests, this reserves 2000m instead of 1000m and 2Gi instead of 1Gi over 2 replicas: 22 EUR a month instead of 11 EUR."},
		{"less CPU, more memory", pod(1000, gib), pod(500, 2*gib), 1, euro,
			"In requests, this saves 500m of 1000m, reserves 2Gi instead of 1Gi over 1 replica: 4 EUR of 11 EUR a month."},
		{"cents", pod(1000, gib), pod(720, 832*mib), 2, usual,
			"In requests, this saves 560m of 2000m and 384Mi of 2Gi over 2 replicas: $10.46 of $39 a month."},
		{"no prices at all", pod(1000, gib), pod(500, gib), 2, scenarios.Prices{}, "In requests, this saves 1000m of 2000m over 2 replicas."},
		{"nothing moved", pod(500, gib), pod(500, gib), 2, usual, "In requests, this reserves as much as before over 2 replicas."},
		{"a limit counts as the request", limitOnly, pod(500, gib), 2, scenarios.Prices{}, "In requests, this saves 1000m of 2000m over 2 replicas."},
		{"CPU was not set", noCPU, pod(500, 512*mib), 2, usual,
			"In requests, this saves 1Gi of 2Gi over 2 replicas. Not compared: CPU of app, because no request or limit was set."},
		{"nothing was set", trial.Settings{{Container: "app"}}, pod(500, gib), 2, usual,
			"Not compared: CPU of app, memory of app, because no request or limit was set."},
		{"a container left alone without settings", append(pod(1000, gib), sidecar), append(pod(500, gib), sidecar), 2, scenarios.Prices{},
			"In requests, this saves 1000m of 2000m over 2 replicas."},
		{"larger than a node", pod(8000, gib), pod(500, gib), 1, scenarios.Prices{NodeCPU: 4000, NodeMemory: 4 * gib, NodePods: 10},
			"In requests, this saves 7500m of 8000m over 1 replica."},
	} {
		if got := save(c.before, c.after, trial.KeptPods{Before: c.replicas, After: c.replicas}, c.prices).sentence(c.prices, false); got != c.want {
			t.Errorf("%s:\n%s, want\n%s", c.name, got, c.want)
		}
	}
}

func TestWhatWasNotSetIsUnknown(t *testing.T) {
	s := save(trial.Settings{{Container: "app"}}, pod(500, scenarios.GiB), trial.KeptPods{Before: 2, After: 2}, scenarios.DefaultPrices())
	if s.Before != (reserved{}) || s.After != (reserved{}) {
		t.Errorf("nothing set before is no saving: %+v", s)
	}
}

func TestAnInitContainerSavesNothing(t *testing.T) {
	r := fixtureRun()
	cpu, memory := r.Goal.Before.Requested()
	plain := saving(r)
	r.Goal.Reserved.Beside = scenarios.Resources{CPURequest: 100}
	if s := saving(r); *s.After.CPU != *plain.After.CPU+100*scenarios.MilliCPU(s.Replicas) || reservedFact(r) != "" {
		t.Errorf("with an injected sidecar: %+v", s)
	}
	r.Goal.Reserved = trial.Reserved{Least: scenarios.Resources{CPURequest: cpu, MemoryRequest: memory}}
	s := saving(r)
	if *s.After.Month < *s.Before.Month || *plain.After.Month >= *plain.Before.Month || reservedFact(r) == "" {
		t.Errorf("with an init container as large as the service: %+v", s)
	}
}

func TestThePriceFollowsTheSizesOfFargate(t *testing.T) {
	r := fixtureRun()
	r.Goal.Reserved.Fargate, r.Goal.Before = true, pod(500, 700*scenarios.MiB)
	r.Result.Result.Settings = pod(300, 300*scenarios.MiB)
	if s := saving(r); *s.After.Month != *s.Before.Month || s.After.Nodes != nil {
		t.Errorf("on a machine of the same size: %+v", s)
	}
	r.Result.Result.Settings = pod(200, 200*scenarios.MiB)
	if s := saving(r); *s.After.Month != *s.Before.Month/2 {
		t.Errorf("on a machine of half the size: %+v", s)
	}
	got := reservedFact(r)
	if !strings.Contains(got, "0.25 vCPU and 0.5 GB with the new values, and 0.5 vCPU and 1 GB today") {
		t.Error(got)
	}
}

func TestAPodThatKeepsItsOwnRequestsSavesNothing(t *testing.T) {
	r := fixtureRun()
	cpu, memory := r.Goal.Before.Requested()
	r.Goal.Reserved.Own = scenarios.Resources{CPURequest: 2 * cpu, MemoryRequest: 2 * memory}
	if s := saving(r); *s.After.Month != *s.Before.Month || !strings.Contains(reservedFact(r), "spec.resources") {
		t.Errorf("%+v: %s", s, reservedFact(r))
	}
}
