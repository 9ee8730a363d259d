package policy

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// bursting has requests below its limits, and derives both resources.
func bursting(qos scenarios.QoS) (g trial.Goal, cpu, memory Evidence) {
	cpu.Searched = trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Min: 10, Max: 4000}
	cpu.Need, cpu.Warm = Figure{Amount: 300}, &trial.WarmUse{Mean: 0.1, P95: 0.1, AtPeak: 0.1}
	memory.Searched = trial.Searched{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Max: 4096 * mi}
	memory.Need, memory.Used = Figure{Amount: 150 * mi}, Figure{Amount: 150 * mi}
	before := scenarios.Resources{CPURequest: 500, CPULimit: 1000, MemoryRequest: 1024 * mi, MemoryLimit: 2048 * mi}
	g.Before = trial.Settings{{Container: "app", Resources: before}}
	g.Limits = []trial.Searched{cpu.Searched, memory.Searched}
	g.Tuning.QoS, g.Tuning.CPURequest = qos, scenarios.WarmUsage
	g.Tuning.Headroom = scenarios.Headroom{CPU: 0.2, Memory: 0.2}
	return g, cpu, memory
}

func TestOnFargateTheRequestCoversWhatTheLimitDoes(t *testing.T) {
	for _, qos := range []scenarios.QoS{scenarios.Keep, scenarios.Burstable, scenarios.NoCPULimit} {
		g, cpu, memory := bursting(qos)
		memory.Production = seen([]trial.LiveUse{{Kind: trial.LivePeak, Amount: 1250 * mi}})
		if onNodes := Size(g, memory); onNodes.Request.Amount >= 1250*mi {
			t.Errorf("%s on ordinary nodes: %+v", qos, onNodes)
		}
		g.Reserved.Fargate = true
		for _, f := range []Evidence{cpu, memory} {
			got := Size(g, f)
			if got.Request.Amount != got.Limit.Amount || !strings.Contains(got.Request.Why(), "Fargate") {
				t.Errorf("%s, %s: %+v", qos, f.Resource, got)
			}
		}
		if got := Size(g, memory).Request.Amount; got < 1250*mi {
			t.Errorf("%s: a request of %d is below the peak", qos, got)
		}
		if IsWarm(g, cpu.Limit) || NeedsQuota(g, "app") {
			t.Errorf("%s: the CPU limit is to be above the request", qos)
		}
	}
}

func TestOnFargateAnUnknownPastKeepsTheRequest(t *testing.T) {
	g, _, memory := bursting(scenarios.Keep)
	g.Reserved.Fargate, g.Before[0].MemoryLimit = true, 0
	memory.Production = seen([]trial.LiveUse{{Kind: trial.LiveUnseen, Source: "its last day is not known"}})
	if got := Size(g, memory); got.Limit.Amount != 0 || got.Request.Amount != 1024*mi {
		t.Errorf("%+v", got)
	}
}

func TestAGuaranteedPodGetsGuaranteedContainers(t *testing.T) {
	for qos, equal := range map[scenarios.QoS]bool{scenarios.Keep: true, scenarios.NoCPULimit: false} {
		g, cpu, memory := bursting(qos)
		g.GuaranteedPod = true
		for _, f := range []Evidence{cpu, memory} {
			if got := Size(g, f); (got.Request.Amount == got.Limit.Amount) != equal {
				t.Errorf("%s, %s: %+v", qos, f.Resource, got)
			}
		}
	}
}

func TestFargateReservesAWholeMachine(t *testing.T) {
	for _, c := range []struct {
		cpu, machineCPU scenarios.MilliCPU
		mib, machineMiB scenarios.Bytes
	}{
		{100, 250, 256, 512},
		{100, 250, 257, 1024},
		{100, 250, 1024, 2048}, // there is no 1.5 GB
		{100, 500, 2048, 3072},
		{260, 500, 64, 1024},
		{1000, 2000, 8192, 9216}, // the example of AWS
		{5000, 8000, 17000, 20480},
		{17000, 17000, 64, 64}, // too large for any
	} {
		requests := scenarios.Resources{CPURequest: c.cpu, MemoryRequest: c.mib * mi}
		pod := trial.Settings{{Container: "app", Resources: requests}}
		cpu, memory := Scheduled(trial.Reserved{Fargate: true}, pod).Requested()
		if cpu != c.machineCPU || memory != c.machineMiB*mi {
			t.Errorf("%+v: got %v and %v", c, cpu, memory)
		}
	}
}
