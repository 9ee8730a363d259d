package reports

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// trialFigures is empty for a trial without a second of load.
func trialFigures(r Run, t trial.Trial) []figure {
	o := t.Observation
	if len(o.Seconds) == 0 {
		return nil
	}
	all := []figure{
		{Kind: "hits", Title: "Requests per second", Sentence: hitsSentence(o), Table: hitsTable(o)},
		{Kind: "response", Title: "Response time", Sentence: responseSentence(r, t) + growthSentence(t.Verdict, metric.ResponseTime, ""), Table: responseTable(o)},
	}
	if o.Job != nil {
		all = nil
	}
	for _, c := range t.Step.Settings {
		few := shown(o, c.Container)
		if len(few) == 0 {
			continue
		}
		of := ""
		if n := r.Goal.ReplicasOf(c.Container); n > len(few) {
			of = fmt.Sprintf(", %d of %d replicas", len(few), n)
		}
		all = append(all,
			figure{Kind: "cpu", Key: clean(c.Container), Title: c.Container + ": CPU against its limit" + of, Sentence: cpuSentence(o, c.Container) + growthSentence(t.Verdict, metric.CPUUse, c.Container),
				Table: containerTable(o, c.Container, "CPU", cpuCell)},
			figure{Kind: "memory", Key: clean(c.Container), Title: c.Container + ": memory against its limit" + of, Sentence: memorySentence(o, c.Container) + growthSentence(t.Verdict, metric.MemoryUse, c.Container),
				Table: containerTable(o, c.Container, "memory", memoryCell)})
	}
	return append(all, skewFigures(t)...)
}

// stoppedAtOnce is true if the judged time is too short for figures: three requests in 13 ms are no rate.
func stoppedAtOnce(o trial.Observation) bool { return !o.Complete && o.Window < time.Second }

func hitsSentence(o trial.Observation) string {
	l := o.Load
	if l == nil {
		return "The outcome of the requests is not known."
	}
	if stoppedAtOnce(o) {
		return "The load was stopped in or just after its warm-up."
	}
	text := fmt.Sprintf("%s offered, %s answered; no request failed", units.Rate(l.Offered), units.Rate(l.Throughput))
	if failed := l.Hits - l.Outcomes["ok"]; l.Hits > 0 && failed > 0 {
		text = fmt.Sprintf("%s offered, %s answered; %s of %d requests failed or did not finish", units.Rate(l.Offered), units.Rate(l.Throughput), units.Percent(float64(failed)/float64(l.Hits)), l.Hits)
	}
	if k := trial.KneeOf(o); k != nil {
		text += "; " + k.String()
	}
	return text + "."
}

func responseSentence(r Run, t trial.Trial) string {
	p99, ok := t.Observation.Load.Quantile(0.99)
	switch {
	case stoppedAtOnce(t.Observation):
		return "Response times in the warm-up are not judged."
	case !ok:
		return "The response times are not known."
	}
	text := fmt.Sprintf("p99 over the judged %s was %s", units.Time(t.Observation.Window), quantileTime(p99))
	if p99.AtLeast {
		text += " (a failed request counts as a timeout, and an unfinished one as the time that it waited)"
	}
	for _, slo := range r.Goal.SLOs[t.Step.Scenario] {
		if slo.IsOverall(0.99) {
			text += fmt.Sprintf("; the SLO is %s", slo.Text)
		}
	}
	return text + "."
}

// busiest is the replica of a container with the largest measure.
func busiest(o trial.Observation, container string, measure func(trial.ContainerUse) *float64) (worst trial.ContainerUse, ok bool) {
	top := 0.0
	for _, c := range o.Containers {
		if c.Container != container {
			continue
		}
		if x := measure(c); x != nil && (!ok || *x > top) {
			worst, top, ok = c, *x, true
		}
	}
	return worst, ok
}

func cpuSentence(o trial.Observation, container string) string {
	c, ok := busiest(o, container, func(c trial.ContainerUse) *float64 { return c.CPU })
	if !ok {
		return "Its CPU usage is not known."
	}
	text := fmt.Sprintf("The busiest replica, %d, used %s on average", c.Replica, units.Cores(*c.CPU))
	if c.CPULimit == 0 {
		return text + "; it has no CPU limit, so it can't be throttled."
	}
	throttled := c.ThrottledRatio()
	if throttled == nil {
		return text + fmt.Sprintf(" of %dm; how often it was throttled is not known.", c.CPULimit)
	}
	if *throttled == 0 {
		return text + fmt.Sprintf(" of %dm and was never throttled.", c.CPULimit)
	}
	return text + fmt.Sprintf(" of %dm and was throttled in %s of its periods.", c.CPULimit, units.Percent(*throttled))
}

