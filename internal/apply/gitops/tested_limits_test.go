package gitops

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
	"github.com/plimsoll/plimsoll/tuner"
)

// These patterns find the limits that an output calls tested. Each has a group for the resource and one for the amount.
var (
	inTable   = regexp.MustCompile(`(CPU|memory) limit(?: \| | +)(?:none|\d+m|\d+Mi)(?: \| | +)(none|\d+m|\d+Mi)`)
	inPatch   = regexp.MustCompile(`(cpu|memory): "?(\w+)`)
	inDiff    = regexp.MustCompile(`(?m)^\+ +(cpu|memory): "?(\w+)"? # limit`)
	inChanges = regexp.MustCompile(`app (CPU|memory) limit: \w+ → (\w+)`)
	inRecords = regexp.MustCompile(`Plimsoll-Value: app (cpu|memory) limit \d+ (\d+) test`)
)

// The searches are real searches of random simulated services. Their results go to the tested manifests, or to those of
// another namespace, whose values are lower, higher, or nearly the same.
func TestEveryLimitThatIsCalledTestedHasPassedATrial(t *testing.T) {
	found := map[string]int{}
	c := cloneOf(t)
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 139))
		run := randomRun(t, random)
		if !run.Result.Result.Verified {
			continue
		}
		check := func(output string, pattern *regexp.Regexp, text string) {
			for _, match := range pattern.FindAllStringSubmatch(text, -1) {
				found[output]++
				l := trial.Limit{Container: "app", Resource: trial.Resource(strings.ToLower(match[1]))}
				if !hasPassed(run, l, amountOf(l.Resource, match[2], pattern == inRecords)) {
					t.Errorf("seed %d: %s has %q, but no trial passed at that limit", seed, output, match[0])
				}
			}
		}
		terminal := func(w io.Writer, r reports.Run) error { return reports.Text(w, r, nil) }
		check("the terminal", inTable, rendered(t, terminal, run))
		check("the comment", inTable, rendered(t, reports.Markdown, run))
		check("the pull request", inTable, rendered(t, reports.PullRequest, run))
		check("the JSON", inRecords, answersAsRecords(t, rendered(t, reports.JSON, run)))
		_, limits, _ := strings.Cut(rendered(t, reports.Patch, run), "limits:")
		check("the patch", inPatch, limits)

		c.said.Reset()
		c.write("web.yaml", manifestWith(randomCheckout(random, run)))
		c.git("commit --allow-empty -qam values")
		c.Allow = []string{apply.AllowResources}
		c.Namespace = oneOf(random, "", "production")
		c.OneBranch = oneOf(random, "", fmt.Sprint("sizes-", seed))
		report := reportOf(t, "web", 0, func(r *reports.Run) {
			run.Origin = r.Origin
			*r = run
		})
		err := Apply(t.Context(), c.Config, []string{report})
		if err != nil && !apply.IsLeft(err) && !strings.Contains(err.Error(), "no value is too low") {
			t.Fatalf("seed %d: %v", seed, err)
		}
		check("the message of apply", inChanges, c.said.String())
		check("the diff", inDiff, c.git("diff"))
		recorded, _ := os.ReadFile(filepath.Join(c.Path, confirmedFile)) // apply may have recorded nothing
		check(confirmedFile, inRecords, string(recorded))
		branch := c.git(fmt.Sprintf("log --patch --ignore-missing main..sizes-%d", seed))
		check("the commit's diff", inDiff, branch)
		check("the commit's message", inChanges, branch)
		check("the commit's records", inRecords, branch)
		must(t, os.RemoveAll(filepath.Join(c.Path, confirmedFile)))
	}
	for output, limits := range found {
		if limits < 5 {
			t.Errorf("only %d limits were found in %s", limits, output)
		}
	}
	if len(found) != 11 {
		t.Errorf("limits were found in only these outputs: %v", found)
	}
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// hasPassed reports whether a trial of the run has passed with the amount as its limit.
func hasPassed(run reports.Run, l trial.Limit, amount int64) bool {
	return slices.ContainsFunc(run.Trials, func(t trial.Trial) bool {
		return t.Verdict.Judgement == trial.Pass && t.Step.Settings.Limit(l) == amount
	})
}

// amountOf returns the millicores or bytes of a Kubernetes quantity. A plain amount is in those units already.
func amountOf(r trial.Resource, text string, isPlain bool) int64 {
	if text == "none" || text == "null" {
		return 0
	}
	q := resource.MustParse(text)
	if r == trial.CPU && !isPlain {
		return q.MilliValue()
	}
	return q.Value()
}

func rendered(t *testing.T, format func(io.Writer, reports.Run) error, run reports.Run) string {
	var text strings.Builder
	must(t, format(&text, run))
	return text.String()
}

// answersAsRecords returns the recommended values of a report.json in the form that inRecords finds.
func answersAsRecords(t *testing.T, report string) (text string) {
	var read struct{ Limits []reports.Answer }
	must(t, json.Unmarshal([]byte(report), &read))
	for _, a := range read.Limits {
		text += fmt.Sprintf(valueTrailer+"\n", a.Container, a.Resource, a.Setting, a.Before, *a.Recommended, a.RestsOn)
	}
	return strings.ReplaceAll(text, string(trial.OnBoth), string(trial.OnTest))
}

