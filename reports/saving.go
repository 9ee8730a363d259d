package reports

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// saving is nil if nothing is recommended.
func saving(r Run) *savingField {
	result, _ := r.ended()
	if len(result.Settings) == 0 || r.Envelope != nil || r.work().saving == nil { // an envelope has prices of its own
		return nil
	}
	return r.work().saving(r)
}

func savingOfOne(r Run) *savingField {
	result, _ := r.ended()
	pods := cmp.Or(r.Goal.Pods, r.Goal.Replicas)
	before := policy.Scheduled(r.Goal.Reserved, r.Goal.Before)
	after := policy.Scheduled(r.Goal.Reserved, result.Settings)
	s := save(before, after, *cmp.Or(result.Kept, &trial.KeptPods{Before: pods, After: pods}), pricesOf(r.Goal))
	byPeak := result.Launch != nil || (result.Peak != nil && !result.Peak.OwnTarget)
	s.all = s.sentence(pricesOf(r.Goal), byPeak)
	s.Text = strings.TrimSpace(s.all + " " + dearerBecause(r, s))
	return &s
}

// pricesOf has no size of a node on Fargate, where Pods share none.
func pricesOf(g trial.Goal) scenarios.Prices {
	prices := g.Tuning.Prices
	if g.Reserved.Fargate {
		prices.NodePods = 0
	}
	return prices
}

// Cost is a sentence on what the requests cost: those of a search and those of today, or else those of today alone. It is empty if
// nothing is known.
func Cost(r Run) string {
	if r.Envelope != nil {
		return envelopeCost(*r.Envelope)
	}
	return r.work().cost(r)
}

// priced is for one workload. It compares today's requests with themselves if nothing is recommended.
func priced(r Run) savingField {
	if s := saving(r); s != nil {
		return *s
	}
	pods := cmp.Or(r.Goal.Pods, r.Goal.Replicas)
	if plan := capacityPlan(r); plan != nil {
		pods = plan.Pods
	}
	today := policy.Scheduled(r.Goal.Reserved, r.Goal.Before)
	return save(today, today, trial.KeptPods{Before: pods, After: pods}, pricesOf(r.Goal))
}

func costText(r Run, s savingField) string {
	p := r.Goal.Tuning.Prices
	before, after, pods := s.Before.Month, s.After.Month, units.Count(s.Replicas, "replica")
	if s.Replicas != s.ReplicasBefore {
		pods += fmt.Sprintf(" instead of %d", s.ReplicasBefore)
	}
	these := "The new CPU and memory requests"
	if result, _ := r.ended(); !result.Verified || result.Breaks() {
		these = "These CPU and memory requests would"
	}
	switch {
	case before == nil || after == nil:
		return cmp.Or(costOfNewService(r, s.Replicas), s.all)
	case *after == *before:
		return fmt.Sprintf("The CPU and memory requests cost %s a month, for %s.", money(*after, p), pods)
	case *after < *before:
		return fmt.Sprintf("%s save %s a month: %s instead of %s, for %s.", these, money(*before-*after, p), money(*after, p), money(*before, p), pods)
	}
	return fmt.Sprintf("%s cost %s a month more: %s instead of %s, for %s.", these, money(*after-*before, p), money(*after, p), money(*before, p), pods)
}

// costOfNewService returns the price of confirmed requests for a release or a launch that had none to compare with. It
// returns "" for other runs, and if the price is not known.
func costOfNewService(r Run, replicas int) string {
	result, _ := r.ended()
	after := policy.Scheduled(r.Goal.Reserved, result.Settings)
	month := save(after, after, trial.KeptPods{Before: replicas, After: replicas}, pricesOf(r.Goal)).After.Month
	if month == nil || !result.Verified || (r.Goal.Release == nil && r.Goal.Launch == nil) {
		return ""
	}
	return fmt.Sprintf("The new CPU and memory requests cost %s a month, for %s.",
		money(*month, r.Goal.Tuning.Prices), units.Count(replicas, "replica"))
}

// advised is like "app: GOMEMLIMIT 1GiB → 230MiB: …".
func advised(a trial.RuntimeAdvice) string {
	what := fmt.Sprintf("%s %s → %s", a.Setting, a.Now, a.Suggest)
	switch {
	case a.Suggest == "":
		what = fmt.Sprintf("remove %s (%s)", a.Setting, a.Now)
	case a.Now == "":
		what = fmt.Sprintf("set %s to %s", a.Setting, a.Suggest)
	}
	return clean(a.Container + ": " + what + ": " + a.Why)
}

// advices say what a runtime should be set to beside the recommended limits.
func advices(r Run) []string {
	all := lists.Map(r.result().Advice, advised)
	if len(all) > 0 {
		all = append(all, "a soak passed with these settings, at these limits")
	}
	return all
}

func priceFact(p scenarios.Prices) fact {
	return fact{"Prices", fmt.Sprintf("%s %s a core, %s a GiB", p.Currency, units.Number(p.Core), units.Number(p.GiB)),
		fmt.Sprintf("a month; assumes nodes with %s and %s for %d Pods", trial.CPU.Text(int64(p.NodeCPU)), units.Memory(p.NodeMemory), p.NodePods)}
}

// savingField compares the recommended requests with those before, over all replicas.
type savingField struct {
	// Replicas are those with the recommended values. ReplicasBefore differ if an HPA keeps another number with today's.
	Replicas       int      `json:"replicas"`
	ReplicasBefore int      `json:"replicas_before,omitempty"`
	Before         reserved `json:"before"`
	After          reserved `json:"after"`
	Text           string   `json:"text"`

	// all is Text without the reason for a higher price.
	all string
	// uncompared names the resources that have a request or a limit only before or only now.
	uncompared []string
}

