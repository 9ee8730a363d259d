package autoscaling

// Handover says how the Pods of a workload pass their traffic on to new Pods in a rollout.
type Handover struct {
	// StopsAll is true if the strategy lets the last old Pod stop before the first new Pod is Ready.
	StopsAll bool
	// GraceSeconds is the time that an old Pod has to end.
	GraceSeconds int64
	// Servers are the containers with a port for traffic, or else the first container.
	Servers []Server
}

// Server is a container that may get requests.
type Server struct {
	Container string
	// Port is 0 if the container declares none, or only one for metrics.
	Port int
	// HasPreStop is true if it has a preStop hook, and HasProbe if it has a readiness or startup probe.
	HasPreStop, HasProbe bool
}
