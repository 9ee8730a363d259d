package reports

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
)

// render is what a renderer writes of r.
func render(t testing.TB, renderer func(io.Writer, Run) error, r Run) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := renderer(&b, r); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// screen is the end table and the list of trials.
func screen(w io.Writer, r Run) error {
	if err := Text(w, r, nil); err != nil {
		return err
	}
	return trialLines(w, r, nil)
}

func verbose(w io.Writer, r Run) error { return Verbose(w, r, nil) }

// trialLines is what stays on the terminal while a search goes on.
func trialLines(w io.Writer, r Run, style Style) error {
	for _, trial := range r.Trials {
		if _, err := io.WriteString(w, TrialSummary(r.Goal, trial, style)+"\n"); err != nil {
			return err
		}
	}
	return nil
}

func TestTextNeverActsOnTheTerminal(t *testing.T) {
	for _, r := range string(render(t, screen, hostileRun())) + string(render(t, screen, hostileCheck())) + string(render(t, verbose, hostileRun())) {
		if r != '\n' && printable.Unsafe(r) {
			t.Fatalf("%U reached the terminal", r)
		}
	}
}

func TestStyleMovesNoColumn(t *testing.T) {
	style := func(role Role, text string) string { return fmt.Sprintf("\x1b[3%dm%s\x1b[0m", role+1, text) }
	styled := render(t, func(w io.Writer, r Run) error {
		return errors.Join(Text(w, r, style), trialLines(w, r, style))
	}, fixtureRun())
	if diff := cmp.Diff(string(render(t, screen, fixtureRun())), ansi.Strip(string(styled))); diff != "" {
		t.Errorf("styled text differs by more than its style:\n%s", diff)
	}
}

func TestUnconfirmedLimitsAreSaidToBe(t *testing.T) {
	r := fixtures()["interrupted"]
	for name, format := range map[string]func(io.Writer, Run) error{"text": screen, "html": HTML, "json": JSON, "markdown": Markdown, "patch": Patch} {
		if !strings.Contains(string(render(t, format, r)), "not confirmed") {
			t.Errorf("%s does not say that the limits are not confirmed", name)
		}
	}
}

func TestText(t *testing.T) {
	for name, r := range fixtures() {
		t.Run(name, func(t *testing.T) { golden.Check(t, "testdata/"+name+".txt", render(t, screen, r)) })
	}
}

func TestWide(t *testing.T) {
	golden.Check(t, "testdata/beside-wide.txt",
		render(t, func(w io.Writer, r Run) error { return Wide(w, r, nil) }, besideRun()))
}

func TestLiveLine(t *testing.T) {
	second := trial.Second{Offered: 200, Throughput: 199, P99: new(12_400 * time.Microsecond), Failed: 1}
	if got, want := LoadLine(second), "200/s → 199/s  p99 12.4 ms  1 failed"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	app := trial.ContainerUse{Container: "app\x1b[31m", CPULimit: 300, MemoryLimit: 96 << 20}
	use := trial.ContainerSecond{CPU: new(0.243), Throttled: new(0.031), Restarts: 1}
	if got, want := UseLine(app, use), `app\x1b[31m cpu 243m/300m throttled 3.1% restarts 1`; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
