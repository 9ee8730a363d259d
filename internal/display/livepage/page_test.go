package livepage

import (
	"bytes"
	"context"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/heapprofiler"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// step is that of every trial here.
var step = trial.Step{Purpose: trial.Begin, Scenario: "short", Reason: "nothing is known yet",
	Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 500, MemoryLimit: 128 * scenarios.MiB}}}}

func newPage(t *testing.T) *Page {
	t.Helper()
	p, err := NewPage(reports.Run{File: scenarios.File{Workload: scenarios.Workload{Name: "web"}}, Goal: trial.Goal{Before: step.Settings, Replicas: 1}})
	if err != nil {
		t.Fatal(err)
	}
	p.Progress(runner.Progress{Step: step, Phase: runner.Starting, Planned: time.Hour})
	return p
}

// second is one of an hour of load.
func second(i int) runner.Progress {
	e := running()
	s := *e.Second
	s.At = time.Duration(i) * time.Second
	s.Throughput += float64(i % 60)
	e.Step, e.Planned, e.Second = step, time.Hour, &s
	return e
}

func TestPageIsForThisMachine(t *testing.T) {
	p := newPage(t)
	defer p.Close(nil)
	for _, c := range []struct {
		name, url string
		header    http.Header
		code      int
	}{
		{"with its token", p.URL(), nil, http.StatusOK},
		{"without", "http://" + p.address + "/", nil, http.StatusNotFound},
		{"from another origin", p.URL(), http.Header{"Origin": {"https://example.com"}}, http.StatusForbidden},
		{"events for another origin", p.URL() + "events?page=0", http.Header{"Origin": {"null"}}, http.StatusForbidden},
		{"as an image of another site", p.URL(), http.Header{"Sec-Fetch-Site": {"cross-site"}, "Sec-Fetch-Mode": {"no-cors"}}, http.StatusForbidden},
		{"by a name that leads here", p.URL(), http.Header{"Host": {"example.com"}}, http.StatusForbidden},
	} {
		if code, text := get(t, c.url, c.header); code != c.code {
			t.Errorf("%s: %d, want %d: %.100s", c.name, code, c.code, text)
		}
	}
	if !strings.HasPrefix(p.address, "127.0.0.1:") {
		t.Errorf("it listens on %s", p.address)
	}
}

// tab is a tab of a browser, and what it complained about.
type tab struct {
	t          *testing.T
	ctx        context.Context
	mu         sync.Mutex
	complaints []string
}

func browser(t *testing.T) context.Context {
	t.Helper()
	tier.Integration(t)
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		path, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		ctx, cancel := chromedp.NewExecAllocator(t.Context(), chromedp.ExecPath(path), chromedp.Headless, chromedp.NoFirstRun, chromedp.NoSandbox, chromedp.DisableGPU)
		t.Cleanup(cancel)
		ctx, cancel = chromedp.NewContext(ctx)
		t.Cleanup(cancel)
		if err := chromedp.Do(ctx, chromedp.Navigate("about:blank")); err != nil {
			t.Skipf("needs a Chromium that starts: %v", err)
		}
		return ctx
	}
	t.Skip("needs Chromium: apt-get install chromium")
	return nil
}

func open(t *testing.T, ctx context.Context, url string) *tab {
	t.Helper()
	ctx, cancel := chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	b := &tab{t: t, ctx: ctx}
	complain := func(text string) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.complaints = append(b.complaints, text)
	}
	if err := chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *runtime.EventExceptionThrown:
			complain(e.ExceptionDetails.Text)
		case *runtime.EventConsoleAPICalled:
			complain("console." + string(e.Type))
		case *log.EventEntryAdded:
			complain(e.Entry.Text + " " + e.Entry.URL)
		}
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := chromedp.Call(ctx, log.Enable, cdp.Empty{}); err != nil {
		t.Fatal(err)
	}
	if err := chromedp.Do(ctx, chromedp.Navigate(url)); err != nil {
		t.Fatal(err)
	}
	return b
}

// awaits an expression to be true, for a minute at most. A page that loads anew meanwhile is no error.
func (b *tab) awaits(expression string) {
	b.t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if is, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](expression)); err == nil && is {
			return
		}
	}
	b.t.Fatalf("%s does not become true", expression)
}

// heap is the memory in use, in MiB, after garbage collection.
func (b *tab) heap() float64 {
	b.t.Helper()
	if _, err := chromedp.Call(b.ctx, heapprofiler.CollectGarbage, cdp.Empty{}); err != nil {
		b.t.Fatal(err)
	}
	usage, err := chromedp.Call(b.ctx, runtime.GetHeapUsage, cdp.Empty{})
	if err != nil {
		b.t.Fatal(err)
	}
	return (usage.UsedSize + usage.BackingStorageSize) / (1 << 20)
}

// An hour of load, replayed: the charts move, memory stays flat, two browsers watch, and both end with the saved report.
func TestPageFillsItself(t *testing.T) {
	p, ctx := newPage(t), browser(t)
	tabs := []*tab{open(t, ctx, p.URL()), open(t, ctx, p.URL())}
	const drawn = `document.querySelectorAll("#now .plot canvas").length === 4`
	const newest = `document.querySelector("#now .plot").chart.data[0].at(-1)`
	heap := 0.0
	for i := 1; i <= 3600; i++ {
		p.Progress(second(i))
		switch i {
		case 60, 600, 3600:
			for _, b := range tabs {
				b.awaits(drawn)
				b.awaits(newest + " > " + map[int]string{60: "58", 600: "590", 3600: "3580"}[i])
			}
		}
		if i == 600 {
			heap = tabs[0].heap()
		}
		if i%10 == 0 {
			time.Sleep(5 * time.Millisecond) // browsers follow, as they would in an hour
		}
	}
	after := tabs[0].heap()
	t.Logf("%.1f MiB after 10 minutes, %.1f MiB after an hour", heap, after)
	if after > heap+5 {
		t.Error("the page keeps what it was sent")
	}
	p.Ended(trial.Trial{Number: 1, Step: step, Verdict: trial.Verdict{Judgement: trial.Pass, Why: "every SLO met"}})
	p.Progress(runner.Progress{Step: step, Phase: runner.Starting, Planned: time.Hour})
	tabs[0].awaits(`document.querySelector("h1").textContent === "Trial 2 is running" && !!document.getElementById("trial-1")`)
	tabs[1].awaits(`document.querySelector("h1").textContent === "Trial 2 is running"`)
	time.Sleep(200 * time.Millisecond) // until both follow again
	var saved bytes.Buffer
	if err := reports.HTML(&saved, p.run); err != nil {
		t.Fatal(err)
	}
	p.Close(saved.Bytes())
	for _, b := range tabs {
		b.awaits(`!document.getElementById("now") && document.querySelector("h1").textContent === "The search has not ended"`)
		b.mu.Lock()
		if len(b.complaints) > 0 {
			t.Errorf("the page complains: %q", b.complaints)
		}
		b.mu.Unlock()
	}
}
