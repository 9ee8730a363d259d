package replay

import (
	"math"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
)

// controller does what pkg/controller/podautoscaler of Kubernetes does in each round.
type controller struct {
	Settings
	// up has the proposals negated, so it knows the lowest.
	up, down             highest
	upLimits, downLimits []policy
	// after has the replicas after each of the last ticks.
	after []int
}

type policy struct {
	percent      bool
	value, ticks int
}

// sight is what the metrics show in one round.
type sight struct {
	tick, replicas int
	// pending Pods wait for a node. ready ones serve now, and sampled ones did so when the metrics were taken.
	pending, ready, sampled int
	// total and perPod are hits per second when the metrics were taken; NaN in a gap.
	total, perPod float64
}

func newController(s Settings, c clock, tick, replicas int) controller {
	b := autoscaling.DefaultBehavior()
	if s.Behavior != nil {
		b = *s.Behavior
	}
	ticks := func(seconds int) int { return c.ticks(time.Duration(seconds) * time.Second) }
	longest := 1
	policies := func(r autoscaling.ScalingRules) (all []policy) {
		for _, p := range r.Policies {
			all = append(all, policy{p.Type == "Percent", p.Value, max(1, ticks(p.Period))})
			longest = max(longest, ticks(p.Period))
		}
		return all
	}
	out := controller{Settings: s, up: newHighest(ticks(b.Up.Window)), down: newHighest(ticks(b.Down.Window)), upLimits: policies(b.Up), downLimits: policies(b.Down)}
	out.after = make([]int, ringSize(longest))
	for i := range out.after {
		out.after[i] = replicas
	}
	// The controller notes the present replicas just before its first round.
	out.down.add(tick, float64(replicas))
	if b.Up.Window > 0 {
		out.up.add(tick, -float64(replicas))
	}
	return out
}

// round returns the replicas that the controller sets.
func (c *controller) round(s *sight) int {
	n := s.replicas
	if n < c.Min || n > c.Max {
		n = min(max(n, c.Min), c.Max)
	} else if proposal, ok := c.propose(s); ok {
		n = min(max(c.stabilized(s.tick, n, proposal), c.Min), c.Max)
	}
	c.after[s.tick&(len(c.after)-1)] = n
	return n
}

// propose takes the largest proposal. A metric that fails forbids scaling in.
func (c *controller) propose(s *sight) (proposal int, ok bool) {
	failed := false
	for i := range c.Metrics {
		n, read := c.proposal(&c.Metrics[i], s)
		proposal, ok, failed = max(proposal, n), ok || read, failed || !read
	}
	return proposal, ok && (!failed || proposal >= s.replicas)
}

func (c *controller) tolerates(ratio float64) bool {
	return 1-c.DownTolerance <= ratio && ratio <= 1+c.UpTolerance
}

func (c *controller) proposal(m *Metric, s *sight) (int, bool) {
	total := s.total
	if m.values != nil {
		total = m.values[s.tick]
	} else if m.Kind == MeanValue || m.Kind == MeanAverage {
		total = s.perPod
	}
	if math.IsNaN(total) {
		return 0, false
	}
	switch m.Kind {
	case Total, MeanAverage, Cron, Ahead:
		if c.tolerates(total / (m.Target * float64(s.replicas))) {
			return s.replicas, true
		}
		return ceil(total / m.Target), true
	case TotalValue, MeanValue:
		if c.tolerates(total / m.Target) {
			return s.replicas, true
		}
		return ceil(total / m.Target * float64(s.ready)), true
	}
	return c.overPods(m, s), s.sampled > 0
}

// overPods is the proposal of a metric that each Pod has. For CPU a Pod without a whole sample since it became Ready is unready; for
// hits it is missing, as it has no series yet.
func (c *controller) overPods(m *Metric, s *sight) int {
	unready, missing := s.replicas-s.sampled, 0
	if m.Kind == PerPod {
		unready, missing = s.pending, unready-s.pending
	}
	value := m.idle + m.perHit*s.perPod
	if value > m.most {
		value = m.most
	}
	ratio := m.ratio(value)
	if missing == 0 && (unready == 0 || ratio <= 1) {
		if c.tolerates(ratio) {
			return s.replicas
		}
		return ceil(ratio * float64(s.sampled))
	}
	sum, counted := value*float64(s.sampled), s.sampled+missing
	if ratio > 1 {
		counted += unready
	} else {
		sum += m.Target * float64(missing)
	}
	again := m.ratio(sum / float64(counted))
	n := ceil(again * float64(counted))
	if c.tolerates(again) || (ratio < 1) != (again < 1) || again < 1 && n > s.replicas || again > 1 && n < s.replicas {
		return s.replicas
	}
	return n
}

// ratio of a mean over Pods to the target. A utilization is cut to a whole percent.
func (m *Metric) ratio(mean float64) float64 {
	if m.Kind == Utilization {
		mean = math.Floor(mean + 1e-9)
	}
	return mean / m.Target
}

func ceil(x float64) int {
	if x > math.MaxInt32 {
		return math.MaxInt32
	}
	return int(math.Ceil(x - 1e-9))
}

// stabilized applies windows and policies. Without a behavior, the highest proposal of five minutes counts in both directions.
func (c *controller) stabilized(tick, replicas, proposal int) int {
	most := int(c.down.add(tick, float64(proposal)))
	if c.Behavior == nil {
		return min(most, max(2*replicas, 4))
	}
	least := int(-c.up.add(tick, -float64(proposal)))
	switch n := min(max(replicas, least), most); {
	case n > replicas:
		return min(n, replicas+c.allowed(tick, replicas, 1, c.upLimits, c.Behavior.Up.Select))
	case n < replicas:
		return max(n, replicas-c.allowed(tick, replicas, -1, c.downLimits, c.Behavior.Down.Select))
	}
	return replicas
}

// allowed is by how many Pods the policies let the replicas move in the direction of sign. Each starts from the replicas at the beginning of
// its period. Worked: 10 a minute ago, 8 now, 25% a minute down → ⌊7.5⌋ = 7, so 1.
func (c *controller) allowed(tick, replicas, sign int, policies []policy, selected string) int {
	if selected == "Disabled" {
		return 0
	}
	change := 0
	for i, p := range policies {
		start := c.after[(tick-p.ticks)&(len(c.after)-1)]
		limit := start + sign*p.value
		if share := float64(start) * (1 + float64(sign*p.value)/100); p.percent && sign > 0 {
			limit = int(math.Ceil(share))
		} else if p.percent {
			limit = int(share)
		}
		if n := sign * (limit - replicas); i == 0 || (selected == "Min") == (n < change) {
			change = n
		}
	}
	return max(change, 0)
}
