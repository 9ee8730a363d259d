package production

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Test is a run that is compared with production.
type Test struct {
	Goal   trial.Goal
	Trials []trial.Trial
	// Result is nil unless the run was a search.
	Result *trial.Result
	// NodeKinds are those that its Pods ran on; none: not known.
	NodeKinds []string
	// Covered is the share of production's hits whose routes it sends to; nil: not known.
	Covered *float64
}

// leastGap is the difference in cores that is too small to matter, as that of an idle sidecar.
const leastGap = 0.005

// Compare says what a hit costs in production and in the test.
func (u Usage) Compare(t Test) *trial.Production {
	p := &trial.Production{Source: u.Peak.Source, From: u.Peak.Since, To: u.To, Peak: u.Peak.Rate}
	if len(u.Groups) == 0 {
		p.Lines = []string{"not compared: Prometheus has no CPU usage of the present image. It has to scrape the kubelets, and Pods must have run for 10 minutes"}
		return p
	}
	chosen, ok := u.likest(t.Trials)
	if !ok {
		p.Lines = []string{"not compared: no trial measured the CPU time of a request"}
		return p
	}
	for _, g := range u.Groups {
		if rate, cores, ok := chosen.PodUse(g.Container); ok {
			p.Trial, p.Rate = chosen.Number, rate
			c := g.cost(chosen, rate, cores)
			c.Dearer = c.Dearer && t.Goal.Derives(trial.Limit{Container: g.Container, Resource: trial.CPU}) // a mesh's proxy is not ours to size
			p.Costs = append(p.Costs, c)
		}
	}
	for _, c := range p.Costs {
		p.Lines = append(p.Lines, costText(c, p.Rate))
	}
	dearer := slices.ContainsFunc(p.Costs, t.uncovered)
	if t.Result != nil && t.Result.Settings != nil {
		if scaled := t.sizedForProduction(p.Costs); dearer || !slices.Equal(scaled, t.Result.Settings) {
			p.Computed, dearer = scaled, true
		}
	}
	if dearer {
		var why string
		p.Cause, why = t.cause(p.Costs)
		p.Lines = append(p.Lines, "it costs more than the noise explains. The likelier cause is the "+string(p.Cause)+": "+why)
		p.Lines = append(p.Lines, computedText(p)...)
	}
	return p
}

// uncovered is true if production costs more CPU than the test, unless its floor has raised the request to that cost.
func (t Test) uncovered(c trial.Cost) bool {
	return c.Dearer && (t.Result == nil || !slices.ContainsFunc(t.Result.Evidence, func(e trial.Evidence) bool {
		return e.Limit == trial.Limit{Container: c.Container, Resource: trial.CPU} && float64(e.Request) >= 1000*c.CPU &&
			slices.ContainsFunc(slices.Concat(e.Floors, e.RequestFloors), func(f trial.Floor) bool { return f.Source == trial.FromProduction && f.Amount >= e.Request })
	}))
}

// likest is the trial to compare: one that passed if there is one, then a soak, then the nearest to production's rate, then the last.
func (u Usage) likest(trials []trial.Trial) (best trial.Trial, ok bool) {
	least := math.Inf(1)
	for _, t := range trials {
		for _, g := range u.Groups {
			rate, _, usable := t.PodUse(g.Container)
			if !usable {
				continue
			}
			distance := math.Round(10 * math.Abs(math.Log(rate/(g.Fit.meanRate+g.Fit.spread))))
			if !t.Step.Soak() {
				distance += 1e3
			}
			if t.Verdict.Judgement != trial.Pass {
				distance += 1e6
			}
			if distance <= least {
				best, least, ok = t, distance, true
			}
			break
		}
	}
	return best, ok
}

