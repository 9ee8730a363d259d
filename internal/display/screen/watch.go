package screen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/table"
	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/display/watch"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Watch lists containers by danger. It takes a watch.Reading as an event.
type Watch struct {
	// title is like "deploy/web in shop".
	title string
	// ContextFlags end a copied command, so that it reaches the cluster that is watched.
	ContextFlags  string
	width, height int
	reading       watch.Reading
	table         table.Model
	// open shows the last ten minutes of the chosen container.
	open   bool
	copied string
}

var (
	chooseKey = bind("↑↓", "choose", "up", "down")
	openKey   = bind("enter", "last 10 minutes", "enter")
	backKey   = bind("esc", "back", "esc", "enter", "backspace")
	copyKey   = bind("c", "copy the next command", "c")
	quitKey   = bind("q", "quit", "q", "ctrl+c")
)

func NewWatch(title string) Watch {
	t := table.New(table.WithFocused(true))
	t.SetStyles(table.Styles{Header: faint.PaddingRight(1), Cell: lipgloss.NewStyle().PaddingRight(1), Selected: lipgloss.NewStyle()})
	return Watch{title: title, table: t}
}

// Init implements tea.Model.
func (w Watch) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (w Watch) Update(event tea.Msg) (tea.Model, tea.Cmd) {
	chosen, _ := w.chosen()
	switch e := event.(type) {
	case tea.WindowSizeMsg:
		w.width, w.height = e.Width, e.Height
	case watch.Reading:
		w.reading = e
	case tea.KeyPressMsg:
		w.copied = ""
		switch {
		case key.Matches(e, quitKey):
			return w, tea.Quit
		case key.Matches(e, copyKey) && next(chosen) != "":
			w.copied = next(chosen) + w.ContextFlags
			return w, tea.SetClipboard(w.copied)
		case w.open && key.Matches(e, backKey):
			w.open = false
		case key.Matches(e, openKey):
			w.open = chosen.Pod != ""
		default:
			w.table, _ = w.table.Update(e)
			chosen, _ = w.chosen()
		}
	}
	w.fill(chosen)
	return w, nil
}

func (w Watch) chosen() (watch.Container, bool) {
	if i := w.table.Cursor(); i >= 0 && i < len(w.reading.Containers) {
		return w.reading.Containers[i], true
	}
	return watch.Container{}, false
}

// fill makes the rows. The cursor stays on the chosen container, wherever its danger has moved it; at the top it stays on the worst.
func (w *Watch) fill(chosen watch.Container) {
	columns := w.columns()
	at := 0
	if w.open || w.table.Cursor() > 0 {
		at = max(0, slices.IndexFunc(w.reading.Containers, func(c watch.Container) bool {
			return c.Namespace == chosen.Namespace && c.Pod == chosen.Pod && c.Name == chosen.Name
		}))
	}
	var rows []table.Row
	for i, c := range w.reading.Containers {
		var row table.Row
		for _, column := range columns {
			row = append(row, column.cell(c))
		}
		if i == at {
			row[0] = strong.Render("› " + strings.TrimPrefix(row[0], "  "))
		}
		rows = append(rows, row)
	}
	heads := lists.Map(columns, func(c column) table.Column { return table.Column{Title: c.title, Width: c.width} })
	w.table.SetRows(nil) // no row may have more cells than there are columns
	w.table.SetColumns(heads)
	w.table.SetRows(rows)
	w.table.SetWidth(w.width)
	w.table.SetHeight(w.height - len(w.head()) - len(w.foot()) - 1)
	w.table.SetCursor(at)
}

type column struct {
	title string
	width int
	cell  func(watch.Container) string
}

