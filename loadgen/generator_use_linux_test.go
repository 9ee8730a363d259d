package loadgen

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

func TestCPUStatFiles(t *testing.T) {
	v1 := func(path string, controllers ...string) procfs.Cgroup {
		return procfs.Cgroup{HierarchyID: 2, Controllers: controllers, Path: path}
	}
	for _, tt := range []struct {
		name   string
		groups []procfs.Cgroup
		want   []string
	}{
		{"version 2", []procfs.Cgroup{{Path: "/user.slice/run.scope"}},
			[]string{"/sys/fs/cgroup/user.slice/run.scope/cpu.stat", "/sys/fs/cgroup/cpu.stat"}},
		{"version 1", []procfs.Cgroup{v1("/a", "memory"), v1("/b", "cpu", "cpuacct")},
			[]string{"/sys/fs/cgroup/cpu/b/cpu.stat", "/sys/fs/cgroup/cpu/cpu.stat"}},
		{"both", []procfs.Cgroup{{Path: "/"}, v1("/x", "cpuset"), v1("/b", "cpu")}, []string{
			"/sys/fs/cgroup/cpu/b/cpu.stat", "/sys/fs/cgroup/cpu/cpu.stat",
			"/sys/fs/cgroup/cpu.stat", "/sys/fs/cgroup/cpu.stat"}},
		{"none", nil, nil},
	} {
		if got := cpuStatFiles(tt.groups); !slices.Equal(got, tt.want) {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestThrottlingIsUnknownWithoutQuota(t *testing.T) {
	folder := t.TempDir()
	write := func(name, text string) string {
		file := filepath.Join(folder, name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	with := write("with", "usage_usec 12\nnr_periods 40\nnr_throttled 3\nthrottled_usec 9\n")
	without := write("without", "usage_usec 12\n")
	if p, n := readThrottling([]string{filepath.Join(folder, "none"), with, without}); p == nil || n == nil || *p != 40 || *n != 3 {
		t.Errorf("periods %v, throttled %v, want 40 and 3", p, n)
	}
	if p, n := readThrottling([]string{without}); p != nil || n != nil {
		t.Errorf("periods %v, throttled %v, want unknown", p, n)
	}
	if p, n := readThrottling(nil); p != nil || n != nil {
		t.Errorf("periods %v, throttled %v, want unknown", p, n)
	}
}

func TestOwnUseGrowsWithWork(t *testing.T) {
	before := readProcessCounters()
	for readProcessCounters().cpu-before.cpu < 20*time.Millisecond {
		continue
	}
	g := readProcessCounters().since(before)
	if g.CPU < 20*time.Millisecond || g.Cores <= 0 || g.Allowed < 1 || g.PeakMemory <= 0 {
		t.Errorf("%+v", g)
	}
}

func TestDifferenceOfCountersThatWentBackwardsIsUnknown(t *testing.T) {
	if d := difference(new(int64(3)), new(int64(5))); d != nil {
		t.Errorf("3 − 5 is %d", *d)
	}
	if d := difference(nil, new(int64(5))); d != nil {
		t.Errorf("unknown − 5 is %d", *d)
	}
}