func (g Group) cost(t trial.Trial, rate, cores float64) trial.Cost {
	c := trial.Cost{Container: g.Container, NodeKind: g.NodeKind, Idle: g.Fit.Idle, PerHit: g.Fit.PerHit, Samples: g.Fit.Samples,
		CPU: g.Fit.At(rate), TestCPU: cores, Noise: g.Fit.noise(rate)}
	c.Dearer = c.CPU > cores*(1+c.Noise) && c.CPU > cores+leastGap
	if memory := g.memoryAt(rate); memory > 0 {
		c.Memory = new(scenarios.Bytes(memory))
	}
	for _, use := range t.Observation.Containers {
		if use.Container == g.Container && use.WorkingSet != nil && (c.TestMemory == nil || *use.WorkingSet > *c.TestMemory) {
			c.TestMemory = use.WorkingSet
		}
	}
	return c
}

// wellCovered is the share of production's hits above which missing routes are an unlikely cause.
const wellCovered = 0.8

// cause rests on this: what differs on the same kind of node is the traffic.
func (t Test) cause(costs []trial.Cost) (trial.Difference, string) {
	var alike, dearerAlike bool
	var others []string
	for _, c := range costs {
		switch tested := slices.Contains(t.NodeKinds, c.NodeKind); {
		case tested:
			alike, dearerAlike = true, dearerAlike || c.Dearer
		case c.Dearer && c.NodeKind != "" && !slices.Contains(others, c.NodeKind):
			others = append(others, c.NodeKind)
		}
	}
	mix := "Send requests that are more like production's"
	if t.Covered != nil {
		mix = fmt.Sprintf("The routes of the file get %s of production's requests; compare their shares, values and data", units.Percent(*t.Covered))
	}
	switch {
	case !slices.ContainsFunc(costs, func(c trial.Cost) bool { return c.Dearer }):
		return trial.ByTraffic, "the live Pods hold more memory, from other requests or from a longer life. " + mix
	case dearerAlike:
		return trial.ByTraffic, "requests cost more on the kind of node that was tested. " + mix
	case alike:
		return trial.ByNode, "on the kind that was tested they cost the same. Test on " + cmp.Or(strings.Join(others, " or "), "the other kinds") + " with --node-selector"
	case len(others) == 0 || len(t.NodeKinds) == 0:
		return trial.ByTraffic, "no difference between the nodes is known. " + mix
	case t.Covered != nil && *t.Covered < wellCovered:
		return trial.ByTraffic, "the nodes differ too, but routes are missing. " + mix
	}
	return trial.ByNode, "no live Pod ran on the kind that was tested. Test on " + strings.Join(others, " or ") + " with --node-selector"
}

func seconds(s float64) string { return units.Time(time.Duration(s * float64(time.Second))) }

func costText(c trial.Cost, rate float64) string {
	memory := func(b *scenarios.Bytes) string {
		if b == nil {
			return "not known"
		}
		return units.Memory(*b)
	}
	return fmt.Sprintf("%s on %s: a request costs %s of CPU in production and %s here (at %s a Pod; noise %s). Memory is %s in production and %s here",
		c.Container, cmp.Or(c.NodeKind, "nodes of an unknown kind"), seconds(c.CPU/rate), seconds(c.TestCPU/rate), units.Rate(rate), units.Percent(c.Noise),
		memory(c.Memory), memory(c.TestMemory))
}

func computedText(p *trial.Production) []string {
	const mark = "scaled to production (computed, not tested): "
	var lines []string
	for _, s := range p.Computed {
		if slices.ContainsFunc(p.Costs, func(c trial.Cost) bool { return c.Container == s.Container }) {
			lines = append(lines, fmt.Sprintf("%s%s: CPU request %s, limit %s; memory request %s, limit %s", mark, s.Container,
				trial.CPU.Text(int64(s.CPURequest)), trial.CPU.Text(int64(s.CPULimit)), trial.Memory.Text(int64(s.MemoryRequest)), trial.Memory.Text(int64(s.MemoryLimit))))
		}
	}
	for _, c := range p.Costs {
		if p.Computed == nil && c.Dearer {
			lines = append(lines, fmt.Sprintf("%s%s uses %s instead of %s, so %s of the test are worth %s of production's requests", mark, c.Container,
				units.Cores(c.CPU), units.Cores(c.TestCPU), units.Rate(p.Rate), units.Rate(p.Rate*c.TestCPU/c.CPU)))
		}
	}
	return lines
}
