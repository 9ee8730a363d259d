package screen

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
	"github.com/plimsoll/plimsoll/tuner"
)

// Events of a Trials screen, besides trial.Trial for one that has ended.
type (
	// Progress is what a running trial does at an instant.
	Progress struct {
		At time.Time
		runner.Progress
	}
	// Notice is text for people.
	Notice string
)

// Trials shows the running trial and those before it.
type Trials struct {
	// Title is like "tuning web".
	Title string
	Goal  trial.Goal
	// Budget is the most time for all trials; 0: there is none.
	Budget time.Duration
	// Searches: limits are searched. A check and a load change none.
	Searches bool
	// Ended trials of a resumed search, and then of this one.
	Ended []trial.Trial
	// Address of the live report; may be empty.
	Address string
	// Stop is called when the user wants to stop.
	Stop func()

	width, height int
	began, at     time.Time
	now           runner.Progress
	seconds       []trial.Second
	// uses are the newest known of each container: a kubelet has some only every 20 seconds.
	uses   []trial.ContainerSecond
	notice string
}

var stopKey = bind("ctrl+c", "stop, restore and report", "ctrl+c")

// Init implements tea.Model.
func (m Trials) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (m Trials) Update(event tea.Msg) (tea.Model, tea.Cmd) {
	switch e := event.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = e.Width, e.Height
	case Notice:
		lines := strings.Split(strings.TrimSpace(string(e)), "\n")
		m.notice = lines[0]
	case trial.Trial:
		m.Ended = append(slices.Clip(m.Ended), e)
		m.began, m.now, m.seconds, m.uses = m.at, runner.Progress{}, nil, nil
	case Progress:
		m.progress(e)
	case tea.KeyPressMsg:
		if key.Matches(e, stopKey) {
			return m, func() tea.Msg { m.Stop(); return nil }
		}
	}
	return m, nil
}

func (m *Trials) progress(e Progress) {
	if m.began.IsZero() {
		m.began = e.At
	}
	m.at, m.now = e.At, e.Progress
	if e.Second == nil {
		return
	}
	// The last second of a load may replace the one before.
	m.seconds = slices.DeleteFunc(slices.Clone(m.seconds), func(s trial.Second) bool { return s.At >= e.Second.At })
	m.seconds = append(m.seconds, *e.Second)
	uses := slices.Clone(e.Second.Containers)
	for i := range uses {
		if i < len(m.uses) && uses[i].CPU == nil && uses[i].Memory == nil && uses[i].Restarts == m.uses[i].Restarts {
			uses[i] = m.uses[i]
		}
	}
	m.uses = uses
}

// View implements tea.Model.
func (m Trials) View() tea.View {
	v := tea.NewView("")
	v.AltScreen, v.WindowTitle = true, "plimsoll: "+m.Title
	switch {
	case m.width == 0:
		return v
	case small(m.width, m.height):
		v.Content = tooSmall(m.width, m.height)
		return v
	}
	lines := append(m.head(), m.load()...)
	if len(m.now.Containers) > 0 {
		lines = append(lines, m.containers()...)
	}
	if m.Searches {
		lines = append(lines, m.found()...)
	}
	lines = append(lines, m.chain(m.height-len(lines)-2)...)
	lines = append(lines, make([]string, max(0, m.height-2-len(lines)))...)
	lines = append(lines[:min(len(lines), m.height-2)], doubt.Render(printable.Line(m.notice)))
	stop := stopKey
	if len(m.Goal.Before) == 0 { // a load alone changes nothing
		stop.SetHelp("ctrl+c", "stop and report")
	}
	v.Content = frame(lines, apart(keys(m.width, stop), faint.Render(m.Address), m.width), m.width, m.height)
	return v
}

func (m Trials) head() []string {
	about := ""
	if m.Budget > 0 {
		spent := m.at.Sub(m.began) + lists.Sum(m.Ended, func(t trial.Trial) time.Duration { return t.Elapsed })
		about = "at most " + units.Time(max(0, m.Budget-spent).Truncate(time.Second)) + " left"
	}
	lines := []string{apart(strong.Render(printable.Line(m.Title)), faint.Render(about), m.width)}
	what := printable.Line(m.now.Step.Scenario)
	if m.now.Step.Purpose != "" {
		what = fmt.Sprintf("trial %d: %s, %s", len(m.Ended)+1, reports.StepText(m.Goal, m.now.Step), what)
	}
	phase, done := string(m.now.Phase), 0.0
	if n := len(m.seconds); n > 0 && m.now.Second != nil {
		at := m.seconds[n-1].At
		phase, done = units.Time(at.Truncate(time.Second))+" of "+units.Time(m.now.Planned), at.Seconds()/m.now.Planned.Seconds()
	}
	lines = append(lines, apart(what, phase, m.width))
	if m.now.GoesOn != "" {
		lines = append(lines, doubt.Render("it goes on, because "+printable.Line(m.now.GoesOn)))
	} else if m.Searches {
		lines = append(lines, faint.Render(printable.Line(m.now.Step.Reason)))
	}
	track := bar(&done, m.width)
	return append(lines, track, "")
}

