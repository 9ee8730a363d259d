package sidecar

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// node is a folder that stands in for /proc and for the cgroups of a node.
type node struct {
	*testing.T
	dir string
}

func (n node) write(path, text string) {
	n.Helper()
	path = filepath.Join(n.dir, path)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		n.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		n.Fatal(err)
	}
}

func (n node) remove(path string) {
	n.Helper()
	if err := os.RemoveAll(filepath.Join(n.dir, path)); err != nil {
		n.Fatal(err)
	}
}

// start makes a process of a container, whose root is the folder root-PID.
func (n node) start(pid, container string, version int) {
	n.Helper()
	n.write("proc/"+pid+"/mountinfo", "900 800 0:91 / / rw - overlay overlay rw\n"+
		"905 900 254:1 /var/lib/kubelet/pods/0c1d/etc-hosts /etc/hosts rw - ext4 /dev/vda rw\n"+
		"906 902 254:1 /var/lib/kubelet/pods/0c1d/containers/"+container+"/5f3a09bc /dev/termination-log rw - ext4 /dev/vda rw\n")
	n.write("proc/"+pid+"/status", "Name:\tserver\nUid:\t1000\t1000\t1000\t1000\nGid:\t50\t50\t50\t50\nRssFile:\t    2048 kB\n")
	root := "root-" + pid + "/sys/fs/cgroup/"
	folders, files := []string{""}, "v2-throttled"
	if version == 1 {
		folders, files = []string{"cpu", "cpuacct", "memory"}, "v1-throttled"
	}
	for _, folder := range folders {
		if err := os.CopyFS(filepath.Join(n.dir, root, folder), os.DirFS("../../../observer/cgroup/testdata/"+files)); err != nil {
			n.Fatal(err)
		}
		n.write(root+folder+"/cgroup.procs", pid+"\n")
	}
	if version == 2 {
		n.write(root+"cgroup.controllers", "cpu memory\n")
	}
	if err := os.Symlink(filepath.Join(n.dir, "root-"+pid), filepath.Join(n.dir, "proc", pid, "root")); err != nil {
		n.Fatal(err)
	}
}

func (n node) pod(containers ...string) *pod {
	p := newPod(filepath.Join(n.dir, "proc"), containers)
	n.Cleanup(p.close)
	return p
}

func TestContainerIsFollowedThroughItsRestart(t *testing.T) {
	for _, version := range []int{1, 2} {
		t.Run(fmt.Sprint("v", version), func(t *testing.T) {
			n := node{t, t.TempDir()}
			p := n.pod("app")
			read := func() reading { return p.read(time.Now())[0] }
			n.start("5", "app-proxy", version)
			if r := read(); r.Sample != nil || r.Ended != 0 || !strings.Contains(r.Problem, "is visible") {
				t.Fatalf("before its start: %+v", r)
			}
			n.start("7", "app", version)
			r := read()
			if r.Sample == nil || r.Problem != "" || r.Sample.Refaults == nil || (r.Sample.MemoryStall != nil) != (version == 2) || r.Mapped != 2*scenarios.MiB {
				t.Fatalf("while it runs: %+v", r)
			}
			n.remove("proc/7") // its cgroup stays open
			if r := read(); r.Sample == nil || r.Ended != 0 {
				t.Fatalf("after the end of one process: %+v", r)
			}
			n.remove("root-7")
			if r := read(); r.Sample != nil || r.Ended != 1 {
				t.Fatalf("after its end: %+v", r)
			}
			n.start("9", "app", version)
			if r := read(); r.Sample == nil || r.Sample.Instance != 1 || r.Ended != 1 {
				t.Fatalf("after its restart: %+v", r)
			}
		})
	}
}

// On cgroup v2 the kernel kills all processes. If the runtime has not removed the cgroup yet, it still shows the kill.
func TestLastSampleOfAnEmptyCgroup(t *testing.T) {
	n := node{t, t.TempDir()}
	n.start("7", "app", 2)
	p := n.pod("app")
	p.read(time.Now())
	n.write("root-7/sys/fs/cgroup/cgroup.procs", "")
	n.write("root-7/sys/fs/cgroup/memory.events", "max 9\noom_kill 41\n")
	if r := p.read(time.Now())[0]; r.Sample == nil || *r.Sample.OOMKills != 41 || r.Sample.Instance != 0 || r.Ended != 1 {
		t.Errorf("%+v", r)
	}
}

func TestCgroupsThatAreNotRead(t *testing.T) {
	for want, change := range map[string]func(node){
		"is not its own cgroup":      func(n node) { n.write("root-7/sys/fs/cgroup/cgroup.procs", "0\n0\n") }, // that of the node
		"can't be opened":            func(n node) { n.remove("root-7/sys/fs/cgroup") },
		"does not show memory limit": func(n node) { n.remove("root-7/sys/fs/cgroup/memory.max") },
	} {
		n := node{t, t.TempDir()}
		n.start("7", "app", 2)
		change(n)
		if r := n.pod("app").read(time.Now())[0]; r.Sample != nil || r.Ended != 0 || !strings.Contains(r.Problem, want) {
			t.Errorf("want %q: %+v", want, r)
		}
	}
}

func TestProcFolder(t *testing.T) {
	n := node{t, t.TempDir()}
	n.start("7", "app", 2)
	proc := procFolder(filepath.Join(n.dir, "proc"))
	if u := proc.user("7"); u == nil || *u != (User{1000, 50}) || proc.user("8") != nil || proc.received() != nil {
		t.Errorf("user %v, received %v", u, proc.received())
	}
	others := strings.Repeat(" 3", 15) + "\n"
	n.write("proc/net/dev", "Inter-|   Receive\n face |bytes    packets\n"+
		"    lo: 9000"+others+"  eth0:1200"+others+"  net1:   34"+others)
	if got := proc.received(); got == nil || *got != 1234 {
		t.Errorf("received %v, want 1200 + 34", got)
	}
}
