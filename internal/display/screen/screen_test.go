package screen

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/display/watch"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/golden"
	"github.com/plimsoll/plimsoll/trial"
)

// frames compares what a model shows, at every size and with and without colour, after events.
func frames(t *testing.T, name string, model tea.Model, events ...tea.Msg) {
	t.Helper()
	for _, size := range []tea.WindowSizeMsg{{Width: 80, Height: 24}, {Width: 120, Height: 40}, {Width: 200, Height: 60}} {
		m := model
		for _, e := range append([]tea.Msg{size}, events...) {
			m, _ = m.Update(e)
		}
		for suffix, profile := range map[string]colorprofile.Profile{"": colorprofile.Ascii, "-colour": colorprofile.ANSI} {
			var b bytes.Buffer
			if _, err := (&colorprofile.Writer{Forward: &b, Profile: profile}).WriteString(m.View().Content); err != nil {
				t.Fatal(err)
			}
			text := b.String()
			if suffix == "" {
				text = ansi.Strip(text) // bold and faint stay on the terminal
			}
			fits(t, text, size)
			golden.Check(t, fmt.Sprintf("testdata/%s-%dx%d%s.txt", name, size.Width, size.Height, suffix), text+"\n")
		}
	}
}

func fits(t *testing.T, text string, size tea.WindowSizeMsg) {
	t.Helper()
	lines := strings.Split(text, "\n")
	if len(lines) != size.Height {
		t.Errorf("%d lines on a terminal of %d", len(lines), size.Height)
	}
	for _, line := range lines {
		if width := ansi.StringWidth(line); width > size.Width {
			t.Errorf("%d columns on a terminal of %d: %q", width, size.Width, line)
		}
	}
}

var noon = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// reading has one container for each danger, one without limits, and one of which nothing is known.
func reading() watch.Reading {
	points := func(cpu, throttled, memory float64) []watch.Point {
		var all []watch.Point
		for i := range 61 { // a ramp over ten minutes
			share := float64(i) / 60
			p := watch.Point{At: noon.Add(time.Duration(i-60) * 10 * time.Second), CPU: new(cpu * share), Memory: new(scenarios.Bytes(memory * (0.5 + share/2) * float64(scenarios.MiB))),
				CPUStall: new(share / 10), MemoryStall: new(0.0)}
			if throttled >= 0 {
				p.Throttled = new(throttled * share)
			}
			all = append(all, p)
		}
		return all
	}
	limits := scenarios.Resources{CPURequest: 250, CPULimit: 500, MemoryRequest: 128 * scenarios.MiB, MemoryLimit: 256 * scenarios.MiB}
	web := func(pod string, restarts int, points []watch.Point, danger watch.Danger) watch.Container {
		return watch.Container{Namespace: "shop", Workload: "deploy/web", Pod: "web-7d9f4c6b8-" + pod, Name: "app", Resources: limits, Restarts: &restarts, Points: points, Danger: danger}
	}
	uneven := web("m7rtz", 0, points(0.2, 0.02, 120), watch.Danger{Rank: watch.Uneven, Why: "1.8× the CPU of the other replicas"})
	uneven.OfOthers = new(1.8)
	return watch.Reading{
		At: noon, Source: "kubelet, through the API server",
		Containers: []watch.Container{
			web("x2k9q", 2, points(0.412, 0.31, 201), watch.Danger{Rank: watch.Killed, Why: "OOM-killed 12 s ago"}),
			web("b5hwn", 0, points(0.3, 0.01, 247), watch.Danger{Rank: watch.Near, Why: "memory at 96% of its limit"}),
			web("k8slp", 0, points(0.499, 0.63, 140), watch.Danger{Rank: watch.Slowed, Why: "throttled in 63% of its periods"}),
			uneven,
			{Namespace: "shop", Workload: "sts/db", Pod: "db-0", Name: "postgres", Restarts: new(0), Points: points(1.2, -1, 900)},
			{Namespace: "shop", Workload: "sts/db", Pod: "db-1", Name: "postgres", Resources: limits},
		},
		Scalers: []watch.Scaler{{Namespace: "shop", Workload: "deploy/web", Current: 4, Wanted: 6, Least: 2, Most: 10}},
		Events:  []watch.Event{{At: noon.Add(-12 * time.Second), Where: "web-7d9f4c6b8-x2k9q app", Text: "OOM-killed"}},
	}
}

