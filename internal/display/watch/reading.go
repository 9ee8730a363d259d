// Package watch reads, again and again, what containers use and what happens to them: in a cluster, or in cgroups of this
// machine. It changes nothing.
package watch

import (
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// Reading is what is known at one moment.
type Reading struct {
	At time.Time
	// Containers by danger, the worst first.
	Containers []Container
	Scalers    []Scaler
	// Events are restarts and OOM kills since the watch began, the newest first.
	Events []Event
	// Source of the counters.
	Source string
	// Unread is what could not be read, and why.
	Unread []string
}

// Container is one container of one replica.
type Container struct {
	// Workload is like deploy/web. It and Namespace are empty outside a cluster.
	Namespace, Workload string
	// Pod is the process group outside a cluster, and Name is empty.
	Pod, Name string
	// Node may be empty.
	Node string
	// id of the present instance; empty if not known.
	id string
	// Resources has 0 for "not set".
	scenarios.Resources
	// State is empty if the container runs, else like CrashLoopBackOff.
	State string
	// Restarts is nil outside a cluster.
	Restarts *int
	// Ended is how the container last ended; nil: it never did, or that is not known.
	Ended *End
	// Points of the last ten minutes, the newest last.
	Points []Point
	// OfOthers is its CPU over the mean of the other replicas'; nil: not known, or no others.
	OfOthers *float64
	Danger   Danger
}

type End struct {
	At  time.Time
	OOM bool
	// Text is like "OOM-killed" or "exited with code 1".
	Text string
}

// Point is the use between two samples. nil: not known.
type Point struct {
	At time.Time
	// CPU in cores; the others 0–1.
	CPU, Throttled        *float64
	CPUStall, MemoryStall *float64
	Memory                *scenarios.Bytes
}

// Now is the newest point; empty if there is none.
func (c Container) Now() Point {
	if len(c.Points) == 0 {
		return Point{}
	}
	return c.Points[len(c.Points)-1]
}

// Scaler is a HorizontalPodAutoscaler.
type Scaler struct {
	Namespace, Workload string
	Current, Wanted     int
	Least, Most         int
}

type Event struct {
	At time.Time
	// Where is like "web-7d9f-x2k9q app".
	Where, Text string
}
