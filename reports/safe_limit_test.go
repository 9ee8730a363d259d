package reports

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// forking is like WordPress on Apache.
func forking() trial.SafeLimit {
	stall := trial.Stall{Length: 30 * time.Second, Rate: 1.56, InFlight: 47, Computed: 241 * scenarios.MiB}
	stall.Fits, stall.Covers = 118, 75*time.Second
	for i, memory := range []scenarios.Bytes{36, 51, 70, 103} {
		point := trial.PileUpPoint{InFlight: []int{1, 4, 8, 16}[i], Memory: memory * scenarios.MiB}
		stall.Line = append(stall.Line, point)
	}
	return trial.SafeLimit{Least: 470 * scenarios.MiB, Why: "computed for a stall", Stall: &stall}
}

func flat() trial.SafeLimit {
	s := forking()
	s.Least, s.Stall.Computed = 32*scenarios.MiB, 20*scenarios.MiB
	for i := range s.Stall.Line {
		s.Stall.Line[i].Memory = s.Stall.Computed
	}
	return s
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
	const computed = " is 470Mi, computed for a dependency that stalls for 30 s."
	covers := forking().Sentences("", scenarios.GiB)[1]
	unmeasured := trial.SafeLimit{Least: 300 * scenarios.MiB, Stall: &trial.Stall{Unmeasured: "no request reads"}}
	for name, c := range map[string]struct {
		safe []trial.SafeLimit
		want []string
	}{
		"alone": {[]trial.SafeLimit{forking()}, []string{"The lowest safe memory limit" + computed, covers}},
		"behind a sidecar": {[]trial.SafeLimit{flat(), forking()}, []string{
			"The lowest safe memory limit of c1" + computed, covers,
			"The lowest safe limit is 32Mi for c0, whose memory hardly grew; its limit covers that stall.",
		}},
		"not measured": {[]trial.SafeLimit{unmeasured, unmeasured}, []string{
			"What a stall needs was not measured: no request reads.",
		}},
	} {
		if got := safeLimits(withSafeLimits(c.safe...)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestEveryFormatNamesALimitThatIsTooLow(t *testing.T) {
	safe := forking()
	safe.Least = 2 * scenarios.GiB
	r := withSafeLimits(safe)
	for i := range 20 {
		r.Result.Result.Warnings = append(r.Result.Result.Warnings, fmt.Sprint("a warning that fills the screen, ", i))
	}
	var text, markdown, page bytes.Buffer
	for _, err := range []error{Text(&text, r, nil), Markdown(&markdown, r), HTML(&page, r)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, out := range []string{text.String(), markdown.String(), page.String()} {
		for _, want := range safe.Sentences("", scenarios.GiB) {
			if !strings.Contains(out, want) {
				t.Errorf("%q is missing in\n%.2000s", want, out)
			}
		}
	}
	if !strings.Contains(page.String(), `<polyline class="computed"`) {
		t.Error("the page does not draw the line")
	}
}

func TestSafeLimitsOfAnApplication(t *testing.T) {
	r := fixtureRun()
	r.Trials, r.Goal.Application, r.Goal.Before = nil, &trial.Application{}, make(trial.Settings, 3)
	r.Result.Result.Evidence = nil
	for i, part := range []Run{withSafeLimits(forking()), withSafeLimits(flat(), flat())} {
		w := trial.Workload{Name: []string{"web", "cart"}[i], Goal: part.Goal}
		r.Goal.Application.Workloads = append(r.Goal.Application.Workloads, w)
		r.Result.Result.Parts = append(r.Result.Result.Parts, *part.Result.Result)
	}
	got := strings.Join(safeLimits(r), "\n")
	for _, want := range []string{"memory limit of web is 470Mi", "32Mi for cart/c0, 32Mi for cart/c1."} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

func TestStallDrawingStaysInItsFrame(t *testing.T) {
	for _, inFlight := range []int{0, 1, 9, 16, 47, 1024, 1_000_000} {
		for _, limit := range []scenarios.Bytes{0, 16 * scenarios.MiB, 470 * scenarios.MiB, 64 * scenarios.GiB} {
			c := safeContainer{SafeLimit: forking(), name: "app", limit: limit}
			c.Stall.InFlight = inFlight
			d := stallDrawing(c)
			for _, line := range d.Lines {
				for i, text := range strings.FieldsFunc(line.Points, func(r rune) bool { return r == ' ' || r == ',' }) {
					at, err := strconv.ParseFloat(text, 64)
					if inside := at >= 0 && at <= float64([]int{d.Width, d.Height}[i%2]); err != nil || !inside {
						t.Errorf("%d in flight under %d: %+v", inFlight, limit, line)
					}
				}
			}
		}
	}
}