// columns are as many as fit. The first takes what is left.
func (w Watch) columns() []column {
	bars := 6
	if w.width >= 160 {
		bars = 14
	}
	all := []column{{"  CONTAINER", 0, nil}, cpuColumn(bars), {"THROTTLED", 9, func(c watch.Container) string {
		if c.CPULimit == 0 {
			return right(notSet, 9)
		}
		return right(percent(c.Now().Throttled), 9)
	}}, memoryColumn(bars)}
	if w.width >= 110 {
		all = append(all, column{"RESTARTS", 8, func(c watch.Container) string { return right(restarts(c), 8) }},
			column{"DANGER", w.width * 28 / 100, func(c watch.Container) string { return toneOf(c.Danger.Rank).Render(printable.Line(c.Danger.Why)) }})
	}
	if w.width >= 160 {
		all = append(all, column{"CPU, 10 MIN", 20, func(c watch.Container) string {
			return chart(cpuValues(c), w.reading.At, shown, top(c.CPULimit.Cores(), cpuValues(c)), 20, 1, lipgloss.NewStyle().Foreground(lipgloss.Cyan))[0]
		}})
	}
	rest := w.width
	for _, c := range all {
		rest -= c.width + 1
	}
	all[0].width = max(rest, 10)
	all[0].cell = func(c watch.Container) string { return "  " + tail(name(c, w.spans()), all[0].width-2) }
	return all
}

// spans: the containers are of several namespaces.
func (w Watch) spans() bool {
	all := w.reading.Containers
	return slices.ContainsFunc(all, func(c watch.Container) bool { return c.Namespace != all[0].Namespace })
}

func name(c watch.Container, withNamespace bool) string {
	text := c.Pod
	if withNamespace {
		text = c.Namespace + "/" + text
	}
	if c.Name != "" {
		text += " " + c.Name
	}
	return printable.Line(text)
}

// tail keeps the end of a name, in which replicas differ.
func tail(text string, width int) string {
	if over := ansi.StringWidth(text) - width; over > 0 {
		return ansi.TruncateLeft(text, over+1, "…")
	}
	return text
}

func toneOf(r watch.Rank) lipgloss.Style {
	switch {
	case r >= watch.Restarted:
		return bad
	case r >= watch.Slowed:
		return doubt
	}
	return lipgloss.NewStyle()
}

func cpuColumn(bars int) column {
	return column{"  CPU / LIMIT", 11 + bars, func(c watch.Container) string {
		return used(cpuText(c.Now().CPU), of(c.Now().CPU, c.CPULimit.Cores()), c.CPULimit == 0, bars)
	}}
}

func memoryColumn(bars int) column {
	return column{"  MEMORY / LIMIT", 13 + bars, func(c watch.Container) string {
		return used(right(memoryText(c.Now()), 7), of(memoryOf(c.Now()), float64(c.MemoryLimit)), c.MemoryLimit == 0, bars)
	}}
}

// used is like "412m ━━━━── 82%".
func used(text string, share *float64, unlimited bool, bars int) string {
	if unlimited {
		return right(text, 5) + strings.Repeat(" ", bars+1) + right(notSet, 5)
	}
	return right(text, 5) + " " + bar(share, bars) + right(percent(share), 5)
}

func cpuText(cores *float64) string { return orNotKnown(cores, units.Cores) }

func memoryOf(p watch.Point) *float64 { return units.Float(p.Memory) }

func memoryText(p watch.Point) string { return orNotKnown(p.Memory, units.Memory) }

func restarts(c watch.Container) string { return orNotKnown(c.Restarts, strconv.Itoa) }

// next is the command that tests the workload of a container; empty if there is none.
func next(c watch.Container) string {
	kind, _, _ := strings.Cut(c.Workload, "/")
	if !slices.Contains([]string{"deploy", "sts", "ds", "rollout"}, kind) {
		return ""
	}
	return fmt.Sprintf("plimsoll check %s -n %s", c.Workload, c.Namespace)
}

