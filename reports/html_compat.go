package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// compatView is the section on autoscalers, budgets and quotas.
type compatView struct {
	Tally    string
	Findings []compatFinding
	// Unchecked says what was not checked, and why.
	Unchecked []string
	// Combination and its notes are empty without trials.
	Combination string
	Notes       []string
	// Suggested autoscalers, ready to copy.
	Suggested []copyable
	// Together is the verdict on the trial with the autoscalers; empty if none was run.
	Together string
	Tone     string
	Checks   document.Table
	// InForce are the suggested autoscalers of that trial; empty: it ran beside the existing ones.
	InForce    []copyable
	Trajectory []figure
	data       besideData
}

type compatFinding struct {
	Rule, Page, Severity, Tone, Object, Field, Value, Why, Fix string
	Patch                                                      *copyable
}

// copyable has a button that copies Value.
type copyable struct{ Label, Value string }

func newCompatView(c *Compat) *compatView {
	if c == nil {
		return nil
	}
	v := compatView{Tally: tally(c.Report), Unchecked: uncheckedLines(c.Report)}
	for _, f := range c.Findings {
		v.Findings = append(v.Findings, compatFinding{
			Rule: f.Rule, Page: f.Page(), Severity: string(f.Severity), Tone: map[autoscaling.Severity]string{autoscaling.Error: "bad", autoscaling.Warning: "doubt"}[f.Severity],
			Object: clean(f.Object.String()), Field: clean(f.Field), Value: clean(f.Value), Why: clean(f.Why), Fix: clean(f.Fix), Patch: copied(f.Patch),
		})
	}
	if k := c.Combination; k != nil {
		v.Combination, v.Notes = combinationLine(*k), append(combinationNotes(*k), k.Notes...)
		for _, m := range []*autoscaling.Patch{k.OnHits, k.OnCPU, k.OnQuery, k.VPA} {
			if text := copied(m); text != nil {
				v.Suggested = append(v.Suggested, *text)
			}
		}
	}
	if c.Coexistence != nil {
		v.addTrial(*c.Coexistence)
	}
	return &v
}

func copied(m *autoscaling.Patch) *copyable {
	if m == nil {
		return nil
	}
	return &copyable{clean(m.Object.String()), WithCommand(*m)}
}

// besideData has the charts of the trial beside autoscalers. Columns have one value per T.
type besideData struct {
	// T and Hold are in seconds since the load began; the rate is held from Hold.
	T    column  `json:"t"`
	Hold float64 `json:"hold"`
	// Desired and Ready are replicas, Offered is hits per second.
	Desired  column        `json:"desired"`
	Ready    column        `json:"ready"`
	Offered  column        `json:"offered"`
	Requests []requestData `json:"requests"`
}

// requestData is one container's request over its Pods, in millicores or MiB; NaN: no Pod seen.
type requestData struct {
	Unit        string  `json:"unit"`
	Least       column  `json:"least"`
	Most        column  `json:"most"`
	Recommended float64 `json:"recommended"`
}

// TogetherLine is the verdict on the trial beside autoscalers, with the deciding check.
func TogetherLine(x autoscaling.Coexistence, style Style) string {
	return fmt.Sprintf("with its autoscalers: %s: %s", style.Apply(toneOf(x.Judgement), judgement(x.Judgement)), clean(decidingCheck(x)))
}

// decidingCheck is the reason of the first check with the same judgement as the whole.
func decidingCheck(x autoscaling.Coexistence) string {
	found, _ := lists.Find(x.Checks, func(c autoscaling.Check) bool { return c.Judgement == x.Judgement })
	return found.Why
}

func (v *compatView) addTrial(x autoscaling.Coexistence) {
	v.Together, v.Tone = judgement(x.Judgement), tone(x.Judgement)
	v.Checks.Head = []string{"Check", "Verdict", "Why"}
	for _, check := range x.Checks {
		v.Checks.Rows = append(v.Checks.Rows, []string{check.Name, judgement(check.Judgement), clean(check.Why)})
	}
	v.InForce = lists.Map(x.Trajectory.Suggested, func(p autoscaling.Patch) copyable { return *copied(&p) })
	v.Trajectory, v.data = besideFigures(x)
}

