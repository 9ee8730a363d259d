package trial

// LeakKind names something that a leak can use up.
type LeakKind string

// The kinds of leak. Amounts of the first three are bytes.
const (
	HeapLeak       LeakKind = "heap"         // what a JVM or Node.js holds after a full garbage collection
	NativeLeak     LeakKind = "outside_heap" // the memory of such a container that its heap does not explain
	MemoryLeak     LeakKind = "memory"       // the memory of any other container
	DescriptorLeak LeakKind = "descriptors"
	ThreadLeak     LeakKind = "threads"
	ConnectionLeak LeakKind = "connections" // those that the container has opened itself
)

// IsMemory reports whether amounts of this kind are bytes.
func (k LeakKind) IsMemory() bool { return k == HeapLeak || k == NativeLeak || k == MemoryLeak }

// The languages whose garbage a leak test has collected.
const (
	Java   = "Java"
	NodeJS = "Node.js"
	Go     = "Go"
	DotNet = ".NET"
	Ruby   = "Ruby"
)

// Inventory is what the processes of a container held at one instant. It is taken every few seconds.
type Inventory struct {
	// Language is that of the largest process. It is absent if it is not known.
	Language string `json:"language,omitempty"`
	// Counts has the descriptors, the threads and the connections.
	Counts map[LeakKind]float64 `json:"counts"`
	// DescriptorLimit is the count of descriptors at which the fullest process would reach its limit.
	DescriptorLimit float64 `json:"descriptor_limit,omitempty"`
	// Places has the places that have grown most since they were first read. A kind is absent if it was not read.
	Places map[LeakKind][]LeakPlace `json:"places,omitempty"`
}

// LeakPlace is a function, a class, a peer, a folder or a name of threads, with how much has piled up there.
type LeakPlace struct {
	Name string `json:"name"`
	// Group is shared by functions that count together, such as those of one package. It is absent for other places.
	Group string `json:"group,omitempty"`
	// Amount is for each hit in a Leak, and since the first reading otherwise.
	Amount float64 `json:"amount"`
}
