package scenarios

import "time"

type Start string

const (
	Ample        Start = "ample"        // the upper bounds: what does the workload use with room?
	Current      Start = "current"      // the limits in the file or on the object
	Conservative Start = "conservative" // 100m and 50Mi per container, or the nearest bound
)

// From the talk "Getting the Most Out of Kubernetes with Resource Limits and Load Testing", KubeCon 2018.
const (
	ConservativeCPU    MilliCPU = 100
	ConservativeMemory Bytes    = 50 * MiB
)

// QoS is the policy for requests.
type QoS string

const (
	Guaranteed QoS = "guaranteed"   // request = limit
	Burstable  QoS = "burstable"    // CPU as above; the memory request is the usage measured at the stated load, ≤ limit
	NoCPULimit QoS = "no-cpu-limit" // as burstable, with a CPU request and no CPU limit
	Keep       QoS = "keep"         // each container keeps its kind of values: Guaranteed, no CPU limit, or a CPU limit above the request
)

// CPURequest says how the CPU request is found if the limit is above it, or not set.
type CPURequest string

// The ways to find a CPU request. Results of earlier versions have none, which means FullNode.
const (
	WarmUsage CPURequest = "warm"      // what the warm service uses at the peak rate, plus headroom
	FullNode  CPURequest = "full-node" // the least CPU limit at which a new Pod passes, plus headroom
)

// MemoryLimit says what becomes of a memory limit that is above its request.
type MemoryLimit string

// The choices for a memory limit. Results of earlier versions have none: their search took the lowest limit.
const (
	KeepLimit   MemoryLimit = "keep"   // it stays, unless a lower one saves something
	LowestLimit MemoryLimit = "lowest" // it falls to the lowest safe limit
)

// PileUp is about the requests that wait in a service while a dependency stalls. The zero value covers no stall.
type PileUp struct {
	// Requests is the most that may reach a dependency at once after a stall; 0: a search makes no stall.
	Requests int `json:"requests"`
	// Stall is how long a memory limit has to bear such a wait, at the peak rate.
	Stall time.Duration `json:"stall_ns"`
	// MaxInFlight is the most requests that can wait in one Pod.
	MaxInFlight int `json:"max_in_flight"`
}

// LongestStall bounds PileUp.Stall.
const LongestStall = time.Hour

// DefaultPileUp spares a shared database, which allows some 100 connections. Envoy admits 1,024 requests by default.
func DefaultPileUp() PileUp { return PileUp{Requests: 16, Stall: 30 * time.Second, MaxInFlight: 1024} }

type Tuning struct {
	Start Start `json:"start"`
	// CPU and Memory say which limits may change.
	CPU    bool `json:"cpu"`
	Memory bool `json:"memory"`
	QoS    QoS  `json:"qos"`
	// CPURequest matters only where QoS leaves the CPU limit above the request, or sets none.
	CPURequest CPURequest `json:"cpu_request,omitempty"`
	// MemoryLimit and PileUp are absent in the results of earlier versions.
	MemoryLimit MemoryLimit `json:"memory_limit,omitempty"`
	PileUp      PileUp      `json:"pile_up,omitzero"`
	// RaiseOnly is true if no request and no limit may fall below today's value. Only a flag sets it.
	RaiseOnly bool `json:"raise_only,omitempty"`
	// MaxTrials includes the confirming soak, MaxTime all trials; both > 0.
	MaxTrials int           `json:"max_trials"`
	MaxTime   time.Duration `json:"max_time_ns"`
	// Headroom is added to the least limits that passed.
	Headroom Headroom `json:"headroom"`
	// Probe and Confirm name the scenarios of searching and of confirming trials.
	Probe   string `json:"probe"`
	Confirm string `json:"confirm"`
	Prices  Prices `json:"prices"`
	// Check is the section "check" of the file.
	Check CheckRules `json:"check,omitzero"`
}

// Headroom is a ratio: 0.2 adds 20%.
type Headroom struct {
	CPU    float64 `json:"cpu_ratio"`
	Memory float64 `json:"memory_ratio"`
	// CPURequest replaces CPU for a request that follows the warm usage. Results of earlier versions may lack it.
	CPURequest *float64 `json:"cpu_request_ratio,omitempty"`
}

// DefaultTuning returns the tuning of a scenario file that has no such section.
func DefaultTuning() Tuning {
	return Tuning{
		Start: Ample, QoS: Keep, CPURequest: WarmUsage, MemoryLimit: KeepLimit, PileUp: DefaultPileUp(),
		MaxTrials: 24, MaxTime: 30 * time.Minute, Prices: DefaultPrices(),
		Headroom: Headroom{CPU: 0.2, Memory: 0.2, CPURequest: new(0.05)},
	}
}

// tuningDraft holds the values that end up outside Tuning, or in another form.
type tuningDraft struct {
	limits []string
	bounds Bounds
}