func memorySentence(o trial.Observation, container string) string {
	killed := lists.Count(o.Kills, func(k trial.Kill) bool { return k.Container == container })
	end := "nothing in it was killed."
	if !killsKnown(o, container) {
		end = "nothing in it was seen to be killed."
	}
	if killed > 0 {
		end = fmt.Sprintf("it was killed %s.", times(killed))
	}
	c, ok := busiest(o, container, func(c trial.ContainerUse) *float64 { return units.Float(c.WorkingSet) })
	if !ok {
		return "Its working set is not known; " + end
	}
	limit := "no limit"
	if c.MemoryLimit > 0 {
		limit = trial.Memory.Text(int64(c.MemoryLimit))
	}
	return fmt.Sprintf("The largest working set was %s of %s, in replica %d; %s", units.Memory(*c.WorkingSet), limit, c.Replica, end)
}

// killsKnown is false if the kernel's count of OOM kills is missing for a replica.
func killsKnown(o trial.Observation, container string) bool {
	return !slices.ContainsFunc(o.Containers, func(c trial.ContainerUse) bool { return c.Container == container && c.OOMKills == nil })
}

const tableRows = 12

// sampled are evenly spread, the last one included.
func sampled(seconds []trial.Second) []trial.Second {
	if len(seconds) <= tableRows {
		return seconds
	}
	var all []trial.Second
	for i := range tableRows {
		all = append(all, seconds[(i+1)*len(seconds)/tableRows-1])
	}
	return all
}

func hitsTable(o trial.Observation) document.Table {
	g := document.Table{Head: []string{"Time", "Offered", "Throughput", "Failed"}, Amounts: true}
	for _, s := range sampled(o.Seconds) {
		failed := fmt.Sprintf("%.0f", math.Ceil(s.FailedRate()))
		g.Rows = append(g.Rows, []string{clock(s.At), units.Rate(s.Offered), units.Rate(s.Throughput), failed})
	}
	return g
}

func responseTable(o trial.Observation) document.Table {
	g := document.Table{Head: []string{"Time", "p50", "p99"}, Amounts: true}
	for _, s := range sampled(o.Seconds) {
		g.Rows = append(g.Rows, []string{clock(s.At), units.Or(s.P50, units.Time, "no request"), units.Or(s.P99, units.Time, "no request")})
	}
	return g
}

// containerTable has one column per replica that the chart shows.
func containerTable(o trial.Observation, container, what string, cell func(trial.ContainerSecond) string) document.Table {
	g := document.Table{Head: []string{"Time"}, Amounts: true}
	indices := shown(o, container)
	for _, i := range indices {
		g.Head = append(g.Head, fmt.Sprintf("%s, replica %d", what, o.Containers[i].Replica))
	}
	for _, s := range sampled(o.Seconds) {
		row := []string{clock(s.At)}
		for _, i := range indices {
			text := unknown
			if i < len(s.Containers) {
				text = cell(s.Containers[i])
			}
			row = append(row, text)
		}
		g.Rows = append(g.Rows, row)
	}
	return g
}

func cpuCell(c trial.ContainerSecond) string {
	text := orUnknown(c.CPU, units.Cores)
	if c.Throttled != nil && *c.Throttled > 0 {
		text += ", throttled " + units.Percent(*c.Throttled)
	}
	return text
}

func memoryCell(c trial.ContainerSecond) string {
	text := orUnknown(c.Memory, units.Memory)
	if c.OOMKills != nil && *c.OOMKills > 0 {
		text += fmt.Sprintf(", %d OOM", *c.OOMKills)
	}
	return text
}

// growthSentence takes an empty container for response times.
func growthSentence(v trial.Verdict, of metric.Name, container string) string {
	for _, g := range v.Growth {
		if g.Metric == of && g.Container == container && g.Why != "" {
			return " " + sentence(g.Why)
		}
	}
	return ""
}

// slopeData is the growth of a container's memory in a soak: Slope in MiB per second, through Level in MiB at the
// second At.
type slopeData struct {
	Container string  `json:"container"`
	At        float64 `json:"at"`
	Level     float64 `json:"level"`
	Slope     float64 `json:"slope"`
}

// newSlopeData draws the slope through the middle of the judged seconds. It returns false if the growth is not known,
// or not of memory.
func newSlopeData(o trial.Observation, g trial.Growth) (s slopeData, ok bool) {
	index := slices.IndexFunc(o.Containers, func(c trial.ContainerUse) bool { return c.Container == g.Container && c.Replica == g.Replica })
	if g.Metric != metric.MemoryUse || g.PerHour == nil || index < 0 {
		return slopeData{}, false
	}
	var levels []float64
	for _, second := range o.Seconds {
		if second.Warmup || index >= len(second.Containers) || second.Containers[index].Memory == nil {
			continue
		}
		levels = append(levels, scaled(second.Containers[index].Memory, 1/float64(scenarios.MiB)))
		s.At += second.At.Seconds()
	}
	if len(levels) == 0 {
		return slopeData{}, false
	}
	slices.Sort(levels)
	return slopeData{clean(g.Container), s.At / float64(len(levels)), levels[len(levels)/2], *g.PerHour / 3600 / float64(scenarios.MiB)}, true
}