// randomValues returns requests with limits that are equal, higher, or not set.
func randomValues(random *rand.Rand) scenarios.Resources {
	cpu := scenarios.MilliCPU(25 * (2 + random.IntN(40)))
	memory := scenarios.Bytes(32+random.IntN(600)) * scenarios.MiB
	return scenarios.Resources{
		CPURequest: cpu, CPULimit: cpu * scenarios.MilliCPU(random.IntN(4)),
		MemoryRequest: memory, MemoryLimit: memory * scenarios.Bytes(random.IntN(4)),
	}
}

// randomCheckout returns the values that were tested first, unrelated values, or a little less than the result.
func randomCheckout(random *rand.Rand, run reports.Run) scenarios.Resources {
	near := run.Result.Result.Settings[0].Resources
	near.MemoryRequest -= scenarios.MiB
	near.MemoryLimit = max(near.MemoryLimit-scenarios.MiB, 0)
	return oneOf(random, run.Goal.Before[0].Resources, randomValues(random), randomValues(random), near)
}

// manifestWith returns the manifest of web with these values. A comment marks each limit.
func manifestWith(r scenarios.Resources) string {
	head, _, _ := strings.Cut(webManifest, "resources:")
	const field = "\n            %s: %s"
	text := head + "resources:\n          requests:"
	text += fmt.Sprintf(field+field, "cpu", r.CPURequest, "memory", r.MemoryRequest)
	if r.CPULimit > 0 || r.MemoryLimit > 0 {
		text += "\n          limits:"
	}
	if r.CPULimit > 0 {
		text += fmt.Sprintf(field+" # limit", "cpu", r.CPULimit)
	}
	if r.MemoryLimit > 0 {
		text += fmt.Sprintf(field+" # limit", "memory", r.MemoryLimit)
	}
	return text + "\n"
}

// withLivePods adds facts about the deployed version to each observation.
type withLivePods struct {
	*sim.Runner
	facts []trial.LiveUse
}

func (w withLivePods) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := w.Runner.RunTrial(ctx, step)
	o.Live = w.facts
	return o, err
}

// randomRun returns a finished search for the values of web, which may be a release beside a deployed version.
func randomRun(t *testing.T, random *rand.Rand) reports.Run {
	soak := func(name string, length time.Duration) scenarios.Scenario {
		stages := []scenarios.Stage{{From: 100, To: 100, For: length}}
		return scenarios.Scenario{Name: name, Kind: scenarios.Soak, Warmup: 2 * time.Second, Stages: stages}
	}
	bounds := scenarios.Bounds{CPUMin: 20, CPUMax: 4000, MemoryMin: 8 * scenarios.MiB, MemoryMax: 4 * scenarios.GiB}
	app := scenarios.Container{Name: "app", Tune: true, Bounds: bounds, Resources: randomValues(random)}
	file := scenarios.File{
		Workload: scenarios.Workload{
			Kind: scenarios.Kubernetes, Namespace: "shop", Object: "deploy/web", Replicas: 1,
			Containers: []scenarios.Container{app},
			Simulated: &scenarios.SimulatedService{
				CPUPerHit: time.Duration(1+random.IntN(6)) * time.Millisecond, BaseService: 8 * time.Millisecond,
				MemoryBase: scenarios.Bytes(30+random.IntN(500)) * scenarios.MiB, Noise: 0.02, Seed: random.Uint64(),
			},
		},
		Scenarios: []scenarios.Scenario{soak("probe", 12*time.Second), soak("confirm", time.Minute)},
		SLOs: []scenarios.SLO{
			{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: time.Second / 10, Text: "p99 < 100ms"},
		},
		Tuning: scenarios.Tuning{
			Start: scenarios.Ample, CPU: true, Memory: true, MaxTrials: 40, MaxTime: time.Hour,
			Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Probe: "probe", Confirm: "confirm",
			QoS:         oneOf(random, scenarios.Keep, scenarios.Burstable, scenarios.Guaranteed, scenarios.NoCPULimit),
			MemoryLimit: oneOf(random, scenarios.KeepLimit, scenarios.LowestLimit),
			RaiseOnly:   oneOf(random, false, false, true),
		},
	}
	goal := trial.NewGoal(file)
	goal.Release = oneOf(random, nil, &trial.Release{Deployed: true}, &trial.Release{Manifests: "-", Deployed: true})
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	higherLimit := trial.LiveUse{Limit: memory, Kind: trial.LiveLimit, Amount: int64(2 * scenarios.GiB)}
	unknownPeak := trial.LiveUse{Limit: memory, Kind: trial.LiveUnseen, Source: "its peak is not known"}
	runner := withLivePods{sim.New(file), oneOf(random, nil, []trial.LiveUse{higherLimit, unknownPeak})}
	discard := func(trial.Trial) error { return nil }
	trials, last, err := tuner.Search(t.Context(), goal, nil, runner, runner.Elapsed, discard)
	must(t, err)
	file.Workload.Simulated = nil
	return reports.Run{RunID: "run", Started: time.Now(), File: file, Goal: goal, Trials: trials, Result: &last}
}
