//go:build linux

package loadgen

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// rowsOf are 100 hits a second for 10 s that ended just now. Every tenth takes 50 ms, the others 10 ms.
func rowsOf() []string {
	began := float64(time.Now().Add(-11*time.Second).UnixMicro()) / 1e6
	var rows []string
	for i := range 1000 {
		took := 0.01
		if i%10 == 9 {
			took = 0.05
		}
		rows = append(rows, fmt.Sprintf("%.6f,%.6f,true,work", began+float64(i)/100, took))
	}
	return rows
}

// commandPlan runs script, which finds text in $ROWS.
func commandPlan(t *testing.T, script, text string) Plan {
	t.Helper()
	file := filepath.Join(t.TempDir(), "rows")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	plan := planFor("http://127.0.0.1:1", 100, 10*time.Second)
	plan.Scenario.Warmup = 2 * time.Second
	plan.Traffic.Hits, plan.Traffic.Command = nil, []string{"sh", "-c", script}
	plan.Traffic.Env = []scenarios.Variable{{Name: "ROWS", Value: scenarios.NewSecret(file)}}
	return plan
}

const copyRows = `cat "$ROWS" >"$HITS"`

func runRows(t *testing.T, rows []string) Result {
	t.Helper()
	r, err := Run(t.Context(), commandPlan(t, copyRows, "start,duration,ok,name\n"+strings.Join(rows, "\n")+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Rows that come in any order, twice or cut off give the figures of the hits that they tell of.
func TestCommandRowsNeverBendTheFigures(t *testing.T) {
	for _, test := range []struct {
		name string
		bend func([]string) []string
	}{
		{"as written", func(rows []string) []string { return rows }},
		{"late", func(rows []string) []string {
			random := rand.New(rand.NewPCG(1, 2))
			for i := 1; i+300 < len(rows); i += 300 { // up to 3 s late; the first stays
				random.Shuffle(300, func(a, b int) { rows[i+a], rows[i+b] = rows[i+b], rows[i+a] })
			}
			return rows
		}},
		{"twice", func(rows []string) []string { return append(rows, rows...) }},
		{"cut off", func(rows []string) []string { return append(rows, rows[999][:20]) }},
	} {
		t.Run(test.name, func(t *testing.T) {
			rows := test.bend(rowsOf())
			text := "start,duration,ok,name\n" + strings.Join(rows, "\n")
			if test.name != "cut off" {
				text += "\n"
			}
			r, err := Run(t.Context(), commandPlan(t, copyRows, text))
			if err != nil {
				t.Fatal(err)
			}
			p50, _ := r.Response.Quantile(0.5)
			p99, _ := r.Response.Quantile(0.99)
			if r.Hits != 800 || r.Outcomes[OK] != 800 || r.Offered != 100 || len(r.Invalid) > 0 || r.TooLittle != "" ||
				p50.Time.Round(time.Millisecond) != 10*time.Millisecond || p99.Time.Round(time.Millisecond) != 50*time.Millisecond {
				t.Errorf("%d requests, %v, %.1f/s, p50 %v, p99 %v, invalid %q, %q; want 800 at 100/s, p50 10ms, p99 50ms",
					r.Hits, r.Outcomes, r.Offered, p50.Time, p99.Time, r.Invalid, r.TooLittle)
			}
			if len(r.Notes) != 1 || !strings.Contains(r.Notes[0], "a stall of the service may hide") {
				t.Errorf("notes %q", r.Notes)
			}
			if r.Throughput < 99 || r.Throughput > 101 || r.MaxInFlight < 1 || r.MaxInFlight > 10 || r.Kinds[0].Name != "work" {
				t.Errorf("throughput %.1f, %d in flight, kinds %v", r.Throughput, r.MaxInFlight, r.Kinds)
			}
		})
	}
}

func TestCommandThatDoesNotLoadAsPlanned(t *testing.T) {
	half, double := rowsOf(), rowsOf()
	for i := range half {
		if i%2 == 1 {
			half[i] = half[0]
		}
		double = append(double, strings.Replace(double[i], "work", "other", 1))
	}
	if r := runRows(t, half); !strings.Contains(r.TooLittle, "50.0 requests/s, and 100.0 were planned") || len(r.Invalid) > 0 {
		t.Errorf("half the rate: %q, %q", r.TooLittle, r.Invalid)
	}
	if r := runRows(t, double); !strings.Contains(strings.Join(r.Invalid, ""), "200.0 requests/s, and 100.0 were planned") {
		t.Errorf("double the rate: %q, %q", r.TooLittle, r.Invalid)
	}
	if r := runRows(t, append(rowsOf(), "1,2")); !strings.Contains(strings.Join(r.Invalid, ""), "sh wrote rows that can't be read, 1 in all; the first: line 1002: 2 values for 4 columns") {
		t.Errorf("a broken row: %q", r.Invalid)
	}
	for script, want := range map[string]string{
		`echo no such plan; exit 3`:                          "sh wrote no request to the file that ${HITS} names, and ended with exit status 3; it printed: no such plan",
		`echo hello >"$HITS"`:                                "sh wrote rows that can't be read: the first line",
		`{ head -n 1 "$ROWS"; date +%s.%N,0,1,a; } >"$HITS"`: "of 10 s",
	} {
		r, err := Run(t.Context(), commandPlan(t, script, "start,duration,ok,name\n"))
		if err != nil || !strings.Contains(strings.Join(r.Invalid, ""), want) {
			t.Errorf("%s: %q, error %v; want %q", script, r.Invalid, err, want)
		}
	}
	plan := commandPlan(t, "", "")
	plan.Traffic.Command = []string{"no-such-program"}
	if _, err := Run(t.Context(), plan); err == nil || !strings.Contains(err.Error(), `traffic.command: exec: "no-such-program"`) {
		t.Errorf("no program: error %v", err)
	}
}

// Seconds are passed on as rows come, and an interruption ends all processes of the command.
func TestCommandEndsWithTheTrial(t *testing.T) {
	const script = `(sleep 60; echo late >"$ROWS") & i=0
		echo start,duration,ok,name >"$HITS"
		while :; do i=$((i+1)); date +%s.%N,0.001,1,$i; sleep 0.01; done >>"$HITS"`
	plan := commandPlan(t, script, "")
	ctx, stop := context.WithCancel(t.Context())
	var seconds []Second
	var began time.Time
	plan.OnStart = func(at time.Time) { began = at }
	plan.OnSecond = func(s Second) { seconds = append(seconds, s); stop() }
	r, err := Run(ctx, plan)
	if err != nil || r.Complete || len(r.Invalid) > 0 || len(seconds) == 0 || seconds[0].OK == 0 || !began.Equal(r.Started) {
		t.Errorf("complete %v, invalid %q, seconds %+v, error %v", r.Complete, r.Invalid, seconds, err)
	}
	if took := time.Since(began); took > 20*time.Second {
		t.Errorf("it ended after %v, with its sleeping child", took)
	}
}

// If no SLO is about hits, a command may do any work, and write no row.
func TestCommandWithoutHits(t *testing.T) {
	plan := commandPlan(t, `sleep 2.5`, "")
	plan.Uncounted, plan.Scenario.Warmup = true, time.Second
	seconds := 0
	plan.OnSecond = func(Second) { seconds++ }
	r, err := Run(t.Context(), plan)
	if err != nil || !r.Complete || !r.Uncounted || len(r.Invalid) > 0 || r.Window < 1400*time.Millisecond || seconds < 1 {
		t.Errorf("%+v, %d seconds, error %v", r, seconds, err)
	}
	plan = commandPlan(t, `echo no broker; exit 1`, "")
	plan.Uncounted = true
	r, err = Run(t.Context(), plan)
	if err != nil || len(r.Invalid) != 1 || r.Invalid[0] != "sh ended with exit status 1; it printed: no broker" {
		t.Errorf("invalid %q, error %v", r.Invalid, err)
	}
}

// Three copies of a command send the load of one, each its share.
func TestCopiesOfACommand(t *testing.T) {
	const script = `[ "$COPY" = "$BROKEN" ] && { echo no such plan; exit 3; }
		awk -v rate="$RATE" 'BEGIN { srand(); now = srand(); print "start,duration,ok,name"
			for (i = 0; i < 10*rate; i++) printf "%d.%06d,0.01,true,work\n", now - 11 + int(i/rate), 1e6*(i%rate)/rate }' >"$HITS"`
	plan := commandPlan(t, script, "")
	var began time.Time
	sent := int64(0)
	plan.OnStart = func(at time.Time) { began = at }
	plan.OnSecond = func(s Second) { sent += s.Started }
	all := []Generator{Run, Run, Run}
	r, err := RunTogether(t.Context(), plan, all, 0)
	if err != nil || len(r.Invalid) > 0 || r.TooLittle != "" || len(r.Notes) != 1 {
		t.Fatalf("%v, invalid %q, %q, notes %q", err, r.Invalid, r.TooLittle, r.Notes)
	}
	if r.Hits != 800 || r.Offered != 100 || len(r.Kinds) != 1 || r.Kinds[0].Outcomes[OK] != 800 || sent != 1000 || !r.Started.Equal(began) || began.IsZero() {
		t.Errorf("%d requests, %.1f/s, kinds %v, %d with the warm-up, started %v, told %v", r.Hits, r.Offered, r.Kinds, sent, r.Started, began)
	}
	plan.OnSecond = nil
	plan.Traffic.Env = []scenarios.Variable{{Name: "BROKEN", Value: scenarios.NewSecret("2")}}
	r, err = RunTogether(t.Context(), plan, all, 0)
	if err != nil || len(r.Invalid) != 1 || !strings.HasPrefix(r.Invalid[0], "load generator 2 of 3: sh wrote no request") || r.Complete {
		t.Errorf("a copy that fails: %v, invalid %q, complete %v", err, r.Invalid, r.Complete)
	}
}
