package kube

import "testing"

func TestTheKernelsPeakIsRead(t *testing.T) {
	const v2, v1 = "low 0\nhigh 0\nmax 12\noom 0\noom_kill 0\noom_group_kill 0\n", "oom_kill_disable 0\nunder_oom 0\n"
	for name, c := range map[string]struct {
		text        string
		limit, peak int64 // a peak of 0 is an error
		killed      bool
	}{
		"v2":                      {"536870912\n" + v2 + "165675008\n", 512 << 20, 165675008, false},
		"v2 without a limit":      {"max\n" + v2 + "4096\n", 0, 4096, false},
		"v1, a child was killed":  {"536870912\n" + v1 + "oom_kill 10\n536870912\n", 512 << 20, 512 << 20, true},
		"v1 before Linux 4.13":    {"536870912\n" + v1 + "8192\n", 512 << 20, 8192, false},
		"a limit in whole pages":  {"499998720\n" + v2 + "8192\n", 500_000_000, 8192, false},
		"v2 before Linux 5.19":    {"536870912\n" + v2, 512 << 20, 0, false},
		"the cgroup of the node":  {"9223372036854771712\n" + v1 + "oom_kill 3\n8192\n", 512 << 20, 0, false},
		"a sandbox without files": {"", 512 << 20, 0, false},
	} {
		if peak, killed, err := parsePeak(c.text, c.limit); peak != c.peak || killed != c.killed || (err != nil) != (c.peak == 0) {
			t.Errorf("%s: %d, %v, %v", name, peak, killed, err)
		}
	}
}

func FuzzParsePeak(f *testing.F) {
	f.Add("max\noom_kill 1\n4096\n", int64(0))
	f.Fuzz(func(t *testing.T, text string, limit int64) {
		if peak, _, err := parsePeak(text, limit); (err == nil) != (peak > 0) {
			t.Errorf("%d, %v", peak, err)
		}
	})
}