func besideFigures(x autoscaling.Coexistence) ([]figure, besideData) {
	t := x.Trajectory
	d := besideData{Hold: t.HoldFrom.Seconds()}
	if len(t.Points) == 0 {
		return nil, d
	}
	replicas := document.Table{Head: []string{"Time", "Offered", "Replicas wanted", "Replicas ready", "Requests"}}
	for _, p := range t.Points {
		d.T, d.Offered = append(d.T, p.At.Seconds()), append(d.Offered, p.Offered)
		d.Desired, d.Ready = append(d.Desired, float64(p.Desired)), append(d.Ready, float64(p.Ready))
		replicas.Rows = append(replicas.Rows, []string{clock(p.At), units.Rate(p.Offered), fmt.Sprint(p.Desired), fmt.Sprint(p.Ready), carriedText(p.Pods)})
	}
	replicas.Rows = changing(replicas.Rows, 2)
	follows, _ := lists.Find(x.Checks, func(c autoscaling.Check) bool { return c.Name == "follows" })
	all := []figure{{Kind: "beside-replicas", Title: "Replicas with its autoscalers", Table: replicas,
		Sentence: sentence(clean(follows.Why))}}
	for _, c := range t.Derived {
		for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
			if f, data, ok := requestFigure(t, c, r, len(d.Requests)); ok {
				all, d.Requests = append(all, f), append(d.Requests, data)
			}
		}
	}
	return all, d
}

// requestFigure returns false if no request is recommended.
func requestFigure(t autoscaling.Trajectory, c trial.ContainerSettings, r trial.Resource, index int) (f figure, d requestData, ok bool) {
	limit := trial.Limit{Container: c.Container, Resource: r}
	want := t.Derived.Request(limit)
	if want == 0 {
		return f, d, false
	}
	name := clean(c.Container) + " " + string(r) + " request"
	d = requestData{Unit: map[trial.Resource]string{trial.CPU: "m", trial.Memory: "Mi"}[r], Recommended: inChartUnit(r, want)}
	f = figure{Kind: "beside-request", Key: fmt.Sprint(index), Title: name + " of its Pods", Table: document.Table{Head: []string{"Time", "Least", "Most", "Recommended"}}}
	lowest, highest := int64(math.MaxInt64), int64(-1)
	for _, p := range t.Points {
		least, most := int64(math.MaxInt64), int64(-1)
		for _, pod := range p.Pods {
			if _, there := pod.Settings.Of(c.Container); there {
				least, most = min(least, pod.Settings.Request(limit)), max(most, pod.Settings.Request(limit))
			}
		}
		row := []string{clock(p.At), unknown, unknown, r.Text(want)}
		low, high := math.NaN(), math.NaN()
		if most >= 0 {
			low, high = inChartUnit(r, least), inChartUnit(r, most)
			row[1], row[2] = r.Text(least), r.Text(most)
		}
		lowest, highest = min(lowest, least), max(highest, most)
		d.Least, d.Most, f.Table.Rows = append(d.Least, low), append(d.Most, high), append(f.Table.Rows, row)
	}
	f.Table.Rows = changing(f.Table.Rows, 1)
	f.Sentence = requestSentence(r, want, lowest, highest)
	return f, d, true
}

// requestSentence takes highest < 0 for "no Pod seen".
func requestSentence(r trial.Resource, recommended, lowest, highest int64) string {
	switch {
	case highest < 0:
		return "No Pod with this container was seen."
	case lowest == recommended && highest == recommended:
		return fmt.Sprintf("Every Pod had the recommended %s.", r.Text(recommended))
	}
	return fmt.Sprintf("%s is recommended, and its Pods had %s to %s.", r.Text(recommended), r.Text(lowest), r.Text(highest))
}

// changing keeps the first row, the last, and those that differ from the row before in columns from on.
func changing(rows [][]string, from int) [][]string {
	var all [][]string
	for i, row := range rows {
		if i == 0 || i == len(rows)-1 || !slices.Equal(row[from:], rows[i-1][from:]) {
			all = append(all, row)
		}
	}
	return all
}

// carriedText has each kind of requests once: "app 340m 77Mi".
func carriedText(pods []autoscaling.PodSettings) string {
	var all []string
	for _, p := range pods {
		for _, c := range p.Settings {
			text := clean(c.Container) + " " + trial.CPU.Text(int64(c.CPURequest)) + " " + trial.Memory.Text(int64(c.MemoryRequest))
			all = lists.AppendNew(all, text)
		}
	}
	return strings.Join(all, ", ")
}
