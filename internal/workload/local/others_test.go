package local

import (
	"testing"
	"time"
)

func TestProcessTimeOf(t *testing.T) {
	id, p, ok := processTimeOf("42 (a) b (c) S 7 42 42 0 -1 4194304 100 0 0 0 11 12 13 14 20 0 1 0")
	if want := (processTime{"a) b (c", 7, 50}); !ok || id != 42 || p != want {
		t.Errorf("%d %+v %v, want %+v", id, p, ok, want)
	}
	for _, damaged := range []string{"", "42 (a", "42 (a) S 7", "x (a) S 7 42 42 0 -1 4194304 100 0 0 0 11 12 13 14"} {
		if _, _, ok := processTimeOf(damaged); ok {
			t.Errorf("%q was read", damaged)
		}
	}
}

func TestWhatKeepsAMachineBusy(t *testing.T) {
	const self = 10
	for _, c := range []struct {
		stat         string
		child, other int64
		want         string
	}{
		{"cpu 90 0 0 10 0 0 0 0", 85, 5, ""},
		{"cpu 70 0 0 30 0 0 0 0", 20, 50, `"chrome" and others use 50% of the CPU`},
		{"cpu 70 0 0 30 0 0 0 0", 20, 1, "other programs use 50% of the CPU"},
		{"cpu 20 0 0 23 0 0 0 57", 20, 0, "its host takes 57% of the CPU (steal)"},
		{"", 0, 0, ""},
	} {
		now := use{machineTimeOf(c.stat, time.Time{}), map[int]processTime{self: {"plimsoll", 1, 0}, 11: {"sh", self, 0}, 12: {"app", 11, c.child},
			20: {"chrome", 1, c.other}, 21: {"circle", 21, 0}}}
		if got := now.busySince(use{}, self); got != c.want {
			t.Errorf("%q: %q, want %q", c.stat, got, c.want)
		}
	}
}
