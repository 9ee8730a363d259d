package ranking

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type DangerKind string

// The worst first.
const (
	OOMKilled       DangerKind = "oom-killed"
	Evicted         DangerKind = "evicted-for-memory"
	NearMemoryLimit DangerKind = "near-memory-limit"
	Throttled       DangerKind = "throttled"
	AboveRequest    DangerKind = "above-request"
	NoMemoryLimit   DangerKind = "no-memory-limit"
	NoRequests      DangerKind = "no-requests"
)

// weights: what kills, then what slows down, then what is only not set.
var weights = map[DangerKind]int{
	OOMKilled: 100, Evicted: 80, NearMemoryLimit: 40, Throttled: 20, AboveRequest: 10, NoMemoryLimit: 5, NoRequests: 2,
}

// Our choice.
const (
	// NearLimit is working set over memory limit.
	NearLimit = 0.9
	// MuchThrottled is throttled periods over periods, as in our scenario files.
	MuchThrottled = 0.1
	// After recentKill the workload has survived every day of the week.
	recentKill = 7 * 24 * time.Hour
)

type Danger struct {
	Kind      DangerKind `json:"kind"`
	Container string     `json:"container"`
	Text      string     `json:"text"`
}

type Row struct {
	Namespace string `json:"namespace"`
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Replicas  int    `json:"replicas"`
	// SpareCPU and SpareMemory are requests minus the usage of the busiest replica, times the replicas; nil: not known.
	SpareCPU    *scenarios.MilliCPU `json:"spare_cpu_millicores"`
	SpareMemory *scenarios.Bytes    `json:"spare_memory_bytes"`
	// Month is what the spare costs a month, at the prices of Ranking; nil: not known.
	Month   *float64 `json:"spare_cost_month"`
	Dangers []Danger `json:"dangers"`
	// Danger is the sum of the weights of Dangers.
	Danger int `json:"danger_score"`
}

// Ranking is the result of a scan.
type Ranking struct {
	Reading Reading          `json:"reading"`
	Prices  scenarios.Prices `json:"prices"`
	// BySpare has the most expensive first and unknown ones last. ByDanger has only workloads in danger.
	BySpare  []Row `json:"by_spare"`
	ByDanger []Row `json:"by_danger"`
	// Proposals have the workload that saves most first. Rank makes none.
	Proposals []trial.Proposal `json:"proposals,omitempty"`
	// Overcommit is absent if no Pod runs. Rank makes none.
	Overcommit *Overcommit `json:"memory_overcommit,omitempty"`
	// Rules is the version of the rules that gave the Proposals. Earlier releases wrote none. Rank sets none.
	Rules int `json:"rules_version,omitempty"`
	// Incomplete is the number of workloads for whose requests a query has failed.
	Incomplete int `json:"incomplete_histories,omitempty"`
	// NoHistory says why a Prometheus that the user has named gave nothing; it is empty if it gave something.
	NoHistory string `json:"no_history,omitempty"`
	// Mistakes are the mistyped annotations. Their workloads have no values.
	Mistakes []string `json:"mistyped_annotations,omitempty"`
	// Saved is the path of its scan.json, and Flags are those of the scan that tune takes too, each after a
	// space. Both are for the next command, and may be empty.
	Saved string `json:"-"`
	Flags string `json:"-"`
	// BeforeApply: a pipeline runs apply next, so the result names no next step.
	BeforeApply bool `json:"-"`
}

// CurrentRules rises with each release whose scan avoids values that did harm before.
const CurrentRules = 1

// HasValues is true if production gives values for a workload.
func (r Ranking) HasValues() bool {
	return slices.ContainsFunc(r.Proposals, func(p trial.Proposal) bool { return p.Missing == "" })
}

// Failure is nil unless the scan lacks the history that the user has asked for.
func (r Ranking) Failure() error {
	if r.NoHistory == "" {
		return nil
	}
	return errors.New("--prometheus-url gave no history: " + r.NoHistory)
}

