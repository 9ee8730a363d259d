package local

import (
	"path/filepath"
	"testing"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/process/proc"
)

// Each folder of testdata holds the mountinfo and cgroup file of process 1 on the kind of machine it is named for.
func TestHierarchies(t *testing.T) {
	for _, test := range []struct {
		machine              string
		unified              hierarchy
		cpu, cpuacct, memory hierarchy
	}{
		{machine: "v2-systemd-user-scope", unified: hierarchy{"/sys/fs/cgroup",
			"/sys/fs/cgroup/user.slice/user-1000.slice/user@1000.service/app.slice/run-r1f2.scope"}},
		{machine: "v2-container-own-namespace", unified: hierarchy{"/sys/fs/cgroup", "/sys/fs/cgroup"}},
		{machine: "v1-systemd-hybrid",
			unified: hierarchy{"/sys/fs/cgroup/unified", "/sys/fs/cgroup/unified/user.slice/user-0.slice/session-3.scope"},
			cpu:     hierarchy{"/sys/fs/cgroup/cpu,cpuacct", "/sys/fs/cgroup/cpu,cpuacct/user.slice"},
			cpuacct: hierarchy{"/sys/fs/cgroup/cpu,cpuacct", "/sys/fs/cgroup/cpu,cpuacct/user.slice"},
			memory:  hierarchy{"/sys/fs/cgroup/memory", "/sys/fs/cgroup/memory/user.slice/user-0.slice/session-3.scope"}},
		{machine: "v1-docker-host-namespace",
			cpu:     hierarchy{"/sys/fs/cgroup/cpu,cpuacct", "/sys/fs/cgroup/cpu,cpuacct"},
			cpuacct: hierarchy{"/sys/fs/cgroup/cpu,cpuacct", "/sys/fs/cgroup/cpu,cpuacct"},
			memory:  hierarchy{"/sys/fs/cgroup/memory", "/sys/fs/cgroup/memory"}},
		{machine: "no-cgroups"},
	} {
		t.Run(test.machine, func(t *testing.T) {
			unified, v1 := hierarchies(recorded(t, test.machine))
			if unified != test.unified {
				t.Errorf("unified: %+v, want %+v", unified, test.unified)
			}
			for controller, want := range map[string]hierarchy{"cpu": test.cpu, "cpuacct": test.cpuacct, "memory": test.memory} {
				if v1[controller] != want {
					t.Errorf("%s: %+v, want %+v", controller, v1[controller], want)
				}
			}
		})
	}
}

func recorded(t *testing.T, machine string) ([]*procfs.MountInfo, []procfs.Cgroup) {
	t.Helper()
	dir := filepath.Join("testdata", machine, "1")
	mounts, err := proc.Read(dir, procfs.Proc.MountInfo)
	if err != nil {
		t.Fatal(err)
	}
	groups, err := proc.Read(dir, procfs.Proc.Cgroups)
	if err != nil {
		t.Fatal(err)
	}
	return mounts, groups
}

func TestMountPointWithASpace(t *testing.T) {
	got := hierarchyAt(&procfs.MountInfo{Root: `/a\040b`, MountPoint: `/my\040groups`}, "/a b/c")
	if want := (hierarchy{"/my groups", "/my groups/c"}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}
