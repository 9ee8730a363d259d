package local

import (
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

func TestProcessTimeOf(t *testing.T) {
	got := processTimeOf(procfs.ProcStat{Comm: "app", PPID: 7, UTime: 1100, STime: 1200, CUTime: 1300, CSTime: 1400})
	if want := (processTime{"app", 7, 11 + 12 + 13 + 14}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestWhatKeepsAMachineBusy(t *testing.T) {
	const self = 10
	for _, c := range []struct {
		stat         procfs.CPUStat
		child, other float64
		want         string
	}{
		{procfs.CPUStat{User: 90, Idle: 10}, 85, 5, ""},
		{procfs.CPUStat{User: 70, Idle: 30}, 20, 50, `"chrome" and others use 50% of the CPU`},
		{procfs.CPUStat{User: 70, Idle: 30}, 20, 1, "other programs use 50% of the CPU"},
		{procfs.CPUStat{User: 20, Idle: 23, Steal: 57}, 20, 0, "its host takes 57% of the CPU (steal)"},
		{procfs.CPUStat{}, 0, 0, ""},
	} {
		now := use{machineTimeOf(c.stat, time.Time{}), map[int]processTime{self: {"plimsoll", 1, 0}, 11: {"sh", self, 0}, 12: {"app", 11, c.child},
			20: {"chrome", 1, c.other}, 21: {"circle", 21, 0}}}
		if got := now.busySince(use{}, self); got != c.want {
			t.Errorf("%+v: %q, want %q", c.stat, got, c.want)
		}
	}
}
