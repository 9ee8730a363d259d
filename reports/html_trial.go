package reports

import (
	"cmp"
	"fmt"
	"html/template"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type trialView struct {
	Link                 link
	What, Judgement, Why string
	Decision             string
	Facts                []fact
	Doubts, Notes        []string
	Settings             []settingsView
	Margins              []marginView
	Figures              []figure
	Outcomes             []fact
	Quantiles, Replies   document.Table
	Uses                 document.Table
	Kills                []killView
	Data                 template.JS
}

// settingsView is one container of the settings under test.
type settingsView struct {
	Container                                        string
	CPURequest, CPULimit, MemoryRequest, MemoryLimit string
	CPUChanged, MemoryChanged                        bool
}

// marginView is one SLO or limit. Bar is value over bound in percent, at most 100.
type marginView struct {
	Name, Where, Value, Bound, Ratio, Tone string
	Bar                                    string
}

// killView has the last lines that the process wrote.
type killView struct {
	What, When string
	Output     []string
}

func newTrialView(r Run, t trial.Trial) (trialView, error) {
	o := t.Observation
	v := trialView{
		Link: linkTo(t), What: StepText(r.Goal, t.Step), Judgement: judgement(t.Verdict.Judgement), Why: t.Verdict.Why,
		Decision: t.Step.Reason, Facts: trialFacts(t),
		Notes: slices.Clone(o.Notes), Settings: settingsViews(t.Step),
		Margins: marginViews(t.Verdict), Figures: trialFigures(r, t), Uses: uses(o), Kills: killViews(t),
	}
	for _, d := range o.Invalid {
		switch {
		case d.Kind == trial.LittleCPU: // the verdict tells if it mattered
		case t.Verdict.Judgement == trial.Inconclusive:
			v.Doubts = append(v.Doubts, d.Text)
		default:
			v.Notes = append(v.Notes, "This has not changed the verdict: "+d.Text)
		}
	}
	kills := []trial.Mode{trial.OOM, trial.OOMStart, trial.ChildOOM, trial.Crashed, trial.Liveness}
	if o.Stopped != "" && !slices.Contains(kills, t.Verdict.Mode) { // the verdict tells of a kill, with its exact time
		v.Notes = append(v.Notes, "Stopped early: "+o.Stopped)
	}
	if o.Load != nil {
		v.Outcomes, v.Quantiles, v.Replies = outcomeFacts(*o.Load), quantileGrid(*o.Load), repliesGrid(r, *o.Load)
	}
	var err error
	if len(o.Seconds) > 0 {
		v.Data, err = packed(newTrialData(r, t))
	}
	return v, err
}

func trialFacts(t trial.Trial) []fact {
	o := t.Observation
	if o.Job != nil {
		return []fact{{"Duration", units.Startup(o.Window), ""}, {"Took", units.Time(t.Elapsed), "with start and removal"}}
	}
	all := []fact{{Label: "Scenario", Value: t.Step.Scenario}}
	if t.Step.Times > 1 {
		all[0].Note = times(t.Step.Times) + " in a row"
	}
	if o.Load != nil && stoppedAtOnce(o) {
		all = append(all, fact{"Load", "stopped", "too early for figures; the charts show the warm-up"})
	} else if o.Load != nil {
		all = append(all, fact{"Offered", units.Rate(o.Load.Offered), "achieved " + units.Rate(o.Load.Achieved)},
			fact{"Throughput", units.Rate(o.Load.Throughput), fmt.Sprintf("%d requests", o.Load.Hits)})
		for _, q := range []float64{0.5, 0.99} {
			if x, ok := o.Load.Quantile(q); ok {
				all = append(all, fact{quantileName(q), quantileTime(x), "response time"})
			}
		}
	} else if o.NotBegun != "" {
		all = append(all, fact{"Load", "none", "it could not begin"})
	} else {
		all = append(all, fact{"Load", "none", "a replica was never Ready"})
	}
	if o.Startup != nil {
		all = append(all, fact{"Start-up", units.Startup(*o.Startup), "slowest replica"})
	}
	switch {
	case o.Window > 0 && o.NeverReady:
		all = append(all, fact{"Waited", units.Time(o.Window), "for it to become Ready"})
	case o.Window > 0 && o.NotBegun != "":
		all = append(all, fact{"Waited", units.Time(o.Window), "for the log-in or setup"})
	case o.Window > 0:
		all = append(all, fact{"Judged", units.Time(o.Window), "after a warm-up of " + units.Time(o.Warmup)})
	}
	if o.Load != nil && inCluster(o) {
		all = append(all, fact{"Load from", placeOf(o.Load.From), clockOf(o.Load.From)})
	}
	if from := sources(o); from != "" {
		all = append(all, fact{"Metrics", from, "where usage and throttling come from"})
	}
	if o.Reader != nil {
		all = append(all, fact{"Read by", placeOf(o.Reader), clockOf(o.Reader)})
	}
	for _, c := range o.Containers {
		if m := c.MetricsServer; m != nil {
			all = append(all, fact{fmt.Sprintf("%s %d by the metrics API", c.Container, c.Replica), units.Cores(m.CPU) + ", " + units.Memory(m.WorkingSet),
				fmt.Sprintf("%d samples over %s each: no throttling, no kills, no spike shorter than that", m.Samples, units.Time(m.Window))})
		}
	}
	if o.Closing > 0 {
		all = append(all, fact{"Closing", units.Time(o.Closing), "waiting for the last metrics"})
	}
	return append(all,
		fact{"Took", units.Time(t.Elapsed), ""})
}

// sources are where container figures come from; empty: the machine that ran the load.
func sources(o trial.Observation) string {
	var all []string
	for _, c := range o.Containers {
		if c.Source != "" {
			all = lists.AppendNew(all, clean(c.Source))
		}
	}
	return strings.Join(all, ", ")
}

// quantileName is "p99" for 0.99 and "max" for 1.
func quantileName(q float64) string {
	if q == 1 {
		return "max"
	}
	return "p" + strconv.FormatFloat(q*100, 'g', 6, 64)
}

func quantileTime(q trial.Quantile) string {
	if q.AtLeast {
		return "≥ " + units.Time(q.Time)
	}
	return units.Time(q.Time)
}

func settingsViews(s trial.Step) []settingsView {
	var all []settingsView
	for _, c := range s.Settings {
		v := settingsView{Container: c.Container, CPURequest: trial.CPU.Text(int64(c.CPURequest)),
			CPULimit: trial.CPU.Text(int64(c.CPULimit)), MemoryRequest: trial.Memory.Text(int64(c.MemoryRequest)),
			MemoryLimit: trial.Memory.Text(int64(c.MemoryLimit))}
		if s.Change != nil && s.Change.Container == c.Container {
			v.CPUChanged, v.MemoryChanged = s.Change.Resource == trial.CPU, s.Change.Resource == trial.Memory
		}
		all = append(all, v)
	}
	return all
}

func marginViews(verdict trial.Verdict) []marginView {
	var all []marginView
	for _, m := range verdict.Margins {
		v := marginView{Name: m.Name, Value: marginValue(m), Bound: m.Text(m.Bound), Ratio: unknown, Tone: "doubt"}
		if m.Container != "" {
			v.Where = fmt.Sprintf("%s, replica %d", m.Container, m.Replica)
		}
		if m.Ratio != nil {
			v.Ratio, v.Bar = multiple(*m.Ratio), strconv.FormatFloat(max(0, min(100, *m.Ratio*100)), 'f', 1, 64)
		}
		if m.Bound == 0 && m.Value != nil { // there is no share of nothing
			v.Ratio = noFigure
		}
		if m.Met != nil {
			v.Tone = map[bool]string{true: "good", false: "bad"}[*m.Met]
		}
		all = append(all, v)
	}
	return all
}

// outcomeFacts has the most frequent outcome first.
func outcomeFacts(l trial.Load) []fact {
	names := slices.SortedFunc(maps.Keys(l.Outcomes), func(a, b string) int {
		return cmp.Or(cmp.Compare(l.Outcomes[b], l.Outcomes[a]), cmp.Compare(a, b))
	})
	var all []fact
	for _, name := range names {
		note := ""
		if l.Hits > 0 {
			note = units.Percent(float64(l.Outcomes[name]) / float64(l.Hits))
		}
		all = append(all, fact{strings.ReplaceAll(name, "_", " "), fmt.Sprint(l.Outcomes[name]), note})
	}
	return all
}

func repliesGrid(r Run, l trial.Load) document.Table {
	g := document.Table{Head: []string{"Request", "Replies by status", "First unexpected reply", "First error"}}
	for _, k := range l.Kinds {
		g.Add(routeOf(r, k.Name), scenarios.StatusCounts(k.Statuses), k.Unexpected, k.FirstError)
	}
	return g
}

func quantileGrid(l trial.Load) document.Table {
	g := document.Table{Head: []string{"", "Response", "Service", "Generator lag"}, Amounts: true}
	for _, q := range l.Response {
		_, service := timeAt(l.Service, q.Q)
		_, lag := timeAt(l.Lag, q.Q)
		g.Add(quantileName(q.Q), quantileTime(q), service, lag)
	}
	return g
}

func uses(o trial.Observation) document.Table {
	g := document.Table{Head: []string{"Container", "CPU mean", "p95", "max", "limit", "Throttled", "Working set", "Peak", "limit", "OOM kills", "Restarts"}, Amounts: true,
		Note: "CPU leaves out the warm-up. The peak includes the page cache."}
	for _, c := range o.Containers {
		throttled := orUnknown(c.ThrottledRatio(), units.Percent)
		if c.CPULimit == 0 {
			throttled = "no limit"
		}
		g.Rows = append(g.Rows, []string{
			fmt.Sprintf("%s %d", c.Container, c.Replica),
			orUnknown(c.CPU, units.Cores), orUnknown(c.CPUP95, units.Cores), orUnknown(c.CPUMax, units.Cores), trial.CPU.Text(int64(c.CPULimit)), throttled,
			orUnknown(c.WorkingSet, units.Memory), orUnknown(c.MemoryPeak, units.Memory), trial.Memory.Text(int64(c.MemoryLimit)),
			orUnknown(o.OOMKillsOf(c), func(n int64) string { return fmt.Sprint(n) }), fmt.Sprint(c.Restarts),
		})
	}
	return g
}

func orUnknown[T any](p *T, print func(T) string) string { return units.Or(p, print, unknown) }

func killViews(t trial.Trial) []killView {
	var all []killView
	for _, k := range t.Observation.Kills {
		v := killView{What: fmt.Sprintf("%s, replica %d: %s", k.Container, k.Replica, named(kills, k.Kind)), Output: k.Output}
		v.When = fmt.Sprintf("%s into the load", clock(k.At))
		if t.Observation.Job != nil {
			v.When = clock(k.At) + " into the run"
		} else if k.At < 0 {
			v.When = "before the load"
		}
		if k.ExitCode != nil {
			v.When += fmt.Sprintf(", exit code %d", *k.ExitCode)
		}
		all = append(all, v)
	}
	return all
}
