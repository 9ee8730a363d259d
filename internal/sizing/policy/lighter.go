package policy

import (
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// This file says whether a test was lighter than production.

const (
	// idleCPU and idleMemory are differences that starts and idle threads explain, in millicores and bytes.
	idleCPU    = 20
	idleMemory = float64(16 * scenarios.MiB)
	// idleRate is the share of the tested rate below which the CPU of a live Pod is mostly idle work.
	idleRate = 0.25
)

// SoakUse is what a container used in a soak.
type SoakUse struct {
	// Amount is in millicores or bytes. It is 0 if no soak has passed.
	Amount float64
	// Rate is the requests a second of one Pod. It is 0 if that is not known.
	Rate float64
	// Unpaid is the further memory that an older Pod holds for the same work: the pages that its forked workers have
	// copied by now, and the program files that the Pod was the first on its node to read.
	Unpaid float64
}

// LightestSoak returns the container's usage in the soak (a long load test at a constant rate) in which it used the
// least, or the zero value if no soak has passed. The lowest usage counts so that a later soak can't undo the finding
// that the test loads the container less than production does.
func LightestSoak(trials []trial.Trial, l trial.Limit) SoakUse {
	var least SoakUse
	for _, t := range trials {
		if !t.Step.Soak() || t.Verdict.Judgement != trial.Pass {
			continue
		}
		use := SoakUse{Amount: busiestReplica(t, l), Unpaid: unpaidMemory(t, l)}
		use.Rate, _, _ = t.PodUse(l.Container)
		if use.Amount > 0 && (least.Amount == 0 || use.Amount < least.Amount) {
			least = use
		}
	}
	return least
}

// busiestReplica returns the usage of the replica that used the most in the load test t: its mean CPU in millicores or
// its working set in bytes, depending on l.Resource. It returns 0 if no usage is known.
func busiestReplica(t trial.Trial, l trial.Limit) float64 {
	var most float64
	for _, c := range t.Observation.Containers {
		switch {
		case c.Container != l.Container:
		case l.Resource == trial.CPU && c.CPU != nil:
			most = max(most, 1000**c.CPU)
		case l.Resource == trial.Memory && c.WorkingSet != nil:
			most = max(most, float64(*c.WorkingSet))
		}
	}
	return most
}

// unpaidMemory returns how much more memory a replica of the trial would hold if it were older: the pages that its
// forked workers still share and will copy, and the program files that another cgroup was charged for. It takes the
// highest figure of all replicas.
func unpaidMemory(t trial.Trial, l trial.Limit) float64 {
	var most float64
	for _, c := range t.Observation.Containers {
		if c.Container != l.Container || l.Resource != trial.Memory {
			continue
		}
		var unpaid scenarios.Bytes
		if c.Shared != nil {
			unpaid += *c.Shared
		}
		if c.MappedBeside != nil && c.MappedFile != nil {
			unpaid += max(*c.MappedBeside-*c.MappedFile, 0)
		}
		most = max(most, float64(unpaid))
	}
	return most
}

// TestIsLighter reports whether production's Pods use over 1.5 times the CPU or memory that the load-tested Pod used,
// which suggests that the test is unrealistically light. If production gets fewer requests, the test's usage may be
// scaled down first. It returns false if the test's usage is unknown, or if a JVM's live data was measured in
// production, because the limit then covers that data directly.
func (e Evidence) TestIsLighter() bool {
	if e.hasProductionsLiveData() || e.Soak.Amount == 0 {
		return false
	}
	live := e.Production.Usage
	tested := e.Soak.Amount
	if live.Rate < e.Soak.Rate && live.Rate >= idleRate*e.Soak.Rate {
		tested *= live.Rate / e.Soak.Rate
	}
	idle := idleMemory
	if e.Resource == trial.CPU {
		idle = idleCPU
	}
	return float64(live.Amount)-e.Soak.Unpaid > max(ClearlyMore*tested, tested+idle)
}

// testProvesTooLittle reports whether the live Pods use clearly more than the tested Pod did, while less than a day of
// their usage is known. Neither source can then justify a lower value.
func (e Evidence) testProvesTooLittle() bool { return e.TestIsLighter() && !e.Production.coversADay() }
