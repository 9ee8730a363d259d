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

type Tuning struct {
	Start Start `json:"start"`
	// CPU and Memory say which limits may change.
	CPU    bool `json:"cpu"`
	Memory bool `json:"memory"`
	QoS    QoS  `json:"qos"`
	// CPURequest matters only where QoS leaves the CPU limit above the request, or sets none.
	CPURequest CPURequest `json:"cpu_request,omitempty"`
	// MaxTrials includes the confirming soak, MaxTime all trials; both > 0.
	MaxTrials int           `json:"max_trials"`
	MaxTime   time.Duration `json:"max_time_ns"`
	// Headroom is added to the least limits that passed.
	Headroom Headroom `json:"headroom"`
	// Probe and Confirm name the scenarios of searching and of confirming trials.
	Probe   string `json:"probe"`
	Confirm string `json:"confirm"`
	Prices  Prices `json:"prices"`
}

// Headroom is a ratio: 0.2 adds 20%.
type Headroom struct {
	CPU    float64 `json:"cpu_ratio"`
	Memory float64 `json:"memory_ratio"`
}

// DefaultHeadroom is that of a file that names none.
func DefaultHeadroom() Headroom { return Headroom{CPU: 0.2, Memory: 0.2} }

func defaultTuning() Tuning {
	return Tuning{Start: Ample, QoS: Burstable, CPURequest: WarmUsage, MaxTrials: 24, MaxTime: 30 * time.Minute, Headroom: DefaultHeadroom(), Prices: DefaultPrices()}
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
			doc: "Limits of the first trial: the upper bounds, those under resources, or 100m and 50Mi (or the nearest bound)."},
		{key: "limits", value: limits, doc: "Which limits are searched."},
		{key: "bounds", value: object(&d.bounds, "tuning.bounds", func() []field { return boundsFields(&d.bounds, "tuning.bounds") }),
			doc: "The smallest and largest limits to try, for every container without bounds of its own."},
		{key: "qos", value: scalar(&t.QoS, choice(Guaranteed, Burstable, NoCPULimit, Keep)),
			doc: "guaranteed: request = limit. burstable: the same for CPU; the memory request is the usage that was measured. no-cpu-limit: as burstable, with a CPU request and no CPU limit. keep: a Guaranteed Pod stays so, a CPU request without a limit gets none, a CPU limit above the request keeps room above it; otherwise as burstable."},
		{key: "cpu_request", value: scalar(&t.CPURequest, choice(WarmUsage, FullNode)),
			doc: "How the CPU request is found where qos leaves the CPU limit above it, or sets none. warm: what the warm service uses at the peak rate. full-node: the least CPU with which a new Pod passes, for nodes that never have CPU to spare."},
		{key: "budget", value: object(nil, "tuning.budget", func() []field {
			return []field{
				{key: "trials", value: scalar(&t.MaxTrials, whole(1, 1000)), doc: "The most trials that search or soak. Those that confirm the other scenarios, a burst and an HPA come on top."},
				{key: "time", value: scalar(&t.MaxTime, duration(time.Second, longest)), doc: "The most time, the trials that confirm included."},
			}
		}), doc: "What the search may spend."},
		{key: "headroom", value: object(nil, "tuning.headroom", func() []field {
			return []field{
				{key: "cpu", value: scalar(&t.Headroom.CPU, percent(0, 2)), doc: "Added to the lowest CPU limit that passed, or to the CPU that the warm service uses."},
				{key: "memory", value: scalar(&t.Headroom.Memory, percent(0, 2)), doc: "Added to the lowest memory limit that passed."},
			}
		}), doc: "What is added to the need. It grows by itself if a trial at the recommended value fails."},
		{key: "probe", value: scalar(&t.Probe, name()), doc: "Scenario of the trials that search. Without it: the first that is not a soak, or else the first."},
		{key: "confirm", value: scalar(&t.Confirm, name()), doc: "Scenario of the trial that confirms. Without it: the first soak, or else the first."},
		{key: "prices", value: object(&t.Prices, "tuning.prices", func() []field { return pricesFields(&t.Prices) }),
			doc: "What the cluster costs: reports tell how much of that the new limits save. The defaults are what StormForge's optimiser assumes ($17, $2–3); Akamas' assumes $29 and $3.20. Set your own."},
		safetyField(),
	}
}

func pricesFields(p *Prices) []field {
	return []field{
		{key: "cpu", value: scalar(&p.Core, price()), doc: "Price of one core for a month."},
		{key: "memory", value: scalar(&p.GiB, price()), doc: "Price of one GiB of memory for a month. 0 for both: no money is counted."},
		{key: "currency", value: scalar(&p.Currency, matching("a currency such as USD, $ or €", currencyShape)), doc: "Of these prices."},
		{key: "node", value: object(nil, "tuning.prices.node", func() []field {
			return []field{
				{key: "cpu", value: scalar(&p.NodeCPU, cpu(1, mostCPU)), doc: "CPU that one node has left for Pods."},
				{key: "memory", value: scalar(&p.NodeMemory, memory(1*MiB, mostMemory)), doc: "Memory that one node has left for Pods."},
				{key: "pods", value: scalar(&p.NodePods, whole(1, 10000)), doc: "The most Pods of one node."},
			}
		}), doc: "A node of the cluster, for the count of whole nodes. The default is one of 4 cores and 16 GiB."},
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