// skewData has each figure of each replica, in percent of the mean over the replicas.
type skewData struct {
	Replicas []int        `json:"replicas"`
	Figures  []skewFigure `json:"figures"`
}

// skewFigure has one value per replica.
type skewFigure struct {
	Name   string `json:"name"`
	Values column `json:"values"`
}

// replicaFigure has one value per replica, in its own unit; nil: not known.
type replicaFigure struct {
	name   string
	values []*float64
	print  func(float64) string
	// isRatio is true for throttling.
	isRatio bool
}

// replicaFigures is empty for a single replica.
func replicaFigures(t trial.Trial) []replicaFigure {
	var all []replicaFigure
	o := t.Observation
	if o.Load != nil && len(o.Load.Replicas) > 1 {
		hits := lists.Map(o.Load.Replicas, func(n int64) *float64 { return new(float64(n)) })
		all = append(all, replicaFigure{"requests answered", hits, units.Number, false})
	}
	for _, c := range t.Step.Settings {
		var cpu, throttled, memories []*float64
		for _, use := range o.Containers {
			if use.Container == c.Container {
				cpu, throttled = append(cpu, use.CPU), append(throttled, use.ThrottledRatio())
				memories = append(memories, units.Float(use.WorkingSet))
			}
		}
		if len(cpu) < 2 {
			continue
		}
		all = append(all, replicaFigure{clean(c.Container) + " CPU", cpu, units.Cores, false})
		if c.CPULimit > 0 {
			all = append(all, replicaFigure{clean(c.Container) + " throttled", throttled, units.Percent, true})
		}
		bytes := func(b float64) string { return units.Memory(scenarios.Bytes(b)) }
		all = append(all, replicaFigure{clean(c.Container) + " working set", memories, bytes, false})
	}
	return all
}

// mean is not ok if a replica is not known, or if the mean is 0.
func (f replicaFigure) mean() (mean float64, ok bool) {
	for _, v := range f.values {
		if v == nil {
			return 0, false
		}
		mean += *v / float64(len(f.values))
	}
	return mean, mean > 0
}

// newSkewData leaves out figures without a mean, and throttling, whose ratio to its mean says little.
func newSkewData(t trial.Trial) skewData {
	d := skewData{Replicas: []int{}, Figures: []skewFigure{}}
	for _, f := range replicaFigures(t) {
		mean, ok := f.mean()
		if !ok || f.isRatio {
			continue
		}
		figure := skewFigure{f.name, lists.Map(f.values, func(v *float64) float64 { return 100 * *v / mean })}
		for len(d.Replicas) < len(f.values) {
			d.Replicas = append(d.Replicas, len(d.Replicas))
		}
		d.Figures = append(d.Figures, figure)
	}
	return d
}

func skewFigures(t trial.Trial) []figure {
	table, d := skew(t), newSkewData(t)
	if len(table.Rows) == 0 || len(d.Figures) == 0 {
		return nil
	}
	name, replica, most := "", 0, 0.0
	for _, f := range d.Figures {
		for i, x := range f.Values {
			if x > most {
				name, replica, most = f.Name, i, x
			}
		}
	}
	text := fmt.Sprintf("Replica %d had the most %s, %s above the mean. The verdict is based on the busiest replica.", replica, name, units.Percent(most/100-1))
	if most <= 100 {
		text = "All replicas did the same."
	}
	return []figure{{Kind: "skew", Title: "Each replica, in percent of the mean", Sentence: text, Table: table}}
}

// skew shows how unevenly the replicas were used.
func skew(t trial.Trial) document.Table {
	g := document.Table{Head: []string{"", "Least", "Mean", "Largest", "Largest over mean"}, Amounts: true}
	for _, f := range replicaFigures(t) {
		g.Rows = append(g.Rows, skewRow(f.name, f.values, f.print))
	}
	return g
}

// skewRow is unknown if one replica is.
func skewRow(name string, values []*float64, print func(float64) string) []string {
	least, largest, sum := 0, 0, 0.0
	for i, v := range values {
		if v == nil {
			return []string{name, unknown, unknown, unknown, unknown}
		}
		sum += *v
		if *v < *values[least] {
			least = i
		}
		if *v > *values[largest] {
			largest = i
		}
	}
	mean, over := sum/float64(len(values)), "even"
	if *values[largest] > *values[least] {
		over = "+" + units.Percent(*values[largest]/mean-1)
	}
	at := func(i int) string { return fmt.Sprintf("%s (replica %d)", print(*values[i]), i) }
	return []string{name, at(least), print(mean), at(largest), over}
}
