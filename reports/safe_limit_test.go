package reports

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// forking is like WordPress on Apache, and has survived its stall.
func forking() trial.SafeLimit {
	stall := trial.Stall{Length: 30 * time.Second, Rate: 1.56, InFlight: 47, Trial: 2}
	return trial.SafeLimit{Least: 470 * scenarios.MiB, Why: "it held 390Mi in a stall, plus 20%", Stall: &stall}
}

// killedInStall needs more than its limit of 1Gi.
func killedInStall() trial.SafeLimit {
	safe := forking()
	safe.Least = 2 * scenarios.GiB
	safe.Stall.Failure = "it was OOM-killed"
	safe.Stall.Survives = safe.Least
	return safe
}

// withSafeLimits is a search in a cluster whose containers, c0 and so on, have these figures and a limit of 1Gi.
func withSafeLimits(all ...trial.SafeLimit) Run {
	r := fixtureRun()
	r.File.Workload.Kind = scenarios.Kubernetes
	result := r.Result.Result
	result.Evidence, result.Settings, r.Goal.Before = nil, nil, nil
	for i, safe := range all {
		c := trial.ContainerSettings{Container: fmt.Sprint("c", i), Resources: resources(400, 1024)}
		limit := trial.Limit{Container: c.Container, Resource: trial.Memory}
		r.Goal.Before, result.Settings = append(r.Goal.Before, c), append(result.Settings, c)
		result.Evidence = append(result.Evidence, trial.Evidence{Limit: limit, Safe: &safe})
	}
	return r
}

func TestSafeLimits(t *testing.T) {
	untested := trial.SafeLimit{Least: 300 * scenarios.MiB, Stall: &trial.Stall{Unmeasured: "it has no sidecar"}}
	earlier := trial.SafeLimit{Least: 300 * scenarios.MiB, Stall: &trial.Stall{Length: time.Second}}
	for want, safe := range map[string][]trial.SafeLimit{
		"The memory limit is 1024Mi, and it survived a stall of 30 s. The lowest safe memory limit is 470Mi.": {
			forking(),
		},
		"No stall was tested: it has no sidecar.":                                               {untested, untested},
		"The lowest safe memory limit is 300Mi, computed for a dependency that stalls for 1 s.": {earlier},
	} {
		if got := strings.Join(safeLimits(withSafeLimits(safe...)), " "); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestEveryFormatSaysThatALimitDoesNotSurviveAStall(t *testing.T) {
	r := withoutProblem(3)
	for i := range 20 {
		r.Result.Result.Warnings = append(r.Result.Result.Warnings, fmt.Sprint("a warning that fills the screen, ", i))
	}
	e := &r.Result.Result.Evidence[2]
	e.Safe = new(killedInStall())
	e.LimitReason = "kept; " + e.Safe.Stall.Outcome()
	row := FleetRow{State: FleetPassed, Done: true}
	row.SetRun(r)
	var text, markdown, page, fleet bytes.Buffer
	err := errors.Join(Text(&text, r, nil), Markdown(&markdown, r), HTML(&page, r),
		FleetText(&fleet, Fleet{Rows: []FleetRow{row}}, nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, out := range []string{text.String(), markdown.String(), page.String(), fleet.String(), BesidePatch(r)} {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), e.Safe.Stall.Outcome()) {
			t.Errorf("the stall is missing in\n%.2000s", out)
		}
	}
}

func TestSafeLimitsOfAnApplication(t *testing.T) {
	r := fixtureRun()
	r.Trials, r.Goal.Application, r.Goal.Before = nil, &trial.Application{}, make(trial.Settings, 3)
	r.Result.Result.Evidence = nil
	for i, part := range []Run{withSafeLimits(forking()), withSafeLimits(forking(), forking())} {
		w := trial.Workload{Name: []string{"web", "cart"}[i], Goal: part.Goal}
		r.Goal.Application.Workloads = append(r.Goal.Application.Workloads, w)
		r.Result.Result.Parts = append(r.Result.Result.Parts, *part.Result.Result)
	}
	got := strings.Join(safeLimits(r), "\n")
	for _, want := range []string{"memory limit of web is 470Mi", "memory limit of cart/c1 is 470Mi"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}