func Rank(r Reading, prices scenarios.Prices) Ranking {
	out := Ranking{Reading: r.withUnreadThrottling(), Prices: prices, BySpare: []Row{}, ByDanger: []Row{}}
	for _, w := range r.Workloads {
		row := newRow(w, r.At, prices)
		out.BySpare = append(out.BySpare, row)
		if row.Danger > 0 {
			out.ByDanger = append(out.ByDanger, row)
		}
	}
	slices.SortStableFunc(out.BySpare, func(a, b Row) int { return cmp.Compare(monthOf(b), monthOf(a)) })
	slices.SortStableFunc(out.ByDanger, func(a, b Row) int { return b.Danger - a.Danger })
	return out
}

// monthOf is -1 if the cost is not known.
func monthOf(r Row) float64 {
	if r.Month == nil {
		return -1
	}
	return *r.Month
}

// newRow: 500m too much in 40 Pods is 20 cores.
func newRow(w Workload, at time.Time, prices scenarios.Prices) Row {
	row := Row{Namespace: w.Namespace, Kind: w.Kind, Name: w.Name, Replicas: w.Replicas, Dangers: []Danger{}}
	cpu, memory, known := scenarios.MilliCPU(0), scenarios.Bytes(0), len(w.Containers) > 0
	mostCPU, mostMemory := -w.Init.CPURequest, -w.Init.MemoryRequest
	if danger, found := evictionDanger(w, at); found {
		row.Dangers = append(row.Dangers, danger)
	}
	for _, c := range w.Containers {
		row.Dangers = append(row.Dangers, dangers(c, w, at)...)
		mostCPU, mostMemory = mostCPU+c.CPURequest, mostMemory+c.MemoryRequest
		if c.UsedCPU == nil || c.UsedMemory == nil {
			known = false
			continue
		}
		cpu += max(0, c.CPURequest-*c.UsedCPU)
		memory += max(0, c.MemoryRequest-*c.UsedMemory)
	}
	for _, d := range row.Dangers {
		row.Danger += weights[d.Kind]
	}
	if known && !Ends(w.Kind) {
		cpu, memory = min(cpu, max(mostCPU, 0)), min(memory, max(mostMemory, 0))
		row.SpareCPU, row.SpareMemory = new(cpu*scenarios.MilliCPU(w.Replicas)), new(memory*scenarios.Bytes(w.Replicas))
		row.Month = new(row.SpareCPU.Cores()*prices.Core + float64(*row.SpareMemory)/float64(scenarios.GiB)*prices.GiB)
	}
	return row
}

func dangers(c Container, w Workload, at time.Time) []Danger {
	var all []Danger
	add := func(kind DangerKind, format string, args ...any) {
		all = append(all, Danger{kind, c.Name, fmt.Sprintf(format, args...)})
	}
	if c.OOMKills > 0 && (c.LastOOMKill == nil || at.Sub(*c.LastOOMKill) <= recentKill) {
		if Ends(w.Kind) {
			add(OOMKilled, "%s was OOM-killed in %d of its Pods%s", c.Name, c.OOMKills, ago(c.LastOOMKill, at))
		} else {
			add(OOMKilled, "%s was OOM-killed in %d of %d replicas%s; %d restarts",
				c.Name, c.OOMKills, w.Replicas, ago(c.LastOOMKill, at), c.Restarts)
		}
	} else if kill, killed := w.Past.lastKill(c); killed {
		add(OOMKilled, "%s was OOM-killed %s", c.Name, units.Ago(kill.Ago))
	}
	dangersOfUsage(c, w.Past, add)
	if c.MemoryLimit == 0 {
		add(NoMemoryLimit, "%s has no memory limit", c.Name)
	}
	if c.CPURequest == 0 || c.MemoryRequest == 0 {
		add(NoRequests, "%s has no request for CPU or memory", c.Name)
	}
	return all
}

// ago is "" if then is not known.
func ago(then *time.Time, at time.Time) string {
	if then == nil {
		return ""
	}
	passed := at.Sub(*then)
	if passed < time.Hour {
		return fmt.Sprintf(", %.0f min ago", passed.Minutes())
	}
	return ", " + units.Ago(passed)
}