// load has the rates and response times of the newest second, above their course over the trial.
func (m Trials) load() []string {
	var s trial.Second
	if n := len(m.seconds); n > 0 {
		s = m.seconds[n-1]
	}
	half := m.width/2 - 1
	rates, times := "no load yet", "no response time yet"
	if s.At > 0 {
		rates = fmt.Sprintf("%s offered · %s answered",
			units.Rate(math.Round(s.Offered)), units.Rate(math.Round(s.Throughput)))
		if s.Failed > 0 {
			rates += bad.Render(fmt.Sprintf(" · %d failed", s.Failed))
		}
	}
	if s.P50 != nil && s.P99 != nil {
		times = "p50 " + units.Time(*s.P50) + " · p99 " + units.Time(*s.P99)
	}
	for _, slo := range m.Goal.HeldTo(m.now.Step.Standard).SLOs[m.now.Step.Scenario] {
		if slo.Metric == metric.ResponseTime {
			times += faint.Render(" · " + printable.Line(slo.Text))
			break
		}
	}
	height := 2 + max(0, m.height-LeastHeight)/6
	answered := m.course(func(s trial.Second) *float64 { return &s.Throughput }, half, height, lipgloss.NewStyle().Foreground(lipgloss.Cyan))
	slow := m.course(func(s trial.Second) *float64 {
		if s.P99 == nil {
			return nil
		}
		return new(s.P99.Seconds())
	}, half, height, doubt)
	lines := []string{left(rates, half) + "  " + left(times, half)}
	for i := range answered {
		lines = append(lines, answered[i]+"  "+slow[i])
	}
	return append(lines, "")
}

func (m Trials) course(pick func(trial.Second) *float64, width, height int, colour lipgloss.Style) []string {
	values := lists.Map(m.seconds, func(s trial.Second) value { return value{time.Time{}.Add(s.At), pick(s)} })
	return chart(values, time.Time{}.Add(max(m.now.Planned, time.Second)), max(m.now.Planned, time.Second), top(0, values), width, height, colour)
}

// containers has those that are nearest to a limit.
func (m Trials) containers() []string {
	type row struct {
		of  trial.ContainerUse
		use trial.ContainerSecond
		// cpu and memory over their limits
		cpu, memory *float64
	}
	var rows []row
	for i, c := range m.now.Containers {
		r := row{of: c}
		if i < len(m.uses) {
			r.use = m.uses[i]
		}
		r.cpu = of(r.use.CPU, c.CPULimit.Cores())
		r.memory = of(units.Float(r.use.Memory), float64(c.MemoryLimit))
		rows = append(rows, r)
	}
	near := func(r row) float64 {
		most := 0.0
		for _, share := range []*float64{r.cpu, r.memory} {
			if share != nil {
				most = max(most, *share)
			}
		}
		return most
	}
	room := 3 + max(0, m.height-LeastHeight)/5
	if len(rows) > room {
		slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(near(b), near(a)) })
	}
	bars := 6 + max(0, m.width-LeastWidth)/8
	lines := []string{faint.Render(left("CONTAINER", m.width-2*bars-40) + "  " + left("CPU / LIMIT", bars+12) + "THROTTLED  " + left("MEMORY / LIMIT", bars+12))}
	for _, r := range rows[:min(room, len(rows))] {
		memory := orNotKnown(r.use.Memory, units.Memory)
		name := fmt.Sprintf("%s %d", printable.Line(r.of.Container), r.of.Replica)
		if r.use.Restarts > 0 {
			name += bad.Render("  " + units.Count(r.use.Restarts, "restart"))
		}
		lines = append(lines, left(name, m.width-2*bars-40)+used(cpuText(r.use.CPU), r.cpu, r.of.CPULimit == 0, bars)+"  "+
			right(percent(r.use.Throttled), 9)+"  "+used(memory, r.memory, r.of.MemoryLimit == 0, bars))
	}
	if more := len(rows) - room; more > 0 {
		lines = append(lines, faint.Render(fmt.Sprintf("and %d more, further from their limits", more)))
	}
	return append(lines, "")
}

// found is what the trials say about each limit so far.
func (m Trials) found() []string {
	if len(m.Ended) == 0 {
		return nil
	}
	var all []string
	for _, e := range tuner.Abandon(m.Goal, m.Ended, "").Result.Evidence {
		text := printable.Line(e.Limit.String()) + " "
		switch {
		case e.Warm != nil && e.Need == 0:
			continue // it is not searched
		case e.Soak != nil && e.Soak.Value >= e.Need:
			text += e.Resource.Text(e.Soak.Value) + " fails"
		case e.Need > 0 && e.Passed == 0:
			text += "needs about " + e.Resource.Text(e.Need)
		case e.Below != nil && e.Need > 0:
			text += fmt.Sprintf("%s fails, %s passes", e.Resource.Text(e.Below.Value), e.Resource.Text(e.Need))
		case e.Need > 0:
			text += e.Resource.Text(e.Need) + " passes"
		case e.Below != nil:
			text += e.Resource.Text(e.Below.Value) + " fails"
		default:
			text += "not tried yet"
		}
		all = append(all, text)
	}
	if len(all) == 0 {
		return nil
	}
	return []string{"found  " + strings.Join(all, faint.Render(" · ")), ""}
}

// chain has the newest trials that fit.
func (m Trials) chain(room int) []string {
	var lines []string
	for _, t := range m.Ended {
		lines = append(lines, strings.Split(reports.TrialSummary(m.Goal, t, style), "\n")...)
	}
	return lines[max(0, len(lines)-max(room, 0)):]
}