// View implements tea.Model.
func (w Watch) View() tea.View {
	v := tea.NewView("")
	v.AltScreen, v.WindowTitle = true, "plimsoll watch "+w.title
	chosen, known := w.chosen()
	switch {
	case w.width == 0:
	case small(w.width, w.height):
		v.Content = tooSmall(w.width, w.height)
	case w.open && known:
		v.Content = frame(append(w.head(), w.minutes(chosen)...), w.keys(backKey, copyKey, quitKey), w.width, w.height)
	default:
		lines := append(w.head(), strings.Split(w.table.View(), "\n")...)
		v.Content = frame(append(lines, w.foot()...), w.keys(chooseKey, openKey, copyKey, quitKey), w.width, w.height)
	}
	return v
}

func (w Watch) keys(all ...key.Binding) string {
	if w.copied != "" {
		return good.Render("copied: " + w.copied)
	}
	return keys(w.width, all...)
}

func (w Watch) head() []string {
	r, pods := w.reading, map[string]bool{}
	for _, c := range r.Containers {
		pods[c.Namespace+"/"+c.Pod] = true
	}
	if r.At.IsZero() {
		return []string{strong.Render(w.title), faint.Render("reading …"), ""}
	}
	what := "Pod"
	if len(r.Containers) > 0 && r.Containers[0].Name == "" {
		what = "process group"
	}
	first := strong.Render(w.title) + faint.Render(" · "+units.Count(len(pods), what))
	second := faint.Render(r.Source)
	if len(r.Unread) > 0 {
		second = doubt.Render("not read: " + printable.Line(strings.Join(r.Unread, "; ")))
	}
	return []string{apart(first, faint.Render(r.At.Format("15:04:05")), w.width), second, ""}
}

// foot has the figures of the chosen container, and the newest events.
func (w Watch) foot() []string {
	lines := []string{rule(w.width), "", "", "", ""}
	if c, known := w.chosen(); known {
		copy(lines[1:], w.figures(c))
	}
	events := 1 + max(0, w.height-LeastHeight)/8
	for i := range events {
		text := ""
		if i < len(w.reading.Events) {
			e := w.reading.Events[i]
			text = faint.Render(e.At.In(w.reading.At.Location()).Format("15:04:05")) + "  " + printable.Line(e.Where) + "  " + bad.Render(printable.Line(e.Text))
		}
		lines = append(lines, text)
	}
	return append(lines, "")
}

func (w Watch) figures(c watch.Container) []string {
	now, about := c.Now(), []string{}
	if c.Workload != "" {
		about = append(about, printable.Line(c.Workload), "restarts "+restarts(c))
	}
	for _, s := range w.reading.Scalers {
		if s.Namespace == c.Namespace && s.Workload == c.Workload {
			about = append(about, fmt.Sprintf("HPA: %d replicas, wants %d of %d–%d", s.Current, s.Wanted, s.Least, s.Most))
		}
	}
	first := strong.Render(name(c, w.spans())) + "  " + toneOf(c.Danger.Rank).Render(printable.Line(c.Danger.Why))
	throttled := "throttled " + percent(now.Throttled)
	if c.CPULimit == 0 && now.Throttled == nil {
		throttled = "never throttled"
	}
	cpu := fmt.Sprintf("CPU     %s · request %s · limit %s · %s · pressure %s", cpuText(now.CPU),
		set(c.CPURequest.String(), c.CPURequest == 0), set(c.CPULimit.String(), c.CPULimit == 0), throttled,
		percent(now.CPUStall))
	if c.OfOthers != nil {
		cpu += fmt.Sprintf(" · %.1f× the others", *c.OfOthers)
	}
	memory := fmt.Sprintf("memory  %s · request %s · limit %s · pressure %s", memoryText(now), set(units.Memory(c.MemoryRequest), c.MemoryRequest == 0),
		set(units.Memory(c.MemoryLimit), c.MemoryLimit == 0), percent(now.MemoryStall))
	return []string{first, faint.Render(strings.Join(about, " · ")), cpu, memory}
}

func set(text string, missing bool) string {
	if missing {
		return "none"
	}
	return text
}