// reserved is the sum of the requests of all replicas. null: not known.
type reserved struct {
	// CPU and Memory are null if no container has a request or limit, or if one has it only before or only now.
	CPU    *scenarios.MilliCPU `json:"cpu_millicores"`
	Memory *scenarios.Bytes    `json:"memory_bytes"`
	// Month is the price of both, to the cent; null: not known.
	Month *float64 `json:"price_month"`
	// Nodes is how many whole nodes the replicas fill alone; null: not known, or a Pod fits on no node.
	Nodes *int64 `json:"nodes"`
}

// save counts a limit as the request if no request is set, as Kubernetes does.
//
//	price per month = replicas · (CPU in cores · price of a core + memory in GiB · price of a GiB)
//	whole nodes     = ⌈replicas / Pods per node⌉, Pods per node = ⌊min(node CPU / CPU, node memory / memory, Pods)⌋
//
// 40 replicas of 1000m and 1Gi at $17 and $2.50 are 40 cores and 40 GiB for $780. Nodes of 3900m hold 3 each: 14 nodes.
func save(before, after trial.Settings, pods trial.KeptPods, p scenarios.Prices) savingField {
	s := savingField{Replicas: pods.After, ReplicasBefore: pods.Before}
	for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
		var was, is int64
		known := true
		for _, c := range after {
			l := trial.Limit{Container: c.Container, Resource: r}
			a, b := setAside(before, l), setAside(after, l)
			if (a == 0) != (b == 0) && c.Container != "" {
				known = false
				s.uncompared = append(s.uncompared, l.Resource.Name()+" of "+c.Container)
			}
			was, is = was+a*int64(pods.Before), is+b*int64(pods.After)
		}
		switch {
		case !known || was == 0:
		case r == trial.CPU:
			s.Before.CPU, s.After.CPU = new(scenarios.MilliCPU(was)), new(scenarios.MilliCPU(is))
		default:
			s.Before.Memory, s.After.Memory = new(scenarios.Bytes(was)), new(scenarios.Bytes(is))
		}
	}
	s.Before.count(pods.Before, p)
	s.After.count(pods.After, p)
	return s
}

// sentence says what the new requests save or add over all replicas.
func (s savingField) sentence(p scenarios.Prices, byPeak bool) (text string) {
	over := units.Count(s.Replicas, "replica")
	if s.ReplicasBefore != s.Replicas && byPeak {
		over = fmt.Sprintf("the %s that the peak needs instead of %d", over, s.ReplicasBefore)
	} else if s.ReplicasBefore != s.Replicas {
		over = fmt.Sprintf("the %s that the HPA will keep instead of %d", over, s.ReplicasBefore)
	}
	if s.Before.CPU != nil || s.Before.Memory != nil {
		text = "In requests, this " + s.change() + " over " + over + s.priceText(p) + s.nodesText() + "."
	}
	if len(s.uncompared) > 0 {
		text += fmt.Sprintf(" Not compared: %s, because no request or limit was set.", strings.Join(s.uncompared, ", "))
	}
	return strings.TrimSpace(text)
}

// change returns a clause such as "saves 2 cores of 4 and 1Gi of 2Gi".
func (s savingField) change() string {
	cpuVerb, cpu := changed(s.Before.CPU, s.After.CPU, millicores)
	memoryVerb, memory := changed(s.Before.Memory, s.After.Memory, units.Memory)
	switch {
	case cpu == "" || memory == "":
		return cmp.Or(cpuVerb+cpu+memoryVerb+memory, "reserves as much as before")
	case cpuVerb == memoryVerb:
		return cpuVerb + cpu + " and " + memory
	}
	return cpuVerb + cpu + ", " + memoryVerb + memory
}

// setAside is the request, or else the limit; 0: neither is set.
func setAside(s trial.Settings, l trial.Limit) int64 { return cmp.Or(s.Request(l), s.Limit(l)) }

func (x *reserved) count(replicas int, p scenarios.Prices) {
	if x.CPU == nil || x.Memory == nil {
		return
	}
	if p.Core > 0 || p.GiB > 0 {
		x.Month = new(math.Round(100*(x.CPU.Cores()*p.Core+float64(*x.Memory)/float64(scenarios.GiB)*p.GiB)) / 100)
	}
	n := int64(replicas)
	if perNode := min(int64(p.NodeCPU)*n/int64(*x.CPU), int64(p.NodeMemory)*n/int64(*x.Memory), int64(p.NodePods)); perNode > 0 {
		x.Nodes = new((n + perNode - 1) / perNode)
	}
}

// changed returns the verb and the amounts of a change. Both are empty if the amount stays, or is not known.
func changed[T ~int64](was, is *T, text func(T) string) (verb, amounts string) {
	switch {
	case was == nil || *was == *is:
		return "", ""
	case *was > *is:
		return "saves ", text(*was-*is) + " of " + text(*was)
	}
	return "reserves ", text(*is) + " instead of " + text(*was)
}

// priceText is empty if the difference is zero or not known.
func (s savingField) priceText(p scenarios.Prices) string {
	switch before, after := s.Before.Month, s.After.Month; {
	case before == nil || after == nil || *before == *after:
		return ""
	case *after < *before:
		return fmt.Sprintf(": %s of %s a month", money(*before-*after, p), money(*before, p))
	default:
		return fmt.Sprintf(": %s a month instead of %s", money(*after, p), money(*before, p))
	}
}

// nodesText is empty if the difference is zero or not known.
func (s savingField) nodesText() string {
	if b, a := s.Before.Nodes, s.After.Nodes; b != nil && a != nil && *b != *a {
		return fmt.Sprintf("; %d whole nodes instead of %d", *a, *b)
	}
	return ""
}

func money(amount float64, p scenarios.Prices) string { return units.Money(amount, p.Currency) }
