package trial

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
	FromTest       FloorSource = "tested"     // the least that passed, or what the trials used
	FromHeap       FloorSource = "heap"       // room for a full heap, or a heap with room for its data
	FromFailure    FloorSource = "failed"     // a step above a value that should have passed, and did not
	FromProduction FloorSource = "production" // what the live Pods need
	FromEarlier    FloorSource = "earlier"    // the result of an earlier search, which still holds
	FromToday      FloorSource = "today"      // the present value, which nothing justifies lowering
	FromLimit      FloorSource = "limit"      // a request that has to equal its limit
	FromBounds     FloorSource = "bounds"     // the least that tuning.bounds and the cluster allow
)

// LiveUse is one thing that production has shown of one resource of a container.
type LiveUse struct {
	Limit
	Kind LiveKind `json:"kind"`
	// Amount in millicores or bytes; 0 for LiveUnknown.
	Amount int64 `json:"amount"`
	// Source is who used it, like "live Pod web-1". For LiveUnknown it is why nobody knows.
	Source string `json:"source"`
}

// LiveKind says which values a LiveUse bears on.
type LiveKind string

// These values are in report.json: never change them.
const (
	LiveUsage   LiveKind = "usage"   // at a load that the values have to carry: the request and the limit
	LiveHeld    LiveKind = "held"    // a working set at any load: the limit
	LiveUnknown LiveKind = "unknown" // the traffic is assumed, and the usage can't be read: the request stays
)
