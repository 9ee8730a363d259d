package reports

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// withoutProblem returns a confirmed search in a cluster. It lowers the requests of its containers and keeps their
// limits, which cover a stall.
func withoutProblem(containers int) Run {
	r := withSafeLimits(slices.Repeat([]trial.SafeLimit{forking()}, containers)...)
	r.Origin = &trial.Origin{}
	for i := range r.Trials {
		r.Trials[i].Verdict.Growth = nil
	}
	result := r.Result.Result
	result.Advice = nil
	result.Evidence[0].Warm = &trial.WarmUse{}
	result.Standard = &trial.Standard{Trial: 1}
	r.Goal.Limits = nil
	for i := range result.Settings {
		c := &result.Settings[i]
		c.CPURequest = 100
		c.MemoryRequest = 128 * scenarios.MiB
		for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
			limit := trial.Limit{Container: c.Container, Resource: resource}
			r.Goal.Limits = append(r.Goal.Limits, trial.Searched{Limit: limit})
		}
	}
	return r
}

func plainText(w io.Writer, r Run) error { return Text(w, r, nil) }

// The path of the report is the twelfth line.
const mostLines = 11

func TestAResultWithoutAProblemIsShort(t *testing.T) {
	for containers := 1; containers <= 2; containers++ {
		r := withoutProblem(containers)
		text := string(render(t, plainText, r))
		if strings.Count(text, "\n") > mostLines || strings.Count(text, "128Mi") != containers {
			t.Errorf("%d containers:\n%s", containers, text)
		}
		page := string(render(t, HTML, r))
		top, details, _ := strings.Cut(page, `<h2 id="details">`)
		for _, remark := range []string{"lowest safe memory limit", "You gave no SLO", "rest on the test"} {
			if strings.Contains(text, remark) || strings.Contains(top, remark) {
				t.Errorf("the short result, or the top of the page, has %q:\n%s", remark, text)
			}
			if !strings.Contains(string(render(t, verbose, r)), remark) || !strings.Contains(details, remark) {
				t.Errorf("the details lack %q", remark)
			}
		}
	}
}

func TestTheHeadlineSaysWhatChanged(t *testing.T) {
	for want, change := range map[string]func(*scenarios.Resources){
		"Today's requests and limits confirmed":     func(*scenarios.Resources) {},
		"New requests confirmed, at today's limits": func(r *scenarios.Resources) { r.CPURequest /= 2 },
		"New limits confirmed, at today's requests": func(r *scenarios.Resources) { r.MemoryLimit *= 2 },
		"New requests and limits confirmed":         func(r *scenarios.Resources) { *r = resources(100, 512) },
	} {
		r := withoutProblem(1)
		r.Result.Result.Settings = slices.Clone(r.Goal.Before)
		change(&r.Result.Result.Settings[0].Resources)
		if got := headline(r); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAFleetWithoutAProblemIsShort(t *testing.T) {
	f := Fleet{Command: "tune", Unread: []string{"the nodes' memory: forbidden"}}
	f.Apply = "plimsoll apply fleet.json --to ."
	for i := range 3 {
		row := FleetRow{Namespace: "shop", Kind: "Deployment", Name: fmt.Sprint("web", i), Replicas: 1}
		row.Prices = scenarios.DefaultPrices()
		row.SetRun(withoutProblem(1))
		row.State = FleetPassed
		row.Done = true
		f.Rows = append(f.Rows, row)
	}
	f.Rows = append(f.Rows, FleetRow{Kind: "StatefulSet", Name: "db", State: FleetNotTested, Why: "it is a database"})
	var short, long, page bytes.Buffer
	for _, err := range []error{FleetText(&short, f, nil), FleetVerbose(&long, f, nil), FleetHTML(&page, f)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	text := short.String()
	if strings.Count(text, "\n") > mostLines || !strings.Contains(text, "Next: "+f.Apply) {
		t.Errorf("the result:\n%s", text)
	}
	if strings.Count(text, "needs spare CPU") != 1 {
		t.Errorf("want one line on spare CPU:\n%s", text)
	}
	for _, remark := range []string{"forbidden", "survived a stall"} {
		if strings.Contains(text, remark) {
			t.Errorf("the short result has %q:\n%s", remark, text)
		}
		if !strings.Contains(long.String(), remark) || !strings.Contains(page.String(), remark) {
			t.Errorf("the details lack %q", remark)
		}
	}
}
