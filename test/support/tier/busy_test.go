package tier

import (
	"runtime"
	"testing"
)

func TestOnlyABusyMachineExcusesACheck(t *testing.T) {
	for printed, want := range map[string]bool{
		"The check could not be measured\nthe soak could not be judged: requests were sent late: lag p99 31 ms is above 10 ms":                                    true,
		"the short scenario could not be judged: 40 of 800 requests were not sent because the generator was too late for them (its threads waited 3 s for a CPU)": true,
		"trial 2 failed (p99 612 ms of 500 ms) and the same again passed: too noisy to tell":                                                                      true,
		"":                                false,
		"The check could not be measured": false,
		"plimsoll: --baseline: report.json was measured under another load":          false,
		"the soak could not be judged: container app: memory.peak could not be read": false,
		"the soak could not be judged: it was interrupted":                           false,
		"the soak could not be judged: the machine is busy: others use 77%":          true,
	} {
		if Busy(printed) != want {
			t.Errorf("%q excuses: %v, want %v", printed, !want, want)
		}
	}
}

func TestTheKernelHasToAgree(t *testing.T) {
	start := machine{ticks: 1000, stolen: 500}
	for now, want := range map[machine]bool{
		{load: 0.8, ticks: 2000, stolen: 505}:                         false,
		{load: 3.0, ticks: 2000, stolen: 505}:                         false,
		{load: 4.5, ticks: 2000, stolen: 505}:                         true,
		{load: 0.8, ticks: 2000, stolen: 600}:                         true,
		{load: 8.0, ticks: 2000, stolen: 505, worked: 800, nice: 600}: false, // 8 × (1 − 600/800) = 2
		{}: false,
	} {
		if seen, busy := now.busySince(start, 2); busy != want {
			t.Errorf("%s: busy is %v", seen, busy)
		}
	}
	if runtime.GOOS == "linux" && atStart.ticks == 0 {
		t.Error("the kernel's figures were not read")
	}
}
