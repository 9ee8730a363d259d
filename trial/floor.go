package trial

import "time"

// Floor is one reason why a request or a limit can't be lower. A value is the largest of its floors.
type Floor struct {
	Source FloorSource `json:"source"`
	// Amount in millicores or bytes, headroom included. 0 is a limit that stays unset, which is above every amount.
	Amount int64 `json:"amount"`
	// Why is a clause with the figures that give the amount.
	Why string `json:"why"`
}

// FloorSource says where a floor comes from.
type FloorSource string

// These values are in report.json: never change them.
const (
	FromTest       FloorSource = "tested"     // the least that passed, or what the trials held
	FromUsage      FloorSource = "used"       // a request that is computed from usage, which no trial tests
	FromHeap       FloorSource = "heap"       // room for a full heap, or a heap with room for its data
	FromPileUp     FloorSource = "pile_up"    // room for the requests that wait while the dependencies hang
	FromGenerous   FloorSource = "generous"   // a first limit that costs nothing
	FromFailure    FloorSource = "failed"     // a step above a value that should have passed, and did not
	FromProduction FloorSource = "production" // what the live Pods need
	FromConfigured FloorSource = "configured" // a cache, a buffer or a tmpfs whose size the user has set
	FromEarlier    FloorSource = "earlier"    // the result of an earlier search, which still holds
	FromToday      FloorSource = "today"      // the present value, which nothing justifies lowering
	FromLimit      FloorSource = "limit"      // a request that has to equal its limit
	FromBounds     FloorSource = "bounds"     // what tuning.bounds or the cluster allow
	FromOwners     FloorSource = "owners"     // the least request that an annotation asks for
)

// Minimum is the least request that the owners of a workload allow, in millicores or bytes.
type Minimum struct {
	Limit
	Amount int64 `json:"amount"`
	// Why names the annotation.
	Why string `json:"why"`
}

// LiveUse is one thing that production, or the settings of a workload, show of one resource of a container, and a trial may not.
type LiveUse struct {
	Limit
	Kind LiveKind `json:"kind"`
	// Amount in millicores or bytes; 0 for LiveUnknown and LiveUnseen.
	Amount int64 `json:"amount"`
	// Source is who used it, like "live Pod web-1", or the setting. For LiveUnknown and LiveUnseen it is why nobody knows.
	Source string `json:"source"`
	// Covers is for how long the source has watched.
	Covers time.Duration `json:"covers_ns,omitempty"`
	// Age is how long the oldest live container has run. Only LiveHeld has it; 0: not known.
	Age time.Duration `json:"age_ns,omitempty"`
	// Ago is the time since a kill, an eviction or a peak; 0: not known, or less than an hour.
	Ago time.Duration `json:"ago_ns,omitempty"`
	// Rate is how many requests a second a live Pod got while it used that CPU; 0: not known.
	Rate float64 `json:"hits_per_second,omitempty"`
}

// LiveKind says which values a LiveUse bears on.
type LiveKind string

// These values are in report.json: never change them.
const (
	LiveUsage   LiveKind = "usage"   // at a load that the values have to carry: the request and the limit
	LiveHeld    LiveKind = "held"    // a working set at any load: the limit
	LiveUnknown LiveKind = "unknown" // production's usage, or the size of a cache, is not known: the request stays
	LivePeak    LiveKind = "peak"    // the most memory so far, page cache included: the limit, but never above today's
	LiveKilled  LiveKind = "killed"  // the limit at which it was OOM-killed
	LiveUnseen  LiveKind = "unseen"  // its past, its cache or its JVM's live data is not known: the limit stays
	LiveLimit   LiveKind = "limit"   // a higher memory limit that a LimitRange or a VPA gave the live Pods: it counts as today's
	LiveCache   LiveKind = "cache"   // the configured size of a cache, which will fill: the request and the limit
	LiveTmpfs   LiveKind = "tmpfs"   // the sizes of its volumes in memory: the limit
	LiveSaving  LiveKind = "saving"  // what a cache may copy while it saves itself to disk: the limit

	LiveSampled    LiveKind = "sampled"     // the largest sample, without the kernel's peak: the limit, with more room
	LiveEvicted    LiveKind = "evicted"     // what it used when a node evicted it: the limit, and the request stays
	LiveHeapData   LiveKind = "heap_data"   // the most that a JVM's heap held after a garbage collection: the heap
	LiveHeapSize   LiveKind = "heap_size"   // what that JVM had taken for its heap: the request
	LiveBesideHeap LiveKind = "beside_heap" // the most that it held beside that heap: the limit

	LiveUnreclaimable LiveKind = "unreclaimable" // the most that was no page cache: it raises a limit that it nears

	LiveScaled    LiveKind = "scaled"     // the usage up to which an HPA must add no Pod: a CPU request, and the limit
	LiveLeft      LiveKind = "left"       // the request stays as it is, as under an active VPA; the limit may only rise
	LiveLeftLimit LiveKind = "left_limit" // the limit rises only if a test needs more
)