func tuningFields(t *Tuning, d *tuningDraft) []field {
	limits := list(&d.limits, 1, func(s *string) value { return scalar(s, choice("cpu", "memory")) })
	limits.preset = func() string { return "[cpu, memory]" }
	return []field{
		{key: "start", value: startValue(&t.Start),
			doc: "The limits of the first trial: the highest allowed (`ample`), today's (`current`), or 100m and 50Mi (`conservative`)."},
		{key: "limits", value: limits, doc: "Which limits to tune."},
		{key: "bounds", value: object(&d.bounds, "tuning.bounds", func() []field { return boundsFields(&d.bounds, "tuning.bounds") }),
			doc: "The smallest and largest limits to try, for every container without bounds of its own."},
		{key: "qos", value: scalar(&t.QoS, choice(Guaranteed, Burstable, NoCPULimit, Keep)),
			doc: "How recommended requests relate to limits. See [QoS classes](values.md#qos-classes)."},
		{key: "cpu_request", value: scalar(&t.CPURequest, choice(WarmUsage, FullNode)),
			doc: "How to size the CPU request if the CPU limit is higher or unset. `warm` takes the usage after warm-up; `full-node` requests more, for [nodes without spare CPU](values.md#full-nodes)."},
		{key: "memory_limit", value: scalar(&t.MemoryLimit, choice(KeepLimit, LowestLimit)),
			doc: "`keep` leaves a memory limit above its request as it is, unless a lower one " +
				"[saves something](values.md#the-memory-limit). `lowest` asks for the lowest safe limit."},
		{key: "pile_up", value: object(nil, "tuning.pile_up", func() []field { return pileUpFields(&t.PileUp) }),
			doc: "How `tune` tests the memory of the requests that " +
				"[wait while a dependency stalls](values.md#a-stall)."},
		{key: "budget", value: object(nil, "tuning.budget", func() []field {
			return []field{
				{key: "trials", value: scalar(&t.MaxTrials, whole(1, 1000)), doc: "The maximum number of trials in a search. A few final checks, such as the burst, run on top of this number."},
				{key: "time", value: scalar(&t.MaxTime, duration(time.Second, longest)),
					doc: "The time limit for all trials together. " +
						"Default: 90m in a cluster, 60m in Docker, 4h for a Job, and otherwise 30m."},
			}
		}), doc: "Limits the duration of `tune` and its number of trials."},
		{key: "headroom", value: object(nil, "tuning.headroom", func() []field {
			return []field{
				{key: "cpu", value: scalar(&t.Headroom.CPU, percent(0, 2)), doc: "The margin for CPU requests and limits."},
				{key: "cpu_request", value: optional(&t.Headroom.CPURequest, func(ratio *float64) value { return scalar(ratio, percent(0, 2)) }),
					doc: "The margin for a CPU request that follows the warm usage. Default: 5%."},
				{key: "memory", value: scalar(&t.Headroom.Memory, percent(0, 2)), doc: "The margin for memory limits. Memory requests normally get half this margin."},
			}
		}), doc: "The safety margin on top of what the trials needed. Plimsoll raises it if a trial at the recommended value fails."},
		{key: "probe", value: scalar(&t.Probe, name()), doc: "The scenario used to try each candidate limit. Default: the first scenario without `kind: soak`, or else the first scenario."},
		{key: "confirm", value: scalar(&t.Confirm, name()), doc: "The scenario that confirms the result. Default: the first with `kind: soak`, or else the first scenario."},
		{key: "prices", value: object(&t.Prices, "tuning.prices", func() []field { return pricesFields(&t.Prices) }),
			doc: "The prices from which reports compute costs and savings. The defaults are estimates from the vendor StormForge, so set your own."},
		safetyField(),
	}
}

func pileUpFields(p *PileUp) []field {
	return []field{
		{key: "requests", value: scalar(&p.Requests, whole(0, 256)),
			doc: "The most connections that a dependency gets after a stall, unless it had more before. " +
				"Fewer than 4 turn the stall off."},
		{key: "stall", value: scalar(&p.Stall, duration(0, LongestStall)),
			doc: "How long the dependencies of the copy hang, at the peak rate. " +
				"`0s` makes no stall, and leaves no room for one."},
		{key: "max_in_flight", value: scalar(&p.MaxInFlight, whole(1, 1_000_000)),
			doc: "The most requests that can wait in one Pod: the cap of your gateway, or of your server's workers."},
	}
}

func pricesFields(p *Prices) []field {
	return []field{
		{key: "cpu", value: scalar(&p.Core, price()), doc: "Price of one core for a month."},
		{key: "memory", value: scalar(&p.GiB, price()), doc: "Price of one GiB of memory for a month. Set both prices to 0 to hide costs."},
		{key: "currency", value: scalar(&p.Currency, matching("a currency such as USD, $ or €", currencyShape)), doc: "The currency of the prices."},
		{key: "node", value: object(nil, "tuning.prices.node", func() []field {
			return []field{
				{key: "cpu", value: scalar(&p.NodeCPU, cpu(1, mostCPU)), doc: "Allocatable CPU of one node."},
				{key: "memory", value: scalar(&p.NodeMemory, memory(1*MiB, mostMemory)), doc: "Allocatable memory of one node."},
				{key: "pods", value: scalar(&p.NodePods, whole(1, 10000)), doc: "The maximum number of Pods on a node."},
			}
		}), doc: "The size of a node, to express savings in whole nodes."},
	}
}

// Prices turn over-allocation into money and nodes. The zero value knows neither.
type Prices struct {
	// Core and GiB are monthly prices of one core and one GiB of memory. Both 0: not known.
	Core float64 `json:"core_month_price"`
	GiB  float64 `json:"gib_month_price"`
	// Currency is a code or a sign: "USD", "€".
	Currency string `json:"currency"`
	// NodeCPU, NodeMemory and NodePods are what one node has for Pods. 0: not known.
	NodeCPU    MilliCPU `json:"node_cpu_millicores"`
	NodeMemory Bytes    `json:"node_memory_bytes"`
	NodePods   int      `json:"node_pods"`
}

// DefaultPrices are what StormForge's optimiser assumes ($17 a core, $2–3 a GiB); Akamas' assumes $29 and $3.20. The
// node has 4 cores and 16 GiB, less what the system reserves, and the kubelet's default of 110 Pods.
func DefaultPrices() Prices {
	return Prices{Core: 17, GiB: 2.5, Currency: "$", NodeCPU: 3900, NodeMemory: 14 * GiB, NodePods: 110}
}