func press(key rune) tea.KeyPressMsg {
	if key > ' ' && key < 127 {
		return tea.KeyPressMsg{Code: key, Text: string(key)}
	}
	return tea.KeyPressMsg{Code: key}
}

func TestWatch(t *testing.T) {
	model, refused := NewWatch("namespace shop"), reading()
	refused.Source, refused.Unread = "metrics API: throttling and pressure unknown", []string{"throttling: nodes/proxy is not granted"}
	for i := range refused.Containers {
		for j := range refused.Containers[i].Points {
			p := &refused.Containers[i].Points[j]
			p.Throttled, p.CPUStall, p.MemoryStall = nil, nil, nil
		}
	}
	frames(t, "watch-empty", model)
	frames(t, "watch", model, reading())
	frames(t, "watch-refused", model, refused, press(tea.KeyDown))
	frames(t, "watch-open", model, reading(), press(tea.KeyEnter))
	frames(t, "watch-copied", model, reading(), press('c'))
}

// A terminal may become smaller than a screen needs, and large again.
func TestSmallTerminal(t *testing.T) {
	running := runner.Progress{Step: trial.Step{Purpose: trial.Begin, Scenario: "short"}, Phase: runner.Loading, Planned: time.Minute,
		Second: &trial.Second{At: time.Second, Offered: 10, Containers: make([]trial.ContainerSecond, 9)}, Containers: make([]trial.ContainerUse, 9)}
	for name, m := range map[string]tea.Model{"watch": NewWatch("shop"), "trials": Trials{Title: "tuning web", Searches: true}} {
		for _, e := range []tea.Msg{reading(), press(tea.KeyEnter), Progress{noon, running}} {
			m, _ = m.Update(e)
		}
		for width := 1; width <= 100; width += 11 {
			for height := 1; height <= 30; height++ {
				size := tea.WindowSizeMsg{Width: width, Height: height}
				m, _ = m.Update(size)
				text := m.View().Content
				fits(t, text, size)
				if small := strings.Contains(text, "needs"); width >= 30 && small != (width < LeastWidth || height < LeastHeight) {
					t.Errorf("%s at %d×%d:\n%s", name, width, height, text)
				}
			}
		}
	}
}

// The choice stays on its container when danger moves it.
func TestChoiceFollows(t *testing.T) {
	var m tea.Model = NewWatch("shop")
	later := reading()
	later.Containers[0], later.Containers[1] = later.Containers[1], later.Containers[0]
	for _, e := range []tea.Msg{tea.WindowSizeMsg{Width: 80, Height: 24}, reading(), press('j'), later} {
		m, _ = m.Update(e)
	}
	if c, _ := m.(Watch).chosen(); c.Pod != "web-7d9f4c6b8-b5hwn" {
		t.Errorf("%s is chosen", c.Pod)
	}
	many := reading()
	for i := range 300 {
		many.Containers = append(many.Containers, watch.Container{Namespace: "shop", Pod: fmt.Sprintf("pod-%03d", i)})
	}
	for _, e := range []tea.Msg{many, press('G')} {
		m, _ = m.Update(e)
	}
	if text := ansi.Strip(m.View().Content); !strings.Contains(text, "› pod-299") {
		t.Errorf("the last one is chosen, and not shown:\n%s", text)
	}
	if _, cmd := m.Update(press('q')); cmd == nil || cmd() != tea.Quit() {
		t.Error("q does not quit")
	}
}

// A chart has a column for each part of the time, and shows what is not known as nothing.
func TestChart(t *testing.T) {
	at := func(s int) time.Time { return noon.Add(time.Duration(s) * time.Second) }
	values := []value{{at(-30), new(1.0)}, {at(-20), nil}, {at(-10), new(0.5)}, {at(0), new(0.0)}}
	got := chart(values, noon, 40*time.Second, 1, 4, 1, good)
	if text := ansi.Strip(got[0]); text != "█ ▄▁" { // −40…−30 s, −30…−20 s not known, −20…−10 s, −10…0 s
		t.Errorf("%q", text)
	}
}
