package trial

import "github.com/plimsoll/plimsoll/scenarios"

// Machine is what figures depend on. Empty strings and zeros are "not known".
type Machine struct {
	OS     string          `json:"os"`
	Arch   string          `json:"arch"`
	Kernel string          `json:"kernel"`
	CPU    string          `json:"cpu_model"`
	Cores  int             `json:"cores"`
	Memory scenarios.Bytes `json:"memory_bytes"`
	// Cgroup is 1 or 2.
	Cgroup int `json:"cgroup_version"`
	// Processor and NodeKind are those of the nodes of a cluster that ran the Pods under test; several are joined by commas. A kind is
	// the instance type, or else architecture and cores.
	Processor string `json:"node_processor,omitempty"`
	NodeKind  string `json:"node_kind,omitempty"`
}
